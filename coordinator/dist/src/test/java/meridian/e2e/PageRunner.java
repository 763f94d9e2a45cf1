package meridian.e2e;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.harness.cluster.Processes;

/// Runs the commands of a [Page] with `sh`, in one directory. Only the ports are changed.
///
/// Servers, coordinators and gateways run in the background, under the name of their data directory
/// or command. Like processes in another terminal, they do not see exported variables.
final class PageRunner {
  static final long TIMEOUT_SECONDS = 90;

  private static final Pattern PORT =
      Pattern.compile("(?<=127\\.0\\.0\\.1:|localhost:|port: |--peer-port )\\d+");
  private static final Pattern EXPORT = Pattern.compile("export (\\w+)=(?:\\$\\((.*)\\)|(.*))");
  private static final Pattern NODE =
      Pattern.compile("\\./meridian (?:server.* --data \\./(\\w+)|(coordinator|gateway)).*");

  private final Path folder;
  private final Processes processes;
  private final Map<Integer, Integer> ports = new HashMap<>();
  private final Map<String, String> exported = new HashMap<>();
  private final List<String> starting = new ArrayList<>();
  private int commands;

  record Result(int exitCode, String out, String err) {}

  PageRunner(Path folder, Processes processes) throws IOException {
    this.folder = folder;
    this.processes = processes;
    String java =
        Processes.launcher("").stream()
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(joining(" "));
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("meridian"), "#!/bin/sh\nexec " + java + " \"$@\"\n"),
        PosixFilePermissions.fromString("rwx------"));
  }

  /// Returns the free port that replaces a port number in the manual.
  int port(int printed) throws IOException {
    Integer known = ports.get(printed);
    if (known != null) {
      return known;
    }
    List<Integer> free = new ArrayList<>(Processes.freePorts(ports.size() + 1));
    free.removeAll(ports.values());
    ports.put(printed, free.getFirst());
    return free.getFirst();
  }

  /// Replaces a port number in the manual with that of a process which has chosen its own.
  void usePort(int printed, int actual) {
    ports.put(printed, actual);
  }

  String onFreePorts(String text) throws IOException {
    StringBuilder result = new StringBuilder();
    Matcher printed = PORT.matcher(text);
    while (printed.find()) {
      printed.appendReplacement(result, String.valueOf(port(Integer.parseInt(printed.group()))));
    }
    return printed.appendTail(result).toString();
  }

  void save(String file, String text) throws IOException {
    Files.writeString(folder.resolve(file), onFreePorts(text));
  }

  /// Runs commands that must succeed. Consecutive servers start together.
  void run(List<String> lines) throws Exception {
    for (String line : lines) {
      enter(line);
    }
    awaitStarted();
  }

  /// Runs a command that must succeed, but does not wait for a server to listen.
  void enter(String line) throws Exception {
    Matcher export = EXPORT.matcher(line);
    Matcher node = NODE.matcher(line);
    if (export.matches()) {
      String source = export.group(2) == null ? "printf %s " + export.group(3) : export.group(2);
      exported.put(export.group(1), output(source).replaceFirst("\n+$", ""));
    } else if (node.matches()) {
      String name = node.group(1) == null ? node.group(2) : node.group(1);
      Files.deleteIfExists(processes.log(name));
      start(name, Map.of(), line);
      starting.add(name);
    } else {
      output(line);
    }
  }

  /// The standard output of a command that must succeed.
  String output(String line, String... input) throws Exception {
    Result result = attempt(line, input);
    assertEquals(0, result.exitCode(), () -> line + "\n" + result.out() + result.err());
    return result.out();
  }

  /// Runs a command that may fail. Its standard input ends after the given lines.
  Result attempt(String line, String... input) throws Exception {
    awaitStarted();
    commands++;
    String name = "command" + commands;
    Files.write(folder.resolve(name + ".in"), List.of(input));
    start(name, exported, "<%s.in >%s.out %s".formatted(name, name, line));
    int code = processes.exitCode(name, TIMEOUT_SECONDS);
    return new Result(code, Files.readString(folder.resolve(name + ".out")), processes.said(name));
  }

  void awaitStarted() throws Exception {
    for (String name : starting) {
      processes.awaitSaid(name, "listens on", TIMEOUT_SECONDS);
    }
    starting.clear();
  }

  /// Starts a command with `exec`, so that signals reach it instead of its shell.
  private void start(String name, Map<String, String> environment, String line) throws IOException {
    String unquoted = line.replaceAll("'[^']*'|\"[^\"]*\"| #.*", "");
    assertFalse(unquoted.matches(".*[;&|].*"), "only one command per line is supported: " + line);
    processes.startScript(name, environment, "exec " + onFreePorts(line));
  }
}
