package meridian.sql.engine.bind;

import static meridian.sql.engine.types.TextType.TEXT;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import meridian.sql.engine.catalog.Catalog.FormerColumn;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.catalog.View;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Definition;
import meridian.sql.engine.tree.Relation.Join;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.From;
import meridian.sql.syntax.SqlError;

/// Binds the FROM clause of one SELECT.
record FromBinder(Binder binder, Scope scope) {
  /// The most items in one FROM clause. Planning takes time in a power of their number.
  private static final int SOURCES_MAX = 200;

  /// Rows and the names for their columns. The last source has all columns that `*` lists.
  record Item(Relation rows, List<Source> sources) {
    List<Output> columns() {
      return sources.getLast().columns();
    }
  }

  Item bind(List<From> items) {
    return bind(items, List.of());
  }

  /// @param changed the table of an UPDATE or a DELETE, which a lateral item sees but must not read
  Item bind(List<From> items, List<Source> changed) {
    var all = new Item(Relation.Values.UNIT, List.of());
    for (From written : items) {
      Item next = item(written, Relation.concat(changed, all.sources()));
      var _ = together(changed, next.sources());
      changed.forEach(table -> refuseReference(next, table));
      Relation rows =
          all.sources().isEmpty()
              ? next.rows()
              : new Join(Join.Kind.INNER, all.rows(), next.rows(), Constant.TRUE);
      all = new Item(rows, together(all.sources(), next.sources()));
    }
    return all;
  }

