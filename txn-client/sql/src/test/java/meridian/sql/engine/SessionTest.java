package meridian.sql.engine;

import static meridian.sql.engine.types.IntegerType.INT4;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import meridian.client.OpenTransaction;
import meridian.client.RetriableException;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.Local;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Prepared;
import meridian.sql.engine.session.Quota;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.StoreErrors;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks what a script for PostgreSQL cannot: several sessions, snapshots, cancellation and COPY.
@Tag("slow")
class SessionTest {
  private final Local store = new Local(1_000);
  private final Client first = new Client(store.database());
  private final Client second = new Client(store.database());

  @BeforeEach
  void create() {
    first.each(
        "CREATE TABLE t (id int PRIMARY KEY, v int)", "INSERT INTO t VALUES (1, 10), (2, 20)");
  }

  @AfterEach
  void close() {
    first.close();
    second.close();
    store.close();
  }

  private String run(Prepared statement, Object... parameters) {
    try (Portal portal = first.session.execute(statement, List.of(parameters))) {
      return String.join(";", first.outcome(portal.result()).rows());
    }
  }

  @Test
  void aPreparedStatementFollowsTheSchemaChangesOfAnotherSession() {
    Prepared insert = first.session.prepare("INSERT INTO t VALUES ($1, 5)", List.of());
    Prepared unread = first.session.prepare("SELECT v FROM t WHERE false", List.of());
    assertEquals(List.of(INT4), insert.parameterTypes());
    run(insert, 3);
    second.each("CREATE UNIQUE INDEX ON t (v)");
    assertEquals("23505", assertThrows(SqlError.class, () -> run(insert, 4)).state());
    second.each("ALTER TABLE t DROP COLUMN v");
    assertEquals("42703", assertThrows(SqlError.class, () -> run(unread)).state());
  }

  @Test
  void aSessionSeesNewTablesFunctionsAndViewsWithoutTables() {
    second.each(
        "CREATE FUNCTION f() RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 1; END'",
        "CREATE VIEW w AS SELECT 1 AS a");
    assertEquals("1|1", first.rows("SELECT f(), a FROM w"));
    second.each(
        "CREATE OR REPLACE FUNCTION f() RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 2; END'");
    assertEquals("2", first.rows("SELECT f()"));
    second.each("CREATE OR REPLACE VIEW w AS SELECT 3 AS a");
    assertEquals("3", first.rows("SELECT a FROM w"));
  }

  @Test
  void aTransactionReadsOneSnapshot() {
    // Only a READ ONLY transaction may commit at an earlier point than its end.
    for (var mode : Map.of("READ ONLY", "ok", "READ WRITE", "40001").entrySet()) {
      first.each("UPDATE t SET v = 0", "BEGIN " + mode.getKey(), "SELECT * FROM t WHERE id = 1");
      second.each("UPDATE t SET v = 1");
      assertEquals("0", first.rows("SELECT v FROM t WHERE id = 2"));
      assertEquals(mode.getValue(), first.state("COMMIT"));
      assertEquals("1", first.rows("SELECT v FROM t WHERE id = 2"));
    }
  }

  @Test
  void writeSkewFailsOneCommit() {
    first.each("BEGIN", "SELECT sum(v) FROM t", "INSERT INTO t VALUES (3, 1)");
    second.each("BEGIN", "SELECT sum(v) FROM t", "INSERT INTO t VALUES (4, 1)", "COMMIT");
    assertEquals("40001", first.state("COMMIT"));
    assertEquals(Session.Status.IDLE, first.session.status());
    assertEquals("1;2;4", first.rows("SELECT id FROM t"));
  }

  @Test
  void aViolationThatOutdatedReadsCauseIsAConflict() {
    first.each("BEGIN", "SELECT * FROM t");
    second.each("DELETE FROM t WHERE id = 1");
    assertEquals("40001", first.state("INSERT INTO t VALUES (1, 0)"));
  }

  @Test
  void aPointQueryIsOneRequest() {
    first.each("SELECT v FROM t WHERE id = 1");
    store.resetRequests();
    assertEquals("20", first.rows("SELECT v FROM t WHERE id = 2"));
    assertEquals("1 read, 0 commit", store.requests());
  }

