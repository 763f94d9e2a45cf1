package meridian.simulate.federation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.federation.courier.ChannelStatus;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Peers;
import meridian.federation.replica.FederatedReplica;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.PeerKeys;
import meridian.simulate.cluster.ClusterProfile;
import meridian.simulate.kernel.EventCounters;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.Trace;
import meridian.simulate.report.SimulationFailed;
import meridian.simulate.report.Summary;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;

/// One run of two federations that send each other messages. Both have Byzantine members and all
/// faults of a [FederatedSimulation], and change their members, keys and peers meanwhile.
public final class SendingSimulation {
  /// One seed in this many of a federation's swarm is such a run.
  private static final int SWARM_PERIOD = 8;

  private static final long SECONDS = 1_000_000;

  /// The two worlds exchange shipments at this interval.
  private static final long STEP_MICROS = 20_000;

  private static final long POLL_MICROS = 200_000;

  /// The liveness timeout. A view timeout and the pause between announcements both grow to 32 s.
  private static final long RECOVERY_MICROS = 240 * SECONDS;

  private record Side(
      FederatedCluster cluster, FederatedOperator operator, MessageSenders senders) {
    static Side of(FederatedPlan plan, String peer, Trace trace) {
      var cluster = new FederatedCluster(plan, trace);
      return new Side(cluster, new FederatedOperator(cluster), new MessageSenders(cluster, peer));
    }

    Configuration first() {
      return cluster.plan().first();
    }

    List<PeerFederation> asPeer() {
      return List.of(PeerFederation.of(first(), Optional.empty()));
    }

    List<FederatedReplica> replicas() {
      return cluster.honest().stream().flatMap(site -> site.replicas().stream()).toList();
    }
  }

  private final long seed;
  private final boolean isSwarm;
  private final List<Side> sides;
  private final SeededRandom chance;
  private final PeerNetwork network;
  private long nowMicros;

  private SendingSimulation(long seed, int members, int peerMembers, boolean isSwarm, Trace trace) {
    this.seed = seed;
    this.isSwarm = isSwarm;
    this.chance = new SeededRandom(seed).split("sending");
    this.network = new PeerNetwork(chance.split("network"));
    // The servers of both have the same numbers and keys, so only the signing domain tells them
    // apart.
    FederatedPlan west = plan(seed, members, "west", "east", List.of());
    Side first = Side.of(west, "east", trace);
    FederatedPlan east =
        plan(chance.between(0, Integer.MAX_VALUE), peerMembers, "east", "west", first.asPeer());
    this.sides = List.of(first, Side.of(east, "west", trace));
  }

  private static FederatedPlan plan(
      long seed, int size, String name, String peer, List<PeerFederation> peers) {
    FederatedPlan drawn = FederatedPlan.draw(seed, size, true);
    Configuration alone = drawn.first();
    var first =
        new Configuration(
            name,
            0,
            Configuration.RULES_LATEST,
            alone.members().stream().map(member -> sending(member, peer)).toList(),
            List.of(),
            alone.procedures(),
            alone.splits(),
            false,
            alone.partBytesMax(),
            alone.quotas(),
            new Peers(peers));
    return new FederatedPlan(
        seed, true, first, drawn.faulty(), drawn.attacks(), drawn.delays(), drawn.bytesPerSecond());
  }

  private static Member sending(Member member, String peer) {
    List<Key> writable = new ArrayList<>(member.writable());
    writable.add(PeerKeys.outgoing(peer, Key.utf8(member.name() + "/")));
    return new Member(
        member.number(),
        member.name(),
        member.key(),
        member.authority(),
        writable,
        member.servers());
  }

  /// Returns the size of the peer if a seed of a federation's swarm has one.
  public static Optional<Integer> peerInSwarm(long seed, int members) {
    return seed % SWARM_PERIOD == 0 ? Optional.of(members == 4 ? 7 : 4) : Optional.empty();
  }