  private static void refuseReference(Item item, Source table) {
    BitSet read = item.rows().outerColumns();
    if (table.columns().stream().anyMatch(one -> Scalars.columns(one.value()).intersects(read))) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "invalid reference to FROM-clause entry for table \"%s\"", table.name().getLast());
    }
  }

  /// @param lateral the items to the left, which a function or a LATERAL subquery can see
  private Item item(From written, List<Source> lateral) {
    try {
      binder.enter(1);
      Item item = dispatch(written, lateral);
      item.sources()
          .getLast()
          .wholeRow()
          .ifPresent(row -> binder.observer.item(written, item.columns(), row));
      binder.leave(1);
      scope.level().inputs.or(Scalars.ids(item.rows().columns()));
      return item;
    } catch (SqlError invalid) {
      throw invalid.at(written.at());
    }
  }

  private Item dispatch(From written, List<Source> lateral) {
    return switch (written) {
      case From.Table table -> table(table);
      case From.Derived derived -> {
        Result result =
            new QueryBinder(binder)
                .bind(derived.query(), scope.seeing(derived.isLateral() ? lateral : List.of()))
                .resolved(binder);
        yield named(Result.of(result.project(binder), result.names()), "", derived.alias());
      }
      case From.Functions functions ->
          new FunctionItems(binder.scalars(scope.seeing(lateral))).bind(functions, this);
      case From.Join join -> join(join, lateral);
      case From.UsingAlias alias -> withUsingAlias(join(alias.join(), lateral), alias);
      case From.Renamed renamed -> {
        Item join = item(renamed.join(), lateral);
        renamed.alias().name().ifPresent(scope.level().joinAliases::add);
        Item aliased = named(new Result(join.rows(), join.columns()), "", renamed.alias());
        binder.observer.aliasedJoin(aliased.rows());
        yield aliased;
      }
    };
  }

  private Item table(From.Table written) {
    List<String> name = written.name();
    Optional<WithQuery> query =
        name.size() == 1 ? scope.withQuery(name.getFirst()) : Optional.empty();
    if (query.isPresent()) {
      Result use = query.get().use();
      scope.level().isRecursive |= use.rows() instanceof Relation.PreviousRound;
      return named(use, name.getFirst(), written.alias());
    }
    binder.observer.relation(written);
    Optional<View> view = binder.catalog.view(name);
    if (view.isPresent()) {
      return stored(
          binder.expand(view.get()),
          written,
          view.get().schema(),
          view.get().rowType(),
          List.of(),
          position -> position + 1);
    }
    Table table =
        binder
            .catalog
            .table(name)
            .orElseThrow(
                () ->
                    SqlState.UNDEFINED_TABLE
                        .error("relation \"%s\" does not exist", String.join(".", name))
                        .unknown(name.getLast()));
    List<Column> columns = table.columns().stream().map(one -> binder.newColumn(one)).toList();
    Table.Index primary = table.indexes().getFirst();
    var scan =
        new Relation.Scan(
            table,
            columns,
            IntStream.range(0, columns.size()).boxed().toList(),
            Access.all(primary));
    return stored(
        Target.only(scan, written),
        written,
        table.schema(),
        table.rowType(),
        table.primaryKey().stream().<Scalar>map(columns::get).toList(),
        table::columnNumber);
  }

  /// Names the rows of a table or a view.
  private Item stored(
      Relation rows,
      From.Table written,
      String schema,
      RecordType rowType,
      List<Scalar> key,
      IntUnaryOperator columnNumbers) {
    String name = written.name().getLast();
    List<Output> present =
        Result.of(rows, rowType.fields().orElseThrow().stream().map(Field::name).toList())
            .outputs();
    List<Output> seen =
        binder
            .catalog
            .formerColumns(written.name())
            .map(all -> all.stream().map(one -> former(one, present)).toList())
            .orElse(present);
    Item item =
        withWholeRow(
            rows,
            written.alias().name().map(List::of).orElse(List.of(schema, name)),
            renamed(seen, untyped(written.alias()), name),
            Constructors.row(present, rowType),
            key);
    var _ =
        binder.origins.set(
            item.sources().getFirst(), binder.catalog.relationOid(rowType), columnNumbers);
    return item;
  }

  /// A column can only have been dropped if the query does not read it.
  private static Output former(FormerColumn column, List<Output> present) {
    return new Output(
        column.name(),
        column.position().isPresent()
            ? present.get(column.position().getAsInt()).value()
            : new Constant(TEXT, null));
  }

  /// @param ownName empty for a subquery, which only its alias can name
  Item named(Result result, String ownName, From.Alias alias) {
    String name = alias.name().orElse(ownName);
    List<Output> outputs = renamed(result.outputs(), untyped(alias), name);
    return withWholeRow(
        result.rows(),
        name.isEmpty() ? List.of() : List.of(name),
        outputs,
        Constructors.row(outputs),
        List.of());
  }

  private static List<String> untyped(From.Alias alias) {
    if (!alias.types().isEmpty()) {
      throw SqlState.SYNTAX_ERROR.error(
          "a column definition list is only allowed for functions returning \"record\"");
    }
    return alias.columns();
  }

  /// Computes the whole row and any other expression as a column, which an outer join can then set
  /// to NULL. The planner drops those that nothing reads.
  Item withWholeRow(
      Relation rows,
      List<String> name,
      List<Output> outputs,
      Scalar wholeRow,
      List<Scalar> primaryKey) {
    var definitions = new LinkedHashMap<Column, Definition>();
    UnaryOperator<Scalar> define =
        value -> {
          Column column = value instanceof Column kept ? kept : binder.newColumn(value);
          definitions.put(column, new Definition(column, value));
          return column;
        };
    List<Output> columns =
        outputs.stream().map(one -> new Output(one.name(), define.apply(one.value()))).toList();
    var source = new Source(name, columns, Optional.of(define.apply(wholeRow)), true, primaryKey);
    return new Item(new Relation.Project(rows, List.copyOf(definitions.values())), List.of(source));
  }

  static List<Output> renamed(List<Output> outputs, List<String> names, String table) {
    if (names.size() > outputs.size()) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "table \"%s\" has %d columns available but %d columns specified",
          table, outputs.size(), names.size());
    }
    return IntStream.range(0, outputs.size())
        .mapToObj(
            i ->
                i < names.size()
                    ? new Output(names.get(i), outputs.get(i).value())
                    : outputs.get(i))
        .toList();
  }

  private Item join(From.Join join, List<Source> lateral) {
    Item left = item(join.left(), lateral);
    Item right = item(join.right(), Relation.concat(lateral, left.sources()));
    boolean keepsRight = join.side() == From.Side.RIGHT || join.side() == From.Side.FULL;
    if (keepsRight && right.rows().outerColumns().intersects(Scalars.ids(left.rows().columns()))) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "the combining JOIN type must be INNER or LEFT for a LATERAL reference");
    }
    List<Source> sources = together(left.sources(), right.sources());
    ScalarBinder scalars = binder.scalars(scope.seeing(sources).in(Clause.JOIN));
    List<String> using =
        join.isNatural()
            ? left.columns().stream()
                .map(Output::name)
                .filter(name -> right.sources().getLast().find(name).findAny().isPresent())
                .toList()
            : join.using();
    if (Set.copyOf(using).size() < using.size()) {
      throw (join.isNatural() ? SqlState.AMBIGUOUS_COLUMN : SqlState.DUPLICATE_COLUMN)
          .error("a column name appears more than once in USING clause");
    }
    var conditions = new ArrayList<Scalar>();
    var columns = new ArrayList<Output>();
    for (String name : using) {
      List<Scalar> pair = List.of(common(left, name), common(right, name));
      columns.add(
          new Output(name, merged(join.side(), binder.coercions.unify(pair, "JOIN/USING"))));
      conditions.add(scalars.operator("=", pair));
    }
    binder.observer.merged(join, List.copyOf(columns));
    join.on().ifPresent(on -> conditions.add(scalars.condition(on, "JOIN/ON")));
    Relation.concat(left.columns(), right.columns()).stream()
        .filter(one -> !using.contains(one.name()))
        .forEach(columns::add);
    Scalar condition = Scalars.and(conditions);
    Relation rows =
        switch (join.side()) {
          case INNER -> new Join(Join.Kind.INNER, left.rows(), right.rows(), condition);
          case LEFT -> new Join(Join.Kind.LEFT, left.rows(), right.rows(), condition);
          case RIGHT -> new Join(Join.Kind.LEFT, right.rows(), left.rows(), condition);
          case FULL -> new Join(Join.Kind.FULL, left.rows(), right.rows(), condition);
        };
    return new Item(
        rows,
        Relation.concat(
            sources.stream().map(Source::withinJoin).toList(), List.of(Source.unnamed(columns))));
  }

  private Item withUsingAlias(Item join, From.UsingAlias alias) {
    scope.level().joinAliases.add(alias.name());
    List<Output> shared = join.columns().subList(0, alias.join().using().size());
    var source =
        new Source(
            List.of(alias.name()), shared, Optional.of(Constructors.row(shared)), false, List.of());
    return new Item(join.rows(), together(List.of(source), join.sources()));
  }

  private static Scalar common(Item side, String name) {
    return Scope.only(side.sources().getLast().find(name), name)
        .orElseThrow(
            () ->
                SqlState.UNDEFINED_COLUMN.error(
                    "column \"%s\" specified in USING clause does not exist", name));
  }

  /// Returns the one column that USING makes of two. An inner join prefers an unconverted one.
  private static Scalar merged(From.Side side, Coercions.Unified pair) {
    Scalar left = pair.values().getFirst();
    Scalar right = pair.values().getLast();
    Scalar value =
        switch (side) {
          case INNER -> !(left instanceof Column) && right instanceof Column ? right : left;
          case LEFT -> left;
          case RIGHT -> right;
          case FULL -> new Scalar.Coalesce(pair.values(), pair.type(), pair.modifier());
        };
    return value.modifier() == pair.modifier()
        ? value
        : new Scalar.Call(Forms.RELABEL, pair.type(), value);
  }

  static List<Source> together(List<Source> left, List<Source> right) {
    if (left.size() + right.size() > SOURCES_MAX) {
      throw SqlError.tooComplex(
          "too large, with more than " + SOURCES_MAX + " tables and joins in one FROM clause");
    }
    for (Source one : right) {
      List<String> name = one.name();
      if (!name.isEmpty()
          && left.stream()
              .anyMatch(
                  other ->
                      other.isNamed(other.name().size() > 1 ? name : List.of(name.getLast())))) {
        throw SqlState.DUPLICATE_ALIAS.error(
            "table name \"%s\" specified more than once", name.getLast());
      }
    }
    return Relation.concat(left, right);
  }
}
