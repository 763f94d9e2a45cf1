package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Input;
import meridian.shard.TransferFixture.Letter;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.Version;
import org.junit.jupiter.api.Test;

/// The source's leader is cut off during a split. When its links recover, its last chunk arrives,
/// and its replica of the target needs a state transfer. No deleted value may return (rules H3,
/// M5).
class RepeatedCopyTest {
  private static final ShardId TARGET = new ShardId(2);
  private static final Key Z = Key.utf8("z");
  private static final List<NodeId> ALL = List.of(B, A, C);
  private static final Predicate<Letter> IS_PIECE =
      letter -> letter.message() instanceof ParticipantMessage.CopyKeys;

  private final TransferFixture fixture = new TransferFixture(TransferFixture.FORGETFUL);

  @Test
  void aLatePieceBringsNoDeletedKeyBackAfterATransfer() {
    fixture.machines.values().forEach(machine -> machine.host.allowsReferences = false);
    fixture.run(1_000_000, A, B, C);
    for (int i = 0; i < 100; i++) {
      fixture.write(A, "n" + i, 100, A, B, C);
    }
    fixture.write(A, "z", 1, A, B, C);
    var plan = new Migrations.Plan(SHARD, TARGET, KeyRange.from(Key.utf8("m")), ALL);
    var mapped = new Input.Mapped(TransferFixture.LAYOUT.map().planning(plan), List.of(A));
    ALL.forEach(node -> fixture.step(node, mapped));
    Letter late = firstPiece();

    fixture.lost = IS_PIECE;
    fixture.run(2_000_000, B, C);
    fixture.delete(fixture.leads(B) ? B : C, "z", B, C);
    // The target's plan stays open, as during a long copy.
    fixture.lost = letter -> letter.message() instanceof ParticipantMessage.KeysMigrated;
    fixture.run(2_000_000, B, C);
    assertEquals(Optional.empty(), target(B).latest(Z).orElseThrow().value());

    fixture.lost = _ -> false;
    healWithSlowTransfer(late);
    assertEquals(Optional.empty(), target(B).latest(Z), "the deletion is not collected");
    assertTrue(target(A).isComplete() && !target(A).ownership().lacks(KeyRange.point(Z)));
    assertEquals(Optional.empty(), target(A).latest(Z).flatMap(Version::value));
  }

  /// Runs until A has sent a chunk, and returns it undelivered.
  private Letter firstPiece() {
    for (int step = 0; step < 40 && fixture.letters.isEmpty(); step++) {
      tick();
      fixture.deliver(IS_PIECE.negate());
    }
    return fixture.letters.removeFirst();
  }

  /// Delivers the late migration chunk right after the snapshot offer, and then one chunk of the
  /// target's state per tick.
  private void healWithSlowTransfer(Letter late) {
    Predicate<Letter> isChunk =
        letter ->
            letter.message() instanceof StateMessage.SnapshotChunk m && m.shard().equals(TARGET);
    for (int step = 0; step < 10 && fixture.letters.isEmpty(); step++) {
      tick();
      fixture.deliver(isChunk.negate());
    }
    fixture.letters.add(late);
    for (int step = 0; step < 120; step++) {
      fixture.deliver(isChunk.negate());
      fixture.letters.stream().findFirst().ifPresent(next -> fixture.deliver(next::equals));
      tick();
    }
  }

  private void tick() {
    fixture.micros += 50_000;
    ALL.forEach(node -> fixture.step(node, new Input.Tick()));
  }

  private ShardState target(NodeId node) {
    return fixture.machines.get(node).node.replica(TARGET).orElseThrow().shardState();
  }
}
