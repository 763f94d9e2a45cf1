package meridian.sql;

import java.sql.SQLException;
import java.time.Duration;
import meridian.sql.h2.lock.LockPolicy;

/// A session's settings for row locks, isolation and atomicity.

public final class LockSettings {

  /// Whether SQL text has asked for a level above READ COMMITTED for this transaction alone.
  private boolean isTransactionStronger;

  private boolean allowsReadCommitted;
  private boolean wantsStrongerLevel;
  private boolean allowsPieces;
  private boolean restartsAtCommit;
  private Duration timeout = Duration.ZERO;

  /// Sets `meridian.read_committed`. Without it, READ COMMITTED transactions are serializable.
  public void allowReadCommitted(boolean on) {
    allowsReadCommitted = on;
  }

  /// Sets whether the application has asked for a level above READ COMMITTED.
  public void requestStrongerLevel(boolean on) {
    wantsStrongerLevel = on;
  }

  /// Sets `meridian.large_changes`: whether a large statement may commit in several transactions.
  public void allowPieces(boolean on) {
    allowsPieces = on;
  }

  public boolean allowsPieces() {
    return allowsPieces;
  }

  /// Sets whether a sequence's RESTART WITH belongs to the open transaction. By default it takes
  /// effect at once.
  public void setRestartsAtCommit(boolean on) {
    restartsAtCommit = on;
  }

  public boolean restartsAtCommit() {
    return restartsAtCommit;
  }

  /// Sets `lock_timeout`; zero for none.
  public void setTimeout(Duration limit) {
    timeout = limit;
  }

  Duration timeout() {
    return timeout;
  }

  /// Whether the next transaction runs at READ COMMITTED.
  public boolean isReadCommitted() {
    return allowsReadCommitted && !wantsStrongerLevel;
  }

  LockPolicy policy(boolean isReadCommitted, boolean isRepeatable) {
    return new LockPolicy(
        isReadCommitted, timeout, isRepeatable, wantsStrongerLevel || isTransactionStronger, false);
  }

  /// Adopts the isolation level of a BEGIN or SET that has succeeded.
  void adoptLevel(boolean isStronger, boolean isForSession) {
    if (isForSession) {
      wantsStrongerLevel = isStronger;
    } else {
      isTransactionStronger |= isStronger;
    }
  }

  void endTransaction() {
    isTransactionStronger = false;
  }

  /// Refuses a BEGIN or SET that asks for a level which the session would not provide.
  void checkLevel(boolean isStronger) throws SQLException {
    if (isStronger && isReadCommitted()) {
      throw new SQLException(
          "with meridian.read_committed, the driver does not take an isolation level from SQL: call Connection.setTransactionIsolation",
          "0A000");
    }
  }

  void set(String name, String value) throws SQLException {
    if (name.equals("lock_timeout")) {
      timeout =
          value.equals("default")
              ? Duration.ZERO
              : AsOfTimeParser.duration(value.matches("\\d+") ? value + "ms" : value)
                  .orElseThrow(
                      () ->
                          new SQLException(
                              "invalid lock_timeout: use milliseconds, or a duration such as '2s'",
                              "22023"));
    } else if (name.equals("meridian.large_changes")) {
      if (!value.matches("atomic|pieces|default")) {
        throw new SQLException("invalid meridian.large_changes: use atomic or pieces", "22023");
      }
      allowsPieces = value.equals("pieces");
    } else if (value.matches("on|true|off|false|default")) {
      allowsReadCommitted = value.matches("on|true");
    } else {
      throw new SQLException("invalid meridian.read_committed: use on or off", "22023");
    }
  }
}
