package meridian.gateway.kv;

import static meridian.gateway.access.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.parsetools.RecordParser;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import meridian.client.Batch;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.http.PortLimits;
import meridian.model.Key;
import meridian.model.Value;
import meridian.runtime.grpc.NodeServer;
import meridian.server.telemetry.Scrape;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Measures a gateway with 10,000 watches of different keys. The server and the callers share its
/// process.
@Tag("extended")
class ManyWatchesTest extends TwoGateways {
  private static final int WATCHES = 10_000;

  /// Each of these has its own HTTP/1.1 connection. The others share one of HTTP/2.
  private static final int CONNECTIONS = 5_000;

  private static final int OPENING_MAX = 250;
  private static final int IDLE_SECONDS = 10;

  private final AtomicInteger idleLines = new AtomicInteger();
  private final Semaphore changes = new Semaphore(0);
  private final Queue<JsonObject> wrong = new ConcurrentLinkedQueue<>();

  @Test
  @Timeout(300)
  void oneGatewayServesTenThousandWatches() throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    try (var port =
        new TestPort(server.callers(), MessageBudget.ofHeap(), PortLimits.ofHeap(512 << 20))) {
      var separate =
          vertx.createHttpClient(
              new HttpClientOptions(), new PoolOptions().setHttp1MaxSize(CONNECTIONS));
      var shared =
          vertx.createHttpClient(
              new HttpClientOptions()
                  .setProtocolVersion(HttpVersion.HTTP_2)
                  .setHttp2ClearTextUpgrade(false));
      port.client.ok("status", "{}");
      long heapBefore = heapBytes();
      int threadsBefore = ManagementFactory.getThreadMXBean().getThreadCount();
      for (int from = 0; from < WATCHES; from += OPENING_MAX) {
        Future.all(
                IntStream.range(from, from + OPENING_MAX)
                    .mapToObj(i -> watch(i < CONNECTIONS ? separate : shared, port, "w/" + i))
                    .toList())
            .await();
      }
      long bytesEach = (heapBytes() - heapBefore) / WATCHES;
      int threads = ManagementFactory.getThreadMXBean().getThreadCount() - threadsBefore;
      idleLines.set(0);
      Thread.sleep(Duration.ofSeconds(IDLE_SECONDS));
      int idlePerSecond = idleLines.get() / IDLE_SECONDS;
      List<Long> single = new ArrayList<>();
      for (int i = 0; i < WATCHES; i += 200) {
        single.add(deliveryMillis(i, 1));
      }
      Collections.sort(single);
      System.out.printf(
          "%d bytes per watch, %d more threads, %d idle lines/s; one change: median %d ms, at most %d ms; all: %d ms%n",
          bytesEach,
          threads,
          idlePerSecond,
          single.get(single.size() / 2),
          single.getLast(),
          deliveryMillis(0, WATCHES));
      assertEquals(List.of(), List.copyOf(wrong));
      assertEquals(0, changes.availablePermits());
      assertTrue(bytesEach < 40_000 && threads < 100 && idlePerSecond < WATCHES / 3);

      assertEquals(WATCHES, waitingCalls(port));
      Future.all(separate.close(), shared.close()).await();
      eventually(() -> waitingCalls(port) == 0);
    } finally {
      vertx.close().await();
    }
  }

  private Future<?> watch(HttpClient client, TestPort port, String key) {
    return client
        .request(HttpMethod.POST, port.server.port(), "127.0.0.1", "/v1/watch")
        .compose(
            request ->
                request
                    .send(JsonObject.of("key", key).encode())
                    .map(
                        response ->
                            response
                                .exceptionHandler(_ -> {})
                                .handler(
                                    RecordParser.newDelimited(
                                        "\n", line -> onLine(key, line.toJsonObject())))));
  }

  private void onLine(String key, JsonObject line) {
    JsonArray rows = line.getJsonArray("changes", JsonArray.of(line));
    if (rows.isEmpty()) {
      idleLines.incrementAndGet();
    } else if (rows.size() == 1 && key.equals(rows.getJsonObject(0).getString("key"))) {
      changes.release();
    } else {
      wrong.add(line);
    }
  }

  /// Returns the time from the start of a commit until all its watchers have it.
  private long deliveryMillis(int from, int count) throws InterruptedException {
    var batch = new Batch();
    IntStream.range(from, from + count).forEach(i -> batch.put(Key.utf8("w/" + i), Value.EMPTY));
    long startNanos = System.nanoTime();
    db.batch(batch);
    assertTrue(
        changes.tryAcquire(count, 60, TimeUnit.SECONDS), () -> "first error: " + wrong.peek());
    return (System.nanoTime() - startNanos) / 1_000_000;
  }

  private static long heapBytes() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static int waitingCalls(TestPort port) {
    try (var scrape = new Scrape()) {
      port.server.addTo(scrape);
      String line =
          scrape
              .finish()
              .lines()
              .filter(each -> each.startsWith("meridian_gateway_waiting_calls"))
              .findFirst()
              .orElseThrow();
      return Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1));
    }
  }
}
