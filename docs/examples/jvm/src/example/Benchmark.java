package example;

import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import waystate.Effect;
import waystate.Event;
import waystate.Machines;
import waystate.Message;

/** Measures the machines on this JVM, in processor time of the calling thread, with the JSON in both directions. */
public final class Benchmark {
  public static void main(String[] arguments) throws Exception {
    String bundle = Waystate.bundle();
    long began = nanos();
    try (var machines = new Machines(bundle)) {
      System.out.printf("loading the script: %d ms%n", (nanos() - began) / 1_000_000);
      var account = machines.newAccount(Map.of());
      var store = new MemoryStore();
      var message = new Message("<message type='chat'><body>" + "x".repeat(160) + "</body></message>", 0);
      var accepted = Event.messageAccepted(message, "romeo@localhost/orchard", "chat", null);
      measure("a login with presence and a logout", 300, () -> {
        String id = UUID.randomUUID().toString();
        play(account, store, Event.bound(id, "phone"), Event.available(id, 0), Event.streamEnded(id));
      });
      play(account, store, Event.bound("desk", "desk"), Event.available("desk", 0));
      measure("a message to an available client", 1_000, () -> play(account, store, accepted));
      measure("a change of presence", 1_000, () -> play(account, store, Event.available("desk", 1)));
    }
  }

  private static void play(Machines.Account account, MemoryStore store, Event... events) {
    for (Event event : events) {
      for (Effect effect : account.step(event).effects()) {
        if (effect instanceof Effect.Request request) play(account, store, store.answer(request));
      }
    }
  }

  /** Prints the median of five rounds, after five to warm up. */
  private static void measure(String name, int times, Runnable job) {
    long[] rounds = new long[10];
    for (int round = 0; round < rounds.length; round++) {
      long began = nanos();
      for (int time = 0; time < times; time++) job.run();
      rounds[round] = nanos() - began;
    }
    Arrays.sort(rounds, 5, 10);
    System.out.printf("%s: %.2f ms%n", name, rounds[7] / 1e6 / times);
  }

  private static long nanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
