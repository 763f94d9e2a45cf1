package meridian.shard;

import static meridian.shard.TransferBench.A;
import static meridian.shard.TransferBench.B;
import static meridian.shard.TransferBench.C;
import static meridian.shard.TransferBench.SHARD;
import static meridian.shard.TransferBench.among;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import meridian.codec.RecordCodec;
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
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import org.junit.jupiter.api.Test;

/// The tables of a shard are one stored record and one message, so their size is bounded, whatever
/// transactions arrive together (rule M8).
class TablesSizeTest {
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final String PADDING = "x".repeat(4_000);

  private final TransferBench bench = new TransferBench();

  /// Each is within the limits of a transaction: 14 MB of keys.
  private List<TxnPart> burst(List<ShardId> participants, Function<String, KeyRange> read) {
    bench.run(1_000_000, A, B, C);
    Timestamp ts = Timestamp.ofMicros(bench.now().wallMicros());
    return IntStream.range(0, 3)
        .mapToObj(
            txn ->
                TxnPart.of(
                    new TxnId(ts, 1, txn, 0),
                    SHARD,
                    ts,
                    ts.plusMillis(10_000),
                    COORDINATOR,
                    participants,
                    IntStream.range(0, 3_500)
                        .mapToObj(key -> read.apply("r%d%04d".formatted(txn, key)))
                        .map(range -> new Observed(range, bench.slot(A)))
                        .toList(),
                    List.of(new Write.Put(Key.utf8("w" + txn), Value.EMPTY))))
        .toList();
  }

  private void send(TxnPart part) {
    bench.step(
        A, new Input.Deliver(COORDINATOR, part.ts(), new ParticipantMessage.PrepareTxn(part)));
    bench.deliver(among(A, B));
  }

  private void assertTablesFitAMessage() {
    int bytes = RecordCodec.encode(bench.machines.get(A).replica().ledger().tables()).length;
    assertTrue(bytes > 14_000_000 && bytes < 2 * Limits.MESSAGE_BYTES_MAX, bytes + " bytes");
  }

  @Test
  void commitsWaitWhileTheFloorsOfEarlierReadsAreLarge() {
    List<TxnPart> parts = burst(List.of(SHARD), name -> KeyRange.point(Key.utf8(name + PADDING)));
    parts.forEach(this::send);
    assertTablesFitAMessage();

    bench.run(600_000, A, B);
    send(parts.getLast());
    assertTrue(bench.machines.get(A).replica().ledger().latest(Key.utf8("w2")).isPresent());
  }

  @Test
  void commitsThatAreNotAppliedYetCountToo() {
    for (TxnPart part : burst(List.of(SHARD), name -> KeyRange.point(Key.utf8(name + PADDING)))) {
      bench.step(
          A, new Input.Deliver(COORDINATOR, part.ts(), new ParticipantMessage.PrepareTxn(part)));
    }
    bench.deliver(among(A, B));
    assertTablesFitAMessage();
  }

  @Test
  void theEndsOfScannedRangesCountAsUndecidedBytes() {
    burst(
            List.of(SHARD, new ShardId(2)),
            name -> KeyRange.of(Key.utf8(name), Key.utf8(name + PADDING)))
        .forEach(this::send);
    assertTablesFitAMessage();
  }
}
