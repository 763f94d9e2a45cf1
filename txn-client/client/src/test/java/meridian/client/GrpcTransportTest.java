package meridian.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import javax.management.JMException;
import javax.management.ObjectName;
import meridian.client.fake.FakeServer;
import meridian.client.fake.FakeStore;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.RegionId;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Hello;
import meridian.txn.ClientMessage.Reply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("observes a logger and the heap")
class GrpcTransportTest {
  private static final Key A = Key.utf8("a");
  private static final Value ONE = Value.utf8("1");

  private final FakeStore store = new FakeStore(100, "m");

  @Test
  void commitsOverRealStreams() {
    try (var server = new FakeServer(store, "oregon", 0);
        Database db = Meridian.connect("meridian://127.0.0.1:" + server.port())) {
      db.put(A, ONE);
      assertEquals(Optional.of(ONE), db.get(A));
      assertEquals(1, db.scan(KeyRange.ALL).list().size());
    }
  }

  @Test
  void carriesTheLargestTransaction() {
    try (var server = new FakeServer(store, "oregon", 0);
        Database db = Meridian.connect("127.0.0.1:" + server.port())) {
      var batch = new Batch();
      for (int i = 0; i < 9; i++) {
        batch.put(Key.utf8("k" + i), Value.wrap(new byte[1024 * 1024]));
      }
      db.batch(batch);
      assertEquals(9, db.scan(KeyRange.ALL).list().size());
    }
  }

  @Test
  void turnsToAnotherWhereOneIsDeadAndComesBack() {
    try (var far = new FakeServer(store, "belgium", 0)) {
      var near = new FakeServer(store, "oregon", 0);
      String uri = "127.0.0.1:" + near.port() + ",127.0.0.1:" + far.port();
      try (Database db = Meridian.connect(uri)) {
        db.put(A, ONE);
        near.close();
        Result<Optional<Value>> elsewhere = db.execute(tx -> tx.get(A));
        assertEquals(List.of(new RegionId("belgium")), elsewhere.regions());

        try (var again = new FakeServer(store, "oregon", near.port())) {
          assertEquals(near.port(), again.port());
          RegionId answeredIn = new RegionId("belgium");
          long giveUpNanos = System.nanoTime() + Duration.ofSeconds(20).toNanos();
          while (answeredIn.name().equals("belgium") && System.nanoTime() < giveUpNanos) {
            answeredIn = db.execute(tx -> tx.get(A)).regions().getFirst();
          }
          assertEquals("oregon", answeredIn.name());
        }
      }
    }
  }

