package meridian.e2e;

import static meridian.e2e.InProcessCommand.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.admin.Routes;
import meridian.admin.SqlRequest;
import meridian.admin.TableInfo;
import meridian.admin.client.AdminClient;
import meridian.backup.cli.BackupCommand;
import meridian.backup.cli.ChangesCommand;
import meridian.backup.cli.RestoreCommand;
import meridian.cli.admin.AdminCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.ReadOptions;
import meridian.dev.DevCluster;
import meridian.directory.Policy;
import meridian.harness.cluster.LocalCluster;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.server.host.HostedNode;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests tablespaces on three servers with real files, one in each region.
@Tag("slow")
class ResidencyTest {
  private static final String MARKER = "resident-value";
  private static final String EU =
      "create tablespace eu with (regions = 'belgium', survive = 'none')";

  @TempDir private Path folder;

  private static Connection connect(LocalCluster cluster, String login) throws SQLException {
    return DriverManager.getConnection("jdbc:meridian://" + login + cluster.endpoints());
  }

  /// Returns the first column of the last statement's rows.
  private static List<String> sql(Connection c, String... statements) throws SQLException {
    var rows = new ArrayList<String>();
    try (Statement statement = c.createStatement()) {
      for (String text : statements) {
        rows.clear();
        if (statement.execute(text)) {
          for (ResultSet result = statement.getResultSet(); result.next(); ) {
            rows.add(result.getString(1));
          }
        }
      }
    }
    return rows;
  }

  private static SQLException refusal(Connection c, String statement) {
    return assertThrows(SQLException.class, () -> sql(c, statement));
  }

  private static String insert(int rows) {
    return "insert into t(id, email, n) select x, '%s' || x, x from generate_series(1, %d) x"
        .formatted(MARKER, rows);
  }

