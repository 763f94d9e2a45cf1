package meridian.codec;

import static meridian.wire.ModelCodec.node;
import static meridian.wire.ModelCodec.shard;
import static meridian.wire.ModelCodec.ts;
import static meridian.wire.ModelCodec.unknownCase;

import java.util.Optional;
import meridian.commit.ParticipantMessage.AttachKeys;
import meridian.commit.ParticipantMessage.CopyKeys;
import meridian.commit.ParticipantMessage.KeysCopied;
import meridian.commit.ParticipantMessage.KeysMigrated;
import meridian.commit.ParticipantMessage.ParcelStored;
import meridian.commit.ParticipantMessage.TargetReply;
import meridian.entry.Command;
import meridian.entry.ImportBlock;
import meridian.model.Key;
import meridian.model.TimedBlock;
import meridian.model.Timestamp;
import meridian.wire.BadMessage;
import meridian.wire.LifetimeCodec;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;
import meridian.wire.WriteBlockCodec;

/// Encodes and decodes the messages between the source and the target of a migration.
final class MigrationCodec {
  private MigrationCodec() {}

  static void piece(WireWriter out, Command.Import piece) {
    if (piece.rows() instanceof ImportBlock block) {
      WriteBlockCodec.migratedRows(out, 1, block.timed());
    } else {
      out.list(1, piece.rows(), MigrationCodec::row);
    }
    ts(out, 2, piece.horizon());
  }

  static Command.Import piece(WireReader in) throws BadMessage {
    Optional<TimedBlock> block = WriteBlockCodec.migratedRows(in, 1);
    return new Command.Import(
        block.isPresent() ? new ImportBlock(block.get()) : in.list(1, MigrationCodec::row),
        ts(in, 2));
  }

  private static void row(WireWriter out, Command.Import.Row row) {
    out.bytes(1, row.key().unsafeBytes());
    ts(out, 2, row.ts());
    row.value()
        .ifPresentOrElse(
            value -> LifetimeCodec.value(out, 3, 5, value, row.lifetime()),
            () -> out.flag(4, true));
  }

  private static Command.Import.Row row(WireReader in) throws BadMessage {
    Key key = ModelCodec.key(in, 1);
    Timestamp ts = ts(in, 2);
    return switch (in.field()) {
      case 3 -> new Command.Import.Row(key, ts, Optional.of(ModelCodec.value(in, 3)));
      case 4 -> ModelCodec.present(in, 4, new Command.Import.Row(key, ts, Optional.empty()));
      case 5 ->
          in.message(
              5,
              LifetimeCodec.expiring(
                  (value, lifetime) ->
                      new Command.Import.Row(key, ts, Optional.of(value), lifetime)));
      default -> throw unknownCase(in);
    };
  }

  static void copyKeys(WireWriter out, CopyKeys copy) {
    shard(out, 1, copy.shard());
    shard(out, 2, copy.from());
    out.number(3, copy.id());
    out.number(4, copy.migrations());
    out.message(5, copy.piece(), MigrationCodec::piece);
    out.message(6, copy.ballot(), RecordCodec::ballot);
  }

  static CopyKeys copyKeys(WireReader in) throws BadMessage {
    return new CopyKeys(
        shard(in, 1),
        shard(in, 2),
        in.number(3),
        in.smallNatural(4),
        in.message(5, MigrationCodec::piece),
        in.message(6, RecordCodec::ballot));
  }

  static void keysCopied(WireWriter out, KeysCopied copied) {
    shard(out, 1, copied.shard());
    out.number(2, copied.migrations());
    out.message(3, copied.keys(), ModelCodec::range);
    ts(out, 4, copied.before());
  }

  static KeysCopied keysCopied(WireReader in) throws BadMessage {
    return new KeysCopied(
        shard(in, 1), in.smallNatural(2), in.message(3, ModelCodec::range), ts(in, 4));
  }

  static void attachKeys(WireWriter out, AttachKeys attach) {
    shard(out, 1, attach.shard());
    shard(out, 2, attach.from());
    out.number(3, attach.id());
    out.number(4, attach.migrations());
    out.number(5, attach.parcel());
    ModelCodec.nodes(out, 6, attach.holders());
    out.message(7, attach.ballot(), RecordCodec::ballot);
  }

  static AttachKeys attachKeys(WireReader in) throws BadMessage {
    return new AttachKeys(
        shard(in, 1),
        shard(in, 2),
        in.number(3),
        in.smallNatural(4),
        in.number(5),
        ModelCodec.nodes(in, 6),
        in.message(7, RecordCodec::ballot));
  }

  static void parcelStored(WireWriter out, ParcelStored stored) {
    shard(out, 1, stored.shard());
    out.number(2, stored.id());
    out.flag(3, stored.isDeclined());
  }

  static ParcelStored parcelStored(WireReader in) throws BadMessage {
    return new ParcelStored(shard(in, 1), in.number(2), in.flag(3));
  }

  static void keysMigrated(WireWriter out, KeysMigrated ceded) {
    shard(out, 1, ceded.shard());
    shard(out, 2, ceded.from());
    out.number(3, ceded.id());
    out.message(4, ceded.map(), ModelCodec::shardMap);
    ts(out, 5, ceded.floor());
    out.message(6, ceded.ballot(), RecordCodec::ballot);
  }

  static KeysMigrated keysMigrated(WireReader in) throws BadMessage {
    return new KeysMigrated(
        shard(in, 1),
        shard(in, 2),
        in.number(3),
        in.message(4, ModelCodec::shardMap),
        ts(in, 5),
        in.message(6, RecordCodec::ballot));
  }

  static void targetReply(WireWriter out, TargetReply reply) {
    shard(out, 1, reply.shard());
    out.number(2, reply.id());
    out.flag(3, reply.isDone());
    node(out, 4, reply.leader());
    out.flag(5, reply.needsCopy());
    out.flag(6, reply.isNeverRebuilt());
  }

  static TargetReply targetReply(WireReader in) throws BadMessage {
    return new TargetReply(
        shard(in, 1), in.number(2), in.flag(3), node(in, 4), in.flag(5), in.flag(6));
  }
}
