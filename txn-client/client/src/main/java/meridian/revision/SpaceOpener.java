package meridian.revision;

import static meridian.revision.Steps.ok;
import static meridian.txn.AsyncSteps.then;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.ClusterEpoch;
import meridian.model.ErrorReason;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Attempt;
import meridian.txn.AttemptAbortedException;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.Entry;
import meridian.txn.InvalidRequest;
import meridian.txn.Session;

/// Prepares etcd's key space for a connection. The first connection after a recovery or restore
/// moves the mark past all revisions that may be lost, and compacts up to there (rule K26).
final class SpaceOpener {
  /// How far a lost commit can have been ahead of the survivors' clocks (rules K6, K9).
  private static final long LOST_LEAD_MILLIS = Limits.AHEAD_MILLIS_MAX + 1_000;

  /// The mark is not among these, since it changes too often for a read of it to stay valid.
  private static final List<Key> ROWS =
      List.of(EtcdSpace.CLOSED, EtcdSpace.EPOCH, EtcdSpace.COMPACTION);

  private record Rows(Optional<Entry> closed, Optional<Entry> epoch, Optional<Entry> compaction) {
    static Rows of(List<Optional<Entry>> rows) {
      return new Rows(rows.get(0), rows.get(1), rows.get(2));
    }
  }

  private final Session session;
  private final CausalContext memory = new CausalContext().withReservedKeys();
  private final Consumer<CallbackResult<Mark>> done;

  SpaceOpener(Session session, Consumer<CallbackResult<Mark>> done) {
    this.session = session;
    this.done = done;
  }

  static long compactionIn(Optional<Entry> row) {
    return row.map(entry -> entry.value().asNumber().orElse(0)).orElse(0L);
  }

  void open() {
    long timeoutMicros = Steps.OPTIONS.timeoutMicros();
    session.askIsUpgraded(
        timeoutMicros,
        then(
            done,
            isUpgraded -> {
              requireSupport(isUpgraded);
              session.askEpoch(timeoutMicros, then(done, this::open));
            }));
  }

  private void requireSupport(boolean isUpgraded) {
    if (session.isOnFederation() || session.isOnLearner()) {
      throw new InvalidRequest(
          "federations and learners do not serve etcd's API: connect to an ordinary cluster");
    }
    if (!isUpgraded) {
      throw new InvalidRequest(EtcdSpace.NEEDS_UPGRADE);
    }
  }

  private void open(ClusterEpoch epoch) {
    var mark = new Mark(session, epoch);
    Steps.<Rows>transact(
        session,
        memory,
        Steps.OPTIONS,
        (attempt, found) -> read(attempt, found, rows -> found.accept(ok(rows))),
        then(
            done,
            rows -> {
              if (isIn(epoch, rows)) {
                publishAbove(rows, mark, () -> done.accept(ok(mark)));
              } else if (mayHaveLostRevisions(epoch, rows)) {
                session.after(1_000 * LOST_LEAD_MILLIS, () -> skipLostRevisions(rows, mark));
              } else {
                publishAbove(rows, mark, () -> enter(mark, 0));
              }
            }));
  }

  private static <T> void read(
      Attempt attempt, Consumer<CallbackResult<T>> whenFailed, Consumer<Rows> next) {
    attempt.getAll(
        ROWS,
        then(
            whenFailed,
            found -> {
              Rows rows = Rows.of(found);
              if (rows.closed().isPresent()) {
                whenFailed.accept(Steps.unavailable(EtcdSpace.IS_CLOSED));
              } else {
                next.accept(rows);
              }
            }));
  }

  private static Value name(ClusterEpoch epoch) {
    return Value.utf8("%x-%x".formatted(epoch.cluster(), epoch.id()));
  }

  private static boolean isIn(ClusterEpoch epoch, Rows rows) {
    // A new cluster reports no identity at first.
    return rows.epoch()
        .map(row -> row.value().toUtf8())
        .filter(
            stored ->
                epoch.cluster() == 0
                    ? stored.endsWith("-%x".formatted(epoch.id()))
                    : stored.equals(name(epoch).toUtf8()))
        .isPresent();
  }

  /// A recovery may have lost the row itself.
  private static boolean mayHaveLostRevisions(ClusterEpoch epoch, Rows rows) {
    return epoch.id() != 0
        || rows.epoch().filter(row -> !row.value().equals(name(ClusterEpoch.UNKNOWN))).isPresent();
  }

  /// Makes the mark cover the compaction, and the keys that an import has written before it.
  private void publishAbove(Rows rows, Mark mark, Runnable next) {
    Timestamp least =
        Timestamp.max(
            EtcdSpace.timestamp(Math.max(1, compactionIn(rows.compaction()))),
            rows.compaction().flatMap(Entry::version).orElse(Timestamp.ZERO));
    mark.publish(least, then(done, _ -> next.run()));
  }

  private void skipLostRevisions(Rows rows, Mark mark) {
    publishAbove(
        rows,
        mark,
        () ->
            mark.publish(
                Timestamp.max(session.now(), memory.seen()),
                then(done, raised -> enter(mark, EtcdSpace.revision(raised)))));
  }

  /// Records the epoch and compacts up to a revision, unless another connection was first.
  private void enter(Mark mark, long compaction) {
    memory.saw(EtcdSpace.timestamp(compaction)); // Servers refuse a compaction of the future.
    Steps.<Mark>transact(
        session,
        memory,
        Steps.OPTIONS,
        (attempt, entered) ->
            read(
                attempt,
                entered,
                rows -> {
                  if (!isIn(mark.epoch(), rows)) {
                    attempt.put(EtcdSpace.EPOCH, name(mark.epoch()));
                    if (compaction > compactionIn(rows.compaction())) {
                      attempt.put(EtcdSpace.COMPACTION, Value.number(compaction));
                    }
                  }
                  attempt.requireEpoch(mark.epoch().id());
                  entered.accept(ok(mark));
                }),
        result -> {
          if (!(result instanceof CallbackResult.Failed<?>(AttemptAbortedException why))
              || why.errorReason() != ErrorReason.PERMISSION_DENIED) {
            done.accept(result);
          } else if (compaction == 0) {
            done.accept(ok(mark)); // The first writer records the epoch.
          } else {
            done.accept(
                Steps.unavailable(
                    "the cluster was recovered or restored: a user who may write must connect first"));
          }
        });
  }
}
