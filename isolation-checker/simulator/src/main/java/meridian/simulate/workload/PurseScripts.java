package meridian.simulate.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.workload.Workload.Sql;
import meridian.sql.syntax.SqlError;

/// The scripts of [SqlWorkload] that check the rows of transactions which no commit validates. The
/// history cannot do that, since it ignores the reads of a transaction that was rolled back.
///
/// Transfers move coins between purses in three tablespaces, and count the moves of each purse. An
/// audit must find all coins, and at least the moves that were acknowledged before it began.
final class PurseScripts {
  private static final List<String> HOMES = List.of("pg_default", "east", "west");
  private static final int PURSES = 2 * HOMES.size();

  static final List<String> SCHEMA =
      List.of(
          "create table if not exists purse(home text, id int, coins int default 0, moves int default 0, primary key(home, id)) with (tablespace_column = 'home')",
          "insert into purse(home, id) values ('pg_default', 0), ('east', 1), ('west', 2), ('pg_default', 3), ('east', 4), ('west', 5) on conflict do nothing");

  private static final String AUDIT = "select id || ' ' || coins || ' ' || moves from purse";

  private final Consumer<String> faults;
  private final int[] acknowledged = new int[PURSES];

  PurseScripts(Consumer<String> faults) {
    this.faults = faults;
  }

  /// Returns a transfer or an audit.
  Sql next(SeededRandom chance) {
    int from = (int) chance.between(0, PURSES - 1);
    int to = (from + (int) chance.between(1, PURSES - 1)) % PURSES;
    if (chance.flip()) {
      return transfer(from, to);
    }
    String begin = chance.flip() ? "begin" : "begin read only";
    String end = chance.percent(75) ? "rollback" : "commit";
    if (chance.percent(20)) {
      return SqlWorkload.atReadCommitted(audit(begin, List.of(AUDIT), end));
    }
    List<String> byHome =
        HOMES.stream().map(home -> AUDIT + " where home = '" + home + "'").toList();
    return audit(begin, chance.flip() ? byHome : List.of(AUDIT), end);
  }

  private Sql transfer(int from, int to) {
    String update =
        "update purse set coins = coins + case id when %d then -1 else 1 end, moves = moves + 1 where id in (%d, %d) returning id || ' ' || moves"
            .formatted(from, from, to);
    return sql -> {
      for (String row : sql.execute(update)) {
        int id = field(row, 0);
        acknowledged[id] = Math.max(acknowledged[id], field(row, 1));
      }
    };
  }

  /// @param queries they read each purse once
  private Sql audit(String begin, List<String> queries, String end) {
    return sql -> {
      int[] least = acknowledged.clone();
      var rows = new ArrayList<String>();
      sql.execute(begin);
      try {
        for (String query : queries) {
          rows.addAll(sql.execute(query));
        }
      } catch (SqlError error) {
        sql.execute("rollback");
        throw error;
      }
      check(rows, least, "`" + begin + "; " + String.join("; ", queries) + "`");
      sql.execute(end);
    };
  }

  private void check(List<String> rows, int[] least, String audit) {
    if (rows.size() != PURSES || rows.stream().mapToInt(row -> field(row, 1)).sum() != 0) {
      faults.accept("a state that never existed was returned by " + audit + ": " + rows);
    }
    for (String row : rows) {
      int id = field(row, 0);
      if (field(row, 2) < least[id]) {
        faults.accept(
            "the acknowledged move %d of purse %d was missed by %s: %s"
                .formatted(least[id], id, audit, rows));
      }
    }
  }

  private static int field(String row, int index) {
    return Integer.parseInt(row.split(" ", -1)[index]);
  }
}
