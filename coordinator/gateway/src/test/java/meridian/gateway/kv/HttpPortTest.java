package meridian.gateway.kv;

import static meridian.gateway.access.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.meridian.v1.GetRequest;
import dev.meridian.v1.GetResponse;
import dev.meridian.v1.PutRequest;
import dev.meridian.v1.WriteResponse;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.InMemoryTransport;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.CallerCredentials;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.access.SlowPeer;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.PortLimits;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.runtime.grpc.NodeServer;
import meridian.txn.ClientMessage;
import meridian.txn.InvalidRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Framing, limits and lost answers, on an in-memory store.
@Timeout(120)
@Tag("slow")
class HttpPortTest {
  private final InMemoryTransport transport = InMemoryTransport.ofTwoRegions();
  private final CallerConnectionPool callers =
      new CallerConnectionPool((_, _) -> Meridian.connect(transport, Options.defaults()));

  private void loseOutcomes(boolean loses) {
    for (int endpoint = 0; endpoint < 2; endpoint++) {
      transport.lose(endpoint, _ -> false, reply -> loses && reply instanceof ClientMessage.Ended);
    }
  }

  @Test
  void anUpgradeToHttp2IsIgnored() throws Exception {
    try (var port = new TestPort(callers);
        var http = HttpClient.newHttpClient()) {
      var response =
          new JsonClient(http, port.client.base(), Map.of()).post("get", "{'keys': ['a']}");
      assertEquals(200, response.statusCode());
      assertEquals(HttpClient.Version.HTTP_1_1, response.version());
    }
  }

  @Test
  void aLostAnswerIsAnUnknownOutcomeThatCanBeResolved() throws Exception {
    try (var port = new TestPort(callers)) {
      port.client.ok("put", "{'key': 'a', 'value': '0'}");
      loseOutcomes(true);
      String token =
          port.client
              .fails(
                  504, "OUTCOME_UNKNOWN", "put", "{'key': 'a', 'value': '1', 'timeout': '500ms'}")
              .getString("outcomeToken");
      loseOutcomes(false);
      assertTrue(
          port.client.ok("outcome", "{'outcomeToken': '" + token + "'}").getBoolean("committed"));
    }
  }

  @Test
  void aCommitIsReportedEvenIfItsConnectionHasClosed() {
    Database db = callers.lease(CallerCredentials.ANONYMOUS, "127.0.0.1").database();
    Timestamp version = db.put(Key.utf8("a"), Value.EMPTY);
    var expected =
        WriteResponse.newBuilder()
            .setVersion(version.packed())
            .setEpoch("e0-0")
            .setSession(db.sessionToken())
            .build();
    callers.close();
    assertEquals(
        expected,
        new WriteCallResult(
                WriteResponse.getDefaultInstance(), Optional.of(new Version(version, false)), false)
            .complete(db));
  }

