package meridian.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.identity.World.Run;
import meridian.identity.World.Volume;
import meridian.model.NodeId;
import meridian.storage.Feature;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Seeded schedules of restarts, partitions, delayed greetings, and disks that are lost or return.
class IdentityScheduleTest {
  private static final int SEEDS = Integer.getInteger("meridian.seeds", 60);
  private static final int STEPS = 600;

  /// What a schedule does besides starts, stops, connections and deliveries.
  private enum Kind {
    FOUNDING,
    LOST_DISKS,
    MIGRATION
  }

  @Test
  @Tag("slow")
  void foundersAgreeOnOneIdentityWhateverHappensMeanwhile() {
    run(Kind.FOUNDING);
  }

  @Test
  @Tag("slow")
  void aServerVotesOnlyWithTheDiskThatMadeItsPromises() {
    List<Schedule> all = run(Kind.LOST_DISKS);
    assertTrue(all.stream().anyMatch(one -> one.hasReplacedDisk));
    for (var reason :
        List.of(NodeRejectedException.Reason.EMPTY_DISK, NodeRejectedException.Reason.SUPERSEDED)) {
      assertTrue(all.stream().anyMatch(one -> one.dismissals.contains(reason)), reason::toString);
    }
  }

  @Test
  void aReleasedClusterEndsWithOneIdentityAndAllItsServers() {
    run(Kind.MIGRATION);
  }

