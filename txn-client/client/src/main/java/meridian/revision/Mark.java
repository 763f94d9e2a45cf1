package meridian.revision;

import static meridian.revision.Steps.ok;
import static meridian.txn.AsyncSteps.then;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.ClusterEpoch;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.Entry;
import meridian.txn.Session;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;

/// A connection's view of the *mark* during one epoch of the cluster. The mark is the version of
/// one ordinary row, and no revision above it has been shown to any client (rule K23).
///
/// A write of the row gets a timestamp above the previous one (rule K1), so the mark only grows,
/// although its writers read nothing and do not conflict.
final class Mark {
  /// The age at which the mark is raised without a commit, so that its snapshot is still retained
  /// for a minute (rule G5).
  private static final long AGE_MILLIS_MAX = 30_000;

  /// How long a serializable read may use the mark without looking at it again.
  private static final long FRESH_MICROS = 20_000;

  private static final TxnOptions NEAREST =
      TxnOptions.within(500_000).reading(TxnOptions.Reads.NEAREST).atMost(1);

  private static final String OUTDATED =
      "the cluster was recovered or restored meanwhile: try again";

  private record Waiter(Timestamp wanted, Consumer<CallbackResult<Timestamp>> done) {}

  private final Session session;
  private final ClusterEpoch epoch;
  private final Rounds<Timestamp> reads = new Rounds<>(this::read);
  private final Rounds<Boolean> looks = new Rounds<>(this::readNearest);
  private long freshUntilMicros = Long.MIN_VALUE;
  private List<Waiter> unpublished = new ArrayList<>();
  private boolean isRaising;

  /// The highest version of the row that this connection has read or written.
  private Timestamp known = Timestamp.ZERO;

  /// Whether the cluster has left the epoch, the row is gone, or the space is closed.
  private boolean isOutdated;

  Mark(Session session, ClusterEpoch epoch) {
    this.session = session;
    this.epoch = epoch;
  }

  ClusterEpoch epoch() {
    return epoch;
  }

  /// Whether the space must be opened again. All further calls fail (rule K26).
  boolean isOutdated() {
    ClusterEpoch recent = session.recentEpoch();
    isOutdated |= recent.cluster() != 0 && recent.cluster() != epoch.cluster();
    return isOutdated;
  }

  /// Reports a mark that is at least every revision that any client has seen before this call.
  void current(Consumer<CallbackResult<Timestamp>> done) {
    reads.join(done);
  }

  /// Reports a mark that is at least every revision that any client has seen before an action ran.
  void current(Runnable beforeRound, Consumer<CallbackResult<Timestamp>> done) {
    reads.join(beforeRound, done);
  }

  /// Reports the last known mark, unless that is too old to read.
  void recent(Consumer<CallbackResult<Timestamp>> done) {
    if (isOld()) {
      current(done);
    } else {
      done.accept(ok(known));
    }
  }

  /// Like [#recent], but lags only as the nearest replica does, while that answers (rule K43).
  void nearby(Consumer<CallbackResult<Timestamp>> done) {
    if (session.nowMicros() < freshUntilMicros) {
      recent(done);
    } else {
      looks.join(_ -> recent(done));
    }
  }

  private void readNearest(Consumer<CallbackResult<Boolean>> done) {
    Steps.<Boolean>transact(
        session,
        new CausalContext(),
        NEAREST,
        (attempt, found) ->
            attempt.get(
                EtcdSpace.MARK,
                then(
                    found,
                    row -> {
                      // Only a round can tell whether the epoch has ended, or the row is gone.
                      row.filter(_ -> attempt.lastEpochId() == epoch.id())
                          .flatMap(Entry::version)
                          .ifPresentOrElse(this::saw, () -> current(_ -> {}));
                      found.accept(ok(true));
                    })),
        result -> {
          freshUntilMicros = session.nowMicros() + FRESH_MICROS;
          done.accept(result);
        });
  }

  private void saw(Timestamp version) {
    known = Timestamp.max(known, version);
  }

