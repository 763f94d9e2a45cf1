package meridian.shard.transfer;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.Log;
import meridian.paxos.PaxosMessage;
import meridian.shard.TransferFixture;
import meridian.shard.Tuning;
import meridian.state.StateMessage;
import meridian.storage.LogArchive;
import meridian.storage.ShardMetadata;
import org.junit.jupiter.api.Test;

/// Tests that a state transfer finishes while clients keep writing (rules M12 and M13).
class BusyTransferTest {
  private static final int PIECE_BYTES = 4_096;
  private static final long STEP_MICROS = 50_000;

  private final TransferFixture fixture = start();

  private int keys;

  /// Starts a shard whose state has 60 chunks, and whose in-memory log holds the equivalent of 8. C
  /// stores four chunks per step.
  private static TransferFixture start() {
    var fixture =
        new TransferFixture(
            Tuning.builder()
                .flushBytes(PIECE_BYTES)
                .flushEntries(1)
                .flushMicros(1)
                .retainedEntries(0)
                .build());
    fixture.run(STEP_MICROS, A, B, C);
    fixture.run(1_000_000, A, B);
    for (int i = 0; i < 60; i++) {
      fixture.write(A, "state" + i, PIECE_BYTES, A, B);
    }
    fixture.run(1_000_000, A, B);
    fixture.machines.get(C).isSlow = true;
    return fixture;
  }

  @Test
  void oneTransferIsEnoughUnderASteadyLoad() {
    catchUpUnderLoad();

    assertEquals(1, attempts());
    assertEquals(0, refusals());
    load(2);
    assertEquals(0, archived(), "the archive outlasts its use");
  }

  /// B keeps no archive, and soon refuses. Its refusal comes again after C has turned to A.
  @Test
  void theLeaderContinuesWhatANearReplicaHasBegun() {
    fixture.step(C, new Input.Measured(A, 100_000));
    fixture.step(C, new Input.Measured(B, 500));
    for (int i = 0;
        fromB().noneMatch(m -> m.sentAtSlot() == SnapshotSender.UNAVAILABLE_SLOT);
        i++) {
      assertTrue(i < 100, "B does not refuse");
      load(1);
    }
    load(2);
    // C stores all received chunks, and the next has not arrived yet.
    fixture.machines.get(C).isSlow = false;
    fixture.step(C, new Input.Tick());
    var asked =
        fixture.letters.stream()
            .map(TransferFixture.Letter::message)
            .filter(StateMessage.SnapshotFetch.class::isInstance)
            .map(StateMessage.SnapshotFetch.class::cast)
            .toList()
            .getLast();
    var late =
        new StateMessage.SnapshotChunk(
            SHARD,
            asked.ballot(),
            asked.slot(),
            asked.after(),
            SnapshotSender.UNAVAILABLE_SLOT,
            List.of(),
            List.of(),
            Optional.empty());
    fixture.step(C, new Input.Deliver(B, Timestamp.ZERO, late));
    fixture.machines.get(C).isSlow = true;

    catchUpUnderLoad();

    assertEquals(1, attempts());
  }