  private static List<Schedule> run(Kind kind) {
    List<Schedule> all = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      all.add(new Schedule(kind, seed));
      try {
        all.getLast().run();
      } catch (AssertionError failure) {
        throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
      }
    }
    return all;
  }

  private static final class Schedule {
    private final Kind kind;
    private final World world;

    /// The disks that each founder has had; the last is in its machine.
    private final Map<NodeId, List<Volume>> volumes = new HashMap<>();

    /// The disk with which each founder has last exchanged messages, and those before it.
    private final Map<NodeId, Volume> voting = new HashMap<>();

    private final Set<Volume> outdated = new HashSet<>();

    /// Disks that may have voted in groups that the cluster file does not name.
    private final Set<Volume> inChangedGroups = new HashSet<>();

    private final Set<Long> identities = new HashSet<>();
    private final Set<NodeRejectedException.Reason> dismissals = new HashSet<>();
    private boolean hasReplacedDisk;

    Schedule(Kind kind, int seed) {
      this.kind = kind;
      this.world = new World(List.of(2, 3, 3, 5, 5, 7).get(seed % 6), seed);
      for (NodeId id : world.founders) {
        Volume first = kind == Kind.MIGRATION ? Volume.released() : new Volume();
        volumes.put(id, new ArrayList<>(List.of(first)));
      }
    }

    void run() {
      int faultPercent = 1 + world.random.nextInt(12);
      for (int step = 0; step < STEPS; step++) {
        if (world.random.nextInt(100) < faultPercent) {
          fault();
        } else {
          progress();
        }
        world.send();
        check();
      }
      heal();
    }

    private <T> Optional<T> any(List<T> some) {
      return some.isEmpty()
          ? Optional.empty()
          : Optional.of(some.get(world.random.nextInt(some.size())));
    }

    private List<NodeId> stopped() {
      return world.founders.stream()
          .filter(id -> world.running.stream().noneMatch(run -> run.id().equals(id)))
          .toList();
    }

    private void start(NodeId id) {
      world.start(id.number(), volumes.getOrDefault(id, List.of()).getLast());
    }

    private void progress() {
      switch (world.random.nextInt(8)) {
        case 0 -> any(stopped()).ifPresent(this::start);
        case 1, 2, 3 ->
            any(world.running)
                .ifPresent(one -> any(world.running).ifPresent(other -> world.connect(one, other)));
        default -> {
          for (int i = world.random.nextInt(world.founders.size() * 2); i >= 0; i--) {
            world.deliver();
            check();
          }
        }
      }
      if (kind != Kind.MIGRATION && world.random.nextInt(3) == 0) {
        // Several servers may be asked for a new cluster at the same time, and at any time.
        world.running.stream()
            .filter(_ -> world.random.nextBoolean())
            .forEach(run -> run.gate().initialize(false, List.of()));
      }
      if (kind == Kind.MIGRATION && world.random.nextInt(20) == 0) {
        // Several servers may finish the upgrade at the same time.
        world.running.stream()
            .filter(run -> world.random.nextBoolean())
            .forEach(run -> run.gate().finishUpgrade());
      }
    }

    private void fault() {
      switch (world.random.nextInt(6)) {
        case 0 -> any(world.running).ifPresent(world::stop);
        case 1, 2 -> any(world.wires).ifPresent(wire -> world.cut(wire.from, wire.to));
        case 3, 4 ->
            any(world.running).filter(run -> kind == Kind.LOST_DISKS).ifPresent(this::swap);
        default ->
            any(world.running)
                .filter(run -> kind == Kind.LOST_DISKS && world.random.nextInt(3) == 0)
                .ifPresent(run -> run.gate().enable(Feature.CONFIGURATIONS, List.of()));
      }
    }

    /// Gives a machine an empty disk or one that it had before, while all others have sound ones.
    private void swap(Run run) {
      for (NodeId other : world.founders) {
        if (!other.equals(run.id()) && !isSound(other)) {
          return;
        }
      }
      world.stop(run);
      List<Volume> had = volumes.getOrDefault(run.id(), List.of());
      had.add(world.random.nextBoolean() ? new Volume() : any(had).orElseThrow());
    }

    /// Whether a founder has the disk that it votes with, and no other has claimed its number.
    private boolean isSound(NodeId id) {
      Volume own = volumes.getOrDefault(id, List.of()).getLast();
      long disk = own.roster.map(kept -> kept.identity().disk()).orElse(0L);
      return own == voting.get(id)
          && volumes.values().stream()
              .flatMap(had -> had.getLast().roster.stream())
              .noneMatch(kept -> kept.identity().roster().excludes(id, disk));
    }

    private void check() {
      for (Run run : List.copyOf(world.running)) {
        if (run.cluster() != 0) {
          identities.add(run.cluster());
        }
        if (run.dismissed().isPresent()) {
          boolean hadOtherDisk = volumes.getOrDefault(run.id(), List.of()).size() > 1;
          assertTrue(hadOtherDisk, () -> run.id() + " is dismissed: " + run.dismissed());
          dismissals.add(run.dismissed().get());
          world.stop(run);
        }
      }
      assertTrue(kind == Kind.MIGRATION || identities.size() <= 1, "two identities");
      for (World.Wire wire : world.wires) {
        // Messages follow the greetings that were sent before them.
        boolean isNews =
            voting.get(wire.from.id()) != wire.from.volume()
                || (wire.from.volume().noted.contains(Feature.CONFIGURATIONS)
                    && !inChangedGroups.contains(wire.from.volume()));
        if (isNews && wire.underWay.isEmpty() && world.talk(wire.from, wire.to)) {
          votes(wire.from);
        }
      }
    }

    private void votes(Run run) {
      Volume volume = run.volume();
      assertFalse(outdated.contains(volume), () -> run.id() + " votes with a replaced disk");
      Volume before = voting.put(run.id(), volume);
      if (before != null && before != volume) {
        assertFalse(inChangedGroups.contains(before), () -> run.id() + " has lost its promises");
        outdated.add(before);
        hasReplacedDisk = true;
      }
      if (volume.noted.contains(Feature.CONFIGURATIONS)) {
        inChangedGroups.add(volume);
      }
    }

    /// Ends the faults, and asserts that all servers admit each other, except any that was rejected
    /// with a reason for the operator.
    private void heal() {
      stopped().forEach(this::start);
      world.meet(List.copyOf(world.running));
      world.initialize(world.running.getFirst());
      check();
      if (kind == Kind.MIGRATION) {
        assertEquals(Optional.empty(), world.running.getFirst().gate().finishUpgrade());
        world.settle();
        check();
      }
      assertTrue(world.running.size() >= world.founders.size() - 1);
      for (Run one : world.running) {
        assertTrue(one.gate().greeting().uses(Feature.IDENTITIES), () -> one.id() + " has none");
        for (Run other : world.running) {
          assertTrue(
              one.equals(other) || world.talk(one, other), () -> one.id() + " and " + other.id());
        }
      }
    }
  }
}
