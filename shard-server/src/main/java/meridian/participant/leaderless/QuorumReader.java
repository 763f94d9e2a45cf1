package meridian.participant.leaderless;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.entry.Period;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.participant.group.Settings;
import meridian.participant.vote.LeaderlessClaimMatcher;
import meridian.participant.vote.LeaderlessVotes;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;
import meridian.txn.Reading;
import meridian.validation.LatestReadResult;
import meridian.validation.PageBuilder;
import meridian.validation.ScanBudget;

/// Serves leaderless strict reads at one replica. It answers once it has applied the outcome of
/// every writer of the key that it knew when the read arrived, so that a majority misses no commit
/// (rule O12). It need not wait for a writer that it knows to have committed (rule O20).
final class QuorumReader {
  private static final long WAIT_MICROS_MAX = 2_000_000;

  /// The largest value that a quorum read returns. Larger values are read at the leader, since in a
  /// quorum read every replica sends its copy.
  private static final int VALUE_BYTES_MAX = 64 * 1024;

  private record Waiting(
      LeaderlessMessage.QuorumRead read,
      NodeId from,
      Period period,
      Set<TxnId> writers,
      long dueMicros) {}

  private final Settings settings;
  private final Group group;
  private final ShardState shardState;
  private final LeaderlessVotes votes;
  private final LeaderlessLogIndex log;
  private final KnownCommits commits;
  private final List<Waiting> waiting = new ArrayList<>();

  QuorumReader(
      Settings settings,
      Group group,
      ShardState shardState,
      LeaderlessVotes votes,
      LeaderlessLogIndex log,
      KnownCommits commits) {
    this.settings = settings;
    this.group = group;
    this.shardState = shardState;
    this.votes = votes;
    this.log = log;
    this.commits = commits;
  }

  void on(LeaderlessMessage.QuorumRead m, NodeId from, ShardMap.Shard owned, Now now, Effects out) {
    Optional<Period> period = log.activePeriod();
    KeyRange key = KeyRange.point(m.key());
    if (period.isEmpty()
        || m.generation() != owned.generation()
        || !owned.owns(key)
        || waiting.size() >= settings.waitersMax()) {
      refuse(m, from, out);
      return;
    }
    TxnPart reader = LeaderlessClaimMatcher.locksOf(0, List.of(key), List.of());
    Set<TxnId> writers = new TreeSet<>(log.unsettled().conflicts(reader).keySet());
    writers.addAll(votes.conflicts(reader));
    var read = new Waiting(m, from, period.get(), writers, now.monotonicMicros() + WAIT_MICROS_MAX);
    if (!answer(read, now, out)) {
      waiting.add(read);
    }
  }

  void serveWaiting(Now now, Effects out) {
    if (!waiting.isEmpty()) {
      waiting.removeIf(read -> answer(read, now, out));
    }
  }

  /// Answers or refuses a waiting read if possible, and returns whether it did either.
  private boolean answer(Waiting read, Now now, Effects out) {
    if (now.monotonicMicros() > read.dueMicros()
        || log.activePeriod().filter(read.period()::equals).isEmpty()) {
      refuse(read.read(), read.from(), out);
      return true;
    }
    read.writers().removeIf(txn -> votes.of(txn).isEmpty() && !log.unsettled().contains(txn));
    read.writers().removeIf(commits::contains);
    if (!read.writers().isEmpty()) {
      return false;
    }
    int members = group.configuration().members().size();
    LeaderlessMessage.QuorumRead m = read.read();
    Optional<Version> unlogged = commits.newest(m.key());
    unlogged
        .map(version -> replyWith(version, m.key(), m.generation(), m.id(), true))
        .or(() -> reply(m))
        .filter(reply -> !isLarge(reply))
        .ifPresentOrElse(
            reply ->
                out.send(
                    read.from(),
                    new LeaderlessMessage.QuorumReadReply(
                        read.period(), members, reply, unlogged.isPresent())),
            () -> refuse(read.read(), read.from(), out));
    return true;
  }

  private Optional<CoordinatorMessage.ReadReply> reply(LeaderlessMessage.QuorumRead m) {
    var range = new Reading.Range(KeyRange.point(m.key()), 0, false);
    var request =
        new ParticipantMessage.ReadRequest(
            m.shard(), m.generation(), m.id(), List.of(range), Reading.Mode.STRICT);
    LatestReadResult found;
    try {
      found =
          LatestReadResult.read(
              shardState,
              request,
              settings.budgets(),
              RebuiltShardReadGuard.marked(shardState.slot(), shardState.barrier()));
    } catch (CorruptRecord damaged) {
      return Optional.empty(); // Other replicas answer until the record is repaired.
    }
    return Optional.of(
        new CoordinatorMessage.ReadReply(
            m.shard(), m.id(), found.pages(), true, Ballot.ZERO, found.deletion()));
  }

  private static boolean isLarge(CoordinatorMessage.ReadReply reply) {
    return Loops.any(reply.pages().getFirst().rows(), row -> row.value().size() > VALUE_BYTES_MAX);
  }

  /// Answers a transaction's read of one key at its nearest replica, if a recent leaderless commit
  /// has put a value there. A read of the applied state could fail validation.
  Optional<CoordinatorMessage.ReadReply> readUnlogged(ParticipantMessage.ReadRequest m) {
    if (commits.isEmpty()
        || m.mode() != Reading.Mode.NEAREST
        || m.isSnapshot()
        || m.ranges().size() != 1
        || !m.ranges().getFirst().keys().isPoint()
        || m.generation() != group.shard().generation()
        || log.activePeriod().isEmpty()) {
      return Optional.empty();
    }
    Key key = m.ranges().getFirst().keys().start();
    return commits
        .newest(key)
        .or(() -> commits.recentlyApplied(key))
        .filter(version -> version.value().isPresent())
        .map(version -> replyWith(version, key, m.generation(), m.id(), false));
  }

  private CoordinatorMessage.ReadReply replyWith(
      Version version, Key key, int generation, long id, boolean isStrict) {
    var page = new PageBuilder(Reading.Range.point(key), new ScanBudget(settings.budgets()));
    page.visit(key, version);
    long slot = RebuiltShardReadGuard.marked(version.slot(), shardState.barrier());
    return new CoordinatorMessage.ReadReply(
        shardState.shard(),
        id,
        List.of(page.page(shardState.shard(), generation, slot)),
        isStrict,
        Ballot.ZERO,
        page.newestDeletion());
  }

  private void refuse(LeaderlessMessage.QuorumRead m, NodeId to, Effects out) {
    out.send(
        to,
        new LeaderlessMessage.QuorumReadRefused(m.shard(), m.id(), log.activePeriod().isPresent()));
  }
}
