package meridian.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.identity.NodeRejectedException.Reason;
import meridian.identity.World.Run;
import meridian.storage.StoreUnusable;
import org.junit.jupiter.api.Test;

/// Nodes from before a recovery, and old copies of data directories (rules I8, I9).
class FencingTest {
  private final World world = new World(3, 1);
  private final List<Run> all = world.found();

  private static void recover(Run... survivors) {
    assertEquals(
        Optional.empty(),
        survivors[0]
            .gate()
            .beginEpoch(
                survivors[0].gate().epoch().next(Stream.of(survivors).map(Run::id).toList(), 3)));
  }

  @Test
  void aServerThatNoSurvivorKnowsIsFencedForGood() {
    world.stop(all.get(0));
    Run unknown = world.join(4, all.get(1));
    Run survivor = world.restart(all.get(0));
    recover(survivor);
    world.meet(survivor, unknown);
    assertTrue(world.refusal(survivor, unknown).contains("n4 is fenced"));
    assertEquals(Optional.of(Reason.FENCED), world.restart(unknown).dismissed());
  }

  @Test
  void survivorsFollowAndCoordinatorsRestart() {
    Run coordinator = world.startCoordinator();
    world.meet(all.get(0), coordinator);
    recover(all.get(0), all.get(1));
    world.settle();
    assertTrue(world.talk(all.get(0), all.get(1)));
    assertEquals(Optional.of(Reason.OTHER_CLUSTER), coordinator.dismissed());
    Run restarted = world.startCoordinator();
    world.meet(all.get(1), restarted);
    assertTrue(world.talk(all.get(1), restarted));
  }

  @Test
  void separateRecoveriesNeitherMixNorStopEachOther() {
    world.stop(all.toArray(Run[]::new));
    List<Run> sides = all.stream().map(world::restart).toList();
    sides.forEach(FencingTest::recover);
    world.meet(sides);
    assertTrue(world.refusal(sides.get(0), sides.get(1)).contains("recovered separately"));
    sides.forEach(side -> assertEquals(Optional.empty(), side.dismissed()));
  }

  @Test
  void anAbandonedRecoveryCannotFenceTheLiveCluster() {
    world.stop(all.toArray(Run[]::new));
    Run abandoned = world.restart(all.get(0));
    Run live = world.restart(all.get(1));
    recover(abandoned, live);
    recover(live);
    world.meet(abandoned, live);
    assertTrue(abandoned.gate().recoveryRefusal().orElseThrow().contains("recovered separately"));

    recover(abandoned);
    Run restarted = world.restart(abandoned);
    world.meet(restarted, live);
    assertEquals(Optional.empty(), live.dismissed());
    assertTrue(world.refusal(live, restarted).contains("recovered separately"));
  }

  @Test
  void aSuspendedRecoveryFencesOnlyWithNewConsent() {
    Run survivor = suspended();
    Run live = world.restart(all.get(1));
    world.meet(survivor, live);
    assertEquals(Optional.empty(), live.dismissed());
    assertTrue(world.refusal(live, survivor).contains("interrupted recovery"));
    assertTrue(survivor.gate().resumeRecovery(false).orElseThrow().contains("--resume"));
    assertEquals(Optional.empty(), survivor.gate().resumeRecovery(true));
    world.meet(survivor, live);
    assertEquals(Optional.of(Reason.FENCED), live.dismissed());
  }

  @Test
  void clientsAreRefusedWhileAnotherHistoryIsServed() {
    world.stop(all.toArray(Run[]::new));
    Run one = world.restart(all.get(0));
    Run rival = world.restart(all.get(1));
    Run old = world.restart(all.get(2));
    recover(one);
    recover(rival);
    assertFalse(conflicts(one, rival), "an unfinished recovery serves no client");
    rival.gate().splitBrain().finished(1);
    assertTrue(conflicts(one, rival));
    assertFalse(conflicts(one, old), "it will dial the survivor, and be fenced");
    old.gate().retired(List.of(one.id()));
    assertTrue(conflicts(one, old));
  }

  private Run suspended() {
    world.stop(all.toArray(Run[]::new));
    Run first = world.restart(all.get(0));
    recover(first);
    return world.restart(first);
  }

  @Test
  void aSuspendedRecoveryTakesNoServerFromTheLiveCluster() {
    World five = new World(5, 1);
    List<Run> old = five.found();
    five.stop(old.toArray(Run[]::new));
    Run first = five.restart(old.get(0));
    List<Run> live = old.subList(1, 4).stream().map(five::restart).toList();
    recover(first, live.get(0));
    five.meet(live);
    five.meet(five.restart(first), live.get(0));
    assertTrue(five.talk(live.get(0), live.get(1)));
  }

