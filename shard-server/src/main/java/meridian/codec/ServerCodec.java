package meridian.codec;

import meridian.paxos.ServerMessage;
import meridian.paxos.ServerMessage.ServerLoad;
import meridian.wire.BadMessage;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// The messages of `node.proto` that concern all groups of a server.
final class ServerCodec {
  private ServerCodec() {}

  static void write(WireWriter out, ServerMessage message) {
    switch (message) {
      case ServerLoad load -> out.message(85, load, ServerCodec::load);
    }
  }

  static ServerMessage read(WireReader in) throws BadMessage {
    return in.message(85, ServerCodec::load);
  }

  private static void load(WireWriter out, ServerLoad load) {
    out.number(1, load.leaders());
    out.number(2, load.requests());
    out.number(3, load.loopPercent());
    out.number(4, load.idlePercent());
    out.flag(5, load.keepsSpread());
  }

  private static ServerLoad load(WireReader in) throws BadMessage {
    return new ServerLoad(
        in.smallNatural(1), in.natural(2), in.smallNatural(3), in.smallNatural(4), in.flag(5));
  }
}
