package meridian.sql.engine.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.model.Key;
import meridian.sql.catalog.Catalog;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The portals of a session that have a name, from DECLARE or from the protocol. The empty name is
/// that of the unnamed portal, which the next one replaces.
public final class Cursors {
  /// @param serial its position in the order of creation
  /// @param isHeld whether it outlives its transaction
  private record Cursor(Portal portal, long serial, boolean isHeld) {}

  private final Quota quota;
  private final Map<String, Cursor> byName = new HashMap<>();
  private long serial;

  /// The last cursor that existed when the last transaction ended.
  private long serialCommitted;

  /// The cursors from DECLARE that would still need their tables in PostgreSQL, which stores the
  /// rows of a held one at the commit.
  private final Map<Portal, CursorRows> reading = new HashMap<>();

  /// The portals that the running statement has moved.
  private final List<Portal> advanced = new ArrayList<>();

  Cursors(Quota quota) {
    this.quota = quota;
  }

  public Portal get(String name) {
    Cursor cursor = byName.get(name);
    if (cursor == null) {
      throw SqlState.INVALID_CURSOR_NAME.error("cursor \"%s\" does not exist", name);
    }
    return cursor.portal();
  }

  /// Closes a portal, if it exists.
  public void remove(String name) {
    Cursor cursor = byName.get(name);
    if (cursor != null) {
      cursor.portal().close();
    }
  }

  /// Accounts for the unread rows of a portal that stays open.
  public void retain(Portal portal) {
    portal.onClose(quota.memory().reserve(portal.bytes()));
  }

  /// Notes that the running statement moves a portal. If the statement fails, the portal does too,
  /// because its next fetch would skip the rows that were not sent.
  public void advance(Portal portal) {
    if (!advanced.contains(portal)) {
      advanced.add(portal);
    }
  }

  void requireUnused(String name) {
    if (name.isEmpty()) {
      remove(name);
    } else if (byName.containsKey(name)) {
      throw SqlState.DUPLICATE_CURSOR.error("cursor \"%s\" already exists", name);
    } else {
      quota.checkCount(byName.size() - (byName.containsKey("") ? 1 : 0), "cursors");
    }
  }

  /// Closes the portal if it cannot be added.
  ///
  /// @param isInBlock whether a rollback closes it
  void add(String name, Portal portal, boolean isHeld, boolean isInBlock) {
    try {
      requireUnused(name);
      // A named portal keeps its statement in memory, even after that has been closed.
      long bytes = name.isEmpty() ? portal.binding().arguments().bytes() : portal.binding().bytes();
      portal.onClose(quota.memory().reserve(name.length() + bytes + portal.bytes()));
    } catch (RuntimeException refused) {
      portal.close();
      throw refused;
    }
    byName.put(name, new Cursor(portal, isInBlock ? ++serial : 0, isHeld));
    portal.onClose(
        () -> {
          byName.remove(name);

          reading.remove(portal);
        });
  }

  /// Like [#add], for DECLARE.
  void declare(String name, Portal portal, CursorRows rows, boolean isHeld, boolean isInBlock) {
    add(name, portal, isHeld, isInBlock);
    if (isInBlock) {
      reading.put(portal, rows);
    }
    try {
      portal.onClose(quota.memory().reserve(rows.bytes()));
    } catch (RuntimeException refused) {
      portal.close();
      throw refused;
    }
  }

  /// Tells the cursors that their transaction has changed a row.
  void observeChange(Supplier<Key> row) {
    reading.values().forEach(rows -> rows.observeChange(row));
  }

  /// Whether a cursor reads a table, or a table of which that is a partition.
  boolean reads(long table, Catalog catalog) {
    return !reading.isEmpty()
        && (reading.keySet().stream().anyMatch(portal -> portal.binding().statement().uses(table))
            || catalog
                .table(table)
                .flatMap(one -> one.partitioning().parent())
                .filter(parent -> reads(parent, catalog))
                .isPresent());
  }

  Optional<List<Field>> fields(String name) {
    return Optional.ofNullable(byName.get(name))
        .flatMap(cursor -> cursor.portal().binding().statement().fields());
  }

  /// The cursor advances at once, however many of the rows the client then reads.
  StatementResult fetch(Request.Fetch fetch, Memory memory) {
    Portal portal = get(fetch.cursor());
    StatementResult source = portal.result();
    if (source.fields().isEmpty()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "portal \"%s\" has no rows to fetch: execute it first", fetch.cursor());
    }
    portal.requireRunnable();
    advance(portal);
    var rows = new RowBuffer(memory.open());
    long count = move(portal, fetch, fetch.isMove() ? _ -> {} : rows::add);
    return fetch.isMove()
        ? StatementResult.of("MOVE", count)
        : new StatementResult("FETCH", source.fields(), rows.reader(), count);
  }

  private static long move(Portal portal, Request.Fetch fetch, Consumer<@Nullable Object[]> rows) {
    Batches source = portal.result().rows();
    if (source instanceof CursorPosition declared) {
      return declared.move(fetch, rows);
    }
    if (fetch.way() != Request.Fetch.Way.EACH || fetch.count() <= 0) {
      throw SqlError.unsupported("this movement of a portal", "use DECLARE with SCROLL");
    }
    return CursorPosition.forward(source, fetch.count(), rows);
  }

  void close(String name) {
    get(name).close();
  }

  void closeAll() {
    closeIf(_ -> true);
  }

  /// Returns an action that closes the cursors that are declared later.
  Runnable savepoint() {
    long last = serial;
    return () -> closeIf(cursor -> cursor.serial() > last);
  }

  void endStatement(boolean hasFailed) {
    if (hasFailed) {
      advanced.forEach(Portal::fail);
    }
    advanced.clear();
  }

  void endTransaction(boolean hasCommitted) {
    closeIf(cursor -> !cursor.isHeld() || (!hasCommitted && cursor.serial() > serialCommitted));
    serialCommitted = serial;
    reading.clear();
    advanced.removeIf(Portal::isClosed);
  }

  private void closeIf(Predicate<Cursor> condition) {
    for (Cursor cursor : byName.values().toArray(Cursor[]::new)) {
      if (condition.test(cursor)) {
        cursor.portal().close();
      }
    }
  }
}