  /// Returns the regions whose servers have the marker in any file.
  private static Set<String> regionsWithMarker(LocalCluster cluster) throws IOException {
    var regions = new TreeSet<String>();
    for (var member : cluster.control().members()) {
      try (Stream<Path> files =
          Files.walk(DevCluster.folder(cluster.control().plan().data(), member.id()))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          try {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(MARKER)) {
              regions.add(member.region().name());
            }
          } catch (NoSuchFileException replaced) {
            // Its contents are in another file.
          }
        }
      }
    }
    return regions;
  }

  /// Splits a table's rows in the first tablespace that was created.
  private static void split(LocalCluster cluster, String table, UnaryOperator<TupleWriter> key) {
    try (Database db = Meridian.connect(cluster.endpoints())) {
      Key rows =
          db
              .read(ReadOptions.STRICT, Catalog::read)
              .table(table)
              .orElseThrow()
              .keys()
              .rows()
              .stream()
              .map(KeyRange::start)
              .filter(start -> SqlKeyLayout.tablespaceOf(start) == 1)
              .findFirst()
              .orElseThrow();
      Key at = Key.wrap(key.apply(new TupleWriter().raw(rows.unsafeBytes())).toBytes());
      var shard = cluster.control().nodes().getFirst().map().map().shardMap().owner(at).id();
      run(
          0,
          new AdminCommand(),
          "split",
          shard,
          "0x" + HexFormat.of().formatHex(at.unsafeBytes()),
          "--at",
          cluster.endpoints());
    }
  }

  @Test
  void noOtherRegionStoresAValue() throws Exception {
    String backup = folder.resolve("backup").toString();
    try (LocalCluster cluster = LocalCluster.start(folder.resolve("first"), 3);
        Connection c = connect(cluster, "")) {
      sql(
          c,
          EU,
          "create table t(id int primary key, email text unique, n int) tablespace eu",
          insert(1_100),
          "analyze t",
          "create index by_both on t(email, n)",
          "alter table t alter column n type text using email",
          "truncate t",
          insert(1_100),
          "analyze t");
      split(cluster, "t", key -> key.integer(500));
      sql(c, "update t set n = email where id between 490 and 510");
      run(0, new BackupCommand(), "-c", cluster.endpoints(), "--to", backup);
      run(
          0,
          new RestoreCommand(),
          "-c",
          cluster.endpoints(),
          "--from",
          backup,
          "--table",
          "t",
          "--as",
          "u");
      assertEquals(List.of("1100"), sql(c, "select count(*) from u where email like 'resident%'"));
      assertEquals(Set.of("belgium"), regionsWithMarker(cluster));
    }
    try (LocalCluster cluster = LocalCluster.start(folder.resolve("second"), 3)) {
      String said =
          run(
              73,
              new RestoreCommand(),
              "-c",
              cluster.endpoints(),
              "--from",
              backup,
              "--table",
              "t");
      assertTrue(said.contains("tablespace \"eu\" does not exist"), said);
      said =
          run(
              73,
              new RestoreCommand(),
              "-c",
              cluster.endpoints(),
              "--from",
              backup,
              "--under",
              "x/");
      assertTrue(said.contains("would take rows out of tablespace eu"), said);
      run(
          0,
          new RestoreCommand(),
          "-c",
          cluster.endpoints(),
          "--from",
          backup,
          "--with",
          "settings");
      try (Connection c = connect(cluster, "")) {
        assertEquals(List.of("7"), sql(c, "select id from t where email = '" + MARKER + "7'"));
      }
      assertEquals(Set.of("belgium"), regionsWithMarker(cluster));
    }
    try (LocalCluster cluster = LocalCluster.start(folder.resolve("third"), 1)) {
      String said = run(73, new RestoreCommand(), "-c", cluster.endpoints(), "--from", backup);
      assertTrue(said.contains("cannot place tablespace eu, so no key was written"), said);
      assertEquals(Set.of(), regionsWithMarker(cluster));
      String prefix = said.replaceAll("(?s).*admin policy (\\w+)`.*", "$1");
      run(0, new AdminCommand(), "policy", prefix, "--replicas", "1", "--at", cluster.endpoints());
      run(0, new RestoreCommand(), "-c", cluster.endpoints(), "--from", backup);
      assertEquals(Set.of("oregon"), regionsWithMarker(cluster));
    }
  }

  @Test
  void noOtherRegionLogsASearchedValue() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(folder, 3);
        Connection c = connect(cluster, "");
        Connection rival = connect(cluster, "")) {
      sql(
          c,
          EU,
          "create tablespace asia with (regions = 'taiwan', survive = 'none')",
          "create table p(home text, id text, email text, n int, primary key(home, id)) with (tablespace_column = 'home')",
          "create index on p(email)",
          "create table t(id int primary key, email text unique, n int) tablespace eu",
          "create table shared(email text primary key)",
          "create table child(id int primary key, email text references t(email)) tablespace asia",
          "create table letter(id int primary key, email text references shared) tablespace eu",
          "insert into p select 'eu', '#' || x, '#' || x, 0 from generate_series(1, 9) x"
              .replace("#", MARKER),
          "insert into p values ('asia', 'a', 'a', 0), ('asia', 'z', 'z', 0)",
          insert(9));
      for (String level : List.of("off", "on")) {
        sql(c, "set meridian.read_committed = " + level);
        for (String[] one :
            new String[][] {
              {"select count(*) from p where email = '#1'", "1"},
              {"select count(*) from p where email > '#7' and email < 'y'", "2"},
              {"select count(*) from p where (home, id) >= ('asia', '#') and id = '#1'", "1"},
              {"select count(*) from t join p on p.email = t.email", "9"},
              {"select count(shared.email) from t left join shared using (email)", "0"},
              {
                "select count(s.email) from p left join shared s using (email) where home = 'eu'",
                "0"
              },
              {"select n from p where email = '#2' for update", "0"},
            }) {
          String query = one[0].replace("#", MARKER);
          assertEquals(List.of(one[1]), sql(c, query), query);
          sql(c, "begin", query, "update p set n = 1 - n where home = 'asia'", "commit");
        }
        sql(c, "update p set n = n + 1 where email = '" + MARKER + "3'");
        sql(c, "insert into t values (0, '" + MARKER + "', 0)", "delete from t where id = 0");
        assertEquals(
            "23503", refusal(c, "insert into letter values (1, '" + MARKER + "')").getSQLState());
      }
      // The reason for an abort names a key.
      String eu = "home = 'eu' and id = '" + MARKER + "4'";
      sql(c, "set meridian.read_committed = off", "begin", "select n from p where " + eu);
      sql(rival, "update p set n = 5 where " + eu);
      sql(c, "insert into shared values ('a')", "update p set n = 5 where home = 'asia'");
      assertEquals("40001", refusal(c, "commit").getSQLState());
      sql(c, "insert into shared values ('a')", "update p set n = 5 where home = 'asia'");
      // Maintenance in steps keeps positions, which are keys of rows.
      String many =
          "insert into p select 'eu', '#-' || x, '#', x from generate_series(1, 1100) x"
              .replace("#", MARKER);
      sql(
          c,
          many,
          "analyze p",
          "create index on p(email, n)",
          "alter table p alter column n type numeric(9, 1)",
          "update p set n = n + 1",
          "check table p",
          "truncate p",
          many);
      split(cluster, "p", key -> key.text("eu").text("m"));
      sql(c, "update p set n = 0 where n < 9");
      assertEquals(
          List.of("1100"), sql(c, "select count(*) from p where email = '" + MARKER + "'"));
      assertEquals(Set.of("belgium"), regionsWithMarker(cluster));
    }
  }

  @Test
  void theConsoleAndThePoliciesShowThePlacement() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(folder, 3);
        Connection c = connect(cluster, "");
        AdminClient admin = AdminClient.of(cluster.endpoints(), "")) {
      sql(
          c,
          EU,
          "create table a(id int) tablespace eu",
          "create table b(id int) with (replicated)",
          "create table c(home text primary key) with (tablespace_column = 'home')");
      assertEquals(
          List.of("eu", "replicated in pg_default, eu", "by column home"),
          admin.send(Routes.SQL_TABLES, new SqlRequest.Tables(false)).stream()
              .map(TableInfo::placement)
              .toList());
      String policies = run(0, new AdminCommand(), "policy", "--at", cluster.endpoints());
      assertTrue(policies.matches("(?s).*belgium +1 +none .*"), policies);
    }
  }

  @Test
  void grantsFeedsAndExpiryFollowATable() throws Exception {
    Path events = Files.createFile(folder.resolve("events"));
    try (LocalCluster cluster = LocalCluster.start(folder.resolve("cluster"), 3)) {
      HostedNode node = cluster.control().nodes().getFirst();
      node.addUser("root", "first-secret", true, List.of());
      node.addUser("ada", "second-secret", false, List.of());
      String login = "root:first-secret@";
      try (Connection root = connect(cluster, login)) {
        assertTrue(
            refusal(root, "create tablespace x with (regions = 'mars')")
                .getMessage()
                .contains("no server is in 'mars'"));
        String tooFew =
            refusal(root, "create tablespace x with (regions = 'belgium')").getMessage();
        assertTrue(tooFew.contains("add servers"), tooFew);
        sql(
            root,
            EU,
            "create table t(id int primary key, email text, n int, due timestamptz)",
            "create table hidden(a int) tablespace eu",
            "grant all on t to ada",
            insert(3));
        try (Connection ada = connect(cluster, "ada:second-secret@");
            var _ =
                new InProcessCommand(
                    new ChangesCommand(),
                    "-c",
                    login + cluster.endpoints(),
                    "--table=t",
                    "--snapshot",
                    "--follow",
                    "--to",
                    events)) {
          Look.await("the snapshot", () -> operations(events).equals("rrr"));
          int id = 0;
          for (String move : List.of("tablespace eu", "(replicated)", "tablespace eu")) {
            sql(root, "alter table t set " + move);
            sql(ada, "set meridian.home = eu", "update t set n = -1 where id = " + ++id);
            assertEquals(
                List.of(String.valueOf(id)), sql(ada, "select count(*) from t where n < 0"));
          }
          assertEquals("42501", refusal(ada, "select * from hidden").getSQLState());
          assertEquals(
              "42501", refusal(ada, "alter table t set tablespace pg_default").getSQLState());
          assertEquals("42501", refusal(ada, EU.replace(" eu ", " other ")).getSQLState());
          sql(root, "create index on t(due)", "alter table t set expiry (due)");
          sql(root, "update t set due = now() where id = 1");
          Look.await("the expiry", () -> operations(events).endsWith("d"));
          assertEquals("rrruuuud", operations(events));
        }
        sql(root, "drop table t, hidden", "drop tablespace eu");
        Look.await("no policy", () -> policies(node).isEmpty());
      }
    }
  }

  @Test
  void aCreatedDatabaseHasItsOwnTablespaces() throws Exception {
    String backup = folder.resolve("backup").toString();
    try (LocalCluster cluster = LocalCluster.start(folder.resolve("first"), 3);
        Connection first = connect(cluster, "")) {
      sql(first, "create database shop");
      try (Connection c =
          DriverManager.getConnection("jdbc:meridian://" + cluster.endpoints() + "/shop")) {
        sql(
            c,
            EU,
            "create table t(id int primary key, email text, n int) tablespace eu",
            insert(3));
        sql(c, "create table r(a int) with (replicated)", "insert into r values (1)");
        sql(
            c,
            "create table p(home text primary key, email text) with (tablespace_column = 'home')",
            "create index on p(email)",
            "insert into p values ('eu', '" + MARKER + "'), ('pg_default', '')");
        run(0, new BackupCommand(), "-c", cluster.endpoints(), "--to", backup);
      }
      assertEquals("42704", refusal(first, "create table t(a int) tablespace eu").getSQLState());
      assertEquals("2BP01", refusal(first, "drop database shop").getSQLState());
      assertEquals(Set.of("belgium"), regionsWithMarker(cluster));
    }
    try (LocalCluster cluster = LocalCluster.start(folder.resolve("second"), 3)) {
      run(0, new RestoreCommand(), "-c", cluster.endpoints(), "--from", backup);
      assertEquals(Set.of("belgium"), regionsWithMarker(cluster));
    }
  }

  private static String operations(Path events) throws IOException {
    return Pattern.compile("\"op\":\"(.)")
        .matcher(Files.readString(events))
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.joining());
  }

  private static List<Policy> policies(HostedNode node) {
    return List.copyOf(node.map().map().wishes().policies().values());
  }
}
