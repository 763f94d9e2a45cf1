package meridian.federation.replica;

import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.federation.block.Header;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.transfer.HandoverCheck;
import meridian.model.NodeId;
import meridian.node.Now;

/// The members that a replica trusts for its state: only the newest known ones. A departed member
/// and f faulty ones could otherwise confirm false values (rule D3). If they cannot supply it,
/// further attempts go back one change of members at a time, under a [HandoverCheck].
final class StateTransferSources {
  /// A transfer that ends sooner was refused, and is repeated. Peers log only one checkpoint in 5
  /// s, so quick alternation could give each to an attempt that cannot use it.
  private static final long PATIENCE_MICROS = 10_000_000;

  private final Configuration first;
  private final ConfigurationLog log;
  private Configuration newest;

  /// The configuration whose replicas the current recovery queries.
  private Configuration chosen;

  /// The first height that each peer has reported to keep.
  private final Map<NodeId, Long> firstHeights = new TreeMap<>();

  private Configuration lastLogged;

  /// The numbers of the configurations that have changed the members.
  private final NavigableSet<Integer> handovers = new TreeSet<>();

  /// The newest change that each peer has asked about, and so knows.
  private final Map<NodeId, Integer> knownChanges = new TreeMap<>();

  /// The change whose earlier members the current or next transfer asks.
  private Optional<Integer> fallback = Optional.empty();

  private boolean hasStalled;
  private long beganMicros;

  /// The configuration of the latest block that this disk has applied.
  private int applied;

  StateTransferSources(Configuration first, ConfigurationLog log) {
    this.first = first;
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

  /// Answers a peer's question whether this replica has applied no block from a configuration on. A
  /// peer that has missed a later change of members is refused, since it would count the answers of
  /// departed members (rule D17).
  boolean confirms(NodeId peer, int configuration) {
    int known = knownChanges.merge(peer, configuration, Math::max);
    return isBefore(configuration) && handovers.higher(known) == null;
  }

  /// Forgets what a peer has known, since its next disk may know less.
  void forget(NodeId peer) {
    knownChanges.remove(peer);
  }

  private boolean isBefore(int configuration) {
    readLog();
    return applied < configuration && memberNumbers(lastLogged).equals(memberNumbers(newest));
  }

  /// Returns a logged configuration, and the later ones that have changed the members.
  List<Configuration> changesFrom(int number) {
    readLog();
    return Stream.concat(Stream.of(number), handovers.tailSet(number, false).stream())
        .map(change -> configuration(change).orElseThrow())
        .toList();
  }

  Optional<Configuration> configuration(int number) {
    return number == 0
        ? Optional.of(first)
        : log.get(number).map(ProvenConfiguration::configuration);
  }

  void transferBegan(Now now) {
    beganMicros = now.monotonicMicros();
  }

  /// Chooses whom the next transfer asks. The earlier members serve only each other.
  void transferEnded(boolean isStalled, NodeId self, Now now) {
    readLog();
    hasStalled = isStalled;
    boolean turnsBack = isStalled && now.monotonicMicros() - beganMicros >= PATIENCE_MICROS;
    fallback =
        handovers.headSet(fallback.orElse(Integer.MAX_VALUE), false).reversed().stream()
            .takeWhile(change -> turnsBack && isBefore(change))
            .filter(change -> configuration(change).orElseThrow().extendsRecovery())
            .filter(change -> configuration(change - 1).orElseThrow().server(self).isPresent())
            .findFirst();
  }

  /// Returns the change whose earlier members the current or next transfer asks.
  Optional<Integer> fallback() {
    return fallback.filter(this::isBefore);
  }

  /// Whether the last transfer has stalled.
  boolean hasStalled() {
    return hasStalled;
  }

  private void readLog() {
    for (int last = log.lastNumber(); lastLogged.number() < last; ) {
      Configuration next = log.get(lastLogged.number() + 1).orElseThrow().configuration();
      if (!memberNumbers(next).equals(memberNumbers(lastLogged))) {
        handovers.add(next.number());
      }
      lastLogged = next;
      learn(next);
    }
  }

  private static List<Integer> memberNumbers(Configuration configuration) {
    return configuration.members().stream().map(Member::number).sorted().toList();
  }
}
