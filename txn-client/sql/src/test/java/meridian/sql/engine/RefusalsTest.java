package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import meridian.sql.Local;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Where the engine cannot give PostgreSQL's answer, it gives no other.
class RefusalsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "BEGIN; DECLARE c CURSOR FOR SELECT * FROM t ORDER BY id FOR UPDATE; UPDATE t SET id = id WHERE id = 2; FETCH c; FETCH c",
        "BEGIN; DECLARE c CURSOR FOR SELECT * FROM t ORDER BY id OFFSET 1 FOR SHARE; DELETE FROM t WHERE id = 2; FETCH c",
        "CREATE TEMP TABLE own AS TABLE t; BEGIN; DECLARE c CURSOR FOR SELECT * FROM own FOR UPDATE; DELETE FROM own; FETCH c",
        "BEGIN; DECLARE c CURSOR WITH HOLD FOR SELECT id / 0 FROM t",
        "INSERT INTO child VALUES (1); ALTER TABLE t DISABLE TRIGGER ALL; DELETE FROM t",
        "BEGIN; DECLARE c CURSOR FOR TABLE t; FETCH 2 FROM c; FETCH PRIOR FROM c",
        "SELECT c < p FROM t",
        "SELECT c FROM t UNION SELECT p FROM t",
        "SELECT COLLATION FOR (c) FROM t",
        "CREATE INDEX ON t USING gin ((ARRAY[id]) DESC)",
        "CREATE INDEX ON t USING hash (id ASC)",
        "CREATE INDEX ON t USING gin ((ARRAY[id])) INCLUDE (c)",
        "ALTER TABLE child SET UNLOGGED, SET LOGGED",
        "CREATE TABLE a (n int) PARTITION BY LIST (n); CREATE INDEX ON a (n); CREATE TABLE b (n int) PARTITION BY LIST (n); CREATE TABLE c PARTITION OF b DEFAULT; CREATE INDEX ON ONLY b (n); ALTER TABLE a ATTACH PARTITION b DEFAULT",
        "CREATE TABLE whole (a int) PARTITION BY LIST (a); CREATE TABLE part PARTITION OF whole DEFAULT; CREATE FUNCTION f(whole) RETURNS int LANGUAGE sql AS 'SELECT 1'; SELECT f(part) FROM part"
      })
  void refusesTheLastStatementOf(String script) {
    List<String> statements = List.of(script.split("; "));
    try (var store = new Local(3);
        var client = new Client(store.database())) {
      client.each(
          "CREATE TABLE t (id int PRIMARY KEY, c text COLLATE \"C\", p text COLLATE \"POSIX\")",
          "CREATE TABLE child (id int REFERENCES t ON DELETE CASCADE)",
          "INSERT INTO t VALUES (1, 'a', 'b'), (2, 'c', 'd')");
      statements.subList(0, statements.size() - 1).forEach(client::each);
      assertEquals("0A000", client.state(statements.getLast()));
    }
  }
}
