package meridian.bench.suite;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import meridian.bench.BenchmarkException;
import meridian.bench.report.AlternatingComparison;
import meridian.bench.report.AlternatingComparison.Side;

/// Compares the results and the times of 22 reports, derived from TPC-H, in a gateway and in
/// PostgreSQL. Every query orders its rows completely, so that the results can be compared as text.
record ReportBench(double scale, AlternatingComparison results) {
  /// Writes the script with which psql creates and fills the tables.
  void writeLoad(Appendable out) throws IOException {
    out.append(resource("report-tables.sql"));
    ReportData.write(scale, out);
    out.append("VACUUM ANALYZE region, nation, supplier, customer, part, offer, orders, item;\n");
  }

  /// Takes the JDBC URLs of two loaded databases.
  void run(String gatewayUrl, String postgresUrl)
      throws BenchmarkException, IOException, InterruptedException {
    try (Connection gateway = DriverManager.getConnection(gatewayUrl);
        Connection postgres = DriverManager.getConnection(postgresUrl)) {
      run(gateway, postgres);
    } catch (SQLException failed) {
      throw new BenchmarkException(
          "the reports have no connection: " + failed.getMessage(), failed);
    }
  }

  void run(Connection gateway, Connection postgres)
      throws BenchmarkException, IOException, InterruptedException {
    List<Query> queries = queries();
    // All checks come first, so that the code that the queries share is warm for the first too.
    for (Query query : queries) {
      query.requireSameRows(gateway, postgres);
    }
    for (Query query : queries) {
      results.compare(
          query.name + "Millis",
          List.of(
              new Side("gateway", time -> query.millis(gateway, time.dividedBy(queries.size()))),
              new Side(
                  "postgres", time -> query.millis(postgres, time.dividedBy(queries.size())))));
    }
    for (String figure : List.of("Millis.gateway", "Millis.postgres", "Millis.ratioTo.postgres")) {
      double logarithms =
          queries.stream()
              .map(query -> Objects.requireNonNull(results.figures().get(query.name + figure)))
              .mapToDouble(Math::log)
              .sum();
      results.put("reportGeomean" + figure, Math.exp(logarithms / queries.size()));
    }
  }

  private List<Query> queries() throws IOException {
    String script =
        resource("report-queries.sql").replace(":scale", BigDecimal.valueOf(scale).toPlainString());
    var queries = new ArrayList<Query>();
    for (String sql : script.split(";\n\n", -1)) {
      queries.add(new Query(String.format(Locale.ROOT, "report%02d", queries.size() + 1), sql));
    }
    return queries;
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(ReportBench.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private record Query(String name, String sql) {
    void requireSameRows(Connection gateway, Connection postgres) throws BenchmarkException {
      List<String> actual = rows(gateway);
      List<String> expected = rows(postgres);
      int row = Arrays.mismatch(actual.toArray(), expected.toArray());
      if (row >= 0) {
        throw new BenchmarkException(
            "row %d of %s is %s in the gateway, but %s in PostgreSQL"
                .formatted(row + 1, name, at(actual, row), at(expected, row)));
      }
    }

    private static String at(List<String> rows, int row) {
      return row < rows.size() ? rows.get(row) : "missing";
    }

    /// Returns the mean time of as many runs as fill a period, and at least of one.
    double millis(Connection connection, Duration period) throws BenchmarkException {
      long start = System.nanoTime();
      for (int runs = 1; ; runs++) {
        var _ = rows(connection);
        long nanos = System.nanoTime() - start;
        if (nanos >= period.toNanos()) {
          return nanos / 1e6 / runs;
        }
      }
    }

    private List<String> rows(Connection connection) throws BenchmarkException {
      try (Statement statement = connection.createStatement();
          ResultSet result = statement.executeQuery(sql)) {
        int columns = result.getMetaData().getColumnCount();
        var rows = new ArrayList<String>();
        while (result.next()) {
          var row = new StringJoiner("|", "(", ")");
          for (int column = 1; column <= columns; column++) {
            row.add(result.getString(column));
          }
          rows.add(row.toString());
        }
        return rows;
      } catch (SQLException failed) {
        throw new BenchmarkException(name + " failed: " + failed.getMessage(), failed);
      }
    }
  }
}
