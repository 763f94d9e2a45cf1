package meridian.explore;

import java.util.List;
import java.util.Optional;
import meridian.log.Ballot;
import meridian.log.Command;
import meridian.log.Electorate;
import meridian.log.LeaderlessState;
import meridian.log.LogEntry;
import meridian.log.Tentative;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;

/// What a replica holds of a shard.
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
  /// What follows from the entries that it has applied.
  ///
  /// @param sums the values of [Change#KEYS], in their order; 0 for a key without one
  /// @param undecided how many transactions are prepared
  /// @param map if the log has one
  /// @param configuration the number of the newest that it knows, which has the `members`
  record Applied(
      List<Long> sums,
      int undecided,
      Optional<ShardMap> map,
      int configuration,
      List<NodeId> members) {
    long sum(Key key) {
      return sums.get(Change.KEYS.indexOf(key));
    }
  }

  ReplicaView {
    entries = List.copyOf(entries);
    tentatives = List.copyOf(tentatives);
  }

  /// Whether it stands behind a vote that was proven in a ballot: it has the vote in its log, of
  /// that ballot or a later one, or holds it tentatively.
  boolean backs(TxnId txn, Ballot proof) {
    boolean tentatively =
        tentatives.stream()
            .anyMatch(vote -> isPartOf(vote.part(), txn) && !vote.tag().isBelow(proof));
    return tentatively || (!logBallot.isBelow(proof) && vote(txn).isPresent());
  }

  /// The same of a refusal, which nobody holds tentatively.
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

  /// What it has applied.
  List<LogEntry> chosen() {
    return entries.subList(0, (int) applied);
  }

  /// The electorate of the ballot.
  Electorate electorate() {
    return entries.reversed().stream()
        .map(LogEntry::command)
        .filter(Command.Barrier.class::isInstance)
        .map(barrier -> ((Command.Barrier) barrier).electorate())
        .findFirst()
        .orElse(Electorate.EMPTY);
  }

  /// The entry that is the shard's vote on a transaction, or on the last batch with a program.
  Optional<LogEntry> vote(TxnId txn) {
    return vote(entries, txn);
  }

  static Optional<LogEntry> vote(List<LogEntry> entries, TxnId txn) {
    return entries.reversed().stream()
        .filter(
            entry ->
                switch (entry.command()) {
                  case Command.Yes yes -> isPartOf(yes.part(), txn);
                  case Command.Fence fence -> fence.txn().equals(txn);
                  default -> false;
                })
        .findFirst();
  }

  /// Whether a part is of a transaction, or has it as a program.
  private static boolean isPartOf(TxnPart part, TxnId txn) {
    return part.txn().equals(txn)
        || part.programs().stream().anyMatch(program -> program.txn().equals(txn));
  }

  /// How many entries are votes on a transaction.
  long votes(TxnId txn) {
    return entries.stream()
        .filter(entry -> voted(entry.command()).filter(txn::equals).isPresent())
        .count();
  }

  /// When entries have a transaction committed, if they do.
  static Optional<Timestamp> committed(List<LogEntry> entries, TxnId txn) {
    // A batch is decided by its own name.
    TxnId name = vote(entries, txn).flatMap(entry -> voted(entry.command())).orElse(txn);
    return entries.stream()
        .map(entry -> Oracle.commit(entry, name))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /// The transaction that a command votes on.
  static Optional<TxnId> voted(Command command) {
    return command instanceof Command.Vote vote ? Optional.of(vote.txn()) : Optional.empty();
  }
}
