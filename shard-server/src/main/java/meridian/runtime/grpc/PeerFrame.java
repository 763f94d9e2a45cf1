package meridian.runtime.grpc;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.codec.MessageCodec;
import meridian.identity.DiskHistory;
import meridian.identity.Greeting;
import meridian.identity.JoinProbes;
import meridian.identity.NodeIdentity;
import meridian.identity.RecoveryProgress;
import meridian.model.Limits;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.node.ClockStamp;
import meridian.runtime.NodeAdmission;
import meridian.runtime.NodeAdmission.Replaces;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.TraceNote;
import meridian.wire.Traced;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// One frame of a stream between nodes (`PeerFrame` in `node.proto`).
///
/// @param ping to be sent back as `pong`; 0 for none
/// @param join a new server's request, in its only frame
/// @param admitted the reply to `join`
record PeerFrame(
    Optional<Hello> hello,
    List<Message> messages,
    ClockStamp stamp,
    long ping,
    long pong,
    Optional<NodeAdmission.Request> join,
    Optional<NodeAdmission.Welcome> admitted) {
  static final String SERVICE = "meridian.wire.Peer";
  static final String METHOD = "Exchange";

  /// The version of the peer protocol.
  static final int PROTOCOL = 1;

  /// Once a frame has this many bytes, no more messages go into it.
  static final int FLUSH_BYTES = 1024 * 1024;

  /// Largest message between nodes, in bytes: a shard's metadata may hold the largest transaction
  /// and more.
  static final int MESSAGE_BYTES_MAX = 2 * Limits.MESSAGE_BYTES_MAX;

  /// Largest frame, in bytes: an almost full frame plus the largest message.
  static final int BYTES_MAX = MESSAGE_BYTES_MAX + FLUSH_BYTES + 1024;

  private static final int HELLO = 1;
  private static final int MESSAGES = 2;
  private static final int CLOCK = 3;
  private static final int PING = 4;
  private static final int PONG = 5;
  private static final int TIME = 6;
  private static final int JOIN = 8;
  private static final int ADMITTED = 9;
  private static final int CLOCK_RULE = 10;
  private static final int REPLACE = 11;

  /// The syntax of a feature label. It excludes whitespace, which delimits labels in the file that
  /// stores them.
  private static final Pattern LABEL = Pattern.compile("[\\w.-]+");

  /// Identifies the sender, and carries the values that must match before messages are exchanged.
  ///
  /// @param cluster a hash of the cluster file
  /// @param proof shows that the connection's certificate belongs to the node; see
  ///   `NodeCertificateBinding`
  /// @param life a random id for each start of the process; 0 in a request to join
  /// @param callee the server that the sender has dialled, or `NodeId.NONE`
  /// @param siblingOf the server that runs the sender if that is a sibling, or `NodeId.NONE`
  record Hello(
      int protocol,
      NodeId node,
      long cluster,
      RegionId region,
      Greeting greeting,
      String proof,
      long life,
      NodeId callee,
      NodeId siblingOf) {}

  static PeerFrame decode(byte[] bytes) throws BadMessage {
    return WireReader.readAll(
        bytes,
        in -> {
          Optional<Hello> hello = in.optional(HELLO, PeerFrame::hello);
          List<Message> messages = in.list(MESSAGES, PeerFrame::message);
          Timestamp clock = ModelCodec.ts(in, CLOCK);
          long ping = in.fixed(PING);
          long pong = in.fixed(PONG);
          Timestamp time = ModelCodec.ts(in, TIME);
          Optional<NodeAdmission.Request> join = in.optional(JOIN, PeerFrame::join);
          Optional<NodeAdmission.Welcome> admitted = in.optional(ADMITTED, PeerFrame::admitted);
          ClockRule rule =
              in.optional(CLOCK_RULE, PeerFrame::clockRule).orElse(ClockRule.UNCHANGED);
          Optional<NodeAdmission.Request> replace = in.optional(REPLACE, PeerFrame::join);
          return new PeerFrame(
              hello,
              messages,
              new ClockStamp(clock, time, rule),
              ping,
              pong,
              join.or(() -> replace),
              admitted);
        });
  }

  static byte[] ofHello(Hello hello) {
    WireWriter frame = new WireWriter();
    frame.message(HELLO, hello, PeerFrame::hello);
    return frame.toByteArray();
  }

  /// Encodes a new server's request to join.
  static byte[] ofJoin(Hello hello, NodeAdmission.Request request) {
    WireWriter frame = new WireWriter();
    frame.message(HELLO, hello, PeerFrame::hello);
    int field = request.replaces() instanceof Replaces.Server ? REPLACE : JOIN;
    frame.message(field, request, PeerFrame::join);
    return frame.toByteArray();
  }

  static byte[] ofAdmitted(NodeAdmission.Welcome welcome) {
    WireWriter frame = new WireWriter();
    frame.message(ADMITTED, welcome, PeerFrame::admitted);
    return frame.toByteArray();
  }

  private static void join(WireWriter out, NodeAdmission.Request request) {
    out.text(1, request.region().name());
    out.text(2, request.host());
    out.number(3, request.port());
    out.fixed(4, request.disk());
    switch (request.replaces()) {
      case Replaces.None none -> {}
      case Replaces.Server server -> ModelCodec.node(out, 5, server.id());
      case Replaces.AtAddress address -> out.flag(6, true);
    }
  }

  private static NodeAdmission.Request join(WireReader in) throws BadMessage {
    return new NodeAdmission.Request(
        new RegionId(in.text(1)), in.text(2), in.smallNatural(3), in.fixed(4), replaces(in));
  }

  private static Replaces replaces(WireReader in) throws BadMessage {
    NodeId server = ModelCodec.node(in, 5);
    if (!server.equals(NodeId.NONE)) {
      return new Replaces.Server(server);
    }
    return in.flag(6) ? new Replaces.AtAddress() : Replaces.NONE;
  }

  private static void admitted(WireWriter out, NodeAdmission.Welcome welcome) {
    ModelCodec.node(out, 1, welcome.granted().node());
    out.text(2, welcome.granted().clusterFile());
    out.fixed(3, welcome.cluster());
    IdentityCodec.epoch(out, 4, welcome.epoch());
  }

  private static NodeAdmission.Welcome admitted(WireReader in) throws BadMessage {
    return new NodeAdmission.Welcome(
        new NodeAdmission.Granted(ModelCodec.node(in, 1), in.text(2)),
        in.fixed(3),
        IdentityCodec.epoch(in, 4));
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
    frame.message(MESSAGES, message, PeerFrame::message);
  }

  private static void message(WireWriter out, Message message) {
    MessageCodec.write(out, Traced.unwrap(message));
    TraceNote.write(out, Traced.notesOf(message));
  }

  private static Message message(WireReader in) throws BadMessage {
    return Traced.of(MessageCodec.read(in), TraceNote.read(in));
  }

  /// Appends the sender's clocks, which end a frame with messages.
  static void finish(WireWriter frame, ClockStamp stamp) {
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
    out.text(5, Greeting.join(hello.greeting().known()));
    out.text(6, Greeting.join(hello.greeting().inUse()));
    out.flag(7, hello.greeting().isNew());
    out.text(8, hello.proof());
    out.fixed(9, hello.life());
    ModelCodec.node(out, 10, hello.callee());
    if (!hello.greeting().identity().isAbsent()) {
      out.message(11, hello.greeting().identity(), IdentityCodec::identity);
    }
    ModelCodec.node(out, 12, hello.siblingOf());
    if (!hello.greeting().history().equals(DiskHistory.NONE)) {
      out.message(13, hello.greeting().history(), IdentityCodec::history);
    }
    if (!hello.greeting().recovery().isFinished()) {
      out.message(14, hello.greeting().recovery(), IdentityCodec::recovery);
    }
    out.number(15, hello.greeting().rebuilds());
    out.flag(16, hello.greeting().probes().hasSilent());
    out.flag(17, hello.greeting().probes().hasCluster());
    IdentityCodec.addresses(out, 18, hello.greeting().moved());
  }

  private static Hello hello(WireReader in) throws BadMessage {
    int protocol = in.smallNatural(1);
    NodeId node = ModelCodec.node(in, 2);
    long cluster = in.fixed(3);
    RegionId region = new RegionId(in.text(4));
    var known = Greeting.split(in.text(5));
    var inUse = Greeting.split(in.text(6));
    boolean isNew = in.flag(7);
    String proof = in.text(8);
    long life = in.fixed(9);
    NodeId callee = ModelCodec.node(in, 10);
    NodeIdentity identity = in.optional(11, IdentityCodec::identity).orElse(NodeIdentity.ABSENT);
    NodeId siblingOf = ModelCodec.node(in, 12);
    if (!Stream.concat(known.stream(), inUse.stream()).allMatch(LABEL.asMatchPredicate())) {
      throw new BadMessage("the label of a feature is not a word");
    }
    var greeting =
        new Greeting(
            known,
            inUse,
            isNew,
            identity,
            in.optional(13, IdentityCodec::history).orElse(DiskHistory.NONE),
            in.optional(14, IdentityCodec::recovery).orElse(RecoveryProgress.FINISHED),
            in.smallNatural(15),
            new JoinProbes(in.flag(16), in.flag(17)),
            IdentityCodec.addresses(in, 18));
    return new Hello(protocol, node, cluster, region, greeting, proof, life, callee, siblingOf);
  }
}
