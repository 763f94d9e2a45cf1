package meridian.coordinate.commit;

import static meridian.coordinate.CoordinatorFixture.key;
import static meridian.coordinate.CoordinatorFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.coordinate.CoordinatorFixture;
import meridian.model.Isolation;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

/// Tests how a coordinator admits range deletions and divides them among shards (rule X15).
class RangeDeletionChecksTest {
  private final CoordinatorFixture fixture = new CoordinatorFixture();

  @Test
  void eachShardGetsItsPartOfTheRange() {
    fixture.commit(delete("c", "p"), put("a"));
    assertEquals(
        List.of(delete("c", "h"), put("a")), fixture.part(CoordinatorFixture.LOW).writes());
    assertEquals(List.of(delete("h", "p")), fixture.part(CoordinatorFixture.MIDDLE).writes());
  }

  @Test
  void malformedAndReservedRangesAreRefused() {
    assertRefused("precede", put("a"), delete("b", "c"));
    assertRefused("overlapping", delete("a", "c"), delete("b", "d"));
    assertRefused("put the number", delete("a", "c"), new Write.Add(key("b"), 1));
    assertRefused("empty", delete("b", "a"));
    assertRefused("limit", delete("a", "b".repeat(5_000)));
    assertRefused("reserved", new Write.DeleteRange(KeyRange.from(key("a"))));
  }

  @Test
  void snapshotIsolationIsRefused() {
    fixture.from(
        CoordinatorFixture.CLIENT,
        new ClientMessage.Commit(
            1,
            fixture.txn(),
            List.of(),
            List.of(delete("a", "b")),
            Timestamp.ZERO,
            1_000_000,
            Isolation.SNAPSHOT,
            fixture.clock()));
    assertTrue(fixture.takeOne(ClientMessage.Refused.class).message().contains("use serializable"));
  }

  private void assertRefused(String reason, Write... writes) {
    fixture.commit(writes);
    String message = fixture.takeOne(ClientMessage.Refused.class).message();
    assertTrue(message.contains(reason), message);
    assertEquals(List.of(), fixture.sent);
  }

  private static Write delete(String start, String end) {
    return new Write.DeleteRange(KeyRange.of(key(start), key(end)));
  }
}
