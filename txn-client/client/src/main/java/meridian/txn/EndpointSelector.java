package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import meridian.model.Digest;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.RegionId;

/// Tracks the connection state and health of a session's coordinators, and chooses one for each
/// request.
///
/// The nearest responsive coordinator is preferred. After a lost stream, an endpoint is skipped for
/// a backoff period, and then reopened when a request would prefer it. An endpoint that is
/// connected but silent is *suspect*, and is used only if there is no other. So is one that reports
/// being cut off from its cluster, until it reports otherwise (rule C22).
final class EndpointSelector {

  /// The state of one endpoint.
  private static final class Endpoint {
    private Phase phase = Phase.CLOSED;

    /// When the phase began.
    private long sinceMicros;

    /// The number of lost streams and timeouts since its last reply.
    private int failures;

    /// The end of the backoff. Until then, a closed endpoint is not reopened and a ready one is not
    /// preferred.
    private long avoidUntilMicros;

    /// When it last answered a request other than Hello, and when it last left one unanswered.
    private long servedAtMicros = -1;

    private long stalledAtMicros = Long.MAX_VALUE;

    /// How often it has stalled again, without serving in between, while another endpoint served.
    private int relapses;

    /// It is not preferred until then, even if it answers Hello.
    private long distrustedUntilMicros;

    private long heardAtMicros = -1;
    private long downAtMicros = Long.MIN_VALUE;

    /// When the last message of any kind arrived, even one that does not show health.
    private long aliveAtMicros = -1;

    private boolean isCutOff;

    /// Whether it has refused a request as unavailable since its last Welcome.
    private boolean mayBeCutOff;

    /// Why the credentials were rejected, if the last attempt to connect ended that way.
    private Optional<String> loginRejection = Optional.empty();

    /// The number of consecutive streams that were replaced because their initial Hello went
    /// unanswered.
    private int silentGreetings;

    /// Whether outgoing data is still queued locally, and when that last changed.
    private boolean isHeldUp;

    private long heldUpUntilMicros;

    private Optional<RegionId> region = Optional.empty();
    private boolean runsPrograms;
    private boolean knowsTurns;
    private boolean isLearner;
    private Optional<LeaderHints> hints = Optional.empty();

    /// Whether the endpoint has answered a request for leader hints since its last failure.
    private boolean hasRefreshed;

    /// Whether the endpoint is presumed healthy: it has not failed since its last reply, and its
    /// initial Hello is not outstanding.
    boolean isTrusted() {
      return phase != Phase.GREETING && failures == 0;
    }
  }

  /// A stream that times out again after this many consecutive failures is considered dead, even
  /// without a transport error.
  private static final int SILENCES_MAX = 2;

  /// The timeout for the reply to a new stream's Hello. It doubles with each consecutive stream
  /// that times out, so that a slow login can still complete.
  private static final long GREETING_MICROS = 10_000_000;

  private static final long GREETING_MICROS_MAX = 60_000_000;

  /// The longest time for which an endpoint that answers only Hello gets no requests.
  private static final long DISTRUST_MICROS_MAX = 60_000_000;

  private enum Phase {
    /// There is no stream.
    CLOSED,
    /// The transport has been asked to open a stream.
    OPENING,
    /// The stream is open, and Hello is unanswered.
    GREETING,
    /// Welcome has arrived.
    READY
  }

  private final SessionConfig config;
  private final Consumer<SessionOutput> outputs;
  private final List<Endpoint> endpoints = new ArrayList<>();
  private boolean hasMetServer;

  EndpointSelector(SessionConfig config, Consumer<SessionOutput> outputs) {
    this.config = config;
    this.outputs = outputs;
    for (int i = 0; i < config.endpoints(); i++) {
      endpoints.add(new Endpoint());
    }
  }

  /// Returns the endpoint for a request, if one is usable. Opens streams to nearer endpoints whose
  /// backoff has ended.
  OptionalInt choose(long nowMicros) {
    return choose(nowMicros, endpoint -> false);
  }

  /// @param hasRefused the endpoints that could not serve this request, although they may serve
  ///   those for other shards
  OptionalInt choose(long nowMicros, IntPredicate hasRefused) {
    OptionalInt suspect = OptionalInt.empty();
    for (int i = 0; i < endpoints.size(); i++) {
      Endpoint endpoint = endpoints.get(i);
      if (endpoint.phase == Phase.READY) {
        if (nowMicros >= Math.max(endpoint.avoidUntilMicros, endpoint.distrustedUntilMicros)
            && !endpoint.isCutOff
            && !hasRefused.test(i)) {
          return OptionalInt.of(i);
        }
        boolean isBetter =
            suspect.isEmpty() || (endpoints.get(suspect.getAsInt()).isCutOff && !endpoint.isCutOff);
        suspect = isBetter ? OptionalInt.of(i) : suspect;
      } else if (isWorthWaitingFor(i, nowMicros)
          && noneReadyAfter(i)
          && !isIsolated(suspect, endpoint)) {
        return OptionalInt.empty();
      }
    }
    return suspect;
  }

