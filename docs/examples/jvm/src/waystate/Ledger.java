package waystate;

import com.google.gson.JsonArray;
import java.util.List;

/** Who needs which of a user's stored messages. A store keeps those in {@code open} and {@code aside}. */
public record Ledger(long head, List<Range> open, List<Range> aside, JsonArray had) {
  /** The ledger of a user who has had no message. */
  public static final Ledger EMPTY = new Ledger(0, List.of(), List.of(), new JsonArray());

  /** The sequences above {@code after}, up to {@code upTo}. */
  public record Range(long after, long upTo) {}
}
