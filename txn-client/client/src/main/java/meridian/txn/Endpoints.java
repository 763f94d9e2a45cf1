package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import meridian.model.Digest;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Write;
import meridian.program.Program;

/// The coordinators a session can turn to, the nearest first, and which of them seem to live.
///
/// The nearest that answers is used. One whose stream is lost is left alone for a while, then tried
/// again whenever a request would rather go there; one whose stream stands but that says nothing is
/// *suspect*, and used only if there is no other.
final class Endpoints {
  static final String NO_EXPIRY =
      "the coordinator runs a release without expiry and leases: upgrade it";

  /// What is known of one endpoint.
  private static final class Endpoint {
    private Phase phase = Phase.CLOSED;

    /// When the phase began.
    private long sinceMicros;

    /// Streams lost, and silences, since it was last heard.
    private int failures;

    /// Not to be tried before this, when closed; not to be preferred before this, when ready.
    private long avoidUntilMicros;

    private long heardAtMicros = -1;
    private long downAtMicros = Long.MIN_VALUE;

    /// Why the credentials were rejected, if the last attempt to connect ended that way.
    private Optional<String> loginRejection = Optional.empty();

    /// Streams in a row that were replaced because they did not answer their greeting.
    private int silentGreetings;

    /// Whether what was sent there still waits on this machine, and until when it did.
    private boolean isHeldUp;

    private long heldUpUntilMicros;

    private Optional<RegionId> region = Optional.empty();
    private boolean runsPrograms;
    private boolean knowsProcedures;
    private boolean knowsAccess;
    private boolean knowsMetadata;
    private boolean knowsTuples;
    private boolean knowsExpiry;
    private boolean knowsWatches;
    private boolean isLearner;
    private Optional<LeaderHints> hints = Optional.empty();

    /// Whether it has answered a request for hints since its last failure.
    private boolean hasRefreshed;

    /// Whether it is worth turning to: it has given no cause for doubt since it was last heard, if
    /// it was tried at all.
    boolean isTrusted() {
      return phase != Phase.GREETING && failures == 0;
    }
  }

  /// After so many silences in a row a stream is taken for dead, though nobody has said so.
  private static final int SILENCES_MAX = 2;

  /// How long a new stream may leave its greeting unanswered. The limit doubles with each such
  /// stream, so that a slow login still ends.
  private static final long GREETING_MICROS = 10_000_000;

  private static final long GREETING_MICROS_MAX = 60_000_000;

  private enum Phase {
    /// There is no stream.
    CLOSED,
    /// The driver was asked for one.
    OPENING,
    /// It stands, and Hello is under way.
    GREETING,
    /// Welcome has come.
    READY
  }

  private final SessionConfig config;
  private final Consumer<Output> outputs;
  private final List<Endpoint> endpoints = new ArrayList<>();
  private boolean hasMetServer;

  Endpoints(SessionConfig config, Consumer<Output> outputs) {
    this.config = config;
    this.outputs = outputs;
    for (int i = 0; i < config.endpoints(); i++) {
      endpoints.add(new Endpoint());
    }
  }

  /// Where to send a request now, if anywhere. Opens streams that it would rather have used.
  OptionalInt choose(long nowMicros) {
    OptionalInt suspect = OptionalInt.empty();
    for (int i = 0; i < endpoints.size(); i++) {
      Endpoint endpoint = endpoints.get(i);
      if (endpoint.phase == Phase.READY) {
        if (nowMicros >= endpoint.avoidUntilMicros) {
          return OptionalInt.of(i);
        }
        suspect = suspect.isPresent() ? suspect : OptionalInt.of(i);
      } else if (isWorthWaitingFor(i, nowMicros) && noneReadyAfter(i)) {
        return OptionalInt.empty();
      }
    }
    return suspect;
  }

  void onUp(int index, long nowMicros) {
    endpoints.get(index).isHeldUp = false;
    enter(endpoints.get(index), Phase.GREETING, nowMicros);
  }

