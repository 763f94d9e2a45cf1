package meridian.bench.cli;

import java.nio.file.Path;
import java.time.Duration;
import meridian.bench.suite.OverloadBench;
import meridian.model.Limits;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian bench overload`: measures puts from more clients than can be served within their
/// timeout.
@Command(
    name = "overload",
    description = "Measures goodput and unknown outcomes under overload, against 64 clients.")
final class OverloadBenchCommand extends ComparisonCommand {
  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Clients of the overload (default: 6400)")
  private int clients = 6_400;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description = "Timeout of each put (default: 250ms)")
  private Duration timeout = Duration.ofMillis(250);

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Connections that the clients share (default: 1)")
  private int connections = 1;

  @Override
  Measurements prepare(Path data) {
    require(clients >= 1 && connections >= 1, "--clients and --connections must be at least 1");
    require(
        timeout.isPositive() && timeout.toMillis() <= Limits.TXN_MILLIS_MAX,
        "--timeout must be above 0 and at most 60s");
    return (servers, results, _) ->
        new OverloadBench(clients, connections, timeout).run(servers, results);
  }
}
