package meridian.backup.store;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.net.FreePorts;

/// An S3 server on loopback, with the bucket `backups`. Its credentials are system properties while
/// it runs, which take precedence over those of the machine.
public final class SeaweedFs implements AutoCloseable {
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "aws.accessKeyId",
          "test-key",
          "aws.secretAccessKey",
          "test-secret",
          "aws.disableEc2Metadata",
          "true");

  private final ProcessBuilder builder;
  private Process process;
  private final URI endpoint;

  public SeaweedFs(Path data) throws IOException {
    Optional<Path> weed =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .map(directory -> Path.of(directory, "weed"))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(weed.isPresent(), "SeaweedFS's `weed` is not on PATH");
    Path users =
        Files.writeString(
            data.resolve("users.json"),
            """
        {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "test-key", "secretKey": "test-secret"}]}]}
        """);
    var command =
        new ArrayList<>(
            List.of(
                weed.get().toString(),
                "-logtostderr",
                "server",
                "-dir=" + data,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.telemetry.url=",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=16",
                "-volume.max=32",
                "-filer.localSocket=" + data.resolve("filer.sock"),
                "-s3.localSocket=" + data.resolve("s3.sock"),
                "-s3",
                "-s3.port.iceberg=0",
                "-s3.config=" + users));
    var ports = new ArrayList<Integer>();
    for (String service : List.of("s3", "master", "volume", "filer")) {
      for (String option : List.of("port", "port.grpc")) {
        ports.add(FreePorts.takeOne());
        command.add("-%s.%s=%s".formatted(service, option, ports.getLast()));
      }
    }
    endpoint = URI.create("http://127.0.0.1:" + ports.getFirst());
    builder = new ProcessBuilder(command).directory(data.toFile()).redirectErrorStream(true);
    builder.environment().clear();
    process = builder.start();
    PROPERTIES.forEach(System::setProperty);
    try {
      awaitStart();
      S3Clients.create(Optional.of(endpoint), "us-east-1", false)
          .createBucket(create -> create.bucket("backups"));
    } catch (RuntimeException failure) {
      close();
      throw failure;
    }
  }

  private void awaitStart() {
    var started = new CompletableFuture<Boolean>();
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              var log = new StringBuilder();
              process
                  .inputReader()
                  .lines()
                  .forEach(
                      line -> {
                        log.append(line).append('\n');
                        if (line.contains("Start Seaweed S3 API Server")) {
                          started.complete(true);
                        }
                      });
              started.completeExceptionally(
                  new IllegalStateException("SeaweedFS has exited:\n" + log));
            });
    started.orTimeout(60, TimeUnit.SECONDS).join();
  }

  public URI endpoint() {
    return endpoint;
  }

  public void kill() {
    process.toHandle().destroyForcibly();
    process.onExit().join();
  }

  /// Starts a killed server again, with its data and ports.
  public void start() throws IOException {
    process = builder.start();
    awaitStart();
  }

  @Override
  public void close() {
    kill();
    PROPERTIES.keySet().forEach(System::clearProperty);
  }
}
