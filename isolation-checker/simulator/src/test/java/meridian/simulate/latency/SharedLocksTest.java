package meridian.simulate.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// FOR SHARE admits other sharers, and nobody else (rule L24).
@Tag("slow")
class SharedLocksTest {
  private static final String SHARE = "select name from team where id = 1 for share";
  private static final String LOCK = "select name from team where id = 1 for update";
  private static final String RENAME = "update team set name = 'blue' where id = 1";
  private static final String READ_COMMITTED = "set meridian.read_committed = on";

  private final SqlRegions regions = new SqlRegions();

  @BeforeEach
  void createTeams() {
    regions.run(
        "oregon",
        "create table team(id int primary key, name text)",
        "create table member(id int primary key, team int references team)",
        "insert into team values (1, 'red'), (2, 'green')");
  }

  private static String stateOf(Executable statement) {
    return assertThrows(SqlError.class, statement).state();
  }

  private void assertWaits(String region) {
    regions.pause(4_000_000);
    assertTrue(regions.isRunning(region), "it has passed the lock");
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void sharersCommitSideBySide(String readCommitted) {
    String level = "set meridian.read_committed = " + readCommitted;
    regions.run("oregon", level, "begin", SHARE, "insert into member values (1, 1)");
    regions.run("belgium", level, "begin", SHARE + " nowait", "insert into member values (2, 1)");
    assertEquals(
        List.of("1", "2"),
        regions
            .run("taiwan", level, "select id from team order by id for key share skip locked")
            .rows());
    regions.run("oregon", "commit");
    regions.run("belgium", "commit");
    assertEquals(List.of("2"), regions.run("taiwan", "select count(*) from member").rows());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        LOCK,
        RENAME,
        "delete from team where id = 1",
        "select * from (" + LOCK + ") t for share"
      })
  void anExclusiveLockWaitsForEverySharer(String statement) {
    regions.run("oregon", "begin", SHARE);
    regions.run("belgium", "begin", SHARE);
    regions.start("taiwan", READ_COMMITTED, statement);
    assertWaits("taiwan");
    regions.run("oregon", "commit");
    assertWaits("taiwan");
    regions.run("belgium", "rollback");
    regions.await("taiwan");
  }

  @Test
  void aSharerThatWritesWaitsForTheOthersAndThenExcludesThem() {
    regions.run("oregon", READ_COMMITTED, "begin", SHARE);
    regions.run("belgium", "begin", SHARE);
    regions.start("oregon", RENAME);
    assertWaits("oregon");
    regions.run("belgium", "commit");
    regions.await("oregon");
    regions.start("belgium", SHARE);
    assertWaits("belgium");
    regions.run("oregon", "commit");
    assertEquals(List.of("blue"), regions.await("belgium").rows());
  }

  @Test
  void aWriterThatSharesStaysExclusive() {
    regions.run("oregon", "begin", RENAME, "select * from team for share");
    regions.pause(1_000_000);
    assertEquals(
        List.of("2"), regions.run("belgium", "select id from team for share skip locked").rows());
  }

  @Test
  void aFailedUpgradeLeavesTheShare() {
    regions.run("oregon", "begin", SHARE, "savepoint s");
    regions.run("belgium", "begin", SHARE);
    assertEquals("55P03", stateOf(() -> regions.run("oregon", LOCK + " nowait")));
    regions.run("oregon", "rollback to s");
    regions.run("belgium", "commit");
    regions.start("belgium", LOCK);
    assertWaits("belgium");
  }

  @Test
  void twoUpgradesDeadlockDespiteAnIdleSharer() {
    regions.run("taiwan", "begin", SHARE);
    regions.run("belgium", "begin", SHARE);
    regions.run("oregon", "begin", SHARE);
    regions.start("belgium", LOCK);
    assertEquals("40P01", stateOf(() -> regions.run("oregon", LOCK)));
    assertWaits("belgium");
    regions.run("taiwan", "commit");
    assertEquals(List.of("red"), regions.await("belgium").rows());
  }
}
