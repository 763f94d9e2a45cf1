package meridian.federation.agreement;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementMessage.Status;
import meridian.federation.membership.View;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.node.Now;

/// Decides when to change views, so that a stalled, censoring or unfair leader is replaced (rules
/// V1, V3, V4 and V11).
final class Pacemaker {
  private static final long STATUS_MICROS = 250_000;
  private static final long CHECK_MICROS = 50_000;
  private static final long TIMEOUT_MICROS = 2_000_000;
  private static final long TIMEOUT_MICROS_MAX = 32_000_000;
  private static final long QUIET_MICROS = 60_000_000;
  private static final long TERM_MICROS = 600_000_000;

  private record Wait(long sinceMicros, long forwardedAtMicros) {}

  private final ReplicaState state;
  private final ReplicatedStateMachine application;
  private final PeerMessenger peers;
  private final BlockSynchronizer catchUp;
  private final Map<NodeId, View> requests = new TreeMap<>();
  private final Map<NodeId, Long> heardAtMicros = new TreeMap<>();
  private Map<Hash, Wait> waits = new LinkedHashMap<>();
  private long timeoutMicros = TIMEOUT_MICROS;
  private View timedView;
  private boolean hasStalledEarly;
  private long enteredAtMicros;
  private long statusDueMicros;
  private long checkDueMicros;

  Pacemaker(
      ReplicaState state,
      ReplicatedStateMachine application,
      PeerMessenger peers,
      BlockSynchronizer catchUp) {
    this.state = state;
    this.application = application;
    this.peers = peers;
    this.catchUp = catchUp;
    this.timedView = state.view();
  }

  void restartTimers(Now now) {
    timedView = state.view();
    hasStalledEarly = false;
    enteredAtMicros = now.monotonicMicros();
    waits.clear();
  }

  void onStatus(NodeId from, View requested, Now now) {
    heardAtMicros.put(from, now.monotonicMicros());
    if (state.committee().governs(requested) && requested.isAfter(requestOf(from))) {
      requests.put(from, requested);
      request(requestedBy(state.committee().weakQuorum()), now);
    }
  }

  void requestNextView(Now now) {
    request(state.view().next(), now);
  }

  /// Penalizes the leader for an invalid proposal, and requests the next view.
  void rejectLeader(Now now) {
    peers.penalize(state.leader(), now);
    requestNextView(now);
  }

  void tick(Now now) {
    if (!timedView.equals(state.view())) {
      backOff(now);
      restartTimers(now);
    }
    if (now.monotonicMicros() >= statusDueMicros) {
      sendStatus(now);
    }
    if (now.monotonicMicros() >= checkDueMicros) {
      checkDueMicros = now.monotonicMicros() + CHECK_MICROS;
      checkLeader(now);
    }
  }

  /// Doubles the view-change timeout if the previous view ended at its first timeout, which
  /// suggests that the timeout is too short. Replicas' timers expire at different times, so this is
  /// assumed for any view that lasted between half and twice the timeout. It is also assumed for a
  /// longer view that stalled early and never recovered, since on a slow network the view change
  /// itself takes long.
  private void backOff(Now now) {
    long age = now.monotonicMicros() - enteredAtMicros;
    if (timedView.round() > 0
        && age > timeoutMicros / 2
        && (age < 2 * timeoutMicros || hasStalledEarly)) {
      timeoutMicros = Math.min(2 * timeoutMicros, TIMEOUT_MICROS_MAX);
    }
  }

  private void checkLeader(Now now) {
    if (catchUp.peerHeight() > state.height() + VoteTally.WINDOW_BLOCKS) {
      // This replica is lagging, so its timers are no evidence against the leader.
      waits.clear();
      return;
    }
    long age = now.monotonicMicros() - enteredAtMicros;
    long lagMillis = now.wallMicros() / 1_000 - state.blocks().applied().header().time().millis();
    boolean isStalled = age > timeoutMicros && lagMillis > timeoutMicros / 1_000;
    hasStalledEarly =
        isStalled && (hasStalledEarly || !state.isEstablished() || age < 2 * timeoutMicros);
    boolean isCensoring = longestWaitMicros(now) > timeoutMicros;
    if (isStalled || isCensoring || peers.hasLeaderEquivocated()) {
      requestNextView(now);
    } else if (age > termMicros()) {
      request(nextViewWithLiveLeader(now), now);
    } else if (age > QUIET_MICROS) {
      timeoutMicros = TIMEOUT_MICROS;
    }
  }

  /// Even a slow leader's term is too long for [#backOff] to take its end for a timeout.
  private long termMicros() {
    return application.isLeaderSlow() ? 3 * timeoutMicros : TERM_MICROS;
  }

  /// Returns the longest time that an item has waited for the leader, and forwards each waiting
  /// item every half timeout.
  private long longestWaitMicros(Now now) {
    long micros = now.monotonicMicros();
    long longest = 0;
    Map<Hash, Wait> current = new LinkedHashMap<>();
    for (Hash item : application.awaited(now)) {
      Wait wait = waits.getOrDefault(item, new Wait(micros, micros));
      if (micros - wait.forwardedAtMicros() >= timeoutMicros / 2) {
        application.forward(item);
        wait = new Wait(wait.sinceMicros(), micros);
      }
      current.put(item, wait);
      longest = Math.max(longest, micros - wait.sinceMicros());
    }
    waits = current;
    return longest;
  }

  private View nextViewWithLiveLeader(Now now) {
    return Stream.iterate(state.view().next(), View::next)
        .limit(state.committee().replicas().size())
        .filter(view -> isLive(state.committee().leader(view), now))
        .findFirst()
        .orElse(state.view());
  }

  private boolean isLive(NodeId replica, Now now) {
    return replica.equals(state.self())
        || heardAtMicros.getOrDefault(replica, Long.MIN_VALUE)
            > now.monotonicMicros() - TIMEOUT_MICROS;
  }

  /// Requests a view. The replica keeps voting in its current view until a quorum has requested the
  /// change.
  private void request(View view, Now now) {
    if (state.isVoting() && view.isAfter(requestOf(state.self()))) {
      requests.put(state.self(), view);
      sendStatus(now);
    }
    state.enter(requestedBy(state.committee().quorum()));
  }

  private View requestOf(NodeId replica) {
    View requested = requests.get(replica);
    return requested != null && requested.isAfter(state.view()) ? requested : state.view();
  }

  /// Returns the latest view that at least `replicas` replicas have requested or passed.
  private View requestedBy(int replicas) {
    return state.committee().replicas().stream()
        .map(this::requestOf)
        .sorted(Comparator.reverseOrder())
        .toList()
        .get(replicas - 1);
  }

  private void sendStatus(Now now) {
    statusDueMicros = now.monotonicMicros() + STATUS_MICROS;
    peers.broadcast(new Status(requestOf(state.self()), state.height()));
  }
}
