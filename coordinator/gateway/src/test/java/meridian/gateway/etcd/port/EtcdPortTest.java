package meridian.gateway.etcd.port;

import static meridian.gateway.access.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.LeaseKeepAliveRequest;
import dev.meridian.etcd.LeaseKeepAliveResponse;
import dev.meridian.etcd.LockRequest;
import dev.meridian.etcd.LockResponse;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.SocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.access.TestServer;
import meridian.gateway.etcd.TestClient;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.call.Requests;
import meridian.gateway.etcd.call.Responses;
import meridian.gateway.etcd.cluster.SpaceAlarm;
import meridian.gateway.http.PortLimits;
import meridian.net.HostPort;
import meridian.runtime.grpc.NodeServer;
import meridian.server.telemetry.Scrape;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests how the port carries streams and waiting calls, with handlers that the test controls.
@Tag("slow")
@Timeout(120)
class EtcdPortTest {
  private static final int BUDGET_BYTES = 8 << 20;
  private static final PortLimits LIMITS = new PortLimits(100, 100, 2, Duration.ofSeconds(60));

  private record Opened(Call call, Responses<WatchResponse> responses) {}

  @TempDir private static Path folder;
  private static Vertx vertx;
  private static TestServer server;
  private static CallerConnectionPool callers;

  private final MessageBudget budget = new MessageBudget(BUDGET_BYTES);
  private final BlockingQueue<Opened> watches = new LinkedBlockingQueue<>();
  private final BlockingQueue<Call> locks = new LinkedBlockingQueue<>();
  private volatile Optional<String> whyCutOff = Optional.empty();
  private EtcdPort port;
  private int number;
  private TestClient client;

  @BeforeAll
  static void startServer() throws Exception {
    vertx = NodeServer.vertx(2);
    server = new TestServer(folder);
    callers = server.callers();
  }

  @AfterAll
  static void stopServer() {
    callers.close();
    server.close();
    vertx.close().await();
  }

  @BeforeEach
  void start() throws Exception {
    var methods = new Methods();
    methods.stream(
        "Lease/LeaseKeepAlive",
        LeaseKeepAliveRequest.getDefaultInstance(),
        (Call _, Responses<LeaseKeepAliveResponse> out) -> echo(out));
    methods.stream(
        "Watch/Watch",
        WatchRequest.getDefaultInstance(),
        (Call call, Responses<WatchResponse> out) -> _ -> watches.add(new Opened(call, out)));
    methods.waiting(
        "Lock/Lock",
        LockRequest.getDefaultInstance(),
        (_, call) -> {
          locks.add(call);
          awaitEnd(call);
          return LockResponse.getDefaultInstance();
        });
    var options =
        new EtcdPort.Options(
            new HostPort("127.0.0.1", 0),
            Optional.empty(),
            budget,
            LIMITS,
            () -> whyCutOff,
            () -> whyCutOff);
    port =
        new EtcdPort(
            vertx, options, methods, new Logins(callers), new SpaceAlarm(System::nanoTime));
    number = port.listen();
    client = new TestClient(vertx, number);
  }

  @AfterEach
  void allMemoryIsReturned() throws Exception {
    client.close();
    eventually(
        () -> {
          try (var all = budget.reserve()) {
            return all.grow(BUDGET_BYTES + (8 << 10));
          }
        });
    port.close();
  }

  private static Requests<LeaseKeepAliveRequest> echo(Responses<LeaseKeepAliveResponse> out) {
    return new Requests<>() {
      @Override
      public void onRequest(LeaseKeepAliveRequest request) {
        if (request.getID() < 0) {
          throw EtcdError.LEASE_NOT_FOUND.exception();
        }
        out.send(LeaseKeepAliveResponse.newBuilder().setID(request.getID()).build());
      }

      @Override
      public void onLastRequest() {
        out.complete();
      }
    };
  }

  private static void awaitEnd(Call call) {
    var ended = new CompletableFuture<Boolean>();
    call.whenEnded(() -> ended.complete(true));
    ended.join();
  }

  private TestClient.Stream<WatchResponse> watch(TestClient caller) {
    return caller
        .open("Watch/Watch", WatchResponse.getDefaultInstance())
        .send(WatchRequest.getDefaultInstance());
  }

  private static void ends(EtcdError error, TestClient.Stream<?> stream) {
    assertEquals(error.text(), assertThrows(EtcdException.class, stream::take).text());
  }

  private static WatchResponse megabyte() {
    var response = WatchResponse.newBuilder();
    response.addEventsBuilder().getKvBuilder().setValue(ByteString.copyFrom(new byte[1 << 20]));
    return response.build();
  }

