package meridian.runtime.grpc;

import io.netty.channel.ChannelFutureListener;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerRequest;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import meridian.client.Version;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.ClockStamp;
import meridian.runtime.Authenticator;
import meridian.runtime.Meter;
import meridian.runtime.Meters;
import meridian.tls.Certificates;
import meridian.tls.ForwardedCaller;
import meridian.txn.ClientMessage;
import meridian.vertx.Channels;
import meridian.wire.BadMessage;
import meridian.wire.ClientFrame;
import meridian.wire.TraceNote;
import meridian.wire.WireWriter;

/// Manages the streams that clients have opened. A client is identified by its random id; if it
/// opens another stream, the older one is closed.
///
/// A stalled client, such as one on a sleeping laptop, does not read its replies. All queued
/// replies share one limit. When a client needs space, the longest-stalled client with a larger
/// queue is disconnected. A client with a large queue is asked to retry later.
final class ClientSessions {
  /// Limits for clients that do not read their replies. A stall is measured in consecutive periodic
  /// checks without progress, not in time: while this node is itself paused, no client can read.
  ///
  /// @param bytesMax the limit on queued bytes for all clients together
  /// @param looks after this many checks, a client is disconnected if others need the space
  /// @param looksMax after this many checks, it is always disconnected
  record SlowClientLimits(long bytesMax, long lookMillis, int looks, int looksMax) {
    private static final long BYTES_LEAST = 64L * 1024 * 1024;
    private static final long LOOK_MILLIS = 500;

    /// Returns the default limits: a quarter of the heap, and disconnection after a stall of 2
    /// seconds if the space is needed, or of 60 seconds in any case. No transaction runs longer
    /// than 60 seconds.
    static SlowClientLimits of(long heapBytes) {
      return new SlowClientLimits(
          Math.max(BYTES_LEAST, heapBytes / 4),
          LOOK_MILLIS,
          4,
          (int) (Limits.TXN_MILLIS_MAX / LOOK_MILLIS));
    }
  }

  private static final System.Logger LOG = System.getLogger("meridian.clients");

  /// The retry delay for a request whose reply did not fit in the queue.
  private static final long RETRY_MICROS = 400_000;

  /// Only clients of unsupported releases do not name their release (rule X16).
  private static final String OUTDATED_CLIENT =
      "this client's release is older than 0.5.0, which the cluster no longer supports: upgrade the"
          + " client library, JDBC driver, gateway or `meridian` command to release "
          + Version.CURRENT;

  /// The release names that are safe to show to an operator.
  private static final Pattern RELEASE = Pattern.compile("[\\w.+-]{1,40}");

  private final NodeId self;
  private final Vertx vertx;
  private final Context loop;
  private final Authenticator authenticator;
  private final SlowClientLimits patience;
  private final SendBacklog backlog;
  private final Meters meters;
  private final InboundHandler delivery;
  private final Optional<Certificates> certificates;
  private final Map<NodeId, Session> sessions = new ConcurrentHashMap<>();

  /// Sessions that have buffered messages since the last flush.
  private final List<Session> filled = new ArrayList<>();

  /// False while backpressure pauses reading from clients.
  private boolean reading = true;

  private long checkTimer;

  ClientSessions(
      NodeId self,
      Context loop,
      SlowClientLimits patience,
      Meters meters,
      InboundHandler delivery,
      Optional<Certificates> certificates,
      Authenticator authenticator) {
    this.self = self;
    this.loop = loop;
    this.vertx = loop.owner();
    this.authenticator = authenticator;
    this.patience = patience;
    this.backlog = new SendBacklog(patience.bytesMax);
    this.meters = meters;
    this.delivery = delivery;
    this.certificates = certificates;
  }

  void start() {
    checkTimer = vertx.setTimer(patience.lookMillis, id -> checkSessions());
  }

  private void checkSessions() {
    List.copyOf(sessions.values()).forEach(Session::checkProgress);
    start();
  }

  void accept(GrpcServerRequest<Buffer, Buffer> request) {
    Optional<String> authorization = Optional.ofNullable(request.headers().get("authorization"));
    String address = request.connection().remoteAddress().hostAddress();
    Optional<X509Certificate> shown =
        certificates.flatMap(
            ours ->
                TlsPort.peerCertificate(request.connection())
                    .filter(its -> ours.membership().complaintAboutClient(its).isEmpty()));
    Future<Authenticator.Login> login =
        ForwardedCaller.from(name -> Optional.ofNullable(request.headers().get(name)))
            .map(forwarded -> authenticator.authenticate(authorization, shown, address, forwarded))
            .orElseGet(() -> authenticator.authenticate(authorization, shown, address));
    if (login.succeeded()) {
      new Session(request, login.result());
      return;
    }
    // Password verification is slow, and runs on another thread.
    request.pause();
    // Drop the request when its connection closes, so that a slow login does not keep its data in
    // memory.
    var waiting = new AtomicReference<>(Optional.of(request));
    ChannelFutureListener forget = closed -> waiting.set(Optional.empty());
    Channels.of(request.connection()).closeFuture().addListener(forget);
    login.onComplete(
        known ->
            loop.runOnContext(
                now ->
                    Objects.requireNonNull(waiting.get())
                        .ifPresent(
                            open -> {
                              Channels.of(open.connection()).closeFuture().removeListener(forget);
                              finishLogin(open, known);
                            })));
  }

