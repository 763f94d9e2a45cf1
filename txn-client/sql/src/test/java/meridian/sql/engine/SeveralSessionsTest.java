package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import meridian.model.KeyRange;
import meridian.sql.Local;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.txn.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What one session's temporary objects, deferred keys, definers and defaults mean for another.
@Tag("slow")
class SeveralSessionsTest {
  private final Local store = new Local(1);
  private final Client ada = new Client(store.database(), "ada");
  private final Client bob = new Client(store.database(), "bob");

  @AfterEach
  void close() {
    ada.close();
    bob.close();
    store.close();
  }

  private List<Entry> storedKeys() {
    return store.database().withReservedKeys().scan(KeyRange.prefix(SqlKeyLayout.root())).list();
  }

  @Test
  void temporaryObjectsArePrivateAndNeverReachTheStore() {
    ada.each("CREATE TABLE stored (id int)");
    List<Entry> before = storedKeys();
    for (Client client : List.of(ada, bob)) {
      client.each(
          "BEGIN",
          "CREATE TEMP TABLE t (id serial PRIMARY KEY, who text UNIQUE DEFAULT current_user)",
          "INSERT INTO t DEFAULT VALUES");
    }
    for (Client client : List.of(ada, bob)) {
      client.each("SELECT * FROM t FOR UPDATE", "UPDATE t SET id = id + 1", "COMMIT", "ANALYZE t");
    }
    assertEquals("2|ada", ada.rows("SELECT * FROM t"));
    assertEquals("2|bob", bob.rows("SELECT * FROM t"));
    assertEquals(before, storedKeys());
    try (var third = new Client(store.database())) {
      assertEquals("42P01", third.state("SELECT * FROM t"));
    }
  }

  @Test
  void aReplayedTransactionChangesATemporaryTableOnce() {
    ada.each(
        "CREATE TABLE stored (id int PRIMARY KEY, n int)",
        "INSERT INTO stored VALUES (1, 0), (2, 0)",
        "CREATE TEMP TABLE t (n int)");
    ada.each(
        "BEGIN",
        "INSERT INTO t SELECT n FROM stored WHERE id = 1",
        "UPDATE stored SET n = 5 WHERE id = 2");
    bob.each("UPDATE stored SET n = 7 WHERE id = 1");
    ada.each("COMMIT");
    assertEquals("7", ada.rows("SELECT * FROM t"));
  }

  @Test
  void aTemporaryObjectGoesWithWhatAnotherSessionDrops() {
    ada.each(
        "CREATE TYPE mood AS ENUM ('ok')",
        "CREATE TABLE stored (id int)",
        "CREATE TEMP VIEW v AS SELECT * FROM stored",
        "CREATE TEMP TABLE t (m mood)",
        "INSERT INTO t VALUES ('ok')");
    bob.each("DROP TABLE stored", "DROP TYPE mood");
    assertEquals("42P01", ada.state("SELECT * FROM v"));
    assertEquals("0", ada.rows("SELECT count(*) FROM pg_class WHERE relpersistence = 't'"));
    ada.each(
        "CREATE TEMP TABLE a (n int)",
        "CREATE TEMP TABLE b (n int)",
        "CREATE TEMP TABLE c (n int)");
    assertEquals("", ada.rows("TABLE a UNION ALL TABLE b UNION ALL TABLE c"));
  }

  @Test
  void nothingStoredDependsOnASession() {
    ada.each(
        "CREATE TEMP SEQUENCE s",
        "CREATE TYPE pg_temp.mood AS ENUM ('ok')",
        "CREATE TEMP TABLE t (at timestamptz PRIMARY KEY)");
    for (String sql :
        List.of(
            "CREATE TABLE u (n int DEFAULT nextval('s'))",
            "CREATE TABLE u (m mood)",
            "CREATE FUNCTION f(t) RETURNS int LANGUAGE sql AS 'SELECT 1'",
            "ALTER TABLE t SET EXPIRY (at)",
            "GRANT SELECT ON t TO bob",
            "CHECK TABLE t")) {
      assertEquals("0A000", ada.state(sql), sql);
    }
  }

  @Test
  void twoTransactionsCannotCommitTheSameDeferredKey() {
    ada.each("CREATE TABLE t (n int UNIQUE INITIALLY DEFERRED)");
    for (String level : List.of("off", "on")) {
      ada.each("TRUNCATE t");
      for (Client client : List.of(ada, bob)) {
        client.each("SET meridian.read_committed = " + level, "BEGIN", "INSERT INTO t VALUES (1)");
      }
      assertEquals("ok", ada.state("COMMIT"));
      assertEquals("23505", bob.state("COMMIT"), level);
      assertEquals("t|1 rows, all well", ada.rows("CHECK TABLE t"));
    }
  }

