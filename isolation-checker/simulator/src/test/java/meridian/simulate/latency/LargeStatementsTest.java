package meridian.simulate.latency;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import meridian.model.Limits;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// SQL statements that exceed a buffer of 40 keys many times.
@Tag("slow")
class LargeStatementsTest {
  private static final long ROUND_TRIP_MICROS = 2_000;
  private static final String HERE = "oregon";
  private static final String THERE = "belgium";

  private static final String[] TABLES = {
    "create table t(id int primary key, n int, note text)",
    "create index on t(n)",
    "insert into t(id, n) select x, x from generate_series(1, 150) x",
    "create table log(number serial, n int)"
  };

  private static final String CONTENTS =
      """
      select concat((select string_agg(t::text, ' ' order by id) from t),
        (select string_agg(log::text, ' ' order by number) from log))""";

  private final SqlRegions regions = new SqlRegions(ROUND_TRIP_MICROS, 40);

  private static String trigger(String when, String body) {
    return """
        create function fired() returns trigger language plpgsql as $$
        begin %s; return coalesce(new, old); end $$|\
        create trigger fired %s execute function fired()"""
        .formatted(body, when);
  }

  /// Each has statements that are separated by bars, and would notice if it were run in parts.
  private static final List<String> SCRIPTS =
      List.of(
          "update t set n = n + 1000 where n > 5",
          "update t set id = id + 1000",
          "insert into t select id + 150, n from t|insert into t select id + 300, n from t",
          "create function oldest() returns int language sql stable as 'select min(id) from t'|"
              + "delete from t where id - (select oldest()) < 100",
          "update t set n = (select max(o.n) from t o where o.id < t.id) where id < 40",
          "insert into t select x, 0 from generate_series(100, 250) x on conflict (id) do update set n = -t.n",
          "with gone as (delete from t where id % 3 > 0 returning n) insert into log(n) select n from gone",
          trigger("after update on t for each statement", "insert into log(n) select sum(n) from t")
              + "|update t set n = n + 1",
          trigger(
                  "before update on t for each row",
                  "new.n := (select n from t where id = old.id - 1)")
              + "|update t set note = 'x' where id < 40",
          "create table child(id int primary key references t on delete cascade on update cascade)|"
              + "insert into child select id from t|update t set id = -id|delete from t where id < -50|"
              + "insert into log(n) select id from child",
          "create table copy as select id, n from t|alter table copy add primary key (id)|"
              + "create unique index on copy(n)|alter table copy alter n type bigint using 2 * n|"
              + "alter table copy add serial_number serial|insert into log(n) select n + serial_number from copy",
          "update t set n = 0|savepoint s|delete from t|insert into t select x from generate_series(1, 99) x|"
              + "rollback to s|update t set note = 'kept' where id = 7",
          """
          do $$ begin for i in 1..30 loop
            begin
              insert into t values (200 + i, i);
              if i % 4 = 0 then update t set n = 1 / (id - 140); end if;
            exception when division_by_zero then null; end;
          end loop; end $$""");

  @Test
  void givesTheResultsOfATransactionThatFitsItsBuffer() {
    var roomy = new SqlRegions(ROUND_TRIP_MICROS, Limits.TXN_KEYS_MAX);
    List.of(regions, roomy).forEach(one -> one.run(HERE, TABLES));
    List<Executable> checks = new ArrayList<>();
    for (String script : SCRIPTS) {
      String[] statements =
          ("begin|alter sequence log_number_seq restart|" + script + "|" + CONTENTS + "|rollback")
              .split("\\|", -1);
      checks.add(
          () ->
              assertEquals(
                  roomy.run(HERE, statements).rows(),
                  regions.run(HERE, statements).rows(),
                  script));
    }
    checks.add(
        () -> assertEquals(roomy.run(HERE, CONTENTS).rows(), regions.run(THERE, CONTENTS).rows()));
    assertAll(checks);
  }

  @Test
  void aBadRowLeavesNothingAndALoadHasNoGapInItsNumbers() {
    regions.run(HERE, TABLES);
    assertEquals("22012", failure("update t set n = 0 / (id - 140)"));
    assertEquals("23505", failure("insert into t select 1000 + id % 149, n from t"));
    regions.run(HERE, "insert into log(n) select n from t");
    assertEquals(
        List.of("11325", "1 150"),
        regions
            .run(THERE, "select sum(n) from t", "select min(number) || ' ' || max(number) from log")
            .rows());
  }

