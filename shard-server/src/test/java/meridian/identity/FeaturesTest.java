package meridian.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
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
      new Greeting(new TreeSet<>(), new TreeSet<>(), false, NodeIdentity.LEGACY);

  private final World world = new World(3, 1);

  /// Returns a greeting of the last release without cluster identities.
  static Greeting released(boolean isNew, String... inUse) {
    return new Greeting(
        Greeting.labels(EnumSet.complementOf(EnumSet.of(Feature.IDENTITIES))),
        new TreeSet<>(List.of(inUse)),
        isNew,
        NodeIdentity.LEGACY);
  }

  private static boolean usesPrograms(Run run) {
    boolean uses = run.gate().greeting().uses(Feature.PROGRAMS);
    assertEquals(uses, run.volume().noted.contains(Feature.PROGRAMS), "durable before it is told");
    return uses;
  }

  @Test
  void aNewClusterUsesAllAtOnceEvenIfAServerWasRestartedWhileItWaited() {
    Run first = world.restart(world.startEmpty(1));
    Run second = world.startEmpty(2);
    world.meet(first, second);
    assertFalse(usesPrograms(first), "n3 was not heard");
    world.meet(first, second, world.startEmpty(3));
    assertTrue(usesPrograms(first) && usesPrograms(second));
    assertTrue(first.gate().greeting().uses(Feature.LOAD_FOLLOWING));
  }

  @Test
  void anUnconfirmedFounderDoesNotDelayTheFeaturesOfANewCluster() {
    World five = new World(5, 1);
    List<Run> four = List.of(1, 2, 3, 4).stream().map(five::startEmpty).toList();
    five.meet(four);
    assertFalse(usesPrograms(four.getFirst()), "n5 may run an earlier release");
    Run late = five.startEmpty(5);
    five.meet(late, four.getFirst());
    assertFalse(late.identity().isConfirmed());
    assertTrue(four.stream().allMatch(FeaturesTest::usesPrograms));
    assertTrue(
        four.getFirst().gate().enableRefusal(Feature.CONFIGURATIONS).isPresent(),
        "a membership change would lock out n5");
    five.meet(late, four.get(1), four.get(2));
    assertTrue(usesPrograms(late));
  }

  @Test
  void anUnconfirmedFounderOfAnEarlierReleaseLimitsTheFeatures() {
    World five = new World(5, 1);
    List<Run> four = List.of(1, 2, 3, 4).stream().map(five::startEmpty).toList();
    five.meet(four);
    var known = Greeting.labels(EnumSet.complementOf(EnumSet.of(Feature.TURNS)));
    Run first = four.getFirst();
    first.greetedBy(
        new NodeId(5), new Greeting(known, new TreeSet<>(), true, NodeIdentity.blank(5)));
    assertTrue(usesPrograms(first));
    assertFalse(first.gate().greeting().uses(Feature.TURNS));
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
    assertFalse(servers.stream().anyMatch(FeaturesTest::usesPrograms));
  }

  /// A server whose disk was replaced is new, and its cluster is not.
  @Test
  void aClusterThatIsUpgradedWaitsForItsOperator() {
    Run first = world.startEmpty(1);
    Run second = world.start(2, Volume.released());
    world.meet(first, second);
    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(N3, KNOWS_NOTHING));
    assertTrue(first.gate().finishUpgrade().orElseThrow().contains("n3 does not know 'programs'"));
    world.meet(first, second, world.start(3, Volume.released()));
    assertFalse(usesPrograms(first));
    assertEquals(Optional.empty(), first.gate().finishUpgrade());
    world.settle();
    assertTrue(usesPrograms(first) && usesPrograms(second));
    assertFalse(first.gate().greeting().uses(Feature.LOAD_FOLLOWING), "rule B13");
  }

  @Test
  void aRequestedFeatureBeginsWhenTheLastServerSupportsIt() {
    Run first = world.start(1, Volume.released());
    Run second = world.start(2, Volume.released());
    first.gate().request(Feature.LEDGER);
    world.meet(first, second);
    first.greetedBy(N3, KNOWS_NOTHING);
    assertFalse(first.gate().greeting().uses(Feature.LEDGER));
    world.meet(first, second, world.start(3, Volume.released()));
    assertTrue(second.gate().greeting().uses(Feature.LEDGER));
  }

  @Test
  void anEarlierCoordinatorHoldsUpTheUpgradeAndNeverMeetsASibling() {
    Run first = world.start(1, Volume.released());
    world.meet(first, world.start(2, Volume.released()), world.start(3, Volume.released()));
    Gatekeeper gate = first.gate();
    first.greetedBy(COORDINATOR, KNOWS_NOTHING);
    assertTrue(gate.finishUpgrade().orElseThrow().contains(COORDINATOR.toString()));
    gate.onDisconnected(COORDINATOR);
    assertEquals(Optional.empty(), gate.finishUpgrade());

    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(COORDINATOR, KNOWS_NOTHING));
    assertEquals(Optional.empty(), gate.finishUpgrade(), "it is finished already");
    assertTrue(gate.siblingRefusal().isPresent());
    gate.onDisconnected(COORDINATOR);
    gate.recordSibling();
    assertInstanceOf(AdmissionVerdict.Refuse.class, first.greetedBy(COORDINATOR, KNOWS_NOTHING));
    assertEquals(Optional.empty(), gate.siblingRefusal());
    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(COORDINATOR, gate.greeting()));
  }

  @Test
  void aCoordinatorWithoutEpochsIsListedWhileItIsConnected() {
    Run first = world.found().getFirst();
    Gatekeeper gate = first.gate();
    var withoutEpochs =
        new Greeting(
            Greeting.labels(EnumSet.complementOf(EnumSet.of(Feature.EPOCHS))),
            new TreeSet<>(),
            false,
            gate.greeting().identity());
    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(COORDINATOR, withoutEpochs));
    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(new NodeId(70_001), gate.greeting()));
    assertEquals(List.of(COORDINATOR), gate.coordinatorsLacking(Feature.EPOCHS));
    assertEquals(Optional.empty(), gate.siblingRefusal());

    gate.onDisconnected(COORDINATOR);
    assertEquals(List.of(), gate.coordinatorsLacking(Feature.EPOCHS));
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
    assertInstanceOf(AdmissionVerdict.Wait.class, empty.greetedBy(N2, released(false)));
    empty.greetedBy(N3, released(false, "configurations"));
    assertEquals(Optional.of(NodeRejectedException.Reason.EMPTY_DISK), empty.dismissed());
    assertEquals(List.of(), List.copyOf(empty.volume().noted));

    Run withData = world.start(1, Volume.released());
    assertEquals(AdmissionVerdict.ADMIT, withData.greetedBy(N3, released(false, "configurations")));
  }

  @Test
  void aServerThatLacksWhatIsInUseIsRefused() {
    Run first = world.start(1, Volume.released());
    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(N2, KNOWS_NOTHING));
    first.greetedBy(N3, released(false, "programs"));
    assertTrue(usesPrograms(first));
    assertTrue(first.greetedBy(N2, KNOWS_NOTHING).toString().contains("upgrade it"));
    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(COORDINATOR, KNOWS_NOTHING));
    assertTrue(first.greetedBy(N2, released(false, "x")).toString().contains("release does not"));
  }

  @Test
  void aServerThatWouldBeRefusedDoesNotJoin() {
    assertEquals(
        Optional.empty(), world.start(1, Volume.released()).gate().joinRefusal(released(true)));
    String why = world.found().getFirst().gate().joinRefusal(released(true)).orElseThrow();
    assertTrue(
        why.startsWith("the new server runs a release that does not know [identities]"), why);
  }

  /// Once migrations are enabled, such a coordinator could plan a merge into a shard that holds
  /// stale copies (rule H11).
  @Test
  void aCoordinatorThatCannotWithdrawMergesIsToldOfThatOnlyWithMigrations() {
    Run first = world.found().getFirst();
    Greeting ours = first.gate().greeting();
    var known = new TreeSet<>(ours.known());
    known.remove(Feature.MERGE_WITHDRAWALS.label());
    var old = new Greeting(known, new TreeSet<>(), false, ours.identity());
    assertTrue(ours.forPeer(ours).uses(Feature.MERGE_WITHDRAWALS));
    assertTrue(known.containsAll(ours.forPeer(old).inUse()));
    first.gate().enable(Feature.MIGRATIONS, List.of());
    assertTrue(first.gate().greeting().forPeer(old).uses(Feature.MERGE_WITHDRAWALS));
  }

  /// A coordinator without an identity cannot prove which cluster its users belong to.
  @Test
  void aCoordinatorWithoutIdentitiesIsAdmittedUnlessThereAreUsers() {
    Run first = world.found().getFirst();
    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(COORDINATOR, released(false)));
    assertEquals(
        List.of("automation", "bounded-batches", "handing-on", "procedures", "programs"),
        List.copyOf(first.gate().greeting().forEarlierRelease().inUse()),
        "it refuses a server that names a feature which it does not know");
    assertInstanceOf(
        AdmissionVerdict.Refuse.class, first.greetedBy(COORDINATOR, released(false, "users")));
    first.gate().enable(Feature.USERS, List.of());
    assertInstanceOf(AdmissionVerdict.Refuse.class, first.greetedBy(COORDINATOR, released(false)));
  }

  @Test
  void onlyServersNeedToKnowRebuildMarks() {
    Run first = world.found().getFirst();
    Greeting ours = first.gate().greeting();
    var known = new TreeSet<>(ours.known());
    known.remove(Feature.REBUILD_MARKS.label());
    var old = new Greeting(known, new TreeSet<>(), false, ours.identity());
    assertTrue(ours.forPeer(ours).uses(Feature.REBUILD_MARKS));
    assertTrue(known.containsAll(ours.forPeer(old).inUse()));
    assertEquals(AdmissionVerdict.ADMIT, first.greetedBy(COORDINATOR, old));
    assertInstanceOf(AdmissionVerdict.Refuse.class, first.greetedBy(new NodeId(2), old));
  }
}
