package meridian.harness.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.launch.ChildProcess;
import meridian.launch.ClusterCreation;
import meridian.launch.ProcessGroup;
import meridian.net.FreePorts;

/// Runs `meridian` commands as child processes. Each writes its output to a file named after it.
/// All of them end with this process, however it ends.
public final class Processes implements AutoCloseable {
  private static final long END_SECONDS_MAX = 30;

  private static final List<String> JVM =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "--add-opens=java.base/java.nio=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
          "-XX:+UseCompactObjectHeaders",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-Xmx256m");

  private static final String JVM_OPTIONS = "MERIDIAN_JAVA_OPTS";
  private static final File NO_INPUT = new File("/dev/null");

  private final ProcessGroup group;

  /// @param folder the working directory of the processes, which also holds their logs
  public Processes(Path folder) {
    this(new ProcessGroup(folder));
  }

  /// Adds its processes to a group, such as that of a cluster.
  public Processes(ProcessGroup group) {
    this.group = group;
  }

  /// Starts a command, or starts it again.
  public void start(String name, String... arguments) throws IOException {
    start(name, Map.of(), arguments);
  }

  /// Starts a command with additional environment variables. Options for its JVM in
  /// `MERIDIAN_JAVA_OPTS` override the defaults, as with the launcher.
  public void start(String name, Map<String, String> environment, String... arguments)
      throws IOException {
    group.start(name, thisRelease(environment), arguments);
  }

  /// Starts a command and gives it a script to read, one command per line.
  public void startWithInput(String name, List<String> script, String... arguments)
      throws IOException {
    Path input = group.folder().resolve(name + ".in");
    Files.write(input, script);
    group.start(name, thisRelease(Map.of()).redirectInput(input.toFile()), arguments);
  }

  /// The command that runs this release in a small JVM, without arguments.
  public ProcessBuilder thisRelease(Map<String, String> environment) {
    return isolated(launcher(environment.getOrDefault(JVM_OPTIONS, "")), environment);
  }

  /// The same for another release, given the directory of its jars.
  public ProcessBuilder release(Path libraries, Map<String, String> environment) {
    List<String> command = new ArrayList<>(List.of(java()));
    command.addAll(JVM);
    command.addAll(List.of("-cp", libraries.toAbsolutePath() + "/*", "meridian.Main"));
    return isolated(command, environment);
  }

  /// Starts a shell script with `sh`. Signals go to the shell's process, so they reach a command in
  /// the script only if the script runs it with `exec`.
  public void startScript(String name, Map<String, String> environment, String script)
      throws IOException {
    group.start(name, isolated(List.of("sh", "-c", script), environment));
  }

  /// The command line that starts `meridian`, with additional options for its JVM.
  public static List<String> launcher(String options) {
    List<String> command = new ArrayList<>(List.of(java()));
    command.addAll(JVM);
    command.addAll(ChildClassPath.options());
    if (!options.isBlank()) {
      command.addAll(List.of(options.strip().split("\\s+", -1)));
    }
    command.add("meridian.Main");
    return command;
  }

  /// Prepares a command that inherits neither standard input nor the `MERIDIAN_` environment
  /// variables of this process.
  private ProcessBuilder isolated(List<String> command, Map<String, String> environment) {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(group.folder().toFile()).redirectInput(NO_INPUT);
    builder.environment().keySet().removeIf(key -> key.startsWith("MERIDIAN_"));
    builder.environment().putAll(environment);
    return builder;
  }

  private static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  private Process process(String name) {
    return group.get(name).process();
  }

  /// The PID of a process that was started.
  public long pid(String name) {
    return process(name).pid();
  }

  public Path log(String name) {
    return group.log(name);
  }

  /// The output of a process so far, across restarts.
  public String said(String name) throws IOException {
    return Files.exists(log(name)) ? Files.readString(log(name)) : "";
  }

  /// The end of a process's output.
  public String logTail(String name) {
    return group.get(name).logTail();
  }

  /// Describes an exit that the run has not caused, by its fatal error or else its last output.
  public String unexpectedExit(String name) {
    return name
        + " exited unexpectedly: "
        + group.get(name).firstLineWith("cannot go on").orElseGet(() -> logTail(name));
  }

  /// Waits until a process has printed the text.
  public void awaitSaid(String name, String text) throws IOException, InterruptedException {
    awaitSaid(name, text, END_SECONDS_MAX);
  }

  /// Waits, with a timeout, until a process has printed the text.
  public void awaitSaid(String name, String text, long seconds)
      throws IOException, InterruptedException {
    group.get(name).awaitOutput(text, Duration.ofSeconds(seconds));
  }

  /// Creates the cluster of a server that has just started, as `meridian init` does.
  ///
  /// @param at the client or health address of the server `name`, without TLS
  public void createCluster(String name, String at) throws IOException, InterruptedException {
    ClusterCreation.await(List.of(group.get(name)), at, "", Duration.ofMinutes(2));
  }

  /// Waits for the end of a process.
  public int exitCode(String name) throws IOException, InterruptedException {
    return exitCode(name, END_SECONDS_MAX);
  }

  /// Waits, with a timeout, for the end of a process.
  public int exitCode(String name, long seconds) throws IOException, InterruptedException {
    Process process = process(name);
    if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IOException(name + " did not exit; its output:\n" + said(name));
    }
    return process.exitValue();
  }

  /// Whether a process has ended, or ends within the timeout.
  public boolean endsWithin(String name, long seconds) throws InterruptedException {
    return process(name).waitFor(seconds, TimeUnit.SECONDS);
  }

  /// The exit code of a process that has ended.
  public Optional<Integer> ended(String name) {
    return Optional.of(process(name)).filter(any -> !any.isAlive()).map(Process::exitValue);
  }

  public boolean isAlive(String name) {
    return group.find(name).filter(ChildProcess::isAlive).isPresent();
  }

  /// Sends SIGKILL.
  public void kill(String name) throws InterruptedException {
    process(name).destroyForcibly().waitFor();
  }

  /// Sends SIGTERM.
  public void terminate(String name) {
    process(name).destroy();
  }

  /// Sends a signal, such as `STOP` or `CONT`.
  public void signal(String name, String signal) throws IOException, InterruptedException {
    if (!group.get(name).signal(signal)) {
      throw new IOException("cannot send SIG" + signal + " to " + name);
    }
  }

  /// Sends SIGKILL to all processes and waits for them to exit.
  @Override
  public void close() {
    group.close();
  }

  /// Ports that are currently free.
  public static List<Integer> freePorts(int count) throws IOException {
    return FreePorts.take(count);
  }
}
