package meridian.paxos;

import java.util.random.RandomGenerator;
import meridian.entry.Ballot;
import meridian.node.DiskSpaceLevel;
import meridian.node.Now;

/// The randomized election timeout, after which a replica without contact to a leader campaigns.
final class ElectionTimer {
  /// The longest back-off is `suspect` doubled this often.
  private static final int DOUBLINGS_MAX = 3;

  private final Membership membership;
  private final Timing timing;
  private final RandomGenerator random;
  private final Acceptor acceptor;

  /// When the leader last showed activity, including parts of a large message.
  private long heardMicros;

  /// When the last complete message from the leader arrived.
  private long lastMessageMicros;

  /// The start and the duration of the current timeout.
  private long sinceMicros;

  private long timeoutMicros;

  /// Since when this replica has let others campaign first. Their failed attempts do not reset it:
  /// this replica may be the only one that can lead.
  private long yieldingMicros;

  /// How often this replica has won a majority but could not lead, since it last knew a leader.
  private int wastedMajorities;

  ElectionTimer(Membership membership, Timing timing, RandomGenerator random, Acceptor acceptor) {
    this.membership = membership;
    this.timing = timing;
    this.random = random;
    this.acceptor = acceptor;
  }

  /// Starts the timer when the node starts. In a group that has never had a leader, the preferred
  /// replica does not wait.
  void start(Now now) {
    heard(now);
    boolean first = membership.isPreferred() && acceptor.promised().equals(Ballot.ZERO);
    timeoutMicros = first ? 0 : randomTimeoutMicros();
  }

  /// Restarts the timer, because another replica is campaigning or this one has stepped down.
  void startOver(Now now) {
    lastMessageMicros = now.monotonicMicros();
    heardMicros = lastMessageMicros;
    sinceMicros = heardMicros;
    timeoutMicros = randomTimeoutMicros();
  }

  /// Restarts the timer after this replica's own attempt has failed. It still grants the pre-votes
  /// of others.
  void tryLater(Now now) {
    sinceMicros = now.monotonicMicros();
    yieldingMicros = sinceMicros;
    timeoutMicros = randomTimeoutMicros();
  }

  /// Backs off after an attempt that a majority had promised, for example because of damage.
  /// Otherwise near replicas that cannot lead would always preempt a distant one (rule B6).
  void wastedMajority(Now now) {
    yieldingMicros = now.monotonicMicros();
    wastedMajorities = Math.min(wastedMajorities + 1, DOUBLINGS_MAX + 1);
  }

  void endBackOff() {
    wastedMajorities = 0;
  }

  /// Returns a random election timeout. In a group that has never had a leader, the first replica
  /// gets the shortest, so that a new cluster's leaders are distributed like its replicas.
  private long randomTimeoutMicros() {
    long patience = timing.suspectMicros() + random.nextLong(timing.suspectMicros() / 2);
    if (!acceptor.promised().equals(Ballot.ZERO)) {
      return patience;
    }
    return membership.isPreferred() ? patience / 4 : 2 * patience;
  }

  void heard(Now now) {
    lastMessageMicros = now.monotonicMicros();
    endBackOff();
    waitAgain(now);
  }

  /// Restarts the timer if the leader's heartbeats may be queued behind a large message (rule P10).
  ///
  /// @return whether a heartbeat is overdue, and its delay is tolerated
  boolean tolerateSilence(Now now) {
    long silenceMicros = now.monotonicMicros() - lastMessageMicros;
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

  /// Returns whether the leader was active so recently that pre-votes should be refused.
  boolean hasRecentContact(Now now) {
    return now.monotonicMicros() - heardMicros < timing.suspectMicros();
  }

  /// Returns whether this replica should campaign now. One that is short of disk space lets all
  /// others try first, and leads only if none can (rule F1). So does one with partial state (rule
  /// M5).
  boolean isDue(DiskSpaceLevel room, boolean isWhole, Now now) {
    long more = room == DiskSpaceLevel.ENOUGH && isWhole ? 0 : 2 * timing.suspectMicros();
    if (acceptor.promised().equals(Ballot.ZERO)) {
      more *= 2; // Before the first ballot, election timeouts are doubled too.
    }
    if (wastedMajorities > 1) {
      more += timing.suspectMicros() << (wastedMajorities - 1);
    }
    long fromMicros = Math.max(sinceMicros, yieldingMicros + more);
    return room.isWritable() && now.monotonicMicros() - fromMicros >= timeoutMicros;
  }
}
