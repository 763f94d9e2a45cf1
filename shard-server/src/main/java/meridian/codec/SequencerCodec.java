package meridian.codec;

import static meridian.wire.ModelCodec.unknownCase;

import meridian.commit.SequencerMessage;
import meridian.commit.SequencerMessage.Declined;
import meridian.commit.SequencerMessage.HandOn;
import meridian.commit.SequencerMessage.Ran;
import meridian.wire.BadMessage;
import meridian.wire.ClientCodec;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes the messages between coordinators, as cases of `NodeMessage`.
final class SequencerCodec {
  private SequencerCodec() {}

  static void write(WireWriter out, SequencerMessage message) {
    switch (message) {
      case HandOn m when m.author().isEmpty() -> out.message(60, m.request(), ClientCodec::execute);
      case HandOn m -> out.message(63, m, SequencerCodec::authored);
      case Ran m -> out.message(61, m, SequencerCodec::ran);
      case Declined m -> out.message(62, m.txn(), ModelCodec::txnId);
    }
  }

  static SequencerMessage read(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 60 -> new HandOn(in.message(60, ClientCodec::execute), "");
      case 61 -> in.message(61, SequencerCodec::ran);
      case 62 -> new Declined(in.message(62, ModelCodec::txnId));
      case 63 -> in.message(63, SequencerCodec::authored);
      default -> throw unknownCase(in);
    };
  }

  private static void ran(WireWriter out, Ran ran) {
    out.message(1, ran.ended(), ClientCodec::ended);
    out.flag(2, ran.isShared());
  }

  private static Ran ran(WireReader in) throws BadMessage {
    return new Ran(in.message(1, ClientCodec::ended), in.flag(2));
  }

  private static void authored(WireWriter out, HandOn handOn) {
    out.message(1, handOn.request(), ClientCodec::execute);
    out.text(2, handOn.author());
  }

  private static HandOn authored(WireReader in) throws BadMessage {
    return new HandOn(in.message(1, ClientCodec::execute), in.text(2));
  }
}
