package meridian.participant.stage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.Stage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.state.StateMessage;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateGap;
import meridian.storage.Version;
import org.junit.jupiter.api.Test;

/// A replica that has stored a stage's commit receives a chunk of a gap (rules M32, L49).
class StageGapTest {
  private static final Key KEY = Key.utf8("a");
  private static final TxnId ID = new TxnId(new Timestamp(1), 1, 1, 0);
  private static final long COMMIT_SLOT = 8;
  private static final long STORED_SLOT = 10;
  private static final Version INSTALLED = version(COMMIT_SLOT);

  @Test
  void theReceiverTakesTheRowsThatItHasNotInstalled() {
    var commit = new Stage.Committed(ID, List.of(), INSTALLED.ts(), COMMIT_SLOT, false);
    assertEquals(List.of(new SnapshotRow(KEY, List.of(INSTALLED))), taken(List.of(stage(commit))));
  }

  @Test
  void otherwiseItTakesNoValueOfAStoredSlot() {
    assertEquals(List.of(), taken(List.of()));
    assertEquals(List.of(), taken(List.of(stage(new Stage.Open()))));
  }

  private static List<SnapshotRow> taken(List<Stage> stages) {
    var chunk =
        new StateMessage.SnapshotChunk(
            new ShardId(1),
            Ballot.ZERO,
            20,
            new StateMessage.Cursor.Keys(Key.EMPTY),
            20,
            List.of(new SnapshotRow(KEY, List.of(INSTALLED, version(COMMIT_SLOT - 1)))),
            List.of(),
            Optional.empty(),
            Timestamp.ZERO,
            Optional.of(new StateGap.Bound(STORED_SLOT, Ballot.ZERO, INSTALLED.ts())));
    ShardMetadata stored = ShardMetadata.builder().slot(STORED_SLOT).stages(stages).build();
    return chunk.supplementing(stored, stored).rows();
  }

  private static Stage stage(Stage.Phase phase) {
    KeyRange keys = KeyRange.point(KEY);
    return new Stage(
        ID, ID, 5, 0, 1, 0, keys, keys, List.of(), List.of(), List.of(), phase, List.of());
  }

  private static Version version(long slot) {
    return new Version(new Timestamp(slot), slot, Optional.of(Value.number(slot)));
  }
}
