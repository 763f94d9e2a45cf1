package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.jdbc.MeridianDriver;
import org.junit.jupiter.api.Test;

/// Tests concurrent SQL sessions while their coordinators crash repeatedly, losing the requests in
/// progress.
class CrashTest {
  private static final int ACCOUNTS = 8;
  private static final int CRASHES = 10;
  private static final int COMMITS_A_CRASH = 5;

  /// The expected SQLSTATEs: conflict, unknown outcome, duplicate key and missing parent row.
  private static final Set<String> USUAL = Set.of("40001", "08007", "23505", "23503");

  private final Semaphore commits = new Semaphore(0);
  private final AtomicBoolean isOver = new AtomicBoolean();

  @Test
  void indexesAgreeAndChildrenHaveTheirParentsWhoeverCrashes() throws Exception {
    var transport = new InMemoryTransport(new FakeStore(5, "sql"), "oregon", "belgium");
    try (Database db = Meridian.connect(transport, Options.defaults());
        Connection first = MeridianDriver.connect(db);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      each(
          first,
          "create table acc(id int primary key, n int not null, tag int unique)",
          "create table entry(id serial primary key, acc int references acc on delete cascade)",
          "create index by_n on acc(n)",
          "insert into acc select x, 100, x from generate_series(1, " + ACCOUNTS + ") x");
      transport.lagAndCatchUp(3);
      var people = new ArrayList<Future<Boolean>>();
      for (int i = 0; i < 3; i++) {
        var chance = new Random(i);
        people.add(threads.submit(() -> use(db, chance)));
      }
      for (int i = 0; i < CRASHES; i++) {
        transport.kill(i % 2);
        assertTrue(commits.tryAcquire(COMMITS_A_CRASH, 60, TimeUnit.SECONDS), "nobody goes on");
        transport.restart(i % 2);
      }
      isOver.set(true);
      for (Future<Boolean> one : people) {
        assertTrue(one.get());
      }

      assertEquals("", Local.problems(first, "acc, entry"));
      assertEquals("" + 100 * ACCOUNTS, rows(first, "select sum(n) from acc"));
    }
  }

  /// The check reads rows and index entries in separate requests, and must see one state in all.
  @Test
  void checkTableFindsNoDamageWhileAReplicaCatchesUp() throws SQLException {
    var transport = new InMemoryTransport(new FakeStore(5, "sql"), "oregon", "belgium");
    transport.kill(1);
    try (Database db = Meridian.connect(transport, Options.defaults());
        Connection c = MeridianDriver.connect(db)) {
      each(
          c, "create table acc(id int primary key, n int unique)", "insert into acc values (1, 0)");
      for (int i = 0; i < 20; i++) {
        each(c, "update acc set n = n + 1");
      }
      transport.lagAndCatchUp(20);
      transport.restart(1);
      transport.kill(0);

      assertEquals("", Local.problems(c, "acc"));
    }
  }

  private boolean use(Database db, Random chance) throws SQLException {
    try (Connection c = MeridianDriver.connect(db)) {
      while (!isOver.get()) {
        try {
          each(c, statements(chance));
          commits.release();
        } catch (SQLException e) {
          if (!USUAL.contains(e.getSQLState())) {
            throw e;
          }
          each(c, "rollback");
        }
      }
      return true;
    }
  }

  private static String[] statements(Random chance) {
    int one = 1 + chance.nextInt(ACCOUNTS);
    int other = 1 + chance.nextInt(ACCOUNTS);
    int poor = ACCOUNTS + 1 + chance.nextInt(3);
    return switch (chance.nextInt(5)) {
      case 0 -> new String[] {"delete from acc where id = " + poor};
      case 1 -> new String[] {"insert into entry(acc) values (" + poor + ")"};
      case 2 ->
          new String[] {
            "insert into acc values (%d, 0, %d) on conflict (id) do update set tag = excluded.tag"
                .formatted(poor, chance.nextInt(2 * ACCOUNTS))
          };
      default ->
          new String[] {
            "begin",
            "update acc set n = n - 7 where id = " + one,
            "update acc set n = n + 7 where id = " + other,
            "insert into entry(acc) values (" + one + ")",
            "commit"
          };
    };
  }
}
