package meridian.conformance;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Watch;
import meridian.conformance.Driver.Failed;
import meridian.conformance.Driver.Handle;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import org.junit.jupiter.api.function.Executable;
import tools.jackson.databind.JsonNode;

/// Runs transactions, additions, a lock and a watch in each client, on keys that all of them share.
/// An activity that has reached its goal pauses, so that it cannot starve others on a slow machine.
final class Workload implements AutoCloseable {
  private static final Set<String> EXPECTED_ERRORS =
      Set.of("UNKNOWN", "UNAVAILABLE", "CONDITION_FAILED", "LOCK_LOST");
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final String run = "run-" + UUID.randomUUID();
  private final String counter = "load/" + run + "/counter";
  private final String endMarker = "load/" + run + "/end";
  private final RecordedTransactions transactions = new RecordedTransactions(run);
  private final LockSuccession lock = new LockSuccession(run);
  private final Set<String> sums = ConcurrentHashMap.newKeySet();
  private final AtomicInteger unknownAdditions = new AtomicInteger();
  private final List<Driver> drivers = new ArrayList<>();
  private final List<Loop> loops = new ArrayList<>();
  private final List<Watcher> watchers = new ArrayList<>();
  private final AtomicInteger successes = new AtomicInteger();
  private final Database java;
  private final Watch referenceWatch;
  private volatile boolean isStopping;

  /// @param pace the successes that count as one step
  private record Loop(
      String name, int pace, AtomicInteger remaining, CompletableFuture<Void> done) {}

  private record Watcher(String name, List<String> revisions, CompletableFuture<Void> done) {}

  Workload(Database java) {
    this.java = java;
    referenceWatch = java.watch(KeyRange.prefix(Key.utf8("load/")), From.now());
  }

  void start(SecureCluster cluster, List<Installation> installations) throws IOException {
    watch(
        "Java",
        () -> {
          var revision = referenceWatch.poll(Tasks.PATIENCE).orElseThrow();
          return revision.timestamp().packed()
              + " "
              + revision.changes().stream()
                  .map(
                      change -> change.key().toUtf8() + "=" + change.value().orElseThrow().toUtf8())
                  .toList();
        });
    for (Installation installation : installations) {
      drivers.add(new Driver(installation));
      Handle watch = cluster.connect(drivers.getLast()).open("watch", "prefix", "load/");
      watch(
          installation.toString(),
          () -> {
            JsonNode revision = watch.nextChanges();
            return revision.path("version").asString()
                + " "
                + Driver.texts(revision.path("changes"));
          });
    }
    for (Driver driver : drivers) {
      Handle db = cluster.connect(driver);
      repeat(driver + " transactions", 4, () -> transactions.runOne(db));
      repeat(driver + " additions", 4, () -> add(db));
      repeat(driver + " lock", 1, () -> lock.takeTurn(db));
    }
  }

  private void watch(String name, Supplier<String> next) {
    List<String> revisions = new ArrayList<>();
    var done =
        Tasks.start(
            name + " watch",
            () ->
                Stream.generate(next)
                    .takeWhile(revision -> !revision.contains(endMarker))
                    .filter(revision -> revision.contains(run))
                    .forEach(revisions::add));
    watchers.add(new Watcher(name, revisions, done));
  }

  private void repeat(String name, int pace, Runnable activity) {
    var remaining = new AtomicInteger();
    var done =
        Tasks.start(
            name,
            () -> {
              while (!isStopping) {
                try {
                  if (remaining.get() > 0) {
                    activity.run();
                    successes.incrementAndGet();
                    remaining.decrementAndGet();
                  }
                } catch (Failed failed) {
                  assertTrue(EXPECTED_ERRORS.contains(failed.reason), failed::getMessage);
                }
                Thread.sleep(PAUSE);
              }
            });
    loops.add(new Loop(name, pace, remaining, done));
  }

  private void add(Handle db) {
    try {
      assertTrue(sums.add(db.add(counter, 1)), "additions: two have the same sum");
    } catch (Failed failed) {
      unknownAdditions.addAndGet(failed.reason.equals("UNKNOWN") ? 1 : 0);
      throw failed;
    }
  }

  /// Injects a fault while requests are in flight, and then runs more steps.
  void runThrough(Executable fault, int steps) throws IOException, InterruptedException {
    int before = successes.get();
    loops.forEach(loop -> loop.remaining.set(Integer.MAX_VALUE));
    Tasks.await("the first successes", () -> successes.get() > before + loops.size());
    Tasks.start("fault", fault).join();
    runSteps(steps);
  }

  /// Waits until each activity of each client has made this many steps.
  void runSteps(int steps) {
    Tasks.each(
        loops,
        loop -> {
          loop.remaining.set(steps * loop.pace);
          Tasks.await(loop.name, () -> loop.remaining.get() <= 0 || loop.done.isDone());
          loop.done.getNow(null);
        });
  }

  void stopAndCheck() throws IOException, InterruptedException {
    isStopping = true;
    loops.forEach(loop -> loop.done.join());
    transactions.check();
    lock.check(java);
    long extra = java.get(Key.utf8(counter)).orElseThrow().asNumber().orElseThrow() - sums.size();
    assertTrue(
        extra >= 0 && extra <= unknownAdditions.get(), "additions: the counter is off by " + extra);
    Tasks.await(
        "the end of the watches",
        () -> {
          java.put(
              Key.utf8(endMarker), Value.EMPTY); // repeatedly, since a broken watch may miss it
          return watchers.stream().allMatch(watcher -> watcher.done.isDone());
        });
    for (Watcher watcher : watchers) {
      watcher.done.join();
      assertFalse(watcher.revisions.isEmpty());
      assertIterableEquals(
          watchers.getFirst().revisions, watcher.revisions, "revisions: " + watcher.name);
    }
    System.out.printf(
        "checked %d operations and %d revisions%n",
        successes.get(), watchers.getFirst().revisions.size());
  }

  @Override
  public void close() {
    drivers.forEach(Driver::close);
    referenceWatch.close();
  }
}
