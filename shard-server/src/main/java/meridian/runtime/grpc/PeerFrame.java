package meridian.runtime.grpc;

import java.util.List;
import java.util.Optional;
import meridian.codec.MessageCodec;
import meridian.model.Limits;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.node.Stamp;
import meridian.runtime.Features;
import meridian.runtime.NodeAdmission;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// What a node had to say to another at one moment (`PeerFrame` in `node.proto`).
///
/// @param ping to be sent back as `pong`; 0 for none
/// @param inUse labels of features that the sender has begun to use; nothing in nearly all frames
/// @param join what a new server asks for, in its only frame
/// @param admitted the answer to that
record PeerFrame(
    Optional<Hello> hello,
    List<Message> messages,
    Stamp stamp,
    long ping,
    long pong,
    String inUse,
    Optional<NodeAdmission.Request> join,
    Optional<NodeAdmission.Granted> admitted) {
  static final String SERVICE = "meridian.wire.Peer";
  static final String METHOD = "Exchange";

  /// The version of what is said on the stream.
  static final int PROTOCOL = 1;

  /// Once a frame has this many bytes, no more messages go into it.
  static final int BYTES_ENOUGH = 1024 * 1024;

  /// Largest message between nodes, in bytes: the tables of a shard may hold the largest
  /// transaction and more beside it.
  static final int MESSAGE_BYTES_MAX = 2 * Limits.MESSAGE_BYTES_MAX;

  /// Largest frame, in bytes: one that had almost enough and then got the largest message.
  static final int BYTES_MAX = MESSAGE_BYTES_MAX + BYTES_ENOUGH + 1024;

  private static final int HELLO = 1;
  private static final int MESSAGES = 2;
  private static final int CLOCK = 3;
  private static final int PING = 4;
  private static final int PONG = 5;
  private static final int TIME = 6;
  private static final int IN_USE = 7;
  private static final int JOIN = 8;
  private static final int ADMITTED = 9;
  private static final int CLOCK_RULE = 10;

  /// Who speaks, and what both must agree on before anything else is said.
  ///
  /// @param cluster a hash of the cluster file
  /// @param proof that the certificate of this connection is the node's; see `NodeClaims`
  record Hello(
      int protocol,
      NodeId node,
      long cluster,
      RegionId region,
      Features.Greeting features,
      String proof) {
    /// The same with what the node uses by now.
    Hello with(Features.Greeting now, String proofNow) {
      return new Hello(protocol, node, cluster, region, now, proofNow);
    }
  }

  static PeerFrame decode(byte[] bytes) throws BadMessage {
    return WireReader.readAll(
        bytes,
        in -> {
          Optional<Hello> hello = in.optional(HELLO, PeerFrame::hello);
          List<Message> messages = in.list(MESSAGES, MessageCodec::read);
          Timestamp clock = ModelCodec.ts(in, CLOCK);
          long ping = in.fixed(PING);
          long pong = in.fixed(PONG);
          Timestamp time = ModelCodec.ts(in, TIME);
          String inUse = in.text(IN_USE);
          Optional<NodeAdmission.Request> join = in.optional(JOIN, PeerFrame::join);
          Optional<NodeAdmission.Granted> admitted = in.optional(ADMITTED, PeerFrame::admitted);
          ClockRule rule =
              in.optional(CLOCK_RULE, PeerFrame::clockRule).orElse(ClockRule.UNCHANGED);
          return new PeerFrame(
              hello, messages, new Stamp(clock, time, rule), ping, pong, inUse, join, admitted);
        });
  }

  static byte[] ofHello(Hello hello) {
    WireWriter frame = new WireWriter();
    frame.message(HELLO, hello, PeerFrame::hello);
    return frame.toByteArray();
  }

  /// A new server that is none yet, and what it asks for.
  static byte[] ofJoin(Hello hello, NodeAdmission.Request request) {
    WireWriter frame = new WireWriter();
    frame.message(HELLO, hello, PeerFrame::hello);
    frame.message(JOIN, request, PeerFrame::join);
    return frame.toByteArray();
  }

  static byte[] ofAdmitted(NodeAdmission.Granted granted) {
    WireWriter frame = new WireWriter();
    frame.message(ADMITTED, granted, PeerFrame::admitted);
    return frame.toByteArray();
  }

  private static void join(WireWriter out, NodeAdmission.Request request) {
    out.text(1, request.region().name());
    out.text(2, request.host());
    out.number(3, request.port());
    out.fixed(4, request.disk());
  }

  private static NodeAdmission.Request join(WireReader in) throws BadMessage {
    return new NodeAdmission.Request(
        new RegionId(in.text(1)), in.text(2), in.smallNatural(3), in.fixed(4));
  }

  private static void admitted(WireWriter out, NodeAdmission.Granted granted) {
    ModelCodec.node(out, 1, granted.node());
    out.text(2, granted.clusterFile());
  }

  private static NodeAdmission.Granted admitted(WireReader in) throws BadMessage {
    return new NodeAdmission.Granted(ModelCodec.node(in, 1), in.text(2));
  }

  static byte[] ofInUse(Features.Greeting us) {
    WireWriter frame = new WireWriter();
    frame.text(IN_USE, Features.join(us.inUse()));
    return frame.toByteArray();
  }

  static byte[] ofPing(long ping) {
    WireWriter frame = new WireWriter();
    frame.fixed(PING, ping);
    return frame.toByteArray();
  }

  static byte[] ofPong(long pong) {
    WireWriter frame = new WireWriter();
    frame.fixed(PONG, pong);
    return frame.toByteArray();
  }

  static void add(WireWriter frame, Message message) {
    frame.message(MESSAGES, message, MessageCodec::write);
  }

  /// What comes last in a frame with messages.
  static void finish(WireWriter frame, Stamp stamp) {
    ModelCodec.ts(frame, CLOCK, stamp.clock());
    ModelCodec.ts(frame, TIME, stamp.time());
    if (stamp.rule().isChanged()) {
      frame.message(CLOCK_RULE, stamp.rule(), PeerFrame::clockRule);
    }
  }

  private static void clockRule(WireWriter out, ClockRule rule) {
    out.number(1, rule.version());
    out.number(2, rule.bound().millis());
    out.number(3, rule.bound().aheadMillis());
    out.flag(4, rule.readsByClock());
  }

  private static ClockRule clockRule(WireReader in) throws BadMessage {
    return new ClockRule(
        in.natural(1), new ClockBound(in.smallNatural(2), in.smallNatural(3)), in.flag(4));
  }

  private static void hello(WireWriter out, Hello hello) {
    out.number(1, hello.protocol());
    ModelCodec.node(out, 2, hello.node());
    out.fixed(3, hello.cluster());
    out.text(4, hello.region().name());
    out.text(5, Features.join(hello.features().known()));
    out.text(6, Features.join(hello.features().inUse()));
    out.flag(7, hello.features().isNew());
    out.text(8, hello.proof());
  }

  private static Hello hello(WireReader in) throws BadMessage {
    return new Hello(
        in.smallNatural(1),
        ModelCodec.node(in, 2),
        in.fixed(3),
        new RegionId(in.text(4)),
        new Features.Greeting(Features.split(in.text(5)), Features.split(in.text(6)), in.flag(7)),
        in.text(8));
  }
}
