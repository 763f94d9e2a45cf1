package meridian.sql.h2.operator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.h2.internals.SupplierCursor;
import meridian.sql.lower.Operator;
import meridian.sql.types.Type;
import org.h2.command.Parser;
import org.h2.command.query.AllColumnsForPlan;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.index.IndexCondition;
import org.h2.index.VirtualTableIndex;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.TableFilter;
import org.h2.table.VirtualTable;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueRow;
import org.jspecify.annotations.Nullable;

/// Presents an [Operator] to H2 as a table. Its arguments arrive as the key of an index lookup, so
/// H2 joins it after the tables that supply them. Without arguments, its rows are computed once for
/// each execution, and can be looked up by any column.
public final class OperatorTable extends VirtualTable {
  private static final int ESTIMATED_ROWS = 10;
  private static final double UNUSABLE = 1e30;

  private final OperatorHost host;
  private final Operator operator;
  private final OperatorRows rows;
  private final List<Index> indexes = new ArrayList<>();
  private Optional<Materialized> materialized = Optional.empty();

  /// The rows of one execution, and those by the values of each column that has been looked up.
  private record Materialized(
      long execution,
      Supplier<Stream<List<Value>>> rows,
      Map<Integer, Map<Value, List<List<Value>>>> byColumn) {}

  private OperatorTable(
      SessionLocal session,
      OperatorHost host,
      Operator operator,
      Map<String, OperatorTable> siblings) {
    super(session.getDatabase().getSchema(session.getCurrentSchemaName()), 0, operator.name());
    this.host = host;
    this.operator = operator;
    var all = new ArrayList<Column>();
    for (Type.Member column : operator.columns()) {
      all.add(new Column(column.name(), type(session, column.type(), all.size())));
    }
    this.rows =
        new OperatorRows(
            session, host, operator, all.stream().map(Column::getType).toList(), siblings);
    all.add(new Column(Operator.ARGUMENTS, TypeInfo.TYPE_JAVA_OBJECT));
    setColumns(all.toArray(Column[]::new));
    // H2 offers no conditions to the first index, which is the scan.
    indexes.add(new Lookup(all.getLast()));
    if (operator.hasArguments()) {
      indexes.add(new Lookup(all.getLast()));
    } else if (!operator.readsIteration() && !(operator.rows() instanceof Operator.Expansion)) {
      all.stream()
          .filter(
              column ->
                  column.getType().getValueType() < Value.JAVA_OBJECT
                      || column.getType().getValueType() == Value.UUID)
          .forEach(column -> indexes.add(new Lookup(column)));
    }
  }

  /// Creates the tables of a statement's operators.
  ///
  /// @param register makes a table known to H2 by its name
  public static List<OperatorTable> install(
      SessionLocal session,
      OperatorHost host,
      List<Operator> operators,
      Consumer<OperatorTable> register) {
    var tables = new LinkedHashMap<String, OperatorTable>();
    for (Operator operator : operators) {
      var table = new OperatorTable(session, host, operator, tables);
      tables.put(operator.name(), table);
      register.accept(table);
    }
    return List.copyOf(tables.values());
  }

  private TypeInfo type(SessionLocal session, Type type, int index) {
    if (type.sql().isEmpty() && operator.rows() instanceof Operator.Apply apply) {
      // It is a part of a lowered expression.
      return session.prepare(apply.query().sql()).queryMeta().getColumnType(index);
    }
    return new Parser(session).parseExpression("CAST(NULL AS " + type.sql() + ")").getType();
  }

  public Operator operator() {
    return operator;
  }

  public OperatorRows rows() {
    return rows;
  }

  /// Computes the rows, unless this execution already has.
  public void materialize() {
    if (materialized.isEmpty()) {
      host.afterRun(() -> materialized = Optional.empty());
    }
    if (operator.readsIteration()
        || materialized.filter(known -> known.execution == host.executionId()).isEmpty()) {
      materialized =
          Optional.of(
              new Materialized(host.executionId(), rows.compute(List.of()), new HashMap<>()));
    }
  }

  private Stream<List<Value>> read(SessionLocal session, int column, Optional<Value> key) {
    if (operator.hasArguments()) {
      if (key.isEmpty()) {
        throw DbException.fromUser(
            "0A000",
            "a lateral reference into this nested or outer join is not supported: reorder the joins");
      }
      return rows.compute(List.of(((ValueRow) key.get()).getList())).get();
    }
    materialize();
    Materialized known = materialized.orElseThrow();
    if (key.isEmpty()) {
      return known.rows.get();
    }
    Map<Value, List<List<Value>>> byValue =
        known.byColumn.computeIfAbsent(column, any -> grouped(known.rows.get(), column, session));
    return byValue.getOrDefault(key.get(), List.of()).stream();
  }

  private static Map<Value, List<List<Value>>> grouped(
      Stream<List<Value>> rows, int column, SessionLocal session) {
    return rows.collect(
        Collectors.groupingBy(
            row -> row.get(column), () -> new TreeMap<>(session), Collectors.toList()));
  }

  /// Finds the rows in which one column has a given value.
  private final class Lookup extends VirtualTableIndex {
    private final int column;

    Lookup(Column column) {
      super(OperatorTable.this, "$lookup", IndexColumn.wrap(new Column[] {column}));
      this.column = column.getColumnId();
    }

    @Override
    public Cursor find(
        SessionLocal session,
        @Nullable SearchRow first,
        @Nullable SearchRow last,
        boolean reverse) {
      Optional<Value> key =
          Optional.ofNullable(first)
              .map(row -> row.getValue(column))
              .filter(value -> last != null && value.equals(last.getValue(column)));
      Iterator<List<Value>> found = read(session, column, key).iterator();
      Runnable count = host.scanning(operator.name());
      return new SupplierCursor(
          () -> {
            if (!found.hasNext()) {
              return Optional.empty();
            }
            count.run();
            Value[] values = found.next().toArray(new Value[operator.columns().size() + 1]);
            values[values.length - 1] = key.orElse(ValueNull.INSTANCE);
            return Optional.of(Row.get(values, 1));
          });
    }

    @Override
    public double getCost(
        SessionLocal session,
        int @Nullable [] masks,
        TableFilter[] filters,
        int filter,
        SortOrder order,
        AllColumnsForPlan all,
        boolean isSelect) {
      if (masks != null && (masks[column] & IndexCondition.EQUALITY) != 0) {
        return 2;
      }
      return operator.hasArguments() || column < operator.columns().size()
          ? UNUSABLE
          : ESTIMATED_ROWS;
    }

    @Override
    public String getPlanSQL() {
      return operator.rows().toString().replaceAll("H2Text\\[sql=|, parameters=\\[[^]]*]]", "");
    }
  }

  @Override
  public Index getScanIndex(SessionLocal session) {
    return indexes.getFirst();
  }

  @Override
  public List<Index> getIndexes() {
    return indexes;
  }

  @Override
  public long getMaxDataModificationId() {
    return operator.readsIteration() ? Long.MAX_VALUE : host.executionId();
  }

  @Override
  public boolean isDeterministic() {
    return !operator.readsIteration();
  }

  @Override
  public boolean canGetRowCount(SessionLocal session) {
    return false;
  }

  @Override
  public long getRowCount(SessionLocal session) {
    throw DbException.getInternalError("the row count is unknown");
  }

  @Override
  public long getRowCountApproximation(SessionLocal session) {
    return ESTIMATED_ROWS;
  }
}
