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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A lock that a statement asks for is held, or the statement fails (rule L22). What a function
/// reads after a lock includes the commits of the lock's earlier holders (rule L23).
@Tag("slow")
class ExplicitLocksTest {
  private static final String LOCK = "select state from invoice where id = 1 for update";
  private static final String PAY = "update invoice set state = 'paid' where id = 1";
  private static final String READ_COMMITTED = "set meridian.read_committed = on";

  /// Longer than a new session takes to load its definitions, and then waits for the lock of a
  /// write at the default level.
  private static final long LONG_MICROS = 8_500_000;

  private final SqlRegions regions = new SqlRegions();

  @BeforeEach
  void createInvoices() {
    regions.run(
        "oregon",
        "create table invoice(id int primary key, state text)",
        "insert into invoice values (1, 'unpaid'), (2, 'unpaid')");
  }

  private static String stateOf(Executable statement) {
    return assertThrows(SqlError.class, statement).state();
  }

  private void assertWaits(String region, String... statements) {
    regions.start(region, statements);
    regions.pause(LONG_MICROS);
    assertTrue(regions.isRunning(region), "it has passed the lock");
  }

  @ParameterizedTest
  @ValueSource(strings = {"update", "no key update", "share"})
  void aLockWaitsForAsLongAsItsRowIsHeld(String strength) {
    regions.run("oregon", "begin", LOCK);
    assertWaits("belgium", "begin", "select state from invoice where id = 1 for " + strength);
    regions.run("oregon", PAY, "commit");
    assertEquals(List.of("paid"), regions.await("belgium").rows());
  }

  @Test
  void aLockWaitsForAWriter() {
    regions.run("oregon", "begin", PAY);
    assertWaits("belgium", "begin", LOCK);
    regions.run("oregon", "commit");
    assertEquals(List.of("paid"), regions.await("belgium").rows());
  }

  @Test
  void aWriterDoesNotTakeOverALock() {
    regions.run("taiwan", "begin", PAY, LOCK);
    regions.start("oregon", "begin", "update invoice set state = 'void' where id = 1", "commit");
    assertEquals("40001", stateOf(() -> regions.await("oregon")));
    regions.run("taiwan", "commit");
  }

  @Test
  void aLockThatAnEarlierReadHasOutdatedFails() {
    regions.run("oregon", "begin", LOCK);
    regions.run("belgium", "begin", "select state from invoice");
    assertWaits("belgium", LOCK);
    regions.run("oregon", PAY, "commit");
    assertEquals("40001", stateOf(() -> regions.await("belgium")));
  }

  /// The commit validates the scan of a schema change, so the transaction cannot read its rows
  /// again.
  @Test
  void aLockThatAnEarlierCheckHasOutdatedFails() {
    regions.run("oregon", "begin", LOCK);
    regions.run("belgium", READ_COMMITTED, "begin", "alter table invoice add check (id > 0)");
    assertWaits("belgium", LOCK);
    regions.run("oregon", PAY, "commit");
    assertEquals("40001", stateOf(() -> regions.await("belgium")));
  }

  @Test
  void aLockThatTheSnapshotHasOutdatedFails() {
    regions.run("oregon", "begin", LOCK);
    assertWaits(
        "belgium",
        "begin isolation level serializable",
        "select 1 from invoice where id = 2",
        LOCK);
    regions.run("oregon", PAY, "commit");
    assertEquals("40001", stateOf(() -> regions.await("belgium")));
  }

  @Test
  void aDeadlockEndsTheTransactionThatLosesItsLocks() {
    String lockOther = "select state from invoice where id = 2 for update";
    regions.run("belgium", "begin", LOCK);
    regions.run("oregon", "begin", lockOther, "savepoint s");
    regions.start("belgium", lockOther);
    assertEquals("40P01", stateOf(() -> regions.run("oregon", PAY)));
    assertEquals(List.of("unpaid"), regions.await("belgium").rows());
    assertEquals("40001", stateOf(() -> regions.run("oregon", "rollback to s", "commit")));
  }