  /// What is sent there waits on this machine from now on, or has all left.
  void onHeldUp(int index, boolean isHeldUp, long nowMicros) {
    endpoints.get(index).isHeldUp = isHeldUp;
    endpoints.get(index).heldUpUntilMicros = nowMicros;
  }

  /// Since when nothing waits here that was sent there: now, if something does.
  long allLeftMicros(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    return endpoint.isHeldUp ? nowMicros : endpoint.heldUpUntilMicros;
  }

  /// Welcome has come.
  ///
  /// @return whether the endpoint was not ready before
  boolean onWelcome(int index, ClientMessage.Welcome welcome, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    endpoint.region = Optional.of(welcome.region());
    endpoint.runsPrograms = welcome.runsPrograms();
    endpoint.knowsProcedures = welcome.knowsProcedures();
    endpoint.knowsAccess = welcome.knowsAccess();
    endpoint.knowsMetadata = welcome.knowsMetadata();
    endpoint.knowsTuples = welcome.knowsTuples();
    endpoint.knowsExpiry = welcome.knowsExpiry();
    endpoint.knowsWatches = welcome.knowsWatches();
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

  /// New hints have come. That does not count as being heard, because a server that is cut off from
  /// its cluster still sends them (rule C18).
  void onRefresh(int index, ClientMessage.Welcome welcome) {
    Endpoint endpoint = endpoints.get(index);
    endpoint.hints = welcome.hints();
    endpoint.runsPrograms = welcome.runsPrograms();
    endpoint.hasRefreshed = true;
  }

  void onHeard(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    endpoint.heardAtMicros = nowMicros;
    if (endpoint.phase == Phase.READY) {
      endpoint.failures = 0;
      endpoint.avoidUntilMicros = nowMicros;
    }
  }

  void onDown(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    enter(endpoint, Phase.CLOSED, nowMicros);
    avoid(endpoint, nowMicros);
    endpoint.downAtMicros = nowMicros;
    endpoint.loginRejection = Optional.empty();
  }

  void onLoginRejected(int index, String why, long nowMicros) {
    onDown(index, nowMicros);
    endpoints.get(index).loginRejection = Optional.of(why);
  }

  /// Why an endpoint rejected the credentials, unless another one is usable.
  Optional<String> loginRejection() {
    return endpoints.stream().anyMatch(endpoint -> endpoint.phase == Phase.READY)
        ? Optional.empty()
        : endpoints.stream().flatMap(endpoint -> endpoint.loginRejection.stream()).findFirst();
  }

  /// Whether every endpoint has failed since then, and at least one by rejecting the credentials.
  /// Less is no proof: one server may lag behind, or the user may have been added again.
  boolean isLockedOutSince(long sinceMicros) {
    return loginRejection().isPresent()
        && endpoints.stream().allMatch(endpoint -> endpoint.downAtMicros >= sinceMicros);
  }

  /// Says that an endpoint is of no use for now, though it speaks.
  void suspect(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    if (endpoint.phase == Phase.READY && nowMicros >= endpoint.avoidUntilMicros) {
      avoid(endpoint, nowMicros);
    }
  }

  /// Says that nothing comes from an endpoint. A connection may be dead without anybody saying so,
  /// and where there is no other to turn to, waiting for more silences would outlast the deadlines:
  /// then all silent streams are opened anew.
  void onSilence(int index, long nowMicros) {
    Endpoint endpoint = endpoints.get(index);
    if (endpoint.phase != Phase.READY || nowMicros < endpoint.avoidUntilMicros) {
      return;
    }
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

  /// Replaces a stream whose greeting is overdue. Its connection may be dead without an error, and
  /// no request is sent on it that could find that out (rule C13).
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

  /// The first endpoint whose stream leads to a server.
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

  boolean isHealthy(int index) {
    return endpoints.get(index).isTrusted() || endpoints.get(index).hasRefreshed;
  }

  /// Opens the streams that are due for an attempt. Repeating a rejected login could lock the user
  /// out, and a second stream to one server would displace the first.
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

  /// Whether whoever would be asked now runs programs. While nobody can be reached, what they said
  /// last counts: a cluster never stops running them.
  boolean runPrograms(long nowMicros) {
    OptionalInt chosen = choose(nowMicros);
    return chosen.isPresent()
        ? endpoints.get(chosen.getAsInt()).runsPrograms
        : endpoints.stream().anyMatch(endpoint -> endpoint.runsPrograms);
  }

  /// Whether whoever would be asked now, if there is anybody, does not know such a request.
  boolean lack(ClientMessage.Request request, long nowMicros) {
    OptionalInt chosen = choose(nowMicros);
    return chosen.isPresent() && !knows(chosen.getAsInt(), request);
  }

  /// Whether an endpoint knows such a request.
  boolean knows(int index, ClientMessage.Request request) {
    return switch (request) {
      case ClientMessage.Execute execute ->
          endpoints.get(index).runsPrograms
              && canRead(index, execute.call().program())
              && canExpire(index, execute.call().program());
      case ClientMessage.CreateProcedure create ->
          endpoints.get(index).knowsProcedures
              && canRead(index, create.procedure().program())
              && canExpire(index, create.procedure().program());
      case ClientMessage.OfProcedures any -> endpoints.get(index).knowsProcedures;
      case ClientMessage.ChangeAccess change -> endpoints.get(index).knowsAccess;
      case ClientMessage.FeedRequest feed -> endpoints.get(index).knowsWatches;
      case ClientMessage.OfMetadata any -> endpoints.get(index).knowsMetadata;
      case ClientMessage.Poll poll -> endpoints.get(index).knowsWatches;
      case ClientMessage.Hello hello -> true;
      case ClientMessage.Read read -> true;
      case ClientMessage.Commit commit ->
          endpoints.get(index).knowsExpiry
              || (commit.writes().stream().noneMatch(Write::setsLifetime)
                  && Write.deletedRanges(commit.writes()).isEmpty());
      case ClientMessage.Resolve resolve -> true;
      case ClientMessage.KeepSnapshot keep -> true;
    };
  }

  /// Whether the endpoint that would be asked now, if there is one, cannot read a program.
  boolean cannotRead(Program program, long nowMicros) {
    return program.computesTuples()
        && choose(nowMicros).stream().anyMatch(index -> !canRead(index, program));
  }

  /// An earlier release closes the stream on an instruction that it does not know (rule Q16).
  private boolean canRead(int index, Program program) {
    return endpoints.get(index).knowsTuples || !program.computesTuples();
  }

  boolean isLearner(int index) {
    return endpoints.get(index).isLearner;
  }

  /// Whether the user has evidently chosen a learner (rule T20). A second address may be a server
  /// that is down, and a load balancer may lead to both kinds.
  boolean isLoneLearner() {
    return endpoints.size() == 1 && isLearner(0) && !hasMetServer;
  }

  boolean knowsExpiry(int index) {
    return endpoints.get(index).knowsExpiry;
  }

  private boolean canExpire(int index, Program program) {
    return endpoints.get(index).knowsExpiry || !program.expiresKeys();
  }

  /// Whether the endpoint that would be asked now, if there is one, cannot read lifetimes.
  boolean lackExpiry(long nowMicros) {
    return choose(nowMicros).stream().anyMatch(index -> !endpoints.get(index).knowsExpiry);
  }

  Optional<RegionId> region(int index) {
    return endpoints.get(index).region;
  }

  void digest(Digest into) {
    for (Endpoint endpoint : endpoints) {
      into.add(endpoint.phase.name()).add(endpoint.failures).add(endpoint.avoidUntilMicros);
    }
  }

  /// Opens an endpoint that it is time to try. True while it may yet become ready soon.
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
    outputs.accept(new Output.Open(index));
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
