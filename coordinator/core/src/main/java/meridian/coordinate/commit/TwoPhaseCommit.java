package meridian.coordinate.commit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.TxnStatus;
import meridian.coordinate.routing.Router;
import meridian.entry.Ballot;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.recovery.CommitRule;
import meridian.program.Inputs;

/// A coordinator's in-memory state of one transaction's two-phase commit. All durable state is in
/// the participants' logs.
public final class TwoPhaseCommit {
  /// The component that started the vote, and is notified of its outcome.
  public interface Owner {
    /// Called once the outcome is decided and has been sent to the participants.
    void decided(TwoPhaseCommit txn, Decision decision, Now now, Effects out);

    /// Called if the outcome is permanently unknown because shards have garbage-collected it (rule
    /// G3). No retry follows.
    void forgotten(TwoPhaseCommit txn, Now now, Effects out);

    /// Called once every participant has acknowledged the decision, or the transaction is
    /// abandoned.
    void onFinished(TwoPhaseCommit txn, Now now);

    /// Whether the epoch of the transaction's reads has ended. Its parts are then sent no more,
    /// since a rebuilt shard could accept those reads (rule N39).
    default boolean mayHaveLostReads(TwoPhaseCommit txn) {
      return false;
    }
  }

  final Owner owner;

  /// The transaction's id and known participants. A client receives this token with an unknown
  /// outcome, to query the outcome later.
  final Outcome.Token token;

  /// The part that each shard votes on. Empty if this coordinator only queries the outcome.
  final Map<ShardId, TxnPart> parts = new TreeMap<>();

  /// Each participant's status, once a quorum of its replicas has confirmed it.
  public final Map<ShardId, TxnStatus> votes = new TreeMap<>();

  final TreeSet<ShardId> acknowledged = new TreeSet<>();

  /// The replicas that were sent a decision carrying large program inputs.
  final TreeSet<NodeId> sentLargeDecision = new TreeSet<>();

  /// The participants whose electorate was asked in addition to the leader.
  final TreeSet<ShardId> askedFast = new TreeSet<>();

  /// For each participant in leaderless mode, the replica that was asked to propose its vote.
  final Map<ShardId, NodeId> proposers = new TreeMap<>();

  /// Each participant's highest known ballot when its leader was last asked.
  final Map<ShardId, Ballot> askedIn = new TreeMap<>();

  /// The participants whose leader received its part but was too busy to accept it.
  final TreeSet<ShardId> busy = new TreeSet<>();

  /// Whether overdue votes are requested again. False if the caller falls back to another method
  /// after a timeout. Such a transaction is resolved if a participant is busy.
  final boolean retriesVotes;

  /// The extra time that a large transaction may spend in transit before it is overdue; 0 for
  /// others.
  final long sendMicros;

  /// Whether shards that have not voted are now forced to log a NO, so that they cannot commit
  /// after an abort is reported (rule R1).
  boolean resolving;

  long beganMicros;

  /// When to resend unanswered messages. `sends` counts the resends.
  long nextMicros;

  int sends;

  /// When the coordinator abandons the transaction.
  long endMicros;

  private final Map<ShardId, VoteCount> counts = new TreeMap<>();

  /// The proven votes on a batch of programs, held until the values that the programs read have
  /// arrived.
  private final Map<ShardId, TxnStatus> withoutInputs = new TreeMap<>();

  private final Map<ShardId, List<CoordinatorMessage.ReadAtVote>> read = new TreeMap<>();
  private Optional<Decision> decision = Optional.empty();

  /// Whether [#owners] may use the token's participant list when the map shows no migrations,
  /// instead of looking up the keys' owners. The list in a client's token is not reliable: it may
  /// name the target shard of a migration that was lost in a rebuild. That shard would answer a
  /// query by aborting the transaction, although the keys' owner may have committed it (rule N11).
  private boolean trustsParticipants = true;

  private TwoPhaseCommit(
      Owner owner,
      Outcome.Token token,
      Collection<TxnPart> parts,
      boolean insists,
      long sendMicros,
      long endMicros) {
    this.owner = owner;
    this.token = token;
    this.retriesVotes = insists;
    this.sendMicros = sendMicros;
    this.endMicros = endMicros;
    parts.forEach(part -> this.parts.put(part.shard(), part));
  }

  /// Creates a transaction whose vote requests are retried.
  ///
  /// @param sendMicros the extra time allowed in transit
  public static TwoPhaseCommit of(
      Owner owner, Outcome.Token token, List<TxnPart> parts, long sendMicros, long endMicros) {
    return new TwoPhaseCommit(owner, token, parts, true, sendMicros, endMicros);
  }

