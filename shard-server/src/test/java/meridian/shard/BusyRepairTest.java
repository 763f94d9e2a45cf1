package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static meridian.shard.TransferFixture.among;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.shard.TransferFixture.Letter;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import meridian.storage.RowSpan;
import meridian.storage.StateExtent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// C repairs its state while the shard takes writes (rule M3).
@Tag("slow")
class BusyRepairTest {
  private static final long TICK_MICROS = 50_000;

  private final TransferFixture fixture = new TransferFixture(TransferFixture.FORGETFUL);
  private final TransferFixture.Machine damaged = fixture.machines.get(C);

  /// The chunks under way, with their times of arrival.
  private final Deque<Map.Entry<Long, Letter>> chunks = new ArrayDeque<>();

  BusyRepairTest() {
    fixture.run(1_000_000, A, B, C);
    for (int key = 10; key < 50; key++) {
      fixture.write(A, "k" + key, 64, A, B, C);
    }
    fixture.run(200_000, A, B, C);
    fixture.lost = BusyRepairTest::isChunk;
  }

  @Test
  void aRepairEndsAlthoughPeersTakeOverASecondToAnswer() {
    assertTrue(damaged.disk.corruptVersion(SHARD, Key.utf8("k20"), new Random(1)));

    for (int tick = 0; tick < 240; tick++) {
      writeAndTick(1_500_000);
    }

    assertEquals(List.of(), damaged.state.damage(SHARD));
  }

  @Test
  void aLongRepairLetsFlushesThrough() {
    var all = new StateExtent.Versions(RowSpan.ALL);
    damaged.replica().damage().found(new CorruptRecord(SHARD, all, "a file is missing"));
    long behindMax = 0;

    for (int tick = 0; tick < 60; tick++) {
      writeAndTick(TICK_MICROS);
      long stored = damaged.state.tables(SHARD).orElseThrow().slot();
      behindMax = Math.max(behindMax, fixture.slot(C) - stored);
    }

    assertTrue(damaged.replica().damage().repairsStored() > 20);
    assertTrue(behindMax < 20, behindMax + " entries waited for a flush");
  }

  /// A follower knows that an entry is chosen before the leader does, so its state is often ahead.
  @Test
  void aLeaderKeepsAChunkUntilItLearnsThatItsSlotIsChosen() {
    TransferFixture.Machine leader = fixture.machines.get(A);
    fixture.lost = letter -> letter.to().equals(A) && !letter.from().equals(A) && !isChunk(letter);
    fixture.write(A, "busy", 1, A, B, C);
    tickAll();
    tickAll();
    assertTrue(fixture.slot(B) > fixture.slot(A));
    assertTrue(leader.disk.corruptVersion(SHARD, Key.utf8("k20"), new Random(1)));
    leader.replica().damage().found(leader.state.damage(SHARD).getFirst());
    tickAll();
    assertTrue(fixture.delivered.stream().anyMatch(BusyRepairTest::isChunk));
    assertEquals(0, leader.replica().damage().repairsStored());

    fixture.lost = BusyRepairTest::isChunk;
    fixture.deliver(among(A, B, C));
    tickAll();
    assertEquals(1, leader.replica().damage().repairsStored());
  }

  private void tickAll() {
    fixture.micros += TICK_MICROS;
    List.of(A, B, C).forEach(node -> fixture.step(node, new Input.Tick()));
    fixture.deliver(among(A, B, C));
  }

  private void writeAndTick(long chunkMicros) {
    fixture.write(A, "busy", 1, A, B, C);
    tickAll();
    fixture.letters.stream()
        .filter(BusyRepairTest::isChunk)
        .forEach(chunk -> chunks.add(Map.entry(fixture.micros + chunkMicros, chunk)));
    fixture.letters.clear();
    while (!chunks.isEmpty() && chunks.getFirst().getKey() <= fixture.micros) {
      Letter chunk = chunks.removeFirst().getValue();
      fixture.step(C, new Input.Deliver(chunk.from(), Timestamp.ZERO, chunk.message()));
    }
  }

  private static boolean isChunk(Letter letter) {
    return letter.message() instanceof StateMessage.SnapshotChunk;
  }
}
