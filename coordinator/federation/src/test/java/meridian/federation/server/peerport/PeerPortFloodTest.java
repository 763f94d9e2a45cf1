package meridian.federation.server.peerport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.SigningDomain;
import meridian.federation.server.peerport.Connection.Kind;
import meridian.fuzz.Fuzzer;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Ed25519Signer;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.net.FreePorts;
import meridian.net.HostPort;
import meridian.runtime.Meters;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An authenticated peer misuses its connections.
class PeerPortFloodTest {
  private static final RegionId REGION = new RegionId("local");
  private static final PeerAuthenticator LISTENER = authenticator(1);
  private static final PeerAuthenticator FAULTY = authenticator(2);
  private static final byte[] CHUNK = new byte[64 * 1024];

  @Test
  void aDamagedHelloIsRejectedOrDecoded() {
    var rekey =
        Rekey.sign(
            new SigningDomain(Hash.ZERO, SignatureScheme.ED25519),
            FAULTY.self(),
            FAULTY.signer(),
            Timestamp.ZERO,
            FAULTY.signer());
    var hello =
        new PeerAuthenticator.Hello(
            Hash.ZERO, FAULTY.self(), rekey.signature(), Optional.of(rekey));
    Fuzzer.run(
        _ ->
            List.of(
                new Fuzzer.Target(
                    "hello",
                    Value.wrap(Encoder.encode(hello::write)),
                    bytes -> Decoder.decode(bytes, PeerAuthenticator.Hello::read),
                    InvalidChain.class)));
  }

  @Test
  @Tag("slow")
  void floodsFitInASmallHeap(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    Process server =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                PeerPortFloodTest.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(server.waitFor(2, TimeUnit.MINUTES));
      assertEquals(0, server.exitValue(), Files.readString(output));
    } finally {
      server.destroyForcibly();
    }
  }

  @Test
  void theExpressConnectionTakesNoLargeEnvelope() throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    var received = new Semaphore(0);
    try (Socket socket = connect(listen(vertx, received), Kind.EXPRESS_HELLO)) {
      int limit = PeerConnectionKind.EXPRESS.envelopeBytesMax;
      socket.getOutputStream().write(header(Kind.ENVELOPE, limit).raw(new byte[limit]).toBytes());
      assertTrue(received.tryAcquire(30, TimeUnit.SECONDS));
      socket.getOutputStream().write(header(Kind.ENVELOPE, limit + 1).toBytes());
      long start = System.nanoTime();
      socket.getInputStream().readAllBytes();
      assertTrue(System.nanoTime() - start < TimeUnit.SECONDS.toNanos(9), "closed only as silent");
    } finally {
      vertx.close().await();
    }
  }

  static void main() throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    List<Socket> sockets = new ArrayList<>();
    try {
      var received = new Semaphore(0);
      HostPort address = listen(vertx, received);
      for (int i = 0; i < 6; i++) {
        sockets.add(connect(address, Kind.HELLO));
        sendLargest(sockets.getLast(), Connection.ENVELOPE_BYTES_MAX - CHUNK.length);
      }
      sockets.add(connect(address, Kind.HELLO));
      Socket socket = sockets.getLast();
      // The answers are never read.
      byte[] ping = header(Kind.PING, 1024).raw(new byte[1024]).toBytes();
      for (int i = 0; i < 140_000; i++) {
        socket.getOutputStream().write(ping);
      }
      for (int i = 0; i < 5; i++) {
        sendLargest(socket, Connection.ENVELOPE_BYTES_MAX);
      }
      assertTrue(received.tryAcquire(5, 1, TimeUnit.MINUTES));
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
      vertx.close().await();
    }
  }

  /// Starts the listener. The peer is given the listener's own address, so that no other address is
  /// dialled.
  private static HostPort listen(Vertx vertx, Semaphore received) throws IOException {
    var address = new HostPort("127.0.0.1", FreePorts.takeOne());
    var port =
        new PeerPort(
            vertx, LISTENER, REGION, new Wan(), new Meters(), (_, _) -> received.release());
    var peer = new Peer(FAULTY.self(), REGION, address, FAULTY.signer().publicKey(), List.of());
    ((ContextInternal) vertx.getOrCreateContext())
        .succeededFuture()
        .compose(_ -> port.start(address, List.of(peer)))
        .await();
    return address;
  }

  private static Socket connect(HostPort address, Kind greeting) throws IOException {
    var socket = new Socket(address.host(), address.port());
    var in = new DataInputStream(socket.getInputStream());
    in.skipNBytes(1);
    byte[] hello =
        Encoder.encode(FAULTY.hello(LISTENER.self(), in.readNBytes(in.readInt()))::write);
    socket.getOutputStream().write(header(greeting, hello.length).raw(hello).toBytes());
    return socket;
  }

  /// Announces an envelope of maximum size, and sends its first `bytes` bytes.
  private static void sendLargest(Socket socket, int bytes) throws IOException {
    socket.getOutputStream().write(header(Kind.ENVELOPE, Connection.ENVELOPE_BYTES_MAX).toBytes());
    for (int sent = 0; sent < bytes; sent += CHUNK.length) {
      socket.getOutputStream().write(CHUNK);
    }
  }

  private static Encoder header(Kind kind, int length) {
    return new Encoder().u8(List.of(Kind.values()).indexOf(kind)).i32(length);
  }

  private static PeerAuthenticator authenticator(int number) {
    return new PeerAuthenticator(
        Hash.ZERO,
        new NodeId(number),
        new Ed25519Signer(new Hash(0, 0, 0, number).bytes()),
        Optional.empty(),
        Optional.empty());
  }
}
