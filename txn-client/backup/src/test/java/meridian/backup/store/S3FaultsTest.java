package meridian.backup.store;

import static meridian.backup.Stores.assertExit;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import meridian.backup.BackupException;
import meridian.backup.cli.StorageOptions;
import meridian.exit.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;

/// Transfers that a scripted S3 server breaks.
@Isolated("sets system properties")
class S3FaultsTest {
  private static final byte[] OBJECT = "head\npart\nseal\n".getBytes(StandardCharsets.UTF_8);

  private final Queue<HttpHandler> script = new ConcurrentLinkedQueue<>();
  private final List<Headers> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private Storage storage;
  private final Properties original = (Properties) System.getProperties().clone();
  @TempDir private Path directory;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setExecutor(Thread::startVirtualThread);
    server.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestHeaders());
          script.remove().handle(exchange);
        });
    server.start();
    // The SDK must reach nothing but this server, and read none of the machine's files.
    System.setProperty("aws.disableEc2Metadata", "true");
    for (String service : List.of("", "S3", "Sts", "Sso", "SsoOidc")) {
      System.setProperty(
          "aws.endpointUrl" + service, "http://127.0.0.1:" + server.getAddress().getPort());
    }
    System.setProperty("aws.configFile", directory.resolve("config").toString());
    System.setProperty("aws.sharedCredentialsFile", directory.resolve("credentials").toString());
    System.setProperty("aws.profile", "default");
    System.setProperty("aws.accessKeyId", "test");
    System.setProperty("aws.secretAccessKey", "test");
    storage = connect(Duration.ofMinutes(1));
  }

  private Storage connect(Duration timeout) {
    URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    return new S3Storage(
        S3Clients.create(Optional.of(endpoint), "us-east-1", false),
        "backups",
        Path.of("/"),
        timeout);
  }

  @AfterEach
  void stop() {
    server.stop(0);
    System.setProperties(original);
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

  /// With a truncated manifest, a finished backup would be mistaken for an interrupted one, and be
  /// overwritten.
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

  @Test
  @Tag("slow")
  void anOutageIsRetriedBeyondTheAttemptsOfTheSdk() throws IOException {
    script.addAll(
        Collections.nCopies(6, reply(503, "<Error><Code>ServiceUnavailable</Code></Error>")));
    script.addAll(Collections.<HttpHandler>nCopies(8, HttpExchange::close));
    script.add(reply(200, " "));
    storage.create("file", OBJECT);
    assertTrue(script.isEmpty());
  }

  @Test
  void aMissingObjectIsNotRetried() throws IOException {
    script.add(exchange -> exchange.sendResponseHeaders(404, -1));
    assertFalse(storage.exists("file"));
    assertEquals(1, requests.size());
  }

  @Test
  void anUploadHasNoOptionalHeaders() throws IOException {
    script.add(reply(200, " "));
    storage.create("file", new byte[2 << 20]);
    assertEquals(
        List.of(),
        requests.getFirst().keySet().stream()
            .filter(name -> name.matches("(?i)expect|.*checksum.*"))
            .toList());
  }

  @Test
  void aServiceMustEnforceBothConditions() throws IOException {
    HttpHandler done = reply(200, " ");
    HttpHandler refused = reply(412, "<Error><Code>PreconditionFailed</Code></Error>");
    for (var ignoring : List.of(List.of(done, done, done), List.of(done, refused, done, done))) {
      script.addAll(ignoring);
      assertExit(ExitCode.CANNOT_CREATE, storage::requireExclusiveWrites);
    }
    script.addAll(List.of(done, refused, refused, reply(403, "<Error/>")));
    storage.requireExclusiveWrites();
    assertTrue(script.isEmpty());
  }

  @Test
  @Timeout(60)
  void filesAreDownloadedConcurrently() throws IOException {
    var all = new Phaser(ReadAhead.FILES_MAX);
    script.addAll(
        Collections.<HttpHandler>nCopies(
            ReadAhead.FILES_MAX,
            exchange -> {
              all.arriveAndAwaitAdvance();
              reply(200, exchange.getRequestURI().getPath()).handle(exchange);
            }));
    List<String> names = IntStream.range(0, ReadAhead.FILES_MAX).mapToObj(String::valueOf).toList();
    try (var files =
        new ReadAhead(new BackupLocation(storage, Optional.empty()), names.iterator())) {
      for (String name : names) {
        try (InputStream file = files.next()) {
          assertEquals("/backups/" + name, new String(file.readAllBytes(), StandardCharsets.UTF_8));
        }
      }
    }
  }

  private static Storage configured(String... options) {
    return CommandLine.populateCommand(new StorageOptions(), options)
        .folder("s3://backups")
        .storage();
  }

  @Test
  void aConfiguredEndpointIsCheckedLikeTheOption() {
    // This server's address, in a form that does not count as loopback.
    System.setProperty(
        "aws.endpointUrlS3", "http://[::ffff:127.0.0.1]:" + server.getAddress().getPort());
    assertTrue(
        assertThrows(BackupException.class, S3FaultsTest::configured)
            .toString()
            .contains("unencrypted"));
  }

  @Test
  void aProfileSuppliesItsRoleAndRegion() throws IOException {
    assumeNoAwsEnvironment();
    System.clearProperty("aws.accessKeyId");
    Files.writeString(
        directory.resolve("config"),
        """
        [default]
        region = eu-north-1
        role_arn = arn:aws:iam::123456789012:role/backup
        source_profile = base
        [profile base]
        aws_access_key_id = base
        aws_secret_access_key = hidden-secret
        """);
    script.add(
        reply(
            403,
            "<ErrorResponse><Error><Code>AccessDenied</Code><Message>not trusted</Message></Error></ErrorResponse>"));
    String error = assertThrows(BackupException.class, S3FaultsTest::configured).toString();
    assertTrue(error.contains("not trusted") && !error.contains("hidden-secret"), error);
    assertSignedByRole("AssumeRole");
  }

  @Test
  void aPodLogsInWithItsToken() throws IOException {
    assumeNoAwsEnvironment();
    System.setProperty(
        "aws.webIdentityTokenFile",
        Files.writeString(directory.resolve("token"), "token").toString());
    System.setProperty("aws.roleArn", "arn:aws:iam::123456789012:role/backup");
    assertSignedByRole("AssumeRoleWithWebIdentity", "--s3-machine-role", "--s3-region=eu-north-1");
  }

  private static void assumeNoAwsEnvironment() {
    assumeTrue(
        System.getenv().keySet().stream()
            .noneMatch(name -> name.matches("AWS_(ACCESS|REGION|CONTAINER).*")),
        "the environment configures AWS");
  }

  private void assertSignedByRole(String action, String... options) throws IOException {
    script.add(
        reply(
            200,
            """
        <%1$sResponse><%1$sResult><Credentials>
          <AccessKeyId>role</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
          <SessionToken>t</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration>
        </Credentials></%1$sResult></%1$sResponse>
        """
                .formatted(action)));
    script.add(reply(200, " "));
    configured(options).create("file", OBJECT);
    String signature = String.valueOf(requests.getLast().getFirst("Authorization"));
    assertTrue(signature.matches(".*Credential=role/[0-9]+/eu-north-1/s3/.*"), signature);
  }
}
