package example;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import waystate.Effect;
import waystate.Event;
import waystate.Ledger;
import waystate.Message;

/** The ledger and the stored messages of one user. */
final class MemoryStore {
  /** The ledger doesn't limit the messages that are set aside, so the oldest of these go. */
  private static final int ASIDE_LIMIT = 1_000;

  private final TreeMap<Long, Message.Stored> rows = new TreeMap<>();
  private Ledger ledger = Ledger.EMPTY;

  Event answer(Effect.Request request) {
    return switch (request) {
      case Effect.LoadLedger(long id) -> Event.ledgerLoaded(id, ledger);
      case Effect.ReadTexts(long id, var positions) -> Event.storeLoaded(id, within(positions), false);
      case Effect.SaveLedger(long id, var next, var texts) -> {
        ledger = next;
        texts.forEach(text -> rows.put(text.sequence(), text));
        var aside = within(ledger.aside()).reversed().stream().limit(ASIDE_LIMIT);
        var kept = Stream.concat(within(ledger.open()).stream(), aside).toList();
        rows.clear();
        kept.forEach(row -> rows.put(row.sequence(), row));
        yield Event.storeDone(id);
      }
    };
  }

  private List<Message.Stored> within(List<Ledger.Range> ranges) {
    return ranges.stream()
        .flatMap(range -> rows.subMap(range.after(), false, range.upTo(), true).values().stream())
        .toList();
  }
}