  @Test
  void aCoordinatorIgnoresASuspendedRecovery() {
    Run survivor = suspended();
    Run live = world.restart(all.get(1));
    Run coordinator = world.startCoordinator();
    world.meet(survivor, coordinator);
    world.stop(survivor);
    world.meet(live, coordinator);
    assertTrue(world.talk(live, coordinator));
  }

  @Test
  void aFinishedRecoveryFencesWhileTheNextIsSuspended() {
    Run survivor = suspended();
    recover(survivor);
    Run again = world.restart(survivor);
    again.gate().splitBrain().finished(1);
    Run stale = world.restart(all.get(1));
    world.meet(again, stale);
    assertEquals(Optional.of(Reason.FENCED), stale.dismissed());
  }

  private static boolean conflicts(Run node, Run probed) {
    node.gate()
        .splitBrain()
        .onProbe(
            "host:7101",
            Optional.of(new SplitBrainDetector.Answer(probed.id(), probed.gate().greeting())));
    return node.gate().conflict().isPresent();
  }

  private Run restart(Run run, Optional<String> file) {
    Run next = world.restart(run);
    next.gate().copies().stored(DiskHistory.atStart(file, world.random.nextLong()));
    return next;
  }

  private Optional<String> advance(Run run) {
    DiskHistory next = run.gate().copies().next();
    run.gate().copies().stored(next);
    world.settle();
    return Optional.of(next.encode());
  }

  @Test
  void anOldCopyIsRefusedEvenAfterItHasRunAlone() {
    Run original = restart(all.get(1), Optional.empty());
    world.meet(all.get(0), original);
    Optional<String> snapshot = advance(original);
    Optional<String> current = advance(original);
    Run witness = restart(all.get(0), advance(all.get(0)));
    Run copy = restart(original, snapshot);
    IntStream.range(0, 5).forEach(_ -> advance(copy));
    world.meet(witness, copy);
    assertEquals(Optional.of(Reason.OLD_COPY), copy.dismissed());
    assertTrue(world.refusal(witness, copy).contains("old copy"));

    Run alone = restart(copy, snapshot);
    assertEquals(Optional.of(Reason.OLD_COPY), alone.dismissed());

    alone.volume().keep(alone.volume().roster.orElseThrow().oldCopy(false));
    Run back = restart(alone, current);
    world.meet(witness, back);
    assertTrue(world.talk(witness, back));

    Run accepted = restart(back, Optional.of(DiskHistory.accepted(1_000_000).encode()));
    world.meet(witness, accepted);
    assertTrue(world.talk(witness, accepted));
    Run superseded = restart(accepted, current);
    world.meet(witness, superseded);
    assertEquals(Optional.of(Reason.OLD_COPY), superseded.dismissed());
  }

  @Test
  void neitherALateGreetingNorManyRestartsLookLikeACopy() {
    Run server = restart(all.get(1), Optional.empty());
    world.meet(all.get(0), server);
    Greeting late = server.gate().greeting();
    Optional<String> file = advance(server);
    assertEquals(AdmissionVerdict.ADMIT, all.get(0).greetedBy(server.id(), late));
    for (int start = 0; start < 40; start++) {
      server = restart(server, file);
      file = advance(server);
    }
    world.meet(all.get(0), server);
    assertTrue(world.talk(all.get(0), server));
  }

  @Test
  void aDamagedCountIsNotBelieved() {
    Optional<String> damaged = advance(all.get(0)).map(text -> text.replace("own 0 1", "own 0 3"));
    assertThrows(StoreUnusable.class, () -> DiskHistory.atStart(damaged, 1));
  }

  @Test
  void aCopyStoresNoMarkUntilItHasServedWithAPeer() {
    Run copy = restart(all.get(1), Optional.empty());
    assertEquals(Optional.empty(), copy.gate().nextHistory(60));
    world.meet(all.get(0), copy);
    assertEquals(Optional.empty(), copy.gate().nextHistory(9));
    assertTrue(copy.gate().nextHistory(1).isPresent());
    world.stop(all.get(0));
    assertTrue(copy.gate().nextHistory(1).isPresent());
  }

  @Test
  void aServerNeedsNoProbationOnceAllPeersHaveAdmittedIt() {
    assertTrue(all.get(0).gate().nextHistory(1).isPresent());
  }

  @Test
  void aPeerThatNeverAdmittedACopyAdmitsTheOriginal() {
    Run original = restart(all.get(1), Optional.empty());
    Optional<String> current = advance(original);
    Run copy = restart(original, Optional.empty());
    IntStream.range(0, 5).forEach(_ -> advance(copy));
    world.stop(all.get(2));
    Run unconfirmed = world.startEmpty(3);
    world.meet(unconfirmed, copy);
    assertFalse(world.talk(unconfirmed, copy));
    Run back = restart(copy, current);
    world.meet(all.get(0), unconfirmed, back);
    assertTrue(world.talk(unconfirmed, back));
  }
}
