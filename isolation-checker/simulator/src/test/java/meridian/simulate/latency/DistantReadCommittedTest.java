package meridian.simulate.latency;

import static meridian.simulate.latency.SqlRegions.ROUND_TRIP_MICROS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A READ COMMITTED statement keeps the promises of its level when its leader is in another region.
@Tag("slow")
class DistantReadCommittedTest {
  private static final String INCREMENT = "update account set n = n + 1 where id = 1";
  private static final String BALANCE = "select n from account where id = 1";
  private static final String LOCK = BALANCE + " for update";

  private final SqlRegions regions = new SqlRegions();

  @BeforeEach
  void createAccounts() {
    regions.run(
        "oregon",
        "create table account(id int primary key, n int check (n >= 0))",
        "insert into account values (1, 0), (2, 0)");
    for (String region : SqlRegions.NAMES) {
      regions.run(
          region, "set meridian.read_committed = on", "update account set n = n + 1 where id = 2");
    }
    pause(3);
  }

  private void pause(int roundTrips) {
    regions.pause(roundTrips * ROUND_TRIP_MICROS);
  }

  /// Runs a statement in Belgium while Taiwan holds the first account, and then sets it to 10.
  private void assertWaitsForHolder(String statement, String balance) {
    regions.run("taiwan", "begin", LOCK);
    regions.start("belgium", statement);
    pause(40); // the default level waits for 5 seconds
    assertTrue(regions.isRunning("belgium"), "it has passed the lock");
    regions.run("taiwan", "update account set n = 10 where id = 1", "commit");
    regions.await("belgium");
    assertEquals(List.of(balance), regions.run("oregon", BALANCE).rows());
  }

  @Test
  void aStatementDoesNotTakeOverTheLockOfASerializableHolder() {
    regions.run("taiwan", "set meridian.read_committed = off");
    assertWaitsForHolder(INCREMENT, "11");
  }

  @Test
  void anUpdateToThePresentValueWaits() {
    assertWaitsForHolder("update account set n = 0 where id = 1", "0");
  }

