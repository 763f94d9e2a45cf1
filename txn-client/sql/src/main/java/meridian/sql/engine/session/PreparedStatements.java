package meridian.sql.engine.session;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.engine.types.SqlState;

/// The statements that a session has prepared, by PREPARE or through the protocol. The empty name
/// is that of the unnamed statement, which the next one replaces.
public final class PreparedStatements {
  private record Entry(Prepared statement, Runnable release) {}

  private final Quota quota;
  private final Map<String, Entry> byName = new HashMap<>();

  PreparedStatements(Quota quota) {
    this.quota = quota;
  }

  public Optional<Prepared> find(String name) {
    return Optional.ofNullable(byName.get(name)).map(Entry::statement);
  }

  public Prepared get(String name) {
    return find(name)
        .orElseThrow(
            () ->
                SqlState.INVALID_SQL_STATEMENT_NAME.error(
                    "prepared statement \"%s\" does not exist", name));
  }

  public void add(String name, Prepared statement) {
    add(name, statement, statement.bytes());
  }

  void add(String name, Prepared statement, long bytes) {
    if (name.isEmpty()) {
      remove(name);
    } else if (byName.containsKey(name)) {
      throw SqlState.DUPLICATE_PREPARED_STATEMENT.error(
          "prepared statement \"%s\" already exists", name);
    } else {
      quota.checkCount(byName.size() - (byName.containsKey("") ? 1 : 0), "prepared statements");
    }
    byName.put(name, new Entry(statement, quota.memory().reserve(name.length() + bytes)));
  }

  /// Does nothing if there is no such statement.
  public void remove(String name) {
    Entry entry = byName.remove(name);
    if (entry != null) {
      entry.release().run();
    }
  }

  /// Like [#remove], but the statement must exist.
  void deallocate(String name) {
    var _ = get(name);
    remove(name);
  }

  void clear() {
    List.copyOf(byName.keySet()).forEach(this::remove);
  }
}
