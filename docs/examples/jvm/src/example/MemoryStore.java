package example;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import waystate.Effect;
import waystate.Event;
import waystate.Message;

/** The stored messages of one user. */
final class MemoryStore {
  /** Holds for new messages, and separately for those that are set aside. */
  private static final int LIMIT = 1_000;

  private final TreeMap<Long, Message.Stored> rows = new TreeMap<>();
  private long lastSequence;

  Event answer(Effect.Request request) {
    if (request instanceof Effect.Load load) {
      var rest = rows.tailMap(load.after(), false).values();
      return Event.storeLoaded(load.request(), rest.stream().limit(load.limit()).toList(), rest.size() > load.limit());
    }
    if (request instanceof Effect.Store store) {
      if (store.had() == null && rows.size() - aside().size() >= LIMIT) return Event.storeFailed(store.request());
      lastSequence += 1;
      rows.put(lastSequence, new Message.Stored(lastSequence, store.message(), store.had()));
    } else if (request instanceof Effect.Delete delete) {
      within(delete.ranges()).forEach(row -> rows.remove(row.sequence()));
    } else if (request instanceof Effect.SetAside aside) {
      for (var row : within(aside.ranges())) {
        var had = new LinkedHashSet<>(row.had() == null ? List.of() : row.had());
        had.add(aside.resource());
        rows.put(row.sequence(), new Message.Stored(row.sequence(), row.message(), List.copyOf(had)));
      }
    }
    var aside = aside();
    aside.subList(0, Math.max(0, aside.size() - LIMIT)).forEach(row -> rows.remove(row.sequence()));
    return Event.storeDone(request.request());
  }

  private List<Message.Stored> aside() {
    return rows.values().stream().filter(row -> row.had() != null).toList();
  }

  private List<Message.Stored> within(List<Effect.Range> ranges) {
    return ranges.stream()
        .flatMap(range -> rows.subMap(range.after(), false, range.upTo(), true).values().stream())
        .toList();
  }
}
