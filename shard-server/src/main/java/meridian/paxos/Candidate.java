package meridian.paxos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.log.Ballot;
import meridian.log.Configuration;
import meridian.log.Electorate;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.node.Now;

/// A replica's attempt to lead: first it asks around (pre-vote), so that one that was away disturbs
/// nobody; then it runs phase 1; then it fetches the log that it must go on from (rules P2, B1).
final class Candidate {
  /// How far the attempt has come.
  enum Phase {
    /// Asking whether a ballot would be welcome. Nothing has been promised.
    CANVASSING,
    /// The ballot has been promised here; waiting for a majority.
    PREPARING,
    /// A majority has promised; fetching the longest log of the highest ballot among them.
    FETCHING
  }

  final Ballot ballot;

  /// Of the ballot.
  final Configuration configuration;

  /// The attempt is given up at this time of the monotonic clock, unless something comes of it.
  private long dueMicros;

  /// A later time, while the awaited answer may be a large message in transit (rule P10).
  private long extendedMicros = Long.MIN_VALUE;

  private Phase phase = Phase.CANVASSING;

  private final TreeSet<NodeId> granted = new TreeSet<>();

  private final SortedMap<NodeId, PaxosMessage.Promise> promises = new TreeMap<>();

  /// Those who promised, in the order in which they were heard: the nearest first.
  private final List<NodeId> byDistance = new ArrayList<>();

  /// The promises that made the majority. What comes later says nothing about the log to go on
  /// from: its sender may have moved on to a ballot that this one never heard of, and dropped the
  /// votes that rule B2 looks for.
  private SortedMap<NodeId, PaxosMessage.Promise> quorum = new TreeMap<>();

  /// When promises were asked for, by the monotonic clock, and how long they took.
  private long preparedMicros;

  private long answeredMicros;

  private Optional<NodeId> source = Optional.empty();

  /// The electorate that the ballot is to have, if that is what it is for.
  private Optional<Electorate> electorateWanted = Optional.empty();

  /// A slot that was chosen before any promise was asked for. The best log of a majority has the
  /// chosen entries up to it (rule P2).
  private long chosenBefore;

  Candidate(Ballot ballot, Configuration configuration, long dueMicros) {
    this.ballot = ballot;
    this.configuration = configuration;
    this.dueMicros = dueMicros;
  }

  /// An answer has brought it on: the next one may take as long.
  void continueUntil(long micros) {
    dueMicros = micros;
  }

  /// Waits until a time without an answer, but no longer than `microsMax` beyond the due time.
  void extendUntil(long micros, long microsMax) {
    extendedMicros = Math.min(micros, dueMicros + microsMax);
  }

  boolean isDue(Now now) {
    return now.monotonicMicros() >= Math.max(dueMicros, extendedMicros);
  }

  void wants(Electorate electorate) {
    electorateWanted = Optional.of(electorate);
  }

  Optional<Electorate> electorateWanted() {
    return electorateWanted;
  }

  Phase phase() {
    return phase;
  }

  /// Counts a grant.
  ///
  /// @return whether a majority of the members has given one
  boolean granted(NodeId by) {
    granted.add(by);
    return isMajority(configuration.members(), granted);
  }

  private static boolean isMajority(List<NodeId> members, Set<NodeId> some) {
    return members.stream().filter(some::contains).count() >= Configuration.majority(members);
  }

  /// @param chosen a slot that is known to be chosen by now
  void prepare(long chosen, Now now) {
    chosenBefore = chosen;
    phase = Phase.PREPARING;
    preparedMicros = now.monotonicMicros();
  }

  /// Counts a promise.
  void promised(NodeId by, PaxosMessage.Promise promise) {
    if (promises.put(by, promise) == null) {
      byDistance.add(by);
    }
  }

  /// Whether enough have promised: a majority of the members, and a majority of the members before,
  /// who may hold what nobody else does. Where a member has a log of this configuration, that was
  /// begun from all they had (rule N2).
  boolean isPromised() {
    return isMajority(configuration.members(), promises.keySet())
        && (configuration.before().isEmpty()
            || configuration.members().stream().anyMatch(this::hasLogOfConfiguration)
            || isMajority(configuration.before(), promises.keySet()));
  }

  private boolean hasLogOfConfiguration(NodeId member) {
    PaxosMessage.Promise promise = promises.get(member);
    return promise != null && promise.logBallot().configuration() == configuration.number();
  }

  /// Enough have promised, so that this ballot may be led.
  void settled(Now now) {
    quorum = new TreeMap<>(promises);
    answeredMicros = now.monotonicMicros() - preparedMicros;
  }

  /// How long it took until a majority had promised.
  long answeredMicros() {
    return answeredMicros;
  }

  SortedMap<NodeId, PaxosMessage.Promise> quorum() {
    return quorum;
  }

  /// All members: the leader to be, then as they were heard, then those who were not.
  List<NodeId> byDistance() {
    List<NodeId> order = new ArrayList<>(List.of(ballot.leader()));
    byDistance.stream()
        .filter(node -> configuration.isMember(node) && !order.contains(node))
        .forEach(order::add);
    configuration.members().stream().filter(node -> !order.contains(node)).forEach(order::add);
    return order;
  }

  /// The promise that tells which log to go on from: the highest logBallot, and of those the
  /// longest (rule P2). This replica's own is preferred where it is as good.
  Map.Entry<NodeId, PaxosMessage.Promise> best(NodeId self) {
    Comparator<Map.Entry<NodeId, PaxosMessage.Promise>> order =
        Comparator.comparing(
                (Map.Entry<NodeId, PaxosMessage.Promise> e) -> e.getValue().logBallot())
            .thenComparingLong(e -> e.getValue().slotLast())
            .thenComparing(e -> e.getKey().equals(self));
    return quorum.entrySet().stream().max(order).orElseThrow();
  }

  /// The ballot of the log to go on from.
  Ballot logBallot(NodeId self) {
    return best(self).getValue().logBallot();
  }

  void fetchFrom(NodeId node) {
    phase = Phase.FETCHING;
    source = Optional.of(node);
  }

  /// Whom the log is fetched from.
  Optional<NodeId> source() {
    return source;
  }

  /// What the source promised.
  PaxosMessage.Promise sourcePromise() {
    NodeId from = source.orElseThrow();
    return Invariant.present(quorum.get(from), "%s never promised %s", from, ballot);
  }

  /// The largest slot known to be chosen, here or to a replica that promised.
  long chosenThrough() {
    return promises.values().stream()
        .mapToLong(PaxosMessage.Promise::chosenThrough)
        .reduce(chosenBefore, Math::max);
  }

  Map<NodeId, PaxosMessage.Promise> promises() {
    return promises;
  }
}
