package meridian.txn;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Asks the leaders of some ranges for their [Ceiling].
final class CeilingRequest implements RetryingRequest.RequestCallbacks {
  /// How far a commit can be ahead of a coordinator's clock: as far as it can be ahead of its
  /// shard's clock (rule K6), plus the difference that servers tolerate (rule K9).
  private static final long MARGIN_MILLIS = Limits.AHEAD_MILLIS_MAX + 1_000;

  private final Session session;
  private final CausalContext memory;
  private final List<KeyRange> ranges;

  private final boolean needsProof;

  private final Consumer<CallbackResult<Ceiling>> then;
  private Timestamp asked = Timestamp.ZERO;

  private CeilingRequest(
      Session session,
      CausalContext memory,
      List<KeyRange> ranges,
      boolean needsProof,
      Consumer<CallbackResult<Ceiling>> then) {
    this.session = session;
    this.memory = memory;
    this.ranges = ranges;
    this.needsProof = needsProof;
    this.then = then;
  }

  /// Asks for a ceiling. Shards without recent commits need not log anything for it.
  static void send(
      Session session,
      CausalContext memory,
      List<KeyRange> ranges,
      long dueMicros,
      Consumer<CallbackResult<Ceiling>> then) {
    new CeilingRequest(session, memory, ranges, false, then).send(dueMicros);
  }

  private void send(long dueMicros) {
    session.connect(
        dueMicros,
        () -> session.requests().ask(this, dueMicros, dueMicros),
        () -> onExpired(false));
  }

  /// Asks for a proven ceiling (rule S24). Servers of release 0.5.0 prove none, so while one of
  /// them answers, this waits until a timestamp has passed that no shard can have accepted before.
  static void sendOrWait(
      Session session,
      CausalContext memory,
      KeyRange range,
      long dueMicros,
      Consumer<CallbackResult<Ceiling>> then) {
    Consumer<CallbackResult<Ceiling>> proven =
        answer -> {
          if (answer instanceof CallbackResult.Ok<Ceiling>(Ceiling found) && !found.isProven()) {
            Timestamp at = Timestamp.max(found.at(), found.clock().plusMillis(MARGIN_MILLIS));
            Ceiling later = found.provenAt(at);
            session
                .requests()
                .timers()
                .after(1_000 * MARGIN_MILLIS, () -> then.accept(new CallbackResult.Ok<>(later)));
          } else {
            then.accept(answer);
          }
        };
    new CeilingRequest(session, memory, List.of(range), true, proven).send(dueMicros);
  }

  @Override
  public ClientMessage.Request request(long number, long timeoutMicros) {
    // The leaders close this timestamp while they answer. For a reader of many shards it is the
    // present, so that no shard lags behind the highest ceiling.
    Timestamp wanted = session.now().minusMillis(needsProof ? 0 : Moment.SETTLED_MICROS / 1_000);
    asked = Timestamp.max(wanted, Timestamp.max(memory.seen(), Timestamp.ZERO.next()));
    return new ClientMessage.Read(
        number,
        Loops.map(ranges, range -> new Reading.Range(range, 1, false)),
        Reading.Mode.STRICT,
        timeoutMicros,
        asked,
        false,
        Optional.empty(),
        needsProof);
  }

  @Override
  public void onReply(int endpoint, ClientMessage.Reply reply) {
    if (!(reply instanceof ClientMessage.ReadDone done)) {
      fail(AbortReason.Kind.INVALID, "unexpected reply to a read: " + reply);
      return;
    }
    long nowMicros = session.requests().timers().nowMicros();
    done.crossing().ifPresent(trips -> memory.count(RoundTrips.Request.READ, trips, nowMicros));
    var shards = new TreeSet<ShardId>();
    done.results().forEach(result -> result.pages().forEach(page -> shards.add(page.shard())));
    then.accept(
        new CallbackResult.Ok<>(
            new Ceiling(
                done.revealed(),
                done.strong(),
                done.clock(),
                ranges,
                shards,
                done.mapEpoch(),
                done.crossing().isPresent())));
  }

  @Override
  public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {
    if (refused.reason() == ErrorReason.PERMISSION_DENIED) {
      // A coordinator before 0.6.0 demands the right to read all of the ranges.
      Ceiling unproven = Ceiling.unknown(ranges, Timestamp.max(refused.clock(), session.now()));
      then.accept(new CallbackResult.Ok<>(unproven));
    } else if (refused.clock().isAfter(Timestamp.ZERO)
        && asked.isAfter(refused.clock().plusMillis(Limits.AHEAD_MILLIS_MAX))) {
      fail(AbortReason.Kind.CLOCK_SKEW, refused.message());
    } else if (refused.code() == ClientMessage.Code.INVALID_ARGUMENT) {
      then.accept(new CallbackResult.Failed<>(new InvalidRequest(refused)));
    } else {
      fail(AbortReason.Kind.DEADLINE, refused.message());
    }
  }

  @Override
  public void onExpired(boolean inDoubt) {
    fail(AbortReason.Kind.DEADLINE, "the shards' leaders did not confirm a snapshot in time");
  }

  private void fail(AbortReason.Kind kind, String why) {
    then.accept(
        new CallbackResult.Failed<>(new AttemptAbortedException(AbortReason.of(kind, why))));
  }
}
