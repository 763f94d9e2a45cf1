package meridian.paxos;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.log.Ballot;
import meridian.log.Command;
import meridian.log.Configuration;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;

/// Brings a group to other members, while the replica here leads it:
///
/// 1. New members copy log and state, and count for nothing (rule N4).
/// 2. Once they have nearly all, and a majority of the next members does, the next configuration is
///    chosen like any entry (rule N3).
/// 3. The leader goes on in a ballot of it, or has one of its members do so (rule N2).
/// 4. When that ballot's barrier is chosen, whoever is out is told to leave (rules N6, N7).
///
/// Whoever leads next goes on from what is chosen. Before that nothing is kept: the operator says
/// what he wants until it is done.
final class MemberChange {
  /// How often a node that does not answer, or is to leave, is told so.
  private static final long TELL_MICROS = 1_000_000;

  private final Replica replica;
  private final Membership membership;
  private final StateMachine machine;

  /// What an operator wants, and may have been done.
  private Optional<PaxosMessage.ChangeMembers> order = Optional.empty();

  /// The members of that order, and of the orders that it has displaced. Two senders may repeat
  /// different orders, and a copy that is erased at each turn never ends (rule N10).
  private final SortedSet<NodeId> named = new TreeSet<>();

  /// The ballot in which this leader had a configuration chosen, or tried to.
  private Ballot configuredIn = Ballot.ZERO;

  private long toldMicros;

  /// How often this replica has asked a member of the next configuration to lead.
  private int handovers;

  MemberChange(Replica replica, Membership membership, StateMachine machine) {
    this.replica = replica;
    this.membership = membership;
    this.machine = machine;
  }

  /// An operator wants other members, or none but those that there are: then whoever copies may go.
  /// An order without members asks for the next configuration with the same ones, unless a change
  /// is under way. All earlier orders expire with that (rule N7).
  void on(PaxosMessage.ChangeMembers m) {
    if (settled().isEmpty() || configuredIn.equals(replica.ballot())) {
      return;
    }
    if (m.present() < membership.newest().number()) {
      return; // An expired order must not displace the current one (rule N10).
    }
    if (wanted().isEmpty()) {
      named.clear();
    }
    named.addAll(m.members());
    List<NodeId> present = membership.newest().members();
    if (!m.members().isEmpty()) {
      order = Optional.of(m).filter(any -> !m.members().equals(present));
    } else if (wanted().isEmpty()) {
      order = Optional.of(new PaxosMessage.ChangeMembers(m.shard(), m.present(), present));
    }
  }

  /// Who is to be a member next; nobody else once that is chosen.
  private Optional<List<NodeId>> wanted() {
    return order
        .filter(m -> m.present() == membership.newest().number())
        .map(PaxosMessage.ChangeMembers::members);
  }

  /// The leader's part, if this replica leads the newest configuration, and its barrier is chosen.
  private Optional<Leader> settled() {
    return replica
        .leader()
        .filter(Leader::barrierChosen)
        .filter(leader -> leader.ballot().configuration() == membership.newest().number());
  }

  /// What is wanted of a node.
  PaxosMessage.Wish wishOf(NodeId node) {
    if (membership.newest().isMember(node) || (wanted().isPresent() && named.contains(node))) {
      return PaxosMessage.Wish.KEEP;
    }
    return settled().isPresent() ? PaxosMessage.Wish.LEAVE : PaxosMessage.Wish.KNOW;
  }

  /// Who copies log and state to become a member, and how many slots each has to go.
  SortedMap<NodeId, Long> copies() {
    SortedMap<NodeId, Long> copies = new TreeMap<>();
    settled()
        .ifPresent(
            leader ->
                wanted().orElse(List.of()).stream()
                    .filter(node -> !membership.newest().isMember(node))
                    .forEach(node -> copies.put(node, leader.lagOf(node))));
    return copies;
  }

  /// This replica leads no more.
  void follow() {
    order = Optional.empty();
  }

  /// Some time has passed for a leader.
  void tick(Leader leader, Now now, Effects out) {
    if (replica.applied() < leader.barrierSlot()) {
      return; // What earlier leaders had chosen is not known yet.
    }
    Configuration newest = membership.newest();
    if (now.monotonicMicros() - toldMicros >= TELL_MICROS) {
      toldMicros = now.monotonicMicros();
      tell(leader, newest, now, out);
    }
    if (!leader.canBeSucceeded(now)) {
      return; // A change ends this ballot, and no other could begin (rule N10).
    }
    if (leader.ballot().configuration() < newest.number()) {
      begin(leader, newest, now, out);
    } else if (wanted().isPresent()) {
      copy(leader, newest, wanted().get(), now, out);
    }
  }

  private void tell(Leader leader, Configuration newest, Now now, Effects out) {
    for (NodeId node : newest.members()) {
      if (newest.number() > 0 && !isHere(node) && !leader.hears(node, now)) {
        machine.tellMembers(node, out);
      }
    }
    for (NodeId copy : leader.copies()) {
      boolean isToLeave = wishOf(copy) == PaxosMessage.Wish.LEAVE;
      if (isToLeave && !leader.hears(copy, now)) {
        leader.dropCopy(copy); // It has left, or will ask when it is back.
      } else if (isToLeave || !leader.hears(copy, now)) {
        machine.tellMembers(copy, out);
      }
    }
  }

  private void copy(Leader leader, Configuration newest, List<NodeId> next, Now now, Effects out) {
    sendLogTo(next, leader, out);
    List<NodeId> ready = ready(next, leader, now);
    // A member that stays may be down: otherwise two dead members block each other (rule N10).
    boolean isReady =
        ready.size() >= Configuration.majority(next)
            && next.stream().allMatch(node -> newest.isMember(node) || ready.contains(node));
    if (isReady && !machine.suspendLeaderless(now)) {
      return;
    }
    if (isReady && replica.mayPropose() && !configuredIn.equals(leader.ballot())) {
      configuredIn = leader.ballot();
      replica.propose(new Command.Configure(newest.next(next)), out);
    }
  }

  /// The next configuration is chosen: begins it once that costs no more than an election.
  private void begin(Leader leader, Configuration newest, Now now, Effects out) {
    // Another leader may have had it chosen: this one knows of no copies then (rule N10).
    sendLogTo(newest.members(), leader, out);
    List<NodeId> ready = ready(newest.members(), leader, now);
    if (!replica.mayPropose() || ready.size() < newest.majority()) {
      return;
    }
    if (newest.isMember(membership.self())) {
      replica.reconfigure(now, out);
    } else {
      // In turn, since a member can hold the log and be unable to lead.
      leader.handOver(ready.get(Math.floorMod(handovers++, ready.size())), now);
    }
  }

  private void sendLogTo(List<NodeId> nodes, Leader leader, Effects out) {
    for (NodeId node : nodes) {
      if (!isHere(node) && !leader.follows(node)) {
        leader.copyTo(node);
        machine.tellMembers(node, out);
      }
    }
  }

  private List<NodeId> ready(List<NodeId> nodes, Leader leader, Now now) {
    return nodes.stream().filter(node -> isHere(node) || leader.isReady(node, now)).toList();
  }

  private boolean isHere(NodeId node) {
    return node.equals(membership.self());
  }
}
