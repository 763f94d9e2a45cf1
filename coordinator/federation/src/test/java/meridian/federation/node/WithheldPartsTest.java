package meridian.federation.node;

import static meridian.federation.validate.TestParts.BOTH;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.S2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.testbed.FederatedDisk;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An honest client's rate while faulty members keep read-locking whole shards (rules Z8, Z9).
class WithheldPartsTest {
  private static final long PAUSE_MILLIS = 250;

  private record Target(int member, ShardId shard) {}

  private final Set<String> restricted = new TreeSet<>();
  private final Set<String> warnings = new TreeSet<>();
  private SimulatedFederation federation;

  @Test
  @Tag("slow")
  void paymentsContinueBesideAMemberThatAlternatesBetweenShards() {
    start(4);
    double healthy = commitsPerSecond(2, "a", "z");
    withhold(new Target(4, S1), new Target(4, S2));
    assertAtLeast(healthy / 3, commitsPerSecond(90, "a", "z"));
    assertEquals(Set.of("org4"), restricted);
  }

  @Test
  @Tag("extended")
  void putsContinueBesideTwoMembersThatAlternateInOneShard() {
    start(7);
    double healthy = commitsPerSecond(2, "a");
    withhold(new Target(6, S1), new Target(7, S1));
    assertAtLeast(healthy / 3, commitsPerSecond(90, "a"));
    assertEquals(Set.of("org6", "org7"), restricted);
  }

  @Test
  @Tag("extended")
  void paymentsContinueBesideShortLocksThatAlternateBetweenShards() {
    start(4);
    double healthy = commitsPerSecond(2, "a", "z");
    lockBriefly(new Target(4, S1), new Target(4, S2));
    assertAtLeast(healthy / 3, commitsPerSecond(64, "a", "z"));
    assertEquals(
        Set.of("org4 must take turns with [org1], because its locks have starved them"), warnings);
  }

  @Test
  @Tag("slow")
  void aRestrictionSurvivesARestartAStateTransferAndAViewChange() {
    start(4);
    withhold(new Target(4, S1), new Target(4, S1));
    commitsPerSecond(7, "a");
    assertEquals(Set.of("org4"), restricted);

    federation.machine(3).crash();
    var disk = (FederatedDisk) federation.machine(3).disk().stores();
    federation.machine(3).boot();
    federation.run(500); // The restart flushes the state.
    federation.machine(3).crash();
    disk.state().loseState(S1);
    federation.machine(3).boot();
    assertFalse(replica(new Target(3, S1)).isAvailable());
    federation.run(3_000);
    federation.machine(1).crash();
    federation.machine(1).boot();
    federation.machine(2).crash(); // It leads s1, whose blocks now need both recovered replicas.
    federation.run(4_000);

    federation.put(1, "1", "a");
    for (int server : List.of(1, 3, 4)) {
      assertEquals(
          List.of(S1), MemberLocks.allOf(federation.node(server)).getLast().restrictedIn());
    }
  }

  @Test
  @Tag("slow")
  void aLeadersFailureRestrictsNoHonestMember() {
    start(4);
    federation.machine(3).crash(); // It leads s2.
    TxnId txn = lock(new Target(4, S1));
    submit(new Target(4, S2), new Request.Cancel(txn, BOTH));
    assertTrue(commitsPerSecond(5, "a") > 0);
    assertFalse(warnings.isEmpty());
    assertEquals(Set.of(), restricted);
  }

  private void start(int members) {
    federation =
        new SimulatedFederation(TestFederation.configuration(members, Key.utf8("m")).withRules(2));
    federation.put(1, "0", "a", "z");
  }

  private static void assertAtLeast(double least, double rate) {
    System.out.println(rate + " commits per second, of at least " + least);
    assertTrue(least > 0 && rate >= least, rate + " commits per second, expected " + least);
  }

  private double commitsPerSecond(long seconds, String... keys) {
    List<Write> writes =
        Stream.of(keys).<Write>map(key -> new Write.Add(Key.utf8(key + "/balance"), 1)).toList();
    long start = federation.now().millis();
    int commits = 0;
    while (federation.now().millis() - start < 1_000 * seconds) {
      if (federation.commit(1, writes) instanceof ClientMessage.Ended ended
          && ended.outcome() instanceof Outcome.Committed) {
        commits++;
      }
      federation.run(PAUSE_MILLIS);
      MemberLocks.allOf(federation.node(1))
          .forEach(locks -> locks.warning().ifPresent(warnings::add));
      MemberLocks.allOf(federation.node(1)).stream()
          .filter(locks -> !locks.restrictedIn().isEmpty())
          .forEach(locks -> restricted.add(locks.member()));
    }
    return 1_000.0 * commits / (double) (federation.now().millis() - start);
  }

  /// Takes a second lock just before the first counts as slow, and moves on just before both are
  /// fenced.
  private void withhold(Target target, Target next) {
    TxnId txn = lock(target);
    federation
        .world()
        .after(
            200_000,
            () -> {
              if (replica(target).state().prepared().containsKey(txn)) {
                federation.world().after(770_000, () -> lock(target));
                federation.world().after(6_650_000, () -> withhold(next, target));
              } else {
                withhold(target, next);
              }
            });
  }

  /// Keeps one of two shards locked at all times, with locks that never count as slow.
  private void lockBriefly(Target target, Target next) {
    TxnId txn = lock(target);
    federation.world().after(400_000, () -> lockBriefly(next, target));
    federation.world().after(600_000, () -> submit(next, new Request.Cancel(txn, BOTH)));
  }

  /// A timestamp in the future postpones the fence.
  private TxnId lock(Target target) {
    TxnId txn = MemberTxnIds.tag(federation.newTxn(), target.member);
    Timestamp ts = federation.now().plusMillis(950);
    var all =
        new Observed(federation.node(1).configuration().range(target.shard), Observed.AT_VOTE);
    submit(
        target,
        new Request.Vote(
            TxnPart.of(txn, target.shard, ts, ts, NodeId.NONE, BOTH, List.of(all), List.of())));
    return txn;
  }

  private void submit(Target target, Request request) {
    var now = new Now(federation.world().nowMicros(), 1_000 * federation.now().millis());
    assertEquals(Optional.empty(), replica(target).submit(request, now));
  }

  private FederatedReplica replica(Target target) {
    return federation.node(target.member).replica(target.shard).orElseThrow();
  }
}
