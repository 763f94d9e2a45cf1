package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// Lists of constant rows whose types are not exactly those of the columns.
class ConstantRowsTest extends Cases {
  @Test
  void eachFieldKeepsItsOwnType() throws SQLException {
    run(
        "create table t(k bigint, s text, n numeric(6, 2), primary key(k, s))",
        "insert into t values (1, '007', 1), (1, '7', 2), (2, 'b', 2.5)");
    String select = "select s from t where %s order by s";
    gives("007;b", select.formatted("(k, s) in ((1, '007'), (2, 'b'))"));
    gives("007;b", select.formatted("(k, s) in ((?, ?), (?, ?))"), 1, "007", 2, "b");
    gives("7", select.formatted("(k, s) not in (row(1, '007'), row(2, 'b'))"));
    gives("007;b", select.formatted("(k, s) = (1, '007') or ((k, s) = (2, 'b'))"));
    gives("b", select.formatted("(k, n) in ((1, 1.2), (2, 2.5))"));
    String plan = Local.rows(c, "explain select n from t where (k, s) in ((1, '7'), (2, 'b'))");
    assertTrue(plan.contains("using t_pkey"), plan);
    run(
        "create view v as select s from t where (k, n) in ((1, 1.2), (2, 2.5))",
        "alter table t add check ((k, s) not in ((3, 'c'), (4, 'd')))");
    try (var other = local.connect()) {
      assertEquals("b", Local.rows(other, "select * from v"));
    }
    fails("23514", "", "insert into t values (3, 'c', 0)");
    gives("1 changed", "delete from t where (k, n) in ((1, 1.2), (1, 2))");
  }

  @Test
  void everySpellingOfAConstantRowKeepsItsTypes() throws SQLException {
    run(
        "create table t(k bigint, n numeric(6, 2), primary key(k, n))",
        "insert into t values (1, 1.5), (1, 2), (2, 2.5), (2, 3)");
    for (String condition :
        new String[] {
          "(1, 1.5) = (k, n) or (2, 2.5) = (k, n)",
          "row(1, 1.5) = row(k + 0, n) or row(2, 2.5) = row(k + 0, n)",
          "(k, n) = (1::int, 1.5::numeric(2, 1)) or (k, n) = (2::int, 2.5::numeric(2, 1))",
          "(k, n) = (abs(1), abs(1.5)) or (k, n) = (abs(2), abs(2.5))",
          "(k, n) = ((1, 1.5)) or (k, n) = ((2, 2.5))",
          "(k, n) in (((1, 1.5)), ((2, 2.5)))",
          "not ((k, n) <> (1, 1.5)) or not ((k, n) <> (2, 2.5))",
          "not ((k, n) != (1, 1.5) and (k, n) != (2, 2.5))"
        }) {
      gives("1.50;2.50", "select n from t where " + condition + " order by n");
    }
    String plan = Local.rows(c, "explain select n from t where (1::int, 1.5) = (k, n)");
    assertTrue(plan.contains("using t_pkey"), plan);
  }
}
