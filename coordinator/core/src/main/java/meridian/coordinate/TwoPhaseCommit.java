package meridian.coordinate;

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
import meridian.log.Ballot;
import meridian.log.Decision;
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
import meridian.participant.Enquiry;
import meridian.program.Inputs;

/// What a coordinator knows of one transaction on which shards vote. Volatile: whatever matters is
/// in the logs of the participants.
final class TwoPhaseCommit {
  /// Whoever has the shards vote, and is told what comes of it.
  interface Owner {
    /// How it ended is settled, and the participants are told.
    void decided(TwoPhaseCommit txn, Decision decision, Now now, Effects out);

    /// Nobody will ever know how it ended (rule G3), and nothing more is done about it.
    void forgotten(TwoPhaseCommit txn, Now now, Effects out);

    /// Every participant knows how it ended, or it has been tried for long enough.
    void over(TwoPhaseCommit txn, Now now);
  }

  final Owner owner;

  /// Every participant, as far as it is known; to be named in the token of an unknown outcome.
  final Outcome.Token token;

  /// What is voted on, by shard; nothing where another coordinator began it, and this one only
  /// finds out how it ended.
  final Map<ShardId, TxnPart> parts = new TreeMap<>();

  /// What is proven of each participant.
  final Map<ShardId, TxnStatus> votes = new TreeMap<>();

  final TreeSet<ShardId> acknowledged = new TreeSet<>();

  /// The replicas to which a decision with large inputs was sent.
  final TreeSet<NodeId> sentLargeDecision = new TreeSet<>();

  /// Participants whose electorate was asked beside the leader.
  final TreeSet<ShardId> askedFast = new TreeSet<>();

  /// The proposer of each participant that was asked without its leader.
  final Map<ShardId, NodeId> proposers = new TreeMap<>();

  /// The highest ballot of each participant that was heard of when its leader was last asked.
  final Map<ShardId, Ballot> askedIn = new TreeMap<>();

  /// Participants whose leader has it, and had no room for it.
  final TreeSet<ShardId> busy = new TreeSet<>();

  /// Whether late votes are asked for again. Whoever can do without does not insist.
  final boolean insists;

  /// For how long a large one may be on its way: until then it is not late. 0 for all others.
  final long sendMicros;

  /// Set once votes are no longer only asked for but forced (rule R1).
  boolean resolving;

  long beganMicros;

  /// When to send again what has not been answered, and how often that was done.
  long nextMicros;

  int sends;

  /// When all further effort ends.
  long endMicros;

  private final Map<ShardId, VoteCount> counts = new TreeMap<>();

  /// What is proven of participants, for whose inputs programs may still wait.
  private final Map<ShardId, TxnStatus> withoutInputs = new TreeMap<>();

  private final Map<ShardId, List<CoordinatorMessage.ReadAtVote>> read = new TreeMap<>();
  private Optional<Decision> decision = Optional.empty();

