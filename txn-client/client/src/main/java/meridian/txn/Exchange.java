package meridian.txn;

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

/// One request, from when it is made until it is answered or its time is up.
///
/// It is sent again, under the same number, when its stream is lost or nothing comes back; to
/// whoever is then the best to ask (rule C5). From then on it is *in doubt*: a coordinator that
/// refuses it speaks for itself only, and may not know of the one that was asked before. A refusal
/// that comes while it is not in doubt is the whole truth, and what is sent after that goes under a
/// new number, so that a late copy of the refusal is not taken for an answer to it.
///
/// A request that is not repeatable expires instead of being sent again in doubt (rule C12).
///
/// A large one waits for its turn (see [SendWindow]), and nobody is suspected of silence before
/// what was sent to him has left this machine.
final class Exchange {
  /// Who wants the answer.
  interface Asker {
    /// The request, to be sent under a number.
    Request request(long number, long timeoutMicros);

    /// The answer, of the kind that fits the request.
    void onReply(int endpoint, Reply reply);

    /// Nobody will carry it out, or there is no time to wait until somebody would.
    ///
    /// @param inDoubt whether it may have been carried out nevertheless
    void onRefused(Refused refused, boolean inDoubt);

    /// Time is up.
    ///
    /// @param inDoubt whether it may have been carried out, or may be yet
    void onExpired(boolean inDoubt);

    /// How long a healthy coordinator may hold the request back.
    default long waitMicros() {
      return 0;
    }

    /// Whether the request may be sent again while an earlier copy may have arrived.
    default boolean isRepeatable() {
      return true;
    }
  }

  /// Between two looks for an endpoint, where there is none, in microseconds.
  private static final long LOOK_MICROS = 50_000;

  /// The shortest and longest waits after a refusal that does not say how long to wait.
  private static final long REFUSED_MICROS = 10_000;

  private static final long REFUSED_MICROS_MAX = 1_000_000;

  /// What a coordinator may take for a large request: it has to send it on.
  private static final long MICROS_PER_BYTE = 1;

  private final Requests requests;
  private final Asker asker;
  private final long madeMicros;
  private final long deadlineMicros;
  private final Timer expiry;

  private long number;
  private OptionalInt sentTo = OptionalInt.empty();

  /// When it was sent, or asked whether who has it lives.
  private long askedMicros;

  /// How long to wait for an answer to that, from when it has left this machine.
  private long patienceMicros;

  /// How long a coordinator that lives may be at work on it, and until when that is.
  private long workMicros;

  private long workUntilMicros;

  /// Times it was sent under any number.
  private int sends;

  private int refusals;

  /// Whether it was sent and not refused since.
  private boolean pending;

  /// Whether it was sent more than once without a refusal in between.
  private boolean inDoubt;

  /// Whether the last copy went to a leader instead of the home endpoint.
  private boolean isRouted;

  private Timer again = Timer.NONE;
  private boolean isClosed;

  /// @param deadlineMicros told to the coordinator; where it would be sent again after that, its
  ///   time is up
  /// @param expiresMicros when an answer is no longer waited for in any case
  Exchange(Requests requests, Asker asker, long deadlineMicros, long expiresMicros) {
    this.requests = requests;
    this.asker = asker;
    this.madeMicros = requests.timers().nowMicros();
    this.deadlineMicros = deadlineMicros;
    this.expiry = requests.timers().at(expiresMicros, this::expire);
    this.number = requests.enter(this);
  }

  /// Sends it to the best endpoint there is, or else as soon as there is one.
  void send() {
    // When all requests are sent again, one that ends may close those behind it (rule C14).
    if (isClosed) {
      return;
    }
    Timers timers = requests.timers();
    timers.cancel(again);
    long nowMicros = timers.nowMicros();
    if (nowMicros >= deadlineMicros || (pending && !asker.isRepeatable())) {
      expire();
      return;
    }
    sentTo = requests.endpoints().choose(nowMicros);
    if (sentTo.isEmpty()) {
      if (!pending && requests.endpoints().isLockedOutSince(madeMicros)) {
        expire();
      } else {
        again = timers.after(LOOK_MICROS, this::send);
      }
      return;
    }
    Request request = asker.request(number, deadlineMicros - nowMicros);
    if (!requests.endpoints().knows(sentTo.getAsInt(), request)) {
      requests.endpoints().suspect(sentTo.getAsInt(), nowMicros);
      sentTo = OptionalInt.empty();
      again = timers.after(LOOK_MICROS, this::send);
      return;
    }
    long bytes = SendWindow.bytes(request);
    if (!requests.window().enter(this, bytes)) {
      again = timers.at(deadlineMicros, this::send); // which is too late
      return;
    }
    route(request, nowMicros);
    inDoubt |= pending;
    pending = true;
    long transitMicros = SendWindow.isLarge(bytes) ? bytes * MICROS_PER_BYTE : 0;
    workMicros = asker.isRepeatable() ? transitMicros : deadlineMicros - nowMicros;
    workUntilMicros = Long.MAX_VALUE;
    patienceMicros = requests.patienceMicros(sends) + asker.waitMicros();
    sends++;
    requests.send(sentTo.getAsInt(), request);
    if (workMicros > 0) {
      askWhetherItLives();
    }
    awaitAnswer();
  }