  @Test
  void aLargeQueryStreamsFromOneSnapshot() {
    for (int i = 0; i < 3; i++) {
      first.each(
          "INSERT INTO t SELECT 10 + %d * 40000 + i, 1 FROM generate_series(1, 40000) i"
              .formatted(i));
    }
    try (Portal portal = first.session.execute("SELECT v FROM t")) {
      assertEquals(1, portal.result().rows().next(1).size());
      second.each("DELETE FROM t WHERE id > 120000");
      assertEquals(120_001, first.outcome(portal.result()).rows().size());
    }
    first.each("BEGIN READ ONLY");
    assertEquals("119992", first.rows("SELECT count(*) FROM t"));
    second.each("DELETE FROM t WHERE id = 1");
    assertEquals("10", first.rows("SELECT v FROM t WHERE id = 1"));
    assertEquals("ok", first.state("COMMIT"));
  }

  @Test
  void aQueryOfThePastHasTheRowsAndColumnsOfThatTime() throws InterruptedException {
    Instant then = Instant.ofEpochMilli(store.database().seen().millis() + 1);
    while (store.database().now().millis() <= then.toEpochMilli() + 1) {
      Thread.sleep(1);
    }
    first.each("DELETE FROM t WHERE id = 2", "ALTER TABLE t ADD COLUMN w int");
    String query = "SELECT * FROM t AS OF SYSTEM TIME '" + then + "'";
    assertEquals("1|10;2|20", first.rows(query));
    assertEquals("1|10|∅", first.rows("SELECT * FROM t"));
    assertEquals("25006", first.state("DELETE FROM t AS OF SYSTEM TIME '" + then + "'"));
    first.each("BEGIN");
    assertEquals("25001", first.state(query));
  }

  @Test
  void readLevelsApplyToQueriesButNotToChanges() {
    first.each("SET READS MAX-STALENESS 5s");
    assertEquals("max-staleness 5s", first.rows("SHOW READS"));
    assertEquals("42601", first.state("SET READS SOON"));
    first.each("SET READS SESSION", "UPDATE t SET v = 0");
    assertEquals("0;0", first.rows("SELECT v FROM t"));
  }

  @Test
  void aTimeoutAndACancellationEndAStatementWithoutEffect() throws Exception {
    String endless = "DO $$ BEGIN DELETE FROM t; LOOP END LOOP; END $$";
    first.each("SET statement_timeout = 50");
    assertEquals("57014", first.state(endless));
    first.each("RESET statement_timeout");
    CompletableFuture<String> running = CompletableFuture.supplyAsync(() -> first.state(endless));
    while (!running.isDone()) {
      first.session.cancel();
      Thread.sleep(5);
    }
    assertEquals("57014", running.get());
    first.session.cancel();
    assertEquals("2", first.rows("SELECT count(*) FROM t"));
  }

  @Test
  void copyRoundTripsInEachFormatAndIsAtomic() {
    first.each(
        "CREATE TABLE c (id int GENERATED ALWAYS AS IDENTITY, s varchar(9), a int[], g int GENERATED ALWAYS AS (id + 1) STORED)",
        "INSERT INTO c (s, a) VALUES (E'a\\t\"b,\\n', '{1,NULL}'), ('', NULL), (NULL, '{}')");
    String rows = first.rows("SELECT * FROM c");
    for (String options : List.of("", "(FORMAT csv, HEADER)", "(FORMAT binary)")) {
      first.each("COPY c TO STDOUT " + options, "DELETE FROM c");
      assertEquals("count 3", first.outcome("COPY c FROM STDIN " + options).header());
      assertEquals(rows, first.rows("SELECT * FROM c"));
    }
    for (var data :
        Map.of("3\t1\n1\t1\n", "23505", "3\t1\n4\tx\n", "22P02", "3\t1\n4\n", "22P04").entrySet()) {
      first.copyData = data.getKey().getBytes(StandardCharsets.UTF_8);
      assertEquals(data.getValue(), first.state("COPY t FROM STDIN"));
    }
    first.each("COPY (SELECT id FROM t) TO STDOUT");
    assertEquals("1\n2\n", new String(first.copyData, StandardCharsets.UTF_8));
  }

  @Test
  void copyFreezeNeedsATableThatIsFreshSinceTheLastSavepoint() {
    String copy = "COPY f FROM STDIN (FREEZE)";
    first.copyData = "1\n".getBytes(StandardCharsets.UTF_8);
    first.each("BEGIN", "CREATE TABLE f (n int)", copy, "COMMIT", "COPY f FROM STDIN (FREEZE off)");
    assertEquals("55000", first.state(copy));
    first.each("BEGIN", "TRUNCATE f", copy, "SAVEPOINT s");
    assertEquals("55000", first.state(copy));
    first.each("ROLLBACK TO s", "RELEASE s", copy, "COMMIT");
    first.each("BEGIN", "SAVEPOINT s", "TRUNCATE f", copy, "RELEASE s", copy, "COMMIT");
    first.each("BEGIN", "SAVEPOINT s", "TRUNCATE f", "ROLLBACK TO s");
    assertEquals("55000", first.state(copy));
    first.each("ROLLBACK");
  }

