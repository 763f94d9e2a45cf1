package meridian.simulate.explore;

import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Electorate;
import meridian.entry.LeaderlessState;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;

/// An immutable view of one replica's log, votes and applied state.
///
/// @param promised the ballot below which it accepts nothing
/// @param entries the whole log, from slot 1 on
/// @param applied the last slot that it knows to be chosen and has applied
/// @param tentatives its votes on the fast path, and its durable leaderless votes, whose ballot is
///   zero
record ReplicaView(
    ShardId shard,
    Ballot promised,
    Ballot logBallot,
    boolean leads,
    List<LogEntry> entries,
    long applied,
    List<Tentative> tentatives,
    Applied shardState) {
  /// The shard state that results from the applied entries.
  ///
  /// @param sums the values of [LayoutChange#KEYS], in their order; 0 for a key without one
  /// @param undecided the number of prepared transactions
  /// @param map the shard map, if the log has one
  /// @param configuration the number of the newest known configuration, which consists of `members`
  record Applied(
      List<Long> sums,
      int undecided,
      Optional<ShardMap> map,
      int configuration,
      List<NodeId> members) {
    long sum(Key key) {
      return sums.get(LayoutChange.KEYS.indexOf(key));
    }
  }

  ReplicaView {
    entries = List.copyOf(entries);
    tentatives = List.copyOf(tentatives);
  }

  /// Whether the replica holds a vote on the transaction, logged or tentative, at or above `proof`,
  /// the ballot of the votes that the coordinator counted.
  boolean backs(TxnId txn, Ballot proof) {
    boolean tentatively =
        tentatives.stream()
            .anyMatch(vote -> isPartOf(vote.part(), txn) && !vote.tag().isBelow(proof));
    return tentatively || (!logBallot.isBelow(proof) && vote(txn).isPresent());
  }

  /// Whether a log at or above ballot `proof` holds a NO vote. NO votes are never tentative.
  boolean refuses(TxnId txn, Ballot proof) {
    return !logBallot.isBelow(proof)
        && vote(txn).filter(entry -> entry.command() instanceof Command.Fence).isPresent();
  }

  /// Whether its log ends within a leaderless period.
  boolean isLeaderless() {
    Optional<LeaderlessState> state = Optional.empty();
    for (LogEntry entry : entries) {
      state = LeaderlessState.after(state, entry);
    }
    return state.isPresent();
  }

  /// Returns the applied entries.
  List<LogEntry> chosen() {
    return entries.subList(0, (int) applied);
  }

  /// Returns the electorate recorded in the log's latest `Barrier` entry, with which a leader
  /// begins its ballot.
  Electorate electorate() {
    return entries.reversed().stream()
        .map(LogEntry::command)
        .filter(Command.Barrier.class::isInstance)
        .map(barrier -> ((Command.Barrier) barrier).electorate())
        .findFirst()
        .orElse(Electorate.EMPTY);
  }

  /// Returns the shard's vote on a transaction; for a program, on the last batch that contains it.
  Optional<LogEntry> vote(TxnId txn) {
    return vote(entries, txn);
  }

  static Optional<LogEntry> vote(List<LogEntry> entries, TxnId txn) {
    return entries.reversed().stream()
        .flatMap(entry -> entry.unbatched().reversed().stream())
        .filter(
            entry ->
                switch (entry.command()) {
                  case Command.Yes yes -> isPartOf(yes.part(), txn);
                  case Command.Fence fence -> fence.txn().equals(txn);
                  default -> false;
                })
        .findFirst();
  }

  /// Whether a part belongs to the transaction, or is a batch that contains it as a program.
  private static boolean isPartOf(TxnPart part, TxnId txn) {
    return part.txn().equals(txn)
        || part.programs().stream().anyMatch(program -> program.txn().equals(txn));
  }

  /// How many entries are votes on a transaction.
  long votes(TxnId txn) {
    return entries.stream()
        .flatMap(entry -> entry.unbatched().stream())
        .filter(entry -> voted(entry.command()).filter(txn::equals).isPresent())
        .count();
  }

  /// Returns the commit timestamp if the entries commit the transaction.
  static Optional<Timestamp> committed(List<LogEntry> entries, TxnId txn) {
    // A batch is decided under its own id, not those of its programs.
    TxnId name = vote(entries, txn).flatMap(entry -> voted(entry.command())).orElse(txn);
    return entries.stream()
        .map(entry -> SafetyOracle.commit(entry, name))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /// The transaction that a command votes on.
  static Optional<TxnId> voted(Command command) {
    return command instanceof Command.Vote vote ? Optional.of(vote.txn()) : Optional.empty();
  }
}
