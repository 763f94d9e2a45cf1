package meridian.federation.proxy;

import java.util.List;
import java.util.random.RandomGenerator;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.entry.LogEntry;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.replica.FederatedReplica;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.shard.ShardLayout;
import meridian.storage.CorruptRecord;

/// Serves the vote and read requests of an organization's coordinators from its own replica of a
/// shard.
public final class RequestProxy {
  /// The generation of every shard. It is constant, since a federation's shards never split or
  /// merge.
  static final int GENERATION = 1;

  private static final long REVIEW_MICROS = 100_000;

  private final FederatedReplica replica;

  /// A constant ballot: coordinators see this replica as the leader in every view.
  private final Ballot ballot;

  private final VoteProxy votes;
  private final ReadHeightQuorum quorum;
  private final ReadHeightResponder heights;
  private final ReadOnlyTxnSubmitter readVotes;
  private final ResultSweeper results;
  private ReadProxy reads;
  private long reviewedMicros;

  public RequestProxy(FederatedReplica replica, int member, NodeId self, RandomGenerator random) {
    this.replica = replica;
    this.ballot = new Ballot(1, self);
    this.votes = new VoteProxy(replica, member, ballot, this::reads);
    long incarnation = random.nextLong(Long.MAX_VALUE / 2);
    this.quorum = new ReadHeightQuorum(incarnation);
    this.readVotes = new ReadOnlyTxnSubmitter(replica, member, incarnation);
    this.results = new ResultSweeper(replica, member, self, incarnation + 1);
    this.heights = new ReadHeightResponder(replica);
    this.reads = new ReadProxy(replica, quorum, readVotes);
  }

  /// Returns the shard layout for a member's coordinators, in which each shard's only replica is
  /// that member's own.
  public static ShardLayout layout(Configuration configuration, Member member) {
    List<ShardMap.Shard> shards =
        configuration.shards().stream()
            .skip(1)
            .map(
                shard ->
                    new ShardMap.Shard(
                        shard,
                        configuration.range(shard),
                        GENERATION,
                        List.of(member.serverOf(shard).id())))
            .toList();
    return new ShardLayout(
        new ShardMap(1, shards), List.of(member.serverOf(ShardId.DIRECTORY).id()));
  }

  /// Sets the organization's former member numbers, so that its earlier commits are neither
  /// repeated nor reported as aborted (rule U5).
  public void setFormerNumbers(List<Integer> numbers) {
    votes.setFormerIds(new FormerTxnIds(numbers));
  }

  /// Handles a message of a trusted coordinator, which repeats it while the replica is unavailable.
  public void on(ParticipantMessage message, NodeId from, Now now, Effects out) {
    if (!replica.isAvailable()) {
      return;
    }
    try {
      switch (message) {
        case ParticipantMessage.PrepareTxn prepare -> votes.prepare(prepare.part(), from, now, out);
        case ParticipantMessage.QueryOrFence query -> votes.resolve(query, from, now, out);
        case ParticipantMessage.Decided decided -> votes.acknowledge(decided.txn(), from, now, out);
        case ParticipantMessage.ReadRequest read -> reads().on(read, from, now, out);
        case ParticipantMessage.WhoLeads probe ->
            out.send(from, new CoordinatorMessage.PromisedTo(probe.shard(), probe.id(), ballot));
        default -> {} // The other messages concern leader placement and migrations.
      }
    } catch (CorruptRecord damaged) {
      replica.damaged(damaged);
    }
  }

  /// Handles a message of another replica, which may be Byzantine.
  public void on(HeightMessage message, NodeId from, Effects out) {
    if (replica.isAvailable() && replica.agreement().committee().contains(from)) {
      switch (message) {
        case HeightMessage.Query query -> heights.on(query, from, out);
        case HeightMessage.Reply reply -> quorum.on(reply, from);
      }
    }
  }

  /// Drops the heights that a peer reported under a key that is now retired.
  public void forget(NodeId peer) {
    quorum.forget(peer);
  }

  /// Answers the requests that were waiting for an entry. Call it right after the entry is applied.
  public void applied(LogEntry entry, Effects out) {
    try {
      reads.applied(entry, out);
      votes.applied(entry, out);
      results.applied(entry);
    } catch (CorruptRecord damaged) {
      replica.damaged(damaged);
    }
  }

  public void endTurn(Now now, Effects out) {
    if (now.monotonicMicros() - reviewedMicros >= REVIEW_MICROS) {
      reviewedMicros = now.monotonicMicros();
      votes.expire(now);
      reads.changed();
      if (replica.isAvailable()) {
        results.step(now);
      }
    }
    if (replica.isAvailable()) {
      replica
          .fastPath()
          .takeLearned()
          .forEach(fast -> votes.learned(fast.part(), fast.vote(), out));
      heights.endTurn(out);
      reads().endTurn(now, out);
    }
  }

  /// Returns the read proxy, replacing it after a state transfer. Coordinators retry the reads that
  /// this drops.
  private ReadProxy reads() {
    if (reads.isObsolete()) {
      reads = new ReadProxy(replica, quorum, readVotes);
    }
    return reads;
  }
}
