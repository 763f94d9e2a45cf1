package meridian.sql.h2;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.h2.internals.PlanTree;
import meridian.sql.h2.internals.SupplierCursor;
import meridian.sql.h2.internals.TransientIndex;
import meridian.sql.syntax.Statement;
import org.h2.command.Prepared;
import org.h2.command.dml.DataChangeStatement;
import org.h2.command.dml.Delete;
import org.h2.command.dml.Update;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintReferential;
import org.h2.engine.SessionLocal;
import org.h2.expression.Rownum;
import org.h2.index.Cursor;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.table.Column;
import org.h2.table.Table;
import org.h2.table.TableFilter;
import org.jspecify.annotations.Nullable;

/// While it is open, each execution of an UPDATE or DELETE sees only the next piece of its table,
/// in the order of the row keys.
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

  /// Whether a statement changes each row once, and in the same way, if it runs in pieces.
  public static boolean canDivide(Engine engine, ClassifiedStatement plan) throws SQLException {
    if (!(plan.h2Sql().startsWith("UPDATE") || plan.h2Sql().startsWith("DELETE"))
        || !plan.translation().operators().isEmpty()
        || !engine.isCurrent(plan)
        || !(plan.text().parsed().statement() instanceof Statement.Change written)
        || !(engine.session().prepare(plan.h2Sql()) instanceof DataChangeStatement change)
        || !(change.getTable() instanceof KvTable table)) {
      return false;
    }
    boolean isPlain =
        switch (written.action()) {
          case Statement.Update update ->
              update.from().isEmpty()
                  && update.limit().isEmpty()
                  && table.primary().stream()
                      .flatMap(key -> Stream.of(key.getColumns()))
                      .noneMatch(column -> changes(update, column));
          case Statement.Delete delete -> delete.limit().isEmpty();
          default -> false;
        };
    return isPlain
        && !cascadesFrom(table).contains(table)
        && PlanTree.parts(change).stream()
            .noneMatch(
                part ->
                    part instanceof Rownum
                        || (part instanceof TableFilter read
                            && read.getSelect() != null
                            && mayChange(read.getTable(), table)));
  }

  private static boolean changes(Statement.Update update, Column column) {
    return column.isGenerated()
        || column.getOnUpdateExpression() != null
        || update.assignments().stream()
            .flatMap(one -> one.columns().stream())
            .anyMatch(name -> name.parts().getLast().equalsIgnoreCase(column.getName()));
  }

  /// Whether an earlier piece may have changed what a subquery reads, also through a view or a
  /// cascade.
  private static boolean mayChange(Table read, KvTable target) {
    return !(read instanceof KvTable) || read.equals(target) || cascadesFrom(target).contains(read);
  }

  /// Returns the tables that referential actions can change after a change of `target`.
  private static List<Table> cascadesFrom(Table target) {
    var reached = new ArrayList<Table>();
    for (int i = -1; i < reached.size(); i++) {
      Table parent = i < 0 ? target : reached.get(i);
      for (Constraint constraint : parent.getConstraints()) {
        if (constraint instanceof ConstraintReferential key
            && key.getRefTable().equals(parent)
            && !reached.contains(key.getTable())
            && !(key.getDeleteAction().isNoActionOrRestrict()
                && key.getUpdateAction().isNoActionOrRestrict())) {
          reached.add(key.getTable());
        }
      }
    }
    return reached;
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
