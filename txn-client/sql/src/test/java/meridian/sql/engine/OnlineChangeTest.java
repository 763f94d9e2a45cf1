package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import meridian.sql.Local;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.TableDefinition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Schema changes that take several steps, or that other sessions must notice.
@Tag("slow")
class OnlineChangeTest {
  private static final String FILL =
      "insert into t select i, i, i % 3 from generate_series(1, 5200) i";

  private static Catalog stored(Local store) {
    return store.database().transact(Catalog::read);
  }

  private static TableDefinition table(Local store) {
    return stored(store).table("t").orElseThrow();
  }

  @Test
  void constraintsAndIndexesAreAddedInStagesAndThenHold() throws SQLException {
    try (var store = new Local(1_000);
        var session = new Client(store.database())) {
      session.each(
          "create table p(id int primary key)",
          "insert into p values (0), (1), (2)",
          "create table t(id int primary key, a int, b int)",
          FILL);
      for (String change :
          List.of(
              "create unique index i on t(a)",
              "alter table t add foreign key (b) references p",
              "alter table t alter a set not null",
              "alter table t add unique (b, a)",
              "alter table t add check (a > 0)")) {
        long version = stored(store).version();
        session.each(change);
        assertTrue(stored(store).version() >= version + 2, change);
        assertEquals(List.of(), table(store).unfinished(), change);
        if (!change.contains("check")) {
          try (Connection old = store.connect()) {
            assertEquals("", Local.problems(old, "t"), change);
          }
        }
      }
      assertEquals(
          List.of("23505", "23503", "23502", "23514"),
          Stream.of("5200, 0", "9999, 3", "null, 0", "-1, 0")
              .map(values -> session.state("insert into t values (0, " + values + ")"))
              .toList());
    }
  }

  @Test
  void anotherSessionNoticesAReplacedView() {
    try (var store = new Local(1_000);
        var one = new Client(store.database());
        var other = new Client(store.database())) {
      one.each(
          "create table t(a int)",
          "insert into t values (1)",
          "create view inside as select a from t",
          "create view outside as select a from inside",
          "create view fixed as select 1 as b");
      assertEquals("1", other.rows("select * from outside"));
      one.each("create or replace view outside as select a + 1 as a from inside");
      assertEquals("2", other.rows("select * from outside"));
      assertEquals("1|1", other.rows("select * from t, fixed"));
      one.each("create or replace view fixed as select 3 as b");
      assertEquals("1|3", other.rows("select * from t, fixed"));
      assertEquals("3", other.rows("select * from fixed"));
      one.each("create or replace view fixed as select 4 as b");
      assertEquals("4", other.rows("select * from fixed"));
    }
  }

  @Test
  void noRowThatIsWrittenDuringABuildLacksItsEntry() throws Exception {
    try (var store = new Local(1_000);
        var builder = new Client(store.database());
        var writer = new Client(store.database());
        var thread = Executors.newSingleThreadExecutor()) {
      builder.each("create table t(id int primary key, a int, b int)", FILL);
      Future<?> build = thread.submit(() -> builder.each("create unique index i on t(a)"));
      for (int id = 1; id < 200 && !build.isDone(); id++) {
        writer.each(
            "update t set a = -a where id = " + id * 26,
            "insert into t values (-%1$d, 10000 + %1$d)".formatted(id));
      }
      build.get();
      try (Connection old = store.connect()) {
        assertEquals("", Local.problems(old, "t"));
      }
    }
  }

  @Test
  void aViolationInTheLastStepUndoesTheChange() {
    try (var store = new Local(1_000);
        var session = new Client(store.database())) {
      session.each(
          "create table p(id int primary key)",
          "insert into p values (0), (1), (2)",
          "create table t(id int primary key, a int, b int, constraint c check (a <> 0))",
          FILL,
          "insert into t values (6000, 1, 7), (6001, null, 0)");
      TableDefinition before = table(store);
      assertEquals(
          List.of("23502", "23505", "23503", "23502", "23514", "23514"),
          Stream.of(
                  "alter table t add z int not null",
                  "create unique index on t(a)",
                  "alter table t add foreign key (b) references p",
                  "alter table t alter a set not null",
                  "alter table t add check (b < 7)",
                  "alter table t drop constraint c, add constraint c check (b < 7)")
              .map(session::state)
              .toList());
      assertEquals(before.indexes(), table(store).indexes());
      assertEquals(before.constraints(), table(store).constraints());
      assertEquals(before.columns(), table(store).columns());
    }
  }
}
