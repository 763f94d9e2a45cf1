package meridian.paxos;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;

/// Lets a replica with an empty disk, new or replaced, join its group safely. It cannot know its
/// earlier promises and votes, so it does not participate until every other member has reported its
/// promise (rule M4).
///
/// That suffices as long as a majority of the disks survives. The candidate of any ballot that this
/// replica had promised has promised it too, and another replica holds every entry chosen with this
/// one's vote. So the replica adopts the highest reported promise, and gives no promise to a
/// candidate until it has a leader's whole log.
///
/// The lost disk can have voted only in the first configuration, because after any membership
/// change a server with an empty disk must join as a new node (rule N8). If the members change
/// during this recovery, the replica asks those of the newest configuration, and joins only a
/// ballot of that configuration.
final class EmptyDiskRecovery {
  private static final long ASK_MICROS = 200_000;

  private final ShardId shard;
  private final Membership membership;
  private final long life;
  private final SortedMap<NodeId, PaxosMessage.Standing> answers = new TreeMap<>();
  private long askMicros;

  /// Whether this replica has participated before. The group then has a log, even if no member
  /// reports one.
  private boolean hasLostAll;

  private Predicate<NodeId> hasReplacedDisk = server -> false;

  /// Starts the recovery of one replica.
  ///
  /// @param life this replica's random incarnation number; see `AskStanding`
  EmptyDiskRecovery(ShardId shard, Membership membership, long life) {
    this.shard = shard;
    this.membership = membership;
    this.life = life;
  }

  /// Records that this replica's stores were damaged and have been set aside.
  void hasLostAll() {
    hasLostAll = true;
  }

  /// Sets the test for whether a server's disk has replaced an earlier one.
  ///
  /// @param hasReplacedDisk consults the cluster's roster of disks, which lists this server's disk
  ///   before any answer arrives
  void followRoster(Predicate<NodeId> hasReplacedDisk) {
    this.hasReplacedDisk = hasReplacedDisk;
  }

  /// Records a chosen configuration in memory only. A replica that had stored anything would skip
  /// this procedure after a restart.
  void learn(Configuration chosen) {
    if (membership.learn(chosen)) {
      answers.clear();
      hasLostAll = true;
    }
  }

  /// Repeats the request to the members that have not answered.
  void tick(Now now, Effects out) {
    if (now.monotonicMicros() >= askMicros) {
      askMicros = now.monotonicMicros() + ASK_MICROS;
      for (NodeId node : membership.others()) {
        if (!answers.containsKey(node)) {
          out.send(node, new PaxosMessage.AskStanding(shard, life));
        }
      }
    }
  }

  /// Records a member's answer.
  ///
  /// @return whether this replica now knows enough to participate
  boolean heard(NodeId from, PaxosMessage.Standing standing) {
    if (standing.life() != life) {
      return false;
    }
    answers.put(from, standing);
    if (!answers.keySet().containsAll(membership.others())) {
      return false;
    }
    if (promised().configuration() != membership.newest().number()) {
      // The highest promise is from another configuration, whose members may hold entries that the
      // lost disk voted for. Ask again.
      answers.clear();
      return false;
    }
    // A replaced disk shows that this replica has participated before, so the shard is not new. The
    // cluster-wide check for lost disks (rule I3) can miss the loss of a whole group, which may be
    // a minority of the servers. Nor do peers with original disks and no log prove the shard new:
    // they may have discarded damaged stores.
    hasLostAll |= hasReplacedDisk.test(membership.self());
    if (hasLostAll && !isAnyLogHeld()) {
      // All logs appear to be lost. The replica must not restart the shard as an empty one.
      answers.clear();
      return false;
    }
    long own = membership.isMember() ? 1 : 0;
    long blank = own + answers.values().stream().filter(PaxosMessage.Standing::isNewcomer).count();
    if (isAnyLogHeld() && blank >= membership.newest().majority()) {
      // Ask the empty members again. Either they were asked too early and have a log by now, or a
      // majority of the disks is lost, possibly with the only copies of chosen entries.
      answers.values().removeIf(PaxosMessage.Standing::isNewcomer);
      return false;
    }
    return true;
  }

  /// Returns whether any member has a log, for whose entries this replica may have voted.
  boolean isAnyLogHeld() {
    return answers.values().stream().anyMatch(s -> s.logBallot().isAbove(Ballot.ZERO));
  }

  /// Returns the highest ballot that any member has promised.
  Ballot promised() {
    Ballot highest = Ballot.ZERO;
    for (PaxosMessage.Standing standing : answers.values()) {
      highest = standing.promised().isAbove(highest) ? standing.promised() : highest;
    }
    return highest;
  }
}
