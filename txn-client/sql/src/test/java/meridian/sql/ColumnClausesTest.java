package meridian.sql;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// PostgreSQL accepts a column's default and constraints in any order.
class ColumnClausesTest extends Cases {
  @Test
  void aDefaultMayFollowConstraints() throws SQLException {
    run(
        "create table p(id int primary key default 7)",
        "create table t(id uuid primary key default gen_random_uuid(),"
            + " a int unique default 1 + 2 not null check (a > 0),"
            + " b int not null constraint positive check (b > 0) default 4,"
            + " c int references p on delete set default default 7)",
        "alter table t add column d int check (d < 9) default 5",
        "insert into p default values",
        "insert into t default values");
    gives("1", "select count(*) from t where a = 3 and b = 4 and c = 7 and d = 5");
    fails("23505", "", "insert into t default values");
    fails("23502", "", "insert into t(a) values (null)");
    fails("23514", "", "insert into t(a) values (0)");
    fails("23514", "positive", "insert into t(a, b) values (1, 0)");
    fails("23514", "", "insert into t(a, d) values (1, 9)");
  }

  @Test
  void aForeignKeyMayPrecedeTheKeyThatItRefersTo() throws SQLException {
    run(
        "create table queue(name text, fallback text references queue(name), twin int, code int, foreign key (twin) references queue(code), unique (code), primary key (name))",
        "insert into queue values ('a', null, null, 1), ('b', 'a', 1, 2)");
    fails("23503", "", "insert into queue values ('c', 'x', null, 3)");
    fails("23503", "", "insert into queue values ('c', null, 9, 3)");
    fails("23503", "", "delete from queue where name = 'a'");
  }
}
