package meridian.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.identity.NodeRejectedException.Reason;
import meridian.identity.World.Run;
import meridian.identity.World.Volume;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;
import org.junit.jupiter.api.Test;

/// Which peers a node admits, case by case.
class GatekeeperTest {
  private static final String OTHER_CLUSTER = "belong to different clusters";

  private final World world = new World(3, 1);

  private List<Run> releasedCluster() {
    List<Run> all = List.of(1, 2, 3).stream().map(n -> world.start(n, Volume.released())).toList();
    world.meet(all);
    return all;
  }

  private void stopAll() {
    world.stop(world.running.toArray(Run[]::new));
  }

  @Test
  void twoClustersFromOneFileHaveDifferentIdentities() {
    long first = world.found().getFirst().cluster();
    stopAll();
    assertNotEquals(first, world.found().getFirst().cluster());
  }

  @Test
  void fourOfFiveFinishACreationAndTheFifthComesLater() {
    World five = new World(5, 1);
    List<Run> all = five.startAllEmpty();
    var _ = all.getLast().gate().initialize(false, List.of());
    five.stop(all.getFirst());
    five.settle();
    assertTrue(five.talk(all.get(1), all.get(4)));
    Run late = five.restart(all.getFirst());
    five.meet(late, all.get(1), all.get(2), all.get(3));
    assertTrue(five.talk(late, all.get(1)));
  }

  @Test
  void splitVotesAreResolvedOnceAllFoundersHaveVoted() {
    World five = new World(5, 1);
    List<Run> all = new ArrayList<>();
    for (int number = 1; number <= 5; number++) {
      Volume volume = new Volume();
      volume.keep(
          new GatekeeperState(new NodeIdentity(number, 100 + number % 3, false, Roster.NONE)));
      all.add(five.start(number, volume));
    }
    five.meet(all.subList(0, 4));
    assertEquals(0, all.getFirst().cluster(), "the fifth vote may complete a majority");
    five.meet(all);
    all.forEach(run -> assertEquals(101, run.cluster()));
  }

  @Test
  void anUnconfirmedServerTakesNoStep() {
    List<Input> taken = new ArrayList<>();
    Node node =
        new Node() {
          @Override
          public void step(Input input, Now now, Effects out) {
            taken.add(input);
          }

          @Override
          public void finish(Now now, Effects out) {}

          @Override
          public Timestamp clock(Now now) {
            return Timestamp.ZERO;
          }
        };
    Run first = world.startEmpty(1);
    Node guarded = new UnconfirmedDiskGuard(node, () -> first.identity().isConfirmed());
    guarded.step(new Input.Tick(), new Now(0, 0), new Effects());
    assertEquals(0, taken.size());
    world.meet(first, world.startEmpty(2), world.startEmpty(3));
    world.initialize(first);
    guarded.step(new Input.Tick(), new Now(0, 0), new Effects());
    assertEquals(1, taken.size());
  }

  @Test
  void anEmptyDiskIsRefusedAtEveryStartEvenIfItsFirstMetNoPeer() {
    List<Run> all = world.found();
    world.stop(all.get(1));
    all.get(0).gate().enable(Feature.CONFIGURATIONS, List.of());
    world.settle();
    world.stop(all.get(2), all.get(0));
    // n2 has missed the change, and is at first the only peer that the empty disk reaches.
    Run stale = world.restart(all.get(1));
    Run empty = world.startEmpty(3);
    for (int start = 0; start < 2; start++) {
      empty = world.restart(empty);
      world.meet(stale, empty);
      assertFalse(world.talk(stale, empty));
      assertEquals(Optional.of("it is waiting for [n1]"), empty.gate().obstacle());
    }
    Run informed = world.restart(all.get(0));
    for (int start = 0; start < 2; start++) {
      empty = world.restart(empty);
      world.meet(informed, empty);
      assertEquals(Optional.of(Reason.EMPTY_DISK), empty.dismissed());
    }
    world.stop(empty);
    Run remounted = world.restart(all.get(2));
    world.meet(informed, stale, remounted);
    assertTrue(world.talk(informed, remounted), "the refused disk has displaced nothing");
  }

  @Test
  void anEmptyDiskReplacesALostOneInAnUnchangedClusterAndThatOneIsRefused() {
    List<Run> all = world.found();
    world.stop(all.get(2));
    Run empty = world.startEmpty(3);
    world.meet(all.get(0), all.get(1), empty);
    assertTrue(world.talk(all.get(0), empty));
    world.stop(empty);

    Run old = world.restart(all.get(2));
    Run first = world.restart(all.get(0));
    world.meet(first, old);
    assertTrue(world.refusal(first, old).contains("another one has replaced"));
    assertEquals(Optional.of(Reason.SUPERSEDED), world.restart(old).dismissed());
  }

