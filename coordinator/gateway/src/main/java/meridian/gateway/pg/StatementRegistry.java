package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.gateway.access.MessageBudget;

/// The prepared statements and portals of a session, within limits on their number and memory. The
/// empty name is that of the unnamed statement or portal, which the next one replaces.
final class StatementRegistry implements AutoCloseable {
  static final int COUNT_MAX = 1_000;

  /// A registered statement or portal with its memory reservation.
  ///
  /// @param serial the entry's position in order of creation
  /// @param isHeld whether the entry outlives its transaction
  private record Entry<T>(T value, MessageBudget.Reservation memory, long serial, boolean isHeld) {}

  private final MessageBudget budget;
  private final Map<String, Entry<PgPreparedStatement>> statements = new HashMap<>();
  private final Map<String, Entry<Portal>> portals = new HashMap<>();
  private long serial;
  private long committedSerial;

  StatementRegistry(MessageBudget budget) {
    this.budget = budget;
  }

  PgPreparedStatement statement(String name) throws SQLException {
    return find(statements, name, "prepared statement", "26000").value();
  }

  Portal portal(String name) throws SQLException {
    return portalEntry(name).value();
  }

  private Entry<Portal> portalEntry(String name) throws SQLException {
    return find(portals, name, "cursor", "34000");
  }

  private static <T> T find(Map<String, T> entries, String name, String kind, String state)
      throws SQLException {
    return Optional.ofNullable(entries.get(name))
        .orElseThrow(() -> new SQLException(kind + " \"" + name + "\" does not exist", state));
  }

  void add(String name, PgPreparedStatement statement) throws SQLException {
    prepareToAdd(statements, name, "prepared statement", "42P05");
    statements.put(name, entry(statement, name.length() + statement.bytes(), true));
  }

  void add(String name, Portal portal, boolean isHeld) throws SQLException {
    prepareToAdd(portals, name, "cursor", "42P03");
    // Charge a named portal for its statement too, which it keeps in memory even after the
    // statement is closed.
    long statementBytes = name.isEmpty() ? 0 : portal.statement().bytes();
    portals.put(
        name, entry(portal, name.length() + statementBytes + portal.binding().bytes(), isHeld));
  }

  /// Keeps the unread rows of a portal for later messages.
  void retain(String portal, Result rows) throws SQLException {
    if (!portalEntry(portal).memory().grow(rows.bufferedBytes())) {
      closePortal(portal);
      throw outOfMemory();
    }
  }

  private <T> void prepareToAdd(
      Map<String, Entry<T>> entries, String name, String kind, String state) throws SQLException {
    if (name.isEmpty()) {
      remove(entries, name);
    } else if (entries.containsKey(name)) {
      throw new SQLException(kind + " \"" + name + "\" already exists", state);
    } else if (entries.size() - (entries.containsKey("") ? 1 : 0) >= COUNT_MAX) {
      throw new SQLException(
          "a connection may have %d %ss: close some".formatted(COUNT_MAX, kind), "54000");
    }
  }

  private <T> Entry<T> entry(T value, long bytes, boolean isHeld) throws SQLException {
    MessageBudget.Reservation memory = budget.reserve();
    if (!memory.grow(bytes)) {
      throw outOfMemory();
    }
    return new Entry<>(value, memory, ++serial, isHeld);
  }

  private SQLException outOfMemory() {
    return new SQLException(
        "the prepared statements and cursors of this gateway exceed %d MiB: close some, or increase its heap"
            .formatted(budget.limitBytes() >> 20),
        "53200");
  }

  void closeStatement(String name) {
    remove(statements, name);
  }

  void closePortal(String name) {
    remove(portals, name);
  }

  void closeStatements() {
    removeIf(statements, _ -> true);
  }

  void closePortals() {
    removeIf(portals, _ -> true);
  }

  long mark() {
    return serial;
  }

  /// Closes the portals that were created after a [#mark].
  void rollbackTo(long mark) {
    removeIf(portals, entry -> entry.serial() > mark);
  }

  void rollback() {
    rollbackTo(committedSerial);
  }

  void commit() {
    removeIf(portals, entry -> !entry.isHeld());
    committedSerial = serial;
  }

  private static <T> void remove(Map<String, Entry<T>> entries, String name) {
    Optional.ofNullable(entries.remove(name)).ifPresent(entry -> entry.memory().close());
  }

  private static <T> void removeIf(Map<String, Entry<T>> entries, Predicate<Entry<T>> condition) {
    for (Iterator<Entry<T>> all = entries.values().iterator(); all.hasNext(); ) {
      Entry<T> entry = all.next();
      if (condition.test(entry)) {
        entry.memory().close();
        all.remove();
      }
    }
  }

  @Override
  public void close() {
    closeStatements();
    closePortals();
  }
}
