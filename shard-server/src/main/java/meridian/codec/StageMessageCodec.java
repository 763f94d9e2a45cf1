package meridian.codec;

import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.StageCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes the envelopes of stage requests and answers.
final class StageMessageCodec {
  private StageMessageCodec() {}

  static void toStage(WireWriter out, ParticipantMessage.ToStage m) {
    ModelCodec.shard(out, 1, m.shard());
    out.number(2, m.id());
    out.message(3, m.stage(), ModelCodec::txnId);
    out.message(4, m.request(), StageCodec::request);
  }

  static ParticipantMessage.ToStage toStage(WireReader in) throws BadMessage {
    return new ParticipantMessage.ToStage(
        ModelCodec.shard(in, 1),
        in.number(2),
        in.message(3, ModelCodec::txnId),
        in.message(4, StageCodec::request));
  }

  static void fromStage(WireWriter out, CoordinatorMessage.FromStage m) {
    ModelCodec.shard(out, 1, m.shard());
    out.number(2, m.id());
    out.message(3, m.answer(), StageCodec::answer);
  }

  static CoordinatorMessage.FromStage fromStage(WireReader in) throws BadMessage {
    return new CoordinatorMessage.FromStage(
        ModelCodec.shard(in, 1), in.number(2), in.message(3, StageCodec::answer));
  }
}
