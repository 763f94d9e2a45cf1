package meridian.paxos;

import java.util.random.RandomGenerator;
import meridian.log.Ballot;
import meridian.node.Now;
import meridian.node.Room;

/// When a replica that hears of no leader takes the lead itself.
final class Suspicion {
  private final Membership membership;
  private final Timing timing;
  private final RandomGenerator random;
  private final Acceptor acceptor;

  /// When a leader was last heard of.
  private long heardMicros;

  /// The same, not counting parts of large messages.
  private long spokeMicros;

  /// Since when this replica has been waiting for one, and how long it does.
  private long sinceMicros;

  private long patienceMicros;

  /// Since when this replica has let others try first. Their failed attempts do not renew it: this
  /// replica may be the only one that can lead.
  private long yieldingMicros;

  Suspicion(Membership membership, Timing timing, RandomGenerator random, Acceptor acceptor) {
    this.membership = membership;
    this.timing = timing;
    this.random = random;
    this.acceptor = acceptor;
  }

  /// The node has started. Where nobody ever led, the preferred replica need not wait.
  void start(Now now) {
    heard(now);
    boolean first = membership.isPreferred() && acceptor.promised().equals(Ballot.ZERO);
    patienceMicros = first ? 0 : drawPatience();
  }

  /// Another replica is trying to lead, or this one has stopped.
  void startOver(Now now) {
    spokeMicros = now.monotonicMicros();
    heardMicros = spokeMicros;
    sinceMicros = heardMicros;
    patienceMicros = drawPatience();
  }

  /// This replica's own attempt has come to nothing. That is no reason to be in another's way.
  void tryLater(Now now) {
    sinceMicros = now.monotonicMicros();
    yieldingMicros = sinceMicros;
    patienceMicros = drawPatience();
  }

  /// How long no leader may be heard of. In a group that never had one the first replica is
  /// quickest, so that a new cluster's leaders are spread as the layout spreads its replicas.
  private long drawPatience() {
    long patience = timing.suspectMicros() + random.nextLong(timing.suspectMicros() / 2);
    if (!acceptor.promised().equals(Ballot.ZERO)) {
      return patience;
    }
    return membership.isPreferred() ? patience / 4 : 2 * patience;
  }

  void heard(Now now) {
    spokeMicros = now.monotonicMicros();
    waitAgain(now);
  }

  /// The leader's heartbeats may be queued behind a large message (rule P10).
  ///
  /// @return whether a heartbeat is overdue, and its delay is excused
  boolean excuse(Now now) {
    long silenceMicros = now.monotonicMicros() - spokeMicros;
    if (silenceMicros < timing.heartbeatMicros() || silenceMicros > timing.transferMicrosMax()) {
      return false;
    }
    waitAgain(now);
    return true;
  }

  private void waitAgain(Now now) {
    heardMicros = now.monotonicMicros();
    sinceMicros = heardMicros;
    yieldingMicros = heardMicros;
  }

  /// Whether a leader was heard of so lately that nobody else should try to lead.
  boolean hears(Now now) {
    return now.monotonicMicros() - heardMicros < timing.suspectMicros();
  }

  /// Whether it is time for this replica to try. One whose disk has little room lets all others try
  /// first, and leads if none can (rule F1). So does one whose state is in pieces (rule M5).
  boolean isDue(Room room, boolean isWhole, Now now) {
    long more = room == Room.ENOUGH && isWhole ? 0 : 2 * timing.suspectMicros();
    if (acceptor.promised().equals(Ballot.ZERO)) {
      more *= 2; // as the patience of the others
    }
    long fromMicros = Math.max(sinceMicros, yieldingMicros + more);
    return room.isAny() && now.monotonicMicros() - fromMicros >= patienceMicros;
  }
}
