package meridian.txn;

import meridian.model.ShardId;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.TxnId;

/// Asks a shard to drop a stage, until it has done so or the stage's lease has certainly ended. It
/// outlives its transaction.
final class StageRelease implements RetryingRequest.RequestCallbacks {
  private static final long RETRY_MICROS = 10_000;
  private static final long RETRY_MICROS_MAX = 500_000;

  private final RequestRegistry requests;
  private final ShardId shard;
  private final TxnId stage;
  private final long untilMicros;
  private int repeats;

  StageRelease(RequestRegistry requests, ShardId shard, TxnId stage) {
    this.requests = requests;
    this.shard = shard;
    this.stage = stage;
    this.untilMicros = requests.timers().nowMicros() + 1_000 * StageRequest.LEASE_MILLIS;
  }

  void send() {
    var _ = requests.ask(this, untilMicros, untilMicros);
  }

  @Override
  public ClientMessage.Request request(long number, long timeoutMicros) {
    return new ClientMessage.ToStage(number, shard, stage, new StageRequest.Release(), 0);
  }

  @Override
  public void onReply(int endpoint, ClientMessage.Reply reply) {
    if (reply instanceof ClientMessage.FromStage from
        && !(from.answer() instanceof StageAnswer.Gone)) {
      long waitMicros = SessionConfig.doubled(RETRY_MICROS, repeats++, RETRY_MICROS_MAX);
      var _ = requests.timers().after(requests.jittered(waitMicros), this::send);
    }
  }

  @Override
  public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {}

  @Override
  public void onExpired(boolean inDoubt) {}
}
