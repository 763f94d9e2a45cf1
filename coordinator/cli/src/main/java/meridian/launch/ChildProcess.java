package meridian.launch;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A process with a log file. It is terminated on close, and killed when this JVM exits.
public final class ChildProcess implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int TAIL_LINES = 10;

  public interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  private final Process process;
  private final Path log;
  private final Thread hook;

  private ChildProcess(ProcessBuilder command, Path log) throws IOException {
    this.process = command.start();
    this.log = log;
    this.hook = new Thread(process::destroyForcibly, "meridian-kill-child");
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException alreadyEnding) {
      process.destroyForcibly();
    }
  }

  /// Starts a command that appends its output and errors to the log.
  public static ChildProcess start(ProcessBuilder command, Path log) throws IOException {
    return new ChildProcess(
        command.redirectErrorStream(true).redirectOutput(Redirect.appendTo(log.toFile())), log);
  }

  public static ChildProcess start(List<String> command, Path log) throws IOException {
    return start(new ProcessBuilder(command), log);
  }

  /// Starts a command whose input and output belong to the caller. Its errors go to the log.
  public static ChildProcess interactive(List<String> command, Path log) throws IOException {
    return new ChildProcess(
        new ProcessBuilder(command).redirectError(Redirect.appendTo(log.toFile())), log);
  }

  /// Starts a command whose output and errors are read with [#readLine].
  public static ChildProcess piped(List<String> command, Path log) throws IOException {
    Files.writeString(log, "");
    return new ChildProcess(new ProcessBuilder(command).redirectErrorStream(true), log);
  }

  /// Runs a command to its end, and returns its output.
  ///
  /// @param folder where the output is kept
  public static String run(List<String> command, Path folder)
      throws IOException, InterruptedException {
    try (ChildProcess child = start(command, Files.createTempFile(folder, "command-", ".log"))) {
      if (child.process.waitFor() != 0) {
        throw new LaunchException(
            "%s failed:%n%s".formatted(String.join(" ", command), child.logTail()));
      }
      return child.output();
    }
  }

  /// Returns the command that starts a JVM with this one's executable and options, except for
  /// agents and flight recording.
  public static List<String> java() {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> !argument.matches("-XX:(StartFlight|Flight).*|-(agent|java).*"))
        .forEach(command::add);
    return command;
  }

  /// Polls a condition until it holds.
  ///
  /// @param goal completes "did not ..." in the error message
  /// @throws LaunchException if one of the processes exits first, or the time is up
  public static void await(
      List<ChildProcess> children, String goal, Duration limit, Condition condition)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      // Look for exited processes before testing the condition. In the opposite order, a process
      // that met the condition and exited between the two checks would be reported as failed.
      Optional<ChildProcess> exited =
          children.stream().filter(child -> !child.isAlive()).findFirst();
      if (condition.holds()) {
        return;
      }
      if (exited.isPresent()) {
        throw exited
            .get()
            .failure(
                "exited with code " + exited.get().process.exitValue() + " and did not " + goal);
      }
      if (System.nanoTime() - start > limit.toNanos()) {
        throw children
            .getFirst()
            .failure("did not " + goal + " within " + limit.toSeconds() + " s");
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  public void await(String goal, Duration limit, Condition condition)
      throws IOException, InterruptedException {
    await(List.of(this), goal, limit, condition);
  }

  public void awaitOutput(String text, Duration limit) throws IOException, InterruptedException {
    await("print '" + text + "'", limit, () -> output().contains(text));
  }

  private LaunchException failure(String what) {
    return new LaunchException("a process %s; %s ends with:%n%s".formatted(what, log, logTail()));
  }

  /// Waits for the next line of output, and copies it to the log.
  public Optional<String> readLine() throws IOException {
    Optional<String> line = Optional.ofNullable(process.inputReader().readLine());
    Files.write(log, line.stream().toList(), StandardOpenOption.APPEND);
    return line;
  }

  public Process process() {
    return process;
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /// Decodes leniently, since the log of a running process may end within a character.
  private String output() throws IOException {
    return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
  }

  /// Returns the last lines of the log.
  public String logTail() {
    List<String> lines = logLines();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
  }

  public Optional<String> firstLineWith(String text) {
    return logLines().stream().filter(line -> line.contains(text)).findFirst();
  }

  private List<String> logLines() {
    try {
      return output().lines().toList();
    } catch (IOException unreadable) {
      return List.of("its log cannot be read: " + unreadable);
    }
  }

  /// Sends a signal, such as `STOP` or `CONT`, and returns whether that succeeded.
  public boolean signal(String signal) throws IOException, InterruptedException {
    return isAlive()
        && new ProcessBuilder("kill", "-" + signal, String.valueOf(process.pid())).start().waitFor()
            == 0;
  }

  /// Sends SIGKILL, and waits for the exit.
  public void kill() {
    process.destroyForcibly();
    close();
  }

  /// Asks the process to terminate, and kills it after a timeout.
  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(STOP_TIMEOUT)) {
        process.destroyForcibly().waitFor();
      }
    } catch (InterruptedException interrupted) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException alreadyEnding) {
      // The JVM is shutting down, and the hook is harmless.
    }
  }
}
