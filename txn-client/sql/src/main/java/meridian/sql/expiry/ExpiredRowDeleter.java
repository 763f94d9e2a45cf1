package meridian.sql.expiry;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Prepared;
import meridian.sql.engine.session.Session;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import org.jspecify.annotations.Nullable;

/// Deletes the expired rows of one table with ordinary DELETE statements, so that expiry leaves no
/// dangling index entries or foreign keys (rule X11).
final class ExpiredRowDeleter {
  private static final int BATCH_ROWS = 1_000;
  private static final long LOCK_MILLIS = 10_000;

  private final Database database;
  private final Session session;
  private final ExpiryPolicy policy;
  private int batchRows = BATCH_ROWS;
  private long resumeNanos = System.nanoTime();
  private Optional<Value> ownLock = Optional.empty();

  /// The number of rows that this pass could not delete. They are skipped so that they do not block
  /// other rows.
  private long skipped;

  private Optional<SqlError> lastFailure = Optional.empty();

  ExpiredRowDeleter(Database database, Session session, ExpiryPolicy policy) {
    this.database = database.withReservedKeys();
    this.session = session;
    this.policy = policy;
  }

  void pause(Duration time) {
    resumeNanos = System.nanoTime() + time.toNanos();
  }

  /// Deletes the next batch of expired rows.
  ///
  /// @return whether more rows may have expired
  /// @throws SqlError if a statement fails, or at the end of a pass that has skipped rows
  boolean deleteBatch() {
    if (System.nanoTime() - resumeNanos < 0 || !ExpiryPolicy.holdsInstants(policy.column())) {
      return false;
    }
    // Use the cluster's time, because this machine's clock may be ahead.
    Instant now = Instant.ofEpochMilli(database.now().millis());
    List<List<@Nullable Object>> keys = find(now);
    if (!keys.isEmpty() && lock()) {
      long skippedBefore = skipped;
      if (delete(keys, now) > 0 || skipped > skippedBefore) {
        return true;
      }
    }
    endPass();
    return false;
  }

  private void endPass() {
    Optional<SqlError> met = lastFailure;
    lastFailure = Optional.empty();
    skipped = 0;
    batchRows = BATCH_ROWS;
    if (met.isPresent()) {
      throw met.get();
    }
  }

  /// The keys of the next expired rows.
  List<List<@Nullable Object>> find(Instant now) {
    String sql =
        "SELECT %1$s FROM %2$s WHERE %3$s <= %4$s ORDER BY %3$s LIMIT %5$d OFFSET %6$d"
            .formatted(
                String.join(", ", keyNames()),
                table(),
                deadline(),
                literal(now),
                batchRows,
                skipped);
    // A read-only transaction does not conflict with writers.
    return inTransaction(
        "BEGIN READ ONLY",
        () -> {
          List<List<@Nullable Object>> keys = new ArrayList<>();
          try (Portal found = session.execute(sql)) {
            found.result().rows().forEach(row -> keys.add(Arrays.asList(row)));
          }
          return keys;
        });
  }

  /// Acquires or extends the table's expiry lock, whose only purpose is to avoid conflicts between
  /// processes.
  private boolean lock() {
    Key key = SqlKeyLayout.note(policy.table().number(), "expiry");
    long nowMillis = database.now().millis();
    Optional<Value> held = database.get(key);
    long untilMillis = held.map(value -> value.asNumber().orElse(0)).orElse(0L);
    Value next = Value.number(nowMillis + LOCK_MILLIS);
    boolean isLocked =
        (held.equals(ownLock) || untilMillis <= nowMillis)
            && database.compareAndSet(key, held, next);
    ownLock = isLocked ? Optional.of(next) : Optional.empty();
    return isLocked;
  }

  /// Deletes a batch of expired rows. If the batch violates a constraint or exceeds a limit, it is
  /// bisected, and single rows that fail are skipped.
  ///
  /// @return how many rows were deleted
  int delete(List<List<@Nullable Object>> keys, Instant now) {
    try {
      return deleteAtomically(keys, now);
    } catch (SqlError failed) {
      if (!failed.state().matches("(23|54).*")) {
        batchRows =
            Math.max(1, keys.size() / 2); // Smaller batches conflict and time out less often.
        throw failed;
      }
      if (keys.size() == 1) {
        skipped++;
        lastFailure = Optional.of(failed);
        return 0;
      }
      int half = keys.size() / 2;
      return delete(keys.subList(0, half), now) + delete(keys.subList(half, keys.size()), now);
    }
  }

  /// Deletes rows in one transaction. It checks the policy and each deadline again, since both may
  /// have changed since `find`.
  private int deleteAtomically(List<List<@Nullable Object>> keys, Instant now) {
    List<String> names = keyNames();
    String isRow =
        IntStream.range(0, names.size())
            .mapToObj(i -> names.get(i) + " = $" + (i + 1))
            .collect(Collectors.joining(" AND "));
    String sql =
        "DELETE FROM %s WHERE %s AND %s <= %s".formatted(table(), isRow, deadline(), literal(now));
    return inTransaction(
        "BEGIN",
        () -> {
          if (!ExpiryPolicy.all(session.catalog()).contains(policy)) {
            return 0;
          }
          Prepared delete = session.prepare(sql, List.of());
          int deleted = 0;
          for (List<@Nullable Object> key : keys) {
            try (Portal done = session.execute(delete, key)) {
              deleted += Math.toIntExact(done.result().count());
            }
          }
          return deleted;
        });
  }

  private <T> T inTransaction(String begin, Supplier<T> work) {
    session.execute(begin).close();
    try {
      T result = work.get();
      session.execute("COMMIT").close();
      return result;
    } finally {
      if (session.status() != Session.Status.IDLE) {
        session.execute("ROLLBACK").close();
      }
    }
  }

  private static String literal(Instant time) {
    return "TIMESTAMPTZ " + Token.literal(time.toString());
  }

  private String table() {
    QualifiedName name = new Names(session.knownCatalog(), List.of()).of(policy.table());
    return Token.quoted(name.schema()) + "." + Token.quoted(name.name());
  }

  private String deadline() {
    return Token.quoted(policy.column().name());
  }

  private List<String> keyNames() {
    return policy.keyColumns().stream().map(column -> Token.quoted(column.name())).toList();
  }
}
