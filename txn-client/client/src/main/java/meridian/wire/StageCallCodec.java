package meridian.wire;

import meridian.txn.ClientMessage.FromStage;
import meridian.txn.ClientMessage.Locate;
import meridian.txn.ClientMessage.Located;
import meridian.txn.ClientMessage.Owned;
import meridian.txn.ClientMessage.ToStage;

/// Encodes and decodes the messages of `client.proto` about stages.
final class StageCallCodec {
  private StageCallCodec() {}

  static void locate(WireWriter out, Locate m) {
    out.number(1, m.id());
    out.list(2, m.ranges(), ModelCodec::range);
    out.flag(3, m.isWrite());
  }

  static Locate locate(WireReader in) throws BadMessage {
    return new Locate(in.number(1), in.list(2, ModelCodec::range), in.flag(3));
  }

  static void located(WireWriter out, Located m) {
    out.number(1, m.id());
    out.list(2, m.parts(), StageCallCodec::owned);
  }

  static Located located(WireReader in) throws BadMessage {
    return new Located(in.number(1), in.list(2, StageCallCodec::owned));
  }

  private static void owned(WireWriter out, Owned part) {
    ModelCodec.shard(out, 1, part.shard());
    out.message(2, part.keys(), ModelCodec::range);
  }

  private static Owned owned(WireReader in) throws BadMessage {
    return new Owned(ModelCodec.shard(in, 1), in.message(2, ModelCodec::range));
  }

  static void toStage(WireWriter out, ToStage m) {
    out.number(1, m.id());
    ModelCodec.shard(out, 2, m.shard());
    out.message(3, m.stage(), ModelCodec::txnId);
    out.message(4, m.request(), StageCodec::request);
    out.number(5, m.generation());
  }

  static ToStage toStage(WireReader in) throws BadMessage {
    return new ToStage(
        in.number(1),
        ModelCodec.shard(in, 2),
        in.message(3, ModelCodec::txnId),
        in.message(4, StageCodec::request),
        in.smallNatural(5));
  }

  static void fromStage(WireWriter out, FromStage m) {
    out.number(1, m.id());
    out.message(2, m.answer(), StageCodec::answer);
    out.fixed(3, m.epochId());
  }

  static FromStage fromStage(WireReader in) throws BadMessage {
    return new FromStage(in.number(1), in.message(2, StageCodec::answer), in.fixed(3));
  }
}
