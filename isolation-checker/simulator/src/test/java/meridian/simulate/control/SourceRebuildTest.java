package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static meridian.simulate.control.StalledChangeTest.join;
import static meridian.simulate.control.StalledChangeTest.move;
import static meridian.simulate.control.StalledChangeTest.replicas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.client.Batch;
import meridian.client.UnknownOutcomeException;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.directory.ClusterMap.State;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a shard that loses its majority while it hands off keys, and whose leader survives (rules
/// N11, N21, N22).
@Tag("slow")
class SourceRebuildTest {
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final ShardId NEW = new ShardId(3);
  private static final Key OF_S1 = Key.utf8("c-counter");
  private static final Key OF_NEW = Key.utf8("t-counter");
  private static final Value ONE = Value.number(1);

  /// The lost members have committed the transaction, and have copied its write.
  @Test
  void aCancellationRepeatsNoWriteOfAnUnchosenMigration() {
    play(
        S2,
        run -> {
          var hasProposed = new AtomicBoolean();
          run.drop(
              (from, to, m) -> {
                hasProposed.compareAndSet(false, proposesMigration(m));
                return hasProposed.get()
                    && (run.crossesPartition(from, to, m)
                        || run.isLostOutcome(from, to, m)
                        || m instanceof ParticipantMessage.TargetReply);
              });
          run.split();
          run.operator.await("the migration", hasProposed::get);
          run.awaitLostLeader();
          var result = run.client.start(db -> db.add(OF_NEW, 1));
          run.operator.pause(SECONDS / 2);
          run.drop(
              (from, to, m) ->
                  run.crossesPartition(from, to, m)
                      || run.isLostOutcome(from, to, m)
                      || (m instanceof CoordinatorMessage.MapReply && run.lost.contains(from))
                      || m instanceof ParticipantMessage.KeysMigrated);
          run.operator.await("the copy", () -> run.survivorHas(NEW, OF_NEW));
          run.loseMajority();
          run.rebuild(S2);
          run.operator.retryUntilDone(
              "a cancellation", server -> server.admin().cancelSplit(false));
          run.operator.pause(SECONDS);
          run.rebuild(NEW);
          run.await(result);
          assertEquals(Optional.of(ONE), run.get(OF_NEW));
          assertInstanceOf(UnknownOutcomeException.class, result.exceptionNow());
        });
  }

  /// The rebuilt source must resume although the target's disk is full, since an operator could not
  /// even cancel this merge.
  @Test
  void aTargetWithAFullDiskEndsTheDoubt() {
    play(
        S1,
        run -> {
          NodeId target = join(run.operator, 1).getFirst();
          move(run.operator, S2, List.of(target));
          run.client.call(run.operator, db -> db.add(OF_S1, 1));
          // A merge into a shard that is known to be full would be refused.
          run.drop((from, to, m) -> m instanceof ParticipantMessage.CopyKeys);
          run.merge();
          run.cluster.setFull(target, true);
          run.operator.pause(SECONDS);
          run.drop((from, to, m) -> false);
          run.operator.pause(2 * SECONDS);
          assertTrue(run.operator.map().cuts().isChanging());
          run.loseMajority();
          run.rebuild(S1);
          assertEquals(Optional.of(ONE), run.get(OF_S1));
          run.awaitEndOfPlan();
          run.cluster.setFull(target, false);
        });
  }

  /// Only the lost members and the coordinator know of the migration, so the rebuild withdraws it.
  @Test
  void aTargetAbortsNothingForAMigrationThatItLacks() {
    play(
        S1,
        run -> {
          run.drop((from, to, m) -> run.crossesPartition(from, to, m) || run.isVoteForLost(to, m));
          var result = run.client.start(db -> db.add(OF_S1, 1));
          run.awaitLostLeader();
          run.drop(
              (from, to, m) ->
                  run.crossesPartition(from, to, m)
                      || (run.isVoteForLost(to, m) && !run.hasLostLeaderCeded())
                      || m instanceof ParticipantMessage.KeysMigrated);
          run.merge();
          run.operator.await("the migration", run::hasLostLeaderCeded);
          run.operator.pause(SECONDS);
          run.loseMajority();
          run.rebuild(S1);
          run.await(result);
          assertEquals(Optional.of(ONE), run.get(OF_S1));
        });
  }

  /// One node still routes by the lost merge when it is asked about another node's transaction.
  @Test
  void aTargetAbortsNothingForAWithdrawnMerge() {
    play(
        S1,
        run -> {
          NodeId misled = join(run.operator, 1).getFirst();
          var asker = new ScriptedClient(run.cluster, misled);
          run.drop(
              (from, to, m) ->
                  run.crossesPartition(from, to, m)
                      || m instanceof ParticipantMessage.KeysMigrated);
          run.awaitLostLeader();
          run.merge();
          run.operator.await("the migration", run::hasLostLeaderCeded);
          var _ = asker.start(db -> db.add(Key.utf8("c-other"), 1));
          run.operator.pause(3 * SECONDS);
          run.cluster.messageFaults().begin();
          run.cluster.messageFaults().withholdMaps(misled, 17 * SECONDS);
          run.loseMajority();
          var committed = new AtomicReference<TxnId>();
          run.drop(
              (from, to, m) -> {
                if (m instanceof ClientMessage.Commit commit && to.equals(run.via)) {
                  committed.set(commit.txn());
                }
                return false;
              });
          run.rebuild(S1);
          run.operator.pause(12 * SECONDS);
          run.client.call(run.operator, db -> db.transaction(tx -> tx.add(OF_S1, 1)));
          var token = new Outcome.Token(committed.get(), List.of(S1), OF_S1);
          assertInstanceOf(
              Outcome.Committed.class, asker.call(run.operator, db -> db.outcome(token)));
          run.cluster.messageFaults().end();
        });
  }

  /// A client resends its program to a node that routes by the lost merge, and gets a token that
  /// names the target. The plan cannot be withdrawn, so other maps have no migration until the copy
  /// ends again.
  @Test
  void aTokenOfALostMergeAbortsNothingWhileItsPlanStands() {
    play(
        S1,
        run -> {
          NodeId misled = join(run.operator, 1).getFirst();
          run.client.call(run.operator, db -> db.add(OF_S1, 1));
          run.drop(
              (from, to, m) ->
                  run.crossesPartition(from, to, m)
                      || m instanceof ParticipantMessage.KeysMigrated);
          run.awaitLostLeader();
          run.operator.ask(
              run.via,
              server ->
                  server.local().change(map -> server.admin().splitPlanner(map).merge(S1, S2)));
          run.operator.await("the migration", run::hasLostLeaderCeded);
          var _ =
              new ScriptedClient(run.cluster, misled).start(db -> db.add(Key.utf8("c-other"), 1));
          run.operator.pause(3 * SECONDS);
          run.loseMajority();
          var token = new AtomicReference<Outcome.Token>();
          run.drop(
              (from, to, m) -> {
                if (m instanceof ClientMessage.Execute && to.equals(run.via)) {
                  run.cluster
                      .world()
                      .machine(misled)
                      .arrive(new Input.Deliver(from, Timestamp.ZERO, m));
                } else if (m instanceof ClientMessage.Ended ended
                    && ended.outcome() instanceof Outcome.Unknown(Outcome.Token told)
                    && told.anchor().equals(OF_S1)) {
                  token.set(told);
                }
                return m instanceof ParticipantMessage.CopyKeys copy
                    && !copy.piece().rows().isEmpty();
              });
          run.rebuild(S1);
          run.operator.pause(3 * SECONDS);
          run.client.call(run.operator, db -> db.withTimeout(Duration.ofSeconds(3)).add(OF_S1, 1));
          run.operator.await("the token", () -> token.get() != null);
          assertEquals(List.of(S2), token.get().participants());
          var asker = new ScriptedClient(run.cluster, run.survivor);
          assertInstanceOf(
              Outcome.Committed.class, asker.call(run.operator, db -> db.outcome(token.get())));
          run.drop((from, to, m) -> false);
        });
  }

  /// The survivor's node knows of the migration, so its map no longer has the plan.
  @Test
  void aTargetThatHasLostItsPlanEndsTheDoubt() {
    play(
        S2,
        run -> {
          run.cluster.machine(run.survivor).setWithheld(Optional.of(NEW));
          run.drop((from, to, m) -> m instanceof ParticipantMessage.KeysMigrated);
          run.split();
          run.operator.await("the migration", run::hasLostLeaderCeded);
          run.loseMajority();
          run.cluster.machine(run.survivor).setWithheld(Optional.empty());
          List.of(S2, NEW).forEach(run::rebuild);
          run.awaitEndOfPlan();
        });
  }

  /// The target is rebuilt first, and is asked as soon as its node has read the rebuild.
  @Test
  void aTargetThatHasLostItsPlanAbortsNothing() {
    play(
        S2,
        run -> {
          run.cluster.machine(run.survivor).setWithheld(Optional.of(NEW));
          run.drop((from, to, m) -> run.crossesPartition(from, to, m) || run.isVoteForLost(to, m));
          var result =
              run.client.start(db -> db.withTimeout(Duration.ofSeconds(40)).add(OF_NEW, 1));
          run.awaitLostLeader();
          run.drop(
              (from, to, m) ->
                  run.crossesPartition(from, to, m)
                      || (run.isVoteForLost(to, m) && !run.hasLostLeaderCeded())
                      || m instanceof ParticipantMessage.KeysMigrated);
          run.split();
          run.operator.await("the migration", run::hasLostLeaderCeded);
          run.operator.pause(SECONDS);
          run.loseMajority();
          run.cluster.machine(run.survivor).setWithheld(Optional.empty());
          run.repeatQueries();
          run.rebuild(NEW);
          run.operator.pause(2 * SECONDS);
          run.drop((from, to, m) -> false);
          run.rebuild(S2);
          run.await(result);
          assertEquals(Optional.of(ONE), run.get(OF_NEW));
        });
  }

  /// The other shard is still undecided, and must commit its half.
  @Test
  void aVoteOnCededKeysCompletesWhatTheLostMembersHaveCommitted() {
    play(S2, run -> assertEquals(Optional.of(ONE), commitAcrossALostMigration(run, true)));
  }

  /// Demonstrates a limitation that `docs/operate/rebuild.md` documents. The survivor has the same
  /// vote as in the previous test.
  @Test
  void aVoteThatOnlyTheSurvivorHadCommitsTheOtherHalf() {
    play(S2, run -> assertEquals(Optional.empty(), commitAcrossALostMigration(run, false)));
  }

  /// Commits a transaction on both shards, and returns the value of its key in the target.
  private static Optional<Value> commitAcrossALostMigration(Run run, boolean isVoteReplicated) {
    Drop silence =
        (from, to, m) ->
            run.lost.contains(from)
                && to.equals(run.via)
                && (run.isLostOutcome(from, to, m) || m instanceof ParticipantMessage.StatusReport);
    Drop unasked =
        (from, to, m) ->
            run.isVoteForLost(to, m)
                || (run.lost.contains(to) && m instanceof ParticipantMessage.QueryOrFence);
    run.drop(
        (from, to, m) ->
            silence.test(from, to, m)
                || unasked.test(from, to, m)
                || (run.crossesPartition(from, to, m)
                    && (!isVoteReplicated || to.equals(run.survivor))));
    var both = new Batch().add(OF_S1, 1).add(OF_NEW, 1);
    var result = run.client.start(db -> db.execute(both));
    run.operator.pause(SECONDS / 5);
    run.drop(
        (from, to, m) ->
            silence.test(from, to, m)
                || unasked.test(from, to, m)
                || run.crossesPartition(from, to, m));
    run.awaitLostLeader();
    run.split();
    run.awaitEndOfPlan();
    run.awaitSurvivorOwning(NEW, OF_NEW);
    run.loseMajority();
    // The client hears the outcome from the other shard. A target without the write would abort the
    // attempt if it answered first.
    List<ShardId> silent = isVoteReplicated ? List.of(S2) : List.of(S2, NEW);
    run.drop(
        (from, to, m) -> m instanceof CoordinatorMessage.Status s && silent.contains(s.shard()));
    List.of(NEW, S2).forEach(run::rebuild);
    run.await(result);
    run.drop((from, to, m) -> false);
    assertTrue(result.join().commitTimestamp().isPresent());
    assertEquals(Optional.of(ONE), run.get(OF_S1));
    return run.get(OF_NEW);
  }

  private static boolean proposesMigration(Message message) {
    return message instanceof PaxosMessage.Accept accept
        && accept.entries().stream()
            .anyMatch(
                e -> e.command() instanceof Command.Remap r && r.map().migrations().count() == 1);
  }

  private static void play(ShardId source, Consumer<Run> schedule) {
    StalledChangeTest.play(
        (cluster, operator) -> {
          Run run = new Run(cluster, operator, source);
          schedule.accept(run);
          run.lost.forEach(id -> operator.set(id, State.RETIRED));
        });
  }

  private interface Drop {
    boolean test(NodeId from, NodeId to, Message message);
  }

  /// A cluster in which a new server hosts the client and all shards except the migration's source.
  private static final class Run {
    final ControlCluster cluster;
    final SimOperator operator;
    final ShardId source;
    final NodeId via;
    final NodeId survivor;
    final List<NodeId> lost;
    final ScriptedClient client;

    Run(ControlCluster cluster, SimOperator operator, ShardId source) {
      this.cluster = cluster;
      this.operator = operator;
      this.source = source;
      List<NodeId> founders = cluster.servers();
      List<NodeId> other = join(operator, 1);
      Stream.of(ShardId.DIRECTORY, S1, S2)
          .filter(id -> !id.equals(source))
          .forEach(id -> move(operator, id, other));
      operator.pause(2 * SECONDS);
      NodeId leader = leaders().findFirst().orElseThrow();
      this.via = other.getFirst();
      this.survivor = leader;
      this.lost = founders.stream().filter(id -> !id.equals(leader)).toList();
      this.client = new ScriptedClient(cluster, via);
    }

    private Stream<NodeId> leaders() {
      return replicas(cluster, source)
          .filter(one -> one.group().barrierChosen())
          .map(one -> one.group().self());
    }

    void drop(Drop drop) {
      cluster
          .world()
          .network()
          .tamper(
              (from, to, m) ->
                  cluster.admits(from, to) && !drop.test(from, to, m) ? List.of(0L) : List.of());
    }

    /// Delivers each `QueryOrFence` every millisecond for a second.
    void repeatQueries() {
      List<Long> often = LongStream.range(0, 1_000).map(i -> 1_000 * i).boxed().toList();
      cluster
          .world()
          .network()
          .tamper(
              (from, to, m) -> m instanceof ParticipantMessage.QueryOrFence ? often : List.of(0L));
    }

    /// Whether a message passes between the survivor and the other members of the source shard.
    boolean crossesPartition(NodeId from, NodeId to, Message message) {
      return message instanceof PaxosMessage m
          && m.shard().equals(source)
          && (from.equals(survivor) || to.equals(survivor));
    }

    boolean isVoteForLost(NodeId to, Message message) {
      return lost.contains(to) && message instanceof ParticipantMessage.PrepareTxn;
    }

    boolean isLostOutcome(NodeId from, NodeId to, Message m) {
      return lost.contains(from)
          && to.equals(via)
          && (m instanceof CoordinatorMessage.Voted || m instanceof CoordinatorMessage.Status);
    }

    boolean hasLostLeaderCeded() {
      return replicas(cluster, source)
              .filter(one -> one.shardState().ownership().migrations().count() == 1)
              .count()
          >= lost.size();
    }

    boolean survivorHas(ShardId shard, Key key) {
      return replicas(cluster, shard)
          .anyMatch(
              one ->
                  one.group().self().equals(survivor) && one.shardState().latest(key).isPresent());
    }

    void split() {
      operator.ask(
          via,
          server ->
              server.changeMap(
                  "a test", map -> server.admin().splitPlanner(map).split(S2, Key.utf8("t"))));
    }

    void merge() {
      operator.ask(
          via,
          server ->
              server.changeMap("a test", map -> server.admin().splitPlanner(map).merge(S1, S2)));
    }

    void awaitLostLeader() {
      operator.await("another leader", () -> leaders().anyMatch(lost::contains));
    }

    void awaitEndOfPlan() {
      operator.await("the end of the plan", () -> !operator.map().cuts().isChanging());
    }

    /// A survivor that has missed the seal must fetch the keys before it can be rebuilt.
    void awaitSurvivorOwning(ShardId shard, Key key) {
      operator.await(
          "the survivor's keys",
          () ->
              replicas(cluster, shard)
                  .filter(one -> one.group().self().equals(survivor))
                  .anyMatch(
                      one ->
                          one.shard().range().contains(key) && one.obstacleToLeading().isEmpty()));
    }

    void await(CompletableFuture<?> result) {
      operator.await("the end of the transaction", result::isDone);
    }

    void loseMajority() {
      lost.forEach(cluster::remove);
      operator.pause(SECONDS);
      drop((from, to, m) -> false);
    }

    void rebuild(ShardId id) {
      assertTrue(StalledChangeTest.rebuild(operator, via, id).isPresent());
    }

    Optional<Value> get(Key key) {
      return client.call(operator, db -> db.get(key));
    }
  }
}
