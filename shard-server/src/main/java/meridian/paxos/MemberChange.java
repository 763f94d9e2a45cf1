package meridian.paxos;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;

/// Changes a group's members, while this replica leads it:
///
/// 1. New members copy the log and the state, without a vote (rule N4).
/// 2. Once they and a majority of the next members have nearly caught up, the next configuration is
///    chosen like any entry (rule N3).
/// 3. The leader starts a ballot in that configuration, or hands over to one of its members (rule
///    N2).
/// 4. When that ballot's barrier is chosen, removed replicas are told to leave (rules N6, N7).
///
/// A new leader continues from the chosen configuration. Nothing is stored before step 2, so the
/// operator repeats the request until it is done.
final class MemberChange {
  /// The interval at which `Members` is repeated to a node that is silent or has to leave.
  private static final long ANNOUNCE_MICROS = 1_000_000;

  private final Replica replica;
  private final Membership membership;
  private final StateMachine machine;

  /// The operator's latest request, which may already be fulfilled.
  private Optional<PaxosMessage.ChangeMembers> order = Optional.empty();

  /// The nodes that keep their replicas: those named by the current request or by one that it has
  /// displaced. Two senders may alternate different requests, and a replica that is erased at each
  /// switch would never catch up (rule N10).
  private final SortedSet<NodeId> named = new TreeSet<>();

  /// The last ballot in which this leader has proposed a configuration.
  private Ballot configuredIn = Ballot.ZERO;

  private long announcedMicros;

  /// How often this replica has asked a member of the next configuration to lead.
  private int handovers;

  MemberChange(Replica replica, Membership membership, StateMachine machine) {
    this.replica = replica;
    this.membership = membership;
    this.machine = machine;
  }

