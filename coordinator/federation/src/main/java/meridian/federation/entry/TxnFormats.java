package meridian.federation.entry;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Decision;
import meridian.federation.membership.CodecSupport;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.InvalidChain;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.Isolation;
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
import meridian.program.Inputs;

/// Encodes parts and verdicts for blocks. Unlike the codecs between trusted servers, it bounds each
/// list by its own limit, and cannot express what a federation does not support.
public final class TxnFormats {
  /// The most shards in one transaction. Its decision holds a [Receipt] from each, and must fit in
  /// one block.
  public static final int PARTICIPANTS_MAX = 256;

  public static final int PROGRAMS_MAX = 1_000;

  private TxnFormats() {}

  /// Reads a transaction id, and rejects one that the state store could not read back. Such an id
  /// would stop every replica after its next flush.
  static TxnId readTxn(Decoder in) {
    TxnId txn = in.txn();
    CodecSupport.require(
        txn.sequence() >= 0 && txn.attempt() >= 0,
        "a transaction's sequence or attempt is negative");
    return txn;
  }

  /// A key or the bound of a range, within the state store's limit.
  private static Key readBound(Decoder in) {
    return Key.wrap(in.bytes(Limits.KEY_BYTES_MAX + 1));
  }

  public static List<ShardId> readShards(Decoder in) {
    return in.list(PARTICIPANTS_MAX, CodecSupport::readShard);
  }

  public static void writeShards(List<ShardId> shards, Encoder out) {
    out.list(shards, (shard, to) -> to.i32(shard.number()));
  }

  public static TxnPart readPart(Decoder in) {
    TxnPart part =
        TxnPart.of(
            readTxn(in),
            CodecSupport.readShard(in),
            in.timestamp(),
            in.timestamp(),
            new NodeId(in.i64()),
            readShards(in),
            readChoice(in, Isolation.values()),
            in.timestamp(),
            in.list(Limits.TXN_KEYS_MAX, TxnFormats::readObserved),
            in.list(Limits.TXN_KEYS_MAX, TxnFormats::readWrite));
    List<BatchedProgram> programs =
        in.list(
            PROGRAMS_MAX,
            from -> new BatchedProgram(readTxn(from), readShards(from), from.value()));
    return programs.isEmpty() ? part : part.running(programs);
  }

  public static void writePart(TxnPart part, Encoder out) {
    out.txn(part.txn()).i32(part.shard().number()).timestamp(part.ts()).timestamp(part.deadline());
    writeShards(part.participants(), out.i64(part.coordinator().number()));
    writeChoice(part.isolation(), out);
    out.timestamp(part.snapshot()).list(part.reads(), TxnFormats::writeObserved);
    out.list(part.writes(), TxnFormats::writeWrite).list(part.programs(), TxnFormats::writeProgram);
  }

  static void writeProgram(BatchedProgram program, Encoder out) {
    writeShards(program.participants(), out.txn(program.txn()));
    out.value(program.code());
  }

  private static Observed readObserved(Decoder in) {
    return new Observed(in.flag() ? KeyRange.point(in.key()) : in.range(), in.u63());
  }

  private static void writeObserved(Observed read, Encoder out) {
    if (read.range().isPoint()) {
      out.flag(true).key(read.range().start());
    } else {
      out.flag(false).range(read.range());
    }
    out.i64(read.slot());
  }

  private static Write readWrite(Decoder in) {
    return switch (in.u8()) {
      case 1 -> new Write.Put(in.key(), in.value());
      case 2 -> new Write.Delete(in.key());
      case 3 -> new Write.Add(in.key(), in.i64());
      case 4 -> new Write.Computed(in.key());
      default -> throw new InvalidChain("unknown type of write");
    };
  }

  private static void writeWrite(Write write, Encoder out) {
    switch (write) {
      case Write.Put put when !put.setsLifetime() -> out.u8(1).key(put.key()).value(put.value());
      case Write.Delete delete -> out.u8(2).key(delete.key());
      case Write.Add add -> out.u8(3).key(add.key()).i64(add.delta());
      case Write.Computed computed -> out.u8(4).key(computed.key());
      case Write.Staged staged -> throw new IllegalArgumentException("not federated: " + staged);
      case Write.Put _, Write.DeleteRange _ ->
          throw new IllegalArgumentException("not supported in a federation: " + write);
    }
  }

  public static Decision readVerdict(Decoder in) {
    if (!in.flag()) {
      return new Decision.Abort(
          new AbortReason(
              readChoice(in, AbortReason.Kind.values()),
              in.optional(TxnFormats::readBound),
              in.optional(TxnFormats::readTxn),
              CodecSupport.readText(in)));
    }
    Timestamp ts = in.timestamp();
    SortedMap<Key, Optional<Value>> inputs = new TreeMap<>();
    for (int left = in.count(Limits.PROGRAM_KEYS_MAX); left > 0; left--) {
      Key key = in.key();
      CodecSupport.require(
          inputs.isEmpty() || inputs.lastKey().compareTo(key) < 0, "inputs are not in key order");
      inputs.put(key, in.optional(Decoder::value));
    }
    return new Decision.Commit(ts, inputs.isEmpty() ? Inputs.NONE : new Inputs(inputs));
  }

  public static void writeVerdict(Decision verdict, Encoder out) {
    switch (verdict) {
      case Decision.Abort(AbortReason reason) -> {
        writeChoice(reason.kind(), out.flag(false));
        out.optional(reason.key(), (key, to) -> to.key(key));
        out.optional(reason.holder(), (holder, to) -> to.txn(holder));
        CodecSupport.writeText(reason.detail(), out);
      }
      case Decision.Commit commit -> {
        out.flag(true).timestamp(commit.ts()).i32(commit.inputs().values().size());
        commit
            .inputs()
            .values()
            .forEach(
                (key, value) -> out.key(key).optional(value, (present, to) -> to.value(present)));
      }
    }
  }

  private static <E> E readChoice(Decoder in, E[] choices) {
    int index = in.u8();
    CodecSupport.require(index < choices.length, "unknown isolation level or abort reason");
    return choices[index];
  }

  @SuppressWarnings("EnumOrdinal") // The client protocol fixes the order of these enums.
  private static void writeChoice(Enum<?> choice, Encoder out) {
    out.u8(choice.ordinal());
  }
}
