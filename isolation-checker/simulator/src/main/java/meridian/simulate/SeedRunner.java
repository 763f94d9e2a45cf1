package meridian.simulate;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import meridian.simulate.federation.FederatedCoveragePoint;
import meridian.simulate.report.Coverage;
import meridian.simulate.report.LeaderlessCounts;
import meridian.simulate.report.SimulationFailed;
import meridian.simulate.report.Summary;

/// Runs seeds in parallel, each on one thread, until all have run, time runs out, or a failure ends
/// the campaign.
final class SeedRunner {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final double MICROS_PER_SECOND = 1e6;

  /// The sum of all runs so far.
  static final class Totals {
    private final long beganNanos = System.nanoTime();
    private final SortedMap<String, Long> counts = new TreeMap<>();
    private final Coverage coverage = new Coverage();
    private long runs;
    private long simulatedMicros;
    private long commits;
    private long aborts;
    private long unknowns;
    private long elections;
    private long fast;
    private Optional<Summary> last = Optional.empty();

    private synchronized void add(Summary summary) {
      runs++;
      coverage.add(summary.counts());
      simulatedMicros += summary.simulatedMicros();
      commits += summary.commits();
      aborts += summary.aborts();
      unknowns += summary.unknowns();
      elections += summary.elections();
      fast += summary.fast();
      for (Map.Entry<String, Long> count : summary.counts().entrySet()) {
        counts.merge(count.getKey(), count.getValue(), Long::sum);
      }
      if (last.isEmpty() || last.get().seed() < summary.seed()) {
        last = Optional.of(summary);
      }
    }

    synchronized long runs() {
      return runs;
    }

    /// Returns the nanoseconds since the first run began.
    long nanos() {
      return System.nanoTime() - beganNanos;
    }

    synchronized String line() {
      double seconds = (double) nanos() / NANOS_PER_SECOND;
      return String.format(
          Locale.ROOT,
          "%d seeds in %.0f s, %d commits, %d fast, %d elections",
          runs,
          seconds,
          commits,
          fast,
          elections);
    }

    /// Returns the full text report. Its last line is the trace hash of the highest seed.
    synchronized String report() {
      StringBuilder faults = new StringBuilder();
      counts.forEach(
          (what, times) -> {
            if (what.startsWith("fault: ")) {
              faults.append(String.format("%n  %8d %s", times, what.substring("fault: ".length())));
            }
          });
      return String.format(
          Locale.ROOT,
          "%s%n  %.0f s simulated, %d messages, %d aborts, %d unknown%nfaults:%s%n%s%ntrace: %s",
          line(),
          simulatedMicros / MICROS_PER_SECOND,
          counts.getOrDefault("messages", 0L),
          aborts,
          unknowns,
          faults,
          LeaderlessCounts.report(counts)
              + FederatedCoveragePoint.report(counts).orElseGet(coverage::report),
          last.map(Summary::trace).orElse("none"));
    }
  }

  private final SimulateCommand.Seeds seeds;
  private final LongFunction<Summary> run;
  private final int threads;
  private final Totals totals = new Totals();

  private long next;
  private boolean isStopped;
  private final SortedMap<Long, SimulationFailed> failures = new TreeMap<>();
  private Optional<IllegalStateException> unexpectedError = Optional.empty();

  SeedRunner(SimulateCommand.Seeds seeds, LongFunction<Summary> run, int threads) {
    this.seeds = seeds;
    this.run = run;
    this.threads = threads;
    this.next = seeds.first();
  }

  Totals totals() {
    return totals;
  }

  /// @param each called for each run that passes, in any order
  /// @param continuesAfter called for each run that fails
  /// @return the failures, ordered by seed
  List<SimulationFailed> run(
      BiConsumer<Summary, Totals> each, Predicate<SimulationFailed> continuesAfter) {
    Thread[] workers = new Thread[threads];
    for (int i = 0; i < threads; i++) {
      workers[i] =
          Thread.ofPlatform().name("simulate-" + i).start(() -> work(each, continuesAfter));
    }
    for (Thread worker : workers) {
      join(worker);
    }
    unexpectedError.ifPresent(
        thrown -> {
          throw thrown;
        });
    return List.copyOf(failures.values());
  }

  private static void join(Thread worker) {
    try {
      worker.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void work(BiConsumer<Summary, Totals> each, Predicate<SimulationFailed> continuesAfter) {
    for (Optional<Long> seed = take(); seed.isPresent(); seed = take()) {
      try {
        Summary summary = run.apply(seed.get());
        totals.add(summary);
        synchronized (this) {
          each.accept(summary, totals);
        }
      } catch (SimulationFailed failed) {
        synchronized (this) {
          failures.put(seed.get(), failed);
          isStopped |= !continuesAfter.test(failed);
        }
      } catch (RuntimeException | Error thrown) {
        synchronized (this) {
          unexpectedError =
              Optional.of(
                  new IllegalStateException(
                      "seed " + seed.get() + " ended with an unexpected error", thrown));
        }
      }
    }
  }

  private synchronized Optional<Long> take() {
    boolean late =
        seeds
            .limit()
            .filter(limit -> totals.nanos() > TimeUnit.NANOSECONDS.convert(limit))
            .isPresent();
    if (late || isStopped || unexpectedError.isPresent() || next > seeds.last()) {
      return Optional.empty();
    }
    return Optional.of(next++);
  }
}