  /// Handles a request for a membership change. A request that names the current members cancels
  /// the change, and releases the non-voting copies. A request with no members asks for a new
  /// configuration with the same members, unless a change is under way. The new configuration
  /// number invalidates all earlier requests, so that a delayed one cannot add a server that has
  /// since been retired (rule N7).
  void on(PaxosMessage.ChangeMembers m) {
    if (settled().isEmpty() || configuredIn.equals(replica.ballot())) {
      return;
    }
    if (m.present() < membership.newest().number()) {
      return; // An outdated request must not displace the current one (rule N10).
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

  /// Returns the requested members; empty if there is no request, or once the next configuration is
  /// chosen.
  private Optional<List<NodeId>> wanted() {
    return order
        .filter(m -> m.present() == membership.newest().number())
        .map(PaxosMessage.ChangeMembers::members);
  }

  /// Returns the leader role, if this replica leads the newest configuration and its barrier is
  /// chosen.
  private Optional<Leader> settled() {
    return replica
        .leader()
        .filter(Leader::barrierChosen)
        .filter(leader -> leader.ballot().configuration() == membership.newest().number());
  }

  /// Returns what a node should do with its replica.
  PaxosMessage.Wish wishOf(NodeId node) {
    if (membership.newest().isMember(node) || (wanted().isPresent() && named.contains(node))) {
      return PaxosMessage.Wish.KEEP;
    }
    return settled().isPresent() && !awaitedForRepair().contains(node)
        ? PaxosMessage.Wish.LEAVE
        : PaxosMessage.Wish.KNOW;
  }

  /// Returns the previous members while the state has a gap, which may have been declared after
  /// their removal was logged. They get the log, so that they can fill the gap (rule M41).
  private List<NodeId> awaitedForRepair() {
    return machine.hasGaps() ? membership.newest().before() : List.of();
  }

  /// Returns the future members that are catching up, each with its lag in slots.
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

  boolean isIdle() {
    return settled().isPresent() && wanted().isEmpty();
  }

  /// Drops the request, because this replica no longer leads.
  void follow() {
    order = Optional.empty();
  }

  /// Advances the membership change. Called periodically at the leader.
  void tick(Leader leader, Now now, Effects out) {
    if (replica.applied() < leader.barrierSlot()) {
      return; // A configuration that an earlier leader has logged may not be applied yet.
    }
    Configuration newest = membership.newest();
    if (now.monotonicMicros() - announcedMicros >= ANNOUNCE_MICROS) {
      announcedMicros = now.monotonicMicros();
      announceMembers(leader, newest, now, out);
      sendLogTo(awaitedForRepair(), leader, out);
    }
    if (!leader.canBeSucceeded(now)) {
      return; // A change ends this ballot, and no majority could elect the next leader (rule N10).
    }
    if (leader.ballot().configuration() < newest.number()) {
      begin(leader, newest, now, out);
    } else if (wanted().isPresent()) {
      copy(leader, newest, wanted().get(), now, out);
    }
  }

  private void announceMembers(Leader leader, Configuration newest, Now now, Effects out) {
    for (NodeId node : newest.members()) {
      if (newest.number() > 0 && !isSelf(node) && !leader.hasRecentContact(node, now)) {
        machine.sendMembers(node, out);
      }
    }
    for (NodeId copy : leader.copies()) {
      boolean isToLeave = wishOf(copy) == PaxosMessage.Wish.LEAVE;
      if (isToLeave && !leader.hasRecentContact(copy, now)) {
        leader.dropCopy(copy); // The node has left, or will ask for the members when it returns.
      } else if (isToLeave || !leader.hasRecentContact(copy, now)) {
        machine.sendMembers(copy, out);
      }
    }
  }

  private void copy(Leader leader, Configuration newest, List<NodeId> next, Now now, Effects out) {
    sendLogTo(next, leader, out);
    List<NodeId> ready = ready(next, leader, now);
    // Require all new members, but only a majority overall. If every remaining member had to be up,
    // neither of two dead members could be replaced (rule N10).
    boolean isReady =
        ready.size() >= Configuration.majority(next)
            && next.stream().allMatch(node -> newest.isMember(node) || ready.contains(node));
    if (isReady) {
      machine.requestLoggedVoting(now);
    }
    boolean removes = !next.containsAll(newest.members());
    if (isReady
        && (!machine.mayChangeMembers() || (removes && !machine.mayRemoveMembers(next, now)))) {
      return;
    }
    if (isReady && replica.mayPropose() && !configuredIn.equals(leader.ballot())) {
      configuredIn = leader.ballot();
      replica.propose(new Command.Configure(newest.next(next)), out);
    }
  }

  /// Starts the first ballot of a chosen configuration, once enough members have caught up that
  /// clients wait only for the election.
  private void begin(Leader leader, Configuration newest, Now now, Effects out) {
    // If an earlier leader logged the configuration, this one does not replicate to the new members
    // yet (rule N10).
    sendLogTo(newest.members(), leader, out);
    List<NodeId> ready = ready(newest.members(), leader, now);
    if (!replica.mayPropose() || ready.size() < newest.majority()) {
      return;
    }
    if (newest.isMember(membership.self())) {
      replica.reconfigure(now, out);
    } else {
      // Try the members in turn, since one can hold the log and still be unable to lead.
      leader.handOver(ready.get(Math.floorMod(handovers++, ready.size())), now);
    }
  }

  private void sendLogTo(List<NodeId> nodes, Leader leader, Effects out) {
    for (NodeId node : nodes) {
      if (!isSelf(node) && !leader.replicatesTo(node)) {
        leader.copyTo(node, machine.slotFirstForNewMembers());
        machine.sendMembers(node, out);
      }
    }
  }

  private List<NodeId> ready(List<NodeId> nodes, Leader leader, Now now) {
    return nodes.stream().filter(node -> isSelf(node) || leader.isReady(node, now)).toList();
  }

  private boolean isSelf(NodeId node) {
    return node.equals(membership.self());
  }
}
