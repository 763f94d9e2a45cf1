package meridian.gateway.pg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.Local;
import meridian.sql.engine.time.IntervalType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.TextType;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/// Runs each script against the gateway and against PostgreSQL, and compares the answers.
@Tag("slow")
class SameAsPostgresTest {
  private static Optional<Postgres> postgres = Optional.empty();

  private interface Script {
    void run(Connection connection, List<String> log) throws Exception;
  }

  @BeforeAll
  static void start() throws IOException {
    assumeTrue(Postgres.programs().isPresent(), "PostgreSQL is not installed");
    postgres = Optional.of(new Postgres(Postgres.programs().orElseThrow()));
  }

  @AfterAll
  static void stop() throws IOException {
    if (postgres.isPresent()) {
      postgres.get().close();
    }
  }

  private static void compare(Script script) throws Exception {
    String options = KeptSockets.OPTIONS + "&prepareThreshold=2&stringtype=varchar";
    var expected = new ArrayList<String>();
    var actual = new ArrayList<String>();
    try (Connection connection = postgres.orElseThrow().connect(options)) {
      script.run(connection, expected);
    }
    try (var gateway = new TestGateway();
        Connection connection = gateway.connect(options)) {
      script.run(connection, actual);
    }
    assertEquals(expected.size(), actual.size());
    assertEquals(
        "",
        IntStream.range(0, expected.size())
            .filter(i -> !expected.get(i).equals(actual.get(i)))
            .mapToObj(i -> "\nPostgreSQL: " + expected.get(i) + "\ngateway:    " + actual.get(i))
            .collect(Collectors.joining()));
  }

  private static List<String> lines(String resource) throws IOException {
    try (InputStream in = SameAsPostgresTest.class.getResourceAsStream(resource)) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .toList();
    }
  }

  @Test
  void messages() throws Exception {
    compare(
        (_, log) -> {
          var client = new WireClient(KeptSockets.LAST.get());
          for (String request : lines("protocol.txt")) {
            client.request(request);
            List<String> answers = client.answers();
            if (answers.stream().anyMatch(line -> line.startsWith("E"))) {
              answers.removeIf(line -> line.matches("[12]|T .*")); // the gateway plans later
            }
            log.add(request + " -> " + answers);
          }
        });
  }

  @Test
  void storedValuesInTextAndBinary() throws Exception {
    compare(
        (_, log) -> {
          var client = new WireClient(KeptSockets.LAST.get());
          client.ask("set time zone 'America/New_York'");
          for (String line : lines("values.txt")) {
            List<String> parts = List.of(line.split(" \\| "));
            client.ask("drop table if exists v; create table v(a " + parts.getFirst() + ")");
            log.add(client.ask("> P - insert into v values ($1) returning a | D S - | S"));
            for (String value : parts.subList(1, parts.size())) {
              log.add(roundTrip(client, value));
            }
          }
        });
  }

  @Test
  void arraysAndIntervalsInTextAndBinary() throws Exception {
    var samples =
        new TreeMap<>(
            Map.of(
                IntegerType.INT4.array().oid(), List.of("{1, NULL,3}", "{}", "{1,}", "{1}x"),
                TextType.TEXT.array().oid(), List.of("{a b ,\"NULL\",null,\"\",\"\\\"{\\\\\"}"),
                IntervalType.INTERVAL.oid(),
                    List.of("1 day 02:03:04.5", "-14 mons", "36 hours", "-1.5 days", "0 secs")));
    compare(
        (_, log) -> {
          var client = new WireClient(KeptSockets.LAST.get());
          for (var sample : samples.entrySet()) {
            client.send('P', "", "select $1", (short) 1, sample.getKey());
            for (String value : sample.getValue()) {
              log.add(roundTrip(client, value));
            }
          }
        });
  }

  /// Sends a value as text, receives it in binary, and then the other way round.
  private static String roundTrip(WireClient client, String value) throws IOException {
    client.bind("", "", false, List.of(value.getBytes(UTF_8)), true);
    client.request("> E - 0 | S");
    List<String> answers = client.answers();
    Optional<String> row = answers.stream().filter(line -> line.startsWith("D ")).findFirst();
    if (row.isEmpty()) {
      return value + " -> " + answers;
    }
    byte[] binary = row.get().substring(2).getBytes(ISO_8859_1);
    client.bind("", "", true, List.of(binary), false);
    return value + " -> " + HexFormat.of().formatHex(binary) + " -> " + client.ask("> E - 0 | S");
  }

  @Test
  void pgjdbc() throws Exception {
    compare(
        (connection, log) -> {
          Local.each(
              connection,
              "create table item(id serial primary key, name text unique, price numeric(9, 2), made timestamp, tag uuid, data bytea)");
          insertBatch(connection, log);
          connection.setAutoCommit(false);
          try (var query =
              connection.prepareStatement(
                  "select id, name, price * ?, made, tag, ? from item where id = any(?) order by id")) {
            query.setFetchSize(2);
            for (int i = 0;
                i < 5;
                i++) { // the driver changes to a named statement and binary results
              query.setBigDecimal(1, BigDecimal.valueOf(15, i));
              query.setObject(2, i < 3 ? null : i, Types.INTEGER);
              query.setObject(3, new int[] {1, 2, 4, i});
              ResultSet rows = query.executeQuery();
              log.add(rows.getMetaData().getColumnType(6) + " " + Local.rows(rows));
            }
          }
          var savepoint = connection.setSavepoint();
          log.add(Local.state(connection, "update item set name = 'same'"));
          connection.rollback(savepoint);
          var copy = connection.unwrap(PGConnection.class).getCopyAPI();
          var data = new ByteArrayOutputStream();
          copy.copyOut("copy item to stdout binary", data);
          Local.each(connection, "truncate item");
          copy.copyIn("copy item from stdin binary", new ByteArrayInputStream(data.toByteArray()));
          connection.commit();
          log.add(Local.rows(connection, "select * from item order by id"));
          log.add(connection.isValid(10) + " " + connection.getTransactionIsolation());
        });
  }

  private static void insertBatch(Connection connection, List<String> log) throws SQLException {
    try (var insert =
        connection.prepareStatement(
            "insert into item values (default, ?, ?, ?, ?, ?)", new String[] {"id"})) {
      for (int i = 0; i < 6; i++) {
        insert.setString(1, "it's " + i);
        insert.setBigDecimal(2, BigDecimal.valueOf(i * 125L, 2));
        insert.setObject(3, LocalDateTime.of(2024, 1, 1, i, 0));
        insert.setObject(4, new UUID(i, -i));
        insert.setBytes(5, new byte[] {0, (byte) -i});
        insert.addBatch();
      }
      log.add(Arrays.toString(insert.executeBatch()) + Local.rows(insert.getGeneratedKeys()));
    }
  }
}
