package meridian.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.identity.World.Run;
import meridian.storage.Feature;
import org.junit.jupiter.api.Test;

/// Only an operator creates a cluster (rule I7).
class ExplicitInitTest {
  private static World world(int size) {
    var world = new World(size, 1);
    world.keepsNumbers = false;
    return world;
  }

  private static List<Run> create(World world) {
    List<Run> all = world.startAllEmpty();
    assertTrue(all.stream().noneMatch(run -> run.identity().isConfirmed()));
    var _ = all.getLast().gate().initialize(false, List.of());
    world.settle();
    return all;
  }

  @Test
  void emptyServersWaitForTheCommand() {
    for (int size : List.of(1, 3, 5)) {
      List<Run> all = create(world(size));
      long cluster = all.getFirst().cluster();
      for (Run run : all) {
        assertEquals(Optional.empty(), run.gate().initialize(false, List.of()));
        assertEquals(cluster, run.cluster());
      }
    }
  }

  @Test
  void theCommandCreatesNothingWhileAServerIsAbsent() {
    World world = world(5);
    List<Run> four = Stream.of(1, 2, 3, 4).map(world::startEmpty).toList();
    world.meet(four);
    assertEquals(
        Optional.of("it is waiting for [n5], and in a new cluster also for `meridian init`"),
        four.getFirst().gate().initialize(false, List.of()));
    world.settle();
    assertEquals(0, four.getFirst().cluster());
  }

  @Test
  void theCommandHeedsTheJoinAddressesOfEveryServer() {
    Run survivor = create(world(1)).getFirst();
    World world = world(3);
    List<Run> all = world.startAllEmpty();
    SplitBrainDetector other = all.getLast().gate().splitBrain();
    Gatekeeper asked = all.getFirst().gate();

    other.onProbe("host:7101", Optional.empty());
    world.meet(all);
    assertTrue(asked.initialize(false, List.of()).orElseThrow().contains("--join address of n3"));
    other.onProbe(
        "host:7101",
        Optional.of(new SplitBrainDetector.Answer(survivor.id(), survivor.gate().greeting())));
    world.meet(all);
    assertTrue(asked.initialize(true, List.of()).orElseThrow().contains("--join address of n3"));

    other.onProbe("host:7101", Optional.empty());
    world.meet(all);
    var _ = asked.initialize(true, List.of());
    world.settle();
    assertEquals(Optional.empty(), asked.obstacle());
  }

  @Test
  void anEmptyDiskDoesNotLockOutAnUnmountedOne() {
    World world = world(3);
    List<Run> all = create(world);
    world.stop(all.get(2));
    Run empty = world.startEmpty(3);
    world.meet(all.get(0), all.get(1), empty);
    assertEquals(Optional.of(NodeRejectedException.Reason.EMPTY_DISK), empty.dismissed());
    world.stop(empty);
    Run mounted = world.restart(all.get(2));
    world.meet(all.get(0), mounted);
    assertTrue(world.talk(all.get(0), mounted));
  }

  @Test
  void anInterruptedCreationStillEnablesTheFeatures() {
    World world = world(3);
    List<Run> all = List.of(1, 2, 3).stream().map(world::startEmpty).toList();
    world.meet(all);
    var _ = all.getFirst().gate().initialize(false, List.of());

    world.stop(all.toArray(Run[]::new));
    world.meet(all.stream().map(world::restart).toList());
    for (Run server : all) {
      assertTrue(
          server.volume().noted.containsAll(List.of(Feature.AUTOMATION, Feature.NEWEST_VERSION)));
    }
  }

  @Test
  void aRestartDoesNotFinishAnUpgrade() {
    World world = world(3);
    List<Run> all = create(world);
    world.stop(all.toArray(Run[]::new));
    all.forEach(run -> run.volume().noted.retainAll(List.of(Feature.IDENTITIES)));
    world.meet(all.stream().map(world::restart).toList());
    assertEquals(List.of(Feature.IDENTITIES), List.copyOf(all.getFirst().volume().noted));
  }

  @Test
  void theCommandWaitsUntilFurtherServersHaveAskedToJoin() {
    World world = world(3);
    Gatekeeper asked = world.startAllEmpty().getFirst().gate();
    List<String> further = List.of("d:7101", "e:7101");
    asked.onJoinRequest(further.getFirst());
    assertTrue(asked.initialize(true, further).orElseThrow().contains("e:7101 has not asked"));
    world.settle();
    assertTrue(asked.obstacle().isPresent());
    asked.onJoinRequest(further.getLast());
    var _ = asked.initialize(true, further);
    world.settle();
    assertEquals(Optional.empty(), asked.initialize(true, List.of("f:7101")));
  }

  @Test
  void anEmptyDiskKeepsItsNumberIfTheClusterCannotReplaceIt() {
    World world = world(3);
    List<Run> all = create(world);
    world.stop(all.get(2));
    Run empty = world.startEmpty(3);
    empty.gate().allowKeepingNumber();
    world.meet(all.get(0), all.get(1), empty);
    assertTrue(world.talk(all.get(0), empty));
  }
}
