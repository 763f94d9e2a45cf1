package meridian.coordinate.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import meridian.storage.Feature;
import org.junit.jupiter.api.Test;

/// When reads are marked (rule N39).
class EpochMarkTest {
  @Test
  void marksAwaitARebuildAndTheUpgrade() {
    assertEquals(EpochMark.NONE, EpochMark.of(0, _ -> true));
    assertEquals(EpochMark.NONE, EpochMark.of(-7, Feature.REBUILD_MARKS::equals));
    assertTrue(EpochMark.of(-7, Feature.EPOCHS::equals).bits() > 0);
    assertTrue(EpochMark.of(-7, Feature.TURNS::equals).bits() > 0);
  }
}
