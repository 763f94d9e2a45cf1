package meridian.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.storage.CorruptRecord;
import meridian.storage.RowSpan;
import meridian.storage.StateExtent;
import meridian.storage.StateReader;
import meridian.txn.Reading;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class PrefetcherTest {
  private static final ShardId SLOW = new ShardId(1);
  private static final ShardId FAST = new ShardId(2);

  private final CountDownLatch disk = new CountDownLatch(1);
  private final Semaphore ready = new Semaphore(0);
  private final List<Long> delivered = new ArrayList<>();
  private long faults;
  private long micros;

  /// A store in which reads of the slow shard wait for the disk, and then report damage.
  private final StateReader store =
      (StateReader)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {StateReader.class},
              (_, _, arguments) -> {
                if (arguments[0].equals(SLOW)) {
                  disk.await();
                  throw new CorruptRecord(SLOW, new StateExtent.Versions(RowSpan.ALL), "damaged");
                }
                return Optional.empty();
              });

  private final Prefetcher prefetcher = new Prefetcher(new Recorder(), store, () -> faults);

  private final class Recorder implements Node {
    @Override
    public void step(Input input, Now now, Effects out) {
      delivered.add(((ReadRequest) ((Input.Deliver) input).message()).id());
    }

    @Override
    public void finish(Now now, Effects out) {}

    @Override
    public Timestamp clock(Now now) {
      return Timestamp.ZERO;
    }
  }

  @AfterEach
  void stop() {
    disk.countDown();
    prefetcher.close();
  }

  private void read(ShardId shard, long id, int keys) {
    var request =
        new ReadRequest(
            shard,
            1,
            id,
            Collections.nCopies(keys, Reading.Range.point(Key.utf8("k"))),
            Reading.Mode.NEAREST);
    prefetcher.step(
        new Input.Deliver(new NodeId(2), Timestamp.ZERO, request),
        new Now(micros, 0),
        new Effects());
    finish();
  }

  private void finish() {
    prefetcher.finish(new Now(micros, 0), new Effects());
  }

  private void takeFaults() {
    prefetcher.onReady(ready::release);
    faults += 10;
    finish();
  }

  private void awaitBatch() {
    ready.acquireUninterruptibly();
    finish();
  }

  @Test
  void aSlowReadDelaysOnlyItsShard() {
    takeFaults();
    read(SLOW, 1, 1);
    read(SLOW, 2, 1);
    read(FAST, 3, 1);
    awaitBatch();
    assertEquals(List.of(3L), delivered);
    disk.countDown();
    awaitBatch();
    awaitBatch();
    assertEquals(List.of(3L, 1L, 2L), delivered);
  }

  @Test
  void nothingWaitsWithoutRecentFaults() {
    read(SLOW, 1, 1);
    micros += Prefetcher.COLD_MICROS;
    takeFaults();
    micros += Prefetcher.COLD_MICROS;
    read(SLOW, 2, 1);
    assertEquals(List.of(1L, 2L), delivered);
  }

  @Test
  void beyondTheMemoryLimitMessagesAreDeliveredOnceAndInOrder() {
    takeFaults();
    read(SLOW, 1, 1);
    read(SLOW, 2, (int) Prefetcher.HELD_BYTES_MAX / 256);
    assertEquals(List.of(1L, 2L), delivered);
    disk.countDown();
    awaitBatch();
    assertEquals(List.of(1L, 2L), delivered);
  }
}
