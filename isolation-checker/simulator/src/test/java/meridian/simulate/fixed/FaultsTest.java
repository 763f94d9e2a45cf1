package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.COORDINATORS;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.SERVERS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.participant.group.Settings;
import meridian.paxos.FastPathSettings;
import meridian.paxos.Timing;
import meridian.shard.ShardNode;
import meridian.shard.Tuning;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.kernel.World;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures, in simulated time, how long one crash delays commits: that of a coordinator after each
/// of its messages, of a follower, and of a leader. There are three regions, two of which lead a
/// shard. The first two each have a coordinator and a client, and the second client keeps running.
class FaultsTest {
  private static final long ROUND_TRIP_MICROS = 120_000;
  private static final long MILLIS = 1_000;
  private static final long QUIET = 5 * SECONDS;

  /// The longest time until a participant begins to resolve an abandoned transaction. It asks the
  /// coordinator after 1 to 1.5 times the orphan timeout, and the other participants half that time
  /// later. It checks every 100 ms.
  private static final long RESOLVE_MICROS_MAX =
      Settings.DEFAULT.orphanMicros() * 9 / 4 + 2 * 100 * MILLIS;

  /// Cuts off the first coordinator after it has sent a given number of messages.
  private final class Executioner implements Observer {
    private final long messagesMax;
    private long messages;
    private long diedMicros;

    Executioner(long messagesMax) {
      this.messagesMax = messagesMax;
    }

