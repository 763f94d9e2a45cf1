package meridian.server.auth;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import meridian.files.PrivateFiles;
import meridian.server.monitor.TaskHealth;

/// Writes the audit log: logins, refusals and changes, as JSON lines. No line contains a password.
///
/// A full file is renamed with the suffix `.1`, replacing the previous one, which bounds the total
/// size. Callers never wait for the disk: events that overflow the queue are dropped and counted.
public final class AuditLog implements AutoCloseable {
  static final long BYTES_MAX = 64L << 20;

  private static final System.Logger LOG = System.getLogger("meridian.audit");
  private static final int WAITING_MAX = 10_000;
  private static final long POLL_MILLIS = 100;
  private static final long CLOSE_MILLIS = 5_000;

  private final Optional<Path> file;
  private final long bytesMax;
  private final TaskHealth health;
  private final BlockingQueue<JsonObject> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
  private final AtomicLong lost = new AtomicLong();
  private final Thread writer = Thread.ofVirtual().name("meridian-audit").unstarted(this::write);
  private volatile boolean isClosed;

  /// Whether the last write failed, so that a persistent failure is logged only once.
  private boolean isBroken;

  /// @param file empty to disable the audit log
  public AuditLog(Optional<Path> file) {
    this(file, new TaskHealth());
  }

  public AuditLog(Optional<Path> file, TaskHealth health) {
    this(file, BYTES_MAX, health);
  }

  AuditLog(Optional<Path> file, long bytesMax, TaskHealth health) {
    this.health = health;
    this.file = file;
    this.bytesMax = bytesMax;
    if (file.isPresent()) {
      writer.start();
    }
  }

  /// Queues an event for the log.
  ///
  /// @param address the caller's network address
  /// @param more additional fields; must not contain secrets
  public void logEvent(String event, String user, String address, JsonObject more) {
    if (file.isPresent()) {
      JsonObject line =
          new JsonObject()
              .put("at", Instant.now().toString())
              .put("event", event)
              .put("user", user)
              .put("address", address)
              .mergeIn(more);
      if (!waiting.offer(line)) {
        lost.incrementAndGet();
      }
    }
  }

  private void write() {
    List<JsonObject> lines = new ArrayList<>();
    while (!isClosed || !waiting.isEmpty()) {
      try {
        Optional.ofNullable(waiting.poll(POLL_MILLIS, TimeUnit.MILLISECONDS)).ifPresent(lines::add);
      } catch (InterruptedException nobodyDoesThat) {
        return;
      }
      flush(lines);
    }
  }

  /// Moves these lines, the queued events and the count of lost events to the file.
  void flush(List<JsonObject> lines) {
    waiting.drainTo(lines);
    long missing = lost.getAndSet(0);
    if (missing > 0) {
      lines.add(new JsonObject().put("at", Instant.now().toString()).put("lost", missing));
    }
    if (!lines.isEmpty()) {
      // The nodes of a server share the file, and must not rotate it twice.
      synchronized (AuditLog.class) {
        append(lines);
      }
      lines.clear();
    }
  }

  private void append(List<JsonObject> lines) {
    Path to = file.orElseThrow();
    try {
      if (Files.exists(to) && Files.size(to) >= bytesMax) {
        Path before = to.resolveSibling(to.getFileName() + ".1");
        Files.move(to, before, StandardCopyOption.REPLACE_EXISTING);
      }
      if (Files.notExists(to)) {
        PrivateFiles.SECRETS.create(to);
      }
      StringBuilder text = new StringBuilder();
      lines.forEach(line -> text.append(line.encode()).append('\n'));
      try (OutputStream out = Files.newOutputStream(to, StandardOpenOption.APPEND)) {
        out.write(text.toString().getBytes(StandardCharsets.UTF_8));
      }
      isBroken = false;
      health.succeeded("audit-log");
    } catch (IOException refused) {
      health.failed("audit-log", refused.toString(), System.nanoTime());
      lost.addAndGet(
          lines.stream()
              .mapToLong(line -> line.containsKey("event") ? 1 : line.getLong("lost"))
              .sum());
      if (!isBroken) {
        isBroken = true;
        LOG.log(Level.WARNING, "{0} cannot be written: {1}", to, refused.toString());
      }
    }
  }

  /// Waits up to five seconds for the queued events to be written.
  @Override
  public void close() {
    isClosed = true;
    try {
      if (file.isPresent()) {
        writer.join(CLOSE_MILLIS);
      }
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
  }
}
