package meridian.sql.h2.snapshot;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import meridian.client.Snapshot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.codec.TupleWriter;
import meridian.sql.h2.DdlBatching;
import meridian.sql.h2.Engine;
import meridian.sql.h2.KvIndex;
import meridian.sql.h2.KvTable;
import meridian.sql.h2.MixedTypeForeignKeys;
import meridian.sql.h2.RowCodec;
import meridian.sql.h2.internals.PlanTree;
import meridian.sql.syntax.Token;
import meridian.txn.Entry;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintCheck;
import org.h2.constraint.ConstraintReferential;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionVisitor;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.value.ValueNull;

/// Checks a table in one snapshot, a page at a time. Each row must satisfy its constraints and have
/// its index entries and parent rows, and each index entry must point to its row.
public final class TableCheck {
  /// The maximum number of problems reported; more would add no information.
  private static final int PROBLEMS_MAX = 100;

  private final Snapshot then;
  private final KvTable table;
  private final TableDefinition definition;
  private final Tablespaces tablespaces;
  private final List<Problem> problems = new ArrayList<>();
  private final Map<String, Boolean> reproducible = new HashMap<>();

  private long rows;

  /// An inconsistency that the check has found.
  ///
  /// @param where the affected table, column, index or constraint
  public record Problem(String where, String what) {}

  /// @param engine an engine loaded with the snapshot's catalog
  public TableCheck(Engine engine, String name, Snapshot then) throws SQLException {
    this.then = then;
    this.tablespaces = new Tablespaces(engine.catalog());

    this.table =
        engine
            .table(name)
            .orElseThrow(() -> new SQLException("there is no table " + name, "42S02"));
    this.definition = (TableDefinition) engine.catalog().get(table.layout().number());
    engine.stream(then); // an expression of a CHECK may read other tables
  }

  /// Returns the number of rows checked.
  public long rows() {
    return rows;
  }

  /// Runs the check, and returns at most the first 100 problems.
  public List<Problem> problems() {
    for (List<Entry> page : TablePages.ofRows(then, table)) {
      checkRows(page);
      rows += page.size();
      if (problems.size() >= PROBLEMS_MAX) {
        return problems.subList(0, PROBLEMS_MAX);
      }
    }
    for (KvIndex index : table.namedIndexes()) {
      if (!index.isFilled()) {
        String remedy =
            SchemaChangeGuards.isGuard(index.getName())
                ? "run its ALTER TABLE or REINDEX again"
                : "finish it with REINDEX INDEX";
        problems.add(
            new Problem(
                index.getName(),
                "is not filled: unless a session is building it, " + remedy + ", or drop it"));
      } else if (!index.isRows()) {
        for (List<Entry> page : new TablePages(then, definition.keys().entries(index.number()))) {
          checkEntries(index, page);
        }
      }
    }
    checkCopies();
    for (String name : definition.unfinished()) {
      if (definition.indexNamed(name).isEmpty()) {
        problems.add(
            new Problem(
                name,
                "is not validated: unless its ALTER TABLE is running, run that again, or drop it"));
      }
    }
    return problems.subList(0, Math.min(problems.size(), PROBLEMS_MAX));
  }

  private void checkCopies() {
    if (!(definition.placement() instanceof Placement.Copies copies)) {
      return;
    }
    for (long replica : copies.replicas()) {
      String where = "copy in " + tablespaces.name(replica);
      definition.indexNumbers().stream()
          .flatMap(index -> definition.keys().entries(index).stream())
          .forEach(
              range -> {
                compare(range, replica, key -> new Problem(where, key + " is missing or differs"));
                compare(
                    SqlKeyLayout.in(replica, range),
                    copies.primary(),
                    key -> new Problem(where, key + " is not in the primary copy"));
              });
    }
    for (long filling : copies.filling()) {
      problems.add(
          new Problem(
              "copy in " + tablespaces.name(filling),
              "is not filled: unless a session is copying it, repeat that statement, or set the present placement again"));
    }
  }

