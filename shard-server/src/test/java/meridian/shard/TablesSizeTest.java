package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static meridian.shard.TransferFixture.among;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import meridian.codec.MessageCodec;
import meridian.codec.RecordCodec;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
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
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.ShardMetadata;
import meridian.wire.BadMessage;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that a shard's metadata stays bounded under any mix of transactions, since it must fit
/// into one stored record and one message (rule M8).
@Tag("slow")
class TablesSizeTest {
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final String PADDING = "x".repeat(4_000);

  private final TransferFixture fixture = new TransferFixture();

  /// Returns three parts with 14 MB of keys each, which is within the limits of a transaction.
  private List<TxnPart> burst(List<ShardId> participants, Function<String, KeyRange> read) {
    fixture.run(1_000_000, A, B, C);
    Timestamp ts = Timestamp.ofMicros(fixture.now().wallMicros());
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
                        .map(range -> new Observed(range, fixture.slot(A)))
                        .toList(),
                    List.of(new Write.Put(Key.utf8("w" + txn), Value.EMPTY))))
        .toList();
  }

  private void send(TxnPart part) {
    fixture.step(
        A, new Input.Deliver(COORDINATOR, part.ts(), new ParticipantMessage.PrepareTxn(part)));
    fixture.deliver(among(A, B));
  }

  private void assertTablesFitAMessage() {
    int bytes = RecordCodec.encode(fixture.machines.get(A).replica().shardState().tables()).length;
    assertTrue(bytes > 14_000_000 && bytes < 2 * Limits.MESSAGE_BYTES_MAX, bytes + " bytes");
  }

  @Test
  void commitsWaitWhileTheFloorsOfEarlierReadsAreLarge() {
    List<TxnPart> parts = burst(List.of(SHARD), name -> KeyRange.point(Key.utf8(name + PADDING)));
    parts.forEach(this::send);
    assertTablesFitAMessage();

    fixture.run(600_000, A, B);
    send(parts.getLast());
    assertTrue(fixture.machines.get(A).replica().shardState().latest(Key.utf8("w2")).isPresent());
  }

  @Test
  void commitsThatAreNotAppliedYetCountToo() {
    for (TxnPart part : burst(List.of(SHARD), name -> KeyRange.point(Key.utf8(name + PADDING)))) {
      fixture.step(
          A, new Input.Deliver(COORDINATOR, part.ts(), new ParticipantMessage.PrepareTxn(part)));
    }
    fixture.deliver(among(A, B));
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

  /// Sends parts that stay undecided, and reads the shard metadata back from a snapshot offer and
  /// from the disk.
  private void assertTablesAreReadable(
      int parts, List<ShardId> participants, IntFunction<List<Write>> writes) throws BadMessage {
    fixture.run(1_000_000, A, B, C);
    Timestamp ts = Timestamp.ofMicros(fixture.now().wallMicros());
    for (int i = 0; i < parts; i++) {
      TxnId txn = new TxnId(ts, 1, i, 0);
      Timestamp deadline = ts.plusMillis(10_000);
      send(
          TxnPart.of(
              txn, SHARD, ts, deadline, COORDINATOR, participants, List.of(), writes.apply(i)));
    }
    fixture.run(50_000, A, B);
    fixture.restart(B);
    ShardMetadata stored = fixture.machines.get(B).replica().shardState().tables();
    assertTrue(stored.prepared().size() > 1, "several parts are undecided");

    var offer = new StateMessage.SnapshotOffer(SHARD, stored.barrier(), stored);
    WireWriter out = new WireWriter();
    MessageCodec.write(out, offer);
    assertTrue(offer.equals(WireReader.readAll(out.toByteArray(), MessageCodec::read)));
  }

  private static List<Write> deletions(int from, int count) {
    return IntStream.range(from, from + count)
        .<Write>mapToObj(
            key -> new Write.Delete(Key.wrap(ByteBuffer.allocate(4).putInt(key).array())))
        .toList();
  }

  /// The keys have 8.4 MB in all, but no message may have that many list elements.
  @Test
  @Tag("slow")
  void manyShortKeysCountWithTheirFraming() throws BadMessage {
    int keys = Limits.TXN_KEYS_MAX - 1;
    assertTablesAreReadable(21, List.of(SHARD, new ShardId(2)), i -> deletions(i * keys, keys));
  }

  /// An earlier release took any number of such parts, and may still lead.
  @Test
  void storedTablesOpenWithMoreElementsThanAMessageMayHave() throws BadMessage {
    List<ShardId> all = IntStream.rangeClosed(1, 1_000).mapToObj(ShardId::new).toList();
    Timestamp ts = Timestamp.ofMicros(1);
    ShardState shardState = fixture.machines.get(A).replica().shardState();
    for (int i = 1; i <= 2_001; i++) {
      TxnId txn = new TxnId(ts, 1, i, 0);
      TxnPart part = TxnPart.of(txn, SHARD, ts, ts, COORDINATOR, all, List.of(), deletions(i, 1));
      shardState.apply(new LogEntry(i, Ballot.ZERO, new Command.Prepare(part, ts)));
    }
    ShardMetadata tables = shardState.tables();
    assertTrue(tables.equals(RecordCodec.decodeTables(RecordCodec.encode(tables))));
  }

  @Test
  void participantsCountAsUndecidedBytes() throws BadMessage {
    List<ShardId> all = IntStream.rangeClosed(1, 1_000).mapToObj(ShardId::new).toList();
    assertTablesAreReadable(2_001, all, i -> deletions(i, 1));
  }
}
