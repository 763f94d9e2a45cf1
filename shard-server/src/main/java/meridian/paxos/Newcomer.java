package meridian.paxos;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.log.Ballot;
import meridian.log.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;

/// A replica that starts with nothing on its disk: a new one, or one whose disk was lost and
/// replaced. It cannot know what it has promised and voted for in a former life, so it takes part
/// in nothing before every other member has told where it stands (rule M4).
///
/// That is enough, as long as a majority of disks is left. Whoever was promised a ballot has
/// promised it too; whatever was chosen with this replica's vote is held by somebody else. So it
/// promises no less than the others have, and backs no promise before it has a leader's log to its
/// end.
///
/// The lost disk took part in the first configuration only (rule N8). If the group has changed its
/// members since, the replica asks those of the newest configuration, and joins a ballot of it.
final class Newcomer {
  private static final long ASK_MICROS = 200_000;

  private final ShardId shard;
  private final Membership membership;
  private final long life;
  private final SortedMap<NodeId, PaxosMessage.Standing> answers = new TreeMap<>();
  private long askMicros;

  /// Whether this replica has taken part before. Then there is a log, also if nobody shows one.
  private boolean hasLostAll;

  private Predicate<NodeId> hasReplacedDisk = server -> false;

  /// @param life of this replica; see `AskStanding`
  Newcomer(ShardId shard, Membership membership, long life) {
    this.shard = shard;
    this.membership = membership;
    this.life = life;
  }

  /// What this replica had was damaged and set aside.
  void hasLostAll() {
    hasLostAll = true;
  }

  /// @param hasReplacedDisk by the roster, which has this server's disk before any answer arrives
  void followRoster(Predicate<NodeId> hasReplacedDisk) {
    this.hasReplacedDisk = hasReplacedDisk;
  }

  /// Takes note of a chosen configuration. It is not stored yet: after a restart, a replica that
  /// has stored anything is no newcomer.
  void learn(Configuration chosen) {
    if (membership.learn(chosen)) {
      answers.clear();
      hasLostAll = true;
    }
  }

  /// Asks those who have not answered.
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

  /// Takes an answer.
  ///
  /// @return whether enough is known to take part
  boolean heard(NodeId from, PaxosMessage.Standing standing) {
    if (standing.life() != life) {
      return false;
    }
    answers.put(from, standing);
    if (!answers.keySet().containsAll(membership.others())) {
      return false;
    }
    if (promised().configuration() != membership.newest().number()) {
      // Other replicas than those that were asked may hold what the lost disk has voted for.
      answers.clear();
      return false;
    }
    // In a large cluster, all disks of one group are a minority of the founders (rule I3).
    // The other members' disks prove nothing: a first disk may have had its stores set aside.
    hasLostAll |= hasReplacedDisk.test(membership.self());
    if (hasLostAll && !isAnyLogHeld()) {
      // All disks are lost, if only to this replica's knowledge: it must not begin anew.
      answers.clear();
      return false;
    }
    long own = membership.isMember() ? 1 : 0;
    long blank = own + answers.values().stream().filter(PaxosMessage.Standing::isNewcomer).count();
    if (isAnyLogHeld() && blank >= membership.newest().majority()) {
      // They were asked too early, and have a log by now; or a majority of disks is lost, and with
      // it perhaps what nobody else holds.
      answers.values().removeIf(PaxosMessage.Standing::isNewcomer);
      return false;
    }
    return true;
  }

  /// Whether anybody has a log: then this replica may have voted for something in it.
  boolean isAnyLogHeld() {
    return answers.values().stream().anyMatch(s -> s.logBallot().isAbove(Ballot.ZERO));
  }

  /// The highest ballot that anybody has promised.
  Ballot promised() {
    Ballot highest = Ballot.ZERO;
    for (PaxosMessage.Standing standing : answers.values()) {
      highest = standing.promised().isAbove(highest) ? standing.promised() : highest;
    }
    return highest;
  }
}
