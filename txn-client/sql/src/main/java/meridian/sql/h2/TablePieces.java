package meridian.sql.h2;

import java.util.ArrayDeque;
import java.util.Optional;
import meridian.model.Key;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.h2.internals.SupplierCursor;
import meridian.sql.h2.internals.TransientIndex;
import org.h2.command.Prepared;
import org.h2.command.dml.Delete;
import org.h2.command.dml.Update;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.table.TableFilter;
import org.jspecify.annotations.Nullable;

/// While it is open, each execution of an UPDATE or DELETE sees only the next piece of its table,
/// in the order of the row keys. The statement must have no [PieceObstacles].
public final class TablePieces implements AutoCloseable {
  private final Engine engine;
  private Key start = Key.EMPTY;

  /// Where the piece after the last execution's begins; empty at the table's end.
  private Optional<Key> next = Optional.empty();

  private int rows;
  private long divided = -1;

  public TablePieces(Engine engine) {
    this.engine = engine;
    this.rows = engine.steps().rows();
    engine.corrections().setPieces(Optional.of(this));
  }

  /// Moves past the piece that has committed, and returns whether rows may be left.
  public boolean advance() {
    start = next.orElse(start);
    rows = Math.min(engine.steps().rows(), rows + rows / 8 + 1);
    return next.isPresent();
  }

  /// Makes the piece smaller, and returns whether that was possible.
  public boolean shrink() {
    boolean wasLarger = rows > 1;
    rows = Math.max(1, rows / 4);
    return wasLarger;
  }

  void restrict(Prepared change) {
    TableFilter target =
        change instanceof Update update
            ? update.getTableFilter()
            : ((Delete) change).getTableFilter();
    var table = (KvTable) target.getTable();
    if (SqlKeyLayout.tableOf(start)
        .filter(number -> number != table.layout().number())
        .isPresent()) {
      throw DbException.fromUser("55006", "another session has replaced table " + table.getName());
    }
    divided = table.layout().number();
    IndexConditions.conditions(target).clear();
    next = Optional.empty();
    target.setIndex(
        new TransientIndex(table, "PIECE_BY_", table.getColumn(0)) {
          @Override
          public Cursor find(
              SessionLocal session,
              @Nullable SearchRow first,
              @Nullable SearchRow last,
              boolean reverse) {
            return piece((KvTable) getTable());
          }
        },
        false);
  }

  /// Called before a trigger or a function adds or moves rows, which a later piece might find.
  void refuseChangeOf(KvTable table) {
    if (table.layout().number() == divided) {
      throw DbException.fromUser(
          "0A000",
          "a change in pieces is not supported if a trigger or a function writes to %s or changes its keys: split the statement"
              .formatted(table.getName()));
    }
  }

  private Cursor piece(KvTable table) {
    var found = new ArrayDeque<Row>();
    for (Cursor all = table.scan().from(start, rows); found.size() < rows && all.next(); ) {
      found.add(all.get());
    }
    if (found.size() == rows) {
      next = Optional.of(table.format().key(table.format().suffix(found.getLast())).next());
    }
    return new SupplierCursor(() -> Optional.ofNullable(found.poll()));
  }

  @Override
  public void close() {
    engine.corrections().setPieces(Optional.empty());
    engine.invalidatePlans(); // H2 has cached the restricted plan
  }
}
