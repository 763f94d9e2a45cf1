package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.among;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.shard.TransferFixture.Letter;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A transfer that is disturbed while it copies outcomes ends, and loses none (rules M5, M13).
class OutcomeTransferTest {
  private static final int SEEDS = Integer.getInteger("seeds", 10);
  private static final List<NodeId> ALL = List.of(A, B, C);

  /// A chunk holds one or two outcomes.
  private static final Tuning SMALL_PIECES =
      Tuning.builder().flushBytes(64).flushEntries(1).flushMicros(1).retainedEntries(40).build();

  @Test
  void faultsDuringTheCopyLoseNoOutcome() {
    for (int seed = 0; seed < SEEDS; seed++) {
      transferWithFaults(SMALL_PIECES, seed);
    }
  }

  @Test
  @Tag("slow")
  void faultsDuringTheCopyLoseNoOutcomeWhileOldOnesAreCollected() {
    for (int seed = 0; seed < SEEDS; seed++) {
      transferWithFaults(TransferFixture.FORGETFUL, seed);
    }
  }

  private static void transferWithFaults(Tuning tuning, int seed) {
    var random = new Random(seed);
    var fixture = new TransferFixture(tuning);
    fixture.run(50_000, A, B, C);
    fixture.run(1_000_000, A, B);
    for (int i = 0; i < 90; i++) {
      write(fixture, A, random);
    }
    fixture.run(300_000, A, B);
    boolean isDamaged = false;
    for (int trip = 0; trip < 80; trip++) {
      fixture.micros += 50_000;
      ALL.forEach(node -> fixture.step(node, new Input.Tick()));
      fixture.deliver(among(A, B));
      if (fixture.leads(A) || fixture.leads(B)) {
        write(fixture, fixture.leads(A) ? A : B, random);
      }
      fixture.deliver(letter -> letter.from().equals(C));
      fixture.deliver(letter -> letter.to().equals(C));
      if (!hasAskedForOutcomes(fixture)) {
        continue;
      }
      NodeId node = ALL.get(random.nextInt(ALL.size()));
      switch (random.nextInt(16)) {
        case 0 -> fixture.restart(node);
        case 1 -> fixture.letters.removeIf(letter -> letter.from().equals(C));
        case 2 -> redirectFetches(fixture);
        case 3 -> fixture.letters.addAll(List.copyOf(fixture.letters));
        case 4 -> isDamaged = isDamaged || fixture.machines.get(A).disk.corruptOutcome(random);
        case 5 ->
            isDamaged =
                isDamaged
                    || fixture.machines.get(A).disk.damage(MemoryDisk.Fault.ZEROED_SECTOR, random);
        default -> {}
      }
    }
    assertTrue(hasAskedForOutcomes(fixture), "no transfer with seed " + seed);
    fixture.run(15_000_000, A, B, C);
    for (int i = 0; i < 20 && fixture.slot(B) != fixture.slot(C); i++) {
      fixture.run(50_000, A, B, C);
    }
    ShardState receiver = fixture.machines.get(C).replica().shardState();
    assertTrue(receiver.isComplete(), "seed " + seed);
    assertEquals(
        fixture.machines.get(B).replica().shardState().digest(), receiver.digest(), "seed " + seed);
  }

  private static void write(TransferFixture fixture, NodeId leader, Random random) {
    var put = new Write.Put(Key.utf8("k" + random.nextInt(2)), Value.EMPTY);
    if (random.nextInt(8) == 0) {
      fixture.write(leader, put, A, B);
    } else {
      fixture.abort(leader, put, A, B);
    }
  }

  private static boolean hasAskedForOutcomes(TransferFixture fixture) {
    return fixture.fetches().stream()
        .anyMatch(m -> m.after() instanceof StateMessage.Cursor.Outcomes);
  }

  /// Redirects chunk requests to the other replica, as after a change of source.
  private static void redirectFetches(TransferFixture fixture) {
    fixture.letters.replaceAll(
        letter ->
            letter.message() instanceof StateMessage.SnapshotFetch
                ? new Letter(letter.from(), letter.to().equals(A) ? B : A, letter.message())
                : letter);
  }
}
