package meridian.server;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.admin.GatewayStatus;

/// Runs a node's gateway as a child process, so that SQL never shares a heap with replicas, and
/// restarts it when it exits. The child exits when its standard input closes, which also happens if
/// the node is killed.
public final class GatewaySupervisor implements AutoCloseable {
  /// The child prints a line that starts like this once it listens.
  public static final String READY = "meridian: gateway listens on ";

  private static final System.Logger LOG = System.getLogger("meridian.gateway");
  private static final long BACKOFF_MILLIS_MIN = 100;
  private static final long BACKOFF_MILLIS_MAX = 10_000;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(7);

  private final ProcessBuilder command;
  private final Consumer<String> output;
  private final Consumer<GatewayStatus> listener;
  private final CountDownLatch closed = new CountDownLatch(1);
  private Optional<java.lang.Process> child = Optional.empty();

  // The restart state, confined to the supervising thread.
  private long restarts;
  private long backoffMillis = BACKOFF_MILLIS_MIN;
  private Optional<String> lastExit = Optional.empty();

  /// @param output receives each line that the child prints
  public GatewaySupervisor(
      ProcessBuilder command, Consumer<String> output, Consumer<GatewayStatus> listener) {
    this.command = command.redirectErrorStream(true);
    this.output = output;
    this.listener = listener;
    Thread.ofPlatform().daemon().name("meridian-gateway-supervisor").start(this::supervise);
  }

  private void supervise() {
    try {
      do {
        lastExit = Optional.of(runOnce());
        report(false, Optional.empty());
        if (closed.getCount() > 0) {
          LOG.log(Level.WARNING, "restarting the gateway after {0}", lastExit.orElseThrow());
        }
        restarts++;
        backoffMillis = Math.min(2 * backoffMillis, BACKOFF_MILLIS_MAX);
      } while (!closed.await(backoffMillis, TimeUnit.MILLISECONDS));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Runs the child process until it exits, and returns a description of its exit.
  private String runOnce() throws InterruptedException {
    try {
      java.lang.Process process = spawn();
      report(false, Optional.of(process.pid()));
      String lastLine = relay(process);
      return "exit code " + process.waitFor() + lastLine;
    } catch (IOException failure) {
      return "an I/O error: " + failure.getMessage();
    }
  }

  private synchronized java.lang.Process spawn() throws IOException {
    if (closed.getCount() == 0) {
      throw new IOException("the node is stopping");
    }
    child.ifPresent(java.lang.Process::destroyForcibly);
    child = Optional.of(command.start());
    return child.orElseThrow();
  }

  private String relay(java.lang.Process process) throws IOException {
    String lastLine = "";
    try (BufferedReader lines = process.inputReader()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(READY)) {
          backoffMillis = BACKOFF_MILLIS_MIN;
          report(true, Optional.of(process.pid()));
        }
        lastLine = line.startsWith(READY) ? "" : ": " + line;
        output.accept(line);
      }
    }
    return lastLine;
  }

  private void report(boolean isRunning, Optional<Long> pid) {
    listener.accept(new GatewayStatus(isRunning, pid, restarts, lastExit));
  }

  /// Stops the gateway, letting it finish its running requests. Call this before stopping the node,
  /// which those requests need.
  @Override
  public synchronized void close() {
    closed.countDown();
    child.ifPresent(GatewaySupervisor::stop);
  }

  private static void stop(java.lang.Process process) {
    try {
      process.toHandle().destroy();
      process.waitFor(STOP_TIMEOUT);
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    } finally {
      process.destroyForcibly();
    }
  }
}