  private void finishLogin(
      GrpcServerRequest<Buffer, Buffer> request, AsyncResult<Authenticator.Login> login) {
    if (login.succeeded()) {
      new Session(request, login.result());
      request.resume();
    } else {
      meters.add(Meter.STREAMS_REFUSED, 1);
      GrpcStatus status =
          login.cause() instanceof Authenticator.LoginRejectedException
              ? GrpcStatus.UNAUTHENTICATED
              : GrpcStatus.UNAVAILABLE;
      FrameStream.refuse(request, status, String.valueOf(login.cause().getMessage()));
    }
  }

  /// Buffers a message until the next flush. Returns false if the client has no stream.
  boolean send(NodeId to, ClientMessage message, List<TraceNote> notes) {
    Session session = sessions.get(to);
    if (session == null) {
      return false;
    }
    session.add(message, notes);
    return true;
  }

  void flush() {
    for (int i = 0; i < filled.size(); i++) {
      filled.get(i).flush();
    }
    filled.clear();
  }

  /// Pauses or resumes reading from all clients.
  void setReading(boolean on) {
    reading = on;
    sessions.values().forEach(session -> session.stream.setReading(on));
  }

  /// Returns the releases of the connected clients. Thread-safe.
  List<String> releases() {
    return sessions.values().stream().map(session -> session.release).distinct().sorted().toList();
  }

  int count() {
    return sessions.size();
  }

  /// Disconnects the longest-stalled client with more than `bytes` queued, and returns whether
  /// there was one. A client is never evicted for one with a larger queue.
  private boolean evictLongestStalled(long bytes) {
    Optional<Session> longest =
        sessions.values().stream()
            .filter(session -> session.stalledChecks >= patience.looks)
            .filter(session -> session.stream.unsentBytes() > bytes)
            .max(Comparator.comparingInt(session -> session.stalledChecks));
    longest.ifPresent(Session::giveUp);
    return longest.isPresent();
  }

  void close() {
    vertx.cancelTimer(checkTimer);
    sessions.values().forEach(session -> session.stream.cancel());
    sessions.clear();
    filled.clear();
  }

  private final class Session {
    private final FrameStream stream;
    private final SendProgress progress;
    private final Authenticator.Login login;
    private final WireWriter frame = new WireWriter();
    private int messages;
    private String release = "";
    private Optional<NodeId> client = Optional.empty();

    /// What had been sent at the last check, and the number of consecutive checks without progress.
    private long framesTaken;

    private long stepsTaken;

    private int stalledChecks;

    /// For each large reply in transit, by request id: the value that the stream's count of sent
    /// frames reaches once the reply has been sent.
    private final Map<Long, Long> answers = new HashMap<>();

    Session(GrpcServerRequest<Buffer, Buffer> request, Authenticator.Login login) {
      this.login = login;
      stream = FrameStream.serverEnd(request, backlog, meters, this::read, this::over);
      progress = SendProgress.of(Channels.of(request.connection()));
    }

    private void read(byte[] bytes) throws BadMessage {
      ClientFrame read = ClientFrame.decode(bytes);
      if (client.isEmpty()) {
        Optional<String> complaint = complaintAboutCertificate().or(() -> open(read.hello()));
        if (complaint.isPresent()) {
          stream.refuse(GrpcStatus.FAILED_PRECONDITION, complaint.get());
          return;
        }
      }
      meters.add(Meter.MESSAGES_RECEIVED, read.messages().size());
      int each = bytes.length / Math.max(1, read.messages().size());
      for (ClientMessage message : read.messages()) {
        if (!isReplyInTransit(message)) {
          delivery.deliver(client.orElseThrow(), ClockStamp.NONE, read.traced(message), each);
        }
      }
    }

    /// Whether a large reply to this request is already in transit. A distant or busy client
    /// retries before it arrives; each duplicate would take as long, and delay all later replies.
    private boolean isReplyInTransit(ClientMessage message) {
      return message instanceof ClientMessage.Request again
          && (again instanceof ClientMessage.Read || again instanceof ClientMessage.Poll)
          && answers.getOrDefault(again.id(), 0L) > stream.framesSent();
    }

    private Optional<String> complaintAboutCertificate() {
      return certificates
          .flatMap(
              ours -> ours.membership().complaintAboutClient(stream.certificate().orElseThrow()))
          .map(what -> "this client is rejected: its certificate " + what);
    }

