package meridian.federation.replica;

import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.increment;
import static meridian.federation.validate.TestParts.local;
import static meridian.federation.validate.TestParts.number;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.federation.agreement.BlockStore;
import meridian.federation.replica.TestReplicas.Packet;
import meridian.federation.transfer.Manifest;
import meridian.federation.transfer.PieceReply;
import meridian.federation.transfer.Query;
import meridian.federation.transfer.RangeRepair;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.storage.StateFlush;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.records.BufferedRecords;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StateTransferTest {
  private static final Key A = Key.utf8("a");

  private final TestReplicas net = new TestReplicas(List.of(S1));
  private final TestReplicas.Site site = net.site(4, S1);
  private final TxnId first = net.id(1);
  private long count = 1;
  private boolean hasLied;

  @BeforeEach
  void flushACounter() {
    net.submit(increment(first, "a"));
    net.run(50);
    net.skip(6_000);
  }

  private void countFor(long millis) {
    for (long left = millis; left > 0; left -= 100) {
      net.submit(increment(net.id(1), "a"));
      count++;
      net.run(100);
    }
  }

  private void write(Write write) {
    net.submit(local(net.id(1), List.of(), write));
    net.run(50);
  }

  private void assertRestored() {
    assertTrue(site.replica.isAvailable());
    net.assertEverywhere(count, S1, "a");
    assertEquals(outcomes(net.replica(1, S1)), outcomes(site.replica));
  }

  private static List<TxnRecord> outcomes(FederatedReplica replica) {
    return replica.state().versions().outcomes(Optional.empty(), Timestamp.MAX, 1_000);
  }

  @Test
  void anEmptyDiskGetsTheStateWhileWritesGoOn() {
    write(new Write.Put(Key.utf8("a1"), Value.EMPTY));
    write(new Write.Delete(Key.utf8("a1")));
    net.skip(11_000);
    net.skip(100_000);
    for (int i = 0; i < 3; i++) {
      write(new Write.Put(Key.utf8("a2"), Value.wrap(new byte[300_000 + i])));
    }
    site.disk.wipe();
    site.log.wipe();
    site.restart();
    site.replica.transferState(CONFIGURATION);
    countFor(3_000);
    assertRestored();
    assertEquals(
        Optional.empty(),
        new BlockStore(new BufferedRecords(site.log.copy().open()), S1).committed(1));
  }

  @Test
  void piecesStayTheSameWhileTheChainGrows() {
    site.replica.transferState(CONFIGURATION);
    countFor(3_000);
    Timestamp watermark = net.replica(1, S1).state().watermark();
    List<Packet> before = List.copyOf(net.delivered);
    net.skip(11_000);
    assertEquals(watermark, net.replica(1, S1).state().watermark());
    net.submit(
        local(
            net.id(1),
            List.of(),
            IntStream.range(1_000, 3_100)
                .mapToObj(i -> new Write.Delete(Key.utf8("a" + i)))
                .toArray(Write[]::new)));
    countFor(200);
    for (Packet packet : before) {
      if (packet.from() == 1
          && packet.message() instanceof ReplicaMessage.StateReply(_, PieceReply reply)) {
        net.delivered.clear();
        net.send(
            new Packet(
                4, 1, new ReplicaMessage.FetchState(S1, reply.query(), reply.body().isPresent())));
        net.run(200);
        assertTrue(net.delivered.contains(packet), reply.query().toString());
      }
    }
    assertRestored();
  }

  @Test
  void aFaultyPeerCannotPlantAValue() {
    write(new Write.Put(Key.utf8("a1"), Value.utf8("genuine")));
    net.forges = this::forged;
    site.replica.transferState(CONFIGURATION);
    countFor(3_000);
    assertTrue(hasLied);
    assertRestored();
  }

  /// The first peer that is asked for the value lies about it.
  private Packet forged(Packet packet) {
    if (!(packet.message() instanceof ReplicaMessage.StateReply(_, PieceReply reply))
        || reply.body().isEmpty()
        || hasLied) {
      return packet;
    }
    String body = new String(reply.body().get().unsafeBytes(), StandardCharsets.ISO_8859_1);
    hasLied = body.contains("genuine");
    byte[] bytes = body.replace("genuine", "planted").getBytes(StandardCharsets.ISO_8859_1);
    return new Packet(
        packet.from(),
        packet.to(),
        new ReplicaMessage.StateReply(
            S1, new PieceReply(reply.query(), Hash.of(bytes), Optional.of(Value.wrap(bytes)))));
  }

  @Test
  void anInterruptedTransferStartsAgain() {
    net.drops =
        packet ->
            packet.message() instanceof ReplicaMessage.FetchState fetch
                && fetch.query() instanceof Query.OutcomeRows;
    site.replica.transferState(CONFIGURATION);
    net.run(5_000);
    net.drops = _ -> false;
    site.restart();
    assertFalse(site.replica.state().isComplete());
    countFor(2_000);
    assertRestored();
  }

  @Test
  void aLostCheckpointRequestIsRepeated() {
    net.drops = packet -> packet.message() instanceof ReplicaMessage.Submit;
    site.replica.transferState(CONFIGURATION);
    net.run(100);
    net.drops = _ -> false;
    countFor(3_000);
    assertRestored();
  }

  @Test
  void damagedTablesCauseATransfer() {
    assertTrue(site.disk.loseState(S1));
    site.restart();
    countFor(2_000);
    assertRestored();
  }

  @Test
  void damageThatStopsValidationIsRepairedByRange() {
    assertTrue(site.disk.corruptVersion(S1, A, new Random(1)));
    assertTrue(site.disk.corruptOutcome(new Random(1)));
    site.restart();
    countFor(2_000);
    assertRestored();
    assertFalse(hasFetchedManifest());
    assertEquals(List.of(), site.disk.findDamage());
  }

  /// Stops the replica at a damaged counter, and lets its peers go on without answering it.
  private void stopAtDamage() {
    assertTrue(site.disk.corruptVersion(S1, A, new Random(1)));
    assertTrue(site.disk.corruptOutcome(new Random(1)));
    site.restart();
    net.drops = packet -> packet.message() instanceof ReplicaMessage.FetchState;
    countFor(500);
    assertFalse(site.replica.isAvailable());
  }

  /// Later versions or outcomes in the repaired state would make it count an increment twice.
  @Test
  void aStoppedReplicaGetsExactlyItsStoredState() {
    List<TxnRecord> stored = outcomes(site.replica);
    stopAtDamage();
    countFor(6_000);
    net.drops = packet -> packet.to() == 4 && packet.message() instanceof ReplicaMessage.Consensus;
    net.run(1_500);
    assertEquals(stored, outcomes(site.replica));
    assertEquals(1, number(site.replica.state(), "a"));
    net.drops = _ -> false;
    countFor(2_000);
    assertRestored();
    assertFalse(hasFetchedManifest());
  }

  /// The peers' horizon passes the version that the stored state has at its own horizon.
  @Test
  void peersCollectNothingThatARecentStateHas() {
    net.skip(11_000);
    countFor(100);
    net.skip(11_000);
    net.skip(65_000);
    net.skip(6_000);
    Timestamp oldest = site.replica.state().versions().latest(A).orElseThrow().ts();
    Timestamp before = new Timestamp(oldest.packed() - 1);
    Optional<Version> kept = site.replica.state().versions().asOf(A, before);
    long horizon = site.replica.state().horizonSlot();
    assertTrue(kept.isPresent());
    net.drops = packet -> packet.to() == 4;
    net.skip(20_000);
    net.skip(6_000);
    assertTrue(net.replica(1, S1).state().horizonSlot() > horizon);
    assertEquals(kept, net.replica(1, S1).state().versions().asOf(A, before));
    net.drops = _ -> false;
    for (int i = 0; i < 6; i++) {
      net.skip(10_000); // After a longer pause, a replica would wait for its readers (rule D19).
    }
    assertEquals(Optional.empty(), net.replica(1, S1).state().versions().asOf(A, before));
  }

  /// Versions would also be kept for readers (rule D19), but outcomes only for recent states.
  @Test
  void peersForgetNoOutcomeThatARecentStateHas() {
    FederatedReplica peer = net.replica(1, S1);
    List<TxnRecord> kept = outcomes(peer);
    assertFalse(kept.isEmpty());
    for (int i = 0; i < 200 && !peer.state().watermark().isAfter(first.begin()); i++) {
      net.skip(10_000);
    }
    net.skip(10_000);
    assertTrue(peer.state().watermark().isAfter(first.begin()));
    assertEquals(kept, outcomes(peer));
    for (int i = 0; i < 6; i++) {
      net.skip(10_000);
    }
    assertEquals(List.of(), outcomes(peer));
  }

  @Test
  void aRecentStateInUseOutlastsItsBlocks() {
    Manifest stored = new Manifest(site.replica.state().tables(), site.replica.validatorState());
    var query = new Query.OutcomeRows(RangeRepair.checkpointOf(stored), Optional.empty());
    countFor(300);
    net.delivered.clear();
    net.send(new Packet(4, 1, new ReplicaMessage.FetchState(S1, query, true)));
    net.run(100);
    PieceReply piece = repliesOfFirstMember().getFirst();
    assertFalse(piece.isRefusal());
    skipWhileReading(40_000, piece);
    assertTrue(isServed(piece));
  }

  @Test
  void aStoppedReplicaIsRepairedAfterItsPeersHaveRestarted() {
    stopAtDamage();
    net.skip(6_000);
    net.site(1, S1).restart();
    net.site(2, S1).restart();
    net.drops = _ -> false;
    net.run(500);
    countFor(5_000);
    assertRepairedByRange();
  }

  /// Meanwhile the peers collect the counter's damaged version, and overwrite another counter.
  @Test
  void aReplicaThatNeedsDamagedDataAfterALongAbsenceIsRepaired() {
    Key other = Key.utf8("a1");
    write(new Write.Add(other, 1));
    net.skip(6_000);
    net.drops = packet -> packet.to() == 4 || packet.from() == 4;
    net.run(3_000);
    for (int round = 0; round < 8; round++) {
      countFor(100);
      write(round == 4 ? new Write.Put(other, Value.number(10)) : new Write.Add(other, 1));
      net.skip(31_000);
    }
    assertTrue(site.disk.corruptVersion(S1, A, new Random(1)));
    assertTrue(site.disk.corruptVersion(S1, other, new Random(1)));
    site.restart();
    net.drops = _ -> false;
    net.run(1_000);
    countFor(7_000);
    assertRepairedByRange();
    assertEquals(13, number(site.replica.state(), "a1"));
  }

  /// The shard cannot log a checkpoint, since it needs the damaged replica for a quorum.
  @Test
  void aShardThatNeedsAStoppedReplicaRepairsIt() {
    stopAtDamage();
    net.skip(6_000);
    net.site(1, S1).restart();
    net.site(2, S1).restart();
    net.drops = packet -> packet.to() == 3 || packet.from() == 3;
    net.run(8_000);
    assertTrue(site.replica.isAvailable());
    assertEquals(count, number(site.replica.state(), "a"));
    assertFalse(hasFetchedManifest());
  }

  /// Damage that a scrub has not confirmed can be transient, so the old value may become readable.
  @Test
  void aSkippedAdditionMarksItsKeyUpToItsOwnTimestamp() {
    stopAtDamage();
    net.skip(6_000);
    net.site(1, S1).restart();
    net.site(2, S1).restart();
    net.drops = _ -> false;
    net.run(6_000);
    assertRepairedByRange();
    Timestamp last = site.replica.state().latest(A).orElseThrow().ts();
    assertTrue(site.flushed.contains(new StateFlush.Effect.Loses(List.of(A), last)));
  }

  @Test
  void aReplicaThatCannotBeRepairedTransfersTheState() {
    stopAtDamage();
    net.drops = packet -> asksForVersions(packet) && !hasFetchedManifest();
    for (int round = 0; round < 40 && !hasFetchedManifest(); round++) {
      net.skip(7_000);
    }
    countFor(7_000);
    assertRestored();
    assertTrue(hasFetchedManifest());
  }

  private void assertRepairedByRange() {
    assertRestored();
    assertFalse(hasFetchedManifest());
    assertEquals(List.of(), site.disk.findDamage());
  }

  /// Damages a key and an outcome that no later transaction needs.
  private void damageColdData(String key) {
    assertTrue(site.disk.corruptVersion(S1, Key.utf8(key), new Random(1)));
    assertTrue(site.disk.corruptOutcome(new Random(1)));
  }

  private void writeColdData() {
    for (String key : List.of("a1", "a2", "a3", "a4")) {
      write(new Write.Put(Key.utf8(key), Value.wrap(new byte[300_000])));
    }
    write(new Write.Put(Key.utf8("a5"), Value.utf8("genuine")));
    net.skip(6_000);
  }

  @Test
  void damageIsRepairedByRangeFromVerifiedPieces() {
    writeColdData();
    damageColdData("a5");
    net.forges = this::forged;
    net.skip(7_000); // The checkpoint thus has writes that no regular flush has stored.
    countFor(5_000);

    assertRestored();
    assertTrue(hasLied);
    assertEquals(List.of(), site.disk.findDamage());
    assertEquals(
        Optional.of(Value.utf8("genuine")),
        site.replica.state().latest(Key.utf8("a5")).orElseThrow().value());
    assertEquals(net.replica(1, S1).state().digest(), site.replica.state().digest());
    assertFalse(
        net.delivered.stream()
            .anyMatch(
                packet ->
                    packet.message()
                            instanceof ReplicaMessage.FetchState(_, Query.VersionRows rows, _)
                        && rows.from().equals(Key.EMPTY)));
  }

  /// After each pause, the search for damage and the periodic flush are due together.
  @Test
  void periodicFlushesDoNotStarveARepair() {
    writeColdData();
    damageColdData("a5");
    site.flushMillis = 50;
    for (int round = 0; round < 3; round++) {
      countFor(200);
      net.skip(10_000);
    }
    assertRestored();
    assertEquals(List.of(), site.disk.findDamage());
  }

  @Test
  void anInterruptedRepairKeepsTheState() {
    writeColdData();
    damageColdData("a1");
    net.drops = StateTransferTest::asksForVersions;
    net.skip(10_000);
    countFor(2_000);
    assertFalse(site.replica.isAvailable());

    site.restart();
    assertTrue(site.replica.state().isComplete());
    assertTrue(site.replica.state().latest(Key.utf8("a5")).isPresent());
    net.drops = _ -> false;
    net.skip(25_000);
    net.skip(11_000);
    countFor(3_000);
    assertRestored();
    assertEquals(List.of(), site.disk.findDamage());
  }

  /// One piece covers all the keys, so each replica's repair meets the damage of the others.
  @Test
  void replicasWithDamageInDifferentRangesRepairEachOther() {
    for (char key = 'b'; key <= 'l'; key++) {
      write(new Write.Put(Key.utf8("a" + key), Value.utf8("cold")));
    }
    net.skip(6_000);
    List<String> damaged = List.of("ab", "ad", "af", "ah", "aj", "al");
    for (int i = 0; i < damaged.size(); i++) {
      Key key = Key.utf8(damaged.get(i));
      assertTrue(net.site(1 + (i % 3), S1).disk.corruptVersion(S1, key, new Random(1)));
    }
    for (int second = 0; second < 600 && hasDamage(); second++) {
      net.skip(500);
    }
    assertFalse(hasDamage());
    net.skip(2_000);
    countFor(3_000);
    assertRestored();
    assertFalse(hasFetchedManifest());
  }

  @Test
  void damageInTheOldestOutcomeErasesNothing() {
    site.restart(); // The next collection now precedes the next search for damage.
    net.run(100);
    assertTrue(site.disk.corruptOutcome(new Random(1)));
    countFor(5_000);
    net.skip(6_000);
    countFor(3_000);
    assertRestored();
    assertFalse(hasFetchedManifest());
  }

  private boolean hasFetchedManifest() {
    return net.delivered.stream()
        .anyMatch(
            packet ->
                packet.message() instanceof ReplicaMessage.FetchState fetch
                    && fetch.query() instanceof Query.ManifestBytes);
  }

  private boolean hasDamage() {
    return IntStream.rangeClosed(1, 4)
        .anyMatch(member -> !net.site(member, S1).disk.findDamage().isEmpty());
  }

  private static boolean asksForVersions(Packet packet) {
    return packet.message() instanceof ReplicaMessage.FetchState fetch
        && fetch.query() instanceof Query.VersionRows;
  }

  /// Returns the number of checkpoints from which the receiver has requested rows.
  private long checkpointsRead() {
    return net.delivered.stream()
        .flatMap(
            packet ->
                packet.message() instanceof ReplicaMessage.FetchState(_, Query.VersionRows rows, _)
                    ? Stream.of(rows.checkpoint())
                    : Stream.empty())
        .distinct()
        .count();
  }

  /// Member 2 halts the shard until the receiver reads the applied state, and then resumes.
  private void interruptHalt(boolean censors) {
    Predicate<Packet> slow =
        packet ->
            packet.message() instanceof ReplicaMessage.StateReply(_, PieceReply reply)
                && (packet.from() == 2 || reply.query() instanceof Query.VersionRows);
    Predicate<Packet> lost =
        slow.or(packet -> censors && packet.message() instanceof ReplicaMessage.Submit);
    net.drops = lost.or(packet -> packet.from() == 2);
    site.replica.transferState(CONFIGURATION);
    net.run(4_500);
    assertEquals(1, checkpointsRead());
    long height = net.replica(1, S1).appliedHeight();
    net.drops = lost;
    net.run(6_000);
    assertTrue(net.replica(1, S1).appliedHeight() > height);
    net.drops = _ -> false;
    net.run(4_000);
    assertRestored();
    assertEquals(1, checkpointsRead());
    // Rows this recent are served even without the checkpoint (rule D16), but its manifest is not.
    PieceReply manifest =
        repliesOfFirstMember().stream()
            .filter(reply -> reply.query() instanceof Query.ManifestBytes && !reply.isRefusal())
            .findFirst()
            .orElseThrow();
    assertTrue(isServed(manifest));
  }

  @Test
  void aCollectionAfterAHaltDoesNotRestartATransfer() {
    interruptHalt(true);
  }

  @Test
  void aCheckpointThatIsLoggedLateDoesNotRestartATransfer() {
    interruptHalt(false);
  }

  /// Completes a transfer, and returns member 1's replies.
  private List<PieceReply> transferredPieces() {
    site.replica.transferState(CONFIGURATION);
    net.run(1_000);
    assertRestored();
    return repliesOfFirstMember();
  }

  private List<PieceReply> repliesOfFirstMember() {
    return net.delivered.stream()
        .flatMap(
            packet ->
                packet.from() == 1
                        && packet.message()
                            instanceof ReplicaMessage.StateReply(_, PieceReply reply)
                    ? Stream.of(reply)
                    : Stream.empty())
        .toList();
  }

  private boolean isServed(PieceReply piece) {
    net.delivered.clear();
    net.send(
        new Packet(
            4, 1, new ReplicaMessage.FetchState(S1, piece.query(), piece.body().isPresent())));
    net.run(100);
    return net.delivered.contains(new Packet(1, 4, new ReplicaMessage.StateReply(S1, piece)));
  }

  private void skipWhileReading(long millis, PieceReply piece) {
    net.send(new Packet(4, 1, new ReplicaMessage.FetchState(S1, piece.query(), false)));
    net.skip(millis);
  }

  @Test
  void aCheckpointInUseKeepsItsRowsWithoutAClaim() {
    List<PieceReply> pieces = transferredPieces();
    for (int i = 0; i < 3; i++) {
      countFor(100);
      skipWhileReading(400_000, pieces.getFirst());
    }
    // After a long pause, a replica collects nothing until its readers can renew (rule D19).
    for (int i = 0; i < 18; i++) {
      countFor(100);
      skipWhileReading(9_500, pieces.getFirst());
    }
    assertTrue(net.replica(1, S1).state().watermark().isAfter(first.begin()));
    pieces.forEach(piece -> assertTrue(isServed(piece), piece.query().toString()));
    net.skip(5_000); // Flushes the last collection, so that the restart does not replay it.
    net.site(1, S1).restart();
    net.run(500);
    assertEquals(net.replica(3, S1).state().tables(), net.replica(1, S1).state().tables());
  }

  @Test
  void aCheckpointInUseEndsAfterADay() {
    PieceReply piece = transferredPieces().getFirst();
    skipWhileReading(25 * 3_600_000L, piece);
    assertFalse(isServed(piece));
    net.skip(31_000); // The state before the pause is recent until then.
    assertEquals(List.of(), outcomes(net.replica(1, S1)));
  }

  @Test
  void anUnusedCheckpointEnds() {
    PieceReply piece = transferredPieces().getFirst();
    net.skip(70_000);
    assertFalse(isServed(piece));
  }

  @Test
  void aTransferRestartsSoonAfterPeersHaveLostItsCheckpoint() {
    net.drops = StateTransferTest::asksForVersions;
    site.replica.transferState(CONFIGURATION);
    net.run(6_000);
    net.site(1, S1).restart();
    net.site(3, S1).restart();
    net.drops = _ -> false;
    net.run(3_000);
    assertRestored();
  }

  @Test
  void aReceiverThatRestartsWaitsOnlyForTheGapBetweenClaims() {
    net.drops = StateTransferTest::asksForVersions;
    site.replica.transferState(CONFIGURATION);
    net.run(1_000);
    site.restart();
    net.drops = _ -> false;
    net.run(6_000);
    assertRestored();
  }

  @Test
  void oneRefusalDoesNotRestartATransfer() {
    net.drops = packet -> packet.to() != 2 && asksForVersions(packet);
    net.forges =
        packet ->
            packet.from() == 2
                    && packet.message() instanceof ReplicaMessage.StateReply(_, PieceReply reply)
                ? new Packet(
                    2,
                    4,
                    new ReplicaMessage.StateReply(
                        S1, new PieceReply(reply.query(), Hash.ZERO, Optional.empty())))
                : packet;
    site.replica.transferState(CONFIGURATION);
    net.run(6_000);
    net.drops = _ -> false;
    net.run(3_000);
    assertRestored();
    assertEquals(1, checkpointsRead());
  }

  @Test
  void aLongTransferWaitsLongerForAPiece() {
    net.drops = StateTransferTest::asksForVersions;
    site.replica.transferState(CONFIGURATION);
    net.run(1_000);
    net.skip(15_000);
    // Peers are silent while they skip the rows that were written since the checkpoint.
    net.drops =
        packet -> packet.message() instanceof ReplicaMessage.FetchState(_, Query.IndexRows _, _);
    net.run(1_500);
    net.skip(25_000);
    net.drops = _ -> false;
    net.run(3_000);
    assertRestored();
    assertEquals(1, checkpointsRead());
  }

  @Test
  void aTransferWaitsForTheBodyOfAConfirmedPiece() {
    net.drops =
        packet ->
            packet.message() instanceof ReplicaMessage.StateReply(_, PieceReply reply)
                && reply.query() instanceof Query.VersionRows
                && reply.body().isPresent();
    site.replica.transferState(CONFIGURATION);
    net.run(2_000);
    net.skip(30_000);
    net.drops = _ -> false;
    net.run(3_000);
    assertRestored();
    assertEquals(1, checkpointsRead());
  }

  @Test
  void aRestartRightAfterTheErasureResumesTheTransfer() {
    net.drops = StateTransferTest::asksForVersions;
    site.replica.transferState(CONFIGURATION);
    net.run(1_000);
    site.disk.wipe();
    site.restart();
    assertTrue(site.replica.needsState());
    net.drops = _ -> false;
    net.run(6_000);
    site.restart();
    net.run(100);
    assertRestored();
  }

  @Test
  void aRepairQuerySkipsABoundedNumberOfBytes() {
    var query = new Query.OneVersion(A, Timestamp.MAX, net.replica(1, S1).state().slot());
    for (int written = 1; written <= 2; written++) {
      write(new Write.Put(A, Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX])));
      net.delivered.clear();
      net.send(new Packet(4, 1, new ReplicaMessage.FetchState(S1, query, false)));
      net.run(100);
      assertEquals(
          written < 2,
          net.delivered.stream()
              .anyMatch(packet -> packet.message() instanceof ReplicaMessage.StateReply));
    }
  }
}
