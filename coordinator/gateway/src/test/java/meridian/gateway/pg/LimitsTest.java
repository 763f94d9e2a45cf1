package meridian.gateway.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.access.SlowPeer;
import meridian.gateway.access.TestServer;
import meridian.sql.Local;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.postgresql.PGConnection;

@Timeout(120)
@Isolated("measures the heap")
class LimitsTest {
  private static final String ENDLESS =
      "select sum(a.n % 7 * b.n) from generate_series(1, 1000000) a(n), generate_series(1, 1000000) b(n)";
  private static final String ONE = "D 1, C SELECT 1, Z I";
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final int SSL_REQUEST = 80877103;
  private static final int CANCEL_REQUEST = 80877102;

  /// A gateway for two connections, with little memory.
  private static TestGateway small(Duration login, Duration stall) throws IOException {
    return new TestGateway(
        TestGateway.inMemory(),
        Optional.empty(),
        2,
        new MessageBudget(32 << 10),
        new PgLimits(login, stall, new MessageBudget(100_000)));
  }

  private static void awaitConnections(TestGateway gateway, int count) {
    while (gateway.server().connections() != count) {
      assertFalse(Thread.currentThread().isInterrupted());
      LockSupport.parkNanos(1_000_000);
    }
  }

  private static List<String> answersTo(WireClient client, Object... bytes) throws IOException {
    try (client) {
      client.write(bytes);
      return client.answers();
    }
  }