  /// Requires each entry of a range to be in another tablespace too.
  private void compare(KeyRange range, long other, Function<Key, Problem> otherwise) {
    for (List<Entry> page : then.scan(range).pages()) {
      if (problems.size() >= PROBLEMS_MAX) {
        return;
      }
      lookUp(
          page.stream()
              .map(
                  entry ->
                      new Expected(
                          SqlKeyLayout.in(other, entry.key()),
                          Optional.of(entry.value()),
                          otherwise.apply(entry.key())))
              .toList());
    }
  }

  /// Identifies the first row that violates a CHECK or a foreign key.
  ///
  /// @param activity a description of the work, for progress reports
  public Optional<String> firstViolation(String constraintName, DdlBatching steps, String activity)
      throws SQLException {
    Constraint constraint = table.getSchema().getConstraint(constraintName);
    for (List<Entry> page : TablePages.ofRows(then, table)) {
      var expected = new ArrayList<Expected>();
      for (Entry entry : page) {
        Row row = table.format().decode(entry.value());
        check(constraint, row, new Problem(constraintName, name(row)), expected);
      }
      lookUp(expected);
      if (!problems.isEmpty()) {
        return Optional.of(problems.getFirst().what());
      }
      rows += page.size();
      steps.advance(activity, rows);
    }
    return Optional.empty();
  }

  private static String name(Row row) {
    return "row " + row.getValue(0).getTraceSQL();
  }

  /// A key that must exist.
  ///
  /// @param value the required value; empty if any value is accepted
  private record Expected(Key key, Optional<Value> value, Problem otherwise) {}

  private void checkRows(List<Entry> page) {
    var expected = new ArrayList<Expected>();
    for (Entry entry : page) {
      Row row;
      try {
        row = table.format().decode(entry.value());
      } catch (IllegalArgumentException damaged) {
        problems.add(
            new Problem(table.getName(), entry.key() + " holds no row: " + damaged.getMessage()));
        continue;
      }
      byte[] suffix = table.format().suffix(row);
      String name = name(row);
      if (!table.format().key(suffix).equals(entry.key())) {
        problems.add(new Problem(table.getName(), name + " lies under the key of another"));
      }
      try {
        table.checkDeclaredTypes(row);
      } catch (DbException invalid) {
        problems.add(
            new Problem(
                table.getName(),
                name + " has a value that its enum, domain or network type does not allow"));
        continue;
      }
      for (Column column : table.getColumns()) {
        if (!column.isNullable() && row.getValue(column.getColumnId()).equals(ValueNull.INSTANCE)) {
          problems.add(new Problem(column.getName(), name + " has NULL"));
        }
        if (column.isGenerated()
            && !SchemaChangeGuards.isGuard(column.getName())
            && !isCurrent(column, row)) {
          problems.add(
              new Problem(
                  column.getName(),
                  name
                      + " has a value that its expression no longer gives: recompute it with UPDATE %s SET %s = DEFAULT"
                          .formatted(
                              Token.quoted(table.getName()), Token.quoted(column.getName()))));
        }
      }
      for (KvIndex index : table.namedIndexes()) {
        if (!index.isRows() && index.isFilled() && index.covers(row)) {
          expected.add(
              new Expected(
                  index.entry(row, suffix),
                  Optional.of(Value.wrap(suffix)),
                  new Problem(index.getName(), name + " has no entry")));
        }
      }
      for (Constraint constraint : table.getConstraints()) {
        if (!SchemaChangeGuards.isGuard(constraint.getName())) {
          String what =
              constraint instanceof ConstraintCheck
                  ? " does not fit CHECK: correct the row, or drop the constraint and define it again"
                  : " has no parent";
          check(constraint, row, new Problem(constraint.getName(), name + what), expected);
        }
      }
    }
    lookUp(expected);
  }

