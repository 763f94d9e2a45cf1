package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import meridian.entry.Ballot;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.shard.TransferFixture.Letter;
import meridian.state.StateMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A rebuild may continue from any two intact replicas, even removed ones. So in random schedules
/// of a ledger shard, a better log must hold every entry that a replica has applied (rule N13).
@Tag("slow")
class SurvivorRankingTest {
  private static final List<NodeId> ALL = List.of(A, B, C, new NodeId(4), new NodeId(5));

  private static final Predicate<Letter> DISMISSES =
      letter ->
          letter.message() instanceof PaxosMessage.Members m && m.wish() == PaxosMessage.Wish.LEAVE;

  private static final Predicate<Letter> REPLACES_STATE =
      DISMISSES.or(letter -> letter.message() instanceof StateMessage.SnapshotChunk);

  private final TransferFixture fixture = new TransferFixture(TransferFixture.FORGETFUL);
  private final Random random = new Random(0);

  static IntStream seeds() {
    return IntStream.rangeClosed(
        Integer.getInteger("meridian.seeds.from", 1), Integer.getInteger("meridian.seeds.to", 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aBetterLogHoldsEveryAppliedEntry(int seed) {
    random.setSeed(seed * 7_919L);
    for (NodeId node : ALL) {
      fixture.machines.computeIfAbsent(node, id -> fixture.new Machine(id, fixture.now()));
      fixture.machines.get(node).host.features = _ -> true;
      fixture.machines.get(node).disk.limitArchive(0);
    }
    for (int round = 0; round < 4; round++) {
      fixture.lost = _ -> false;
      run(40, ALL);
      fixture.lost = DISMISSES;
      if (random.nextBoolean()) {
        leader().ifPresent(this::changeMembers);
        run(random.nextInt(60), ALL);
      }
      leader().ifPresent(this::chooseEntryInThirdBallot);
    }
  }

  private void changeMembers(NodeId leader) {
    int present = replica(leader).orElseThrow().group().configuration().number();
    List<NodeId> next = shuffled(ALL).subList(0, random.nextBoolean() ? 3 : 4 + random.nextInt(2));
    var change = new PaxosMessage.ChangeMembers(SHARD, present, next);
    fixture.step(leader, new Input.Deliver(leader, Timestamp.ZERO, change));
  }

  /// Leaves an entry with one holder, and lets a ballot that lacks it begin. A third ballot adopts
  /// the entry, and offers its state to the holder.
  private void chooseEntryInThirdBallot(NodeId first) {
    List<NodeId> members = replica(first).orElseThrow().group().configuration().members();
    NodeId holder = random.nextBoolean() ? first : shuffled(ALL).getFirst();
    NodeId second = shuffled(without(members, first, holder)).getFirst();
    NodeId third = shuffled(without(members, second, holder)).getFirst();
    fixture.write(first, "late", 1, first, holder);
    fixture.lost = REPLACES_STATE.or(letter -> isAccept(letter) && members.contains(letter.to()));
    elect(second, without(ALL, first, holder));
    run(6, ALL.stream().filter(node -> node.equals(second) || !members.contains(node)).toList());
    members.forEach(this::restart);
    fixture.lost = REPLACES_STATE.or(SurvivorRankingTest::isAccept);
    elect(third, without(ALL, second));
    fixture.lost = REPLACES_STATE;
    List<NodeId> away = without(ALL, holder).stream().filter(members::contains).toList();
    List<NodeId> choosing = members.size() == 5 ? without(away, second) : away;
    run(20, choosing);
    restart(third); // This ends its archive of the log.
    elect(third, choosing);
    var reached = new ArrayList<>(choosing);
    reached.add(holder);
    run(20, reached);
    restart(holder);
  }

  private void run(int ticks, List<NodeId> up) {
    NodeId[] nodes = up.toArray(NodeId[]::new);
    for (int tick = 0; tick < ticks; tick++) {
      if (random.nextInt(3) == 0) {
        up.stream().filter(this::leads).forEach(node -> fixture.write(node, "key", 1, nodes));
      }
      fixture.run(50_000, nodes);
      checkRanking();
    }
  }

  private void elect(NodeId candidate, List<NodeId> up) {
    for (int tick = 0; tick < 60 && !leads(candidate); tick++) {
      fixture.letters.clear();
      fixture.micros += 50_000;
      fixture.step(candidate, new Input.Tick());
      fixture.deliver(TransferFixture.among(up.toArray(NodeId[]::new)));
      checkRanking();
    }
  }

  private void restart(NodeId node) {
    fixture.restart(node);
    checkRanking();
  }

  private void checkRanking() {
    List<ShardReplica> intact =
        ALL.stream()
            .flatMap(node -> replica(node).stream())
            .filter(replica -> replica.condition() == StateMessage.Condition.WHOLE)
            .toList();
    for (ShardReplica worse : intact) {
      long applied = worse.replica().applied();
      for (ShardReplica better : intact) {
        if (rank(better).isAbove(rank(worse)) && better.replica().applied() < applied) {
          assertTrue(
              better.group().log().matches(applied, worse.shardState().tables().origin()),
              () -> better.group().self() + " lacks an entry of " + worse.group().self());
        }
      }
    }
  }

  private static Ballot rank(ShardReplica replica) {
    return Ballot.max(replica.replica().acceptor().logBallot(), replica.shardState().barrier());
  }

  private Optional<ShardReplica> replica(NodeId node) {
    return fixture.machines.get(node).node.replica(SHARD);
  }

  private boolean leads(NodeId node) {
    return replica(node).isPresent() && fixture.leads(node);
  }

  private Optional<NodeId> leader() {
    return ALL.stream().filter(this::leads).findFirst();
  }

  private List<NodeId> shuffled(List<NodeId> nodes) {
    var copy = new ArrayList<>(nodes);
    Collections.shuffle(copy, random);
    return copy;
  }

  private static List<NodeId> without(List<NodeId> nodes, NodeId... omitted) {
    return nodes.stream().filter(node -> !List.of(omitted).contains(node)).toList();
  }

  private static boolean isAccept(Letter letter) {
    return letter.message() instanceof PaxosMessage.Accept;
  }
}
