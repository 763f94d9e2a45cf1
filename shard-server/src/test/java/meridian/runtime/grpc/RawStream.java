package meridian.runtime.grpc;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.common.GrpcMessage;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import meridian.client.Version;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.txn.ClientMessage;
import meridian.wire.ClientFrame;
import meridian.wire.WireWriter;

/// A gRPC client stream that shares only the frame encoding with the server. It can also send
/// invalid input.
final class RawStream {
  static final ServiceMethod<Buffer, Buffer> STORE =
      method(ClientFrame.SERVICE, ClientFrame.METHOD);
  static final ServiceMethod<Buffer, Buffer> PEER = method(PeerFrame.SERVICE, PeerFrame.METHOD);

  /// Retained because a garbage-collected client closes its connections.
  private final GrpcClient client;

  private final GrpcClientRequest<Buffer, Buffer> request;
  private final BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> ended = new LinkedBlockingQueue<>();
  private volatile boolean taking = true;

  private RawStream(GrpcClient client, GrpcClientRequest<Buffer, Buffer> request) {
    this.client = client;
    this.request = request;
    request
        .response()
        .onSuccess(
            response -> {
              response.handler(frame -> frames.add(frame.getBytes()));
              response.endHandler(end -> ended.add(response.statusMessage() + ""));
              response.exceptionHandler(broken -> ended.add(broken + ""));
              response.errorHandler(error -> ended.add(error + ""));
              if (!taking) {
                response.pause();
              }
            })
        .onFailure(broken -> ended.add(broken + ""));
  }

  static RawStream open(Vertx vertx, int port, ServiceMethod<Buffer, Buffer> method)
      throws Exception {
    var client =
        GrpcClient.client(vertx, GrpcServices.grpcClientOptions(), GrpcServices.clientOptions());
    return new RawStream(
        client,
        client
            .request(SocketAddress.inetSocketAddress(port, Nodes.HOST), method)
            .await(10, TimeUnit.SECONDS));
  }

  /// Opens a client's session and says hello.
  static RawStream session(Vertx vertx, int port, NodeId client) throws Exception {
    RawStream stream = open(vertx, port, STORE);
    WireWriter hello = new WireWriter();
    ClientFrame.addHello(hello, client, new RegionId("here"), Version.CURRENT);
    stream.send(hello.toByteArray());
    return stream;
  }

  void send(byte[] frame) {
    request.write(Buffer.buffer(frame));
  }

  void send(ClientMessage... messages) {
    WireWriter frame = new WireWriter();
    for (ClientMessage message : messages) {
      ClientFrame.add(frame, message);
    }
    send(frame.toByteArray());
  }

  /// Sends a message, and waits until it is written to the socket.
  void sendAndAwait(ClientMessage message) throws Exception {
    WireWriter frame = new WireWriter();
    ClientFrame.add(frame, message);
    request.write(Buffer.buffer(frame.toByteArray())).await(20, TimeUnit.SECONDS);
  }

  /// Sends an invalid frame, and waits for the server to end the stream.
  void sendAndAwaitEnd(byte[] frame) throws InterruptedException {
    send(frame);
    reasonOfEnd();
  }

  /// Sends a frame that declares the given compression.
  void sendCompressed(String encoding, byte[] bytes) {
    request.encoding(encoding);
    request.writeMessage(GrpcMessage.message(encoding, Buffer.buffer(bytes)));
  }

  /// Stops reading. Must be called before the first response arrives.
  void stopReading() {
    taking = false;
  }

  /// Resumes reading.
  void goOnReading() throws Exception {
    request.response().await(20, TimeUnit.SECONDS).resume();
  }

  boolean hasFrames() {
    return !frames.isEmpty();
  }

  byte[] nextFrame() throws InterruptedException {
    byte[] frame = frames.poll(20, TimeUnit.SECONDS);
    assertNotNull(frame, "no frame came");
    return frame == null ? new byte[0] : frame;
  }

  /// Waits for the server to end the stream, and returns its reason.
  String reasonOfEnd() throws InterruptedException {
    String why = ended.poll(20, TimeUnit.SECONDS);
    assertNotNull(why, "it was not ended");
    return why == null ? "" : why;
  }

  void close() {
    request.cancel();
    client.close();
  }

  private static ServiceMethod<Buffer, Buffer> method(String service, String name) {
    return ServiceMethod.client(
        ServiceName.create(service),
        name,
        GrpcMessageEncoder.IDENTITY,
        GrpcMessageDecoder.IDENTITY);
  }
}
