package meridian.codec;

import meridian.entry.Command;
import meridian.storage.RangeTombstone;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes the range tombstones and sweeps of `record.proto`.
final class TombstoneCodec {
  private TombstoneCodec() {}

  static void tombstone(WireWriter out, RangeTombstone tombstone) {
    out.message(1, tombstone.range(), ModelCodec::range);
    ModelCodec.ts(out, 2, tombstone.ts());
    out.number(3, tombstone.slot());
    out.message(4, tombstone.unswept(), ModelCodec::range);
    out.number(5, tombstone.sweptSlot());
    out.number(6, tombstone.ordinal());
  }

  static RangeTombstone tombstone(WireReader in) throws BadMessage {
    return new RangeTombstone(
        in.message(1, ModelCodec::range),
        ModelCodec.ts(in, 2),
        in.natural(3),
        in.message(4, ModelCodec::range),
        in.natural(5),
        in.smallNatural(6));
  }

  static void sweep(WireWriter out, Command.Sweep sweep) {
    out.number(1, sweep.slot());
    out.message(2, sweep.range(), ModelCodec::range);
    out.list(3, sweep.keys(), (element, key) -> element.bytes(1, key.unsafeBytes()));
    out.message(4, sweep.unswept(), ModelCodec::range);
    out.flag(5, sweep.isComplete());
    out.number(6, sweep.ordinal());
    out.flag(7, sweep.purges());
  }

  static Command.Sweep sweep(WireReader in) throws BadMessage {
    return new Command.Sweep(
        in.natural(1),
        in.message(2, ModelCodec::range),
        in.list(3, element -> ModelCodec.key(element, 1)),
        in.message(4, ModelCodec::range),
        in.flag(5),
        in.smallNatural(6),
        in.flag(7));
  }
}