  /// `etcdctl endpoint status` of release 3.4 sends such an authority.
  @Test
  void aRequestWhoseAuthorityIsAUrlIsServed() {
    var options =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false);
    var http = vertx.createHttpClient(options);
    var request =
        new RequestOptions()
            .setServer(SocketAddress.inetSocketAddress(number, "127.0.0.1"))
            .setHost("http://127.0.0.1")
            .setPort(number)
            .setURI("/version");
    assertEquals(200, http.request(request).compose(HttpClientRequest::send).await().statusCode());
    http.close().await();
  }

  @Test
  void aStreamKeepsItsOrderAndEndsAfterItsResponses() throws Exception {
    var stream = client.open("Lease/LeaseKeepAlive", LeaseKeepAliveResponse.getDefaultInstance());
    for (int id = 0; id < 5_000; id++) {
      stream.send(LeaseKeepAliveRequest.newBuilder().setID(id).build());
    }
    stream.end();
    for (int id = 0; id < 5_000; id++) {
      assertEquals(id, stream.take().getID());
    }
    stream.awaitEnd();
    eventually(
        () -> {
          try (var scrape = new Scrape()) {
            port.addTo(scrape);
            return scrape.finish().contains("{call=\"etcd_leasekeepalive\",outcome=\"ok\"} 1");
          }
        });
  }

  @Test
  void aJsonStreamHasALineForEachResponseAndItsError() throws Exception {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + number + "/v3/lease/keepalive"))
              .POST(HttpRequest.BodyPublishers.ofString("{\"ID\": 7}\n{\"ID\": \"-1\"}"));
      List<JsonObject> lines =
          http.send(request.build(), HttpResponse.BodyHandlers.ofLines())
              .body()
              .map(JsonObject::new)
              .toList();
      assertEquals("7", lines.getFirst().getJsonObject("result").getString("ID"));
      assertEquals(
          JsonObject.of(
              "grpc_code",
              5,
              "http_code",
              404,
              "message",
              EtcdError.LEASE_NOT_FOUND.text(),
              "http_status",
              "Not Found"),
          lines.get(1).getJsonObject("error"));
    }
  }

  @Test
  void probesAreAnsweredInTextAndHealthInJson() throws Exception {
    assertEquals("200 ok\n", get("/readyz"));
    whyCutOff = Optional.of("no majority");
    assertEquals("503 [-]linearizable_read failed: no majority\n", get("/readyz"));
    assertEquals("200 ok\n", get("/livez"));
    assertEquals("503 {\"health\":\"false\",\"reason\":\"no majority\"}", get("/health"));
  }

  private String get(String path) throws Exception {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + number + path));
      var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    }
  }

  @Test
  void aReaderThatKeepsUpGetsMoreThanTheBudget() throws Exception {
    var stream = watch(client);
    Responses<WatchResponse> out = watches.take().responses;
    for (int i = 0; i < 20; i++) {
      out.send(megabyte());
      var drained = new CompletableFuture<Long>();
      out.whenDrained(() -> drained.complete(out.queuedBytes()));
      assertEquals(megabyte().getEventsList(), stream.take().getEventsList());
      assertEquals(0, drained.get());
    }
  }

  @Test
  void aReaderThatStallsIsCancelledWithinTheBudget() throws Exception {
    try (var socket = new Socket("127.0.0.1", number)) {
      socket
          .getOutputStream()
          .write(
              "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}"
                  .getBytes(StandardCharsets.US_ASCII));
      Opened watch = watches.take();
      while (!watch.call.hasEnded()) {
        watch.responses.send(megabyte());
        assertTrue(watch.responses.queuedBytes() <= BUDGET_BYTES);
      }
    }
  }

  @Test
  void aCancelledCallFreesItsPlace() throws Exception {
    var watch = watch(client);
    var lock =
        client
            .open("Lock/Lock", LockResponse.getDefaultInstance())
            .send(LockRequest.getDefaultInstance())
            .end();
    List<Call> calls = List.of(watches.take().call, locks.take());
    ends(EtcdError.TOO_MANY_REQUESTS, watch(client));
    watch.close();
    lock.close();
    calls.forEach(EtcdPortTest::awaitEnd);
    watch(client);
    assertFalse(watches.take().call.hasEnded());
  }

  @Test
  void onlyAStreamThatRequiresALeaderEndsWhenTheGatewayIsCutOff() throws Exception {
    watch(client);
    Call patient = watches.take().call;
    try (var demanding = new TestClient(vertx, number).with("hasleader", "true")) {
      var stream = watch(demanding);
      watches.take();
      whyCutOff = Optional.of("no majority");
      ends(EtcdError.NO_LEADER, stream);
      ends(EtcdError.NO_LEADER, watch(demanding));
    }
    assertFalse(patient.hasEnded());
  }

  @Test
  void aShutdownEndsTheStreams() throws Exception {
    var stream = watch(client);
    watches.take();
    port.drain(Duration.ofSeconds(30));
    ends(EtcdError.STOPPED, stream);
  }
}
