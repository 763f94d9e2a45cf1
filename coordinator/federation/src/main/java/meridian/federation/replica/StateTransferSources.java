package meridian.federation.replica;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.block.Header;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.transfer.HandoverCheck;
import meridian.model.NodeId;
import meridian.node.Now;

/// The members that a replica trusts for its state: only the newest known ones. A departed member
/// and f faulty ones could otherwise confirm false values (rule D3). If they cannot supply it,
/// every second attempt asks the earlier members, under a [HandoverCheck].
final class StateTransferSources {
  /// A transfer that ends sooner was refused, and is repeated. Peers log only one checkpoint in 5
  /// s, so quick alternation could give each to an attempt that cannot use it.
  private static final long PATIENCE_MICROS = 10_000_000;

  /// The configurations on both sides of a change of members.
  record Handover(Configuration before, Configuration after) {}

  private final ConfigurationLog log;
  private Configuration newest;

  /// The configuration whose replicas the current recovery queries.
  private Configuration chosen;

  /// The first height that each peer has reported to keep.
  private final Map<NodeId, Long> firstHeights = new TreeMap<>();

  private Configuration lastLogged;
  private Optional<Handover> lastHandover = Optional.empty();
  private boolean asksEarlierMembers;
  private long beganMicros;

  /// The configuration of the latest block that this disk has applied.
  private int applied;

  StateTransferSources(Configuration first, ConfigurationLog log) {
    this.log = log;
    this.newest = first;
    this.chosen = first;
    this.lastLogged = first;
  }

  void learn(Configuration authentic) {
    if (authentic.number() > newest.number()) {
      newest = authentic;
    }
  }

  /// Chooses the newest known configuration as the source of a state recovery.
  ///
  /// @param known the replica's own configuration
  Configuration choose(Configuration known) {
    learn(known);
    readLog();
    chosen = newest;
    return chosen;
  }

  /// Whether the members have changed since [#choose]. A departed member is no longer trusted, and
  /// an addition may raise f. Key changes do not count, since a faulty member could use them to
  /// restart every long transfer.
  boolean haveChanged() {
    readLog();
    return !memberNumbers(newest).equals(memberNumbers(chosen));
  }

  /// Records a peer's report, and returns whether f + 1 of the newest members have pruned the block
  /// after `last`.
  boolean havePruned(NodeId peer, long firstHeight, Header last) {
    firstHeights.put(peer, firstHeight);
    return newest.members().stream()
            .filter(
                member ->
                    firstHeights.getOrDefault(member.serverOf(last.shard()).id(), 0L)
                        > last.height() + 1)
            .count()
        > newest.faultsMax();
  }

  void applied(Header header) {
    applied = Math.max(applied, header.view().configuration());
  }

  /// Returns the last change of members, if this replica has applied no block after it.
  private Optional<Handover> pendingHandover() {
    readLog();
    return lastHandover.filter(
        change -> change.after.extendsRecovery() && isBefore(change.after.number()));
  }

  /// Whether this replica has applied no block from a configuration on, and the members have not
  /// changed after it.
  boolean isBefore(int configuration) {
    readLog();
    return applied < configuration
        && lastHandover.filter(change -> change.after.number() > configuration).isEmpty()
        && memberNumbers(lastLogged).equals(memberNumbers(newest));
  }

  void transferBegan(Now now) {
    beganMicros = now.monotonicMicros();
  }

  /// Chooses whom the next transfer asks. The earlier members serve only each other.
  void transferEnded(boolean hasStalled, NodeId self, Now now) {
    asksEarlierMembers =
        hasStalled
            && now.monotonicMicros() - beganMicros >= PATIENCE_MICROS
            && !asksEarlierMembers
            && pendingHandover().flatMap(change -> change.before.server(self)).isPresent();
  }

  /// Returns the change whose earlier members the current or next transfer asks.
  Optional<Handover> fallback() {
    return asksEarlierMembers ? pendingHandover() : Optional.empty();
  }

  private void readLog() {
    for (int last = log.lastNumber(); lastLogged.number() < last; ) {
      Configuration next = log.get(lastLogged.number() + 1).orElseThrow().configuration();
      if (!memberNumbers(next).equals(memberNumbers(lastLogged))) {
        lastHandover = Optional.of(new Handover(lastLogged, next));
      }
      lastLogged = next;
      learn(next);
    }
  }

  private static List<Integer> memberNumbers(Configuration configuration) {
    return configuration.members().stream().map(Member::number).sorted().toList();
  }
}