  /// The leader repeats its offer until it hears that the transfer has ended.
  @Test
  void aLateOfferDoesNotKeepTheArchiveInTheMemoryOfTheReceiver() {
    loadUntilArchived();
    TransferFixture.Machine c = fixture.machines.get(C);
    long before = fixture.slot(C);
    for (int i = 0; fixture.slot(C) == before; i++) {
      assertTrue(i < 200, "the transfer does not end");
      fixture.deliver(TransferFixture.among(A, B, C));
      fixture.endFlush(C);
    }
    ShardMetadata newer = fixture.machines.get(A).state.tables(SHARD).orElseThrow();
    var offer = new StateMessage.SnapshotOffer(SHARD, c.replica().replica().ballot(), newer);
    fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, offer));
    load(5);

    assertEquals(2, attempts());
    assertTrue(c.state.tables(SHARD).orElseThrow().slot() >= newer.slot(), "C does not flush");
  }

  /// The replica acknowledges nothing until it has the whole log, so the leader must keep sending
  /// without acknowledgements.
  @Test
  void aReplicaOnAnEmptyDiskIsRepairedUnderLoad() {
    fixture.loseDisk(C);

    catchUpUnderLoad();

    assertEquals(1, attempts());
    assertFalse(fixture.machines.get(C).replica().replica().isDamaged());
  }

  @Test
  void aPauseOfTheReceiverDoesNotEndItsTransfer() {
    loadUntilArchived();
    for (int i = 0; i < 60; i++) {
      step(A, B);
    }

    catchUpUnderLoad();

    assertEquals(1, attempts());
  }

  @Test
  void aReceiverThatIsDownLosesTheArchive() {
    loadUntilArchived();
    fixture.run(12_000_000, A, B);
    step(A, B);

    assertEquals(0, archived());
  }

  /// C stores one chunk per second, while clients write the equivalent of twenty.
  @Test
  void aSlowReceiverHoldsBackNoWriteAndFillsNeitherHeapNorDisk() {
    fixture.machines.get(A).disk.limitArchive(40 * PIECE_BYTES);
    loadUntilArchived();
    fixture.machines.get(C).isStuck = true;
    for (int second = 0; second < 8; second++) {
      fixture.endFlush(C);
      load(20);
      Log log = fixture.machines.get(A).replica().group().log();
      assertTrue(log.slotLast() - log.slotFirst() < 30, "the log in memory grows");
      assertTrue(archived() < 120, archived() + " entries are archived");
    }

    assertEquals(0, refusals());
    assertTrue(attempts() > 1, "the leader does not notice what its disk has dropped");
  }

  @Test
  void aSecondTransferIsLikeTheFirst() {
    catchUpUnderLoad();
    fixture.run(1_000_000, A, B);
    for (int i = 0; i < 30; i++) {
      step(A, B);
    }
    fixture.delivered.clear();

    catchUpUnderLoad();

    assertEquals(1, attempts());
    assertEquals(0, refusals());
  }

  @Test
  void aRestartOfTheLeaderCostsOneMoreTransfer() {
    loadUntilArchived();
    fixture.machines.get(C).isStuck = true;
    fixture.restart(A);
    Log log = fixture.machines.get(A).replica().group().log();
    assertTrue(log.slotLast() - log.slotFirst() < 30, "the start has loaded the archive");
    fixture.run(3_000_000, A, B);
    fixture.machines.get(C).isStuck = false;

    catchUpUnderLoad();

    assertEquals(2, attempts());
  }

  private void loadUntilArchived() {
    for (int i = 0; archived() < 5; i++) {
      assertTrue(i < 100, "nothing is archived");
      load(1);
    }
  }

  private void catchUpUnderLoad() {
    for (int i = 0; fixture.slot(C) < fixture.slot(A) - 2; i++) {
      assertTrue(i < 200, "the transfer does not end");
      load(1);
    }
    fixture.catchUp(leader());
  }

  private void load(int steps) {
    for (int i = 0; i < steps; i++) {
      step(A, B, C);
    }
  }

  private void step(NodeId... up) {
    fixture.write(leader(), "load" + keys++, PIECE_BYTES, up);
    fixture.run(STEP_MICROS, up);
  }

  private NodeId leader() {
    return fixture.leads(A) ? A : B;
  }

  private long archived() {
    LogArchive archive = fixture.machines.get(A).log.archive();
    return archive.cutThrough(SHARD) - archive.droppedThrough(SHARD);
  }

  private long attempts() {
    return fixture.fetches().stream().map(StateMessage.SnapshotFetch::slot).distinct().count();
  }

  private Stream<StateMessage.SnapshotChunk> fromB() {
    return fixture.delivered.stream()
        .filter(letter -> letter.from().equals(B))
        .map(TransferFixture.Letter::message)
        .filter(StateMessage.SnapshotChunk.class::isInstance)
        .map(StateMessage.SnapshotChunk.class::cast);
  }

  private long refusals() {
    return fixture.delivered.stream()
        .filter(letter -> letter.message() instanceof CoordinatorMessage.Busy)
        .count();
  }

  /// The leader sends these entries during the transfer too, and C drops them.
  @Test
  void theLogFollowsATransferAtOnceHoweverMuchWasWrittenMeanwhile() {
    var large = new TransferFixture();
    large.leaveBehind();
    large.machines.get(C).isStuck = true;
    large.run(1_000_000, A, B, C);
    for (int i = 0; i < 50; i++) {
      large.write(A, "large" + i, 100_000, A, B, C);
    }
    large.run(500_000, A, B, C);
    long written = large.slot(A);
    large.machines.get(C).isStuck = false;
    // The leader needs no probe (rule M14) to learn of this loss.
    large.lost = letter -> letter.message() instanceof PaxosMessage.Accept m && m.probe() > 0;
    large.run(300_000, A, B, C);

    assertTrue(large.slot(C) >= written, "C has applied " + large.slot(C) + " of " + written);
  }
}
