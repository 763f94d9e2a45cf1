package meridian.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Transfers that a scripted S3 server breaks.
class S3FaultsTest {
  private static final byte[] OBJECT = "head\npart\nseal\n".getBytes(StandardCharsets.UTF_8);

  private final Queue<HttpHandler> script = new ConcurrentLinkedQueue<>();
  private HttpServer server;
  private Storage storage;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", exchange -> script.remove().handle(exchange));
    server.start();
    System.setProperty("aws.accessKeyId", "test");
    System.setProperty("aws.secretAccessKey", "test");
    storage = connect(Duration.ofMinutes(1));
  }

  private Storage connect(Duration timeout) {
    URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    return new S3Storage(
        S3Clients.create(Optional.of(endpoint), "us-east-1"), "backups", Path.of("/"), timeout);
  }

  @AfterEach
  void stop() {
    server.stop(0);
    System.clearProperty("aws.accessKeyId");
    System.clearProperty("aws.secretAccessKey");
  }

  private static HttpHandler reply(int status, String xml) {
    return exchange -> send(exchange, status, xml.length(), xml.getBytes(StandardCharsets.UTF_8));
  }

  /// @param declaredLength 0 for chunked encoding
  private static HttpHandler object(int declaredLength) {
    return exchange -> send(exchange, 200, declaredLength, OBJECT);
  }

  private static void send(HttpExchange exchange, int status, int length, byte[] body)
      throws IOException {
    exchange.getRequestBody().readAllBytes();
    exchange.getResponseHeaders().add("ETag", "\"1\"");
    exchange.sendResponseHeaders(status, length);
    try (var out = exchange.getResponseBody()) {
      out.write(body);
      out.flush();
    }
  }

  private static void breakOff(HttpExchange exchange) throws IOException {
    send(exchange, 200, OBJECT.length, new byte[] {OBJECT[0]});
  }

  /// A finished backup would otherwise pass for an interrupted one, and be overwritten.
  @Test
  void aTruncatedJournalIsDownloadedAgain() throws IOException {
    script.add(
        reply(200, "<ListBucketResult><Contents><Key>file</Key></Contents></ListBucketResult>"));
    script.add(S3FaultsTest::breakOff);
    script.add(object(OBJECT.length));
    try (var journal = storage.journal("file")) {
      assertArrayEquals(OBJECT, journal.read());
    }
  }

  @Test
  void aFileSurvivesErrorsTruncationAndChunking() throws IOException {
    script.add(reply(500, "<Error><Code>InternalError</Code></Error>"));
    script.add(S3FaultsTest::breakOff);
    script.add(object(0));
    try (InputStream in = storage.read("file")) {
      assertArrayEquals(OBJECT, in.readAllBytes());
    }
  }

  @Test
  @Timeout(60)
  void aStalledUploadTimesOut() throws IOException {
    var received = new CompletableFuture<HttpExchange>();
    script.add(received::complete);
    Storage impatient = connect(Duration.ofMillis(100));
    var failure = assertThrows(IOException.class, () -> impatient.create("file", OBJECT));
    assertTrue(failure.toString().contains("has not finished"), failure.toString());
    reply(200, " ").handle(received.join()); // Ends the abandoned request.
  }

  @Test
  void aWriteThatConflictsWithItsOwnFirstAttemptSucceeds() throws IOException {
    script.add(reply(500, "<Error><Code>InternalError</Code></Error>"));
    script.add(reply(409, "<Error><Code>ConditionalRequestConflict</Code></Error>"));
    script.add(reply(412, "<Error><Code>PreconditionFailed</Code></Error>"));
    script.add(object(OBJECT.length));
    storage.create("file", OBJECT);
    assertTrue(script.isEmpty());
  }
}
