package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Tests streams with `Hello`, which a live coordinator answers at once (rule C23).
///
/// While any request is late, it probes all open streams together: a firewall that has dropped one
/// connection has probably dropped the others, and requests would find that out one at a time. It
/// also probes the endpoints that could not serve, so that no request needs to.
///
/// It counts rounds instead of time, so that a pause of this process does not look like silence.
final class EndpointProber {
  /// The length of a round, as a fraction of the first resend timeout.
  private static final int ROUNDS_PER_RESEND = 6;

  /// The rounds without any reply after which a stream is replaced.
  private static final int PATIENCE = 4;

  private static final int PATIENCE_MAX = 24;

  /// The probing of one endpoint.
  private static final class Probe {
    /// When the first unanswered probe was sent.
    OptionalLong sentMicros = OptionalLong.empty();

    int silentRounds;

    /// Doubles when a stream is replaced, since the link may just be slow, until a reply shows how
    /// long probes take.
    int patience = PATIENCE;
  }

  private final RequestRegistry requests;
  private final long roundMicros;
  private final List<Probe> probes;
  private boolean isScheduled;

  /// Whether any request was pending since the last round.
  private boolean wasAsked;

  EndpointProber(RequestRegistry requests, SessionConfig config) {
    this.requests = requests;
    this.roundMicros = config.resendMicros() / ROUNDS_PER_RESEND;
    this.probes = Stream.generate(Probe::new).limit(config.endpoints()).toList();
  }

  /// Schedules a round. Rounds continue until no request or probe is unanswered.
  void wake() {
    wasAsked = true;
    schedule();
  }

  private void schedule() {
    if (!isScheduled) {
      isScheduled = true;
      requests.timers().after(roundMicros, this::round);
    }
  }

  private void round() {
    isScheduled = false;
    long nowMicros = requests.timers().nowMicros();
    boolean isAnyLate = requests.isAnyUnansweredSince(nowMicros - roundMicros);
    List<Integer> dead = new ArrayList<>();
    for (int i = 0; i < probes.size(); i++) {
      if (isDead(i, nowMicros)) {
        dead.add(i);
        requests.endpoints().onDown(i, nowMicros);
      } else {
        probe(i, isAnyLate, nowMicros);
      }
    }
    // Resend only now, so that no request goes to a stream that this round closes.
    dead.forEach(requests::onDown);
    wasAsked = false;
    if (!requests.isIdle()) {
      wake();
    }
  }

  /// Evaluates an endpoint's outstanding probe.
  private boolean isDead(int endpoint, long nowMicros) {
    Probe probe = probes.get(endpoint);
    if (probe.sentMicros.isEmpty()) {
      return false;
    }
    probe.silentRounds++;
    boolean isSilent =
        requests.endpoints().isSilentSince(endpoint, probe.sentMicros.getAsLong(), nowMicros);
    if (isSilent && probe.silentRounds < probe.patience) {
      return false;
    }
    probe.patience = Math.clamp(2L * probe.silentRounds, PATIENCE, PATIENCE_MAX);
    probe.sentMicros = OptionalLong.empty();
    return isSilent;
  }

  private void probe(int endpoint, boolean isAnyLate, long nowMicros) {
    Probe probe = probes.get(endpoint);
    EndpointSelector endpoints = requests.endpoints();
    boolean isWanted = isAnyLate || endpoints.needsProbe(endpoint) || probe.patience > PATIENCE;
    // Only requests start probes, so that an idle session falls silent.
    if (probe.sentMicros.isEmpty() && isWanted && endpoints.isReady(endpoint) && wasAsked) {
      probe.sentMicros = OptionalLong.of(nowMicros);
      probe.silentRounds = 0;
    }
    if (probe.sentMicros.isPresent()) {
      requests.routing().greet(endpoint);
      schedule();
    }
  }
}
