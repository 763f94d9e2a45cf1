package meridian.bench.suite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.bench.BenchmarkException;
import meridian.bench.Progress;
import meridian.bench.report.AlternatingComparison;
import meridian.bench.report.ResultLog;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.jdbc.MeridianDriver;
import meridian.shell.LocalCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ReportBenchTest {
  @Test
  void theRowsDependOnlyOnTheScale() throws IOException {
    String rows = rows();
    List<Long> counts =
        Pattern.compile("\\\\\\.\n")
            .splitAsStream(rows)
            .map(copy -> copy.lines().count() - 1)
            .toList();

    assertEquals(List.of(5L, 25L, 10L, 150L, 200L, 800L, 1_500L), counts.subList(0, 7));
    assertTrue(Math.abs(counts.getLast() - 6_000) < 300, counts::toString);
    assertEquals(rows, rows());
  }

  private static String rows() throws IOException {
    var rows = new StringBuilder();
    ReportData.write(0.001, rows);
    return rows.toString();
  }

  /// A second session stands for PostgreSQL, and differs once it has an uncommitted row.
  @Test
  @Tag("slow")
  void everyReportIsMeasuredUnlessAResultDiffers() throws Exception {
    try (Progress progress = Progress.inLines(new PrintWriter(Writer.nullWriter()));
        LocalCluster cluster = LocalCluster.start(Optional.empty(), false, true);
        Database kv = Meridian.connect(cluster.endpoints(), Options.defaults());
        Connection one = MeridianDriver.connect(kv);
        Connection other = MeridianDriver.connect(kv);
        Statement statement = other.createStatement()) {
      var results =
          new AlternatingComparison(Duration.ZERO, Duration.ZERO, 1, progress, ResultLog.NONE);
      var bench = new ReportBench(0.001, results);
      var load = new StringBuilder();
      bench.writeLoad(load);
      statement.execute(load.substring(0, load.indexOf("COPY")));

      bench.run(one, other);
      assertEquals(3 * (22 + 1), results.figures().size());
      assertTrue(results.figures().containsKey("reportGeomeanMillis.ratioTo.postgres"));

      other.setAutoCommit(false);
      statement.execute("INSERT INTO customer VALUES (1, '', '', 1, '', 0, '', '')");
      assertEquals(
          "row 1 of report13 is missing in the gateway, but (0|1) in PostgreSQL",
          assertThrows(BenchmarkException.class, () -> bench.run(one, other)).getMessage());
    }
  }
}
