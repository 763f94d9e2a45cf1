package meridian.gateway.pg;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.StringReader;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.gateway.access.CallerConnectionPool;
import meridian.sql.Local;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/// COPY of more rows than a batch has.
@Tag("slow")
class LargeCopyTest {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final Local store = new Local(1_000);
  private final AtomicLong sessionThread = new AtomicLong();
  private final TestGateway gateway =
      new TestGateway(
          new CallerConnectionPool(
              (_, _) -> {
                sessionThread.set(Thread.currentThread().threadId());
                return store.database();
              }));
  private final Connection client = gateway.connect();

  LargeCopyTest() throws IOException, SQLException {}

  @AfterEach
  void close() throws SQLException {
    client.close();
    gateway.close();
  }

  @Test
  void aLotOfRowsCostsOneReadAndARowAllocatesLittle() throws Exception {
    each(
        client,
        "create table account(id int primary key, branch int, balance int, filler char(84))");
    copy("account", 1, 5_000, id -> id + "\t1\t0\t");
    store.resetRequests();
    long before = THREADS.getThreadAllocatedBytes(sessionThread.get());
    copy("account", 5_001, 25_000, id -> id + "\t1\t0\t");
    long bytes = (THREADS.getThreadAllocatedBytes(sessionThread.get()) - before) / 20_000;
    assertEquals("4 read, 1 commit", store.requests()); // the first read checks the schema
    assertTrue(bytes < 4_400, bytes + " bytes");
  }

  @Test
  void batchesDoNotChangeWhatTriggersDefaultsAndTypesDo() throws Exception {
    int count = 1_200;
    each(
        client,
        "create type mood as enum ('sad', 'ok')",
        """
        create table t(id int primary key, m mood, j jsonb, a int[], at timestamptz, d numeric,
          number serial, previous int)""",
        """
        create function early() returns trigger language plpgsql as $$ begin
          if new.id % 100 = 0 then return null; end if;
          new.previous := (select id from t where id = new.id - 1);
          return new;
        end $$""",
        "create trigger early before insert on t for each row execute function early()",
        "set time zone 'UTC'");
    long copied =
        copy(
            "t(id, m, j, a, at, d)",
            1,
            count,
            id ->
                id % 2 == 1
                    ? id + "\t\\N".repeat(5)
                    : id + "\tok\t{\"a\":1}\t{1,2}\t2020-01-01 00:00+01\t1." + id);
    assertEquals(count - count / 100, copied);
    assertEquals(
        "7 null null null null null 7 6;"
            + "998 ok {\"a\": 1} {1,2} 2019-12-31 23:00:00+00 1.998 998 997",
        rows(client, "select id, m, j, a, at, d, number, previous from t where id in (7, 998)"));
  }

  @Test
  void aViolatedConstraintNamesItsRow() throws SQLException {
    int count = 6_200;
    each(
        client,
        "create table parent(id int primary key)",
        "insert into parent values (1)",
        "create table t(id int primary key, n int not null check (n > 0), p int references parent)",
        "insert into t values (0, 1, 1)");
    for (String bad : List.of("0\t1\t1", "17\t1\t1", "5601\t\\N\t1", "5601\t0\t1", "5601\t1\t2")) {
      SQLException failure =
          assertThrows(
              SQLException.class,
              () -> copy("t", 1, count, id -> id == 5_601 ? bad : id + "\t1\t1"));
      assertTrue(failure.getSQLState().startsWith("23"), failure.getMessage());
      assertTrue(failure.getMessage().endsWith("COPY t, row 5601"), failure.getMessage());
    }
    assertEquals("1", rows(client, "select count(*) from t"));
  }

  @Test
  void aStableDefaultSeesNoRowOfItsCopy() throws Exception {
    each(
        client,
        "create table t(id int primary key, seen bigint)",
        "insert into t values (0, 0)",
        "create function present() returns bigint stable language sql as 'select count(*) from t where id < 9'",
        "alter table t alter seen set default present()");
    copy("t(id)", 1, 5_003, id -> "" + id);
    assertEquals("1", rows(client, "select distinct seen from t where id > 0"));
    each(client, "insert into t(id) values (-1)");
    assertEquals("9", rows(client, "select seen from t where id = -1"));
  }

  private long copy(String target, int first, int last, IntFunction<String> row)
      throws SQLException, IOException {
    String data =
        IntStream.rangeClosed(first, last).mapToObj(row).collect(Collectors.joining("\n"));
    return client
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyIn("copy " + target + " from stdin", new StringReader(data));
  }
}
