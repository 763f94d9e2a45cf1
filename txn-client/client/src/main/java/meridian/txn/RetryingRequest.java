package meridian.txn;

import java.util.BitSet;
import java.util.Optional;
import java.util.OptionalInt;
import meridian.model.Complaint;
import meridian.model.Digest;
import meridian.model.ErrorReason;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage.Refused;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.ClientMessage.Request;
import meridian.txn.Timers.Timer;

/// Sends one request, with retries, until it is answered or expires.
///
/// After a lost stream or a timeout, it is resent unchanged and under the same number to the best
/// endpoint, so that it cannot take effect twice (rule C5). It is then *in doubt*: a refusal by one
/// coordinator does not prove that another has not executed it. A refusal of a request that is not
/// in doubt is conclusive. The next copy then gets a new number, so that a late duplicate of the
/// refusal is not mistaken for its reply.
///
/// A non-repeatable request expires instead of being resent in doubt, since a second copy could
/// undo another client's change (rule C12).
///
/// A large request waits in the [SendWindow]. The reply timeout starts only once the request has
/// left this machine.
final class RetryingRequest {
  /// Builds the request and receives its result.
  interface RequestCallbacks {
    /// Builds the request with the given number and remaining timeout.
    Request request(long number, long timeoutMicros);

    /// Called with a reply other than a refusal.
    void onReply(int endpoint, Reply reply);

    /// Called when the request is refused permanently, or there is no time left to retry.
    ///
    /// @param inDoubt whether it may have been executed anyway
    void onRefused(Refused refused, boolean inDoubt);

    /// Called when the request expires.
    ///
    /// @param inDoubt whether it may have been executed, or may still be
    void onExpired(boolean inDoubt);

    /// Called when a commit has waited too long in the [CommitWindow]. It has had no effect.
    default void onShed() {
      onExpired(false);
    }

    /// Called with each report that the request waits for a turn.
    default void onQueued(Turns.Wait wait) {}

    /// How long a healthy coordinator may deliberately delay its reply, as in a long poll.
    default long waitMicros() {
      return 0;
    }

    /// Whether the request may be sent again while an earlier copy may have arrived.
    default boolean isRepeatable() {
      return true;
    }
  }

  /// The polling interval while no endpoint is usable, in microseconds.
  private static final long ENDPOINT_POLL_MICROS = 50_000;

  /// The initial and maximum backoff after a refusal, unless it specifies a longer delay.
  private static final long REFUSED_MICROS = 10_000;

  private static final long REFUSED_MICROS_MAX = 1_000_000;

  /// The extra time allowed for a large request, which the coordinator has to forward.
  private static final long MICROS_PER_BYTE = 1;

  private final RequestRegistry requests;
  private final RequestCallbacks asker;
  private final long madeMicros;
  private final long deadlineMicros;
  private final Timer expiry;

  private long number;
  private OptionalInt sentTo = OptionalInt.empty();

  /// When the request or its last liveness probe was sent.
  private long askedMicros;

  /// The reply timeout, counted from when the request or probe has left this machine.
  private long replyTimeoutMicros;

  /// How long a live coordinator may process the request before it is resent, and when that period
  /// ends.
  private long workMicros;

  private long workUntilMicros;

  /// The number of copies sent, under any request number.
  private int sends;

  private int refusals;

  /// The endpoints that have refused it as unavailable, and are tried last.
  private final BitSet refusedBy = new BitSet(0);

  /// Whether the request was sent and has not been conclusively refused since.
  private boolean pending;

  /// Whether the request was sent more than once without a refusal in between.
  private boolean inDoubt;

  /// Whether the request was last sent to a shard's leader instead of the preferred (home)
  /// endpoint.
  private boolean isRouted;

  private Timer retryTimer = Timer.NONE;

  /// The refusal that the request is backing off from, if no copy of it can have had an effect.
  private Optional<Refused> backoffCause = Optional.empty();

  private boolean isOutcomeQuery;
  private boolean isClosed;

  /// @param deadlineMicros the deadline sent to the coordinator; after it, the request expires
  ///   instead of being resent
  /// @param expiresMicros when to stop waiting for a reply in any case
  RetryingRequest(
      RequestRegistry requests, RequestCallbacks asker, long deadlineMicros, long expiresMicros) {
    this.requests = requests;
    this.asker = asker;
    this.madeMicros = requests.timers().nowMicros();
    this.deadlineMicros = deadlineMicros;
    this.expiry = requests.timers().at(expiresMicros, this::expire);
    this.number = requests.register(this);
  }