  /// Evaluates a CHECK constraint on a row, or adds a foreign key's parent key to `expected` for a
  /// later lookup.
  private void check(Constraint constraint, Row row, Problem otherwise, List<Expected> expected) {
    if (constraint instanceof ConstraintCheck check && !fits(check, row)) {
      problems.add(otherwise);
    }
    if (constraint instanceof ConstraintReferential key
        && key.getTable().equals(table)
        && Arrays.stream(key.getColumns())
            .noneMatch(one -> row.getValue(one.column.getColumnId()).equals(ValueNull.INSTANCE))) {
      parent(key, row)
          .ifPresentOrElse(
              parent -> expected.add(new Expected(parent, Optional.empty(), otherwise)),
              () -> problems.add(otherwise));
    }
  }

  private void lookUp(List<Expected> expected) {
    Map<Key, Value> found = then.getAll(expected.stream().map(Expected::key).distinct().toList());
    for (Expected one : expected) {
      Optional<Value> held = Optional.ofNullable(found.get(one.key()));
      if (held.isEmpty() || !one.value().map(held.get()::equals).orElse(true)) {
        problems.add(one.otherwise());
      }
    }
  }

  /// Whether a generated value is what its expression gives now. A row may have been stored before
  /// a function such as `length` or `to_char` was corrected. An expression that reads the clock,
  /// the time zone or another table has no fixed value, and passes.
  private boolean isCurrent(Column column, Row row) {
    if (!reproducible.computeIfAbsent(column.getName(), any -> isReproducible(column))) {
      return true;
    }
    Row fresh = Row.get(row.getValueList().clone(), 1);
    try {
      table.convertUpdateRow(table.session(), fresh, true);
      return table
          .session()
          .areEqual(fresh.getValue(column.getColumnId()), row.getValue(column.getColumnId()));
    } catch (DbException failed) {
      return false;
    }
  }

  private static boolean isReproducible(Column column) {
    Expression value = column.getDefaultExpression();
    return value.isEverything(ExpressionVisitor.DETERMINISTIC_VISITOR)
        && column.getType().getValueType() != org.h2.value.Value.TIMESTAMP_TZ
        && !value.getTraceSQL().matches("(?s).*(SELECT|TIME ZONE).*")
        && PlanTree.all(Expression.class, value)
            .noneMatch(
                operand -> operand.getType().getValueType() == org.h2.value.Value.TIMESTAMP_TZ);
  }

  private boolean fits(ConstraintCheck check, Row row) {
    try {
      check.checkRow(table.session(), table, null, row);
      return true;
    } catch (DbException violated) {
      return false;
    }
  }

  /// Returns the key of a row's parent in the referenced unique index, or empty if the parent's
  /// columns cannot hold the row's values.
  private static Optional<Key> parent(ConstraintReferential constraint, Row row) {
    var index = (KvIndex) constraint.getReferencedConstraint().getIndex();
    IndexColumn[] own = constraint.getColumns();
    List<Column> referenced =
        Arrays.stream(constraint.getRefColumns()).map(column -> column.column).toList();
    var out = new TupleWriter().raw(index.prefix());
    for (Column column : index.getColumns()) {
      org.h2.value.Value value = row.getValue(own[referenced.indexOf(column)].column.getColumnId());
      if (!MixedTypeForeignKeys.canReference(value, column, index.session())
          || !RowCodec.writeKey(out, value, column.getType(), index.session())) {
        return Optional.empty();
      }
    }
    return index.stored(Key.wrap(out.toBytes()));
  }

  private void checkEntries(KvIndex index, List<Entry> page) {
    List<Key> keys =
        page.stream().map(one -> table.format().key(one.value().unsafeBytes())).toList();
    Map<Key, Value> found = then.getAll(keys);
    for (int i = 0; i < page.size(); i++) {
      Optional<Value> row = Optional.ofNullable(found.get(keys.get(i)));
      Key entry = page.get(i).key();
      boolean isRight = row.filter(value -> isEntry(index, entry, value)).isPresent();
      if (!isRight) {
        problems.add(new Problem(index.getName(), "entry " + entry + " leads to no row"));
      }
    }
  }

  private boolean isEntry(KvIndex index, Key entry, Value value) {
    try {
      Row row = table.format().decode(value);
      return index.covers(row) && index.entry(row, table.format().suffix(row)).equals(entry);
    } catch (IllegalArgumentException damaged) {
      return true; // the corrupt row has already been reported
    }
  }
}