    @Override
    public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
      if (!from.equals(COORDINATORS.getFirst()) || diedMicros > 0 || ++messages <= messagesMax) {
        return;
      }
      diedMicros = world.nowMicros();
      List<NodeId> all = world.machines().stream().map(Machine::id).toList();
      world.network().add(SimNetwork.Rule.oneWay(List.of(from), all, 0));
      world.after(0, () -> world.machine(from).crash());
    }
  }

  private final ThreeRegions cluster =
      new ThreeRegions(2, Tuning.DEFAULT.withFastPath(FastPathSettings.NEAREST), ClockBound.NONE);
  private final World world = cluster.world;

  /// When the transactions of each client committed.
  private final List<List<Long>> committedMicros = List.of(new ArrayList<>(), new ArrayList<>());

  FaultsTest() {
    // The first transaction tells a coordinator which electorate there is.
    write(0, false, A, Z);
    write(1, false, A, Z);
    cluster.run(2 * SECONDS);
    assertEquals(1, committedMicros.getFirst().size());
    assertEquals(0, undecided());
  }

  /// Writes keys from a client, repeatedly if `again` is set.
  private void write(int client, boolean again, Key... keys) {
    cluster.transact(
        client,
        TxnOptions.within(20 * SECONDS),
        attempt -> {
          List.of(keys).forEach(key -> attempt.put(key, Value.utf8("v")));
          attempt.commit();
        },
        result -> {
          if (result.end() instanceof TxnEnd.Committed) {
            committedMicros.get(client).add(world.nowMicros());
          }
          if (again) {
            write(client, true, keys);
          }
        });
  }

  /// The most transactions of the first client that any replica holds undecided.
  private int undecided() {
    int most = 0;
    for (NodeId server : SERVERS) {
      if (world.machine(server).node().orElse(null) instanceof ShardNode node) {
        for (var replica : node.replicas()) {
          long held =
              replica.shardState().prepared().values().stream()
                  .filter(p -> p.part().coordinator().equals(COORDINATORS.getFirst()))
                  .count();
          most = Math.max(most, (int) held);
        }
      }
    }
    return most;
  }

  private long commitsOf(int client, long fromMicros, long toMicros) {
    return committedMicros.get(client).stream()
        .filter(at -> at >= fromMicros && at < toMicros)
        .count();
  }

  /// Kills a coordinator after its first message, after its second, and so on until it survives.
  /// The participants must finish its transaction in bounded time, without delaying other clients.
  @Test
  @Tag("slow")
  void aCoordinatorThatDiesAfterAnyOfItsMessagesHoldsItsLocksForABoundedTime() {
    long others = new FaultsTest().after(Long.MAX_VALUE).othersCommits();
    long othersInAll = 0;
    long longestMicros = 0;
    long messages = 0;
    for (boolean died = true; died; messages++) {
      Aftermath aftermath = new FaultsTest().after(messages);
      died = aftermath.died();
      if (died) {
        System.out.printf(
            "dead after message %2d: locks held for another %5.0f ms, others' commits %d of %d%n",
            messages, aftermath.heldMicros() / 1e3, aftermath.othersCommits(), others);
        longestMicros = Math.max(longestMicros, aftermath.heldMicros());
        othersInAll += aftermath.othersCommits();
      }
    }
    assertTrue(messages > 6, "it had only " + messages + " messages to say");
    assertTrue(longestMicros > 0, "no lock was ever left behind");
    long most = 3 * ROUND_TRIP_MICROS + RESOLVE_MICROS_MAX;
    assertTrue(longestMicros <= most, longestMicros + " us, may be " + most);
    // Compares the sum over all runs, since a single run depends on random delays.
    long runs = messages - 1;
    assertTrue(
        othersInAll * 100 >= 90 * others * runs,
        "others commit %d times in %d runs, %d times in one in which nobody dies"
            .formatted(othersInAll, runs, others));
  }

  /// @param heldMicros how long the coordinator's transaction stayed undecided after the crash
  private record Aftermath(boolean died, long heldMicros, long othersCommits) {}

  private Aftermath after(long messagesMax) {
    write(1, true, Key.utf8("b"), Key.utf8("y"));
    cluster.run(SECONDS);
    Executioner executioner = new Executioner(messagesMax);
    world.observe(executioner);
    long begunMicros = world.nowMicros();
    write(0, false, A, Z);
    long heldUntil = 0;
    while (world.nowMicros() < begunMicros + QUIET) {
      cluster.run(5 * MILLIS);
      if (undecided() > 0) {
        heldUntil = world.nowMicros();
      }
    }
    assertEquals(0, undecided(), "after " + messagesMax + " messages");
    long died = executioner.diedMicros;
    return new Aftermath(
        died > 0 && executioner.messages <= messagesMax + 1 && died < begunMicros + SECONDS,
        Math.max(0, heldUntil - died),
        commitsOf(1, begunMicros, begunMicros + QUIET));
  }

  /// When a fast-path elector among three replicas dies, commits resume within a second on the slow
  /// path. Their latency is then bounded by the farther of the remaining replicas.
  @Test
  void withOneFollowerDeadCommitsGoOnWithinASecond() {
    write(0, true, A);
    cluster.run(3 * SECONDS);
    long dead = world.nowMicros();
    double before = meanMillis(dead - 2 * SECONDS, dead);
    // The shard is led from the second region; its next nearest replica is in the first.
    world.machine(SERVERS.getFirst()).crash();
    cluster.run(5 * SECONDS);
    double pauseMillis = pauseAfter(dead) / 1e3;
    double after = meanMillis(dead + SECONDS, dead + 5 * SECONDS);
    System.out.printf(
        "a dead follower: %.0f ms a commit before, one of %.0f ms, then %.0f ms%n",
        before, pauseMillis, after);
    assertTrue(pauseMillis <= 1_000, pauseMillis + " ms");
    // To the leader, from there to the third replica, and from there to the coordinator.
    double slowest = (40_000 + 50_000 + 60_000) * 1.25 / 1e3 + 20;
    assertTrue(after <= slowest, after + " ms, may be " + slowest);
  }

  /// When the leader dies, commits resume within the duration of an election.
  @Test
  void withTheLeaderDeadCommitsGoOnWithinTheTimeOfAnElection() {
    write(0, true, A);
    cluster.run(3 * SECONDS);
    long dead = world.nowMicros();
    world.machine(SERVERS.get(1)).crash();
    cluster.run(6 * SECONDS);
    double pauseMillis = pauseAfter(dead) / 1e3;
    System.out.printf("a dead leader: no commit for %.0f ms%n", pauseMillis);
    // The limit covers the election timeout with up to 50% jitter, the pre-vote, phase 1, the
    // barrier, and the coordinator's resend and its reply.
    double most =
        (Timing.WIDE_AREA.suspectMicros() * 1.5
                + 4 * ROUND_TRIP_MICROS * 1.25
                + CoordinatorLimits.DEFAULT.resendMicros())
            / 1e3;
    assertTrue(pauseMillis <= most, pauseMillis + " ms, may be " + most);
    assertTrue(commitsOf(0, dead + 3 * SECONDS, dead + 6 * SECONDS) > 5);
  }

  /// Returns the first client's longest gap between commits that ends after `micros`. The first gap
  /// alone would mislead, since messages of the dead process may still be in flight.
  private long pauseAfter(long micros) {
    List<Long> commits = committedMicros.getFirst();
    return IntStream.range(1, commits.size())
        .filter(i -> commits.get(i) > micros)
        .mapToLong(i -> commits.get(i) - commits.get(i - 1))
        .max()
        .orElseThrow();
  }

  /// Returns the mean commit latency in an interval. Commits are sequential, so it equals the mean
  /// gap between them.
  private double meanMillis(long fromMicros, long toMicros) {
    long commits = commitsOf(0, fromMicros, toMicros);
    assertTrue(commits > 0, "no commit at all");
    return (toMicros - fromMicros) / 1e3 / commits;
  }
}
