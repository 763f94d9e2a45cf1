package meridian.runtime.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.server.GrpcServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.runtime.Meters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that a port enforces each of its limits, while it keeps serving a well-behaved client.
@Tag("slow")
class PortGuardTest {
  private static final int MIB = 1 << 20;
  private static final int FILES_MAX = 64;
  private static final int DOWNLOAD_BYTES = 16 * MIB;
  private static final int NEVER = 600_000;

  private final Vertx vertx = NodeServer.vertx(1, FILES_MAX);
  private final AtomicInteger refused = new AtomicInteger();
  private final AtomicInteger requests = new AtomicInteger();
  private final Semaphore heard = new Semaphore(0);
  private final List<RawConnection> opened = new ArrayList<>();
  private int port;
  private RawStream client;

  private void start(int connections, int idleMillis) throws Exception {
    GrpcServer grpc = GrpcServer.server(vertx, GrpcServices.grpcServerOptions());
    grpc.callHandler(
        GrpcServices.STORE_SERVED,
        request -> {
          requests.incrementAndGet();
          FrameStream.serverEnd(
              request, Peers.backlog(), new Meters(), frame -> heard.release(), why -> {});
        });
    port =
        new PortGuard(
                new PortGuard.Bounds(connections, 4 * MIB, idleMillis),
                "n1",
                refused::incrementAndGet)
            .server(
                vertx,
                GrpcServices.serverOptions(),
                request -> {
                  if ("/download".equals(request.path())) {
                    request.response().end(Buffer.buffer(new byte[DOWNLOAD_BYTES]));
                  } else {
                    grpc.handle(request);
                  }
                })
            .listen(0, Nodes.HOST)
            .await()
            .actualPort();
    client = RawStream.open(vertx, port, RawStream.STORE);
    clientIsHeard(1);
  }

  private void clientIsHeard(int bytes) throws InterruptedException {
    client.send(new byte[bytes]);
    assertTrue(heard.tryAcquire(20, TimeUnit.SECONDS));
  }

  private RawConnection connect() throws IOException {
    opened.add(new RawConnection(port));
    return opened.getLast();
  }

  @AfterEach
  void theClientIsStillServed() throws Exception {
    try {
      clientIsHeard(1);
    } finally {
      for (RawConnection each : opened) {
        each.close();
      }
      vertx.close().await();
    }
  }

  @Test
  void unfinishedMessagesShareOneBoundAndWholeOnesDoNotCount() throws Exception {
    start(100, NEVER);
    for (int i = 0; i < 10; i++) {
      clientIsHeard(MIB);
    }
    assertEquals(0, refused.get());
    for (int i = 0; i < 10; i++) {
      RawConnection slow = connect().greet();
      slow.open(1, 0);
      slow.sendUnfinished(1, MIB);
    }
    Nodes.await(() -> refused.get() == 7);
    opened.getFirst().awaitEnd();
  }

  @Test
  void theOldestConnectionWithoutASessionMakesRoom() throws Exception {
    start(3, NEVER);
    for (int i = 0; i < 3; i++) {
      connect().greet();
    }
    opened.getFirst().awaitEnd();
    assertEquals(1, refused.get());
  }

  @Test
  void silentConnectionsGetOnlyHalfOfTheFiles() throws Exception {
    start(100, NEVER);
    for (int i = 0; i < FILES_MAX / 2; i++) {
      connect();
    }
    opened.getFirst().awaitEnd();
    opened.get(1).greet().open(1, 0);
    Nodes.await(() -> requests.get() == 2);
  }

  @Test
  void streamsHeadersAndResetsHaveLimits() throws Exception {
    start(100, NEVER);
    RawConnection many = connect().greet();
    for (int i = 0; i <= PortGuard.STREAMS_MAX; i++) {
      many.open(2 * i + 1, 0);
    }
    assertEquals(2 * PortGuard.STREAMS_MAX + 1, many.await(RawConnection.RESET));

    RawConnection wordy = connect().greet();
    wordy.open(1, PortGuard.HEADER_BYTES_MAX);
    wordy.await(RawConnection.HEADERS);
    assertEquals(1 + PortGuard.STREAMS_MAX, requests.get());

    RawConnection restless = connect().greet();
    for (int i = 0; i <= PortGuard.RESETS_MAX; i++) {
      restless.open(2 * i + 1, 0);
      restless.send(RawConnection.RESET, 0, 2 * i + 1, new byte[] {0, 0, 0, 8});
    }
    restless.await(RawConnection.GO_AWAY);
  }

  @Test
  void aSlowDownloadEndsAndAStalledOneIsClosed() throws Exception {
    start(100, 3_000);
    try (Socket slow = download();
        Socket stalled = download()) {
      int slowBytes = 0;
      for (int i = 0; i < 60; i++) {
        slowBytes += slow.getInputStream().readNBytes(64 * 1024).length;
        Thread.sleep(100);
      }
      slow.getInputStream().skipNBytes(DOWNLOAD_BYTES - slowBytes);
      // By the time that the finished connection is idle, the stalled one has been closed.
      assertTrue(slow.getInputStream().readAllBytes().length > 0);
      assertTrue(stalled.getInputStream().readAllBytes().length < DOWNLOAD_BYTES);
    }
  }

  private Socket download() throws IOException {
    var socket = new Socket();
    socket.setReceiveBufferSize(64 * 1024);
    socket.setSoTimeout(20_000);
    socket.connect(new InetSocketAddress(Nodes.HOST, port));
    socket
        .getOutputStream()
        .write("GET /download HTTP/1.1\r\nHost: n1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  @Test
  void silentAndHalfOpenConnectionsAreClosedAndAnIdleSessionStays() throws Exception {
    start(100, 3_000);
    connect();
    connect().greet();
    RawConnection vanished = connect().greet();
    vanished.open(1, 0);
    vanished.send(RawConnection.DATA, 0, 1, new byte[] {0, 0, 0, 0, 1, 0});
    assertTrue(heard.tryAcquire(20, TimeUnit.SECONDS));
    for (RawConnection each : opened) {
      each.awaitEnd();
    }
  }
}
