package meridian.harness.torture;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import meridian.harness.workload.ClientOutcome;
import meridian.history.Op;

/// An SQL-only workload of autocommit statements. They read and write registers, delete parent rows
/// while other clients insert child rows, and alter the tables that all workloads use. Its
/// invariant is that CHECK TABLE passes, and that the [SqlTallies] and [SqlPurses] are right.
final class SqlAutocommitWorkload {
  static final String NAME = "statements";

  private static final List<String> REGISTERS = List.of("a-sql", "b-sql", "y-sql", "z-sql");
  private static final int PARENTS = 4;

  /// One statement in this many is a schema change. They are rare because each aborts every open
  /// transaction on its table.
  private static final int DEFINES_EVERY = 20;

  /// The SQLSTATEs of unique and foreign key violations, which are expected results.
  private static final Set<String> REFUSALS = Set.of("23503", "23505");

  private static final List<String> CHANGES =
      List.of(
          "insert into parent_$(id, tag) values (%d, %d) on conflict (id) do update set tag = excluded.tag",
          "delete from parent_$ where id = %d and tag <> %d",
          "insert into child_$(parent, n) values (%d, %d)",
          "insert into job_$(id, name) values (%d, 'Job%d') on conflict do nothing",
          "update job_$ set state = 'done', price = %d / -4.0, tags = array[name] where lower(name) = 'job%d' and state = 'new'",
          "delete from job_$ where id = %d or price = %d / -4.0",
          "update job_$ set host = '0:0::%d' where host is null or host = '::%d/128'",
          "update child_$ set n = n + 1, parent = %d where parent = %d");

  private static final List<String> DEFINITIONS =
      List.of(
          "create index if not exists by_v_$ on odd_$(v)",
          "drop index if exists by_v_$",
          "create index if not exists by_n_$ on child_$(n)",
          "drop index if exists by_n_$",
          "create index if not exists by_half_$ on child_$((n / 2)) where parent > 1",
          "drop index if exists by_half_$",
          "alter table even_$ add column if not exists extra int default 7 not null",
          "alter table even_$ drop column if exists extra");

  private final AtomicLong values = new AtomicLong();
  private final SqlTallies tallies;
  private final SqlPurses purses;

  SqlAutocommitWorkload(SqlTallies tallies, SqlPurses purses) {
    this.purses = purses;
    this.tallies = tallies;
  }

  /// Runs one statement.
  ClientOutcome<?> step(SqlStore store, Random random) {
    if (random.nextInt(DEFINES_EVERY) == 0) {
      return store.unrecorded(() -> store.execute(any(DEFINITIONS, random)));
    }
    String key = any(REGISTERS, random);
    return switch (random.nextInt(10)) {
      case 0 -> write(store, key);
      case 1 -> read(store, List.of(key));
      case 2 -> read(store, REGISTERS);
      case 3 -> store.unrecorded(() -> tallies.incrementUnderLock(store));
      case 4 ->
          store.unrecorded(
              () ->
                  store.usesGateway()
                      ? insertChildFirst(store, random)
                      : tallies.incrementAll(store));
      case 5, 6, 7 -> store.unrecorded(() -> purses.step(store, random));
      default -> store.unrecorded(() -> change(store, random));
    };
  }

  private ClientOutcome<?> write(SqlStore store, String key) {
    String value = Long.toString(values.incrementAndGet());
    return store.recorded(
        ops -> {
          ops.add(new Op.Write(key, Optional.of(value)));
          return store.execute(SqlTables.write(key), key, key, value);
        });
  }

  private static ClientOutcome<?> read(SqlStore store, List<String> keys) {
    String sql =
        keys.stream()
            .map(key -> "select k, v from " + SqlTables.of(key) + " where k = ?")
            .collect(Collectors.joining(" union all "));
    return store.recorded(
        ops -> {
          Map<String, String> found =
              store.execute(sql, keys.toArray(String[]::new)).stream()
                  .collect(Collectors.toMap(List::getFirst, List::getLast));
          keys.forEach(key -> ops.add(new Op.Read(key, Optional.ofNullable(found.get(key)))));
          return found;
        });
  }

  private static boolean change(SqlStore store, Random random) throws SQLException {
    try {
      store.execute(
          any(CHANGES, random).formatted(1 + random.nextInt(PARENTS), 1 + random.nextInt(PARENTS)));
      return true;
    } catch (SQLException error) {
      if (REFUSALS.contains(error.getSQLState())) {
        return false;
      }
      throw error;
    }
  }

  /// Defers the foreign key, and inserts a child before a parent that may not be its own.
  private static boolean insertChildFirst(SqlStore store, Random random) throws SQLException {
    try {
      store.execute("begin");
      store.execute("alter table child_$ disable trigger all");
      store.execute(
          "insert into child_$(parent) values (%d)".formatted(1 + random.nextInt(PARENTS)));
      store.execute(
          "insert into parent_$ values (%1$d, -%1$d) on conflict do nothing"
              .formatted(1 + random.nextInt(PARENTS)));
      store.execute("alter table child_$ enable trigger all");
      store.execute("commit");
      return true;
    } catch (SQLException error) {
      store.disconnect(); // ends the transaction
      if (REFUSALS.contains(error.getSQLState()) || isRefusedOrphan(error)) {
        return false;
      }
      throw error;
    }
  }

  /// Whether the commit was refused because it would have left a child without its parent.
  private static boolean isRefusedOrphan(SQLException error) {
    return "0A000".equals(error.getSQLState())
        && String.valueOf(error.getMessage()).contains("violating foreign key");
  }

  private static String any(List<String> some, Random random) {
    return some.get(random.nextInt(some.size()));
  }
}