  @Test
  void aStandardGrpcClientGetsResultsAndStatuses() throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    try (var port = new TestPort(callers)) {
      GrpcClient client = GrpcClient.client(vertx);
      var method =
          ServiceMethod.client(
              ServiceName.create("meridian.v1.KeyValue"),
              "Put",
              GrpcMessageEncoder.IDENTITY,
              GrpcMessageDecoder.IDENTITY);
      Function<PutRequest, GrpcStatus> put =
          request ->
              client
                  .request(SocketAddress.inetSocketAddress(port.server.port(), "127.0.0.1"), method)
                  .compose(
                      call ->
                          call.send(Buffer.buffer(request.toByteArray()))
                              .compose(
                                  response ->
                                      response.end().otherwiseEmpty().map(_ -> response.status())))
                  .await();
      var request = PutRequest.newBuilder().setKey("a").setValue("1");
      assertEquals(GrpcStatus.OK, put.apply(request.build()));
      request.setValue("2").mergeFrom(new byte[] {7 << 3, 1}); // an unknown field
      assertEquals(GrpcStatus.INVALID_ARGUMENT, put.apply(request.build()));
      assertEquals(List.of("1"), port.client.values("a"));
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void aGrpcCallCountsUntilItsResponseHasLeft() throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    var limits = new PortLimits(9, 1, 1, Duration.ofSeconds(60));
    try (var port = new TestPort(callers, MessageBudget.ofHeap(), limits)) {
      var smallWindow =
          new HttpClientOptions()
              .setProtocolVersion(HttpVersion.HTTP_2)
              .setHttp2ClearTextUpgrade(false)
              .setInitialSettings(new Http2Settings().setInitialWindowSize(10));
      var client = vertx.createHttpClient(smallWindow);
      var request =
          client
              .request(HttpMethod.POST, port.server.port(), "127.0.0.1", Rpc.GET.grpcPath)
              .await();
      var paused = request.response().map(response -> response.pause().exceptionHandler(_ -> {}));
      request
          .putHeader("content-type", "application/grpc")
          .end(GrpcEncoding.NATIVE.encode(GetRequest.newBuilder().addKeys("a").build()));
      paused.await();
      port.client.fails(503, "its limit", "scan", "{}");
      request.reset().await();
      eventually(() -> port.client.post("scan", "{}").statusCode() == 200);
      client.close().await();
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void grpcWebHasItsStatusInTheBody() throws Exception {
    try (var port = new TestPort(callers)) {
      byte[] request =
          GrpcEncoding.WEB.encode(GetRequest.newBuilder().addKeys("a").build()).getBytes();
      Buffer body =
          Buffer.buffer(
              port.client
                  .with("content-type", "application/grpc-web+proto")
                  .send(Rpc.GET.grpcPath, request, HttpResponse.BodyHandlers.ofByteArray())
                  .body());
      int end = 5 + body.getInt(1);
      assertEquals(1, GetResponse.parseFrom(body.getBytes(5, end)).getSeenCount());
      assertEquals(
          "\200\0\0\0\17grpc-status:0\r\n", body.getString(end, body.length(), "ISO-8859-1"));
    }
  }

  @Test
  void foreignOriginsAndHostsAreRefused() throws Exception {
    try (var port = new TestPort(callers);
        Socket rebound = upload(port, "other.example", "")) {
      assertEquals(403, status(rebound));
      port.client.with("origin", "https://other.example").fails(403, "--http-origin", "scan", "{}");
      var allowed = port.client.with("origin", TestPort.ORIGIN).post("scan", "{}");
      assertEquals(200, allowed.statusCode());
      assertEquals(
          Optional.of(TestPort.ORIGIN),
          allowed.headers().firstValue("access-control-allow-origin"));
    }
  }

  @Test
  void oversizedRequestsAreRefused() throws Exception {
    try (var port = new TestPort(callers)) {
      port.client.fails(
          413, "16777216 bytes", "put", " ".repeat(MessageBudget.MESSAGE_BYTES_MAX + 1));
      port.client.fails(
          413,
          "fields",
          "commit",
          "{'put': [" + "{},".repeat(CallMemoryBudget.FIELDS_MAX) + "{}]}");
      port.client.fails(413, "1001 keys", "get", "{'keys': [" + "'a',".repeat(1_000) + "'a']}");
    }
  }

  @Test
  void aStalledUploadHoldsBackOnlyLargeRequestsAndOnlyWhileItIsConnected() throws Exception {
    String large = " ".repeat(60_000) + "{}";
    var budget = new MessageBudget(100_000);
    try (var port = new TestPort(callers, budget, PortLimits.DEFAULT)) {
      try (var _ = upload(port, "localhost", large)) {
        eventually(() -> !hasRoom(budget, large.length()));
        port.client.fails(503, "other calls", "scan", large);
        port.client.ok("scan", "{}");
      }
      eventually(() -> hasRoom(budget, 100_000));
      port.client.ok("scan", large);
    }
  }

  @Test
  void aLargeReadLeavesRoomForAnEarlierOneToFinish() {
    var budget = new MessageBudget(16 << 20);
    try (var first = new CallMemoryBudget(budget);
        var second = new CallMemoryBudget(budget)) {
      first.hold(8 << 20);
      assertThrows(InvalidRequest.class, () -> second.hold(8 << 20));
      first.hold(16 << 20);
      first.hold(0);
      second.hold(16 << 20);
    }
    assertTrue(hasRoom(budget, 16 << 20));
  }

  private static boolean hasRoom(MessageBudget budget, int bytes) {
    synchronized (budget) {
      try (var probe = budget.reserve()) {
        return probe.grow(bytes);
      }
    }
  }

  @Test
  void slowUploadsAndSurplusConnectionsEnd() throws Exception {
    try (var port =
            new TestPort(
                callers, MessageBudget.ofHeap(), new PortLimits(1, 9, 9, Duration.ofMillis(50)));
        Socket slow = upload(port, "localhost", "{")) {
      assertEquals(503, status(slow));
      assertThrows(IllegalStateException.class, () -> port.client.post("scan", "{}"));
    }
  }

  /// Each transfer takes several times the limit. The result exceeds the kernel's largest buffer.
  @Test
  void aSlowCallerIsNotTakenForAStalledOne() throws Exception {
    var limits = new PortLimits(9, 9, 9, Duration.ofSeconds(2));
    try (var port = new TestPort(callers, MessageBudget.ofHeap(), limits);
        Database db = Meridian.connect(transport, Options.defaults());
        Socket socket = SlowPeer.connect(port.server.port())) {
      for (char key = 'a'; key <= 'h'; key++) {
        db.put(Key.utf8("" + key), Value.utf8("x".repeat(900_000)));
      }
      String body =
          "{\"keys\": [\"a\", \"b\", \"c\", \"d\", \"e\", \"f\", \"g\", \"h\"]}"
              + " ".repeat(1 << 20);
      String request =
          "POST /v1/get HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(body.length(), body);
      SlowPeer.write(socket, request.getBytes(StandardCharsets.UTF_8));
      assertEquals(200, status(socket));
      SlowPeer.read(socket, 3 << 19);
      socket.getInputStream().skipNBytes(8 * 900_000 - (3 << 19));
    }
  }

  /// Sends the beginning of a request.
  private static Socket upload(TestPort port, String host, String start) throws IOException {
    var socket = new Socket("127.0.0.1", port.server.port());
    socket
        .getOutputStream()
        .write(
            ("POST /v1/scan HTTP/1.1\r\nHost: "
                    + host
                    + "\r\nContent-Length: 1000000\r\n\r\n"
                    + start)
                .getBytes(StandardCharsets.UTF_8));
    return socket;
  }

  private static int status(Socket socket) throws IOException {
    socket.getInputStream().skipNBytes("HTTP/1.1 ".length());
    return Integer.parseInt(
        new String(socket.getInputStream().readNBytes(3), StandardCharsets.UTF_8));
  }
}
