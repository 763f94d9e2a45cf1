package meridian.revision;

import static meridian.revision.Steps.failed;
import static meridian.revision.Steps.ok;
import static meridian.txn.AsyncSteps.then;

import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.EtcdSpace;
import meridian.model.Timestamp;
import meridian.revision.RevisionedSession.Space;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.InvalidRequest;
import meridian.txn.Moment;
import meridian.txn.Session;
import meridian.txn.TxnBody;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.UnconfirmedChange;

/// One request on etcd's key space.
///
/// A request that may write first runs on the latest versions, while its round is under way, and
/// commits above the mark (rule K24). If that run writes nothing, no commit validates its reads,
/// and they may show unpublished revisions. It then runs again on the mark's snapshot (rule K25).
final class RevisionedCall<T> {
  /// How far a commit's timestamp is expected to be ahead of the session's estimate of the time.
  private static final long LEAD_MILLIS = 1;

  private final RevisionedSession revisions;
  private final Session session;
  private final CausalContext memory;
  private final TxnOptions options;
  private final Body<T> body;
  private final Consumer<CallbackResult<AtRevision<T>>> done;
  private final long deadlineMicros;

  RevisionedCall(
      RevisionedSession revisions,
      CausalContext memory,
      TxnOptions options,
      Body<T> body,
      Consumer<CallbackResult<AtRevision<T>>> done) {
    this.revisions = revisions;
    this.session = revisions.session();
    this.memory = memory;
    this.options = options;
    this.body = body;
    this.done = done;
    this.deadlineMicros = session.nowMicros() + options.timeoutMicros();
  }

  void read(boolean isLinearizable) {
    revisions.withMark(isLinearizable ? Mark::current : Mark::nearby, done, this::read);
  }

  void read(Space space, Timestamp mark) {
    long revision = EtcdSpace.revision(mark);
    readSnapshot(revision, revision, () -> passMark(space, mark, () -> read(true)));
  }

  /// Ends the request with a result that was obtained for it.
  void end(CallbackResult<AtRevision<T>> result) {
    done.accept(result);
  }

  void readAt(long revision) {
    revisions.current(
        then(
            done,
            current -> {
              if (revision > current) {
                done.accept(failed(new RevisionUnavailable(revision, false)));
                return;
              }
              Runnable compacted =
                  () -> done.accept(failed(new RevisionUnavailable(revision, true)));
              revisions.compaction(
                  then(
                      done,
                      oldest -> {
                        if (revision < oldest) {
                          compacted.run();
                        } else {
                          readSnapshot(revision, current, compacted);
                        }
                      }));
            }));
  }

  private void readSnapshot(long revision, long header, Runnable whenGone) {
    Steps.transact(
        session,
        memory,
        snapshotOf(revision),
        body,
        result -> {
          switch (result) {
            case CallbackResult.Ok<T>(T value) ->
                done.accept(ok(new AtRevision<>(header, value, false)));
            case CallbackResult.Failed<T>(var why) when isGone(why) -> whenGone.run();
            case CallbackResult.Failed<T>(var why) -> done.accept(failed(why));
          }
        });
  }

  /// Raises a mark whose snapshot is of no use, and tries again.
  private void passMark(Space space, Timestamp mark, Runnable again) {
    if (session.nowMicros() >= deadlineMicros) {
      done.accept(Steps.unavailable("the request could not be ordered in time: try again"));
      return;
    }
    // A rebuild may have ended the snapshot, and only a round can tell.
    space
        .mark()
        .current(
            current -> {
              if (space.mark().isOutdated()) {
                again.run();
              } else {
                Timestamp beyond = Timestamp.max(mark.next(), memory.seen());
                space.mark().publish(beyond, then(done, _ -> again.run()));
              }
            });
  }

  void write() {
    write(body);
  }

  /// @param first the request's body, or a [PlainPut] with the same effect
  void write(Body<T> first) {
    revisions.withSpace(
        done,
        space -> {
          var run = new Run(space, first, false);
          space.mark().current(run::onMark);
          run.start(remaining());
        });
  }

  private TxnOptions remaining() {
    return TxnOptions.within(Math.max(1, deadlineMicros - session.nowMicros()))
        .atMost(options.attemptsMax());
  }

  private TxnOptions snapshotOf(long revision) {
    return remaining().readingAsOf(new Moment.Exactly(EtcdSpace.timestamp(revision)));
  }

  private static boolean isGone(Throwable why) {
    return why instanceof InvalidRequest refused
        && refused.reason() == ErrorReason.SNAPSHOT_TOO_OLD;
  }

  /// One transaction of a request that may write.
  private final class Run implements TxnBody {
    private final Space space;
    private final Body<T> work;
    private final boolean readsSnapshot;

    /// The result of the request's round, and what waits for it.
    private Optional<CallbackResult<Timestamp>> round = Optional.empty();

    private Runnable afterRound = () -> {};
    private Timestamp mark = Timestamp.ZERO;
    private Optional<T> value = Optional.empty();
    private Optional<Lanes.Ticket> ticket = Optional.empty();

    /// What follows an attempt that was rolled back here.
    private Optional<Runnable> instead = Optional.empty();

