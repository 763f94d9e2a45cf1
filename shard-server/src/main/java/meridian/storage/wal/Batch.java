package meridian.storage.wal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.LogWrite;
import meridian.storage.cells.ShardLogMetadata;

/// One atomic write under construction: records (entries and votes), and the operations that change
/// the [SegmentIndex]. It does not depend on where it will be written.
final class Batch {
  /// The overhead of a frame: the length and the checksum that precede its body.
  static final int FRAME_BYTES = 2 * Integer.BYTES;

  /// The size of a batch's header: a frame that holds a tag, and the offset and length of the
  /// operations.
  static final int HEADER_BYTES = FRAME_BYTES + 1 + 2 * Integer.BYTES;

  /// The first byte of a header's body. No record or operation begins with it, so no other frame
  /// can be mistaken for a header.
  static final byte HEADER_TAG = 0;

  /// The number of copies of the header and the operations, which no peer could restore.
  static final int COPIES = 2;

  // The stored codes of operations.
  static final int CLOCK = 1;
  static final int SEGMENT = 2;
  static final int ENTRIES = 3;
  static final int TRUNCATE = 4;
  static final int CUT = 5;
  static final int BALLOTS = 6;
  static final int CONFIGURED = 7;
  static final int LEFT = 8;
  static final int DAMAGED = 9;
  static final int VOTE = 10;
  static final int VOTE_DROPPED = 11;

  /// An address, and the range of `operations` that encodes it.
  private record EncodedAddress(long address, int start, int end) {}

  private final List<byte[]> records = new ArrayList<>();
  private final Varints.Writer operations = new Varints.Writer();
  private int recordsEnd = COPIES * HEADER_BYTES;
  private long previousAddress;

  /// The only address that is encoded relative to the batch. Each later one is a difference.
  private Optional<EncodedAddress> firstAddress = Optional.empty();

  private boolean removesReplica;

  static Batch of(List<LogWrite> writes, LogRecordCodec codec) {
    Batch batch = new Batch();
    for (LogWrite write : writes) {
      batch.add(write, codec);
    }
    return batch;
  }

  private void add(LogWrite write, LogRecordCodec codec) {
    switch (write) {
      case LogWrite.Append(var shard, var entry) -> entry(shard, codec.encode(entry));
      case LogWrite.Vote(var shard, var vote) -> vote(shard, vote.part().txn(), codec.encode(vote));
      case LogWrite.VoteDropped(var shard, var txn) -> put(begin(VOTE_DROPPED, shard), txn);
      case LogWrite.Truncate(var shard, long slot) -> begin(TRUNCATE, shard).put(slot);
      case LogWrite.Cut cut -> cut(cut);
      case LogWrite.Ballots(var shard, var promised, var log) -> ballots(shard, promised, log);
      case LogWrite.Configured(var shard, var newest) -> configured(shard, newest);
      case LogWrite.Left(var shard, var promised) -> put(begin(LEFT, shard), promised);
      case LogWrite.Lost(var shard) -> begin(DAMAGED, shard).put(1);
      case LogWrite.Repaired(var shard) -> begin(DAMAGED, shard).put(0);
      case LogWrite.ClockBound(var bound) -> clockBound(bound);
      case LogWrite.Put _ -> throw new IllegalArgumentException("a log has no named records");
    }
    removesReplica |= write instanceof LogWrite.Left;
  }

  void clockBound(Timestamp bound) {
    operations.put(CLOCK).put(bound.packed());
  }

  void group(ShardId shard, ShardLogMetadata group) {
    ballots(shard, group.promised(), group.logBallot());
    cut(new LogWrite.Cut(shard, group.cutThrough()));
    begin(DAMAGED, shard).put(group.damaged() ? 1 : 0);
    group.configuration().ifPresent(newest -> configured(shard, newest));
  }

  void entry(ShardId shard, byte[] body) {
    entries(shard, 1);
    address(record(body));
  }

  void vote(ShardId shard, TxnId txn, byte[] body) {
    voteAt(shard, txn, record(body));
  }

