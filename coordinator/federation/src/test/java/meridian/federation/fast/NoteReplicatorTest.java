package meridian.federation.fast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.federation.entry.Request;
import meridian.federation.fast.FastMessage.NoteStored;
import meridian.federation.fast.FastMessage.StoreNote;
import meridian.federation.validate.TestParts;
import meridian.ledger.format.Hash;
import org.junit.jupiter.api.Test;

class NoteReplicatorTest {
  private static final Request.Note NOTE = new Request.Note(Hash.of(new byte[1]));
  private final ScriptedShard shard = new ScriptedShard();

  @Test
  void aNoteIsAcceptedOnceAQuorumHasStoredIt() {
    shard.pass(0);
    assertEquals(Optional.empty(), shard.replica().submit(NOTE, shard.now()));
    shard.pass(0);
    IntStream.of(3, 4, 4, 5).forEach(from -> shard.receive(from, new NoteStored(NOTE.hash())));
    assertFalse(notes().isAccepted(NOTE.hash()));
    shard.receive(1, new NoteStored(NOTE.hash()));
    assertTrue(notes().isAccepted(NOTE.hash()));
  }

  @Test
  void aStoredNoteOutlastsARestartAndTheWatermark() {
    shard.receive(4, new StoreNote(NOTE.hash()));
    assertTrue(shard.hasSent(NoteStored.class));
    shard.pass(700_000);
    shard.commit();
    assertEquals(List.of(NOTE), shard.submitted());
    shard.restart();
    shard.pass(1_000);
    shard.pass(0);
    assertEquals(List.of(NOTE), shard.submitted());
    shard.commit(TestParts.signed(1, TestParts.S1, NOTE));
    assertEquals(List.of(), notes().unlogged());
  }

  @Test
  void eachReplicaMayStore64Notes() {
    for (int i = 0; i < 100; i++) {
      shard.receive(4, new StoreNote(new Hash(0, 0, 0, i)));
      assertEquals(i < 64, shard.hasSent(NoteStored.class));
    }
    shard.receive(3, new StoreNote(NOTE.hash()));
    assertTrue(shard.hasSent(NoteStored.class));
  }

  private NoteReplicator notes() {
    return shard.replica().fastPath().notes();
  }
}