  @Test
  void aFullServerRefusesLoginsButCancelsWithTheRightKey() throws Exception {
    try (var gateway = small(LONG, LONG);
        var busy = WireClient.login(gateway);
        var copying = WireClient.login(gateway);
        var third = WireClient.open(gateway)) {
      assertEquals(List.of("E 53300", "closed"), third.startup());
      copying.ask("create table t(a int)");
      copying.request("copy t from stdin");
      copying.answer();
      answersTo(WireClient.open(gateway), 16, CANCEL_REQUEST, copying.key() ^ 1);
      assertEquals("C COPY 1, Z I", copying.ask("> d 1 | c"));
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        var answer = threads.submit(() -> busy.ask(ENDLESS));
        while (!answer.isDone()) {
          answersTo(WireClient.open(gateway), 16, CANCEL_REQUEST, busy.key());
        }
        assertEquals("E 57014, Z I", answer.get());
      }
      assertEquals(ONE, busy.ask("select 1"));
      assertEquals("closed", busy.ask("> X"));
      WireClient.login(gateway).close();
    }
  }

  @Test
  void aLoginIsLimitedInTime() throws Exception {
    try (var gateway = small(SHORT, LONG)) {
      assertEquals(List.of("closed"), answersTo(WireClient.open(gateway), 100));
    }
  }

  @Test
  void oversizedOrUnknownMessagesEndTheConnection() throws Exception {
    var refused = List.of("E 08P01", "closed");
    try (var gateway = small(LONG, LONG)) {
      assertEquals(refused, answersTo(WireClient.open(gateway), 10_001));
      assertEquals(refused, answersTo(WireClient.login(gateway), (byte) 'Q', (16 << 20) + 1));
      assertEquals(refused, answersTo(WireClient.login(gateway), (byte) 'Q', 3));
      assertEquals(refused, answersTo(WireClient.login(gateway), (byte) '?', 4));
      assertEquals(
          refused, answersTo(WireClient.login(gateway), (byte) 'Q', 16 << 20, new byte[48 << 10]));
      try (var announcing = WireClient.login(gateway);
          var client = WireClient.login(gateway)) {
        announcing.write((byte) 'Q', 16 << 20);
        assertEquals(ONE, client.ask("select 1" + " ".repeat(30_000)));
      }
    }
  }

  @Test
  void aServerWithTlsAcceptsNoPlaintext() throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    try (var gateway =
            new TestGateway(
                TestGateway.inMemory(),
                Optional.of(() -> context),
                2,
                MessageBudget.ofHeap(),
                PgLimits.standard());
        var client = WireClient.open(gateway)) {
      assertEquals(List.of("E 28000", "closed"), client.startup());
      assertEquals(
          List.of("E 08P01", "closed"),
          answersTo(WireClient.open(gateway), 8, SSL_REQUEST, "early"));
    }
  }

  @Test
  void theStartupMessageIsChecked() throws Exception {
    try (var gateway = new TestGateway()) {
      assertEquals(
          "v " + (3 << 16),
          answersTo(
                  WireClient.open(gateway), WireClient.frame((3 << 16) + 2, "user", "postgres", ""))
              .getFirst());
      for (var bad :
          Map.of("-c nonsense=1", "E 42704", "--client-encoding=sjis", "E 0A000", "-x", "E 42601")
              .entrySet()) {
        assertEquals(
            List.of(bad.getValue(), "closed"),
            answersTo(
                WireClient.open(gateway),
                WireClient.frame(3 << 16, "user", "postgres", "options", bad.getKey(), "")));
      }
    }
  }

  @Test
  void valuesOutOfRangeHaveTheStatesOfPostgres() throws Exception {
    try (var gateway = new TestGateway();
        var client = WireClient.login(gateway)) {
      client.ask("create table bounded(n numeric(4, 2), whole numeric(3), v varchar(2), d date)");
      Map<String, String> states =
          Map.of(
              "select 1e9::numeric(10, 2)", "22003",
              "insert into bounded(n) values (100)", "22003",
              "insert into bounded(whole) values (1000)", "22003",
              "insert into bounded(v) values ('x NUMERIC(3)\": ')", "22001",
              "insert into bounded(d) values ('2023-02-29')", "22008",
              "select '2023-13-01 00:00:00+00'::timestamptz", "22008",
              "select '25:00:01'::time", "22008",
              "select '2023-02-20 soon'::timestamp", "22007",
              "select 'soon'::date", "22007");
      for (var state : states.entrySet()) {
        assertEquals("E " + state.getValue() + ", Z I", client.ask(state.getKey()), state.getKey());
      }
    }
  }

  @Test
  void badStatementsLeaveTheSessionUsable() throws Exception {
    try (var gateway = new TestGateway();
        var client = WireClient.login(gateway)) {
      assertEquals("E 54001, Z I", client.ask("select " + "(".repeat(501) + "1" + ")".repeat(501)));
      client.send('Q', (byte) 0xff, "");
      assertEquals(List.of("E 22021", "Z I"), client.answers());
      client.request("> P - select $1::int");
      client.bind("", "", true, List.of(new byte[5]), false);
      assertEquals("1, E 22P03, Z I", client.ask("> E - 0 | S"));
      assertEquals("C SET, E 57014, Z I", client.ask("set statement_timeout = 50; " + ENDLESS));
      // In a random text, this pattern needs more states than an automaton can cache.
      String bits = new BigInteger(50_000, new Random(1)).toString(2);
      String constant = "repeat('" + bits + "', 100)";
      // The planner evaluates the first of these.
      for (String text : List.of(constant, constant + " || relname")) {
        String query = "select 1 from pg_class where " + text + " ~ '1[01]{250}#'";
        assertEquals("C SET, E 57014, Z I", client.ask("set statement_timeout = 300; " + query));
      }
      assertEquals("E 0A000, Z I", client.ask("copy t from 'rows.csv'"));
      assertEquals("E 42601, Z I", client.ask("set meridian.reads = sometimes"));
      assertEquals(
          "C SET, D max-staleness 5s, C SHOW, C RESET, Z I",
          client.ask("set meridian.reads = 'max-staleness 5s'; show meridian.reads; reset all"));
      assertEquals(ONE, client.ask("select 1"));
    }
  }

  @Test
  void statementsAndPortalsAreLimitedInNumberAndSize() throws Exception {
    try (var gateway = small(LONG, LONG);
        var client = WireClient.login(gateway)) {
      for (int i = 0; i < PgLimits.NAMES_MAX; i++) {
        client.request("> P s%d select 1 | B p%d s0".formatted(i, i));
      }
      assertEquals(
          "1, 2, ".repeat(PgLimits.NAMES_MAX) + "E 54000, Z I", client.ask("> B more s0 | S"));
      assertEquals("E 54000, Z I", client.ask("> P more select 1 | S"));
      String cursor = " cursor with hold for select n from generate_series(1, 1200) s(n)";
      assertEquals("C DECLARE CURSOR, Z I", client.ask("declare a" + cursor));
      assertEquals("E 53200, Z I", client.ask("declare b" + cursor));
      client.ask("discard all");
      assertEquals(
          "C PREPARE, C DECLARE CURSOR, Z I",
          client.ask("prepare more as select 1; declare b" + cursor));
    }
  }

  @Test
  @Tag("slow")
  void savepointsAreLimitedInNumber() throws Exception {
    try (var gateway = new TestGateway();
        var client = WireClient.login(gateway)) {
      assertEquals(
          "C BEGIN, " + "C SAVEPOINT, ".repeat(10_000) + "E 54000, Z E",
          client.ask("begin;" + "savepoint s;".repeat(10_001)));
    }
  }

  @Test
  void aClientThatStallsInCopyIsDisconnected() throws Exception {
    try (var gateway = small(LONG, SHORT.multipliedBy(3));
        var client = WireClient.login(gateway)) {
      client.ask("create table t(a int)");
      assertTrue(client.ask("copy t from stdin").endsWith("closed"));
    }
  }

  @Test
  void aClientThatStallsIsDisconnected() throws Exception {
    try (var gateway = small(LONG, SHORT.multipliedBy(3));
        var deaf = WireClient.login(gateway);
        var mute = WireClient.login(gateway)) {
      deaf.request("select repeat('x', 100000) from generate_series(1, 1000) s(n)");
      mute.write((byte) 'Q', 100);
      awaitConnections(gateway, 0);
      assertEquals(List.of("closed"), mute.answers());
    }
  }

  /// Each transfer takes several times the limit. The result exceeds the kernel's largest buffer.
  @Test
  @Tag("slow")
  void aSlowClientIsNotTakenForAStalledOne() throws Exception {
    Duration stall = Duration.ofSeconds(2);
    try (var gateway =
            new TestGateway(
                TestGateway.inMemory(),
                Optional.empty(),
                2,
                MessageBudget.ofHeap(),
                new PgLimits(LONG, stall, MessageBudget.ofHeap()));
        var socket = SlowPeer.connect(gateway.port());
        var client = new WireClient(socket)) {
      client.startup();
      byte[] query =
          ("select repeat('x', 900000) from generate_series(1, 8)" + " ".repeat(1 << 20) + '\0')
              .getBytes(StandardCharsets.UTF_8);
      client.write((byte) 'Q', query.length + 4);
      SlowPeer.write(socket, query);
      SlowPeer.read(socket, 3 << 19);
      socket.getInputStream().skipNBytes(8 * 900_000 - (3 << 19));
      assertEquals(1, gateway.server().connections());
    }
  }

  @Test
  void drainingWaitsForTransactions() throws Exception {
    try (var gateway = new TestGateway();
        var idle = WireClient.login(gateway);
        var busy = WireClient.login(gateway);
        var slow = WireClient.login(gateway)) {
      busy.ask("begin; create table t(a int)");
      slow.ask("begin; set idle_in_transaction_session_timeout = 1");
      gateway.server().drain(Duration.ZERO);
      assertEquals(List.of("E 57P01", "closed"), idle.answers());
      assertEquals(List.of("E 25P03", "closed"), slow.answers());
      assertEquals("C COMMIT, Z I", busy.ask("commit"));
      awaitConnections(gateway, 0);
    }
  }

  @Test
  @Tag("slow")
  void aCopyBeyondOneCommitIsAtomic(@TempDir Path folder) throws Exception {
    String rows = ("x".repeat(100_000) + "\n").repeat(110);
    try (var server = new TestServer(folder);
        var gateway = new TestGateway(server.callers());
        var connection = gateway.connect()) {
      var copy = connection.unwrap(PGConnection.class).getCopyAPI();
      Local.each(connection, "create table t(a text not null)");
      var bad =
          assertThrows(
              SQLException.class,
              () -> copy.copyIn("copy t from stdin", new StringReader(rows + "\\N\n")));
      assertTrue(bad.toString().contains("COPY t, row 111"), bad.toString());
      assertEquals("0", Local.rows(connection, "select count(*) from t"));
      assertEquals(110, copy.copyIn("copy t from stdin", new StringReader(rows)));
      assertEquals("11000000", Local.rows(connection, "select sum(length(a)) from t"));
    }
  }

  @Test
  @Tag("slow")
  void anIdleConnectionTakesLessThanOneMebibyte() throws Exception {
    var clients = new ArrayList<WireClient>();
    try (var gateway = new TestGateway();
        var first = WireClient.login(gateway)) {
      first.ask(
          "create table t(id int primary key, s text); insert into t values (1, 'a'); select * from t");
      long before = liveBytes();
      while (clients.size() < 8) {
        clients.add(WireClient.login(gateway));
        for (String large :
            List.of(
                "select repeat(s, 1000) || n from t, generate_series(1, 1500) g(n) order by 1",
                "> P - select id from t where s <> $1 | B - - "
                    + "x".repeat(1 << 20)
                    + " | E - 0 | S",
                "select id from t where s <> '" + "x".repeat(1 << 20) + "'")) {
          assertTrue(clients.getLast().ask(large).contains("C SELECT"));
        }
        for (int i = 0; i < 50; i++) {
          assertEquals(ONE, clients.getLast().ask("select id from t where id > -" + i));
        }
      }
      long each = (liveBytes() - before) / clients.size();
      assertTrue(each < 1 << 20, each + " bytes");
      for (WireClient client : clients) {
        client.close();
      }
    }
  }

  @Test
  @Tag("slow")
  void aResultBeyondTheReadLimitIsStreamed() throws Exception {
    try (var gateway =
            new TestGateway(new CallerConnectionPool((_, _) -> new Local(1).database()));
        var client = WireClient.login(gateway)) {
      client.ask("create table t(s text)");
      for (int i = 0; i < 7; i++) {
        client.ask("insert into t select repeat('x', 1000000) from generate_series(1, 10) g(n)");
      }
      assertEquals(
          "1, 2, D x, s, Z I", client.ask("> P - select left(s, 1) from t | B - - | E - 1 | S"));
      assertEquals("D x, ".repeat(70) + "C SELECT 70, Z I", client.ask("select left(s, 1) from t"));
      assertEquals("C BEGIN, E 54000, Z E", client.ask("begin; select left(s, 1) from t"));

      // An export reads one snapshot, of any size.
      client.ask("rollback; begin read only; lock t in access share mode");
      try (var writer = WireClient.login(gateway)) {
        assertEquals("C INSERT 0 1, Z I", writer.ask("insert into t values ('later')"));
      }
      assertTrue(
          client.ask("copy (select left(s, 1) from t) to stdout").endsWith("C COPY 70, Z T"));
      assertEquals("D 70, C SELECT 1, C COMMIT, Z I", client.ask("select count(s) from t; commit"));
      assertEquals("D 71, C SELECT 1, Z I", client.ask("select count(s) from t"));
    }
  }

  private static long liveBytes() {
    System.gc();
    // The current usage would include each thread's new allocation buffer, of several megabytes.
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }

  @Test
  void harmlessStartupParametersAreAccepted() throws Exception {
    try (var plain = new TestGateway();
        var connection =
            plain.connect(
                "&assumeMinServerVersion=15&replication=false&options=-c%20extra_float_digits=0%20-c%20datestyle=ISO,DMY")) {
      assertEquals("200", Local.rows(connection, "show max_connections"));
      assertEquals(
          "0A000",
          assertThrows(
                  SQLException.class,
                  () -> plain.connect("&assumeMinServerVersion=15&replication=database"))
              .getSQLState());
    }
  }
}
