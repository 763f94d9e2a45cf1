package meridian.harness.torture;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import meridian.checker.Level;
import meridian.harness.workload.Findings;

/// Checks the rows of transactions that no commit validates, which the history cannot do.
///
/// Transfers move coins between purses, and count the moves of each purse. An audit must find all
/// coins, and at least the moves that were acknowledged before it began.
final class SqlPurses {
  static final int COUNT = 4;

  static final String TABLE =
      "create table if not exists purse_$(id int primary key, coins int default 0, moves int default 0)";

  static final String ROWS =
      "insert into purse_$(id) select generate_series(0, %d) on conflict do nothing"
          .formatted(COUNT - 1);

  private static final List<String> BEGINS =
      List.of("begin", "begin read only", "begin isolation level repeatable read");

  private static final String ALL = "select id, coins, moves from purse_$";

  /// The first has one query, and the second has two.
  static final List<List<String>> AUDITS =
      List.of(
          List.of(ALL),
          List.of(ALL + " where id < " + COUNT / 2, ALL + " where id >= " + COUNT / 2));

  private final AtomicLongArray acknowledged = new AtomicLongArray(COUNT);
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();

  /// Runs a transfer or an audit.
  boolean step(SqlStore store, Random random) throws SQLException {
    if (random.nextBoolean()) {
      int from = random.nextInt(COUNT);
      transfer(store, from, (from + 1 + random.nextInt(COUNT - 1)) % COUNT);
    } else {
      audit(
          store,
          BEGINS.get(random.nextInt(BEGINS.size())),
          AUDITS.get(random.nextInt(AUDITS.size())));
    }
    return true;
  }

  void transfer(SqlStore store, int from, int to) throws SQLException {
    String update =
        "update purse_$ set coins = coins + case id when %d then -1 else 1 end, moves = moves + 1 where id in (%d, %d) returning id, moves"
            .formatted(from, from, to);
    for (List<String> row : store.execute(update)) {
      acknowledged.accumulateAndGet((int) number(row, 0), number(row, 1), Math::max);
    }
  }

  /// @param queries they read each purse once
  void audit(SqlStore store, String begin, List<String> queries) throws SQLException {
    long[] least = IntStream.range(0, COUNT).mapToLong(acknowledged::get).toArray();
    var rows = new ArrayList<List<String>>();
    try {
      store.execute(begin);
      for (String query : queries) {
        rows.addAll(store.execute(query));
      }
      judge(rows, least, begin);
      store.execute("rollback");
    } catch (SQLException error) {
      store.disconnect(); // ends the transaction
      throw error;
    }
  }

  private void judge(List<List<String>> rows, long[] least, String begin) {
    if (rows.size() != COUNT || rows.stream().mapToLong(row -> number(row, 1)).sum() != 0) {
      violations.add(
          "after `%s`, queries returned a state that never existed: %s".formatted(begin, rows));
    }
    for (List<String> row : rows) {
      long moves = least[(int) number(row, 0)];
      if (number(row, 2) < moves) {
        violations.add(
            "after `%s`, a query missed the acknowledged move %d of the purse %s"
                .formatted(begin, moves, row));
      }
    }
  }

  private static long number(List<String> row, int column) {
    return Long.parseLong(row.get(column));
  }

  void report(Findings findings) {
    violations.forEach(what -> findings.add(Level.SERIALIZABLE, what));
  }
}
