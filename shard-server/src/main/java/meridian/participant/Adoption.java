package meridian.participant;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.log.Ballot;
import meridian.log.Command;
import meridian.log.Decision;
import meridian.log.Electorate;
import meridian.log.LogEntry;
import meridian.log.Tentative;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.paxos.PaxosMessage;
import meridian.state.Floors;
import meridian.state.ShardState;
import meridian.validation.Tail;

/// What a new leader finds beyond the log that it starts from: transactions that may have been
/// chosen by a fast quorum and are in no log that it was shown (rule B2).
///
/// A quorum of ballot β had β's leader in it. If that leader is among those who promised, its log
/// is the longest of β and has the transaction. If not, enough of the other members promised with
/// their votes still in hand. Which of such transactions was chosen cannot be told, and need not
/// be: to prepare one that was not does no harm, as long as it could have been. So each is
/// validated against the log alone. For one that was chosen this succeeds: the old leader voted
/// only when everything in its way was chosen and complete, hence in this log; and whatever came to
/// stand in its way later did so after its decision, which is in this log with everything before it
/// (P1).
final class Adoption {
  private final ShardState shardState;
  private final Tail tail;

  /// What readers who committed in the part of the log that is not applied have seen.
  private final Floors floors = new Floors();

  /// The last barrier of the log.
  private Ballot barrier;

  private Electorate electorate;

  /// @param suffix the log from the first slot on that is not applied here
  Adoption(ShardState shardState, List<LogEntry> suffix) {
    this.shardState = shardState;
    this.tail = new Tail(shardState);
    this.barrier = shardState.barrier();
    this.electorate = shardState.electorate();
    suffix.forEach(this::append);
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
      case Command.Prepare p -> {}
      case Command.Fence f -> {}
      case Command.ClosedTimestamp t -> {}
      case Command.Collect c -> {}
      case Command.Configure c -> {}
      case Command.Remap r -> {}
      case Command.Import i -> {}
      case Command.OfLedger _, Command.OfLeaderless _ -> {}
      case Command.Sweep s -> {}
    }
  }

  private void raise(TxnPart part, Timestamp ts) {
    part.reads().forEach(read -> floors.raise(read.range(), ts));
    part.deletedRanges().forEach(range -> floors.raise(range, ts));
  }

  /// What to prepare, each at the very timestamp that it was voted on with.
  ///
  /// @param promises of a majority, of which the best log is the one given
  /// @throws meridian.storage.CorruptRecord if a version that tells is stored damaged here
  List<Command.Prepare> of(
      Ballot logBallot, SortedMap<NodeId, PaxosMessage.Promise> promises, int replicas) {
    if (logBallot.equals(Ballot.ZERO)) {
      return List.of();
    }
    Invariant.check(
        barrier.equals(logBallot), "the log of %s has the barrier of %s", logBallot, barrier);
    long replied = promises.keySet().stream().filter(electorate::contains).count();
    int enough = electorate.suspicion((int) replied, replicas);
    List<Command.Prepare> adopted = new ArrayList<>();
    for (Map.Entry<Subject, Integer> held : held(logBallot, promises).entrySet()) {
      TxnPart part = held.getKey().part();
      if (held.getValue() >= enough && mayHaveBeenChosen(part)) {
        Command.Prepare prepare = new Command.Prepare(part, part.ts());
        // Only so that what comes after it is held to it; the slot is the replica's to give.
        tail.appended(new LogEntry(Long.MAX_VALUE, logBallot, prepare));
        adopted.add(prepare);
      }
    }
    return adopted;
  }

  /// One thing that members may have voted for alike: a transaction of one content at one time.
  private record Subject(TxnPart part) implements Comparable<Subject> {
    @Override
    public int compareTo(Subject other) {
      int byTxn = part.txn().compareTo(other.part.txn());
      int byHash = byTxn != 0 ? byTxn : Long.compare(part.hash(), other.part.hash());
      return byHash != 0 ? byHash : part.ts().compareTo(other.part.ts());
    }
  }

  /// How many members hold a vote for each.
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

  private boolean mayHaveBeenChosen(TxnPart part) {
    // No vote of a leaderless period is fast, and the log has those from before (rule O16).
    return tail.leaderless().isEmpty() && new LogCheck(shardState, tail, floors).allows(part);
  }
}
