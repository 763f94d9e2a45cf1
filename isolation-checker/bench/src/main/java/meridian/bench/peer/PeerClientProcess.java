package meridian.bench.peer;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.bench.BenchmarkException;
import meridian.bench.cluster.TempDirectories;
import meridian.bench.load.Loop;
import meridian.bench.load.Plan;
import meridian.bench.load.Records;
import meridian.bench.load.Tally;
import meridian.bench.load.WatchLoad;
import meridian.launch.ChildProcess;

/// Controls the process that runs another store's clients. [meridian.bench.load.Answering] defines
/// the protocol.
public final class PeerClientProcess implements AutoCloseable {
  private final ChildProcess child;
  private final Path folder;
  private final BufferedWriter in;
  private final BufferedReader out;

  private PeerClientProcess(ChildProcess child, Path folder) {
    this.folder = folder;
    this.child = child;
    this.in = child.process().outputWriter();
    this.out = child.process().inputReader();
  }

  /// @param parent the parent of the temporary directory for the process's log
  public static PeerClientProcess start(PeerBuild build, Path parent) throws IOException {
    Path folder = TempDirectories.create(parent, "peer-");
    List<String> command = new ArrayList<>(ChildProcess.java());
    command.addAll(List.of("-cp", build.classPath(), build.className("Clients")));
    return new PeerClientProcess(
        ChildProcess.interactive(command, folder.resolve("clients.log")), folder);
  }

  /// Connects to a cluster.
  public void open(List<String> endpoints, Records records) throws BenchmarkException, IOException {
    ask(
        "open %s %d %d"
            .formatted(String.join(",", endpoints), records.loaded(), records.valueBytes()));
  }

  public void load() throws BenchmarkException, IOException {
    ask("load");
  }

  public void check() throws BenchmarkException, IOException {
    ask("check");
  }

  public void disconnect() throws BenchmarkException, IOException {
    ask("close");
  }

  public Tally run(Plan plan, Loop.Watcher watcher) throws BenchmarkException, IOException {
    sendLine(
        "run %s %d %d %d %d%s"
            .formatted(
                plan.workload().title(),
                plan.clients(),
                plan.warmUpMillis(),
                plan.millis(),
                plan.seed(),
                plan.rate().isPresent() ? " " + plan.rate().getAsInt() : ""));
    return awaitTally(watcher);
  }

  public Tally watch(WatchLoad load, Duration time) throws BenchmarkException, IOException {
    sendLine("watch " + load + " " + time.toMillis());
    return awaitTally(Loop.Watcher.until(() -> false));
  }

  private Tally awaitTally(Loop.Watcher watcher) throws BenchmarkException, IOException {
    while (true) {
      String[] words = receiveLine().split(" ", 2);
      switch (words[0]) {
        case "progress" -> {
          String[] numbers = words[1].split(" ", -1);
          watcher.goesOn(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
        }
        case "begins" -> watcher.begins();
        case "ends" -> watcher.ends();
        case "tally" -> {
          return Tally.ofLine(words[1]);
        }
        default ->
            throw new BenchmarkException(
                "unexpected response from the peer's client: " + String.join(" ", words));
      }
    }
  }

  private void ask(String line) throws BenchmarkException, IOException {
    sendLine(line);
    String answer = receiveLine();
    if (!answer.equals("done")) {
      throw new BenchmarkException("unexpected response from the peer's client: " + answer);
    }
  }

  private void sendLine(String line) throws IOException {
    in.write(line);
    in.newLine();
    in.flush();
  }

  private String receiveLine() throws BenchmarkException, IOException {
    String line = out.readLine();
    if (line == null) {
      throw new BenchmarkException("the peer's client exited:\n" + child.logTail());
    }
    return line;
  }

  public ProcessHandle process() {
    return child.process().toHandle();
  }

  @Override
  public void close() {
    child.close();
    TempDirectories.delete(folder);
  }
}
