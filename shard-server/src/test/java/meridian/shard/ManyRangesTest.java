package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static meridian.shard.TransferFixture.among;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.node.Input;
import meridian.state.ShardState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The work of a transaction does not grow with the square of its ranges, nor with the product of
/// its writes and another's ranges (rule S12).
class ManyRangesTest {
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final int MANY = Limits.TXN_KEYS_MAX / 2;
  private static final Duration CPU_TIME_MAX = Duration.ofSeconds(10);

  private final TransferFixture fixture = new TransferFixture();

  /// Asserts a limit on this thread's CPU time, which does not depend on other load on the machine.
  private static void assertIsQuick(Runnable schedule) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadCpuTime();
    schedule.run();
    Duration spent = Duration.ofNanos(threads.getCurrentThreadCpuTime() - before);
    assertTrue(spent.compareTo(CPU_TIME_MAX) < 0, "took " + spent);
  }

  private ShardState shardState(NodeId node) {
    return fixture.machines.get(node).replica().shardState();
  }

  private void send(int txn, List<ShardId> shards, List<Observed> reads, List<Write> writes) {
    Timestamp ts = Timestamp.ofMicros(fixture.now().wallMicros());
    TxnId id = new TxnId(ts, 1, txn, 0);
    TxnPart part =
        TxnPart.of(id, SHARD, ts, ts.plusMillis(10_000), COORDINATOR, shards, reads, writes);
    fixture.step(A, new Input.Deliver(COORDINATOR, ts, new ParticipantMessage.PrepareTxn(part)));
    fixture.deliver(among(A, B));
  }

  private void scanMany(List<ShardId> shards) {
    fixture.run(1_000_000, A, B, C);
    List<Observed> reads =
        IntStream.range(0, MANY)
            .mapToObj(i -> "index/" + (1_000_000 + i))
            .map(prefix -> KeyRange.of(Key.utf8(prefix), Key.utf8(prefix + "~")))
            .map(range -> new Observed(range, fixture.slot(A)))
            .toList();
    send(1, shards, reads, List.of(new Write.Delete(Key.utf8("a"))));
  }

  /// Lets a validation take one step each time, while no ClosedTimestamp becomes due.
  private void tick(int times) {
    for (int i = 0; i < times; i++) {
      fixture.micros += 10_000;
      fixture.step(A, new Input.Tick());
      fixture.deliver(among(A, B));
    }
  }

  private void writeMany() {
    List<Write> writes =
        IntStream.range(0, MANY)
            .<Write>mapToObj(i -> new Write.Delete(Key.utf8("rows/" + (1_000_000 + i))))
            .toList();
    send(2, List.of(SHARD), List.of(), writes);
    assertTrue(shardState(A).latest(writes.getLast().key()).isPresent());
  }

  @Test
  @Tag("slow")
  void manyFloorsAreRaisedSearchedAndRecovered() {
    assertIsQuick(
        () -> {
          scanMany(List.of(SHARD));
          tick(15);
          assertEquals(MANY, shardState(A).tables().floors().size());
          writeMany();
          fixture.restart(A);
          assertEquals(MANY, shardState(A).tables().floors().size());
        });
  }

  @Test
  void manyWritesPassTheRangeLocksOfAnUndecidedPart() {
    assertIsQuick(
        () -> {
          scanMany(List.of(SHARD, new ShardId(2)));
          tick(15);
          assertEquals(1, shardState(A).prepared().size());
          writeMany();
        });
  }

  @Test
  void manyWritesPassAnUnfinishedValidation() {
    assertIsQuick(
        () -> {
          scanMany(List.of(SHARD, new ShardId(2)));
          writeMany();
          assertEquals(0, shardState(A).prepared().size());
        });
  }
}
