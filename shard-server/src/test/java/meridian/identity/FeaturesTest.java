package meridian.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import meridian.identity.World.Run;
import meridian.identity.World.Volume;
import meridian.model.NodeId;
import meridian.storage.Feature;
import org.junit.jupiter.api.Test;

/// Tests how a cluster enables features that earlier releases do not support.
class FeaturesTest {
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final Greeting KNOWS_NOTHING =
      new Greeting(new TreeSet<>(), new TreeSet<>(), false, NodeIdentity.ABSENT);

  private static final SortedSet<String> PREVIOUS =
      Greeting.labels(EnumSet.complementOf(EnumSet.of(Feature.NEWEST_VERSION)));

  private final World world = new World(3, 1);

  /// Returns a greeting of the previous release, in a cluster without an identity.
  static Greeting released(NodeId node, String... more) {
    var inUse = new TreeSet<>(Feature.OLDEST_VERSION.labels());
    inUse.addAll(List.of(more));
    return new Greeting(
        PREVIOUS,
        inUse,
        false,
        node.isServer() ? NodeIdentity.member(node, node.number(), 0) : NodeIdentity.blank(1));
  }

  private static boolean usesNewestVersion(Run run) {
    boolean uses = run.gate().greeting().uses(Feature.NEWEST_VERSION);
    assertEquals(
        uses, run.volume().noted.contains(Feature.NEWEST_VERSION), "durable before it is told");
    return uses;
  }

  @Test
  void aNewClusterUsesAllAtOnceEvenIfAServerWasRestartedWhileItWaited() {
    Run first = world.restart(world.startEmpty(1));
    Run second = world.startEmpty(2);
    world.meet(first, second);
    assertFalse(usesNewestVersion(first), "n3 was not heard");
    world.meet(first, second, world.startEmpty(3));
    world.initialize(first);
    assertTrue(usesNewestVersion(first) && usesNewestVersion(second));
    assertTrue(first.gate().greeting().uses(Feature.LOAD_FOLLOWING));
  }

  @Test
  void anUnconfirmedFounderDoesNotDelayTheFeaturesOfANewCluster() {
    World five = new World(5, 1);
    List<Run> four = five.resumeCreation(4);
    five.meet(four);
    assertFalse(usesNewestVersion(four.getFirst()), "n5 may run an earlier release");
    Run late = five.startEmpty(5);
    five.meet(late, four.getFirst());
    assertFalse(late.identity().isConfirmed());
    assertTrue(four.stream().allMatch(FeaturesTest::usesNewestVersion));
    assertTrue(
        four.getFirst().gate().enableRefusal(Feature.CONFIGURATIONS).isPresent(),
        "a membership change would lock out n5");
    five.meet(late, four.get(1), four.get(2));
    assertTrue(usesNewestVersion(late));
  }

  @Test
  void anUnconfirmedFounderOfAnEarlierReleaseLimitsTheFeatures() {
    World five = new World(5, 1);
    List<Run> four = five.resumeCreation(4);
    five.meet(four);

    Run first = four.getFirst();
    first.greetedBy(
        new NodeId(5), new Greeting(PREVIOUS, new TreeSet<>(), true, NodeIdentity.blank(5)));
    assertTrue(first.gate().greeting().uses(Feature.AUTOMATION));
    assertFalse(usesNewestVersion(first));
  }

  @Test
  void replacingEveryDiskDoesNotFinishAnUpgrade() {
    World five = new World(5, 1);
    List<Run> servers = new ArrayList<>();
    for (int number = 1; number <= 5; number++) {
      servers.add(five.start(number, Volume.released()));
    }
    five.meet(servers);
    for (int index = 0; index < 5; index++) {
      five.stop(servers.get(index));
      servers.set(index, five.startEmpty(index + 1));
      five.meet(servers);
    }
    assertTrue(servers.stream().allMatch(server -> server.identity().isConfirmed()));
    assertFalse(servers.stream().anyMatch(FeaturesTest::usesNewestVersion));
  }

