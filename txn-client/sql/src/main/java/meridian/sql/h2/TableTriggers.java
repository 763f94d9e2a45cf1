package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.bind.Environment;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.SupplierCursor;
import meridian.sql.h2.internals.TransientIndex;
import meridian.sql.routine.Firing;
import meridian.sql.syntax.TriggerSource.Event;
import meridian.sql.types.Type;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintReferential;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.table.Column;
import org.h2.table.TableFilter;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// Fires the triggers of a table. Every change of a row passes through here, also that of a cascade
/// or an upsert. Schema changes fire none.
final class TableTriggers {
  private static final H2Field<Boolean> SKIPS_CHECK =
      H2Field.of(ConstraintReferential.class, "skipOwnTable");

  private final KvTable table;
  private final Engine engine;

  /// H2's schema modification ID for which the next two fields hold.
  private long definitions = -1;

  private List<Definition.Trigger> enabled = List.of();
  private List<Type.Member> columns = List.of();

  TableTriggers(KvTable table, Engine engine) {
    this.table = table;
    this.engine = engine;
  }

  private List<Definition.Trigger> enabled() {
    if (engine.isDefining()) {
      return List.of();
    }
    if (definitions != engine.database().getModificationMetaId()) {
      definitions = engine.database().getModificationMetaId();
      enabled =
          new RoutineCatalog(engine.catalog())
              .triggersOf(table.getName()).stream().filter(Definition.Trigger::isEnabled).toList();
      columns =
          enabled.isEmpty()
              ? List.of()
              : engine.environment().described(table, "").columns().stream()
                  .filter(Environment.Column::isVisible)
                  .map(column -> new Type.Member(column.name(), column.type()))
                  .toList();
    }
    return enabled;
  }

  boolean exist() {
    return !enabled().isEmpty();
  }

  boolean existFor(Event event) {
    return !of(event, true).isEmpty() || !of(event, false).isEmpty();
  }

  private List<Definition.Trigger> of(Event event, boolean isBefore) {
    return enabled().isEmpty()
        ? List.of()
        : enabled.stream()
            .filter(
                one -> one.source().isBefore() == isBefore && one.source().events().contains(event))
            .toList();
  }

  /// Whether BEFORE triggers or the statement's volatile functions run before each row. Updated and
  /// deleted rows are then written one by one, so that each call sees the earlier ones; H2 would
  /// write them all at the end.
  boolean precede(Event event) {
    return !of(event, true).isEmpty() || (event != Event.INSERT && callsVolatileFunction());
  }

  boolean callsVolatileFunction() {
    return engine.triggers().callsVolatileFunction() && !engine.isDefining();
  }

  boolean precedeAny() {
    return callsVolatileFunction() || enabled().stream().anyMatch(one -> one.source().isBefore());
  }

  /// Converts a row that BEFORE triggers may still complete, so that NOT NULL does not apply yet.
  void convert(Event event, Runnable conversion) {
    List<Column> required =
        precede(event)
            ? Stream.of(table.getColumns())
                .filter(one -> !one.isNullable())
                .filter(
                    one -> event == Event.INSERT || one.getColumnId() != table.getMainIndexColumn())
                .toList()
            : List.of();
    required.forEach(column -> column.setNullable(true));
    try {
      conversion.run();
    } finally {
      required.forEach(column -> column.setNullable(false));
    }
  }

  /// Fires the BEFORE triggers of a row, and returns whether they skip it.
  ///
  /// @param checks the CHECK constraints, which apply to the final row
  boolean beforeRow(@Nullable Row old, @Nullable Row next, Runnable checks) {
    Event event = event(old, next);
    if (exist() && enabled.stream().anyMatch(one -> one.source().condition().isPresent())) {
      engine.beforeImages().keep(); // a STABLE function in WHEN reads the statement's snapshot
    }
    if (!precede(event)) {
      checks.run();
      return false;
    }
    engine.beforeImages().keep();
    if (!withAllForeignKeys(event, old, next)) {
      if (isCascading()) {
        throw DbException.fromUser(
            "27000",
            "a trigger of %s has skipped a row that a foreign key must change: return the row"
                .formatted(table.getName()));
      }
      engine.triggers().skip(Objects.requireNonNullElse(next, old).getValueList());
      return true;
    }
    checks.run();
    if (old != null && next != null) {
      if (!Arrays.equals(table.format().suffix(old), table.format().suffix(next))) {
        engine.corrections().pieces().ifPresent(pieces -> pieces.refuseChangeOf(table));
      }
      engine.writes().replace(table, List.of(new RowWriter.Update(old, next)), () -> {});
    } else if (old != null) {
      engine.writes().remove(table, old);
    }
    return false;
  }

