package meridian.sql;

import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests forms that PostgreSQL refuses or reads differently, but that release 0.3.0 accepted.
class ReleasedSyntaxTest extends Cases {
  @BeforeEach
  void createTable() throws SQLException {
    run(
        "create table t(id int primary key, s text, d date)",
        "insert into t values (1, 'ab', '2024-03-09')");
  }

  @Test
  void anUpdateMayHaveAnOrderButThenNoLimit() throws SQLException {
    gives("1 changed", "update t set s = 'x' order by id desc");
    fails("0A000", "WHERE id IN", "update t set s = 'y' order by id desc limit 1");
  }

  @Test
  void anInvalidStringFailsOnlyIfARowNeedsIt() throws SQLException {
    gives(
        "1 2024-03-09 1",
        "select coalesce(id, 'none'), coalesce(d, 'never'), case when id > 0 then id else '' end from t");
    gives("1", "select lag(id, 0, 'none') over (order by id) from t");
    gives("TRUE", "select coalesce(id * interval '1 hour', 'none') = interval '1 hour' from t");
    fails("22018", "none", "select coalesce(nullif(id, 1), 'none') from t");
    fails("22007", "ambiguous", "select coalesce(d, '04-03-21') from t");
  }

  @Test
  void datesHaveShortForms() throws SQLException {
    gives(
        "2024-01-02 03:04:05 2024-01-02 03:04:05",
        "select d '2024-01-02', t '03:04:05', ts '2024-01-02 03:04:05'");
    gives("2024-01-02 00:00:00", "select trunc('2024-01-02 03:04:05')");
  }

  @Test
  void userIsAColumnOrElseTheCurrentUser() throws SQLException {
    gives("TRUE", "select user = current_user from t");
    gives("1", "select user from (select id user from t) x");
    fails("42S22", "user", "select \"user\" from t");
  }

  @Test
  void returningIsAnAliasOutsideAChange() throws SQLException {
    gives("1", "select returning.id returning from t returning");
    gives("2", "insert into t(id) select (select 2 returning) from t returning id");
    fails("42001", "expected an expression", "delete from t returning");
  }

  @Test
  void aComparisonOfNumbersPrecedesIn() throws SQLException {
    gives(
        "TRUE FALSE TRUE TRUE",
        "select id = 1 in (true), id = (1) not in (true), id > 1 in (select false), id = 1 between false and true from t");
    gives("TRUE", "select true = id in (1, 2) from t");
  }

  @Test
  void aPatternThatEndsWithItsEscapeGivesNull() throws SQLException {
    gives(
        "null null null TRUE",
        "select lower(s) like 'a\\', s not like 'x_\\', s ilike '%!' escape '!', 'a\\' like 'a\\\\' from t");
  }

  @Test
  void aViewMayHaveAVolatileSubqueryUnlessItIsJoined() throws SQLException {
    run(
        "create view v as select (select count(*) from (select random() r from t) x where r < 2) n from t");
    gives("1", "select n from v");
    fails(
        "0A000",
        "volatile",
        "create view w as select (select max(r) from t join (select random() r) x on true) n");
  }

  @Test
  void withoutAStableKeyReturningHasTheTargetsColumns() throws SQLException {
    run("create table h(x int, y text)", "insert into h(x) values (1), (2)");
    gives("1 ab", "update h set y = s from t where id = x returning *");
    gives("2 ab 2024-03-09", "update t set id = 2 from h where y = s returning *");
    gives("2 null", "delete from h using t where id = x returning *");
    fails("0A000", "primary key", "delete from h using t where id = x returning s");
  }
}