  @Test
  void aStatementThatStartsAgainSendsItsMessagesOnce() {
    second.each("CREATE INDEX ON t (v)");
    first.each("DO $$ BEGIN RAISE NOTICE 'once'; UPDATE t SET v = 0; END $$");
    assertEquals(List.of("once"), first.notices);
  }

  @Test
  void aReplayCommitsOnlyIfEveryAnswerIsTheSame() {
    first.each("BEGIN", "SELECT count(*) FROM t", "INSERT INTO t VALUES (3, 1)");
    second.each("UPDATE t SET v = 11 WHERE id = 1");
    assertEquals("ok", first.state("COMMIT"));
    first.each("BEGIN", "SELECT v FROM t WHERE id = 1", "INSERT INTO t VALUES (4, 1)");
    second.each("UPDATE t SET v = 12 WHERE id = 1");
    assertEquals("40001", first.state("COMMIT"));
    assertEquals("1;2;3", first.rows("SELECT id FROM t"));
  }

  @Test
  void aBlockOfKeyedChangesNeedsNoSnapshotButShowsNoMixedState() {
    String[] changes = {
      "BEGIN", "UPDATE t SET v = v WHERE id = 1", "UPDATE t SET v = v WHERE id = 2", "COMMIT"
    };
    first.each("INSERT INTO t VALUES (3, 0), (4, 0)");
    first.each(changes);
    store.resetRequests();
    first.each(changes);
    assertEquals("2 read, 1 commit", store.requests());

    store.resetRequests();
    first.each("BEGIN", "UPDATE t SET v = v WHERE id = 1");
    assertEquals("0", first.rows("SELECT v FROM t WHERE id = 3"));
    assertEquals("3 read, 0 commit", store.requests()); // A strict read has confirmed both rows.

    second.each("UPDATE t SET v = 1 WHERE id > 2");
    assertEquals("40001", first.state("SELECT v FROM t WHERE id = 4"));
  }

  @Test
  void aConflictWithASchemaChangeNamesNoKey() {
    try (OpenTransaction tx = store.database().withReservedKeys().begin()) {
      var _ = tx.scan(SqlKeyLayout.definitions()).stream().toList();
      tx.put(Key.utf8("k"), Value.EMPTY);
      second.each("CREATE TABLE u ()");
      assertEquals(
          "could not serialize access: another session has changed a definition of this database since the transaction read them",
          StoreErrors.translated(assertThrows(RetriableException.class, tx::commit)).getMessage());
    }
  }

  @Test
  void aSleepTakesTheTimeOfTheSessionsOwner() {
    var slept = new ArrayList<Duration>();
    var options =
        new Session.Options(
            DatabaseId.DEFAULT,
            "",
            "test",
            0,
            InstantSource.fixed(Instant.EPOCH),
            slept::add,
            () -> new Memory(1 << 20),
            Quota.UNLIMITED,
            _ -> {});
    try (var session = new Session(store.database(), options)) {
      session.execute("SELECT pg_sleep(3600)").close();
    }
    assertEquals(List.of(Duration.ofHours(1)), slept);
    first.each("SET statement_timeout = 20");
    assertEquals("57014", first.state("SELECT pg_sleep('infinity')"));
  }

  @Test
  void whatOnlyPostgresCouldDecideIsRefused() {
    for (String sql :
        List.of(
            "SET client_encoding = 'SJIS'",
            "SELECT 'x' ~ repeat('x*y*z*', 1000)",
            "CREATE TABLE own (o oid DEFAULT 'own'::regclass)",
            "CREATE TABLE own (o oid CHECK (o <> CAST('own' AS pg_catalog.regclass)))")) {
      assertEquals("0A000", first.state(sql), sql);
    }
    assertEquals("22023", first.state("SET client_encoding = 'nothing'"));
  }

  @Test
  void aSessionFollowsTheRenamingOfItsDatabase() {
    first.each("ALTER DATABASE meridian RENAME TO shop");
    assertEquals("shop", first.rows("SELECT current_database()"));
  }
}
