package meridian.participant.vote;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.entry.Ballot;
import meridian.entry.LeaderlessVote;
import meridian.entry.Tentative;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.storage.LogWrite;
import meridian.storage.ShardMetadata;
import meridian.validation.LockTable;

/// The durable leaderless votes of one replica. They outlast restarts, ballots and state transfers.
public final class LeaderlessVotes {
  private static final long PREDECESSOR_BYTES = 96;

  private final ShardId shard;
  private final NavigableMap<TxnId, LeaderlessVote> votes = new TreeMap<>();
  private final LockTable locks = new LockTable();
  private long predecessors;

  LeaderlessVotes(ShardId shard, List<Tentative> recovered) {
    this.shard = shard;
    for (Tentative stored : recovered) {
      stored.proposal().ifPresent(proposal -> hold(new LeaderlessVote(stored.part(), proposal)));
    }
  }

  private void hold(LeaderlessVote vote) {
    votes.put(vote.txn(), vote);
    locks.add(vote.part());
    predecessors += vote.proposal().predecessors().size();
  }

  public Optional<LeaderlessVote> of(TxnId txn) {
    return Optional.ofNullable(votes.get(txn));
  }

  public Optional<LeaderlessVote> held(LeaderlessVote.Subject subject) {
    return of(subject.txn()).filter(vote -> vote.subject().equals(subject));
  }

  public Stream<LeaderlessVote> stream() {
    return votes.values().stream();
  }

  public int size() {
    return votes.size();
  }

  public Set<TxnId> conflicts(TxnPart part) {
    return locks.conflicts(part).keySet();
  }

  /// Returns whether one more vote stays within the count and size limits, which ensure that a
  /// report of all votes fits in one message.
  public boolean hasRoomFor(TxnPart part) {
    return votes.size() < TentativeVotes.COUNT_MAX
        && locks.bytes() + predecessors * PREDECESSOR_BYTES + ShardMetadata.sizeBytes(part)
            <= TentativeVotes.BYTES_MAX;
  }

  /// Stores a vote, and atomically replaces an earlier one of its transaction.
  public void put(LeaderlessVote vote, Effects out) {
    drop(vote.txn(), out);
    hold(vote);
    out.write(
        new LogWrite.Vote(
            shard, new Tentative(Ballot.ZERO, vote.part(), Optional.of(vote.proposal()))));
  }

  public void drop(TxnId txn, Effects out) {
    LeaderlessVote dropped = votes.remove(txn);
    if (dropped != null) {
      predecessors -= dropped.proposal().predecessors().size();
      locks.remove(txn);
      out.write(new LogWrite.VoteDropped(shard, txn));
    }
  }
}