  /// Without that record, the old disk could keep voting, and the new one could return later
  /// without those promises.
  @Test
  void aDiskIsConfirmedOnlyOnceTheOthersHaveRecordedIt() {
    List<Run> all = world.found();
    world.stop(all.get(2));
    Run empty = world.startEmpty(3);
    for (int round = 0; round < 2; round++) {
      for (Run other : all.subList(0, 2)) {
        assertFalse(empty.identity().isConfirmed());
        if (round > 0) {
          other.gate().onGreeting(empty.id(), empty.gate().greeting());
        }
        empty.gate().onGreeting(other.id(), other.gate().greeting());
      }
    }
    assertTrue(empty.identity().isConfirmed());
  }

  @Test
  void aSecondDiskWaitsForEveryFounder() {
    World five = new World(5, 1);
    List<Run> all = five.found();
    five.stop(all.get(3), all.get(4));
    Run empty = five.startEmpty(5);
    five.meet(all.get(0), all.get(1), all.get(2), empty);
    assertFalse(empty.identity().isConfirmed());
    five.meet(five.restart(all.get(3)), empty);
    assertTrue(five.talk(all.get(0), empty));
  }

  @Test
  void twoUnmountedVolumesDoNotShutOutTheMajorityOfAShard() {
    for (int seed = 0; seed < 10; seed++) {
      World five = new World(5, seed);
      five.groups.add(List.copyOf(five.founders).subList(2, 5));
      List<Run> all = five.found();
      five.stop(all.get(3), all.get(4));
      Run fourth = five.startEmpty(4);
      Run fifth = five.startEmpty(5);
      five.meet(five.running);

      five.stop(fourth);
      Run remounted = five.restart(all.get(3));
      five.meet(five.running);
      assertEquals(Optional.empty(), remounted.dismissed());
      assertTrue(five.talk(remounted, fifth), "one empty disk is a minority");
    }
  }

  @Test
  void anEmptyDiskDoesNotStandInForTheOnlyReplicaOfAShard() {
    world.hasSoleReplicas = true;
    List<Run> all = world.found();
    world.stop(all.get(2));
    Run empty = world.startEmpty(3);
    world.meet(all.get(0), all.get(1), empty);
    assertEquals(Optional.of(Reason.SHARD_LOST), empty.dismissed());
  }

  @Test
  void disksThatAreWipedOneAfterAnotherDoNotInheritTheIdentity() {
    List<Run> old = world.found();
    world.stop(old.get(0), old.get(1));
    Run first = world.startEmpty(1);
    Run second = world.startEmpty(2);
    world.meet(first, second, old.get(2));
    assertEquals(
        Optional.of("a majority of the servers has lost its disks"), first.gate().obstacle());
    world.stop(old.get(2));
    world.meet(first, second, world.startEmpty(3));
    world.initialize(first);
    assertTrue(world.talk(first, second));
    assertNotEquals(old.get(2).cluster(), first.cluster());
  }

  /// Three of the six servers may hold all replicas of a shard. Rule I3, which guards against the
  /// loss of a majority of disks, then does not protect that shard.
  @Test
  void theRosterShowsWhichDisksOfAMinorityWereReplaced() {
    World large = new World(6, 0);
    List<Run> old = large.found();
    large.stop(old.get(0), old.get(1), old.get(2));
    List<Run> empty = List.of(large.startEmpty(1), large.startEmpty(2), large.startEmpty(3));
    large.meet(List.copyOf(large.running));
    for (Run run : empty) {
      assertTrue(large.talk(run, old.getLast()));
      assertEquals(
          empty.stream().map(Run::id).toList(),
          large.founders.stream().filter(run.identity().roster()::hasReplacedDisk).toList());
    }
  }

  @Test
  void noServerOfALostClusterIsAdmittedOrChangesTheNewOne() {
    for (boolean hadIdentity : List.of(true, false)) {
      List<Run> lost = hadIdentity ? world.found() : releasedCluster();
      lost.getFirst().gate().enable(Feature.USERS, List.of());
      Run joined = world.join(4, lost.getFirst());
      world.meet(lost.getFirst(), lost.get(2), joined);
      stopAll();
      List<Run> fresh = world.found();
      world.stop(fresh.get(2));
      Greeting before = fresh.getFirst().gate().greeting();
      for (Run returning : List.of(joined, lost.get(2))) {
        Run old = world.restart(returning);
        world.meet(fresh.get(0), fresh.get(1), old);
        assertTrue(world.refusal(fresh.getFirst(), old).contains(OTHER_CLUSTER));
        assertTrue(world.refusal(old, fresh.getFirst()).contains(OTHER_CLUSTER));
        assertEquals(Optional.empty(), old.dismissed(), "it may hold the only copy of its data");
      }
      assertInstanceOf(
          AdmissionVerdict.Refuse.class,
          fresh.getFirst().greetedBy(new NodeId(5), FeaturesTest.released(new NodeId(5), "users")));
      assertEquals(before, fresh.getFirst().gate().greeting());
      stopAll();
    }
  }