  @Test
  void onlyItsDefinerRunsASecurityDefinerFunction() {
    ada.each(
        "CREATE FUNCTION who() RETURNS name SECURITY DEFINER LANGUAGE sql AS 'SELECT current_user'");
    assertEquals("ada", ada.rows("SELECT who()"));
    assertEquals("0A000", bob.state("SELECT who()"));
    ada.each("ALTER FUNCTION who SECURITY INVOKER");
    assertEquals("bob", bob.rows("SELECT who()"));
  }

  @Test
  void aNewSessionTakesTheMostSpecificDefault() {
    ada.each(
        "CREATE DATABASE other",
        "ALTER DATABASE other SET app.x = 'other'",
        "ALTER ROLE ALL SET app.x = 'all'");
    assertEquals("all", ofNewSession("ada", Map.of()));
    ada.each("ALTER DATABASE postgres SET app.x TO 'database'");
    assertEquals("database", ofNewSession("ada", Map.of()));
    ada.each("ALTER ROLE CURRENT_USER SET app.x = 'role'");
    assertEquals("role", ofNewSession("ada", Map.of()));
    ada.each(
        "ALTER USER ada IN DATABASE postgres SET app.x = 'both'",
        "BEGIN",
        "ALTER DATABASE postgres RESET ALL",
        "ROLLBACK");
    assertEquals("both", ofNewSession("ada", Map.of()));
    assertEquals("database", ofNewSession("bob", Map.of()));
    assertEquals("given", ofNewSession("ada", Map.of("app.x", "given")));
    ada.each("ALTER ROLE ada IN DATABASE postgres RESET app.x", "DROP DATABASE other");
    assertEquals(
        "{app.x=all};{app.x=database};{app.x=role}",
        ada.rows("SELECT setconfig FROM pg_db_role_setting ORDER BY 1"));
    assertEquals(
        "22023", ada.state("ALTER DATABASE postgres SET default_transaction_isolation = 'odd'"));
    assertEquals("3D000", ada.state("ALTER DATABASE other SET app.x = 1"));
  }

  private String ofNewSession(String user, Map<String, String> parameters) {
    try (var client = new Client(store.database(), user)) {
      client.session.configure(Map.of(), parameters);
      client.each("SET app.x = 'changed'", "RESET ALL");
      return client.rows("SHOW app.x");
    }
  }

  @Test
  void aTemporaryTableIsRefusedOnceAnotherSessionHasRenamedOneOfItsLabels() {
    ada.each(
        "CREATE TYPE mood AS ENUM ('sad', 'ok')",
        "CREATE TEMP TABLE t (m mood)",
        "INSERT INTO t VALUES ('sad')",
        "ALTER TYPE mood RENAME VALUE 'sad' TO 'blue'");
    bob.each("ALTER TYPE mood ADD VALUE 'glad'");
    assertEquals("blue", ada.rows("SELECT m FROM t"));
    bob.each("ALTER TYPE mood RENAME VALUE 'blue' TO 'low'");
    assertEquals("0A000", ada.state("SELECT m FROM t"));
    ada.each("ALTER TABLE t ADD n int");
    assertEquals("0A000", ada.state("SELECT m FROM t"));
    ada.each("DROP TABLE t", "CREATE TEMP TABLE t AS SELECT 'low'::mood AS m");
    assertEquals("low", ada.rows("SELECT m FROM t"));
  }

  @Test
  void formsWhoseResultsWouldDifferAreRefused() {
    ada.each(
        "CREATE SEQUENCE s",
        "CREATE TABLE t (n int)",
        "CREATE VIEW v AS TABLE t",
        "CREATE TYPE pair AS (a int, b int)",
        "CREATE DOMAIN ordered AS pair",
        "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'");
    for (String sql :
        List.of(
            "CREATE VIEW w AS SELECT * FROM s",
            "CREATE TABLE u (n int CHECK (n > 0) NO INHERIT)",
            "CREATE TABLE u (types oidvector)",
            "CREATE TRIGGER g AFTER INSERT ON v EXECUTE FUNCTION f()",
            "CREATE FUNCTION g() RETURNS int LANGUAGE sql LEAKPROOF AS 'SELECT 1'",
            "CREATE FUNCTION g(OUT int, OUT int) LANGUAGE sql AS 'SELECT (1, 2)'",
            "ALTER TABLE pg_class DROP relname",
            "SELECT json_populate_record(NULL::ordered, '{}')",
            "SELECT * FROM ROWS FROM (json_to_record('{}') AS (a int))",
            "SELECT pg_get_viewdef('v'::regclass, 20)",
            "SET plpgsql.check_asserts = off",
            "COPY (SELECT 1 INTO u) TO STDOUT")) {
      assertEquals("0A000", ada.state(sql), sql);
    }
  }
}