    /// Opens the session from its first frame, or returns why that frame is refused.
    private Optional<String> open(Optional<ClientFrame.Hello> first) {
      if (first.isEmpty()) {
        return Optional.of("the first frame must identify the sender");
      }
      ClientFrame.Hello hello = first.get();
      if (hello.protocol() != ClientFrame.PROTOCOL) {
        return Optional.of(
            "this coordinator speaks version %d of the client protocol, the client version %d: use the "
                    .formatted(ClientFrame.PROTOCOL, hello.protocol())
                + "client library of the same release");
      }
      if (hello.release().isEmpty()) {
        return Optional.of(OUTDATED_CLIENT);
      }
      if (Long.compareUnsigned(hello.client().number(), NodeId.REAPER_CLIENT.number()) <= 0) {
        return Optional.of(
            "a client's number must be random and above " + NodeId.REAPER_CLIENT.number());
      }
      client = Optional.of(hello.client());
      release = RELEASE.matcher(hello.release()).matches() ? hello.release() : "unknown";
      login.begins(hello.client());
      Session before = sessions.put(hello.client(), this);
      if (before != null) {
        before.stream.cancel();
      }
      meters.add(Meter.STREAMS_OPENED, 1);
      stream.setReading(reading);
      return Optional.empty();
    }

    private void over(String why) {
      client.filter(number -> sessions.remove(number, this)).ifPresent(login::ends);
    }

    private void add(ClientMessage message, List<TraceNote> notes) {
      int before = frame.size();
      ClientFrame.add(frame, message, notes);
      int size = frame.size() - before;
      if (size > Limits.MESSAGE_BYTES_MAX) {
        frame.truncate(before);
        meters.add(Meter.DROPPED_TOO_LARGE, 1);
        return;
      }
      if (SendBacklog.isLarge(size)
          && message instanceof ClientMessage.Reply answer
          && (answer instanceof ClientMessage.ReadDone
              || answer instanceof ClientMessage.Changes)) {
        if (makeSpaceFor(size)) {
          answers.put(answer.id(), stream.framesOffered() + 1);
        } else {
          frame.truncate(before);
          ClientFrame.add(frame, askLater(answer));
          meters.add(Meter.DROPPED_QUEUE_FULL, 1);
        }
      }
      if (messages++ == 0) {
        filled.add(this);
      }
      if (frame.size() >= ClientFrame.BYTES_ENOUGH) {
        flush();
      }
    }

    /// Returns a retry-later refusal to replace a reply, so that the client need not wait for a
    /// timeout.
    private static ClientMessage askLater(ClientMessage.Reply answer) {
      return new ClientMessage.Refused(
          answer.id(),
          ClientMessage.Code.RESOURCE_EXHAUSTED,
          "too many responses are queued for clients: try again later",
          RETRY_MICROS,
          answer instanceof ClientMessage.ReadDone read ? read.clock() : Timestamp.ZERO);
    }

    private void flush() {
      if (messages == 0) {
        return;
      }
      byte[] bytes = frame.toByteArray();
      if (makeSpaceFor(0) && stream.offer(bytes)) {
        meters.add(Meter.FRAMES_SENT, 1);
        meters.add(Meter.MESSAGES_SENT, messages);
        meters.add(Meter.BYTES_SENT, bytes.length);
      } else {
        meters.add(Meter.DROPPED_QUEUE_FULL, messages);
        answers.values().removeIf(frames -> frames > stream.framesOffered());
      }
      frame.reset();
      messages = 0;
    }

    /// Whether a message fits in the queue, after evicting stalled clients if necessary.
    private boolean makeSpaceFor(int messageBytes) {
      while (!stream.hasSpaceFor(messageBytes)) {
        if (!evictLongestStalled(stream.unsentBytes())) {
          return false;
        }
      }
      return true;
    }

    private void checkProgress() {
      boolean hasTaken =
          stream.unsentBytes() == 0
              || stream.framesSent() != framesTaken
              || progress.steps() != stepsTaken;
      stepsTaken = progress.steps();
      framesTaken = stream.framesSent();
      answers.values().removeIf(frames -> frames <= framesTaken);
      stalledChecks = hasTaken ? 0 : stalledChecks + 1;
      if (stalledChecks >= patience.looksMax) {
        giveUp();
      } else if (login.needsNewCertificate()) {
        stream.abort("its certificate has expired");
      } else if (login.predatesUsers()) {
        stream.abort("its login has not been checked");
      }
    }

    private void giveUp() {
      LOG.log(
          Level.INFO,
          "{0} closed the stream to client {1}, which read nothing for {2} ms while {3} bytes were queued for it",
          self,
          client.orElse(NodeId.NONE),
          stalledChecks * patience.lookMillis,
          stream.unsentBytes());
      meters.add(Meter.CLIENTS_GIVEN_UP, 1);
      stream.abort("it is not reading responses");
    }
  }
}
