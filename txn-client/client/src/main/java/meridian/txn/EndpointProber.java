package meridian.txn;

import java.util.Arrays;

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

  /// The rounds without any reply after which a stream is replaced. The limit grows on a link that
  /// has shown longer round trips.
  private static final int SILENT_ROUNDS = 4;

  private static final int SILENT_ROUNDS_MAX = 24;
  private static final int NOT_PROBED = -1;

  private final RequestRegistry requests;
  private final long roundMicros;

  /// For each endpoint, the rounds since its first unanswered probe.
  private final int[] silentRounds;

  /// For each endpoint, the time of its first unanswered probe.
  private final long[] probedMicros;

  private boolean isScheduled;

  EndpointProber(RequestRegistry requests, SessionConfig config) {
    this.requests = requests;
    this.roundMicros = config.resendMicros() / ROUNDS_PER_RESEND;
    this.silentRounds = new int[config.endpoints()];
    this.probedMicros = new long[config.endpoints()];
    Arrays.fill(silentRounds, NOT_PROBED);
  }

  /// Schedules a round. Rounds continue until no request or probe is unanswered.
  void wake() {
    if (!isScheduled) {
      isScheduled = true;
      requests.timers().after(roundMicros, this::round);
    }
  }

  private void round() {
    isScheduled = false;
    EndpointSelector endpoints = requests.endpoints();
    long nowMicros = requests.timers().nowMicros();
    boolean isAnyLate = requests.isAnyUnansweredSince(nowMicros - roundMicros);
    boolean[] isDead = new boolean[silentRounds.length];
    for (int i = 0; i < silentRounds.length; i++) {
      // A probe that is still queued on this machine has not been asked yet.
      boolean isUnanswered =
          silentRounds[i] != NOT_PROBED && endpoints.isSilentSince(i, probedMicros[i], nowMicros);
      if (isUnanswered) {
        isDead[i] = ++silentRounds[i] >= silentRoundsMax(i);
      } else if (endpoints.isReady(i) && (isAnyLate || endpoints.needsProbe(i))) {
        silentRounds[i] = 0;
        probedMicros[i] = nowMicros;
      } else {
        silentRounds[i] = NOT_PROBED;
      }
      if (isDead[i]) {
        silentRounds[i] = NOT_PROBED;
        endpoints.onDown(i, nowMicros);
      } else if (silentRounds[i] != NOT_PROBED) {
        requests.routing().greet(i);
        wake();
      }
    }
    // Resend only now, so that no request goes to a stream that this round closes.
    for (int i = 0; i < isDead.length; i++) {
      if (isDead[i]) {
        requests.onDown(i);
      }
    }
    if (!requests.isIdle()) {
      wake();
    }
  }

  private long silentRoundsMax(int endpoint) {
    long rounds = 2 * requests.endpoints().greetingMicros(endpoint) / roundMicros;
    return Math.clamp(rounds, SILENT_ROUNDS, SILENT_ROUNDS_MAX);
  }
}