  @Test
  void aLockBehindALargeViewWaits() {
    regions.run(
        "oregon",
        "insert into invoice select n, 'unpaid' from generate_series(3, 1200) s(n)",
        "create view invoices as select * from invoice",
        "begin",
        "select 1 from invoice where id = 1200 for update");
    assertEquals(
        List.of("1"),
        regions.run("belgium", "select id from invoices order by id limit 1 for update").rows());
    assertWaits("belgium", "select state from invoices order by id desc limit 1 for update");
    regions.run("oregon", "update invoice set state = 'paid' where id = 1200", "commit");
    assertEquals(List.of("paid"), regions.await("belgium").rows());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select state from first_invoice for update",
        "select state from (select * from (select * from invoice order by id limit 1) a) b for update",
        "set reads session; " + LOCK,
        "begin; declare c cursor for " + LOCK + "; fetch all from c"
      })
  void aLockWaitsWhereverItStands(String script) {
    regions.run(
        "oregon",
        "create view first_invoice as select * from invoice order by id limit 1",
        "begin",
        PAY);
    assertWaits("belgium", script.split("; "));
    assertEquals(
        List.of("unpaid"),
        regions.run("taiwan", "select state from invoice where id = 2 for update nowait").rows());
    regions.run("oregon", "commit");
    assertEquals(List.of("paid"), regions.await("belgium").rows());
  }

  @Test
  void aLockThatCannotBeTakenIsRefused() {
    regions.run(
        "oregon",
        "create view states as select distinct state from invoice",
        "create view both_halves as select * from invoice union all select * from invoice");
    for (String query :
        List.of(
            "select * from states for update",
            "select * from both_halves for update",
            "select * from (select state, count(*) from invoice group by state) s for update",
            "select * from invoice a, invoice b for update of a for update of b skip locked",
            "create table copied as select * from invoice for update")) {
      assertEquals("0A000", stateOf(() -> regions.run("oregon", query)), query);
    }
    regions.run("oregon", "select * from invoice i join states using (state) for update of i");
  }

  @Test
  void tooManyLocksAreRefused() {
    regions.run(
        "oregon",
        "create table wide(k text primary key)",
        "insert into wide select repeat('x', 3000) || n from generate_series(1, 400) s(n)");
    for (String clause : List.of("", " nowait", " skip locked")) {
      String query = "select 1 from wide for update" + clause;
      assertEquals("54000", stateOf(() -> regions.run("oregon", query)), query);
    }
    // The locks of written rows make room.
    regions.run("oregon", "begin", "update wide set k = k", LOCK);
    assertEquals("55P03", stateOf(() -> regions.run("belgium", LOCK + " nowait")));
  }

  /// Each trigger locks the room, which has one seat, and then counts its bookings.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          before | perform 1 from room where id = new.room for update               | 1
          after  | perform 1 from room where id = new.room for update               | 2
          before | perform 1 from (select * from room) r for no key update          | 1
          before | update room set seats = seats where id = new.room                | 1
          before | perform count(*) from booking; perform pg_advisory_xact_lock(1)  | 1
          """)
  void aTriggerSeesTheEarlierHolderOfItsLock(String timing, String lock, int tooMany) {
    regions.run(
        "oregon",
        "create table room(id int primary key, seats int)",
        "create table booking(id int primary key, room int)",
        "insert into room values (1, 1)",
        """
        create function check_seats() returns trigger language plpgsql as $$
        begin
          %s;
          if (select count(*) from booking) >= %d then
            raise exception 'the room is full';
          end if;
          return new;
        end $$"""
            .formatted(lock, tooMany),
        "create trigger check_seats %s insert on booking for each row execute function check_seats()"
            .formatted(timing));
    for (String start : List.of("select 1", "begin")) {
      regions.run("oregon", READ_COMMITTED, "begin", "insert into booking values (1, 1)");
      assertWaits("belgium", READ_COMMITTED, start, "insert into booking values (2, 1)");
      regions.run("oregon", "commit");
      assertEquals("P0001", stateOf(() -> regions.await("belgium")), start);
      assertEquals(List.of("1"), regions.run("oregon", "delete from booking returning id").rows());
    }
  }

  @Test
  void aFunctionDoesNotFailOnWhatTheEarlierHolderHasDeleted() {
    createBooking();
    regions.run("oregon", "select book(1)", "begin", LOCK, "delete from booking");
    assertWaits("belgium", "select book(2)");
    regions.run("oregon", "commit");
    regions.await("belgium");
    assertEquals(List.of("2"), regions.run("oregon", "select id from booking").rows());
  }

  @Test
  void aFunctionThatHasLostItsLockDoesNotCommit() {
    createBooking();
    regions.run("taiwan", "begin", "select book(1)");
    regions.cutOff("taiwan");
    regions.run("belgium", "select book(2)");
    regions.reconnect();
    assertEquals("40001", stateOf(() -> regions.run("taiwan", "commit")));
  }

  private void createBooking() {
    regions.run(
        "oregon",
        "create table booking(id int primary key)",
        """
        create function book(wanted int) returns int language plpgsql as $$
        begin
          perform count(*) from booking;
          perform 1 from invoice where id = 1 for update;
          if exists (select from booking) then
            raise exception 'the room is full';
          end if;
          insert into booking values (wanted);
          return wanted;
        end $$""");
    for (String region : SqlRegions.NAMES) {
      regions.run(region, READ_COMMITTED);
    }
  }
}