  /// Sends the request to the best endpoint, or as soon as one is usable.
  void send() {
    // In a loop that resends all pending requests, an earlier request's callback may have closed
    // this one. Sending it anyway could abort an attempt twice (rule C14).
    if (isClosed) {
      return;
    }
    Timers timers = requests.timers();
    timers.cancel(retryTimer);
    long nowMicros = timers.nowMicros();
    if (nowMicros >= deadlineMicros || (pending && !asker.isRepeatable())) {
      expire();
      return;
    }
    backoffCause = Optional.empty();
    sentTo = requests.endpoints().choose(nowMicros, refusedBy::get);
    if (sentTo.isEmpty()) {
      if (!pending && requests.endpoints().isLockedOutSince(madeMicros)) {
        expire();
      } else {
        retryTimer = timers.after(ENDPOINT_POLL_MICROS, this::send);
      }
      return;
    }
    Request request = asker.request(number, deadlineMicros - nowMicros);
    if (!requests.endpoints().supports(sentTo.getAsInt(), request)) {
      requests.endpoints().suspect(sentTo.getAsInt(), nowMicros);
      sentTo = OptionalInt.empty();
      retryTimer = timers.after(ENDPOINT_POLL_MICROS, this::send);
      return;
    }
    isOutcomeQuery = request instanceof ClientMessage.Resolve;
    long bytes = SendWindow.bytes(request);
    if (!requests.window().enter(this, bytes)) {
      retryTimer =
          timers.at(deadlineMicros, this::send); // expires the request if it is still queued
      return;
    }
    if (!pending
        && !SendWindow.isLarge(bytes)
        && CommitWindow.isSheddable(request)
        && !requests.commits().enter(this)) {
      // Half of the remaining time is left for the commit itself.
      retryTimer = timers.after((deadlineMicros - nowMicros) / 2, this::shed);
      return;
    }
    route(request, nowMicros);
    inDoubt |= pending;
    pending = true;
    long transitMicros = SendWindow.isLarge(bytes) ? bytes * MICROS_PER_BYTE : 0;
    workMicros = asker.isRepeatable() ? transitMicros : deadlineMicros - nowMicros;
    workUntilMicros = Long.MAX_VALUE;
    replyTimeoutMicros = requests.replyTimeoutMicros(sends) + asker.waitMicros();
    sends++;
    requests.send(sentTo.getAsInt(), request);
    if (workMicros > 0) {
      sendLivenessProbe();
    }
    awaitAnswer();
  }

  /// Routes a request to the shard's leader when it is first sent. Resends go to the preferred
  /// (home) endpoint, so that a wrong leader hint cannot block the request (rule C18).
  private void route(Request request, long nowMicros) {
    int home = sentTo.orElseThrow();
    int target = sends == 0 ? requests.routing().route(request, home, nowMicros) : home;
    isRouted = target != home;
    sentTo = OptionalInt.of(target);
  }

  /// Sends a Hello after the request, to check that the coordinator is alive. The coordinator
  /// answers a Hello immediately, so the client can tell a slow request from a dead coordinator
  /// without resending the request, which may be large or not repeatable.
  private void sendLivenessProbe() {
    requests.send(sentTo.orElseThrow(), new ClientMessage.Hello(requests.nextNumber()));
  }

  private void shed() {
    close();
    asker.onShed();
  }

  private void awaitAnswer() {
    askedMicros = requests.timers().nowMicros();
    retryTimer = requests.timers().after(replyTimeoutMicros, this::onSilence);
  }

  /// Sends the request after a short, jittered delay.
  void sendLater() {
    retryTimer = requests.timers().after(requests.jittered(REFUSED_MICROS), this::send);
  }

  boolean followsEarlierCopy() {
    return inDoubt || isOutcomeQuery;
  }

  long madeMicros() {
    return madeMicros;
  }

  /// Whether the request is waiting for a usable endpoint.
  boolean isWaitingForEndpoint() {
    return sentTo.isEmpty();
  }

  boolean isRepeatable() {
    return asker.isRepeatable();
  }

  boolean isUnansweredSince(long micros) {
    return pending && madeMicros + asker.waitMicros() <= micros;
  }

  boolean isSentTo(int endpoint) {
    return pending && sentTo.isPresent() && sentTo.getAsInt() == endpoint;
  }

  void onReply(int endpoint, Reply reply) {
    if (reply instanceof Refused refused) {
      onRefused(endpoint, refused);
    } else if (reply instanceof ClientMessage.Queued queued) {
      if (isSentTo(endpoint)) {
        requests.timers().cancel(retryTimer);
        awaitAnswer();
        askedMicros++; // Only a later reply shows that the endpoint is still alive.
      }
      asker.onQueued(queued.waiting());
    } else {
      requests.commits().answered(this, deadlineMicros - madeMicros);
      close();
      asker.onReply(endpoint, reply);
    }
  }