  @Test
  void aMigrationIsAtomicAndHoldsItsTableAgainstWritersButNotReaders() {
    regions.run(HERE, TABLES);
    regions.run(
        HERE,
        "begin",
        "update t set note = id",
        "create unique index on t(note)",
        "alter table t alter note set not null");
    assertEquals(List.of("0"), regions.run(THERE, "select count(note) from t").rows());
    regions.start(THERE, "insert into t values (0, 0, 'late')");
    regions.pause(1_000_000);
    assertTrue(regions.isRunning(THERE));
    regions.run(HERE, "commit");
    regions.await(THERE);
    assertEquals(
        List.of("0", "151"),
        regions
            .run(THERE, "select id from t where note = 'late'", "select count(note) from t")
            .rows());
  }

  /// The table is large enough for the forms of a schema change that avoid one transaction.
  @Test
  void anAddedPrimaryKeyRewritesItsTableAtomically() {
    var roomier = new SqlRegions(ROUND_TRIP_MICROS, 1_000);
    String add = "alter table heap add primary key (id)";
    roomier.run(
        HERE,
        "create table heap(id int, n int)",
        "create index on heap(n)",
        "insert into heap select x * 7919 % 6007, x from generate_series(1, 6006) x",
        "insert into heap values (1, 0)");
    assertEquals("23505", assertThrows(SqlError.class, () -> roomier.run(HERE, add)).state());

    roomier.run(HERE, "delete from heap where n = 0", "begin", add);
    assertEquals(List.of("6006"), roomier.run(THERE, "select count(*) from heap").rows());
    roomier.start(THERE, "insert into heap values (0, 0)");
    roomier.pause(1_000_000);
    assertTrue(roomier.isRunning(THERE));
    roomier.run(HERE, "commit");
    roomier.await(THERE);

    assertEquals(List.of("6007"), roomier.run(HERE, "select count(*) from heap").rows());
    String plan =
        roomier.run(THERE, "explain analyze select * from heap where id = 7").rows().toString();
    assertTrue(plan.contains("1 request(s)"), plan);
  }

  @Test
  void atReadCommittedItSeesLaterCommitsAndLosesNoUpdate() {
    regions.run(HERE, TABLES);
    regions.run(
        HERE,
        "set meridian.read_committed = on",
        "begin isolation level read committed",
        "select n from t where id = 1");
    regions.run(THERE, "update t set n = 1000 where id = 1");
    regions.run(HERE, "update t set n = n + 1", "select count(*) from log");
    regions.run(THERE, "insert into log(n) values (5)");
    assertEquals(
        List.of("1", "1001"),
        regions
            .run(
                HERE,
                "select count(*) from log",
                "select n from t where id = 1 for update",
                "commit")
            .rows());
  }

  @Test
  void aLargeQueryInATransactionThatMayWriteLocksNothing() {
    regions.run(HERE, TABLES);
    regions.run(HERE, "insert into t select x from generate_series(151, 400) x");
    String query = "select (select count(note) + max(id + 0) from t) + (select count(n) from log)";
    assertEquals(List.of("400", "400"), regions.run(HERE, "begin", query, query).rows());
    regions.run(THERE, "update t set n = 0 where id = 2");
  }

  @Test
  void aLoadDoesNotDelayTheSchemaChangesOfOtherTables() {
    regions.run(HERE, TABLES);
    regions.run(HERE, "begin", "insert into t select x from generate_series(151, 400) x");
    regions.run(THERE, "create index on log(n)", "create table other(id int)");
    assertEquals(List.of("400"), regions.run(HERE, "commit", "select count(*) from t").rows());
  }

  @Test
  void aLargeStatementWithForUpdateIsRefused() {
    regions.run(HERE, TABLES);
    assertEquals("54000", failure("update t set n = 0 where id in (select id from t for update)"));
  }

  private String failure(String statement) {
    return assertThrows(SqlError.class, () -> regions.run(HERE, statement)).state();
  }
}