  /// During its cascade, H2 does not check a foreign key, but a trigger may write any value.
  private boolean withAllForeignKeys(Event event, @Nullable Row old, @Nullable Row next) {
    List<Constraint> suspended = new ArrayList<>();
    for (Constraint one : isCascading() ? table.getConstraints() : List.<Constraint>of()) {
      if (one instanceof ConstraintReferential && SKIPS_CHECK.get(one)) {
        suspended.add(one);
        SKIPS_CHECK.set(one, false);
      }
    }
    try {
      Row proposed =
          next == null || suspended.isEmpty() ? null : Row.get(next.getValueList().clone(), 0);
      boolean proceeds = fireBefore(event, old, next);
      if (proceeds && proposed != null) {
        suspended.forEach(key -> key.checkRow(engine.session(), table, proposed, next));
      }
      return proceeds;
    } finally {
      suspended.forEach(key -> SKIPS_CHECK.set(key, true));
    }
  }

  private boolean fireBefore(Event event, @Nullable Row old, @Nullable Row next) {
    for (Definition.Trigger trigger : of(event, true)) {
      Firing firing = firing(trigger, old, next);
      if (engine.routines().holds(firing)) {
        Optional<List<Value>> returned = engine.routines().fire(firing);
        if (returned.isEmpty()) {
          return false;
        }
        if (next != null) {
          Iterator<Value> values = returned.get().iterator();
          for (Column column : table.getVisibleColumns()) {
            next.setValue(column.getColumnId(), values.next());
          }
        }
      }
    }
    if (next != null) {
      complete(next);
    }
    return true;
  }

  /// Converts and checks the values that the triggers have left, and computes the generated ones.
  private void complete(Row row) {
    for (Column column : table.getColumns()) {
      if (column.isGenerated()) {
        row.setValue(column.getColumnId(), null);
      }
    }
    table.convertUpdateRow(engine.session(), row, true);
    if (table.getMainIndexColumn() != SearchRow.ROWID_INDEX) {
      row.setKey(row.getValue(table.getMainIndexColumn()).getLong());
    }
  }

  /// Queues the AFTER triggers of a row for the end of the statement.
  void afterRow(@Nullable Row old, @Nullable Row next) {
    Event event = event(old, next);
    if (exist()) {
      engine.order().afterRow(() -> of(event, false).forEach(one -> queue(firing(one, old, next))));
    }
  }

  private void queue(Firing firing) {
    if (engine.routines().holds(firing)) {
      TriggerQueue queue = engine.triggers();
      (isCascading() ? queue.ofCascades : queue.ofRows).add(() -> engine.routines().fire(firing));
    }
  }

  private boolean isCascading() {
    return engine.beforeImages().isChecking();
  }

  private static Event event(@Nullable Row old, @Nullable Row next) {
    return old == null ? Event.INSERT : next == null ? Event.DELETE : Event.UPDATE;
  }

  private Firing firing(Definition.Trigger trigger, @Nullable Row old, @Nullable Row next) {
    return new Firing(trigger, columns, values(old), values(next));
  }

  private List<Value> values(@Nullable Row row) {
    return row == null
        ? List.of()
        : Stream.of(table.getVisibleColumns()).map(one -> row.getValue(one.getColumnId())).toList();
  }

  /// Keeps skipped rows out of RETURNING, and counts the others.
  static void hideSkippedRows(TableFilter returned, Engine engine) {
    Index rows = returned.getIndex();
    if (rows instanceof TransientIndex || !engine.routines().exist()) {
      return;
    }
    returned.setIndex(
        new TransientIndex(returned.getTable(), "KEPT_BY_", returned.getTable().getColumn(0)) {
          @Override
          public Cursor find(
              SessionLocal session,
              @Nullable SearchRow first,
              @Nullable SearchRow last,
              boolean reverse) {
            Cursor changed = rows.find(session, first, last, reverse);
            Runnable count = engine.order().returning();
            return SupplierCursor.filter(
                changed,
                row -> {
                  if (engine.triggers().takeSkipped(row.getValueList())) {
                    return false;
                  }
                  count.run();
                  return true;
                });
          }
        },
        false);
  }
}
