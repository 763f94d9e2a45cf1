package meridian.sql.engine.session;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// The cursors of a session, which move only forward.
final class Cursors {
  /// @param isHeld whether it outlives its transaction
  private record Cursor(Portal portal, boolean isHeld) {}

  private final Map<String, Cursor> byName = new LinkedHashMap<>();

  /// The cursors that the open transaction has declared, oldest first.
  private final List<Cursor> uncommitted = new ArrayList<>();

  void requireUnused(String name) {
    if (byName.containsKey(name)) {
      throw SqlState.DUPLICATE_CURSOR.error("cursor \"%s\" already exists", name);
    }
  }

  void add(String name, Portal portal, boolean isHeld, boolean isInBlock) {
    var cursor = new Cursor(portal, isHeld);
    byName.put(name, cursor);
    if (isInBlock) {
      uncommitted.add(cursor);
    }
  }

  Optional<List<Field>> fields(String name) {
    return Optional.ofNullable(byName.get(name))
        .flatMap(cursor -> cursor.portal().result().fields());
  }

  /// The cursor advances at once, however many of the rows the client then reads.
  StatementResult fetch(Request.Fetch fetch, Memory memory) {
    StatementResult source = named(fetch.cursor()).portal().result();
    var rows = new RowBuffer(memory.open());
    long count = 0;
    while (count < fetch.count()) {
      List<@Nullable Object[]> batch =
          source.rows().next((int) Math.min(Batches.SIZE, fetch.count() - count));
      if (batch.isEmpty()) {
        break;
      }
      count += batch.size();
      if (!fetch.isMove()) {
        batch.forEach(rows::add);
      }
    }
    return fetch.isMove()
        ? StatementResult.of("MOVE", count)
        : new StatementResult("FETCH", source.fields(), rows.reader(), count);
  }

  void close(String name) {
    close(List.of(named(name)));
  }

  void closeAll() {
    close(List.copyOf(byName.values()));
  }

  /// Returns an action that closes the cursors that are declared later.
  Runnable savepoint() {
    int count = uncommitted.size();
    return () -> {
      List<Cursor> later = uncommitted.subList(count, uncommitted.size());
      close(later);
      later.clear();
    };
  }

  void endTransaction(boolean hasCommitted) {
    close(uncommitted.stream().filter(cursor -> !hasCommitted || !cursor.isHeld()).toList());
    uncommitted.clear();
  }

  private void close(List<Cursor> cursors) {
    cursors.forEach(cursor -> cursor.portal().close());
    byName.values().removeIf(cursor -> cursor.portal().isClosed());
  }

  private Cursor named(String name) {
    Cursor cursor = byName.get(name);
    if (cursor == null) {
      throw SqlState.INVALID_CURSOR_NAME.error("cursor \"%s\" does not exist", name);
    }
    return cursor;
  }
}