  /// Creates a transaction whose vote requests are not retried after a timeout.
  public static TwoPhaseCommit attempt(
      Owner owner, Outcome.Token token, List<TxnPart> parts, long endMicros) {
    return new TwoPhaseCommit(owner, token, parts, false, 0, endMicros);
  }

  /// Creates an outcome query for a transaction that another coordinator may have begun.
  public static TwoPhaseCommit ofAnother(Owner owner, Outcome.Token token) {
    return new TwoPhaseCommit(owner, token, List.of(), true, 0, 0);
  }

  /// Creates an outcome query for a client's token. The shard to ask is normally the owner of the
  /// token's anchor, which is one of the transaction's keys. An empty anchor means either that the
  /// token omits it, or that a read-only transaction scanned from the start of the key space. In
  /// both cases the token's participant list is trusted instead.
  static TwoPhaseCommit ofClientsToken(Owner owner, Outcome.Token token) {
    TwoPhaseCommit txn = ofAnother(owner, token);
    txn.trustsParticipants = token.anchor().isEmpty();
    return txn;
  }

  public TxnId id() {
    return token.txn();
  }

  public List<ShardId> participants() {
    return token.participants();
  }

  /// Returns the parts, largest first for a large transaction. Otherwise a shard with a small part
  /// would vote early, and abort the transaction as an orphan while a large part is in transit
  /// (rule R4).
  Collection<TxnPart> inOrderOfSending() {
    return sendMicros == 0
        ? parts.values()
        : parts.values().stream()
            .sorted(Comparator.comparingLong(TxnPart::sizeBytes).reversed())
            .toList();
  }

  /// Whether the transaction is known to write nothing.
  boolean isReadOnly() {
    return !parts.isEmpty() && !Loops.anyValue(parts, part -> !part.writes().isEmpty());
  }

  /// Returns the shards that owned the keys when the transaction began, or an empty list if any has
  /// been dissolved. These shards determine the outcome; asking a later owner could let the
  /// transaction execute twice (rule H6). They differ from the token's participants if a
  /// coordinator used an outdated map.
  List<ShardId> owners(ShardMap map) {
    boolean isCertain =
        !participants().isEmpty()
            && ((trustsParticipants && Router.hasNeverMigrated(map))
                || participants().contains(ShardId.DIRECTORY)
                || !parts.values().stream().allMatch(TxnPart::isOfClient));
    Stream<Key> keys =
        parts.isEmpty()
            ? Stream.of(token.anchor())
            : parts.values().stream().flatMap(TxnPart::keys).map(KeyRange::start);
    List<ShardId> owners =
        isCertain
            ? participants()
            : keys.flatMap(key -> map.ownerAt(key, id().begin()).stream())
                .distinct()
                .sorted()
                .toList();
    return owners.stream().anyMatch(map::isDissolved) ? List.of() : owners;
  }

  // ---- votes

  /// Counts a replica's vote, unless it is for different content or the shard's vote is already
  /// proven.
  ///
  /// @param replicas the shard's member count
  /// @return the shard's status, once proven
  Optional<TxnStatus> count(
      CoordinatorMessage.Voted voted, CoordinatorMessage.Vote vote, NodeId replica, int replicas) {
    TxnPart part = parts.get(voted.shard());
    boolean sameContent = vote.hash() == 0 || (part != null && part.hash() == vote.hash());
    return sameContent && !votes.containsKey(voted.shard())
        ? counts
            .computeIfAbsent(voted.shard(), shard -> new VoteCount())
            .count(voted, vote, replica, replicas)
        : Optional.empty();
  }

  /// Whether a participant's vote was proven on the fast path.
  boolean isProvenFast(ShardId shard) {
    VoteCount count = counts.get(shard);
    return count != null && count.isProvenFast();
  }

  /// Whether all participants' votes were proven on the fast path.
  boolean isProvenFast() {
    return participants().stream().allMatch(this::isProvenFast);
  }

  // ---- data read by votes

  private boolean runsPrograms() {
    return Loops.anyValue(parts, TxnPart::hasPrograms);
  }

  /// Returns all keys that the batch's programs read.
  public SortedSet<Key> inputKeys() {
    SortedSet<Key> keys = new TreeSet<>();
    parts.values().forEach(part -> part.reads().forEach(read -> keys.add(read.range().start())));
    return keys;
  }

  /// Attaches a participant's inputs to its proven status. A YES on programs is usable only
  /// together with the values that they read on that shard.
  ///
  /// @return the complete status, or empty if the inputs have not arrived yet
  Optional<TxnStatus> withInputs(ShardId shard, TxnStatus status) {
    if (!runsPrograms()) {
      return Optional.of(status);
    }
    withoutInputs.put(shard, status);
    return withInputs(shard);
  }

