package meridian.launch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Named processes, each with the log `NAME.log` in one directory. Thread-safe.
public final class ProcessGroup implements AutoCloseable {
  private final Path folder;
  private final Map<String, ChildProcess> latest = new TreeMap<>();

  /// All processes that have not been closed, including those whose name a newer process has taken.
  private final List<ChildProcess> open = new ArrayList<>();

  public ProcessGroup(Path folder) {
    this.folder = folder;
  }

  /// Starts a process, or starts it again. Its log continues.
  public synchronized ChildProcess start(String name, ProcessBuilder command, String... arguments)
      throws IOException {
    find(name)
        .filter(earlier -> !earlier.isAlive())
        .ifPresent(
            earlier -> {
              earlier.close();
              open.remove(earlier);
            });
    command.command(Stream.concat(command.command().stream(), Stream.of(arguments)).toList());
    ChildProcess child = ChildProcess.start(command, log(name));
    latest.put(name, child);
    open.add(child);
    return child;
  }

  public synchronized Optional<ChildProcess> find(String name) {
    return Optional.ofNullable(latest.get(name));
  }

  public ChildProcess get(String name) {
    return find(name)
        .orElseThrow(
            () -> new IllegalArgumentException("no process was started with the name " + name));
  }

  public Path folder() {
    return folder;
  }

  public Path log(String name) {
    return folder.resolve(name + ".log");
  }

  /// Lets all processes shut down in an orderly way, so that they delete their temporary files.
  public synchronized void terminate() {
    open.forEach(child -> child.process().destroy());
    open.forEach(ChildProcess::close);
  }

  /// Sends SIGKILL to all processes, and waits for them to exit. A killed process cannot stop those
  /// that it has started, so they get the signal too.
  @Override
  public synchronized void close() {
    List<ProcessHandle> descendants =
        open.stream().flatMap(child -> child.process().descendants()).toList();
    open.forEach(child -> child.process().destroyForcibly());
    descendants.forEach(ProcessHandle::destroyForcibly);
    open.forEach(ChildProcess::close);
    open.clear();
  }
}
