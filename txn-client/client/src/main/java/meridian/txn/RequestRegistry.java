package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import meridian.model.Digest;
import meridian.model.Loops;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.ClientMessage.Request;

/// The pending requests of a session, with the endpoints, routing and send window that they share.
final class RequestRegistry {
  private static final int NUMBER_BEFORE_FIRST_MAX = 1_000_000;

  private final SessionConfig config;
  private final RandomGenerator chance;
  private final Timers timers;
  private final EndpointSelector endpoints;
  private final LeaderRouting routing;
  private final EndpointProber prober;
  private final SendWindow window = new SendWindow();
  private final CommitWindow commits;
  private final Consumer<SessionOutput> outputs;

  /// The pending requests by number. Numbers are never reused.
  private final NavigableMap<Long, RetryingRequest> pending = new TreeMap<>();

  /// The last request number. It starts at a random value, so that a late reply to an earlier
  /// session is not mistaken for one to this session.
  private long numberLast;

  RequestRegistry(
      SessionConfig config,
      RandomGenerator chance,
      Timers timers,
      Consumer<SessionOutput> outputs) {
    this.config = config;
    this.chance = chance;
    this.numberLast = chance.nextInt(NUMBER_BEFORE_FIRST_MAX);
    this.timers = timers;
    this.commits = new CommitWindow(timers);
    this.outputs = outputs;
    this.endpoints = new EndpointSelector(config, outputs);
    this.routing = new LeaderRouting(endpoints, this::nextNumber, outputs);
    this.prober = new EndpointProber(this, config);
  }

  /// Sends a request, and retries until it is answered or expires.
  RetryingRequest ask(
      RetryingRequest.RequestCallbacks asker, long deadlineMicros, long expiresMicros) {
    var exchange = new RetryingRequest(this, asker, deadlineMicros, expiresMicros);
    exchange.send();
    return exchange;
  }

  /// Like [#ask], but sends the first copy after a short delay.
  RetryingRequest askLater(RetryingRequest.RequestCallbacks asker, long deadlineMicros) {
    var exchange = new RetryingRequest(this, asker, deadlineMicros, deadlineMicros);
    exchange.sendLater();
    return exchange;
  }

  /// Returns when a reply's request was created, if that request is still pending.
  OptionalLong askedMicros(Reply reply) {
    RetryingRequest exchange = pending.get(reply.id());
    return exchange == null ? OptionalLong.empty() : OptionalLong.of(exchange.madeMicros());
  }

  /// Whether a reply answers an outcome query, or a request that is in doubt.
  boolean followsEarlierCopy(Reply reply) {
    RetryingRequest exchange = pending.get(reply.id());
    return exchange != null && exchange.followsEarlierCopy();
  }

  /// Passes a reply to its request, or ignores it if that is no longer pending.
  void onReply(int endpoint, Reply reply) {
    RetryingRequest exchange = pending.get(reply.id());
    if (exchange != null) {
      exchange.onReply(endpoint, reply);
    }
  }

  /// Resends the requests that may have been lost with an endpoint's stream.
  void onDown(int endpoint) {
    all().stream().filter(exchange -> exchange.isSentTo(endpoint)).forEach(RetryingRequest::send);
  }

  /// Moves the requests that wait at an endpoint which has become cut off.
  void onCutOff(int endpoint) {
    if (endpoints.count() > 1) {
      all().stream()
          .filter(exchange -> exchange.isSentTo(endpoint) && exchange.isRepeatable())
          .forEach(RetryingRequest::send);
    }
  }

  boolean isIdle() {
    return pending.isEmpty();
  }

  /// Whether a request should have been answered by a time, and has not been.
  boolean isAnyUnansweredSince(long micros) {
    return Loops.anyValue(pending, exchange -> exchange.isUnansweredSince(micros));
  }

  /// Sends the requests that were waiting for an endpoint.
  void onReady() {
    all().stream().filter(RetryingRequest::isWaitingForEndpoint).forEach(RetryingRequest::send);
  }

  Timers timers() {
    return timers;
  }

  EndpointSelector endpoints() {
    return endpoints;
  }

  LeaderRouting routing() {
    return routing;
  }

  SendWindow window() {
    return window;
  }

  CommitWindow commits() {
    return commits;
  }

  long nextNumber() {
    numberLast++;
    return numberLast;
  }

  long register(RetryingRequest exchange) {
    long number = nextNumber();
    pending.put(number, exchange);
    prober.wake();
    return number;
  }

  void unregister(long number) {
    pending.remove(number);
  }

  void send(int endpoint, Request request) {
    outputs.accept(new SessionOutput.Send(endpoint, request));
  }

  /// Returns the reply timeout for a request that was already sent `sends` times.
  long replyTimeoutMicros(int sends) {
    return jittered(SessionConfig.doubled(config.resendMicros(), sends, config.resendMicrosMax()));
  }

  /// Adds up to 50% of random jitter to a delay, so that clients do not retry simultaneously.
  long jittered(long micros) {
    return micros + chance.nextLong(micros / 2 + 1);
  }

  void digest(Digest into) {
    endpoints.digest(into);
    into.add(numberLast).add(pending.size());
    pending.values().forEach(exchange -> exchange.digest(into));
  }

  private List<RetryingRequest> all() {
    return new ArrayList<>(pending.values());
  }
}