  @Test
  void anUpdateThatFindsADuplicateWaits() {
    regions.run("belgium", "create unique index on account(n)");
    assertWaitsForHolder("update account set n = n + 3 where id = 1", "13");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        INCREMENT,
        "insert into account values (1, 5), (4, 0) on conflict (id) do update set n = 5 where account.n > 0"
      })
  void aHolderThatHasLostItsLockToTheStatementFails(String statement) {
    regions.run("taiwan", "begin", LOCK, "select count(*) from account");
    regions.cutOff("taiwan");
    regions.run("belgium", statement);
    regions.reconnect();
    var failed =
        assertThrows(
            SqlError.class,
            () -> regions.run("taiwan", "insert into account values (3, 0)", "commit"));
    assertEquals("40001", failed.state());
  }

  @Test
  void aDeposedLeaderDoesNotHideARow() {
    regions.cutOff("oregon");
    regions.run("belgium", "insert into account values (3, 0)");
    regions.start("oregon", "delete from account where id = 3 returning id");
    pause(5);
    regions.reconnect();
    assertEquals(List.of("3"), regions.await("oregon").rows());
  }

  /// The session chooses a lock-free attempt before it knows the trigger.
  @Test
  void anInsertThatGainsATriggerWaitsForItsRows() {
    regions.run("belgium", "create table note(id int primary key)", "insert into note values (1)");
    regions.run(
        "oregon",
        """
        create function top_up() returns trigger language plpgsql as $$
        begin
          insert into account values (1, 5) on conflict (id) do update set n = 5 where account.n > 0;
          return new;
        end $$""",
        "create trigger top_up before insert on note for each row execute function top_up()");
    pause(3);
    assertWaitsForHolder("insert into note values (2)", "5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "rollback"})
  void aPlainInsertWaitsForAnUncommittedDuplicate(String end) {
    regions.run("taiwan", "begin", "insert into account values (3, 1)");
    regions.start("belgium", "insert into account values (3, 2)");
    pause(40);
    assertTrue(regions.isRunning("belgium"));
    regions.run("taiwan", end);
    if (end.equals("commit")) {
      assertEquals("23505", assertThrows(SqlError.class, () -> regions.await("belgium")).state());
    } else {
      regions.await("belgium");
    }
    assertEquals(
        List.of(end.equals("commit") ? "1" : "2"),
        regions.run("oregon", "select n from account where id = 3").rows());
  }

  @Test
  void aPlainInsertWaitsForAnUncommittedDuplicateAcrossAFailover() {
    regions.run("taiwan", "begin", "insert into account values (3, 1)");
    pause(5);
    regions.cutOff("oregon");
    regions.start("belgium", "insert into account values (3, 2)");
    pause(30);
    assertTrue(regions.isRunning("belgium"));
    regions.run("taiwan", "commit");
    assertEquals("23505", assertThrows(SqlError.class, () -> regions.await("belgium")).state());
  }

  @Test
  void aChildOfTheDeletedParentFailsTheCommit() {
    regions.run("oregon", "create table entry(id int primary key, account int references account)");
    regions.run("belgium", "begin", "delete from account where id = 1");
    regions.run("taiwan", "insert into entry values (1, 1)");
    assertEquals(
        "40001", assertThrows(SqlError.class, () -> regions.run("belgium", "commit")).state());
  }

  /// Deletes parent 1, whose check of the children in another tablespace reads a gap (rule C30).
  private void deleteParent(String action) {
    regions.run("oregon", SqlRegions.TABLESPACES.toArray(String[]::new));
    regions.run(
        "belgium",
        "create table parent(id int primary key) tablespace eu",
        "create table child(id int primary key, p int references parent on delete %s) tablespace asia"
            .formatted(action),
        "insert into parent values (1), (2)",
        action.equals("cascade") ? "insert into child values (0, 1)" : "select 1");
    regions.run("belgium", "begin", "delete from parent where id = 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"restrict", "cascade"})
  void aChildOfAnotherParentInTheGapCausesNoConflict(String action) {
    deleteParent(action);
    regions.run("taiwan", "insert into child values (1, 2)");
    assertEquals(List.of("1"), regions.run("belgium", "select id from child where p > 0").rows());
    regions.run("belgium", "commit");
    assertEquals(List.of("2"), regions.run("oregon", "select id from parent").rows());
  }

  @Test
  void aChildOfTheDeletedParentInTheGapFailsTheCommit() {
    assertNewChildFailsTheCommit("restrict");
  }

  @Test
  void aChildThatACascadeHasMissedInTheGapFailsTheCommit() {
    assertNewChildFailsTheCommit("cascade");
  }

  private void assertNewChildFailsTheCommit(String action) {
    deleteParent(action);
    regions.run("taiwan", "insert into child values (1, 1)");
    assertEquals(
        "40001", assertThrows(SqlError.class, () -> regions.run("belgium", "commit")).state());
  }

  /// Deletes parent 1 and then its child, which leaves a deferred check.
  private void deleteParentBeforeChild() {
    regions.run("oregon", SqlRegions.TABLESPACES.toArray(String[]::new));
    regions.run(
        "belgium",
        "create table parent(id int primary key) tablespace eu",
        """
        create table child(home text, id int, p int references parent deferrable initially deferred,
          primary key (home, id)) with (tablespace_column = 'home')""",
        "insert into parent values (1), (2)",
        "insert into child values ('asia', 0, 1)");
    regions.run(
        "belgium", "begin", "delete from parent where id = 1", "delete from child where id = 0");
  }

  @Test
  void theGapOfADeferredCheckAnswersNoLaterRead() {
    deleteParentBeforeChild();
    regions.run("belgium", "set constraints all immediate");
    regions.run("taiwan", "insert into child values ('asia', 1, 2)");
    assertEquals(
        List.of("1"), regions.run("belgium", "select id from child where p = 2", "commit").rows());
  }

  @Test
  void aChildOfAnotherParentDuringADeferredCheckCausesNoConflict() {
    deleteParentBeforeChild();
    regions.start("belgium", "commit");
    regions.run("taiwan", "insert into child values ('asia', 1, 2)");
    regions.await("belgium");
    assertEquals(List.of("2"), regions.run("oregon", "select id from parent").rows());
  }

  @Test
  void aChildOfTheDeletedParentAfterADeferredCheckFailsTheCommit() {
    deleteParentBeforeChild();
    regions.run("belgium", "set constraints all immediate");
    regions.run("taiwan", "insert into child values ('asia', 1, 1)");
    assertEquals(
        "40001", assertThrows(SqlError.class, () -> regions.run("belgium", "commit")).state());
  }

  @Test
  void aRollbackToASavepointDropsTheCheckOfAGap() {
    deleteParent("restrict");
    regions.run(
        "belgium", "savepoint s", "delete from parent where id = 2", "rollback to savepoint s");
    regions.run("taiwan", "insert into child values (1, 2)");
    regions.run("belgium", "commit");
    assertEquals(List.of("2"), regions.run("oregon", "select id from parent").rows());
  }

  @Test
  void anUpsertWhoseConditionFailsWaits() {
    assertWaitsForHolder(
        "insert into account values (1, 5) on conflict (id) do update set n = 5 where account.n > 0",
        "5");
  }

  @Test
  void aStatementWithALockInAnotherShardWaits() {
    regions.run("oregon", SqlRegions.TABLESPACES.toArray(String[]::new));
    regions.run(
        "belgium",
        "create table rate(id int primary key, n int) tablespace eu",
        "insert into rate values (1, 2)",
        """
        create function locked_rate() returns int language plpgsql as $$
        declare result int;
        begin
          select n into result from rate where id = 1 for update;
          return result;
        end $$""");
    assertWaitsForHolder("update account set n = n + locked_rate() where id = 1", "12");
  }

  @Test
  void anInsertWaitsForAnUncommittedDuplicate() {
    regions.run("taiwan", "begin", "insert into account values (3, 1)");
    regions.start(
        "belgium", "insert into account values (3, 2) on conflict do nothing returning n");
    pause(40);
    regions.run("taiwan", "commit");
    assertEquals(List.of(), regions.await("belgium").rows());
  }

  @Test
  void aWriterSeesThePreviousHolderOfItsAdvisoryLock() {
    regions.run("oregon", "select pg_advisory_lock(7)");
    regions.start("belgium", "select pg_advisory_lock(7)", INCREMENT + " returning n");
    regions.run("oregon", INCREMENT, "select pg_advisory_unlock(7)");
    assertEquals("2", regions.await("belgium").rows().getLast());
  }

  @Test
  void anUnknownOutcomeIsReportedAndNotRepeated() {
    regions.start("belgium", INCREMENT);
    regions.pause(5 * ROUND_TRIP_MICROS / 4); // The first round trip takes the lock.
    regions.cutOff("belgium");
    assertEquals("08007", assertThrows(SqlError.class, () -> regions.await("belgium")).state());
    regions.reconnect();
    pause(25);
    assertEquals(List.of("1"), regions.run("belgium", BALANCE).rows());
  }

  @Test
  void aDeadlockEnds() {
    regions.run("taiwan", "begin", "update account set n = 10 where id = 2");
    regions.start(
        "belgium",
        "insert into account values (1, 0), (2, 0) on conflict (id) do update set n = account.n + 1");
    pause(10);
    regions.run("taiwan", "update account set n = 10 where id = 1", "commit");
    assertEquals("40P01", assertThrows(SqlError.class, () -> regions.await("belgium")).state());
    assertEquals(List.of("10", "10"), regions.run("oregon", "select n from account").rows());
  }

  @Test
  void aMoveOfTheTableLosesNoUpdate() {
    regions.run("oregon", SqlRegions.TABLESPACES.toArray(String[]::new));
    regions.start("taiwan", Collections.nCopies(20, INCREMENT).toArray(String[]::new));
    regions.run("belgium", "alter table account set tablespace eu");
    regions.await("taiwan");
    assertEquals(List.of("20"), regions.run("oregon", BALANCE).rows());
  }

  @Test
  void aLockTimeoutEndsTheWait() {
    regions.run("taiwan", "begin", LOCK);
    var failed =
        assertThrows(
            SqlError.class, () -> regions.run("belgium", "set lock_timeout = 900", INCREMENT));
    assertEquals("55P03", failed.state());
  }

  /// A statement that runs again in a new attempt draws another number.
  @Test
  void aScanRunsOnceAlthoughItsRowsChange() {
    regions.run("belgium", "create sequence runs", "create table copy(n bigint primary key)");
    String query = "select nextval('runs') from account a, account b where a.id < b.id";
    regions.run("belgium", query);
    for (String statement : List.of(query, "insert into copy " + query)) {
      regions.start("oregon", INCREMENT);
      regions.pause(ROUND_TRIP_MICROS / 4);
      regions.run("belgium", statement);
      regions.await("oregon");
      pause(3);
    }
    assertEquals(List.of("3"), regions.run("belgium", "select n from copy").rows());
  }

  @Test
  void staleRowsCauseNeitherAnErrorNorAMissedChange() {
    List<List<String>> races =
        List.of(
            List.of("insert into account values (3, 0)", "update account set n = 4 where id = 3"),
            List.of("update account set n = 9 where id = 1", INCREMENT.replace("+", "-")),
            List.of("delete from account where id = 2", "insert into account values (2, 6)"));
    for (List<String> race : races) {
      regions.cutOff("belgium");
      regions.run("oregon", race.getFirst());
      regions.start("belgium", race.getLast());
      pause(1);
      regions.reconnect();
      regions.await("belgium");
      pause(10);
    }
    assertEquals(
        List.of("8", "6", "4"), regions.run("oregon", "select n from account order by id").rows());
  }

  @Test
  void aPartitionDuringTheCommitAppliesTheStatementOnce() {
    int applied = 0;
    for (String isolated : List.of("belgium", "oregon")) {
      for (int quarters = 1; quarters < 12; quarters += 2) {
        regions.start("belgium", INCREMENT);
        regions.pause(quarters * ROUND_TRIP_MICROS / 4);
        regions.cutOff(isolated);
        pause(15);
        regions.reconnect();
        regions.await("belgium");
        pause(15);
        assertEquals(List.of("" + ++applied), regions.run("taiwan", BALANCE).rows());
      }
    }
  }

  @Test
  void aDistantWriterIsNotStarved() {
    regions.start("oregon", Collections.nCopies(40, INCREMENT).toArray(String[]::new));
    pause(2);
    regions.run("belgium", INCREMENT);
    assertTrue(regions.isRunning("oregon"));
    regions.await("oregon");
    assertEquals(List.of("41"), regions.run("taiwan", BALANCE).rows());
  }

  @Test
  void aJobThatAWorkerHasLockedIsTakenOnce() {
    String take = "update account set n = 1 where id = 1 and n = 0 returning id";
    assertEquals(
        List.of("1"),
        regions
            .run("taiwan", "begin", "select id from account where n = 0 for update skip locked")
            .rows());
    regions.start("belgium", take);
    regions.start("oregon", "delete from account where id = 1 returning n");
    pause(10);
    assertEquals(List.of("1"), regions.run("taiwan", take, "commit").rows());
    assertEquals(List.of(), regions.await("belgium").rows());
    assertEquals(List.of("1"), regions.await("oregon").rows());
  }
}