  /// Returns the region of the first endpoint that is connected.
  Optional<RegionId> nearestRegion() {
    return endpoints.stream()
        .filter(endpoint -> endpoint.phase == Phase.READY)
        .findFirst()
        .flatMap(endpoint -> endpoint.region);
  }

  /// Whether this client seems to be cut off together with its coordinator. The reads that the
  /// coordinator can still serve must not wait for each new attempt to connect to another.
  private boolean isIsolated(OptionalInt fallback, Endpoint other) {
    return other.failures > 0
        && fallback.isPresent()
        && endpoints.get(fallback.getAsInt()).isCutOff;
  }

  void onUp(int index, long nowMicros) {
    endpoints.get(index).isHeldUp = false;
    enter(endpoints.get(index), Phase.GREETING, nowMicros);
  }

  /// Records that outgoing data has started to queue locally, or that the queue has drained.
  void onHeldUp(int index, boolean isHeldUp, long nowMicros) {
    endpoints.get(index).isHeldUp = isHeldUp;
    endpoints.get(index).heldUpUntilMicros = nowMicros;
  }

  /// Returns when the endpoint's local send queue drained, or the current time if it has not.
  long drainedAtMicros(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    return endpoint.isHeldUp ? nowMicros : endpoint.heldUpUntilMicros;
  }

  /// Records the capabilities in a Welcome.
  ///
  /// @return whether the endpoint has just become ready
  boolean onWelcome(int index, ClientMessage.Welcome welcome, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    endpoint.region = Optional.of(welcome.region());
    endpoint.runsPrograms = welcome.runsPrograms();
    endpoint.knowsTurns = welcome.knowsTurns();
    endpoint.isLearner = welcome.isLearner();
    endpoint.hints = welcome.hints();
    hasMetServer |= !welcome.isLearner();
    boolean isNews = endpoint.phase == Phase.GREETING;
    if (isNews) {

      enter(endpoint, Phase.READY, nowMicros);
      endpoint.silentGreetings = 0;
      endpoints.forEach(any -> any.loginRejection = Optional.empty());
    }
    onHeard(index, nowMicros);
    return isNews;
  }

  /// Records new leader hints. They do not prove that the endpoint is healthy, because a server
  /// that is cut off from its cluster still sends them (rule C18).
  void onRefresh(int index, ClientMessage.Welcome welcome) {
    Endpoint endpoint = endpoints.get(index);
    endpoint.hints = welcome.hints();
    endpoint.runsPrograms = welcome.runsPrograms();
    endpoint.hasRefreshed = true;
  }

  void onAlive(int index, long nowMicros) {
    endpoints.get(index).aliveAtMicros = nowMicros;
  }

  /// Records what a Welcome says about its server.
  ///
  /// @return whether the endpoint has just become cut off
  boolean onCutOff(int index, boolean isCutOff) {
    Endpoint endpoint = endpoints.get(index);
    boolean isNews = isCutOff && !endpoint.isCutOff;
    endpoint.isCutOff = isCutOff;
    endpoint.mayBeCutOff = false;
    return isNews;
  }

  boolean isReady(int index) {
    return endpoints.get(index).phase == Phase.READY;
  }

  /// Whether only a Welcome can tell if the endpoint serves.
  boolean needsProbe(int index) {
    return endpoints.get(index).isCutOff || endpoints.get(index).mayBeCutOff;
  }

  /// Whether an open stream has delivered nothing since a time by which all requests had left.
  boolean isSilentSince(int index, long sinceMicros, long nowMicros) {
    return isReady(index)
        && endpoints.get(index).aliveAtMicros < sinceMicros
        && drainedAtMicros(index, nowMicros) <= sinceMicros;
  }

  /// Records a reply that shows the endpoint to be healthy.
  void onHeard(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    endpoint.heardAtMicros = nowMicros;
    if (endpoint.phase == Phase.READY) {
      endpoint.failures = 0;
      endpoint.avoidUntilMicros = nowMicros;
    }
  }