    Run(Space space, Body<T> work, boolean readsSnapshot) {
      this.space = space;
      this.work = work;
      this.readsSnapshot = readsSnapshot;
    }

    void start(TxnOptions how) {
      var _ = session.transact(memory, how, this, result -> onEnd(result.end()));
    }

    void onMark(CallbackResult<Timestamp> result) {
      round = Optional.of(result);
      if (result instanceof CallbackResult.Ok<Timestamp>(var ts)) {
        mark = ts;
      }
      afterRound.run();
    }

    @Override
    public void run(Attempt attempt) {
      work.run(
          attempt,
          result -> {
            afterRound = () -> conclude(attempt, result);
            round.ifPresent(_ -> afterRound.run());
          });
    }

    private void conclude(Attempt attempt, CallbackResult<T> result) {
      if (round.orElseThrow() instanceof CallbackResult.Failed<?>(var why)) {
        abandon(attempt, () -> failOrReopen(why));
        return;
      }
      switch (result) {
        case CallbackResult.Failed<T>(var why) when readsSnapshot || attempt.isDoomed() ->
            attempt.fail(why);
        case CallbackResult.Ok<T>(T returned) when !attempt.buffer().isReadOnly() -> {
          value = Optional.of(returned);
          space.lanes().take(mark, lane -> commit(attempt, lane));
        }
        case CallbackResult.Ok<T>(T returned) when readsSnapshot -> {
          value = Optional.of(returned);
          attempt.commit();
        }
        case CallbackResult.Ok<T> _, CallbackResult.Failed<T> _ ->
            abandon(attempt, this::runOnSnapshot);
      }
    }

    private void abandon(Attempt attempt, Runnable next) {
      instead = Optional.of(next);
      attempt.rollback();
    }

    private void runOnSnapshot() {
      var run = new Run(space, body, true);
      run.onMark(ok(mark));
      run.start(snapshotOf(EtcdSpace.revision(mark)).atMost(1));
    }

    private void commit(Attempt attempt, CallbackResult<Lanes.Ticket> lane) {
      switch (lane) {
        case CallbackResult.Failed<Lanes.Ticket>(var why) ->
            abandon(attempt, () -> failOrReopen(why));
        case CallbackResult.Ok<Lanes.Ticket>(var taken) -> {
          ticket = Optional.of(taken);
          memory.saw(Timestamp.max(mark, taken.floor()));
          Timestamp least = Timestamp.max(memory.seen(), session.now().plusMillis(LEAD_MILLIS));
          attempt.requireEpoch(space.mark().epoch().id());
          attempt.commitIn(taken.lane());
          // If the commit gets the expected timestamp, this saves a round trip after it.
          space.mark().publish(taken.lane().roundUp(least.next()), _ -> {});
        }
      }
    }

    @Override
    public void ended(Attempt attempt, TxnEnd end) {
      Optional<Lanes.Ticket> used = ticket;
      ticket = Optional.empty();
      used.ifPresent(lane -> lane.release(end));
      if (end instanceof TxnEnd.Aborted aborted
          && aborted.reason().kind() == AbortReason.Kind.TOO_OLD) {
        // The epoch may have ended, and then no further attempt can commit.
        round = Optional.empty();
        afterRound = () -> {};
        space.mark().current(this::onMark);
      }
    }

    private void onEnd(TxnEnd end) {
      if (instead.isPresent()) {
        instead.get().run();
        return;
      }
      switch (end) {
        case TxnEnd.Committed(var ts) when ts.isPresent() -> publish(ts.get());
        case TxnEnd.Committed _ -> answer(mark, false);
        case TxnEnd.Unknown _ -> done.accept(unconfirmed("the commit was not answered in time"));
        case TxnEnd.Aborted aborted when readsSnapshot && aborted.reason().kind().isRetriable() ->
            passMark(space, mark, RevisionedCall.this::write);
        case TxnEnd.Aborted aborted when needsRead(aborted.reason()) -> write();
        case TxnEnd.Failed(var why) when isGone(why) ->
            passMark(space, mark, RevisionedCall.this::write);
        case TxnEnd.Aborted _, TxnEnd.Failed _ -> done.accept(failed(Steps.errorOf(end)));
      }
    }

    /// Whether the leader has refused to complete a plain put (rule K40).
    private boolean needsRead(AbortReason reason) {
      return work instanceof PlainPut && reason.kind() == AbortReason.Kind.INVALID;
    }

    private void publish(Timestamp ts) {
      space
          .mark()
          .publish(
              ts,
              published -> {
                if (published instanceof CallbackResult.Ok<?>) {
                  answer(ts, true);
                } else {
                  done.accept(unconfirmed("its revision was not published in time"));
                }
              });
    }

    private void answer(Timestamp ts, boolean hasWritten) {
      done.accept(ok(new AtRevision<>(EtcdSpace.revision(ts), value.orElseThrow(), hasWritten)));
    }

    private void failOrReopen(RuntimeException why) {
      if (space.mark().isOutdated() && session.nowMicros() < deadlineMicros) {
        write();
      } else {
        done.accept(failed(why));
      }
    }

    private CallbackResult<AtRevision<T>> unconfirmed(String why) {
      return failed(new UnconfirmedChange(why));
    }
  }
}
