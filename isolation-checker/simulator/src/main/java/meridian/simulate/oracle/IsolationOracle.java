package meridian.simulate.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.txn.Reading.Row;
import meridian.txn.TalliedRead;
import meridian.txn.Tally;
import meridian.txn.TxnBuffer.Seen;

/// Checks that each attempt gets the guarantees of its own isolation level, regardless of other
/// transactions' levels (rule S4). Levels are mixed on the same keys, and all are checked against
/// one execution: the committed versions in timestamp order.
///
/// A snapshot at r must show the state as of r on all shards, even if the attempt aborts. A
/// validated commit at t must have read the state just before t.
public final class IsolationOracle {
  /// A finished attempt, with the data that it read before its own writes.
  ///
  /// @param isPresent whether it was a clock-based read of the current time
  /// @param snapshot the snapshot's timestamp; zero if it read no snapshot
  /// @param ts the commit timestamp; empty if it aborted, needed no commit, or has an unknown
  ///   outcome
  public record Attempt(
      TxnId txn,
      long invokedMicros,
      Isolation isolation,
      boolean isPresent,
      Timestamp snapshot,
      Optional<Timestamp> ts,
      List<Seen> seen,
      List<TalliedRead> tallied,
      List<Write> writes) {}

  private final VersionOracle versions;
  private final RebuildLosses losses;
  private final List<Attempt> attempts = new ArrayList<>();

  public IsolationOracle(VersionOracle versions, RebuildLosses losses) {
    this.losses = losses;
    this.versions = versions;
  }

  public void add(Attempt attempt) {
    attempts.add(attempt);
  }

  /// Returns the highest timestamp of the acknowledged commits that wrote to a range, or zero.
  public Timestamp newestCommit(KeyRange keys) {
    return attempts.stream()
        .filter(attempt -> Loops.any(attempt.writes(), write -> write.keys().overlaps(keys)))
        .flatMap(attempt -> attempt.ts().stream())
        .reduce(Timestamp.ZERO, Timestamp::max);
  }

  /// How many attempts have read a snapshot.
  public long snapshots() {
    return attempts.stream().filter(a -> isSnapshot(a) && !a.seen().isEmpty()).count();
  }

  /// Returns the number of clock-based snapshot reads.
  public long clockBasedReads() {
    return attempts.stream().filter(a -> a.isPresent() && isSnapshot(a)).count();
  }

  private static boolean isSnapshot(Attempt attempt) {
    return attempt.snapshot().isAfter(Timestamp.ZERO);
  }

  /// Returns the first violation of an isolation level, if any.
  public Optional<String> violation() {
    return attempts.stream().map(this::violation).flatMap(Optional::stream).findFirst();
  }

  private Optional<String> violation(Attempt attempt) {
    if ((attempt.seen().isEmpty() && attempt.tallied().isEmpty())
        || losses.isAffected(attempt.txn())) {
      return Optional.empty();
    }
    if (isSnapshot(attempt)) {
      return differs(attempt, attempt.snapshot()).or(() -> overwrites(attempt));
    }
    return attempt.isolation().validatesReads()
        ? attempt.ts().flatMap(ts -> differs(attempt, new Timestamp(ts.packed() - 1)))
        : uncommitted(attempt);
  }

  private boolean isExcused(Attempt attempt, Key key, Timestamp at) {
    return losses.mayHaveSeenLost(attempt.invokedMicros(), key) || versions.isUnknown(key, at);
  }

  private Optional<String> differs(Attempt attempt, Timestamp at) {
    for (Seen seen : attempt.seen()) {
      NavigableMap<Key, Row> rows = new TreeMap<>();
      seen.rows().forEach(row -> rows.put(row.key(), row));
      NavigableMap<Key, Row> held = versions.asOf(seen.range(), at);
      rows.keySet().removeIf(key -> isExcused(attempt, key, at));
      held.keySet().removeIf(key -> isExcused(attempt, key, at));
      if (!rows.equals(held)) {
        return Optional.of(
            attempt.txn()
                + " of level "
                + attempt.isolation()
                + " read in "
                + seen.range()
                + " "
                + rows.values()
                + "; as of "
                + at
                + " there was "
                + held.values());
      }
    }
    return attempt.tallied().stream()
        .flatMap(read -> differs(attempt, read, at).stream())
        .findFirst();
  }

  /// A tally does not tell which rows differ, so one excused key excuses it.
  private Optional<String> differs(Attempt attempt, TalliedRead read, Timestamp at) {
    List<Row> held = List.copyOf(versions.asOf(read.range(), at).values());
    boolean isExcused =
        Stream.concat(
                Stream.of(read.range().start()), versions.within(read.range()).keySet().stream())
            .anyMatch(key -> isExcused(attempt, key, at));
    return isExcused || read.tally().equals(Tally.of(held))
        ? Optional.empty()
        : Optional.of(
            "%s of level %s tallied %s; as of %s there was %s"
                .formatted(attempt.txn(), attempt.isolation(), read, at, held));
  }

  /// Reports a lost update: another write to a written key between the snapshot and the commit.
  private Optional<String> overwrites(Attempt attempt) {
    if (attempt.ts().isEmpty()) {
      return Optional.empty();
    }
    for (Write write : attempt.writes()) {
      Optional<Timestamp> written = versions.writtenAfter(write.key(), attempt.snapshot());
      if (!isExcused(attempt, write.key(), attempt.snapshot())
          && written.filter(ts -> ts.isBefore(attempt.ts().get())).isPresent()) {
        return Optional.of(
            "%s of level %s read as of %s and committed at %s, though %s was written at %s"
                .formatted(
                    attempt.txn(),
                    attempt.isolation(),
                    attempt.snapshot(),
                    attempt.ts().get(),
                    write.key(),
                    written.get()));
      }
    }
    return Optional.empty();
  }

  private Optional<String> uncommitted(Attempt attempt) {
    return attempt.seen().stream()
        .flatMap(seen -> seen.rows().stream())
        .filter(row -> !isExcused(attempt, row.key(), row.version()))
        .filter(
            row -> !versions.has(row) || attempt.ts().filter(row.version()::isAfter).isPresent())
        .findFirst()
        .map(row -> attempt.txn() + " read what had not committed before it: " + row);
  }
}
