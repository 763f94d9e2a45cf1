package meridian.bench.peer;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.bench.BenchmarkException;
import meridian.launch.ChildProcess;

/// One load of etcd's own program `benchmark` on one store, through one connection. The program
/// sends a number of requests, so the previous rate determines how many fill a period.
public final class EtcdBenchmarkTool {
  private static final Pattern RATE = Pattern.compile("Requests/sec:\\s+([0-9.]+)");
  private static final String ERRORS = "Error distribution";

  private final List<String> command;
  private final int clients;
  private final Path folder;
  private double perSecond;

  /// @param load the subcommand and its arguments
  /// @param folder where the output is kept
  public EtcdBenchmarkTool(
      Path program, List<String> urls, int clients, List<String> load, Path folder) {
    this.command = new ArrayList<>();
    command.add(program.toString());
    command.addAll(List.of("--endpoints=" + String.join(",", urls), "--clients=" + clients));
    command.addAll(load);
    this.clients = clients;
    this.folder = folder;
  }

  /// Runs the load for about a period, and returns its requests per second.
  public double measure(Duration time)
      throws BenchmarkException, IOException, InterruptedException {
    long sent = 0;
    double seconds = 0;
    double wantedSeconds = time.toMillis() / 1e3;
    // A store that is still warming up ends the first runs early.
    do {
      long requests = Math.max(20L * clients, (long) (perSecond * (wantedSeconds - seconds)));
      send(requests);
      sent += requests;
      seconds += requests / perSecond;
    } while (seconds < 0.8 * wantedSeconds);
    return sent / seconds;
  }

  public void send(long requests) throws BenchmarkException, IOException, InterruptedException {
    List<String> all = new ArrayList<>(command);
    all.add("--total=" + requests);
    perSecond = rateIn(ChildProcess.run(all, folder));
  }

  /// The program exits with 0 even if requests have failed.
  static double rateIn(String output) throws BenchmarkException {
    if (output.contains(ERRORS)) {
      throw new BenchmarkException(
          "requests of etcd's benchmark failed: " + output.substring(output.indexOf(ERRORS)));
    }
    Matcher rate = RATE.matcher(output);
    if (!rate.find()) {
      throw new BenchmarkException("--tool printed no rate: name etcd's program `benchmark`");
    }
    return Double.parseDouble(rate.group(1));
  }
}
