package meridian.codec;

import java.util.function.Consumer;
import java.util.function.Function;
import meridian.entry.Command;
import meridian.ledger.LedgerMessage;
import meridian.ledger.format.ArchivedBlock;
import meridian.ledger.format.Block;
import meridian.ledger.format.Certificate;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Head;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.PublicKey;
import meridian.ledger.format.Signature;
import meridian.ledger.format.SignerHandover;
import meridian.ledger.format.SignerSet;
import meridian.model.Limits;
import meridian.model.ShardId;
import meridian.wire.BadMessage;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes the ledger's messages, commands and state. Each is one `bytes` field in the
/// ledger's own encoding, so that signed structures have a single form.
final class LedgerCodec {
  private LedgerCodec() {}

  static void write(WireWriter out, int field, Consumer<Encoder> item) {
    out.bytesAlways(field, Encoder.encode(item));
  }

  static <T> T read(WireReader in, int field, Function<Decoder, T> reader) throws BadMessage {
    try {
      return Decoder.decode(in.bytes(field, Limits.MESSAGE_BYTES_MAX, "ledger data"), reader);
    } catch (InvalidChain malformed) {
      throw new BadMessage(String.valueOf(malformed.getMessage())).inField(field);
    }
  }

  static void command(Encoder out, Command.OfLedger command) {
    switch (command) {
      case Command.StartChain c -> out.u8(1).range(c.keys());
      case Command.BaseRows c ->
          out.u8(2).list(c.rows(), LedgerCodec::row).optional(c.next(), (key, _) -> out.key(key));
      case Command.ChangeSigners c -> c.handover().write(out.u8(3));
    }
  }

  static Command.OfLedger command(Decoder in) {
    return switch (in.u8()) {
      case 1 -> new Command.StartChain(in.range());
      case 2 ->
          new Command.BaseRows(
              in.list(Block.RECORDS_MAX, LedgerCodec::row), in.optional(Decoder::key));
      case 3 -> new Command.ChangeSigners(SignerHandover.read(in));
      default -> throw new InvalidChain("unknown ledger command");
    };
  }

  private static void row(ChainRecord.Row row, Encoder out) {
    out.key(row.key()).timestamp(row.ts()).optional(row.value(), (value, _) -> out.value(value));
  }

  private static ChainRecord.Row row(Decoder in) {
    return new ChainRecord.Row(in.key(), in.timestamp(), in.optional(Decoder::storedValue));
  }

  static void message(Encoder out, LedgerMessage message) {
    switch (message) {
      case LedgerMessage.KeyRequest _ -> out.u8(1);
      case LedgerMessage.KeyReply m -> m.key().write(out.u8(2));
      case LedgerMessage.SignRequest m -> out.u8(3).i32(m.shard().number()).i64(m.height());
      case LedgerMessage.Signed m ->
          m.signature().write(out.u8(4).i32(m.shard().number()).i64(m.height()));
      case LedgerMessage.Certified m -> m.certificate().write(out.u8(5));
      case LedgerMessage.EndorseRequest m -> {
        m.previous().write(out.u8(6).i32(m.shard().number()));
        m.next().write(out);
      }
      case LedgerMessage.Endorsed m -> m.signature().write(out.u8(7).i32(m.shard().number()));
      case LedgerMessage.BlocksRequest m ->
          out.u8(8).i32(m.shard().number()).i64(m.height()).hash(m.hash());
      case LedgerMessage.BlocksReply m ->
          out.u8(9).i32(m.shard().number()).list(m.blocks(), ArchivedBlock::write);
      case LedgerMessage.KeepChain m -> m.head().write(out.u8(10));
    }
  }

  static LedgerMessage message(Decoder in) {
    return switch (in.u8()) {
      case 1 -> new LedgerMessage.KeyRequest();
      case 2 -> new LedgerMessage.KeyReply(PublicKey.read(in));
      case 3 -> new LedgerMessage.SignRequest(shard(in), in.u63());
      case 4 -> new LedgerMessage.Signed(shard(in), in.u63(), Signature.read(in));
      case 5 -> new LedgerMessage.Certified(Certificate.read(in));
      case 6 -> new LedgerMessage.EndorseRequest(shard(in), SignerSet.read(in), SignerSet.read(in));
      case 7 -> new LedgerMessage.Endorsed(shard(in), Signature.read(in));
      case 8 -> new LedgerMessage.BlocksRequest(shard(in), in.u63(), Hash.read(in));
      case 9 ->
          new LedgerMessage.BlocksReply(
              shard(in), in.list(LedgerMessage.BlocksReply.BLOCKS_MAX, ArchivedBlock::read));
      case 10 -> new LedgerMessage.KeepChain(Head.read(in));
      default -> throw new InvalidChain("unknown ledger message");
    };
  }

  private static ShardId shard(Decoder in) {
    return new ShardId(in.i32());
  }
}
