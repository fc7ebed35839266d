package example;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** One thread for a server. All that an input causes is done before the next input, so stanzas keep their order. */
final class Loop {
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Queue<Runnable> deferred = new ArrayDeque<>();

  /** Queues an input, from any thread. */
  Future<?> schedule(long delayMs, Runnable input) {
    return thread.schedule(() -> {
      for (Runnable job = input; job != null; job = deferred.poll()) runLogged(job);
    }, delayMs, TimeUnit.MILLISECONDS);
  }

  /** Runs a job after the present one, and before the next input. */
  void defer(Runnable job) {
    deferred.add(job);
  }

  /** {@link #defer}, for code that wants a pool. */
  ExecutorService asPool() {
    return new ScheduledThreadPoolExecutor(0) {
      @Override
      public <T> Future<T> submit(Callable<T> job) {
        var task = new FutureTask<>(job);
        defer(task);
        return task;
      }
    };
  }

  /** A job that fails must not keep the others from running. */
  static void runLogged(Runnable job) {
    try {
      job.run();
    } catch (RuntimeException error) {
      error.printStackTrace();
    }
  }
}
