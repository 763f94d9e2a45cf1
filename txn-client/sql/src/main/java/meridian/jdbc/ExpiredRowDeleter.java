package meridian.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.SqlSession;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.syntax.Token;

/// Deletes the expired rows of one table with ordinary DELETE statements, so that expiry leaves no
/// dangling index entries or foreign keys (rule X11).
final class ExpiredRowDeleter {
  private static final int BATCH_ROWS = 1_000;
  private static final long LOCK_MILLIS = 10_000;

  private final Connection connection;
  private final ExpiryPolicy policy;
  private int batchRows = BATCH_ROWS;
  private long resumeNanos = System.nanoTime();
  private Optional<Value> ownLock = Optional.empty();

  /// The number of rows that this pass could not delete. They are skipped so that they do not block
  /// other rows.
  private long skipped;

  private Optional<SQLException> lastFailure = Optional.empty();

  ExpiredRowDeleter(Connection connection, ExpiryPolicy policy) {
    this.connection = connection;
    this.policy = policy;
  }

  void pause(Duration time) {
    resumeNanos = System.nanoTime() + time.toNanos();
  }

  /// Deletes the next batch of expired rows.
  ///
  /// @return whether more rows may have expired
  /// @throws SQLException if a statement fails, or at the end of a pass that has skipped rows
  boolean deleteBatch() throws SQLException {
    if (System.nanoTime() - resumeNanos < 0 || !ExpiryPolicy.holdsInstants(policy.column())) {
      return false;
    }
    // Use the cluster's time, because this machine's clock may be ahead.
    OffsetDateTime now =
        Instant.ofEpochMilli(session().database().now().millis()).atOffset(ZoneOffset.UTC);
    List<List<Object>> keys = find(now);
    if (!keys.isEmpty() && lock()) {
      long skippedBefore = skipped;
      if (delete(keys, now) > 0 || skipped > skippedBefore) {
        return true;
      }
    }
    endPass();
    return false;
  }

  private void endPass() throws SQLException {
    Optional<SQLException> met = lastFailure;
    lastFailure = Optional.empty();
    skipped = 0;
    batchRows = BATCH_ROWS;
    if (met.isPresent()) {
      throw met.get();
    }
  }

  /// The keys of the next expired rows.
  List<List<Object>> find(OffsetDateTime now) throws SQLException {
    String sql =
        "SELECT %1$s FROM %2$s WHERE %3$s <= ? ORDER BY %3$s LIMIT ? OFFSET ?"
            .formatted(String.join(", ", keyNames()), table(), deadline());
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      query.setFetchSize(BATCH_ROWS); // stream from a snapshot, to avoid conflicts with writers
      query.setObject(1, now);
      query.setInt(2, batchRows);
      query.setLong(3, skipped);
      ResultSet rows = query.executeQuery();
      int width = policy.keyColumns().size();
      List<List<Object>> keys = new ArrayList<>();
      while (rows.next()) {
        List<Object> key = new ArrayList<>();
        for (int column = 1; column <= width; column++) {
          key.add(exactValue(rows, column));
        }
        keys.add(key);
      }
      return keys;
    }
  }

  /// Reads a key column without loss. Dates and times use `java.time` classes, because JDBC's
  /// defaults lose precision or depend on the time zone.
  private static Object exactValue(ResultSet rows, int column) throws SQLException {
    return switch (rows.getMetaData().getColumnType(column)) {
      case Types.DATE -> rows.getObject(column, LocalDate.class);
      case Types.TIME -> rows.getObject(column, LocalTime.class);
      case Types.TIMESTAMP -> rows.getObject(column, LocalDateTime.class);
      default -> rows.getObject(column);
    };
  }

  /// Acquires or extends the table's expiry lock, whose only purpose is to avoid conflicts between
  /// processes.
  private boolean lock() throws SQLException {
    Database database = session().database();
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
  int delete(List<List<Object>> keys, OffsetDateTime now) throws SQLException {
    try {
      return deleteAtomically(keys, now);
    } catch (SQLException failed) {
      if (!String.valueOf(failed.getSQLState()).matches("(23|54).*")) {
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
  private int deleteAtomically(List<List<Object>> keys, OffsetDateTime now) throws SQLException {
    String sql =
        "DELETE FROM %s WHERE %s = ? AND %s <= ?"
            .formatted(table(), String.join(" = ? AND ", keyNames()), deadline());
    session().begin();
    try (PreparedStatement delete = connection.prepareStatement(sql)) {
      if (!ExpiryPolicy.all(session().catalog()).contains(policy)) {
        return 0;
      }
      for (List<Object> key : keys) {
        for (int i = 0; i < key.size(); i++) {
          delete.setObject(i + 1, key.get(i));
        }
        delete.setObject(key.size() + 1, now);
        delete.addBatch();
      }
      int deleted = Arrays.stream(delete.executeBatch()).sum();
      session().commit();
      return deleted;
    } finally {
      session().rollback();
    }
  }

  private SqlSession session() throws SQLException {
    return connection.unwrap(SqlSession.class);
  }

  private String table() {
    return Token.quoted(policy.table().name());
  }

  private String deadline() {
    return Token.quoted(policy.column().name());
  }

  private List<String> keyNames() {
    return policy.keyColumns().stream().map(column -> Token.quoted(column.name())).toList();
  }
}