  /// A server whose disk was replaced is new, and its cluster is not.
  @Test
  void aClusterThatIsUpgradedWaitsForItsOperator() {
    Run first = world.startEmpty(1);
    Run second = world.start(2, Volume.released());
    world.meet(first, second);
    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(N3, released(N3)));
    assertTrue(first.gate().finishUpgrade().orElseThrow().contains("n3 does not know 'version-6'"));
    world.meet(first, second, world.start(3, Volume.released()));
    assertFalse(usesNewestVersion(first));
    assertEquals(Optional.empty(), first.gate().finishUpgrade());
    world.settle();
    assertTrue(usesNewestVersion(first) && usesNewestVersion(second));
    assertFalse(first.gate().greeting().uses(Feature.LOAD_FOLLOWING), "rule B13");
  }

  @Test
  void aRequestedFeatureBeginsWhenTheLastServerSupportsIt() {
    Run first = world.start(1, Volume.released());
    Run second = world.start(2, Volume.released());
    first.gate().request(Feature.LEDGER);
    world.meet(first, second);
    assertFalse(first.gate().greeting().uses(Feature.LEDGER));
    world.meet(first, second, world.start(3, Volume.released()));
    assertTrue(second.gate().greeting().uses(Feature.LEDGER));
  }

  @Test
  void anEarlierCoordinatorHoldsUpTheUpgradeAndIsThenRefused() {
    Run first = world.start(1, Volume.released());
    world.meet(first, world.start(2, Volume.released()), world.start(3, Volume.released()));
    Gatekeeper gate = first.gate();
    first.greetedBy(COORDINATOR, released(COORDINATOR));
    assertTrue(gate.finishUpgrade().orElseThrow().contains(COORDINATOR.toString()));
    gate.onDisconnected(COORDINATOR);
    assertEquals(Optional.empty(), gate.finishUpgrade());

    assertInstanceOf(
        AdmissionVerdict.Refuse.class, first.greetedBy(COORDINATOR, released(COORDINATOR)));
    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(COORDINATOR, gate.greeting()));
  }

  @Test
  void whatPeersKnowSurvivesARestart() {
    List<Run> all = world.found();
    world.stop(all.get(2));
    Run first = world.restart(all.getFirst());
    assertEquals(Optional.empty(), first.gate().enable(Feature.CONFIGURATIONS, List.of()));
  }

  @Test
  void aServerThatWasNeverHeardIsNamedAndCountsUnlessItIsReplaced() {
    Run first = world.start(1, Volume.released());
    world.meet(first, world.start(2, Volume.released()));
    String why = first.gate().enable(Feature.CONFIGURATIONS, List.of()).orElseThrow();
    assertTrue(why.contains("not heard from n3") && why.contains("--replaces n3"), why);
    assertTrue(first.gate().enable(Feature.CONFIGURATIONS, List.of(N2)).isPresent());
    assertEquals(Optional.empty(), first.gate().enable(Feature.CONFIGURATIONS, List.of(N3)));
  }

  /// N8: after a membership change, the replicas that knew an empty disk's promises may have left.
  /// Here the cluster has no identity yet.
  @Test
  void anEmptyDiskDoesNotTakeAnOldNumberOnceMembersHaveChanged() {
    Run empty = world.startEmpty(1);
    assertInstanceOf(AdmissionVerdict.Wait.class, empty.greetedBy(N2, released(N2)));
    empty.greetedBy(N3, released(N3, "configurations"));
    assertEquals(Optional.of(NodeRejectedException.Reason.EMPTY_DISK), empty.dismissed());
    assertEquals(List.of(), List.copyOf(empty.volume().noted));

    Run withData = world.start(1, Volume.released());
    assertEquals(AdmissionVerdict.ADMIT, withData.greetedBy(N3, released(N3, "configurations")));
  }

  @Test
  void aServerThatLacksWhatIsInUseIsRefused() {
    Run first = world.start(1, Volume.released());
    assertTrue(first.greetedBy(N2, released(N2, "x")).toString().contains("release does not"));
    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(N2, released(N2)));
    first.greetedBy(
        N3, Greeting.of(EnumSet.of(Feature.NEWEST_VERSION), false, released(N3).identity()));
    assertTrue(usesNewestVersion(first));
    assertTrue(first.greetedBy(N2, released(N2)).toString().contains("upgrade it"));
  }

  @Test
  void aServerThatWouldBeRefusedDoesNotJoin() {
    assertEquals(
        Optional.empty(), world.start(1, Volume.released()).gate().joinRefusal(released(N2)));
    String why = world.found().getFirst().gate().joinRefusal(released(N2)).orElseThrow();
    assertTrue(why.startsWith("the new server runs a release that does not know [version-6]"), why);
  }

  @Test
  void aNodeOutsideTheWindowIsRefusedWithBothRemedies() {
    Run first = world.start(1, Volume.released());
    for (NodeId peer : List.of(N2, COORDINATOR)) {
      String verdict = first.greetedBy(peer, KNOWS_NOTHING).toString();
      assertTrue(
          verdict.contains("stop all") && verdict.contains("one release at a time"), verdict);
    }
    assertEquals(Optional.empty(), first.dismissed(), "its store is migrated already");
  }

  @Test
  void aFirstStartNeedsAFinishedUpgradeToThePreviousRelease() {
    var unfinished =
        new Greeting(PREVIOUS, new TreeSet<>(List.of("programs")), false, released(N2).identity());
    for (Greeting outside : List.of(KNOWS_NOTHING, unfinished)) {
      Run empty = new World(3, 1).startEmpty(1);
      empty.greetedBy(N2, outside);
      assertEquals(
          Optional.of(NodeRejectedException.Reason.UNSUPPORTED_UPGRADE), empty.dismissed());
    }
    assertEquals(Optional.empty(), SupportWindow.firstStartRefusal(N2, released(N2)));
  }

  @Test
  void aCoordinatorRefusesAServerWhoseUpgradeIsUnfinished() {
    Gatekeeper gate = Gatekeeper.ofCoordinator(COORDINATOR, new TreeSet<>(List.of(N2)));
    var unfinished =
        new Greeting(PREVIOUS, new TreeSet<>(List.of("programs")), false, released(N2).identity());
    gate.onGreeting(N2, unfinished);
    assertTrue(gate.verdict(N2, unfinished).toString().contains("has not finished its upgrade"));

    gate.onGreeting(N2, released(N2));
    assertEquals(AdmissionVerdict.ADMIT, gate.verdict(N2, released(N2)));
  }

  /// A crash may follow any write.
  @Test
  void aNewClusterRecordsItsDefaultsBeforeItsDisksAreConfirmed() {
    assertTrue(
        world.found().stream()
            .map(server -> server.volume().notedWhenConfirmed)
            .anyMatch(
                noted -> noted.containsAll(List.of(Feature.AUTOMATION, Feature.NEWEST_VERSION))));
  }

  @Test
  void aRestartBeforeTheLastFounderArrivesDoesNotCostTheDefaults() {
    World five = new World(5, 1);
    List<Run> four = five.resumeCreation(4);
    five.meet(four);
    five.stop(four.toArray(Run[]::new));
    List<Run> servers = new ArrayList<>(four.subList(0, 3).stream().map(five::restart).toList());
    five.meet(servers);
    assertFalse(usesNewestVersion(servers.getFirst()), "n5 may run an earlier release");
    servers.add(five.startEmpty(5));
    five.meet(servers);
    for (Run server : servers) {
      assertTrue(usesNewestVersion(server) && server.gate().greeting().uses(Feature.AUTOMATION));
    }
  }
}