  /// Returns a participant's status with its inputs, once both the proof and the inputs have
  /// arrived.
  Optional<TxnStatus> withInputs(ShardId shard) {
    return Optional.ofNullable(withoutInputs.get(shard))
        .flatMap(
            status ->
                switch (status) {
                  case TxnStatus.Prepared p ->
                      inputs(shard).map(inputs -> new TxnStatus.Prepared(p.ts(), inputs));
                  case TxnStatus.Settled(Decision.Commit c) ->
                      inputs(shard)
                          .map(
                              inputs -> new TxnStatus.Settled(new Decision.Commit(c.ts(), inputs)));
                  case TxnStatus.Settled s -> Optional.of(s);
                  case TxnStatus.Forgotten f -> Optional.of(f);
                });
  }

  private Optional<Inputs> inputs(ShardId shard) {
    List<Observed> reads = Optional.ofNullable(parts.get(shard)).orElseThrow().reads();
    if (reads.isEmpty()) {
      return Optional.of(Inputs.NONE);
    }
    return proven(shard)
        .map(
            answer -> {
              SortedMap<Key, Optional<Value>> values = new TreeMap<>();
              reads.forEach(each -> values.put(each.range().start(), Optional.empty()));
              answer.pages().stream()
                  .flatMap(page -> page.rows().stream())
                  .forEach(row -> values.put(row.key(), Optional.of(row.value())));
              return new Inputs(values);
            });
  }

  /// Records the data that a leader's vote has read.
  public void recordRead(CoordinatorMessage.ReadAtVote answer) {
    read.computeIfAbsent(answer.shard(), shard -> new ArrayList<>()).add(answer);
  }

  /// Returns the data read by a participant's proven vote, once it has arrived. Data from another
  /// ballot or slot is ignored, since another leader may have voted again on a different state
  /// (rule C2).
  public Optional<CoordinatorMessage.ReadAtVote> proven(ShardId shard) {
    Optional<VoteCount.VotePosition> proof =
        Optional.ofNullable(counts.get(shard)).flatMap(VoteCount::proof);
    return read.getOrDefault(shard, List.of()).stream()
        .filter(
            any -> proof.equals(Optional.of(new VoteCount.VotePosition(any.ballot(), any.slot()))))
        .findFirst();
  }

  // ---- decision

  public Optional<Decision> decision() {
    return decision;
  }

  /// Returns the extra time allowed on slow links before the decision is resent (rule R4); 0 unless
  /// it carries large program inputs. Those travel to each leader, on to its followers, and back.
  long decisionMicros() {
    long bytes =
        decision.orElseThrow() instanceof Decision.Commit commit ? commit.inputs().sizeBytes() : 0;
    return LargeCommitQueue.transitMicros(bytes * (participants().size() + 2));
  }

  /// Records a decision. A rebuild can produce a conflicting one, but the first is kept, since a
  /// client may have received it (rule N12).
  void decide(Decision settled, Effects out) {
    Decision known = decision.orElse(settled);
    if (known.agreesWith(settled)) {
      decision = Optional.of(merged(known, settled));
    } else {
      out.contradiction(id(), "%s is %s, and now %s".formatted(id(), known, settled));
    }
  }

  /// Merges agreeing decisions, since participants may know different program inputs and results.
  private static Decision merged(Decision known, Decision settled) {
    return known instanceof Decision.Commit one && settled instanceof Decision.Commit other
        ? one.and(other)
        : known;
  }

  /// Returns the decision, if the proven votes determine it. A commit needs a YES from every
  /// participant, or half a transaction could become visible (rule C3).
  Optional<Decision> tally() {
    // If the participant list is unknown or lacks a shard that has replied, YES votes cannot prove
    // a commit. Accept only a decision that a shard has recorded.
    if (participants().isEmpty() || !participants().containsAll(votes.keySet())) {
      return votes.values().stream()
          .filter(TxnStatus.Settled.class::isInstance)
          .map(status -> ((TxnStatus.Settled) status).decision())
          .findFirst();
    }
    return CommitRule.decide(participants(), votes);
  }

  /// Whether the transaction may be a single-shard program that is prepared but has not run yet.
  /// Such a program is not batched, and uses its own id as the transaction id. A coordinator that
  /// only queries the outcome, and so lacks the content, cannot tell it from an ordinary prepared
  /// transaction with one participant.
  boolean mayBeUnfinishedProgram() {
    return parts.isEmpty()
        && participants().size() == 1
        && votes.values().stream().allMatch(TxnStatus.Prepared.class::isInstance);
  }

  /// Whether a participant reports the transaction as unknown and older than its watermark. It may
  /// have garbage-collected the outcome (rule G3), so this does not prove an abort.
  boolean isForgotten() {
    return Loops.anyValue(votes, TxnStatus.Forgotten.class::isInstance);
  }
}
