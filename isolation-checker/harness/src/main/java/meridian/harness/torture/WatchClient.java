package meridian.harness.torture;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Revision;
import meridian.client.Transaction;
import meridian.client.Watch;
import meridian.harness.workload.ClientOutcome;
import meridian.harness.workload.Findings;
import meridian.harness.workload.RunNamespace;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;

/// Increments counters in several shards, and watches all clients' increments. It starts from a
/// snapshot, and sometimes resumes from a token.
final class WatchClient implements SelfCheckingClient {
  static final String NAME = "watch";

  private static final int COUNTERS = 8;
  private static final int RESUMES_EVERY = 10;
  private static final Duration STEP_WAIT = Duration.ofSeconds(1);
  private static final Duration FINAL_WAIT = Duration.ofSeconds(60);

  private final Database db;
  private final Random random;
  private final Findings findings;
  private final List<Key> keys;
  private final WatchCheck check;
  private From origin = From.snapshot();
  private Optional<Watch> current = Optional.empty();

  WatchClient(Database db, RunNamespace run, Random random, Findings findings) {
    this.db = db;
    this.random = random;
    this.findings = findings;
    this.keys = IntStream.range(0, COUNTERS).mapToObj(i -> Key.utf8(run.key(NAME, i))).toList();
    this.check = new WatchCheck(findings);
  }

  @Override
  public ClientOutcome<?> step() {
    Watch watch = watch();
    // Poll before committing, so that the watch advances even while commits fail. The cluster does
    // not retain old changes for a watch that is not being read.
    for (var next = watch.poll(); next.isPresent(); next = watch.poll()) {
      receive(next.get());
    }
    List<Key> pair = random.ints(0, COUNTERS).distinct().limit(2).mapToObj(keys::get).toList();
    var commit = db.execute(tx -> increment(tx, pair));
    check.expect(commit.commitTimestamp().orElseThrow(), commit.value());
    catchUp(watch, STEP_WAIT);
    if (!check.isBehind() && random.nextInt(RESUMES_EVERY) == 0) {
      origin = From.after(watch.token());
      current = Optional.empty();
      watch.close();
    }
    return new ClientOutcome.Committed<>(pair);
  }

  private static Map<Key, Long> increment(Transaction tx, List<Key> pair) {
    Map<Key, Long> writes = new HashMap<>();
    pair.forEach(key -> writes.put(key, WatchCheck.count(tx.get(key)) + 1));
    writes.forEach((key, count) -> tx.put(key, Value.number(count)));
    return writes;
  }

  private Watch watch() {
    if (current.isEmpty()) {
      current =
          Optional.of(db.watch(KeyRange.of(Key.utf8("a"), Key.utf8("zz")), origin.withOldValues()));
    }
    return current.orElseThrow();
  }

  private void catchUp(Watch watch, Duration wait) {
    long end = System.nanoTime() + wait.toNanos();
    while (check.isBehind() && System.nanoTime() < end) {
      watch.poll(STEP_WAIT).ifPresent(this::receive);
    }
  }

  private void receive(Revision revision) {
    var own = revision.changes().stream().filter(change -> keys.contains(change.key())).toList();
    if (revision.isSnapshot()) {
      check.snapshot(own);
    } else {
      check.revision(revision.timestamp(), own);
    }
  }

  @Override
  public void finish() {
    current.ifPresent(watch -> catchUp(watch, FINAL_WAIT));
    if (check.isBehind()) {
      findings.unknown("a watch did not catch up within " + FINAL_WAIT.toSeconds() + " s");
    }
  }
}