  @Test
  void aCoordinatorThatOutlivesItsClusterIsRefusedAndStops() {
    for (boolean hadIdentity : List.of(true, false)) {
      List<Run> lost = hadIdentity ? world.found() : releasedCluster();
      Run coordinator = world.startCoordinator();
      world.meet(lost.getFirst(), coordinator);
      assertTrue(world.talk(lost.getFirst(), coordinator));
      world.stop(lost.toArray(Run[]::new));
      List<Run> fresh = world.found();
      world.meet(fresh.get(0), coordinator);
      assertTrue(world.refusal(fresh.get(0), coordinator).contains(OTHER_CLUSTER));
      assertEquals(Optional.empty(), coordinator.dismissed(), "one server may be the odd one");
      world.meet(fresh.get(1), coordinator);
      assertEquals(Optional.of(Reason.OTHER_CLUSTER), coordinator.dismissed());
      stopAll();
    }
  }

  /// A coordinator serves clients only after it has heard from servers, so it never refuses a
  /// feature that is in use.
  @Test
  void aCoordinatorAdmitsAServerOnlyWithItsFeatures() {
    Run server = world.found().getFirst();
    Greeting greeting = server.gate().greeting();
    Gatekeeper coordinator = world.startCoordinator().gate();
    assertTrue(greeting.uses(Feature.NEWEST_VERSION));
    assertInstanceOf(AdmissionVerdict.Wait.class, coordinator.verdict(server.id(), greeting));

    coordinator.onGreeting(server.id(), greeting);

    assertEquals(AdmissionVerdict.ADMIT, coordinator.verdict(server.id(), greeting));
    assertEquals(greeting.inUse(), coordinator.greeting().inUse());
  }

  @Test
  void aCoordinatorNoticesANewClusterWhoseFoundersItKnowsAsRetired() {
    List<Run> lost = world.found();
    Run coordinator = world.startCoordinator();
    world.meet(lost.getFirst(), coordinator);
    lost.forEach(own -> coordinator.gate().onUnexpectedGreeting(own.id(), own.gate().greeting()));
    assertEquals(Optional.empty(), coordinator.dismissed());
    coordinator.gate().retired(List.of(lost.get(1).id(), lost.get(2).id()));
    world.stop(lost.toArray(Run[]::new));
    for (Run fresh : world.found().subList(1, 3)) {
      coordinator.gate().onUnexpectedGreeting(fresh.id(), fresh.gate().greeting());
    }
    assertEquals(Optional.of(Reason.OTHER_CLUSTER), coordinator.dismissed());
  }

  @Test
  void aReleasedClusterGetsItsIdentityWhenTheUpgradeIsFinished() {
    List<Run> all = releasedCluster();
    Run coordinator = world.startCoordinator();
    world.meet(all.get(1), coordinator);
    assertEquals(List.of(), List.copyOf(all.getFirst().volume().noted), "it can still go back");

    world.stop(all.get(2));
    assertTrue(all.getFirst().gate().finishUpgrade().orElseThrow().contains("not heard from n3"));
    Run third = world.restart(all.get(2));
    world.meet(all.get(0), all.get(1), third);
    // n2 admits a server of which n1 has not heard yet.
    Run joined = world.join(4, all.get(1));
    assertEquals(Optional.empty(), all.getFirst().gate().finishUpgrade());
    world.stop(third);
    world.settle();

    third = world.restart(third);
    world.meet(all.get(0), all.get(1), third, joined);
    assertNotEquals(0, all.getFirst().cluster());
    for (Run run : List.of(all.get(1), third, joined, coordinator)) {
      assertEquals(all.getFirst().cluster(), run.cluster());
    }
    assertTrue(world.talk(third, joined) && world.talk(all.get(1), coordinator));
  }

  private Run replaceDisk(Run old) {
    world.stop(old);
    Run empty = world.startEmpty(old.id().number());
    world.meet(List.copyOf(world.running));
    return empty;
  }

  @Test
  void aDiskThatIsReplacedBeforeTheUpgradeIsFinishedStaysAReplacement() {
    List<Run> old = releasedCluster();
    Run third = world.restart(replaceDisk(old.get(2)));
    world.meet(old.get(0), old.get(1), third);
    assertTrue(third.identity().roster().hasReplacedDisk(third.id()));
    assertEquals(Optional.empty(), old.getFirst().gate().finishUpgrade());
    world.settle();
    assertEquals(
        List.of(third.id()),
        world.founders.stream().filter(third.identity().roster()::hasReplacedDisk).toList());
  }

