package meridian.participant.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.participant.vote.UnloggedVoteValidator;
import meridian.paxos.PaxosMessage;
import meridian.state.ReadTimestampFloors;
import meridian.state.ShardState;
import meridian.validation.LogTail;

/// Recovers, for a new leader, the transactions that a fast quorum may have chosen but that its
/// initial log lacks. Otherwise a fast-path commit would be lost (rule B2).
///
/// Every fast quorum of ballot β includes β's leader. If that leader has promised the new ballot,
/// its log is the longest of β and has the transaction. If not, enough electors have promised and
/// still hold their votes.
///
/// The new leader cannot determine which of these transactions were chosen, and need not: preparing
/// an unchosen one is harmless as long as it is valid against the log. So the leader adopts each
/// one that passes validation, which a chosen transaction always does. No earlier entry can block
/// it: the old leader voted only when all earlier conflicting entries were decided and chosen, so
/// this log has their decisions. No later entry can block it: a conflicting one follows the
/// transaction's decision, so a log with that entry already has the transaction (rule P1).
public final class FastPathRecovery {
  private final ShardState shardState;
  private final LogTail tail;

  /// The per-range read timestamps of the commits in the unapplied part of the log. Later writes
  /// must exceed them.
  private final ReadTimestampFloors floors = new ReadTimestampFloors();

  /// The ballot of the log's last barrier, which is a leader's first entry.
  private Ballot barrier;

  private Electorate electorate;

  /// Prepares recovery against a new leader's initial log.
  ///
  /// @param suffix the entries of the log that this replica has not applied
  public FastPathRecovery(ShardState shardState, List<LogEntry> suffix) {
    this.shardState = shardState;
    this.tail = new LogTail(shardState);
    this.barrier = shardState.barrier();
    this.electorate = shardState.electorate();
    suffix.forEach(entry -> entry.unbatched().forEach(this::append));
  }

  private void append(LogEntry entry) {
    Optional<TxnPart> decided = tail.appended(entry);
    switch (entry.command()) {
      case Command.Barrier b -> {
        barrier = b.ballot();
        electorate = b.electorate();
      }
      case Command.OnePhase o -> raise(o.part(), o.ts());
      case Command.Decide d -> {
        if (d.decision() instanceof Decision.Commit commit) {
          decided.ifPresent(part -> raise(part, commit.ts()));
        }
      }
      case Command.CommitBatch batch -> throw batch.unexpected();
      case Command.Prepare p -> {}
      case Command.Fence f -> {}
      case Command.ClosedTimestamp t -> {}
      case Command.Collect c -> {}
      case Command.Configure c -> {}
      case Command.Remap r -> {}
      case Command.Import i -> {}
      case Command.OfLedger _, Command.OfLeaderless _ -> {}
      case Command.Sweep _, Command.ByReference _, Command.OfStage _ -> {}
    }
  }

  private void raise(TxnPart part, Timestamp ts) {
    part.reads().forEach(read -> floors.raise(read.range(), ts));
    part.deletedRanges().forEach(range -> floors.raise(range, ts));
    part.staged().ifPresent(stage -> floors.raise(stage.keys(), ts));
  }

  /// Returns the transactions to prepare, each at exactly the timestamp of its votes.
  ///
  /// @param promises the promises of a majority, whose best log was given to the constructor
  /// @throws meridian.storage.CorruptRecord if a version that validation reads is damaged
  public List<Command.Prepare> of(
      Ballot logBallot, SortedMap<NodeId, PaxosMessage.Promise> promises, int replicas) {
    if (logBallot.equals(Ballot.ZERO)) {
      return List.of();
    }
    Invariant.check(
        barrier.equals(logBallot), "the log of %s has the barrier of %s", logBallot, barrier);
    long replied = promises.keySet().stream().filter(electorate::contains).count();
    int enough = electorate.adoptionThreshold((int) replied, replicas);
    List<Command.Prepare> adopted = new ArrayList<>();
    for (Map.Entry<Subject, Integer> held : held(logBallot, promises).entrySet()) {
      TxnPart part = held.getKey().part();
      if (held.getValue() >= enough && mayHaveBeenChosen(part)) {
        Command.Prepare prepare = new Command.Prepare(part, part.ts());
        // Appended only so that the remaining parts are checked against it. The replica assigns the
        // real slot.
        tail.appended(new LogEntry(Long.MAX_VALUE, logBallot, prepare));
        adopted.add(prepare);
      }
    }
    return adopted;
  }

  /// The key by which equal votes are counted: transaction id, content hash and timestamp.
  private record Subject(TxnPart part) implements Comparable<Subject> {
    @Override
    public int compareTo(Subject other) {
      int byTxn = part.txn().compareTo(other.part.txn());
      int byHash = byTxn != 0 ? byTxn : Long.compare(part.hash(), other.part.hash());
      return byHash != 0 ? byHash : part.ts().compareTo(other.part.ts());
    }
  }

  /// Counts the electors that hold a vote for each subject.
  private NavigableMap<Subject, Integer> held(
      Ballot logBallot, SortedMap<NodeId, PaxosMessage.Promise> promises) {
    NavigableMap<Subject, Integer> held = new TreeMap<>();
    promises.forEach(
        (node, promise) -> {
          if (electorate.contains(node)) {
            for (Tentative vote : promise.tentatives()) {
              if (vote.tag().equals(logBallot)) {
                held.merge(new Subject(vote.part()), 1, Integer::sum);
              }
            }
          }
        });
    return held;
  }

  /// Returns a validator of votes against the log that was given to the constructor.
  public UnloggedVoteValidator validator() {
    return new UnloggedVoteValidator(shardState, tail, floors);
  }

  private boolean mayHaveBeenChosen(TxnPart part) {
    // Adopt nothing if the log ends in a leaderless period. The fast path is off during a period,
    // and the log already has every transaction that it chose before the period (rule O16).
    return tail.leaderless().isEmpty() && validator().allows(part);
  }
}
