package meridian.simulate.workload;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.VersionOracle;
import meridian.txn.Entry;
import meridian.txn.Overflow;
import meridian.txn.Session;

/// Transactions that outgrow a tiny buffer many times, amid small ones on the same keys. They scan,
/// write, add, delete ranges and return to savepoints.
///
/// Each committed one is replayed on the versions just before its timestamp. Its scans must have
/// the replay's results, and the versions at its timestamp must show exactly the replay's writes.
public final class LargeTransactionWorkload implements Workload {
  public static final String NAME = "large";

  private static final int STEPS_MAX = 14;
  private static final int KEYS_PER_LETTER = 4;

  private sealed interface Step {}

  private record Scan(KeyRange range, int limit, boolean reverse) implements Step {}

  private record Put(Key key, long value) implements Step {}

  private record Add(Key key) implements Step {}

  private record Delete(Key key) implements Step {}

  private record DeleteRange(KeyRange range) implements Step {}

  private record SetSavepoint() implements Step {}

  /// @param releases whether the next one returns to the savepoint before
  private record Undo(boolean releases) implements Step {}

  private record Commit(List<Step> steps, List<List<Entry>> scans, Timestamp ts) {}

  private final List<Commit> commits = new ArrayList<>();
  private Optional<VersionOracle> versions = Optional.empty();
  private long written;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<ClientTask> tasks(Session session, SimulatedCluster cluster, SeededRandom chance) {
    versions = Optional.of(cluster.oracles().versions());
    return List.of();
  }

  @Override
  public Script next(SeededRandom chance) {
    long count = chance.percent(60) ? chance.between(4, STEPS_MAX) : 1;
    return new Steps(Stream.generate(() -> step(chance)).limit(count).toList());
  }

  private Step step(SeededRandom chance) {
    char letter = (char) chance.between('a', 'z');
    Key key = Key.utf8(letter + "/" + chance.between(1, KEYS_PER_LETTER));
    KeyRange range = KeyRange.of(key, Key.utf8((char) (letter + chance.between(1, 6)) + "/2"));
    return switch ((int) chance.between(0, 15)) {
      case 0 -> new Scan(KeyRange.point(key), 0, false);
      case 1, 2, 3 -> new Scan(range, (int) chance.between(0, 3), chance.flip());
      case 4, 5 -> new Add(key);
      case 6 -> new Delete(key);
      case 7 -> new DeleteRange(range);
      case 8, 9 -> new SetSavepoint();
      case 10 -> new Undo(chance.flip());
      default -> new Put(key, 1_000 * ++written);
    };
  }

  private final class Steps implements Script {
    private final List<Step> steps;
    private List<List<Entry>> scans = List.of();

    Steps(List<Step> steps) {
      this.steps = steps;
    }

    @Override
    public void run(RecordingTransaction tx) {
      scans = new ArrayList<>();
      run(tx, 0, new ArrayDeque<>());
    }

    private void run(RecordingTransaction tx, int index, Deque<Overflow.Savepoint> savepoints) {
      if (index == steps.size()) {
        tx.commit();
        return;
      }
      Runnable next = () -> tx.whenRoom(() -> run(tx, index + 1, savepoints));
      switch (steps.get(index)) {
        case Scan(KeyRange range, int limit, boolean reverse) -> {
          tx.scanUnrecorded(
              range,
              limit,
              reverse,
              rows -> {
                scans.add(rows);
                next.run();
              });
          return;
        }
        case Put(Key key, long value) -> tx.putUnrecorded(key, Value.number(value));
        case Add(Key key) -> tx.addUnrecorded(key, 1);
        case Delete(Key key) -> tx.deleteUnrecorded(key);
        case DeleteRange(KeyRange range) -> tx.deleteRangeUnrecorded(range);
        case SetSavepoint() -> savepoints.push(tx.attempt().overflow().savepoint());
        case Undo(boolean releases) when !savepoints.isEmpty() ->
            tx.attempt().overflow().undoTo(releases ? savepoints.pop() : savepoints.getFirst());
        case Undo _ -> {}
      }
      next.run();
    }

