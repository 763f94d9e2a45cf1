package meridian.gateway.pg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import meridian.gateway.access.TestServer;
import meridian.sql.Local;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PgbenchTest {
  @Test
  void eightClientsOnOneBranchLoseNoTransaction(@TempDir Path folder) throws Exception {
    assumeTrue(Postgres.programs().isPresent(), "PostgreSQL is not installed");
    try (var server = new TestServer(folder);
        var gateway = new TestGateway(server.callers());
        Connection connection = gateway.connect()) {
      pgbench(gateway, "-i -I dtpg");
      int seed = 0;
      for (String mode : List.of("simple", "extended", "prepared")) {
        // With these seeds, no two clients read the same account, which could rightly abort one.
        String report = pgbench(gateway, "-n -c 8 -t 5 -M " + mode + " --random-seed=" + ++seed);
        assertTrue(report.contains("actually processed: 40/40"), report);
      }
      assertEquals("120", Local.rows(connection, "select count(*) from pgbench_history"));
      String sum = Local.rows(connection, "select sum(delta) from pgbench_history");
      assertEquals(sum, Local.rows(connection, "select bbalance from pgbench_branches"));
      assertEquals(sum, Local.rows(connection, "select sum(tbalance) from pgbench_tellers"));
      assertEquals(
          "100000 " + sum,
          Local.rows(connection, "select count(*), sum(abalance) from pgbench_accounts"));
    }
  }

  private static String pgbench(TestGateway gateway, String arguments) throws Exception {
    var builder =
        new ProcessBuilder(Postgres.programs().orElseThrow().resolve("pgbench").toString());
    builder
        .command()
        .addAll(
            List.of(("-h 127.0.0.1 -U test -p " + gateway.port() + " " + arguments).split(" ")));
    builder.environment().clear();
    builder.environment().put("PGDATABASE", "postgres");
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }
}
