package meridian.txn;

import java.util.Optional;
import meridian.model.ErrorReason;

/// Adds a claim to a read request. If the claim is withdrawn or not permitted, the read is sent
/// again without it, since no transaction depends on a turn.
final class ClaimingRequest implements RetryingRequest.RequestCallbacks {
  private final TxnRetryLoop run;
  private final HeldTurns turns;
  private final RetryingRequest.RequestCallbacks read;
  private Optional<Turns.Claim> claim;
  private Optional<RetryingRequest> exchange = Optional.empty();
  private LockResult.End end = LockResult.End.ANSWERED;

  ClaimingRequest(TxnRetryLoop run, Turns.Claim claim, RetryingRequest.RequestCallbacks read) {
    this.run = run;
    this.turns = run.turns();
    this.claim = Optional.of(claim);
    this.read = read;
  }

  /// @param untilMicros when to stop waiting for the turns
  void send(long untilMicros) {
    turns.begin(claim.orElseThrow(), untilMicros, this::onStopped);
    exchange =
        Optional.of(claim.get().terms().waits() ? run.askUntilDeadline(this) : run.ask(this));
  }

  LockResult.End end() {
    return end;
  }

  void close() {
    exchange.ifPresent(RetryingRequest::close);
    if (claim.isPresent()) {
      claim = Optional.empty();
      turns.withdraw();
    }
  }

  private void onStopped(LockResult.End why) {
    end = why;
    close();
    if (why == LockResult.End.UNANSWERED) {
      read.onExpired(false);
    } else {
      exchange = Optional.of(run.ask(this));
    }
  }

  @Override
  public ClientMessage.Request request(long number, long timeoutMicros) {
    var plain = (ClientMessage.Read) read.request(number, timeoutMicros);
    // A strict read cannot queue. The commit validates this one instead.
    Reading.Mode mode = plain.mode() == Reading.Mode.STRICT ? Reading.Mode.LEADER : plain.mode();
    if (claim.isPresent() && claim.get().terms().isOnlyIfNear() && claim.get().terms().waits()) {
      mode = Reading.Mode.NEAREST; // The coordinator changes this if it keeps the claim.
    }
    return new ClientMessage.Read(
        number, plain.ranges(), mode, timeoutMicros, plain.at(), plain.allowsStale(), claim);
  }

  @Override
  public void onQueued(Turns.Wait wait) {
    if (claim.isPresent()) {
      read.onQueued(wait);
      turns.onQueued(wait);
    }
  }

  @Override
  public void onReply(int endpoint, ClientMessage.Reply reply) {
    if (claim.isPresent()) {
      claim = Optional.empty();
      turns.onAnswer(
          reply instanceof ClientMessage.ReadDone done ? done.turns() : Turns.Answer.NONE);
    }
    read.onReply(endpoint, reply);
  }

  @Override
  public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {
    boolean isDispensable =
        claim
            .map(Turns.Claim::terms)
            .filter(terms -> !terms.isFirm() || terms.patienceMicros() > 0)
            .isPresent();
    if (isDispensable && refused.reason() == ErrorReason.PERMISSION_DENIED) {
      turns.onAnswer(Turns.Answer.NONE);
      onStopped(LockResult.End.ANSWERED);
    } else {
      close();
      read.onRefused(refused, inDoubt);
    }
  }

  @Override
  public void onExpired(boolean inDoubt) {
    close();
    read.onExpired(inDoubt);
  }
}
