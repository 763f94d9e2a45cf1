package meridian.gateway.pg.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.gateway.access.TestServer;
import meridian.gateway.pg.TestGateway;
import meridian.sql.Local;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/// Runs one script of each client against PostgreSQL and against a gateway. The outputs are equal
/// except for the lines in `NAME.diff`, where `-` marks PostgreSQL's and `+` the gateway's.
/// `-Dclients.only=PREFIX` selects libraries and frameworks by their scripts' names.
@Tag("slow")
class ClientsTest {
  private static Optional<Postgres> postgres = Optional.empty();

  /// The clients that ask for rights, locks or notifications, which the store in memory lacks.
  private static final Set<String> NEED_SERVER =
      Set.of("catalog", "postgresjs", "kysely", "drizzle", "rails", "flyway", "liquibase");

  private interface Client {
    List<String> run(Endpoint endpoint) throws Exception;
  }

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(Postgres.programs().isPresent(), "PostgreSQL is not installed");
    postgres = Optional.of(new Postgres(Postgres.programs().orElseThrow()));
    execute(
        postgres.get().connect(),
        "create role %s superuser login password '%s'"
            .formatted(Endpoint.USER, postgres.get().password()));
  }

  @AfterAll
  static void stop() throws IOException {
    if (postgres.isPresent()) {
      postgres.get().close();
    }
  }

  @Test
  void psql(@TempDir Path directory) throws Exception {
    compare("psql", directory, withSchema(endpoint -> runPsql(endpoint, directory, "psql.sql")));
  }

  @Test
  void catalog(@TempDir Path directory) throws Exception {
    compare("catalog", directory, endpoint -> runPsql(endpoint, directory, "catalog.sql"));
  }

  @Test
  void pgjdbc(@TempDir Path directory) throws Exception {
    compare("pgjdbc", directory, withSchema(JdbcScript::run));
  }

  @Test
  void dumpsRestoreInBothDirections(@TempDir Path directory) throws Exception {
    copyScripts(directory);
    List<String> expected = dumpLibrary(newDatabase("original"), directory, "postgres.sql");
    assertEquals(
        expected,
        onGateway(
            "original", directory, endpoint -> dumpLibrary(endpoint, directory, "gateway.sql")));
    assertEquals(expected, restore(newDatabase("restored"), directory, "gateway.sql"));
    for (String dump : List.of("gateway.sql", "postgres.sql")) {
      assertEquals(
          expected,
          onGateway("restored", directory, endpoint -> restore(endpoint, directory, dump)),
          dump);
    }
  }

  @Test
  void aDumpKeepsComputedValues(@TempDir Path directory) throws Exception {
    copyScripts(directory);
    Function<String, Client> loading =
        file ->
            endpoint -> {
              load(endpoint, directory, file);
              endpoint.run(directory, List.of(program("pg_dump"), "-f", file + ".dump"));
              return endpoint.run(
                  directory, List.of(program("psql"), "-XAc", "table shown order by id"));
            };
    List<String> original = onGateway("computed", directory, loading.apply("computed.sql"));
    assertEquals(original, loading.apply("computed.sql.dump").run(newDatabase("computed")));
    assertEquals(original, onGateway("computed", directory, loading.apply("computed.sql.dump")));
  }

  @ParameterizedTest
  @CsvSource({
    "custom, --jobs=3, true",
    "directory, --jobs=3, false",
    "tar, --single-transaction, true"
  })
  void archivesRestore(
      String format, String option, boolean isReadCommitted, @TempDir Path directory)
      throws Exception {
    copyScripts(directory);
    Endpoint real = newDatabase("archived_" + format);
    load(real, directory, "library.sql");
    List<String> expected = archive(real, directory, format, "postgres.archive");
    Client roundTrip =
        endpoint -> {
          restoreArchive(endpoint, directory, "--if-exists", option, "postgres.archive");
          assertEquals(expected, archive(endpoint, directory, format, "gateway.archive"));
          restoreArchive(endpoint, directory, option, "postgres.archive");
          assertEquals(expected, runPsql(endpoint, directory, "library_checks.sql"));
          restoreArchive(endpoint, directory, option, "gateway.archive");
          return runPsql(endpoint, directory, "library_checks.sql");
        };
    assertEquals(expected, onServer("archived", directory, isReadCommitted, roundTrip));
    Endpoint copy = newDatabase("from_" + format);
    restoreArchive(copy, directory, "--if-exists", option, "gateway.archive");
    assertEquals(expected, runPsql(copy, directory, "library_checks.sql"));
  }

  @Test
  void aPlainDumpWithCleanReplacesTheTables(@TempDir Path directory) throws Exception {
    copyScripts(directory);
    Endpoint real = newDatabase("cleaned");
    load(real, directory, "library.sql");
    real.run(directory, List.of(program("pg_dump"), "--clean", "--if-exists", "-f", "real.sql"));
    List<String> expected = runPsql(real, directory, "library_checks.sql");
    Client replacing =
        endpoint -> {
          load(endpoint, directory, "real.sql");
          endpoint.run(directory, List.of(program("pg_dump"), "--clean", "-f", "gateway.sql"));
          assertEquals(expected, restore(endpoint, directory, "real.sql"));
          return restore(endpoint, directory, "gateway.sql");
        };
    assertEquals(expected, onGateway("cleaned", directory, replacing));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--clean", "--no-owner"})
  void aDumpKeepsThePlacement(String option, @TempDir Path directory) throws Exception {
    Files.writeString(
        directory.resolve("placed.sql"),
        """
        create tablespace eu with (regions = 'belgium');
        create table products(id int primary key) with (replicated);
        create table audit(id int primary key, note text unique) tablespace eu;
        create table users("Home" text, id serial, email text, constraint "Who" primary key("Home", id),
          unique(email) using index tablespace pg_default) with (tablespace_column = 'Home');
        create unique index on users(lower(email)) tablespace pg_default;
        create index on users(id);
        create table orders(home text, id int, product int references products, primary key(home, id),
          foreign key(home, id) references users) with (tablespace_column = 'home');
        insert into users values ('eu', 1, 'ada'), ('pg_default', 2, 'bob');
        insert into orders values ('eu', 1, null);
        """);
    Files.writeString(
        directory.resolve("empty.sql"), "create tablespace eu with (regions = 'belgium');");
    Client dump =
        endpoint ->
            endpoint.run(directory, List.of(program("pg_dump"), option)).stream()
                .filter(line -> !line.contains("restrict "))
                .toList();
    List<String> original =
        onGateway(
            "placed",
            directory,
            endpoint -> {
              load(endpoint, directory, "placed.sql");
              List<String> lines = dump.run(endpoint);
              Files.write(directory.resolve("dump.sql"), lines);
              if (option.equals("--clean")) {
                load(endpoint, directory, "dump.sql");
                assertEquals(lines, dump.run(endpoint));
              }
              return lines;
            });
    assertEquals(2, original.stream().filter(line -> line.contains("tablespace_column")).count());
    if (!option.equals("--clean")) {
      Client restoring =
          endpoint -> {
            load(endpoint, directory, "empty.sql");
            load(endpoint, directory, "dump.sql");
            return dump.run(endpoint);
          };
      assertEquals(original, onGateway("placed", directory, restoring));
    }
  }

  /// This is the transaction of each job of `pg_restore --jobs`.
  @Test
  void aCopySurvivesSchemaChangesOfOtherTables(@TempDir Path directory) throws Exception {
    try (var server = new TestServer(directory);
        var gateway = new TestGateway(server.callers());
        Connection loader = gateway.connect();
        Connection other = gateway.connect()) {
      var copy = loader.unwrap(PGConnection.class).getCopyAPI();
      Local.each(other, "create table t(a int)", "create table u(a int)");
      Local.each(other, "create view v as select 1"); // its name is a part of VALUES
      Local.each(loader, "begin", "truncate table only t");
      copy.copyIn("copy t from stdin", new StringReader("1\n"));
      Local.each(other, "create index on u(a)");
      Local.each(loader, "commit", "table u", "begin", "table u");
      Local.each(other, "alter table t add b int");
      copy.copyIn("copy t from stdin", new StringReader("2\t3\n"));
      Local.each(loader, "commit");
      assertEquals("1 null;2 3", Local.rows(other, "table t order by a"));
    }
  }

  private static List<String> archive(Endpoint endpoint, Path directory, String format, String file)
      throws Exception {
    String jobs = format.equals("directory") ? "--jobs=3" : "--jobs=1";
    endpoint.run(
        directory, List.of(program("pg_dump"), "--format=" + format, jobs, "--file=" + file));
    return runPsql(endpoint, directory, "library_checks.sql");
  }

  private static void restoreArchive(Endpoint endpoint, Path directory, String... arguments)
      throws Exception {
    var command =
        new ArrayList<>(
            List.of(program("pg_restore"), "--clean", "--dbname=" + endpoint.database()));
    command.addAll(List.of(arguments));
    endpoint.run(directory, command);
  }

  @Test
  void aDumpOfCommonDefinitionsRestores(@TempDir Path directory) throws Exception {
    copyScripts(directory);
    Function<String, Client> loading =
        file ->
            endpoint -> {
              load(endpoint, directory, file);
              endpoint.run(directory, List.of(program("pg_dump"), "-f", file + ".dump"));
              return endpoint.run(directory, List.of(program("psql"), "-XAc", "table shown"));
            };
    List<String> original = onGateway("common", directory, loading.apply("common.sql"));
    Client restoring = loading.apply("common.sql.dump");
    assertEquals(original, onGateway("common", directory, restoring));
    assertEquals(original, restoring.run(newDatabase("common")));
  }

  private static List<String> dumpLibrary(Endpoint endpoint, Path directory, String file)
      throws Exception {
    load(endpoint, directory, "library.sql");
    assertEquals(List.of(), endpoint.run(directory, List.of(program("pg_dump"), "-f", file)));
    return runPsql(endpoint, directory, "library_checks.sql");
  }

  private static List<String> restore(Endpoint endpoint, Path directory, String file)
      throws Exception {
    load(endpoint, directory, file);
    return runPsql(endpoint, directory, "library_checks.sql");
  }

  private static void load(Endpoint endpoint, Path directory, String file) throws Exception {
    endpoint.run(directory, List.of(program("psql"), "-Xq", "-v", "ON_ERROR_STOP=1", "-f", file));
  }

  private static List<String> runPsql(Endpoint endpoint, Path directory, String file)
      throws Exception {
    return endpoint.run(directory, List.of(program("psql"), "-XA", "-f", file));
  }

  private static String program(String name) {
    return Postgres.programs().orElseThrow().resolve(name).toString();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "psycopg.py",
        "asyncpg.py",
        "sqlalchemy.py",
        "django.py",
        "pg.js",
        "knex.js",
        "pgx.go"
      })
  @EnabledIfSystemProperty(
      named = "postgres.clients",
      matches = "true",
      disabledReason = "needs -Dpostgres.clients=true and the clients' libraries")
  @Tag("extended")
  void library(String script, @TempDir Path directory) throws Exception {
    compare(
        stem(script), directory, withSchema(endpoint -> runScript(endpoint, directory, script)));
  }

  /// Each of these creates its own tables, uses them, and migrates them.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgresjs.js",
        "kysely.js",
        "sequelize.js",
        "typeorm.js",
        "drizzle.js",
        "alembic.py",
        "rails.rb",
        "hibernate.java",
        "flyway.java",
        "liquibase.java"
      })
  @EnabledIfSystemProperty(
      named = "postgres.clients",
      matches = "true",
      disabledReason = "needs -Dpostgres.clients=true and the clients' libraries")
  @Tag("extended")
  void framework(String script, @TempDir Path directory) throws Exception {
    compare(stem(script), directory, endpoint -> runScript(endpoint, directory, script));
  }

  private static String stem(String script) {
    return script.substring(0, script.indexOf('.'));
  }

  private static List<String> runScript(Endpoint endpoint, Path parent, String script)
      throws Exception {
    assumeTrue(script.matches(System.getProperty("clients.only", "") + ".*"), "not selected");
    Path directory = Files.createTempDirectory(parent, "run");
    copyScripts(directory);
    String file = "use_" + script;
    List<String> command =
        switch (script.substring(script.indexOf('.'))) {
          case ".py" -> List.of("python3", file);
          case ".js" -> List.of("node", file);
          case ".rb" -> List.of("ruby", file);
          case ".go" -> List.of("go", "run", file);
          default ->
              List.of(
                  System.getProperty("java.home") + "/bin/java",
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getenv("CLIENT_JARS") + "/*",
                  file);
        };
    return endpoint.run(directory, command).stream()
        .map(line -> line.replace(":" + endpoint.port() + "/", "/"))
        .toList();
  }

  private static void copyScripts(Path directory) throws Exception {
    try (Stream<Path> files =
        Files.list(Path.of(ClientsTest.class.getResource("schema.sql").toURI()).getParent())) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve(file.getFileName()));
      }
    }
  }

  private static Endpoint newDatabase(String name) throws SQLException {
    Postgres real = postgres.orElseThrow();
    execute(
        real.connect(),
        "create database %s owner %s template template0 lc_ctype 'C.UTF-8'"
            .formatted(name, Endpoint.USER));
    return new Endpoint(real.port(), name, real.password());
  }

  private static List<String> onGateway(String name, Path directory, Client client)
      throws Exception {
    if (!NEED_SERVER.contains(name)) {
      try (var gateway = new TestGateway()) {
        return client.run(named(gateway, name));
      }
    }
    return onServer(name, directory, false, client);
  }

  private static List<String> onServer(
      String name, Path directory, boolean isReadCommitted, Client client) throws Exception {
    try (var server = new TestServer(Files.createTempDirectory(directory, "server"));
        var gateway = new TestGateway(server.callers(), isReadCommitted)) {
      return client.run(named(gateway, name));
    }
  }

  private static Endpoint named(TestGateway gateway, String name) throws SQLException {
    execute(gateway.connect(), "alter database postgres rename to \"" + name + '"');
    return new Endpoint(gateway.port(), name, "");
  }

  private static void compare(String name, Path directory, Client client) throws Exception {
    copyScripts(directory);
    List<String> expected = client.run(newDatabase(name));
    List<String> actual = onGateway(name, directory, client);
    assertFalse(expected.isEmpty());
    List<String> listed =
        resource(name + ".diff").lines().filter(line -> !line.startsWith("#")).toList();
    assertEquals(String.join("\n", listed), String.join("\n", differences(expected, actual)));
    assertEquals(
        listed,
        differences(expected, onServer(name, directory, true, client)),
        "with READ COMMITTED");
  }

  private static Client withSchema(Client client) {
    return endpoint -> {
      execute(endpoint.connect(), resource("schema.sql"));
      return client.run(endpoint);
    };
  }

  /// The lines outside a longest common subsequence.
  private static List<String> differences(List<String> left, List<String> right) {
    var common = new int[left.size() + 1][right.size() + 1];
    for (int l = left.size() - 1; l >= 0; l--) {
      for (int r = right.size() - 1; r >= 0; r--) {
        common[l][r] =
            left.get(l).equals(right.get(r))
                ? common[l + 1][r + 1] + 1
                : Math.max(common[l + 1][r], common[l][r + 1]);
      }
    }
    var lines = new ArrayList<String>();
    for (int l = 0, r = 0; l < left.size() || r < right.size(); ) {
      if (l < left.size() && common[l][r] == common[l + 1][r]) {
        lines.add("-" + left.get(l++));
      } else if (common[l][r] == common[l][r + 1]) {
        lines.add("+" + right.get(r++));
      } else {
        l++;
        r++;
      }
    }
    return lines;
  }

  private static void execute(Connection connection, String statements) throws SQLException {
    try (connection;
        Statement statement = connection.createStatement()) {
      statement.execute(statements);
    }
  }

  /// Returns a resource's text, or an empty string if it does not exist.
  private static String resource(String name) throws IOException {
    try (InputStream in = ClientsTest.class.getResourceAsStream(name)) {
      return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
