package meridian.harness.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.harness.workload.Findings;
import meridian.model.Change;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

class WatchCheckTest {
  private final Findings findings = new Findings();
  private final WatchCheck check = new WatchCheck(findings);

  @Test
  void acceptsACompleteStream() {
    check.expect(new Timestamp(2), Map.of(Key.utf8("a"), 2L));
    deliver(1, 1, "a", "b");
    assertTrue(check.isBehind());
    deliver(2, 2, "a", "b");
    assertFalse(check.isBehind());
    assertEquals(List.of(), findings.list());
  }

  @Test
  void findsAGap() {
    deliver(2, 2, "a", "b");
    assertFound("does not follow");
  }

  @Test
  void findsADuplicate() {
    deliver(1, 1, "a", "b");
    deliver(2, 1, "a", "b");
    assertFound("does not follow");
  }

  @Test
  void findsPartOfATransaction() {
    deliver(1, 1, "a");
    assertFound("part of a transaction");
  }

  @Test
  void findsAChangeBehindReportedProgress() {
    check.revision(new Timestamp(1), List.of());
    deliver(1, 1, "a", "b");
    assertFound("out of order");
  }

  @Test
  void findsALostLastCommit() {
    check.expect(new Timestamp(1), Map.of(Key.utf8("a"), 1L));
    check.revision(new Timestamp(2), List.of());
    assertFound("was not delivered");
  }

  private void deliver(long time, long count, String... keys) {
    var at = new Timestamp(time);
    var value = Optional.of(Value.number(count));
    var old = Optional.of(Value.number(count - 1));
    check.revision(
        at,
        Stream.of(keys)
            .map(key -> new Change(Key.utf8(key), at, value, old, Lifetime.none()))
            .toList());
  }

  private void assertFound(String text) {
    assertTrue(findings.list().toString().contains(text), findings.list()::toString);
  }
}
