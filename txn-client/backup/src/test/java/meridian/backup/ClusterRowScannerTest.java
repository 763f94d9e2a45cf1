package meridian.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.ReadOptions;
import meridian.client.RetriableException;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.UserSpace;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

/// Retries count from the last progress, also within a run of deleted keys (rule S15).
class ClusterRowScannerTest {
  private static final Key LIVE = Key.utf8("z");

  private final AtomicInteger reads = new AtomicInteger();

  /// The first row takes eight reads, and each read takes a minute of the retry clock.
  private Key firstKey(IntPredicate isLost) {
    var transport = new InMemoryTransport(new FakeStore(3).countingDeletedKeys(), "oregon");
    try (Database database = Meridian.connect(transport, Options.defaults())) {
      var batch = new Batch().put(LIVE, Value.EMPTY);
      for (int i = 0; i < 21; i++) {
        batch.delete(Key.utf8("b" + i));
      }
      database.withReservedKeys().batch(batch);
      transport.lose(
          0,
          request -> request instanceof ClientMessage.Read && isLost.test(reads.incrementAndGet()),
          reply -> false);
      Database hasty = database.withTimeout(Duration.ofMillis(200));
      var patience = new RequestRetrier(() -> Duration.ofMinutes(reads.get()).toNanos());
      try (var rows =
          new ClusterRowScanner(
              hasty,
              KeyRange.ALL,
              ReadOptions.NEAREST,
              ReadThrottle.unlimited(),
              ProgressReporter.silent(),
              patience)) {
        return rows.next().orElseThrow().key();
      }
    }
  }

  @Test
  void aReadThatFailsLateInARunOfDeletedKeysIsRetried() {
    assertEquals(LIVE, firstKey(read -> read == 5));
    assertTrue(reads.get() > 5);
  }

  @Test
  void twoMinutesWithoutProgressEndTheRetries() {
    assertThrows(RetriableException.class, () -> firstKey(read -> read >= 5));
  }

  @Test
  void aRequestWithoutProgressIsRetriedOnlyWhileTheClusterAnswers() {
    var transport = InMemoryTransport.ofTwoRegions();
    try (Database database = Meridian.connect(transport, Options.defaults())) {
      transport.lose(0, request -> request instanceof ClientMessage.Read, reply -> false);
      transport.lose(1, request -> request instanceof ClientMessage.Read, reply -> false);
      Database hasty = database.withTimeout(Duration.ofMillis(1));
      var patience = new RequestRetrier(() -> Duration.ofHours(reads.get()).toNanos());
      assertThrows(
          RetriableException.class,
          () ->
              patience.retryWhileAnswered(
                  () -> hasty.get(LIVE),
                  () -> {
                    if (reads.incrementAndGet() > 1) {
                      var _ = hasty.get(LIVE);
                    }
                  }));
      assertEquals(2, reads.get());
    }
  }

  @Test
  void onlyTheRowsOfLeasesAreOmittedUnderTheirPrefix() {
    var lease = new LeaseId("ada", -7);
    for (Key key :
        List.of(
            LeaseSpace.state(lease),
            LeaseSpace.keepAlive(lease),
            LeaseSpace.attachment(lease, LIVE))) {
      assertEquals(Optional.empty(), backedUp(key));
    }
    for (Key key :
        List.of(
            LeaseSpace.ROOT.next(),
            UserSpace.LEASES.root(),
            UserSpace.LEASES.root().next(),
            UserSpace.LEASES.key("flat", "7"))) {
      assertEquals(Optional.of(Value.EMPTY), backedUp(key));
    }
  }

  private static Optional<Value> backedUp(Key key) {
    return Row.of(key, Optional.of(Value.EMPTY), Lifetime.none(), Timestamp.ZERO).value();
  }
}
