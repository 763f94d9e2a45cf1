package meridian.bench.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import meridian.bench.suite.SqlBench;
import meridian.exit.ExitCode;
import meridian.terminal.OutputFormat;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class SuiteOptionsTest {
  @Test
  void aSuiteRefusesOptionsThatItDoesNotUse() {
    assertRefused("--sql --connect meridian://localhost:1", "bench sql does not use --connect");
    assertRefused("--sql --postgres", "bench postgres does not use --sql");
    assertRefused("--workload watch --embedded", "bench watch does not use --embedded");
    assertRefused("sql --seconds=1s", "Unknown option");
    assertRefused("--seconds 1s failover", "--seconds precedes 'failover'");
    assertRefused("--tls certs/app", "--tls requires --connect");
    assertRefused("--rate 0", "--rate must be 1 to");
    assertRefused("--then-rate-percent 50", "requires --consecutive");
    assertRefused("--then-rate-percent 0", "must be 1 to 100");
    assertRefused("--then-rate-percent 50 --rate 10", "cannot be combined with --rate");
    assertRefused("--workload put --warm-up 1,2", "one for each workload");
    assertRefused("bulk --megabytes 0", "--megabytes must be at least 1");
    assertRefused("bulk --keys 0", "--keys must be at least 1");
    assertRefused("gateway --clients 0", "--clients must be 1 to");
    assertRefused("gateway --peer ignite", "--peer must be an etcd");
    assertRefused("etcd --clients 0", "--clients must be 1 to");
    assertRefused("etcd --peer ignite", "--peer must be an etcd");
    assertRefused("etcd --only put-one-key", "--only must be some of get, put, event");
    assertRefused("etcd --tool /", "--tool must be the executable");
    assertRefused("kubernetes --apiserver /", "--apiserver must be the executable");
    assertRefused("kubernetes --apiserver / --page 0", "must be positive");
    assertRefused("postgres --report-scale 0", "--report-scale must be 0.001 to 100");
    assertRefused("postgres --only reports,etcd", "--only must be some of grpc, pgbench, reports");
    assertRefused("postgres --only reports --peer /", "--peer requires pgbench");
    assertRefused("--warehouses 2", "--warehouses requires");
  }

  @Test
  void anAliasPassesItsOptionsToTheSuite() {
    for (String suite : List.of("postgres", "--postgres")) {
      assertRefused(
          suite + " --seconds 2s --format csv --clients 1 --clients 2,101",
          "--clients must be 1 to 100");
      assertRefused(suite + " --scale 0", "--scale must be");
    }
    for (String suite : List.of("watch", "--workload watch")) {
      assertRefused(suite + " --keys 0", "--keys must be");
    }
  }

  @Test
  void sqlResultsHaveEveryFormat() throws IOException {
    assertTrue(sql(OutputFormat.TABLE).endsWith("| a, b | 3.00 | 2.00 | 1.50 |\n"));
    assertTrue(sql(OutputFormat.CSV).endsWith("\"a, b\",3.00,2.00,1.50\n"));
    assertTrue(sql(OutputFormat.JSON).contains("\"ratio\" : 1.5"));
  }

  private static String sql(OutputFormat format) throws IOException {
    var out = new StringWriter();
    SqlBenchCommand.printRows(
        List.of(new SqlBench.Row("a, b", 3, 2, 1.5)), format, new PrintWriter(out));
    return out.toString();
  }

  private static void assertRefused(String arguments, String message) {
    var err = new StringWriter();
    int code =
        new CommandLine(CommandSpec.create())
            .addSubcommand(BenchCommand.class)
            .setErr(new PrintWriter(err))
            .execute(("bench " + arguments).split(" "));
    assertEquals(ExitCode.USAGE, code, err::toString);
    assertTrue(err.toString().contains(message), err::toString);
  }
}
