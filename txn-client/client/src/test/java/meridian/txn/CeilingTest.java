package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import org.junit.jupiter.api.Test;

class CeilingTest {
  private static final ShardId ASKED = new ShardId(1);
  private static final ShardId OTHER = new ShardId(2);
  private static final OptionalLong MAP = OptionalLong.of(7);

  private static Ceiling ceiling(OptionalLong map) {
    Timestamp at = Timestamp.ofMillis(1);
    return new Ceiling(
        at, true, at, List.of(KeyRange.prefix(Key.utf8("a"))), Set.of(ASKED), map, false);
  }

  private static Reading.Page page(ShardId shard, String key) {
    return new Reading.Page(
        shard, 1, 1, KeyRange.point(Key.utf8(key)), List.of(), Optional.empty());
  }

  @Test
  void otherKeysOfItsShardsAreCoveredOnlyUnderTheSameMap() {
    assertTrue(ceiling(MAP).concerns(page(ASKED, "b"), MAP));
    assertFalse(ceiling(MAP).concerns(page(OTHER, "z"), MAP));
    assertFalse(ceiling(MAP).concerns(page(ASKED, "z"), OptionalLong.of(8)));
    assertFalse(ceiling(OptionalLong.empty()).concerns(page(ASKED, "b"), OptionalLong.empty()));
  }

  @Test
  void aDemandedProofCoversOnlyTheKeysThatWereAskedFor() {
    Ceiling demanded = ceiling(MAP).provenAt(Timestamp.ofMillis(2));
    assertTrue(demanded.concerns(page(ASKED, "a1"), MAP));
    assertFalse(demanded.concerns(page(ASKED, "b"), MAP));
    assertFalse(demanded.includes(ceiling(MAP)));
  }

  @Test
  void theKeysThatWereAskedForStayCoveredAfterAMigration() {
    assertTrue(ceiling(MAP).concerns(page(OTHER, "a1"), OptionalLong.of(8)));
  }
}
