package meridian.gateway.pg;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import meridian.gateway.access.CallerConnectionPool;
import meridian.sql.Local;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// A gateway and JDBC have PostgreSQL's conventions without any option.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConventionsTest {
  private final Local store = new Local(1_000);

  @AutoClose
  private final TestGateway gateway =
      new TestGateway(new CallerConnectionPool((_, _) -> store.database()));

  @AutoClose private final Connection client = gateway.connect();

  ConventionsTest() throws IOException, SQLException {}

  private void assertRefused(String state, String remedy, String sql) {
    var refusal = assertThrows(SQLException.class, () -> each(client, sql));
    assertEquals(state, refusal.getSQLState(), refusal.getMessage());
    assertTrue(refusal.getMessage().contains(remedy), refusal.getMessage());
  }

  @Test
  void aDefinitionComputesWhatAQueryDoes() throws SQLException {
    try (Statement statement = client.createStatement()) {
      statement.execute(
          """
          create table computed(x float8, t timestamp, j jsonb check (j <> '{"a":1,"b":2}'),
            r int generated always as (round(x)) stored,
            ms int generated always as (extract(millisecond from t)) stored);
          create view rounded as select round(x)::int as r from computed;
          insert into computed(x, t) values (2.5, '2026-01-01 00:00:07.250')
          """);
      assertNull(statement.getWarnings());
    }
    assertEquals("2 7250 2", rows(client, "select c.r, ms, v.r from computed c, rounded v"));
    assertRefused("23514", "check", "insert into computed(j) values ('{\"b\":2,\"a\":1}')");
  }

  @Test
  void aDefinitionHasTheSameResultsThroughJdbc() throws SQLException {
    try (Connection jdbc = store.connect()) {
      each(jdbc, "create table kept(x float8, r float8 generated always as (round(x)) stored)");
    }
    each(client, "alter table kept add added float8 generated always as (round(x)) stored");
    assertEquals("2 2", rows(client, "insert into kept values (2.5) returning r::int, added::int"));
  }

  @Test
  void nothingIsDroppedUnderAnotherNameOrKind() throws SQLException {
    each(
        client, "create table \"Audit\"(\"Id\" int, n int)", "create view audits as select 1 as n");
    assertRefused("42P01", "Did you mean \"Audit\"?", "delete from audit");
    assertRefused("42P01", "Did you mean \"Audit\"?", "drop table audit");
    assertRefused("42703", "does not exist", "alter table \"Audit\" drop column id");
    assertRefused("42809", "is not a table", "drop table audits");
    assertEquals("0", rows(client, "select count(\"Id\") from \"Audit\", audits"));
  }

  @Test
  void theRemovedSettingNamesItsUpgradeStep() {
    assertRefused("42704", "so remove it", "set meridian.conventions = postgres");
    var refusal =
        assertThrows(
            SQLException.class,
            () -> gateway.connect("&options=-c%20meridian.conventions=meridian"));
    assertTrue(refusal.getMessage().contains("so remove it"), refusal.getMessage());
  }
}