    @Override
    public Isolation weakest() {
      return Isolation.SERIALIZABLE;
    }

    @Override
    public void committedAt(Timestamp ts) {
      commits.add(new Commit(steps, scans, ts));
    }
  }

  @Override
  public Optional<String> violation() {
    return versions
        .filter(known -> !known.hasRebuild())
        .flatMap(known -> commits.stream().flatMap(one -> replay(one, known).stream()).findFirst());
  }

  private static Optional<String> replay(Commit commit, VersionOracle versions) {
    NavigableMap<Key, Value> before = valuesAt(new Timestamp(commit.ts().packed() - 1), versions);
    NavigableMap<Key, Value> state = new TreeMap<>(before);
    Deque<NavigableMap<Key, Value>> savepoints = new ArrayDeque<>();
    int scans = 0;
    for (Step step : commit.steps()) {
      switch (step) {
        case Scan scan -> {
          List<Map.Entry<Key, Value>> found =
              commit.scans().get(scans++).stream()
                  .map(row -> Map.entry(row.key(), row.value()))
                  .toList();
          if (!found.equals(rows(state, scan))) {
            return Optional.of(
                "%s of %s, instead of %s".formatted(scan, commit, rows(state, scan)));
          }
        }
        case Put(Key key, long value) -> state.put(key, Value.number(value));
        case Add(Key key) ->
            state.merge(
                key, Value.number(1), (old, _) -> Value.number(old.asNumber().orElseThrow() + 1));
        case Delete(Key key) -> state.remove(key);
        case DeleteRange(KeyRange range) -> state.keySet().removeIf(range::contains);
        case SetSavepoint() -> savepoints.push(new TreeMap<>(state));
        case Undo(boolean releases) when !savepoints.isEmpty() ->
            state = new TreeMap<>(releases ? savepoints.pop() : savepoints.getFirst());
        case Undo _ -> {}
      }
    }
    return difference(commit, before, state, valuesAt(commit.ts(), versions));
  }

  /// Another transaction may have the same timestamp, so only the keys that this one names count.
  private static Optional<String> difference(
      Commit commit, Map<Key, Value> before, Map<Key, Value> expected, Map<Key, Value> found) {
    return Stream.of(before, expected, found)
        .flatMap(values -> values.keySet().stream())
        .filter(key -> commit.steps().stream().anyMatch(step -> writes(step, key)))
        .filter(
            key ->
                !Optional.ofNullable(expected.get(key)).equals(Optional.ofNullable(found.get(key))))
        .findFirst()
        .map(
            key ->
                "%s has left %s at %s, instead of %s"
                    .formatted(commit, found.get(key), key, expected.get(key)));
  }

  private static boolean writes(Step step, Key key) {
    return switch (step) {
      case Put put -> put.key().equals(key);
      case Add add -> add.key().equals(key);
      case Delete delete -> delete.key().equals(key);
      case DeleteRange(KeyRange range) -> range.contains(key);
      case Scan _, SetSavepoint _, Undo _ -> false;
    };
  }

  private static List<Map.Entry<Key, Value>> rows(NavigableMap<Key, Value> state, Scan scan) {
    return (scan.reverse() ? state.descendingMap() : state)
        .entrySet().stream()
            .filter(row -> scan.range().contains(row.getKey()))
            .limit(scan.limit() == 0 ? Long.MAX_VALUE : scan.limit())
            .toList();
  }

  private static NavigableMap<Key, Value> valuesAt(Timestamp at, VersionOracle versions) {
    NavigableMap<Key, Value> values = new TreeMap<>();
    versions.asOf(KeyRange.ALL, at).forEach((key, row) -> values.put(key, row.value()));
    return values;
  }
}
