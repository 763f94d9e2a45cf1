package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.sql.Connection;
import java.sql.SQLException;
import meridian.sql.engine.session.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `DISABLE TRIGGER ALL` stays with a table that a schema change gives a new number.
class DisabledKeysTest {
  private static final String ADD_KEY = "alter table child add primary key (id)";
  private static final String ORPHAN = "insert into child values (0, 2)";

  private final Local local = new Local(2);
  private final Connection c = local.connect();

  DisabledKeysTest() throws SQLException {}

  @BeforeEach
  void create() throws SQLException {
    each(
        c,
        "create table parent(id int primary key)",
        "create table child(id int, parent int references parent)",
        "insert into parent values (1)",
        "insert into child select x, 1 from generate_series(1, 30) x",
        "alter table child disable trigger all");
  }

  @AfterEach
  void close() throws SQLException {
    c.close();
    local.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {ADD_KEY, "alter table child alter id type text"})
  void aChildMayStillPrecedeItsParent(String change) throws SQLException {
    each(c, change, "begin", ORPHAN, "insert into parent values (2)", "commit");
    assertEquals("0", rows(c, "select id from child where parent = 2"));

    each(c, "alter table child enable trigger all");
    assertEquals("23503", state(c, "insert into child values (-1, 3)"));
  }

  @Test
  void truncatingALargeTableKeepsIt() throws SQLException {
    each(c, "insert into child select x from generate_series(31, 5100) x");
    long before = numberOfChild();
    each(c, "truncate child");

    assertNotEquals(before, numberOfChild());
    assertEquals("0A000", state(c, ORPHAN));
  }

  private long numberOfChild() throws SQLException {
    return c.unwrap(Session.class).catalog().table("child").orElseThrow().number();
  }

  @Test
  void aRewriteWithinABlockKeepsIt() throws SQLException {
    each(c, "begin", ADD_KEY, ORPHAN);
    assertEquals("0A000", state(c, "commit"));
  }

  @Test
  void aRewriteThatFailsLeavesItWithTheOldTableOnly() throws SQLException {
    each(c, "insert into child values (1, 1)");
    assertEquals("23505", state(c, ADD_KEY));
    each(c, "create table next(parent int references parent)");

    assertEquals("0A000", state(c, ORPHAN));
    assertEquals("23503", state(c, "insert into next values (2)"));
  }
}
