package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import meridian.client.fake.FakeStore;
import meridian.jdbc.MeridianDriver;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.session.Session;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the outcome of statements when a reply is lost or stale at a critical point.
class FaultsTest {

  private final FakeStore store = new FakeStore(1, "sql");
  private final Local here = new Local(store);
  private final Local there = new Local(store);

  @AfterEach
  void close() {
    here.close();
    there.close();
  }

  @Test
  void theCommitOfAnIdleClientValidatesWhatItHasOnlyRead() throws SQLException {
    try (Connection a = here.connect();
        Connection b = there.connect()) {
      each(
          a,
          "create table t(id int primary key, n int)",
          "insert into t values (1, 1)",
          "update t set n = 2");
      there.transport().lag(1);
      each(b, "begin");
      assertEquals("2", rows(b, "select n from t"), "a lagging replica must not hide a commit");
      each(a, "update t set n = 3");
      assertEquals("40001", state(b, "commit"));
    }
  }

  @Test
  void aTransactionThatIsReadOnlyMeetsNoConflictAndWritesNothing() throws SQLException {
    try (Connection a = here.connect();
        Connection b = there.connect()) {
      each(a, "create table t(id int primary key)");
      there.awaitAge(here, 0);
      each(b, "start transaction read only, isolation level serializable", "select * from t");
      each(a, "insert into t values (1)");
      each(b, "savepoint s");
      for (String change :
          List.of(
              "insert into t values (2)",
              "drop table t",
              "explain analyze insert into t values (2)")) {
        assertEquals("25006", state(b, change), change);
        each(b, "rollback to s");
      }

      each(b, "commit", "begin", "insert into t values (2)", "commit");
    }
  }

  /// The session reads the current schema version and parent definition, but a stale child
  /// definition. If it cached them, a delete from the parent would miss the foreign key, and no
  /// version check would detect that.
  @Test
  void definitionsOfDifferentMomentsAreNotKept() throws SQLException {
    try (Connection a = here.connect();
        Connection b = there.connect()) {
      each(
          a,
          "create table parent(id int primary key)",
          "create table child(parent int)",
          "insert into parent values (1)",
          "insert into child values (1)");
      each(b, "select * from parent");
      Key child = Key.wrap(new TupleWriter().raw(SqlKeyLayout.table(0)).integer(2).toBytes());
      Value without = here.database().get(child).orElseThrow();
      each(a, "alter table child add foreign key(parent) references parent");
      Value withKey = here.database().get(child).orElseThrow();
      here.database().withReservedKeys().put(child, without);
      each(b, "begin", "select * from parent", "rollback");
      here.database().withReservedKeys().put(child, withKey);
      assertEquals("23503", state(b, "delete from parent"));
    }
  }

  /// Another session's table could get the same number and version stamp, and would then receive
  /// rows meant for this table.
  @Test
  void aDefinitionWhoseOutcomeIsUnknownSaysSoAndIsForgotten() throws SQLException {
    try (Connection a =
        MeridianDriver.connect(here.database().withTimeout(Duration.ofSeconds(1)))) {
      each(a, "begin", "create table mine(id int primary key)");
      here.transport().lose(0, request -> true, reply -> false);
      assertEquals("08007", state(a, "commit"));
      assertTrue(a.unwrap(Session.class).knownCatalog().definitions().isEmpty());
    }
  }

  @Test
  void aLostAnswerAboutNumbersIsNotTheOutcomeOfTheStatement() throws SQLException {
    try (Connection a = there.connect()) {
      each(a, "create table t(id serial primary key, n int)");
    }
    try (Connection a =
        MeridianDriver.connect(here.database().withTimeout(Duration.ofSeconds(1)))) {
      here.transport().lose(0, request -> false, reply -> reply instanceof ClientMessage.Ended);
      assertEquals("40001", state(a, "insert into t(n) values (1)"));
    }
  }
}
