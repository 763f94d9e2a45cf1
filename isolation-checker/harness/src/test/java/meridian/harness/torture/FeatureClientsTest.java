package meridian.harness.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.Transport;
import meridian.client.fake.InMemoryTransport;
import meridian.harness.workload.Findings;
import meridian.harness.workload.RunNamespace;
import meridian.model.Key;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.ClientMessage.Commit;
import meridian.txn.ClientMessage.Request;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The lock and request id workloads accept a correct store, and detect faulty ones.
@Timeout(120)
class FeatureClientsTest {
  private static final RunNamespace RUN = new RunNamespace("test");
  private static final Key LOCK = Key.utf8(RUN.key(LockClient.NAME, 0));
  private static final String COUNTER = "counter";

  private final Findings findings = new Findings();
  private final LossyStore store = new LossyStore();
  private final Database db = Meridian.connect(store, Options.defaults());

  @AfterEach
  void close() {
    db.close();
  }

  @Test
  void acceptsACorrectLock() {
    lockOnce();
    lockOnce();
    assertEquals(List.of(), findings.list());
  }

  @Test
  void findsATokenBelowAnEarlierOne() {
    db.put(Key.utf8(RUN.key(LockClient.NAME, 2)), Value.number(Long.MAX_VALUE));
    lockOnce();
    assertFound("after one with token");
  }

  @Test
  void findsALockThatOutlivesItsRelease() {
    store.loses = write -> write.equals(new Write.Delete(LOCK));
    lockOnce();
    assertFound("after its release");
  }

  @Test
  void acceptsARequestThatHappensOnce() throws IOException {
    requestOnce(1, () -> 7);
    assertEquals(List.of(), findings.list());
  }

  @Test
  void findsARequestThatHappensTwiceOrNever() throws IOException {
    requestOnce(2, () -> 7);
    requestOnce(0, () -> 7);
    assertFound("is 2 after 1 distinct requests");
    assertFound("is 0 after 1 distinct requests");
  }

  @Test
  void findsARequestWithTwoResults() throws IOException {
    requestOnce(1, new AtomicLong()::incrementAndGet);
    assertFound("two versions");
  }

  /// Acquires the lock once. With this seed, the holder stays connected and releases it.
  private void lockOnce() {
    new LockClient(db, db::newSession, RUN, new Random(1), findings).step();
  }

  private void requestOnce(long counted, LongSupplier versions) throws IOException {
    db.put(Key.utf8(COUNTER), Value.number(counted));
    HttpServer gateway =
        HttpServer.create(
            new InetSocketAddress("127.0.0.1", 0),
            0,
            "/",
            exchange -> {
              try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange
                    .getResponseBody()
                    .write(
                        ("{\"version\": " + versions.getAsLong() + "}")
                            .getBytes(StandardCharsets.UTF_8));
              }
            });
    gateway.start();
    try (var api = new HttpApi(() -> "127.0.0.1:" + gateway.getAddress().getPort())) {
      assertTrue(new RequestIdClient(db, api, COUNTER, findings).step().isCommitted());
    } finally {
      gateway.stop(0);
    }
  }

  private void assertFound(String text) {
    assertTrue(findings.list().toString().contains(text), findings.list()::toString);
  }

  /// Acknowledges commits without applying some of their writes.
  private static final class LossyStore implements Transport {
    private final InMemoryTransport inner = InMemoryTransport.ofTwoRegions();
    volatile Predicate<Write> loses = _ -> false;

    @Override
    public void send(int endpoint, Request request) {
      inner.send(
          endpoint,
          request instanceof Commit commit
              ? new Commit(
                  commit.id(),
                  commit.txn(),
                  commit.reads(),
                  commit.writes().stream().filter(loses.negate()).toList(),
                  commit.after(),
                  commit.timeoutMicros())
              : request);
    }

    @Override
    public int endpoints() {
      return inner.endpoints();
    }

    @Override
    public void start(long incarnation, Events events) {
      inner.start(incarnation, events);
    }

    @Override
    public void open(int endpoint) {
      inner.open(endpoint);
    }

    @Override
    public void close() {
      inner.close();
    }
  }
}
