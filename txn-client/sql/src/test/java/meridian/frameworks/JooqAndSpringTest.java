package meridian.frameworks;

import static org.jooq.impl.DSL.excluded;
import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.name;
import static org.jooq.impl.DSL.table;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.List;
import meridian.jdbc.MeridianDriver;
import meridian.sql.Local;
import meridian.txn.ClientMessage;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.JSONB;
import org.jooq.SQLDialect;
import org.jooq.Table;
import org.jooq.impl.DSL;
import org.jooq.impl.SQLDataType;
import org.junit.jupiter.api.Test;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

class JooqAndSpringTest extends Served {
  @Test
  void jooqNeedsOnlyTheUrl() {
    assertEquals(SQLDialect.POSTGRES, DSL.using(c).dialect());
    try (var sql = DSL.using(url)) {
      upsertsAndReturns(sql);
    }
  }

  private static void upsertsAndReturns(DSLContext sql) {
    Table<?> t = table(name("t"));
    Field<Integer> id = field(name("t", "id"), SQLDataType.INTEGER);
    Field<LocalDateTime> at = field(name("t", "at"), SQLDataType.LOCALDATETIME);
    Field<JSONB> doc = field(name("t", "doc"), SQLDataType.JSONB);
    sql.createTable(t).columns(id, at, doc).primaryKey(id).execute();
    var noon = LocalDateTime.of(2024, 1, 1, 12, 0);
    for (int key : new int[] {1, 777, 777}) {
      sql.insertInto(t, id, at, doc)
          .values(key, noon, JSONB.valueOf("{\"a\": 1}"))
          .onConflict(id)
          .doUpdate()
          .set(doc, excluded(doc))
          .execute();
    }
    assertEquals(
        778,
        sql.deleteFrom(t).where(id.eq(777)).returningResult(id.plus(1)).fetchSingle().value1());
    assertEquals(
        List.of(1, noon, "1"),
        sql.select(id, at, DSL.jsonbGetAttributeAsText(doc, "a"))
            .from(t)
            .orderBy(id)
            .limit(5)
            .fetchSingle()
            .intoList());
  }

  @Test
  void springKnowsDuplicatesAndConflicts() throws SQLException {
    var source = new DriverManagerDataSource(url);
    var jdbc = new JdbcTemplate(source);
    jdbc.execute("create table t(id int primary key, n int); insert into t values (1, 0)");
    assertThrows(DuplicateKeyException.class, () -> jdbc.update("insert into t values (?, 0)", 1));
    var elsewhere = new JdbcTemplate(new SingleConnectionDataSource(c, true));
    assertThrows(
        ConcurrencyFailureException.class,
        () ->
            new TransactionTemplate(new JdbcTransactionManager(source))
                .executeWithoutResult(
                    status -> {
                      Integer read = jdbc.queryForObject("select n from t", Integer.class);
                      jdbc.update("update t set n = ? + 1", read);
                      elsewhere.update("update t set n = n + 10");
                    }));
    assertEquals("10", Local.rows(c, "select n from t"));
  }

  @Test
  void springDoesNotTakeAnUnknownOutcomeForTransient() throws SQLException {
    try (var local = new Local(50);
        Connection setup = local.connect();
        Connection lossy =
            MeridianDriver.connect(local.database().withTimeout(Duration.ofSeconds(1)))) {
      Local.each(setup, "create table t(id int primary key)");
      Local.each(lossy, "begin", "insert into t values (1)");
      local.transport().lose(0, request -> false, reply -> reply instanceof ClientMessage.Ended);
      var jdbc = new JdbcTemplate(new SingleConnectionDataSource(lossy, true));
      var error = assertThrows(DataAccessException.class, () -> jdbc.execute("commit"));
      assertEquals("08007", assertInstanceOf(SQLException.class, error.getCause()).getSQLState());
      assertFalse(error instanceof TransientDataAccessException, error.toString());
    }
  }
}
