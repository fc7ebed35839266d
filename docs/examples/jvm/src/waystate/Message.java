package waystate;

import java.util.List;

/** A message, which the step gives back unread. {@code acceptedAt} is in milliseconds since the epoch. */
public record Message(String xml, long acceptedAt) {
  /** A row of the store. {@code had} is null unless the message is set aside. */
  public record Stored(long sequence, Message message, List<String> had) {}
}
