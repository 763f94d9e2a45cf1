package meridian.gateway.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class HeapWatchdogTest implements HeapGauge {
  private record Usage(long heldBytes, boolean hasSpilled) implements HeapWatchdog.Usage {}

  private static final Usage UNKNOWN = new Usage(0, false);
  private static final Usage SPILLING = new Usage(0, true);

  private final List<String> cancelled = new ArrayList<>();
  private final List<String> restarts = new ArrayList<>();
  private volatile double share;

  @AutoClose
  private final HeapWatchdog watch =
      new HeapWatchdog(this, Duration.ZERO, Duration.ofDays(1), restarts::add);

  @Override
  public double survivingShare() {
    return share;
  }

  @Override
  public OptionalDouble liveShare() {
    return OptionalDouble.of(share);
  }

  /// Starts a statement, and makes all that are running allocate enough to be suspected.
  private HeapWatchdog.Running start(String name, Usage usage) {
    HeapWatchdog.Running statement = watch.register(() -> cancelled.add(name), usage);
    var _ = ByteBuffer.allocate(2 * HeapWatchdog.SUSPECT_BYTES_MIN);
    return statement;
  }

  private List<String> cancelledAt(double used) {
    share = used;
    watch.check();
    return cancelled;
  }

  @Test
  void cancelsTheLargestStatementAndAsksForARestartIfItContinues() {
    try (var large = start("large", UNKNOWN);
        var _ = start("small", UNKNOWN)) {
      assertEquals(List.of(), cancelledAt(0.5));
      assertEquals(List.of("large"), cancelledAt(0.65));
      assertTrue(large.isOutOfMemory());
      watch.check();
      assertTrue(restarts.getFirst().contains("still running"));
    }
  }

  @Test
  void sparesAStatementIfTheHeapWasFullBeforeItBegan() {
    start("earlier", UNKNOWN).close();
    assertEquals(List.of(), cancelledAt(0.65));
    try (var _ = start("later", UNKNOWN)) {
      assertEquals(List.of(), cancelledAt(0.66));
      assertEquals(List.of("later"), cancelledAt(0.75));
    }
  }

  @Test
  void cancelsAStatementThatSpillsOnlyToSaveTheProcess() {
    try (var _ = start("sort", SPILLING)) {
      assertEquals(List.of(), cancelledAt(0.75));
      assertEquals(List.of("sort"), cancelledAt(0.85));
    }
  }

  @Test
  void prefersTheStatementThatHoldsMuchToOneThatHasAllocatedMore() {
    try (var _ = start("scan", UNKNOWN);
        var _ = start("array", new Usage(Runtime.getRuntime().maxMemory() / 5, false))) {
      assertEquals(List.of("array"), cancelledAt(0.65));
    }
  }

  @Test
  void aLateCancelDoesNotReachTheNextStatement() {
    HeapWatchdog.Running ended = start("ended", UNKNOWN);
    ended.close();
    ended.cancel();
    assertEquals(List.of(), cancelled);
  }
}
