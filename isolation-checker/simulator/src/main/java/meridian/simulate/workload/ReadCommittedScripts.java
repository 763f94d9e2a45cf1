package meridian.simulate.workload;

import static meridian.simulate.workload.SqlWorkload.allowing;
import static meridian.simulate.workload.SqlWorkload.atReadCommitted;
import static meridian.simulate.workload.SqlWorkload.statement;
import static meridian.simulate.workload.SqlWorkload.together;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.workload.Workload.Sql;

/// The scripts of [SqlWorkload] that check the promises of READ COMMITTED, which a history of
/// serializable transactions does not cover.
final class ReadCommittedScripts {
  /// Enough rows that most increments do not conflict, and so need no leader.
  private static final int METERS = 5;

  static final List<String> SCHEMA =
      List.of(
          "create table if not exists room(id int primary key, visits int) with (replicated)",
          "create table if not exists booking(id int primary key, seat int) tablespace west",
          "create table if not exists meter(id int primary key, n int) with (replicated)",
          "insert into room values (1, 0) on conflict do nothing",
          "insert into meter select x - 1, 0 from generate_series(1, "
              + METERS
              + ") x on conflict do nothing");

  /// So many consecutive scripts test the same promise, so that the few clients of a run collide.
  private static final int ROUND_SCRIPTS = 8;

  private static final List<String> LOCKS =
      List.of(
          "select id from room where id = 1 for update",
          "select id from room for update",
          "select id from room for update skip locked",
          "update room set visits = visits + 1 where id = 1 returning id");

  private static final List<String> METER_READS =
      List.of(
          "select n from meter where id = %d",
          "select n from meter where id >= %d order by id limit 1",
          "select n from room r join meter m on m.id = %d where r.id = 1");

  private enum Promise {
    EXCLUSION,
    FRESHNESS,
    NO_ORPHANS
  }

  private final Consumer<String> faults;
  private Promise promise = Promise.EXCLUSION;
  private int scripts;
  private final int[] acknowledged = new int[METERS];

  /// The newest parent that these scripts have added. IDs are above those of the other scripts, and
  /// are not reused: a new parent would hide an orphan.
  private int parent = 100;

  private boolean isDeletingParent;

  ReadCommittedScripts(Consumer<String> faults) {
    this.faults = faults;
  }

  Sql next(SeededRandom chance) {
    if (scripts++ % ROUND_SCRIPTS == 0) {
      promise = chance.pick(List.of(Promise.values()));
    }
    if (isDeletingParent) {
      isDeletingParent = false;
      return allowing(Set.of("23503"), "insert into child(parent) values (" + parent + ")");
    }
    // Stale reads need a fault instead of a collision, so they are tried in every round.
    return switch (chance.percent(25) ? Promise.FRESHNESS : promise) {
      case EXCLUSION -> {
        int id = scripts;
        String lock = chance.pick(LOCKS);
        UnaryOperator<Sql> book = pause -> id % 4 == 0 ? countTwice(id, pause) : book(id, lock);
        yield chance.percent(80) ? holdAtReadCommitted(book) : holdAtDefaultLevel(book);
      }
      case FRESHNESS -> {
        int id = scripts % METERS;
        Sql read = readMeter(id, chance.pick(METER_READS));
        Sql reads = atReadCommitted(chance.flip() ? read : together(List.of(read, read)));
        yield chance.percent(25) ? reads : advanceMeter(id, reads);
      }
      case NO_ORPHANS -> deleteNewParent(100 + scripts);
    };
  }

  /// Runs work that takes a lock, and holds that for some more reads.
  ///
  /// @param work gets a read with which it can let time pass
  Sql holdAtReadCommitted(UnaryOperator<Sql> work) {
    Sql pause = readMeter(0, METER_READS.getFirst());
    return atReadCommitted(together(List.of(work.apply(pause), pause, pause, pause)));
  }

  /// Runs work that takes a lock in a transaction with one snapshot. Its reads must show what was
  /// acknowledged before BEGIN, but may miss later commits.
  Sql holdAtDefaultLevel(UnaryOperator<Sql> work) {
    String query = METER_READS.getFirst().formatted(0);
    return sql -> {
      int least = acknowledged[0];
      Sql pause = within -> expectAtLeast(least, query, "at the default level", within);
      together(List.of(work.apply(pause))).run(sql);
    };
  }

  /// Takes the next seat. Only the lock of the room keeps two bookings from taking the same.
  private static Sql book(int id, String lock) {
    return sql -> {
      if (!sql.execute(lock).isEmpty()) {
        sql.execute("insert into booking select " + id + ", count(*) from booking");
      }
    };
  }

  /// A shared lock of the room excludes bookings. If one gets in, this books a seat twice, so that
  /// the check fails unless the commit does.
  private static Sql countTwice(int id, Sql pause) {
    return sql -> {
      sql.execute("select id from room where id = 1 for share");
      List<String> before = sql.execute("select count(*) from booking");
      pause.run(sql);
      if (!sql.execute("select count(*) from booking").equals(before)) {
        sql.execute("insert into booking values (%d, -1), (-%d, -1)".formatted(id, id));
      }
    };
  }

  Sql checkBookings() {
    return sql -> {
      List<String> seats =
          sql.execute("select seat from booking group by seat having count(*) > 1");
      if (!seats.isEmpty()) {
        faults.accept("holders of one row lock have booked the same seats: " + seats);
      }
    };
  }

  Sql advanceMeter(int id, Sql then) {
    return sql -> {
      String n =
          sql.execute("update meter set n = n + 1 where id = " + id + " returning n").getFirst();
      acknowledged[id] = Math.max(acknowledged[id], Integer.parseInt(n));
      then.run(sql);
    };
  }

  private Sql readMeter(int id, String template) {
    String query = template.formatted(id);
    return sql -> expectAtLeast(acknowledged[id], query, "at READ COMMITTED", sql);
  }

  private void expectAtLeast(int least, String query, String level, SqlClient sql) {
    int found = Integer.parseInt(sql.execute(query).getFirst());
    if (found < least) {
      faults.accept(
          "%s, `%s` returned %d after %d was acknowledged".formatted(level, query, found, least));
    }
  }

  /// Deletes a parent while the next script adds a child to it. The reads give that script time to
  /// commit first.
  private Sql deleteNewParent(int id) {
    Sql read = readMeter(0, METER_READS.getFirst());
    return sql -> {
      sql.execute("insert into parent(id) values (" + id + ")");
      parent = id;
      isDeletingParent = true;
      atReadCommitted(
              together(List.of(statement("delete from parent where id = " + id), read, read, read)))
          .run(sql);
    };
  }
}
