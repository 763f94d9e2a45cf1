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
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.entry.Electorate;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.node.Now;

/// The state of one attempt to become the leader. It starts with a pre-vote, so that a returning
/// replica does not depose a healthy leader. It then runs phase 1, and fetches the best log of a
/// majority (rules P2, B1).
final class Candidate {
  /// The stages of an attempt.
  enum Phase {
    /// Collecting pre-votes. Nothing has been promised.
    CANVASSING,
    /// The ballot has been promised here; waiting for a majority.
    PREPARING,
    /// A majority has promised; fetching the longest log of the highest ballot among them.
    FETCHING
  }

  final Ballot ballot;

  /// The ballot's configuration.
  final Configuration configuration;

  /// The monotonic time at which the attempt is abandoned, unless it makes progress.
  private long dueMicros;

  /// An extended deadline, while the awaited answer may be a large message in transit (rule P10).
  private long extendedMicros = Long.MIN_VALUE;

  /// When to send the pre-vote again; never, once a replica has answered.
  private long repeatMicros = Long.MAX_VALUE;

  private Phase phase = Phase.CANVASSING;

  private final TreeSet<NodeId> granted = new TreeSet<>();

  private final SortedMap<NodeId, PaxosMessage.Promise> promises = new TreeMap<>();

  /// The replicas that have promised, in the order of their answers, and so the nearest first.
  private final List<NodeId> byDistance = new ArrayList<>();

  /// The promises that formed the majority. Later ones must not influence the initial log: their
  /// senders may have moved to a ballot that this quorum does not know, and dropped the tentative
  /// votes that adoption needs (rule B2).
  private SortedMap<NodeId, PaxosMessage.Promise> quorum = new TreeMap<>();

  /// When promises were asked for, by the monotonic clock, and how long they took.
  private long preparedMicros;

  private long answeredMicros;

  private Optional<NodeId> source = Optional.empty();

  /// The electorate for the new ballot, if its purpose is to change the electorate.
  private Optional<Electorate> electorateWanted = Optional.empty();

  /// A slot that was chosen before any promise was asked for. The best log of a majority has the
  /// chosen entries up to it (rule P2).
  private long chosenBefore;

  Candidate(Ballot ballot, Configuration configuration, long dueMicros) {
    this.ballot = ballot;
    this.configuration = configuration;
    this.dueMicros = dueMicros;
  }

  /// Sets a new deadline, after the attempt has made progress.
  void continueUntil(long micros) {
    dueMicros = micros;
  }

  /// Extends the deadline although no answer has arrived, by at most `microsMax`.
  void extendUntil(long micros, long microsMax) {
    extendedMicros = Math.min(micros, dueMicros + microsMax);
  }

  void repeatAt(long micros) {
    repeatMicros = micros;
  }

  boolean isToBeRepeated(Now now) {
    return phase == Phase.CANVASSING && now.monotonicMicros() >= repeatMicros;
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

  /// Counts a granted pre-vote.
  ///
  /// @return whether a majority of the members has granted one
  boolean granted(NodeId by) {
    granted.add(by);
    return isMajority(configuration.members(), granted);
  }

  private static boolean isMajority(List<NodeId> members, Set<NodeId> some) {
    return members.stream().filter(some::contains).count() >= Configuration.majority(members);
  }

  /// Enters Paxos phase 1, in which the candidate collects promises.
  ///
  /// @param chosen a slot that is already known to be chosen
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

  /// Returns whether a majority of the members has promised, and also a majority of the previous
  /// members, which may be the only holders of some chosen entries. The second is unnecessary if a
  /// member's log belongs to this configuration, since that log includes those entries (rule N2).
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

  /// Fixes the quorum, once enough replicas have promised.
  void fixQuorum(Now now) {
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

  /// Returns all members: the candidate, then the others in the order of their promises, then those
  /// that have not answered.
  List<NodeId> byDistance() {
    List<NodeId> order = new ArrayList<>(List.of(ballot.leader()));
    byDistance.stream()
        .filter(node -> configuration.isMember(node) && !order.contains(node))
        .forEach(order::add);
    configuration.members().stream().filter(node -> !order.contains(node)).forEach(order::add);
    return order;
  }

  /// Returns the promise with the best log, which has all chosen entries: the longest log of the
  /// highest `logBallot` (rule P2). This replica's own wins a tie.
  Map.Entry<NodeId, PaxosMessage.Promise> best(NodeId self) {
    Comparator<Map.Entry<NodeId, PaxosMessage.Promise>> order =
        Comparator.comparing(
                (Map.Entry<NodeId, PaxosMessage.Promise> e) -> e.getValue().logBallot())
            .thenComparingLong(e -> e.getValue().slotLast())
            .thenComparing(e -> e.getKey().equals(self));
    return quorum.entrySet().stream().max(order).orElseThrow();
  }

  /// Returns the ballot of the best log.
  Ballot logBallot(NodeId self) {
    return best(self).getValue().logBallot();
  }

  void fetchFrom(NodeId node) {
    phase = Phase.FETCHING;
    source = Optional.of(node);
  }

  /// Returns the replica that the log is fetched from.
  Optional<NodeId> source() {
    return source;
  }

  /// Returns the promise of the replica that the log is fetched from.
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
