package meridian.sql.engine.bind;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.catalog.View;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;

/// The table that a statement changes, and the rules for assigning to its columns.
///
/// @param view present if the statement names that instead, and so sees only its rows and columns
record Target(
    Binder binder,
    ChangeableTable table,
    List<String> name,
    Optional<ChangeableView> view,
    From.Table written) {
  private static final int COPIES_MAX = 4_096;
  private static final int STEPS_MAX = 32;

  static Target of(Binder binder, From.Table written) {
    String name = String.join(".", written.name());
    binder.observer.relation(written);
    Optional<View> view = binder.catalog.view(written.name());
    if (view.isPresent()) {
      ChangeableView through = ChangeableView.of(binder, view.get());
      return new Target(
          binder,
          through.table(),
          nameOf(written, view.get().schema()),
          Optional.of(through),
          written);
    }
    Table table =
        binder
            .catalog
            .table(written.name())
            .orElseThrow(
                () ->
                    SqlState.UNDEFINED_TABLE
                        .error("relation \"%s\" does not exist", name)
                        .unknown(written.name().getLast())
                        .at(written.at()));
    if (!(table instanceof ChangeableTable changeable)) {
      throw SqlError.unsupported("changing " + name, "change only tables").at(written.at());
    }
    if (changeable.description().definition().isMaterializedView()) {
      binder.failLater(
          SqlState.WRONG_OBJECT_TYPE.error("cannot change materialized view \"%s\"", name));
    }
    return new Target(
        binder, changeable, nameOf(written, table.schema()), Optional.empty(), written);
  }

  private static List<String> nameOf(From.Table written, String schema) {
    return written.alias().name().map(List::of).orElse(List.of(schema, written.name().getLast()));
  }

  /// Refuses any view, for a statement that PostgreSQL allows only on a table.
  void requireTable(SqlState state, String command) {
    if (view.isPresent() || table.description().definition().isMaterializedView()) {
      throw state.error("cannot execute %s on view \"%s\"", command, rowType().name());
    }
  }

  private RecordType rowType() {
    return view.map(ChangeableView::rowType).orElse(table.rowType());
  }

  /// The columns that the statement can name.
  private List<Field> fields() {
    return rowType().fields().orElseThrow();
  }

  /// Returns new columns for one row of the table.
  List<Column> newRow() {
    return table.columns().stream().map(one -> binder.newColumn(one)).toList();
  }

  Source source(List<Column> row) {
    return source(name, row);
  }

  Source source(List<String> alias, List<Column> row) {
    List<? extends Scalar> values =
        view.isEmpty() ? row : Scalar.map(view.get().values(), one -> view.get().over(row, one));
    List<Output> outputs =
        IntStream.range(0, values.size())
            .mapToObj(i -> new Output(fields().get(i).name(), values.get(i)))
            .toList();
    return binder.origins.set(
        new Source(
            alias, outputs, Optional.of(Constructors.row(outputs, rowType())), true, List.of()),
        binder.catalog.relationOid(rowType()),
        view.isEmpty() ? table::columnNumber : position -> position + 1);
  }

  /// Reads the table into the columns of a row, and the row's version.
  Relation scan(List<Column> row, Column version) {
    var scan =
        new Relation.Scan(
            table,
            Relation.concat(row, List.of(version)),
            Relation.concat(
                IntStream.range(0, row.size()).boxed().toList(), List.of(ChangeableTable.VERSION)),
            Access.all(table.indexes().getFirst()));
    return view.isEmpty()
        ? only(scan, written)
        : new Relation.Filter(scan, view.get().over(row, view.get().condition()));
  }

  /// Applies ONLY. A partitioned table has no rows of its own.
  static Relation only(Relation.Scan scan, From.Table written) {
    return written.isOnly()
            && scan.table() instanceof ChangeableTable table
            && table.description().definition().isPartitioned()
        ? new Relation.Filter(scan, Scalar.Constant.FALSE)
        : scan;
  }

  private int named(Expr.Name column) {
    String first = column.parts().getFirst();
    List<Field> fields = fields();
    int position = 0;
    while (position < fields.size() && !fields.get(position).name().equals(first)) {
      position++;
    }
    if (position == fields.size()) {
      throw SqlState.UNDEFINED_COLUMN
          .error("column \"%s\" of relation \"%s\" does not exist", first, rowType().name())
          .unknown(first)
          .at(column.at());
    }

    return view.isEmpty() ? position : view.get().position(position);
  }

  private int position(Expr column) {
    return named((Expr.Name) steps(column).getLast());
  }

  /// Returns a part of a column, the parts that contain it, and the column.
  private static List<Expr> steps(Expr column) {
    return Stream.iterate(
            Optional.of(column),
            Optional::isPresent,
            part ->
                switch (part.orElseThrow()) {
                  case Expr.Subscripts at -> Optional.of(at.operand());
                  case Expr.Member at -> Optional.of(at.operand());
                  default -> Optional.<Expr>empty();
                })
        .map(Optional::orElseThrow)
        .toList();
  }

  /// Returns the positions of a list of columns, or of all if it is empty. A column is repeated for
  /// each of its parts in the list.
  List<Integer> positions(List<? extends Expr> columns) {
    var positions = new ArrayList<Integer>();
    for (Expr column : columns) {
      int position = position(column);
      int earlier = positions.indexOf(position);
      if (earlier >= 0 && !areParts(column, columns.get(earlier))) {
        throw SqlState.DUPLICATE_COLUMN
            .error("column \"%s\" specified more than once", table.columns().get(position).name())
            .at(column.at());
      }
      positions.add(position);
    }
    return columns.isEmpty()
        ? IntStream.range(0, table.columns().size()).boxed().toList()
        : positions;
  }

  private static boolean areParts(Expr one, Expr other) {
    return !(one instanceof Expr.Name) && !(other instanceof Expr.Name);
  }

  /// Like [#positions], for COPY, which leaves out the generated columns.
  List<Integer> copied(List<Expr.Name> columns) {
    List<Integer> positions = positions(columns);
    if (!columns.isEmpty() && positions.stream().anyMatch(this::isGenerated)) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error("generated columns cannot be used in COPY");
    }
    return positions.stream().filter(position -> !isGenerated(position)).toList();
  }

  private Scalar assign(int position, Scalar value) {
    Field field = table.columns().get(position);
    return binder.coercions.assign(
        value, field.type(), field.modifier(), "column \"" + field.name() + '"');
  }

  /// The value of a generated column is NULL until its row is complete.
  Scalar defaultOf(int position) {
    if (isGenerated(position)) {
      return nullOf(position);
    }
    Scalar value = table.description().rules().get().defaults().get(position);
    return value != null ? value : assign(position, new Scalar.Constant(UNKNOWN, null));
  }

  /// Converts a value that a statement supplies for a column.
  ///
  /// @param overriding the OVERRIDING clause of an INSERT; may be empty
  private Scalar explicit(int position, Scalar value, String overriding) {
    Scalar converted = assign(position, value);
    boolean isRefused = isGenerated(position);
    if (filling(position) instanceof ColumnDefinition.Filling.Identity identity) {
      if (overriding.contains("USER")) {
        return defaultOf(position);
      }
      isRefused = identity.isAlways() && overriding.isEmpty();
    }
    if (isRefused) {
      binder.failLater(
          SqlState.GENERATED_ALWAYS.error(
              "column \"%s\" is generated, and can only be set to DEFAULT",
              table.columns().get(position).name()));
    }
    return converted;
  }

  /// Converts a row of INSERT, and returns the values by the positions of their columns.
  ///
  /// @param row its empty values stand for DEFAULT
  SortedMap<Integer, Scalar> inserted(
      List<Optional<Scalar>> row, Statement.Insert insert, ScalarBinder scalars) {
    List<? extends Expr> columns = columnsOf(insert);
    if (row.size() > columns.size()) {
      throw SqlState.SYNTAX_ERROR.error("INSERT has more expressions than target columns");
    }
    if (row.size() < insert.columns().size()) {
      throw SqlState.SYNTAX_ERROR.error("INSERT has more target columns than expressions");
    }
    return assigned(columns, row, this::nullOf, insert.overriding(), scalars);
  }

  /// Like [#inserted], for one of several rows, whose values keep the order in which they are
  /// written. A value that its column [discards][#discardsValues] is still computed.
  SequencedMap<Integer, Scalar> listed(
      List<Optional<Scalar>> row, Statement.Insert insert, ScalarBinder scalars) {
    SortedMap<Integer, Scalar> given = inserted(row, insert, scalars);
    List<? extends Expr> columns = columnsOf(insert);
    var values = new LinkedHashMap<Integer, Scalar>();
    for (int i = 0; i < row.size(); i++) {
      int position = position(columns.get(i));
      values.put(
          position,
          discardsValues(position, insert.overriding())
              ? row.get(i).map(one -> assign(position, one)).orElseGet(() -> nullOf(position))
              : Objects.requireNonNull(given.get(position)));
    }
    return values;
  }

  /// Whether a column takes its default, whatever an INSERT supplies for it.
  boolean discardsValues(int position, String overriding) {
    return filling(position) instanceof ColumnDefinition.Filling.Identity identity
        && (overriding.contains("USER") || (identity.isAlways() && overriding.isEmpty()));
  }

  private List<? extends Expr> columnsOf(Statement.Insert insert) {
    return !insert.columns().isEmpty()
        ? insert.columns()
        : fields().stream().map(one -> new Expr.Name(0, List.of(one.name()))).toList();
  }

  private Scalar nullOf(int position) {
    Field field = table.columns().get(position);
    return new Scalar.Constant(field.type(), field.modifier(), null);
  }

  /// Binds SET, and returns the values by the positions of their columns.
  ///
  /// @param old the row before the change
  SortedMap<Integer, Scalar> assignments(
      List<Statement.Assignment> written, List<Column> old, ScalarBinder scalars) {
    var columns = new ArrayList<Expr>();
    var values = new ArrayList<Optional<Scalar>>();
    for (Statement.Assignment assignment : written) {
      columns.addAll(assignment.columns());
      values.addAll(values(assignment, scalars));
    }
    return assigned(columns, values, old::get, "", scalars);
  }

  /// The parts of a column are assigned in order, and a domain checks only the final value.
  private SortedMap<Integer, Scalar> assigned(
      List<? extends Expr> columns,
      List<Optional<Scalar>> values,
      IntFunction<Scalar> old,
      String overriding,
      ScalarBinder scalars) {
    var assigned = new TreeMap<Integer, Scalar>();
    var edited = new TreeMap<Integer, Scalar>();
    int parts = 0;
    long copies = 1;
    for (int i = 0; i < values.size(); i++) {
      int position = position(columns.get(i));
      Expr part = columns.get(i);
      if (!(part instanceof Expr.Name)) {
        // Each step into a part repeats the expression for the column so far.
        copies *= steps(part).size() - 1;
        if (copies > COPIES_MAX || steps(part).size() > STEPS_MAX) {
          throw SqlError.tooComplex("too large, with so many assignments to nested parts");
        }
        Scalar value =
            values
                .get(i)
                .orElseThrow(
                    () -> SqlState.FEATURE_NOT_SUPPORTED.error("cannot set an element to DEFAULT"));
        Scalar before = edited.getOrDefault(position, Coercions.toBase(old.apply(position)));
        binder.enter(1);
        parts++;
        edited.put(position, new Selections(scalars).assigned(before, part, value));
      } else {
        Scalar value =
            values
                .get(i)
                .map(one -> explicit(position, one, overriding))
                .orElseGet(() -> defaultOf(position));
        putOnce(assigned, position, value);
      }
    }
    binder.leave(parts);
    edited.forEach(
        (position, value) -> putOnce(assigned, position, explicit(position, value, overriding)));
    return assigned;
  }

  private void putOnce(SortedMap<Integer, Scalar> assigned, int position, Scalar value) {
    if (assigned.put(position, value) != null) {
      binder.failLater(
          SqlState.SYNTAX_ERROR.error(
              "multiple assignments to same column \"%s\"", table.columns().get(position).name()));
    }
  }

  /// Returns a value for each column of an assignment, which is empty for DEFAULT.
  private static List<Optional<Scalar>> values(
      Statement.Assignment assignment, ScalarBinder scalars) {
    int count = assignment.columns().size();
    List<Optional<Scalar>> values =
        switch (assignment.value()) {
          case Expr.Default _ when !assignment.isList() -> List.of(Optional.empty());
          case Expr single when !assignment.isList() -> List.of(Optional.of(scalars.bind(single)));
          case Expr.Row row -> row(row.fields(), scalars);
          case Expr.Subquery query when query.keyword().isEmpty() -> columnsOf(query, scalars);
          default ->
              throw SqlError.unsupported(
                  "this source for several columns", "write a row or a subquery");
        };
    if (values.size() != count) {
      throw SqlState.SYNTAX_ERROR.error("number of columns does not match number of values");
    }
    return values;
  }

  /// Binds the items of a row, of which DEFAULT is empty.
  static List<Optional<Scalar>> row(List<Expr> items, ScalarBinder scalars) {
    var values = new ArrayList<Optional<Scalar>>();
    for (Expr item : items) {
      if (item instanceof Expr.Default) {
        values.add(Optional.empty());
      } else {
        new Selections(scalars)
            .star(item)
            .ifPresentOrElse(
                all -> all.forEach(one -> values.add(Optional.of(one.value()))),
                () -> values.add(Optional.of(scalars.bind(item))));
      }
    }
    return values;
  }

  /// Each column gets a copy of the subquery, so the subquery must give the same row each time.
  private static List<Optional<Scalar>> columnsOf(Expr.Subquery query, ScalarBinder scalars) {
    var values = new ArrayList<Optional<Scalar>>();
    for (Relation rows = scalars.rows(query); ; rows = scalars.rows(query)) {
      if (rows.isVolatile()) {
        throw SqlError.unsupported("a volatile subquery for several columns", "put it in FROM");
      }
      if (values.size() == rows.columns().size()) {
        return values;
      }
      Column column = rows.columns().get(values.size());
      values.add(
          Optional.of(
              new Scalar.Subquery(Scalar.Subquery.Use.SINGLE, rows, column, column.type())));
    }
  }

  private boolean isGenerated(int position) {
    return filling(position) instanceof ColumnDefinition.Filling.Generated;
  }

  private ColumnDefinition.Filling filling(int position) {
    return table.description().columns().get(position).stored().filling();
  }
}