  @Test
  void anUpgradeIsFinishedAfterEveryDiskWasReplaced() {
    List<Run> all = releasedCluster().stream().map(this::replaceDisk).toList();
    assertEquals(Optional.empty(), all.getFirst().gate().finishUpgrade());
    world.settle();
    for (Run run : all.subList(1, 3)) {
      assertTrue(run.identity().roster().hasIdentity() && world.talk(all.getFirst(), run));
    }
  }

  /// The server goes back to the earlier release, gets a new disk there, and is upgraded again.
  private Run replaceDiskUnderTheEarlierRelease(Run old) {
    world.stop(old);
    return world.start(old.id().number(), World.Volume.released());
  }

  private void assertAllTalk(Run... runs) {
    world.meet(runs);
    for (Run one : runs) {
      assertEquals(Optional.empty(), one.dismissed());
      for (Run other : runs) {
        assertTrue(one.equals(other) || world.talk(one, other), one.id() + " and " + other.id());
      }
    }
  }

  @Test
  void aStaleNoteOfAReplacementDoesNotDismissAServer() {
    List<Run> all = releasedCluster();
    Run third = replaceDiskUnderTheEarlierRelease(replaceDisk(all.get(2)));
    world.meet(all.get(1), third);
    assertEquals(Optional.empty(), all.get(1).gate().finishUpgrade());
    world.settle();
    assertAllTalk(all.get(0), all.get(1), third);
  }

  /// n1 has no data yet, so the shards stop if n2 refuses n3.
  @Test
  void aServerThatWasJustConfirmedFinishesAnUpgradeWithTheDisksOfAll() {
    List<Run> all = releasedCluster();
    Run second = all.get(1);
    Run third = replaceDiskUnderTheEarlierRelease(all.get(2));
    world.stop(all.getFirst());
    Run first = world.startEmpty(1);
    first.greetedBy(second.id(), second.gate().greeting());
    first.greetedBy(third.id(), third.gate().greeting());
    second.greetedBy(first.id(), first.gate().greeting());
    third.greetedBy(first.id(), first.gate().greeting());
    assertEquals(Optional.empty(), first.gate().finishUpgrade());
    world.meet(first, second);
    assertAllTalk(first, second, third);
  }

  @Test
  void aSoleReplicaIsNotStartedEmptyBeforeTheUpgradeIsFinished() {
    world.hasSoleReplicas = true;
    Run empty = replaceDisk(releasedCluster().getLast());
    assertEquals(Optional.of(NodeRejectedException.Reason.SHARD_LOST), empty.dismissed());
  }

  @Test
  void aRetiredServerIsRefusedAndStopsEvenIfItWasDownMeanwhile() {
    for (boolean hasIdentity : List.of(true, false)) {
      List<Run> all = hasIdentity ? world.found() : releasedCluster();
      world.stop(all.get(2));
      all.getFirst().gate().retired(List.of(new NodeId(3)));
      world.settle();
      Run retired = world.restart(all.get(2));
      Run second = world.restart(all.get(1));
      world.meet(second, retired);
      assertEquals("n3 is retired: stop it", world.refusal(second, retired));
      assertEquals(Optional.of(Reason.RETIRED), world.restart(retired).dismissed());
      stopAll();
    }
  }

  @Test
  void aRosterThatIsMissingOrDamagedIsReported() {
    Volume volume = world.found().getFirst().volume();
    String text = volume.roster.orElseThrow().encode();
    for (int length = 0; length < text.length(); length++) {
      String cut = text.substring(0, length);
      assertThrows(StoreUnusable.class, () -> GatekeeperState.decode(cut), cut);
    }
    volume.roster = Optional.empty();
    assertThrows(StoreUnusable.class, () -> world.start(1, volume));
  }

  @Test
  void onlyAdmittedPeersPassOnANewAddressAndOnlyWhileItIsAnnounced() {
    var three = new World(3, 1);
    List<Run> servers = three.found();
    Run moved = three.join(4, servers.get(0));
    Run other = three.join(5, servers.get(0));
    var address = "elsewhere:7101";
    moved.gate().announceAddress(Optional.of(address));
    three.meet(servers.get(0), moved);
    three.meet(servers.get(0), other);
    assertEquals(Map.of(moved.id(), address), other.gate().movedServers());

    three.stop(servers.get(2));
    Run unconfirmed = three.startEmpty(3);
    three.meet(servers.get(0), unconfirmed);
    assertEquals(Map.of(), unconfirmed.gate().movedServers());

    moved.gate().announceAddress(Optional.empty());
    three.settle();
    assertEquals(Map.of(), other.gate().movedServers());
  }
}