  /// Reports the mark once it has reached a timestamp.
  void publish(Timestamp ts, Consumer<CallbackResult<Timestamp>> done) {
    if (isOutdated) {
      done.accept(outdated());
    } else if (!known.isBefore(ts)) {
      done.accept(ok(known));
    } else {
      unpublished.add(new Waiter(ts, done));
      if (!isRaising) {
        raise();
      }
    }
  }

  private boolean isOld() {
    return known.isBefore(session.now().minusMillis(AGE_MILLIS_MAX));
  }

  /// An import deletes the mark, but a write that was under way can recreate it. So a round also
  /// reads the row that closes the space (rule K26).
  private void read(Consumer<CallbackResult<Timestamp>> done) {
    List<CallbackResult<Optional<Entry>>> answers = new ArrayList<>();
    Consumer<CallbackResult<Optional<Entry>>> collect =
        answer -> {
          answers.add(answer);
          if (answers.size() == 2) {
            endRound(answers, done);
          }
        };
    readAlone(
        EtcdSpace.MARK,
        row -> row.flatMap(Entry::version).ifPresentOrElse(this::saw, () -> isOutdated = true),
        collect);
    readAlone(EtcdSpace.CLOSED, row -> isOutdated |= row.isPresent(), collect);
  }

  /// A strict read of two keys would wait for later writers too, and always need a leader.
  private void readAlone(
      Key key, Consumer<Optional<Entry>> learn, Consumer<CallbackResult<Optional<Entry>>> done) {
    Steps.<Optional<Entry>>transact(
        session,
        new CausalContext(),
        Steps.STRICT,
        (attempt, found) ->
            attempt.get(
                key,
                then(
                    found,
                    row -> {
                      isOutdated |= attempt.lastEpochId() != epoch.id();
                      found.accept(ok(row));
                    })),
        then(
            done,
            row -> {
              learn.accept(row);
              done.accept(ok(row));
            }));
  }

  private void endRound(
      List<CallbackResult<Optional<Entry>>> answers, Consumer<CallbackResult<Timestamp>> done) {
    for (CallbackResult<Optional<Entry>> answer : answers) {
      if (answer instanceof CallbackResult.Failed<?>(var why)) {
        done.accept(Steps.failed(why));
        return;
      }
    }
    if (isOutdated()) {
      done.accept(outdated());
    } else {
      publish(isOld() ? known.next() : known, done);
    }
  }

  private void raise() {
    isRaising = true;
    var memory = new CausalContext().withReservedKeys();
    unpublished.forEach(waiter -> memory.saw(waiter.wanted()));
    int members = unpublished.size();
    var _ =
        session.transact(
            memory,
            Steps.OPTIONS,
            attempt -> {
              if (isOutdated) {
                attempt.fail(Steps.unavailability(OUTDATED));
                return;
              }
              attempt.put(EtcdSpace.MARK, Value.EMPTY);
              attempt.requireEpoch(epoch.id());
              attempt.commit();
            },
            result -> onRaised(result.end(), members));
  }

  /// @param members the number of waiters for which the row was written
  private void onRaised(TxnEnd end, int members) {
    if (end instanceof TxnEnd.Committed(var ts)) {
      saw(ts.orElseThrow());
    } else if (!isOutdated) {
      current(_ -> {}); // Only a read can tell whether the epoch has ended.
    }
    List<Waiter> waiters = unpublished;
    unpublished = new ArrayList<>();
    for (int i = 0; i < waiters.size(); i++) {
      Waiter waiter = waiters.get(i);
      if (i < members && known.isBefore(waiter.wanted())) {
        waiter.done().accept(Steps.failed(Steps.errorOf(end)));
      } else {
        publish(waiter.wanted(), waiter.done());
      }
    }
    isRaising = false;
    if (!unpublished.isEmpty()) {
      raise();
    }
  }

  private static <T> CallbackResult<T> outdated() {
    return Steps.unavailable(OUTDATED);
  }
}