  void voteAt(ShardId shard, TxnId txn, long address) {
    put(begin(VOTE, shard), txn);
    address(address);
  }

  /// Begins an operation that appends `count` entries. The caller must then call [#address] for
  /// each.
  void entries(ShardId shard, int count) {
    begin(ENTRIES, shard).put(count);
  }

  /// Adds a record's address to the current operation.
  ///
  /// @param address the address relative to this batch
  void address(long address) {
    int start = operations.size();
    operations.put(address - previousAddress);
    previousAddress = address;
    if (firstAddress.isEmpty()) {
      firstAddress = Optional.of(new EncodedAddress(address, start, operations.size()));
    }
  }

  /// Adds the operations of another batch. Its records stay where they are.
  ///
  /// @param distance that batch's address relative to this one
  void repeat(Batch other, long distance) {
    int rest = 0;
    if (other.firstAddress.isPresent()) {
      EncodedAddress first = other.firstAddress.get();
      operations.copy(other.operations, 0, first.start());
      address(distance + first.address());
      previousAddress = distance + other.previousAddress;
      rest = first.end();
    }
    operations.copy(other.operations, rest, other.operations.size());
  }

  void segment(Segment segment) {
    segment.writeTo(operations.put(SEGMENT));
  }

  /// Adds a record, and returns its address relative to this batch.
  long record(byte[] body) {
    long address = RecordAddress.withinBatch(recordsEnd, FRAME_BYTES + body.length);
    records.add(body);
    recordsEnd = Math.addExact(recordsEnd, FRAME_BYTES + body.length);
    return address;
  }

  /// Returns whether this batch may use the spare files reserved for a full disk (rule M19). A
  /// batch with entries or votes may not, because those records would keep the reserved file in
  /// use. That holds even if the batch also truncates a log, since a truncation may free no
  /// segment.
  ///
  /// A batch that removes a replica may always use the reserve. The removal also frees space in the
  /// state store and, unlike a truncation, cannot be split off and committed ahead of other writes.
  boolean mayUseReserve() {
    return removesReplica || records.isEmpty();
  }

  byte[] operations() {
    return operations.toArray();
  }

  /// Returns this batch's size on disk.
  long bytes() {
    return bytes(recordsEnd, operations.size());
  }

  static long bytes(int recordsEnd, int operationsBytes) {
    return Segment.bytesFor(recordsEnd + (long) COPIES * (FRAME_BYTES + operationsBytes));
  }

  /// Visits the bodies of this batch's frames, in their stored order.
  void forEachFrame(Consumer<byte[]> frame) {
    byte[] encoded = operations();
    byte[] header =
        ByteBuffer.allocate(HEADER_BYTES - FRAME_BYTES)
            .put(HEADER_TAG)
            .putInt(recordsEnd)
            .putInt(encoded.length)
            .array();
    for (int copy = 0; copy < COPIES; copy++) {
      frame.accept(header);
    }
    records.forEach(frame);
    for (int copy = 0; copy < COPIES; copy++) {
      frame.accept(encoded);
    }
  }

  private void cut(LogWrite.Cut cut) {
    begin(CUT, cut.shard()).put(cut.slotThrough()).put(cut.archiveFrom()).put(cut.bytes());
  }

  private void ballots(ShardId shard, Ballot promised, Ballot logBallot) {
    put(begin(BALLOTS, shard), promised);
    put(operations, logBallot);
  }

  private void configured(ShardId shard, Configuration newest) {
    begin(CONFIGURED, shard).put(newest.number());
    for (List<NodeId> nodes : List.of(newest.members(), newest.before())) {
      operations.put(nodes.size());
      nodes.forEach(node -> operations.put(node.number()));
    }
  }

  private Varints.Writer begin(int operation, ShardId shard) {
    return operations.put(operation).put(shard.number());
  }

  private static void put(Varints.Writer out, Ballot ballot) {
    out.put(ballot.round()).put(ballot.leader().number());
  }

  private static void put(Varints.Writer out, TxnId txn) {
    out.put(txn.begin().packed()).put(txn.incarnation()).put(txn.sequence()).put(txn.attempt());
  }
}