  /// Cancels the request's timers and unregisters it, so that any later reply is ignored.
  void close() {
    isClosed = true;
    requests.timers().cancel(retryTimer);
    requests.timers().cancel(expiry);
    requests.unregister(number);
    requests.window().leave(this);
    requests.commits().leave(this);
  }

  void digest(Digest into) {
    into.add(number).add(sentTo.orElse(-1)).add(sends).add(pending).add(inDoubt);
  }

  private void onRefused(int endpoint, Refused refused) {
    if (refused.isQuotaSpent() || (refused.isUnconfirmed() && !asker.isRepeatable())) {
      close();
      asker.onRefused(refused, inDoubt);
      return;
    }
    if (isRouted && refused.reason() == ErrorReason.PERMISSION_DENIED) {
      tryLater(refused); // the leader may not have seen a just-confirmed permission grant yet
      return;
    }
    switch (refused.code()) {
      case UNAVAILABLE -> {
        if (refusedBy.get(endpoint)) {
          refusedBy.clear(); // There was no other endpoint, so start the next round.
        }
        refusedBy.set(endpoint);
        requests.endpoints().suspect(endpoint, requests.timers().nowMicros());
        tryLater(refused);
      }
      case RESOURCE_EXHAUSTED -> tryLater(refused);
      case INVALID_ARGUMENT, DEADLINE_EXCEEDED, CLOCK_SKEW, TOO_OLD -> {
        close();
        asker.onRefused(refused, inDoubt || refused.isUnconfirmed());
      }
    }
  }

  private void tryLater(Refused refused) {
    long waitMicros =
        Math.max(
            refused.retryAfterMicros(),
            SessionConfig.doubled(REFUSED_MICROS, refusals, REFUSED_MICROS_MAX));
    refusals++;
    if (!inDoubt) {
      backoffCause = Optional.of(refused);
      pending = false;
      requests.unregister(number);
      number = requests.register(this);
      requests.window().leave(this);
      requests.commits().leave(this);
    }
    if (!inDoubt && requests.timers().nowMicros() + waitMicros >= deadlineMicros) {
      close();
      asker.onRefused(refused, false);
      return;
    }
    requests.timers().cancel(retryTimer);
    retryTimer = requests.timers().after(requests.jittered(waitMicros), this::send);
  }

  private void onSilence() {
    int endpoint = sentTo.orElseThrow();
    Timers timers = requests.timers();
    long nowMicros = timers.nowMicros();
    long leftMicros =
        Math.max(askedMicros, requests.endpoints().drainedAtMicros(endpoint, nowMicros));
    if (nowMicros < leftMicros + replyTimeoutMicros) {
      retryTimer = timers.at(leftMicros + replyTimeoutMicros, this::onSilence);
      return;
    }
    workUntilMicros = Math.min(workUntilMicros, leftMicros + workMicros);
    if (!requests.endpoints().wasHeardSince(endpoint, askedMicros)) {
      requests.endpoints().onSilence(endpoint, askedMicros, nowMicros);
    } else if (nowMicros < workUntilMicros) {
      sendLivenessProbe();
      awaitAnswer();
      return;
    }
    send();
  }

  private void expire() {
    close();
    // Jitter or a late timer can extend a backoff past the deadline.
    if (backoffCause.isPresent()) {
      asker.onRefused(backoffCause.get(), false);
      return;
    }
    Optional<String> rejection = requests.endpoints().loginRejection();
    // A request sent before the login was rejected may have committed, so it must not be reported
    // as refused (rule C6).
    if (rejection.isPresent() && !pending) {
      var why =
          new Complaint(ErrorReason.UNAUTHENTICATED, "authentication failed: " + rejection.get());
      asker.onRefused(Refused.of(number, why, 0, Timestamp.ZERO), false);
      return;
    }
    if (pending) {
      sentTo.ifPresent(this::watchForSilence);
    }
    asker.onExpired(pending);
  }

  /// Keeps timing the endpoint's reply after the request has expired. Without this, a client with
  /// short timeouts would never detect a dead coordinator (rule C13).
  private void watchForSilence(int endpoint) {
    Timers timers = requests.timers();
    EndpointSelector endpoints = requests.endpoints();
    long dueMicros = askedMicros + replyTimeoutMicros;
    if (dueMicros > timers.nowMicros()) {
      timers.at(
          dueMicros,
          () -> {
            boolean hadLeft =
                endpoints.drainedAtMicros(endpoint, timers.nowMicros()) <= askedMicros;
            if (hadLeft && !endpoints.wasHeardSince(endpoint, askedMicros)) {
              endpoints.onSilence(endpoint, askedMicros, timers.nowMicros());
            }
          });
    }
  }
}