  /// Records a reply to a request other than Hello.
  void onServed(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    endpoint.servedAtMicros = nowMicros;
    endpoint.stalledAtMicros = Long.MAX_VALUE;
    endpoint.relapses = 0;
    endpoint.distrustedUntilMicros = 0;
  }

  /// Only a real request can test an endpoint that answers Hello and nothing else, so the tests
  /// become rarer. An outage of the cluster does not count, since then no other endpoint serves.
  private void onStall(Endpoint endpoint, long sinceMicros, long nowMicros) {
    if (endpoint.aliveAtMicros >= sinceMicros
        && !endpoint.isCutOff
        && Loops.any(endpoints, other -> other.servedAtMicros > endpoint.stalledAtMicros)) {
      endpoint.relapses++;
      endpoint.distrustedUntilMicros =
          nowMicros
              + SessionConfig.doubled(
                  config.reopenMicrosMax(), 2 * endpoint.relapses - 1, DISTRUST_MICROS_MAX);
    }
    endpoint.stalledAtMicros = nowMicros;
  }

  void onDown(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    enter(endpoint, Phase.CLOSED, nowMicros);
    avoid(endpoint, nowMicros);
    endpoint.downAtMicros = nowMicros;
    endpoint.distrustedUntilMicros = 0; // Its process may have been restarted.
    endpoint.loginRejection = Optional.empty();
  }

  void onLoginRejected(int index, String why, long nowMicros) {
    onDown(index, nowMicros);
    endpoints.get(index).loginRejection = Optional.of(why);
  }

  /// Returns why an endpoint rejected the credentials; empty if none did, or if any endpoint is
  /// usable.
  Optional<String> loginRejection() {
    return endpoints.stream().anyMatch(endpoint -> endpoint.phase == Phase.READY)
        ? Optional.empty()
        : endpoints.stream().flatMap(endpoint -> endpoint.loginRejection.stream()).findFirst();
  }

  /// Whether every endpoint has failed since `sinceMicros`, at least one by rejecting the
  /// credentials. One rejection alone is inconclusive: that server's list of users may be out of
  /// date, or a removed user may have been recreated since the rejection.
  boolean isLockedOutSince(long sinceMicros) {
    return loginRejection().isPresent()
        && endpoints.stream().allMatch(endpoint -> endpoint.downAtMicros >= sinceMicros);
  }

  /// Starts a backoff for an endpoint that responds but cannot serve a request.
  void suspect(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    endpoint.mayBeCutOff = true;
    if (endpoint.phase == Phase.READY && nowMicros >= endpoint.avoidUntilMicros) {
      avoid(endpoint, nowMicros);
    }
  }

  /// Handles a timeout on an endpoint, whose connection may have died without reporting an error.
  /// Normally a stream is reopened only after repeated timeouts. If no healthy endpoint is left,
  /// all silent streams are marked for reopening now, since pending requests would miss their
  /// deadlines while waiting for more timeouts.
  ///
  /// @param sinceMicros when the unanswered request was sent
  void onSilence(int index, long sinceMicros, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    if (endpoint.phase != Phase.READY || nowMicros < endpoint.avoidUntilMicros) {
      return;
    }
    onStall(endpoint, sinceMicros, nowMicros);
    boolean isLongSilent = endpoint.failures >= SILENCES_MAX;
    avoid(endpoint, nowMicros);
    if (endpoints.stream().noneMatch(Endpoint::isTrusted)) {
      endpoints.stream()
          .filter(silent -> silent.phase == Phase.READY)
          .forEach(silent -> enter(silent, Phase.CLOSED, nowMicros));
    } else if (isLongSilent) {
      enter(endpoint, Phase.CLOSED, nowMicros);
    }
  }

  /// Replaces a stream whose initial Hello has timed out. Its connection may have died without an
  /// error, and no request is sent on it that could detect this (rule C13).
  void reopenIfSilent(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    long limitMicros =
        SessionConfig.doubled(GREETING_MICROS, endpoint.silentGreetings, GREETING_MICROS_MAX);
    if (endpoint.phase == Phase.GREETING && nowMicros >= endpoint.sinceMicros + limitMicros) {
      endpoint.silentGreetings++;
      open(index, nowMicros);
    }
  }

  int count() {
    return endpoints.size();
  }

  Optional<LeaderHints> hints(int index) {
    return endpoints.get(index).hints;
  }

  /// Returns the first ready endpoint that is connected to the given server.
  OptionalInt find(NodeId server) {
    for (int i = 0; i < endpoints.size(); i++) {
      Endpoint endpoint = endpoints.get(i);
      if (endpoint.phase == Phase.READY
          && endpoint.hints.isPresent()
          && endpoint.hints.get().server().equals(server)) {
        return OptionalInt.of(i);
      }
    }
    return OptionalInt.empty();
  }

