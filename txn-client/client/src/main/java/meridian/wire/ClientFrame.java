package meridian.wire;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Limits;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.txn.ClientMessage;

/// A batch of messages sent in either direction on a client's stream (`Store.Session` in
/// `client.proto`).
///
/// @param hello present only in the client's first frame
/// @param notes the trace notes of its messages, by request number
public record ClientFrame(
    Optional<Hello> hello, List<ClientMessage> messages, Map<Long, List<TraceNote>> notes) {
  /// The service and its one method, as gRPC names them.
  public static final String SERVICE = "meridian.wire.Store";

  public static final String METHOD = "Session";

  /// The response header in which a federated server names its organization.
  public static final String MEMBER_HEADER = "meridian-member";

  /// The response header that names the reason of a failed request to the admin API.
  public static final String REASON_HEADER = "meridian-error-reason";

  /// The protocol version of the stream.
  public static final int PROTOCOL = 1;

  /// Once a frame has this many bytes, no more messages go into it.
  public static final int BYTES_ENOUGH = 1024 * 1024;

  /// The maximum frame size, in bytes: an almost full frame plus the largest message.
  public static final int BYTES_MAX = Limits.MESSAGE_BYTES_MAX + BYTES_ENOUGH + 1024;

  private static final int HELLO = 1;
  private static final int MESSAGES = 2;

  /// Identifies the client.
  ///
  /// @param protocol its protocol version
  /// @param client the random ID that it chose at startup
  /// @param release the release of its library; empty if that is older than 0.5.0
  public record Hello(int protocol, NodeId client, RegionId region, String release) {}

  public ClientFrame {
    messages = List.copyOf(messages);
  }

  public ClientFrame(Optional<Hello> hello, List<ClientMessage> messages) {
    this(hello, messages, new TreeMap<>());
  }

  /// Returns a message of this frame together with its trace notes.
  public Message traced(ClientMessage message) {
    return notes.isEmpty()
        ? message
        : Traced.of(message, notes.getOrDefault(id(message), List.of()));
  }

  private static long id(ClientMessage message) {
    return switch (message) {
      case ClientMessage.Request request -> request.id();
      case ClientMessage.Reply reply -> reply.id();
    };
  }

  /// Begins a client's first frame.
  public static void addHello(WireWriter frame, NodeId client, RegionId region, String release) {
    frame.message(HELLO, new Hello(PROTOCOL, client, region, release), ClientFrame::hello);
  }

  /// Appends a message to a frame.
  public static void add(WireWriter frame, ClientMessage message) {
    frame.message(MESSAGES, message, ClientCodec::write);
  }

  /// Adds a message with trace notes.
  public static void add(WireWriter frame, ClientMessage message, List<TraceNote> notes) {
    frame.message(
        MESSAGES,
        message,
        (out, same) -> {
          ClientCodec.write(out, same);
          TraceNote.write(out, notes);
        });
  }

  public static ClientFrame decode(byte[] bytes) throws BadMessage {
    Map<Long, List<TraceNote>> notes = new TreeMap<>();
    return WireReader.readAll(
        bytes,
        in ->
            new ClientFrame(
                in.optional(HELLO, ClientFrame::hello),
                in.list(MESSAGES, each -> message(each, notes)),
                notes));
  }

  private static ClientMessage message(WireReader in, Map<Long, List<TraceNote>> notes)
      throws BadMessage {
    ClientMessage message = ClientCodec.read(in);
    List<TraceNote> attached = TraceNote.read(in);
    if (!attached.isEmpty()) {
      notes.put(id(message), attached);
    }
    return message;
  }

  private static void hello(WireWriter out, Hello hello) {
    out.number(1, hello.protocol());
    out.number(2, hello.client().number());
    out.text(3, hello.region().name());
    out.flag(4, true); // Otherwise a server of release 0.5.0 withholds keys that expire.
    out.text(5, hello.release());
  }

  private static Hello hello(WireReader in) throws BadMessage {
    return new Hello(
        in.smallNatural(1), ModelCodec.node(in, 2), new RegionId(in.text(3)), in.text(5));
  }
}
