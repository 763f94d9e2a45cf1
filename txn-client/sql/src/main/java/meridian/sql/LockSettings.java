package meridian.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.model.Invariant;
import meridian.sql.dialect.Dialect;
import meridian.sql.h2.LockPolicy;

/// A session's settings for row locks, isolation and atomicity.

public final class LockSettings {
  private static final Pattern SET =
      Pattern.compile(
          "(?is)\\s*SET\\s+(?:SESSION\\s+)?(lock_timeout|meridian\\.read_committed|meridian\\.large_changes)\\s*(?:TO\\s|=)\\s*'?([\\w. ]*?)'?[\\s;]*");
  private static final Pattern STRONGER_LEVEL =
      Pattern.compile(
          "(?is)\\s*(BEGIN|START|SET)\\b[^']*\\bISOLATION\\s+LEVEL\\s+(SERIALIZABLE|REPEATABLE).*");

  private static final Pattern SESSION_LEVEL =
      Pattern.compile("(?is)\\s*SET\\s+SESSION\\s+CHARACTERISTICS\\b.*\\bISOLATION\\b.*");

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
        isReadCommitted, timeout, isRepeatable, wantsStrongerLevel || isTransactionStronger);
  }

  /// Adopts the isolation level of a BEGIN or SET that has succeeded, if it names one.
  void adoptLevel(String sql) throws SQLException {
    String text = Dialect.withoutComments(sql);
    boolean isStronger = STRONGER_LEVEL.matcher(text).matches();
    if (SESSION_LEVEL.matcher(text).matches()) {
      wantsStrongerLevel = isStronger;
    } else {
      isTransactionStronger |= isStronger;
    }
  }

  void endTransaction() {
    isTransactionStronger = false;
  }

  /// Returns whether a statement changes these settings.
  ///
  /// @throws SQLException if it asks for a level that the session would not provide
  boolean isSetBy(String sql) throws SQLException {
    if (isReadCommitted() && STRONGER_LEVEL.matcher(Dialect.withoutComments(sql)).matches()) {
      throw new SQLException(
          "with meridian.read_committed, the driver does not take an isolation level from SQL: call Connection.setTransactionIsolation",
          "0A000");
    }
    return SET.matcher(sql).matches();
  }

  /// Executes a statement that [#isSetBy] has recognized.
  void set(String sql) throws SQLException {
    Matcher set = SET.matcher(sql);
    Invariant.check(set.matches(), "not a lock setting: %s", sql);
    String value = set.group(2).toLowerCase(Locale.ROOT);
    if (set.group(1).equalsIgnoreCase("lock_timeout")) {
      timeout =
          value.equals("default")
              ? Duration.ZERO
              : AsOfTimeParser.duration(value.matches("\\d+") ? value + "ms" : value)
                  .orElseThrow(
                      () ->
                          new SQLException(
                              "invalid lock_timeout: use milliseconds, or a duration such as '2s'",
                              "22023"));
    } else if (set.group(1).equalsIgnoreCase("meridian.large_changes")) {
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