  boolean isHealthy(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    return !endpoint.isCutOff
        && nowMicros >= endpoint.distrustedUntilMicros
        && (endpoint.isTrusted() || endpoint.hasRefreshed);
  }

  /// Opens all endpoints whose backoff has ended. It skips those that rejected the login, since
  /// repeating it could lock the user out, and those whose server is already connected, since a
  /// second stream would displace the first.
  void openAll(long nowMicros) {
    for (int i = 0; i < endpoints.size(); i++) {
      boolean isConnected = hints(i).filter(last -> find(last.server()).isPresent()).isPresent();
      if (endpoints.get(i).loginRejection.isEmpty() && !isConnected) {
        openIfDue(i, nowMicros);
      }
    }
  }

  boolean isGreeting(int index) {
    return endpoints.get(index).phase == Phase.GREETING;
  }

  boolean wasHeardSince(int index, long sinceMicros) {
    return endpoints.get(index).heardAtMicros >= sinceMicros;
  }

  /// Whether the preferred endpoint runs programs. If none is reachable, returns whether any
  /// endpoint last announced that it does, because a cluster never loses this capability.
  boolean runPrograms(long nowMicros) {
    OptionalInt chosen = choose(nowMicros);
    return chosen.isPresent()
        ? endpoints.get(chosen.getAsInt()).runsPrograms
        : endpoints.stream().anyMatch(endpoint -> endpoint.runsPrograms);
  }

  /// Whether an endpoint accepts the request from this client.
  boolean supports(int index, ClientMessage.Request request) {
    Endpoint endpoint = endpoints.get(index);
    return request instanceof ClientMessage.Execute
        ? endpoint.runsPrograms
        : endpoint.knowsTurns || !(request instanceof ClientMessage.KeepTurns);
  }

  /// Whether any coordinator has announced turns. The others ignore a claim.
  boolean knowTurns() {
    return Loops.any(endpoints, endpoint -> endpoint.knowsTurns);
  }

  /// Returns the connected endpoints that support turns, the preferred one first.
  int[] forTurns(long nowMicros) {
    return IntStream.concat(choose(nowMicros).stream(), IntStream.range(0, endpoints.size()))
        .filter(
            index -> endpoints.get(index).phase == Phase.READY && endpoints.get(index).knowsTurns)
        .distinct()
        .toArray();
  }

  boolean isLearner(int index) {
    return endpoints.get(index).isLearner;
  }

  /// Whether the client has a single address, and has only ever reached a learner there. Only this
  /// shows that the user accepts stale reads. With several addresses, or a load balancer in front
  /// of both servers and learners, the client may have reached the learner by failover, which must
  /// not silently make strict reads stale (rule T20).
  boolean isLoneLearner() {
    return endpoints.size() == 1 && isLearner(0) && !hasMetServer;
  }

  Optional<RegionId> region(int index) {
    return endpoints.get(index).region;
  }

  void digest(Digest into) {
    for (Endpoint endpoint : endpoints) {
      into.add(endpoint.phase.name()).add(endpoint.failures).add(endpoint.avoidUntilMicros);
    }
  }

  /// Opens an endpoint if its backoff has ended, and returns whether it may still become ready
  /// soon.
  private boolean isWorthWaitingFor(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    openIfDue(index, nowMicros);
    return endpoint.phase != Phase.CLOSED
        && nowMicros < endpoint.sinceMicros + config.connectMicros();
  }

  private void openIfDue(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    if (endpoint.phase == Phase.CLOSED && nowMicros >= endpoint.avoidUntilMicros) {
      open(index, nowMicros);
    }
  }

  private void open(int index, long nowMicros) {
    enter(endpoints.get(index), Phase.OPENING, nowMicros);
    outputs.accept(new SessionOutput.Open(index));
  }

  private boolean noneReadyAfter(int index) {
    return endpoints.stream().skip(index + 1L).noneMatch(other -> other.phase == Phase.READY);
  }

  private void avoid(Endpoint endpoint, long nowMicros) {
    long restMicros =
        SessionConfig.doubled(config.reopenMicros(), endpoint.failures, config.reopenMicrosMax());
    endpoint.failures++;
    endpoint.hasRefreshed = false;
    endpoint.avoidUntilMicros = nowMicros + restMicros;
  }

  private static void enter(Endpoint endpoint, Phase phase, long nowMicros) {
    endpoint.phase = phase;
    endpoint.sinceMicros = nowMicros;
  }
}
