package meridian.codec;

import meridian.paxos.ServerMessage;
import meridian.paxos.ServerMessage.Heartbeat;
import meridian.paxos.ServerMessage.ServerLoad;
import meridian.paxos.ServerMessage.Settled;
import meridian.paxos.ServerMessage.Unreachable;
import meridian.paxos.ServerMessage.Wake;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and decodes the messages of `node.proto` that concern all groups of a server.
final class ServerCodec {
  private ServerCodec() {}

  static void write(WireWriter out, ServerMessage message) {
    switch (message) {
      case Heartbeat heartbeat -> out.message(86, heartbeat, ServerCodec::heartbeat);
      case ServerLoad load -> out.message(85, load, ServerCodec::load);
      case Wake wake -> out.message(87, wake.shard(), (body, id) -> ModelCodec.shard(body, 1, id));
      case Unreachable report -> out.message(89, report, ServerCodec::unreachable);
      case Settled settled ->
          out.message(88, settled.shards(), (body, all) -> body.list(1, all, ServerCodec::settled));
    }
  }

  static ServerMessage read(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 85 -> in.message(85, ServerCodec::load);
      case 87 -> in.message(87, body -> new Wake(ModelCodec.shard(body, 1)));
      case 88 -> in.message(88, body -> new Settled(body.list(1, ServerCodec::settled)));
      case 89 -> in.message(89, ServerCodec::unreachable);
      default -> in.message(86, ServerCodec::heartbeat);
    };
  }

  private static void unreachable(WireWriter out, Unreachable report) {
    ModelCodec.nodes(out, 1, report.servers());
    ModelCodec.node(out, 2, report.coordinator());
  }

  private static Unreachable unreachable(WireReader in) throws BadMessage {
    return new Unreachable(ModelCodec.nodes(in, 1), ModelCodec.node(in, 2));
  }

  private static void settled(WireWriter out, Settled.Shard shard) {
    ModelCodec.shard(out, 1, shard.id());
    ModelCodec.ts(out, 2, shard.resolved());
    ModelCodec.ts(out, 3, shard.closed());
  }

  private static Settled.Shard settled(WireReader in) throws BadMessage {
    return new Settled.Shard(ModelCodec.shard(in, 1), ModelCodec.ts(in, 2), ModelCodec.ts(in, 3));
  }

  private static void heartbeat(WireWriter out, Heartbeat heartbeat) {
    out.list(1, heartbeat.shards(), ServerCodec::led);
    out.list(2, heartbeat.unused(), ServerCodec::led);
  }

  private static Heartbeat heartbeat(WireReader in) throws BadMessage {
    return new Heartbeat(in.list(1, ServerCodec::led), in.list(2, ServerCodec::led));
  }

  private static void led(WireWriter out, Heartbeat.Led led) {
    ModelCodec.shard(out, 1, led.shard());
    out.message(2, led.ballot(), RecordCodec::ballot);
  }

  private static Heartbeat.Led led(WireReader in) throws BadMessage {
    return new Heartbeat.Led(ModelCodec.shard(in, 1), in.message(2, RecordCodec::ballot));
  }

  private static void load(WireWriter out, ServerLoad load) {
    out.number(1, load.leaders());
    out.number(2, load.requests());
    out.number(3, load.loopPercent());
    out.number(4, load.idlePercent());
    out.flag(5, load.keepsSpread());
    ModelCodec.shards(out, 6, load.pinned());
  }

  private static ServerLoad load(WireReader in) throws BadMessage {
    return new ServerLoad(
        in.smallNatural(1),
        in.natural(2),
        in.smallNatural(3),
        in.smallNatural(4),
        in.flag(5),
        ModelCodec.shards(in, 6));
  }
}