  /// Runs and checks one seed.
  ///
  /// @throws SimulationFailed if a check fails
  public static Summary run(
      long seed,
      int members,
      int peerMembers,
      boolean isSwarm,
      Optional<Consumer<String>> printer) {
    try {
      Trace trace = printer.map(Trace::to).orElseGet(Trace::silent);
      return new SendingSimulation(seed, members, peerMembers, isSwarm, trace).run();
    } catch (RuntimeException failure) {
      throw new SimulationFailed(
          seed,
          String.valueOf(failure.getMessage()),
          "meridian simulate --federation %s --peer %s --seed %s%s"
              .formatted(members, peerMembers, seed, isSwarm ? " --swarm" : ""),
          failure);
    }
  }

  private Summary run() {
    sides.forEach(side -> side.cluster.world().machines().forEach(Machine::boot));
    sides.getFirst().operator.changePeers(sides.getLast().asPeer(), () -> {});
    await(sides.getFirst().operator::unfinished);
    sendAmidFaults();
    sides.forEach(side -> await(side.operator::unfinished));
    // These also reach a peer that has to follow all changes first.
    sendUntil(nowMicros + SECONDS / 2);
    runUntil(nowMicros + SECONDS);
    await(this::undelivered);
    for (Side side : sides) {
      check(side);
      if (!isSwarm || seed % 3 == 0) {
        new FederatedAudit(side.cluster).verify();
      }
    }
    return summary();
  }

  private void sendAmidFaults() {
    long endMicros = nowMicros + (isSwarm ? chance.between(3, 6) : 42) * SECONDS;
    List<FederatedFaults> faults = new ArrayList<>();
    for (Side side : sides) {
      var own = new FederatedFaults(side.cluster, List.of());
      faults.add(own);
      own.injectUntil(endMicros);
      Runnable change =
          chance.percent(75)
              ? () -> side.operator.changeSigners(own.victim())
              : () ->
                  side.operator.changePeers(
                      List.of(), () -> side.operator.changePeers(other(side).asPeer(), () -> {}));
      side.cluster.world().at(chance.between(nowMicros, endMicros), change);
    }
    while (nowMicros < endMicros) {
      network.setLoss(chance.pick(List.of(0, 0, 30, 100)));
      sendUntil(Math.min(endMicros, nowMicros + SECONDS));
    }
    network.setLoss(0);
    faults.forEach(FederatedFaults::heal);
  }

  private void sendUntil(long endMicros) {
    while (nowMicros < endMicros) {
      sides.stream().filter(_ -> chance.percent(25)).forEach(side -> side.senders.step());
      runUntil(nowMicros + STEP_MICROS);
    }
  }

  private void runUntil(long endMicros) {
    while (nowMicros < endMicros) {
      nowMicros += STEP_MICROS;
      sides.forEach(side -> side.cluster.world().runUntil(nowMicros));
      sides.forEach(side -> network.carry(side.cluster, other(side).cluster));
    }
  }

  private void await(Supplier<Optional<String>> obstacle) {
    long deadline = nowMicros + RECOVERY_MICROS;
    for (var found = obstacle.get(); found.isPresent(); found = obstacle.get()) {
      Invariant.check(
          nowMicros < deadline, "liveness: after %s s, %s", RECOVERY_MICROS / SECONDS, found.get());
      runUntil(nowMicros + POLL_MICROS);
    }
  }

  private Side other(Side side) {
    return sides.get(1 - sides.indexOf(side));
  }