  /// Whether its participants count while the map has no migrations. A client's token may name the
  /// target of a lost migration that no map here has ever shown (rule N11).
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
    this.insists = insists;
    this.sendMicros = sendMicros;
    this.endMicros = endMicros;
    parts.forEach(part -> this.parts.put(part.shard(), part));
  }

  /// One whose votes are asked for until they are there.
  ///
  /// @param sendMicros how long it may be on its way
  static TwoPhaseCommit of(
      Owner owner, Outcome.Token token, List<TxnPart> parts, long sendMicros, long endMicros) {
    return new TwoPhaseCommit(owner, token, parts, true, sendMicros, endMicros);
  }

  /// One whose votes are asked for once.
  static TwoPhaseCommit attempt(
      Owner owner, Outcome.Token token, List<TxnPart> parts, long endMicros) {
    return new TwoPhaseCommit(owner, token, parts, false, 0, endMicros);
  }

  /// One that another coordinator began.
  static TwoPhaseCommit ofAnother(Owner owner, Outcome.Token token) {
    return new TwoPhaseCommit(owner, token, List.of(), true, 0, 0);
  }

  /// One that a client asks about. An empty anchor may be an omitted field, whose owner took no
  /// part. Otherwise it is the start of a scan, in a transaction that writes nothing.
  static TwoPhaseCommit ofClientsToken(Owner owner, Outcome.Token token) {
    TwoPhaseCommit txn = ofAnother(owner, token);
    txn.trustsParticipants = token.anchor().isEmpty();
    return txn;
  }

  TxnId id() {
    return token.txn();
  }

  List<ShardId> participants() {
    return token.participants();
  }

  /// Of a large transaction the largest part goes first, so that no shard votes long before another
  /// that shares its link (rule R4).
  Collection<TxnPart> inOrderOfSending() {
    return sendMicros == 0
        ? parts.values()
        : parts.values().stream()
            .sorted(Comparator.comparingLong(TxnPart::sizeBytes).reversed())
            .toList();
  }

  /// Whether it is known to write nothing.
  boolean isReadOnly() {
    return !parts.isEmpty() && !Loops.anyValue(parts, part -> !part.writes().isEmpty());
  }

  /// The shards whose word on it counts: those that owned its keys when it began (rule H6). They
  /// are not its participants if it was divided by an old map, which a token does not show. Nobody
  /// if they have gone.
  List<ShardId> owners(ShardMap map) {
    boolean isCertain =
        !participants().isEmpty()
            && ((trustsParticipants && Router.hasNeverCeded(map))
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

  /// Counts the vote of one replica, unless it is on something else, or enough is known.
  ///
  /// @param replicas how many the shard has
  /// @return what the votes prove of the shard, once they do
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

  /// Whether every participant's was.
  boolean isProvenFast() {
    return participants().stream().allMatch(this::isProvenFast);
  }

  // ---- what votes have read

  private boolean runsPrograms() {
    return Loops.anyValue(parts, TxnPart::hasPrograms);
  }

  /// What its programs read, all of them.
  SortedSet<Key> inputKeys() {
    SortedSet<Key> keys = new TreeSet<>();
    parts.values().forEach(part -> part.reads().forEach(read -> keys.add(read.range().start())));
    return keys;
  }

  /// The votes of a participant prove that it is prepared or has committed. For programs that says
  /// something once it is known what they read there.
  ///
  /// @return the same with the inputs, if those are there; they may come later
  Optional<TxnStatus> withInputs(ShardId shard, TxnStatus status) {
    if (!runsPrograms()) {
      return Optional.of(status);
    }
    withoutInputs.put(shard, status);
    return withInputs(shard);
  }

  /// The same once the leader has told what its vote read.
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

  /// A leader says what its vote has read.
  void hasRead(CoordinatorMessage.ReadAtVote answer) {
    read.computeIfAbsent(answer.shard(), shard -> new ArrayList<>()).add(answer);
  }

  /// What the proven vote of a participant has read, once it is there. What came with another
  /// ballot or slot is not believed: another leader may have voted anew, on another state (rule
  /// C2).
  Optional<CoordinatorMessage.ReadAtVote> proven(ShardId shard) {
    Optional<VoteCount.Place> proof =
        Optional.ofNullable(counts.get(shard)).flatMap(VoteCount::proof);
    return read.getOrDefault(shard, List.of()).stream()
        .filter(any -> proof.equals(Optional.of(new VoteCount.Place(any.ballot(), any.slot()))))
        .findFirst();
  }

  // ---- how it ends

  Optional<Decision> decision() {
    return decision;
  }

  /// How long the decision may take to be acknowledged on slow links; 0 unless the inputs of its
  /// programs are large. They go to each leader, on to its followers, and back (rule R4).
  long decisionMicros() {
    long bytes =
        decision.orElseThrow() instanceof Decision.Commit commit ? commit.inputs().sizeBytes() : 0;
    return LargeCommits.transitMicros(bytes * (participants().size() + 2));
  }

  /// The first decision stays, since a client may have heard it (rule N12).
  void decide(Decision settled, Effects out) {
    Decision known = decision.orElse(settled);
    if (known.agreesWith(settled)) {
      decision = Optional.of(merged(known, settled));
    } else {
      out.contradiction(id(), "%s is %s, and now %s".formatted(id(), known, settled));
    }
  }

  /// One participant may know more than another of what programs read and came to.
  private static Decision merged(Decision known, Decision settled) {
    return known instanceof Decision.Commit one && settled instanceof Decision.Commit other
        ? one.and(other)
        : known;
  }

  /// The outcome that the proven votes come to, if they do (rule C3).
  Optional<Decision> tally() {
    // An only participant that is prepared proves nothing where the participants are not known.
    // Nor does an owner that is no participant.
    if (participants().isEmpty() || !participants().containsAll(votes.keySet())) {
      return votes.values().stream()
          .filter(TxnStatus.Settled.class::isInstance)
          .map(status -> ((TxnStatus.Settled) status).decision())
          .findFirst();
    }
    return Enquiry.decide(participants(), votes);
  }

  /// Whether its content is not known here, and its only participant holds it prepared. A program
  /// of one shard is prepared under its own id.
  boolean mayBeUnfinishedProgram() {
    return parts.isEmpty()
        && participants().size() == 1
        && votes.values().stream().allMatch(TxnStatus.Prepared.class::isInstance);
  }

  /// Whether a participant has said that it began before the watermark and is unknown: its outcome
  /// will never be known to a client (rule G3).
  boolean isForgotten() {
    return Loops.anyValue(votes, TxnStatus.Forgotten.class::isInstance);
  }
}
