package meridian.backup.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import meridian.backup.BackupException;
import meridian.backup.ParallelWorkers;
import meridian.exit.ExitCode;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// A prefix in an S3 bucket. S3 has no locks, so concurrent commands write data under different
/// names, and conditional writes let only one of them extend a journal.
///
/// Uploads and downloads are staged in temporary files. This lets the SDK retry any transfer, and
/// no S3 connection sits idle while a slow cluster produces or consumes the data.
///
/// @param prefix an absolute path, whose root stands for the bucket
/// @param timeout for a request with all its attempts
public record S3Storage(S3Client client, String bucket, Path prefix, Duration timeout)
    implements Storage {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int FORBIDDEN = 403;
  private static final int PRECONDITION_FAILED = 412;
  private static final String PROBE = ".write-test";
  private static final Duration PAUSE_MIN = Duration.ofMillis(100);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

  private record Version(ByteBuffer content, String etag) {}

  @Override
  public NavigableSet<String> list() throws IOException {
    String start = key("");
    return call(
        "",
        () -> {
          var names = new TreeSet<String>();
          for (var page :
              client.listObjectsV2Paginator(
                  list -> list.bucket(bucket).prefix(start).delimiter("/"))) {
            page.contents().forEach(file -> names.add(file.key().substring(start.length())));
            page.commonPrefixes().forEach(sub -> names.add(sub.prefix().substring(start.length())));
          }
          names.remove(""); // the marker of a folder that was created in a console
          names.removeIf(name -> name.endsWith(PROBE));
          return names;
        });
  }

  @Override
  public boolean exists(String name) throws IOException {
    try {
      call(name, () -> client.headObject(head -> head.bucket(bucket).key(key(name))));
      return true;
    } catch (NoSuchFileException missing) {
      return false;
    }
  }

  @Override
  public InputStream read(String name) throws IOException {
    FileChannel copy = temporaryFile();
    try {
      call(
          name,
          () ->
              client.getObject(
                  get -> get.bucket(bucket).key(key(name)),
                  (response, body) ->
                      download(body, Optional.ofNullable(response.contentLength()), copy)));
      return Channels.newInputStream(copy.position(0));
    } catch (IOException | RuntimeException failure) {
      copy.close();
      throw failure;
    }
  }

  /// @param expected the content length; empty for a chunked response
  private static long download(InputStream body, Optional<Long> expected, FileChannel to) {
    try {
      long length = body.transferTo(Channels.newOutputStream(to.truncate(0)));
      if (length != expected.orElse(length)) {
        throw new EOFException("the download ended early");
      }
      return length;
    } catch (IOException failure) {
      throw RetryableException.create(failure.getMessage(), failure);
    }
  }

  private static FileChannel temporaryFile() throws IOException {
    return FileChannel.open(
        Files.createTempFile("meridian-download", ""),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  @Override
  public Upload write(String name) throws IOException {
    Path copy = Files.createTempFile("meridian-upload", "");
    OutputStream file = Files.newOutputStream(copy);
    return new Upload() {
      @Override
      public OutputStream out() {
        return new PathReportingOutputStream(copy, file);
      }

      @Override
      public void commit() throws IOException {
        call(name, () -> client.putObject(put(name).build(), copy));
      }

      @Override
      public void close() throws IOException {
        try (file) {
          Files.deleteIfExists(copy);
        }
      }
    };
  }

  @Override
  public void create(String name, byte[] content) throws IOException {
    putIf(name, put(name).ifNoneMatch("*"), content);
  }

  @Override
  public void delete(String name) throws IOException {
    call(name, () -> client.deleteObject(delete -> delete.bucket(bucket).key(key(name))));
  }

  @Override
  public Journal journal(String name) throws IOException {
    if (!list().contains(name)) {
      create(name, new byte[0]);
    }
    Version opened = call(name, () -> get(name));
    return new Journal() {
      private Version version = opened;

      @Override
      public byte[] read() {
        var bytes = new byte[version.content().limit()];
        version.content().get(0, bytes);
        return bytes;
      }

      @Override
      public void write(int offset, byte[] bytes) throws IOException {
        byte[] all =
            ByteBuffer.allocate(offset + bytes.length).put(read(), 0, offset).put(bytes).array();
        version = putIf(name, put(name).ifMatch(version.etag()), all);
      }

      @Override
      public void close() {}
    };
  }

  /// Tests with a probe object that conditional writes are enforced. Some services and proxies
  /// accept the conditions but ignore them.
  @Override
  public void requireExclusiveWrites() throws IOException {
    String name = exclusiveName(PROBE);
    create(name, new byte[0]);
    boolean isEnforced =
        call(
            name,
            () ->
                isRefused(put(name).ifNoneMatch("*"))
                    && isRefused(put(name).ifMatch('"' + "0".repeat(32) + '"')));
    try {
      delete(name);
    } catch (BackupException forbidden) {
      // Leave the probe object: a backup needs no permission to delete, and `list` omits the
      // object.
    }
    if (!isEnforced) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          this
              + " ignores conditional writes (If-Match, If-None-Match), so two commands could"
              + " damage a backup: use another service, or back up to a directory and copy it");
    }
  }

  private boolean isRefused(PutObjectRequest.Builder request) {
    try {
      client.putObject(request.build(), RequestBody.empty());
      return false;
    } catch (S3Exception refused) {
      if (refused.statusCode() != PRECONDITION_FAILED) {
        throw refused;
      }
      return true;
    }
  }

  private Version putIf(String name, PutObjectRequest.Builder request, byte[] content)
      throws IOException {
    Version stored =
        call(
            name,
            () -> {
              try {
                return new Version(
                    ByteBuffer.wrap(content),
                    client.putObject(request.build(), RequestBody.fromBytes(content)).eTag());
              } catch (S3Exception refused) {
                if (refused.statusCode() != PRECONDITION_FAILED) {
                  throw refused;
                }
                return get(name); // The SDK may have repeated a request whose response was lost.
              }
            });
    if (!stored.content().equals(ByteBuffer.wrap(content))) {
      throw inUse();
    }
    return stored;
  }

  private Version get(String name) {
    var object = client.getObjectAsBytes(get -> get.bucket(bucket).key(key(name)));
    return new Version(ByteBuffer.wrap(object.asByteArrayUnsafe()), object.response().eTag());
  }

  private PutObjectRequest.Builder put(String name) {
    return PutObjectRequest.builder().bucket(bucket).key(key(name));
  }

  private String key(String name) {
    return prefix.getNameCount() == 0 ? name : prefix.toString().substring(1) + "/" + name;
  }

  private <T> T call(String name, Supplier<T> request) throws IOException {
    try {
      return await(request);
    } catch (NoSuchKeyException missing) {
      throw new NoSuchFileException(this + "/" + name);
    } catch (SdkException | UncheckedIOException failure) {
      String what = "%s/%s: %s".formatted(this, name, failure.getMessage());
      if (failure instanceof S3Exception refused && refused.statusCode() == FORBIDDEN) {
        throw new BackupException(
            ExitCode.NO_PERMISSION, what + "; check the S3 credentials and their permissions");
      }
      throw new IOException(what, failure);
    }
  }

  /// Runs a request on another thread, and waits until the timeout. Sockets time out only while
  /// reading, so a service that stops receiving would block an upload forever. A late request is
  /// abandoned, because interrupting a blocked TLS write can overflow the JDK's stack. It may still
  /// succeed, like a request of a command that has crashed.
  private <T> T await(Supplier<T> request) throws IOException {
    long dueNanos = System.nanoTime() + timeout.toNanos();
    var isWanted = new AtomicBoolean(true);
    var task = new FutureTask<>(() -> retry(request, dueNanos, isWanted));
    Thread.startVirtualThread(task);
    try {
      return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException stalled) {
      throw new IOException(
          "%s: a request has not finished within %s seconds".formatted(this, timeout.toSeconds()),
          stalled);
    } catch (ExecutionException failed) {
      throw ParallelWorkers.thrown(failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new BackupException(ExitCode.UNAVAILABLE, "interrupted");
    } finally {
      isWanted.set(false);
    }
  }

  /// Retries transient failures with exponential backoff until the deadline. The SDK's own retries
  /// give up within seconds.
  private <T> T retry(Supplier<T> request, long dueNanos, AtomicBoolean isWanted)
      throws InterruptedException {
    for (long pauseNanos = PAUSE_MIN.toNanos();
        ;
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_MAX.toNanos())) {
      try {
        return request.get();
      } catch (SdkException | UncheckedIOException failure) {
        if (!S3Clients.isTransient(failure) || dueNanos - System.nanoTime() < pauseNanos) {
          throw failure;
        }
        if (pauseNanos == PAUSE_MIN.toNanos()) {
          System.err.printf(
              "warning: %s: %s; retrying for up to %s seconds%n",
              this, failure.getMessage(), timeout.toSeconds());
        }
        TimeUnit.NANOSECONDS.sleep(pauseNanos);
        if (!isWanted.get()) {
          throw failure;
        }
      }
    }
  }

  @Override
  public String exclusiveName(String name) {
    return Long.toUnsignedString(RANDOM.nextLong()) + name;
  }

  @Override
  public Storage resolve(String relativePath) {
    return new S3Storage(client, bucket, prefix.resolve(relativePath).normalize(), timeout);
  }

  @Override
  public String pathTo(Storage other) {
    if (other instanceof S3Storage s3 && s3.bucket.equals(bucket)) {
      return prefix.relativize(s3.prefix).toString();
    }
    throw noPathTo(other);
  }

  @Override
  public String toString() {
    return "s3://" + bucket + (prefix.getNameCount() == 0 ? "" : prefix.toString());
  }
}