  /// Waits for the channels' own counters, which [#check] then compares with the witnesses.
  private Optional<String> undelivered() {
    for (Side side : sides) {
      List<FederatedReplica> replicas = side.replicas();
      String name = side.first().cluster();
      if (replicas.stream()
          .anyMatch(replica -> !replica.isAvailable() || hasUndecidedWitness(replica))) {
        return Optional.of(name + " has not settled");
      }
      int configuration =
          replicas.stream().mapToInt(one -> one.knownConfiguration().number()).max().orElseThrow();
      for (ChannelStatus own : ChannelStatus.allOf(replicas)) {
        for (ChannelStatus theirs : ChannelStatus.allOf(other(side).replicas())) {
          if (own.backlog() > 0
              || own.sent() != theirs.received()
              || theirs.peer().number() != configuration) {
            return Optional.of(
                "%s has a backlog of %s, %s acknowledged messages and configuration %s; its peer has %s and %s"
                    .formatted(
                        name,
                        own.backlog(),
                        own.sent(),
                        configuration,
                        theirs.received(),
                        theirs.peer().number()));
          }
        }
      }
    }
    return Optional.empty();
  }

  private static boolean hasUndecidedWitness(FederatedReplica replica) {
    return replica.state().prepared().values().stream()
        .flatMap(prepared -> prepared.part().writes().stream())
        .anyMatch(write -> write.key().startsWith(Key.utf8("a/sent/")));
  }

  private void check(Side side) {
    String own = side.first().cluster();
    String peer = other(side).first().cluster();
    Set<Key> witnessed = MessageSenders.witnessed(range -> newestCopy(side, range));
    List<SortedMap<Key, Version>> inboxes = copies(other(side), PeerKeys.incomingAfter(own, 0));
    inboxes.forEach(inbox -> side.senders.check(witnessed, inbox));
    for (var outbox : copies(side, KeyRange.prefix(PeerKeys.outgoing(peer, Key.EMPTY)))) {
      Invariant.check(outbox.isEmpty(), "sending: %s are not pruned", outbox.keySet());
    }
    EventCounters tally = sides.getFirst().cluster.world().tally();
    tally.count(FederatedCoveragePoint.DELIVERED_MESSAGES.label(), witnessed.size());
    tally.count(
        FederatedCoveragePoint.FOLLOWED_CONFIGURATIONS.label(),
        ChannelStatus.allOf(side.replicas()).getFirst().peer().number());
  }

  /// Witnesses are never deleted, so the largest copy is the newest.
  private static SortedMap<Key, Version> newestCopy(Side side, KeyRange range) {
    return Collections.max(copies(side, range), Comparator.comparingInt(Map::size));
  }

  /// Returns the rows of a range on each honest replica whose disk has them intact.
  private static List<SortedMap<Key, Version>> copies(Side side, KeyRange range) {
    List<SortedMap<Key, Version>> copies = new ArrayList<>();
    int damaged = 0;
    for (FederatedReplica replica : side.replicas()) {
      if (side.first().range(replica.state().shard()).covers(range)) {
        try {
          SortedMap<Key, Version> rows = new TreeMap<>();
          replica
              .state()
              .scan(
                  range,
                  false,
                  (key, version) -> {
                    version.value().ifPresent(_ -> rows.put(key, version));
                    return true;
                  });
          copies.add(rows);
        } catch (CorruptRecord unrepaired) {
          damaged++;
        }
      }
    }
    Invariant.check(
        damaged <= 1 && !copies.isEmpty(), "%s copies of %s are damaged", damaged, range);
    return copies;
  }

  private Summary summary() {
    SortedMap<String, Long> counts = new TreeMap<>();
    for (Side side : sides) {
      side.cluster
          .world()
          .tally()
          .all()
          .forEach((label, count) -> counts.merge(label, count, Long::sum));
      long height =
          side.replicas().stream().mapToLong(FederatedReplica::appliedHeight).max().orElseThrow();
      counts.merge(FederatedCoveragePoint.BLOCKS.label(), height, Long::sum);
    }
    return new Summary(
        seed,
        "sending",
        ClusterProfile.CURRENT,
        nowMicros,
        counts.getOrDefault(FederatedCoveragePoint.DELIVERED_MESSAGES.label(), 0L),
        sides.stream().mapToLong(side -> side.senders.aborts()).sum(),
        0,
        0,
        0,
        counts,
        sides.getFirst().cluster.world().trace().hex());
  }
}