  /// Simulates a host that fails right after accepting the connection.
  @Test
  @Tag("slow")
  void dialsAgainWhereAConnectionIsTakenAndNothingSaid() throws IOException, InterruptedException {
    try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        var transport =
            new GrpcTransport(
                Endpoint.parseAll("127.0.0.1:" + silent.getLocalPort()), new RegionId(""))) {
      silent.setSoTimeout(20_000);
      var downs = new LinkedBlockingQueue<String>();
      transport.start(-1, new Downs(downs));
      transport.open(0);
      try (Socket first = silent.accept()) {
        first.setSoTimeout(20_000);
        first.getInputStream().readAllBytes(); // until it is closed
        String why = downs.take();
        assertTrue(why.contains("no answer within"), why);
      }
      transport.open(0);
      silent.accept().close();
    }
  }

  /// An operator can give a client a server's health port, which speaks HTTP/2 but not gRPC.
  @Test
  void aPortWithoutGrpcIsReportedWithoutALogMessage() throws Exception {
    assertReportedSilently(new HttpServerOptions(), 404);
  }

  @Test
  void aSuccessfulResponseWithoutGrpcIsReportedWithoutALogMessage() throws Exception {
    assertReportedSilently(new HttpServerOptions(), 200);
  }

  /// A gateway's health port speaks only HTTP/1.
  @Test
  void aPortWithoutHttp2IsReportedWithoutALogMessage() throws Exception {
    assertReportedSilently(new HttpServerOptions().setHttp2ClearTextEnabled(false), 200);
  }

  private static void assertReportedSilently(HttpServerOptions options, int status)
      throws InterruptedException {
    var logged = new ByteArrayOutputStream();
    var handler = new StreamHandler(logged, new SimpleFormatter());
    Logger responses = Logger.getLogger("io.vertx");
    responses.addHandler(handler);
    Vertx vertx = Vertx.vertx();
    try {
      int port =
          vertx
              .createHttpServer(options)
              .requestHandler(
                  request ->
                      request.response().setStatusCode(status).setChunked(true).write("a page"))
              .listen(0, "127.0.0.1")
              .await()
              .actualPort();
      try (var transport =
          new GrpcTransport(Endpoint.parseAll("127.0.0.1:" + port), new RegionId(""))) {
        var downs = new LinkedBlockingQueue<String>();
        transport.start(-1, new Downs(downs));
        // The event loop has finished with the first response when it gets the second.
        for (int responded = 0; responded < 2; ) {
          transport.open(0); // may time out on a busy machine
          responded += downs.take().contains("does not speak gRPC") ? 1 : 0;
        }
      }
      handler.flush();
      assertEquals("", logged.toString(StandardCharsets.UTF_8));
    } finally {
      responses.removeHandler(handler);
      vertx.close().await();
    }
  }

  @Test
  void aRefusedConnectionIsReportedWithoutALogMessage() throws Exception {
    var logged = new ByteArrayOutputStream();
    var handler = new StreamHandler(logged, new SimpleFormatter());
    Logger vertx = Logger.getLogger("io.vertx");
    vertx.addHandler(handler);
    try (var transport =
        new GrpcTransport(Endpoint.parseAll("127.0.0.1:" + portOfNobody()), new RegionId(""))) {
      var downs = new LinkedBlockingQueue<String>();
      transport.start(-1, new Downs(downs));
      for (int i = 0; i < 3; i++) {
        transport.open(0);
        downs.take();
      }
      handler.flush();
      assertEquals("", logged.toString(StandardCharsets.UTF_8));
    } finally {
      vertx.removeHandler(handler);
    }
  }

  /// A client whose coordinators are down dials them for days.
  @Test
  void nothingIsLeftOfADialThatFailed() throws Exception {
    try (var transport =
        new GrpcTransport(Endpoint.parseAll("127.0.0.1:" + portOfNobody()), new RegionId(""))) {
      var downs = new LinkedBlockingQueue<String>();
      transport.start(-1, new Downs(downs));
      for (int i = 0; i < 200; i++) {
        transport.open(0);
        downs.take();
      }
      assertTrue(httpClientsAlive() < 100, () -> httpClientsAlive() + " clients are left");
    }
  }

  /// A client that awaits a large reply on a slow link gets no complete message for a while, but
  /// its stream is alive.
  @Test
  void aStreamOnWhichSomethingArrivesIsNotGivenUp() throws Exception {
    try (var server = new FakeServer(store, "oregon", 0);
        var transport =
            new GrpcTransport(Endpoint.parseAll("127.0.0.1:" + server.port()), new RegionId(""))) {
      var events = new Heard();
      transport.start(-1, events);
      do {
        transport.open(0); // may time out on a busy machine
      } while (!events.ups.take());
      transport.send(0, new Hello(1));
      transport.open(0);
      assertTrue(events.ups.take());
      Reply answer = events.replies.poll(20, TimeUnit.SECONDS);
      assertEquals(1, answer == null ? 0 : answer.id());
    }
  }

  private static final class Heard implements Transport.Events {
    private final BlockingQueue<Boolean> ups = new LinkedBlockingQueue<>();
    private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();

    @Override
    public void onUp(int endpoint) {
      ups.add(true);
    }

    @Override
    public void onDown(int endpoint, String why) {
      ups.add(false);
    }

    @Override
    public void onReplies(int endpoint, List<Reply> heard) {
      replies.addAll(heard);
    }
  }

  private static long httpClientsAlive() {
    try {
      var histogram =
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "gcClassHistogram",
                  new Object[] {new String[0]},
                  new String[] {String[].class.getName()});
      return String.valueOf(histogram)
          .lines()
          .filter(line -> line.contains(" io.vertx.core.http.impl.HttpClientImpl "))
          .mapToLong(line -> Long.parseLong(line.strip().split("\\s+", 3)[1]))
          .sum();
    } catch (JMException e) {
      throw new AssertionError(e);
    }
  }

  private record Downs(BlockingQueue<String> whys) implements Transport.Events {
    @Override
    public void onUp(int endpoint) {}

    @Override
    public void onDown(int endpoint, String why) {
      whys.add(why);
    }

    @Override
    public void onReplies(int endpoint, List<Reply> replies) {}
  }

  @Test
  void saysWhereNobodyListens() {
    int port = portOfNobody();
    Options impatient = Options.defaults().withConnectTimeout(Duration.ofMillis(500));
    var error =
        assertThrows(
            RetriableException.class, () -> Meridian.connect("127.0.0.1:" + port, impatient));
    String message = String.valueOf(error.getMessage());
    assertTrue(message.contains("127.0.0.1:" + port), message);
  }

  private int portOfNobody() {
    try (var server = new FakeServer(store, "oregon", 0)) {
      return server.port();
    }
  }

  @Test
  void closesAPendingConnectionBeforeItsEventLoops() throws Exception {
    Logger netty = Logger.getLogger("io.netty.util.concurrent.DefaultPromise.rejectedExecution");
    List<Thread> complainers = new CopyOnWriteArrayList<>();
    netty.setFilter(_ -> complainers.add(Thread.currentThread()));
    var loop = new CompletableFuture<Thread>();
    try (var silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      var transport =
          new GrpcTransport(
              List.of(new Endpoint("127.0.0.1", silent.getLocalPort())), new RegionId(""));
      transport.start(
          1L << 40,
          new Transport.Events() {
            @Override
            public void onUp(int endpoint) {}

            @Override
            public void onDown(int endpoint, String why) {
              loop.complete(Thread.currentThread());
            }

            @Override
            public void onReplies(int endpoint, List<ClientMessage.Reply> replies) {}
          });
      transport.open(0);
      try (var pending = silent.accept()) {
        assertTrue(pending.getInputStream().read() >= 0);
        transport.close();
        assertTrue(loop.get(20, TimeUnit.SECONDS).join(Duration.ofSeconds(20)));
      }
      assertFalse(complainers.contains(loop.get()));
    } finally {
      netty.setFilter(null);
    }
  }

  @Test
  void deliversNoReplyOfASecondOrganization() throws InterruptedException {
    try (var server = new FakeServer(store, "oregon", 0);
        var other = new FakeServer(store, "oregon", 0);
        var transport =
            new GrpcTransport(
                Endpoint.parseAll("127.0.0.1:" + server.port() + ",127.0.0.1:" + other.port()),
                new RegionId(""))) {
      var events = new LinkedBlockingQueue<String>();
      transport.start(
          -1,
          new Transport.Events() {
            @Override
            public void onUp(int endpoint) {
              transport.send(endpoint, new ClientMessage.Hello(1));
            }

            @Override
            public void onDown(int endpoint, String why) {
              events.add(why);
            }

            @Override
            public void onReplies(int endpoint, List<Reply> replies) {
              events.add("welcome");
            }
          });
      server.belongTo("acme");
      transport.open(0);
      assertEquals("welcome", events.take());
      other.belongTo("newco");
      transport.open(1);
      String event = events.take();
      assertTrue(event.contains("one organization only"), event);
    }
  }
}