  /// Later copies go home, so that a wrong hint cannot keep a request from succeeding (rule C18).
  private void route(Request request, long nowMicros) {
    int home = sentTo.orElseThrow();
    int target = sends == 0 ? requests.routing().route(request, home, nowMicros) : home;
    isRouted = target != home;
    sentTo = OptionalInt.of(target);
  }

  /// A large request takes its time, and is dear to send again. This is answered as soon as it has
  /// arrived behind it.
  private void askWhetherItLives() {
    requests.send(sentTo.orElseThrow(), new ClientMessage.Hello(requests.nextNumber()));
  }

  private void awaitAnswer() {
    askedMicros = requests.timers().nowMicros();
    again = requests.timers().after(patienceMicros, this::onSilence);
  }

  /// Sends it after a while.
  void sendLater() {
    again = requests.timers().after(requests.jittered(REFUSED_MICROS), this::send);
  }

  long madeMicros() {
    return madeMicros;
  }

  /// Whether there is no endpoint to send it to.
  boolean isWaitingForEndpoint() {
    return sentTo.isEmpty();
  }

  boolean isSentTo(int endpoint) {
    return pending && sentTo.isPresent() && sentTo.getAsInt() == endpoint;
  }

  void onReply(int endpoint, Reply reply) {
    if (reply instanceof Refused refused) {
      onRefused(endpoint, refused);
    } else {
      close();
      asker.onReply(endpoint, reply);
    }
  }

  /// Forgets about it: nobody wants the answer any more.
  void close() {
    isClosed = true;
    requests.timers().cancel(again);
    requests.timers().cancel(expiry);
    requests.leave(number);
    requests.window().leave(this);
  }

  void digest(Digest into) {
    into.add(number).add(sentTo.orElse(-1)).add(sends).add(pending).add(inDoubt);
  }

  private void onRefused(int endpoint, Refused refused) {
    if (refused.isUnconfirmed() && !asker.isRepeatable()) {
      close();
      asker.onRefused(refused, inDoubt);
      return;
    }
    if (isRouted && refused.reason() == ErrorReason.PERMISSION_DENIED) {
      tryLater(refused); // The leader may not have seen a grant that home has just confirmed.
      return;
    }
    switch (refused.code()) {
      case UNAVAILABLE -> {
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
      pending = false;
      requests.leave(number);
      number = requests.enter(this);
      requests.window().leave(this);
    }
    if (!inDoubt && requests.timers().nowMicros() + waitMicros >= deadlineMicros) {
      close();
      asker.onRefused(refused, false);
      return;
    }
    requests.timers().cancel(again);
    again = requests.timers().after(requests.jittered(waitMicros), this::send);
  }

  private void onSilence() {
    int endpoint = sentTo.orElseThrow();
    Timers timers = requests.timers();
    long nowMicros = timers.nowMicros();
    long leftMicros =
        Math.max(askedMicros, requests.endpoints().allLeftMicros(endpoint, nowMicros));
    if (nowMicros < leftMicros + patienceMicros) {
      again = timers.at(leftMicros + patienceMicros, this::onSilence);
      return;
    }
    workUntilMicros = Math.min(workUntilMicros, leftMicros + workMicros);
    if (!requests.endpoints().wasHeardSince(endpoint, askedMicros)) {
      requests.endpoints().onSilence(endpoint, nowMicros);
    } else if (nowMicros < workUntilMicros) {
      askWhetherItLives();
      awaitAnswer();
      return;
    }
    send();
  }

  private void expire() {
    close();
    Optional<String> rejection = requests.endpoints().loginRejection();
    // A rejected login says nothing about a request that was sent before it (rule C6).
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

  /// Silence counts even if the request ends first. Otherwise a client with short timeouts would
  /// stay with a dead coordinator (rule C13).
  private void watchForSilence(int endpoint) {
    Timers timers = requests.timers();
    Endpoints endpoints = requests.endpoints();
    long dueMicros = askedMicros + patienceMicros;
    if (dueMicros > timers.nowMicros()) {
      timers.at(
          dueMicros,
          () -> {
            boolean hadLeft = endpoints.allLeftMicros(endpoint, timers.nowMicros()) <= askedMicros;
            if (hadLeft && !endpoints.wasHeardSince(endpoint, askedMicros)) {
              endpoints.onSilence(endpoint, timers.nowMicros());
            }
          });
    }
  }
}
