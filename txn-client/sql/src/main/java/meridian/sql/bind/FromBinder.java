package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Field;
import meridian.sql.lower.InnerQuery;
import meridian.sql.lower.Place;
import meridian.sql.lower.Relation;
import meridian.sql.lower.SelectBlock;
import meridian.sql.lower.Source;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.lower.Write;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;
import meridian.sql.types.Type;

/// Binds FROM clauses.
record FromBinder(Binder binder) {
  /// A bound item, and the names that it makes visible.
  record Item(Relation relation, List<Range> ranges, boolean isJoin) {
    Sql operand() {
      return isJoin ? Sql.of("(#)", relation.sql()) : relation.sql();
    }

    /// Returns the same names for the columns of another table.
    Item map(UnaryOperator<Typed> change, Supplier<Relation> table) {
      List<Field> fields = Range.map(relation.fields(), change);
      List<Range> mapped = ranges.stream().map(range -> range.map(change)).toList();
      return new Item(table.get().with(fields), mapped, false);
    }

    /// Returns the same names for the columns of an inner query that reads this item.
    Item through(InnerQuery inner) {
      return map(inner::select, () -> inner.table(relation.select(inner.fields())));
    }
  }

  /// Binds a list of one or more items as their cross join.
  Item bind(List<From> list, Scope outer) {
    if (list.size() == 1) {
      return bind(list.getFirst(), outer, outer);
    }
    Scope repeated = outer.repeated();
    Scope lateral = outer.repeated();
    var tables = new ArrayList<Sql>();
    var conditions = new ArrayList<Sql>();
    boolean isCrossed = false;
    for (From from : list) {
      Item item = bind(from, repeated, lateral);
      lateral.add(item);
      // H2 does not let a join condition read the tables before a comma.
      isCrossed |= !item.relation.sql().freeColumns().isEmpty();
      tables.add(item.relation.sql());
      conditions.addAll(item.relation.conditions());
    }
    return new Item(
        new Relation(
            Sql.join(
                isCrossed && list.stream().skip(1).noneMatch(FromBinder::hasRightJoin)
                    ? " CROSS JOIN "
                    : ", ",
                tables),
            lateral.columns,
            conditions),
        lateral.ranges,
        true);
  }

  private static boolean hasRightJoin(From from) {
    return from instanceof From.Join join
        ? join.side() == From.Side.RIGHT || hasRightJoin(join.left())
        : from instanceof From.Renamed renamed && hasRightJoin(renamed.join());
  }

  /// @param lateral the scope that also has the items to the left
  private Item bind(From from, Scope outer, Scope lateral) {
    try {
      Item item =
          switch (from) {
            case From.Table table -> named(table, outer);
            case From.Derived derived -> derived(derived, derived.isLateral() ? lateral : outer);
            case From.Functions functions ->
                new FunctionTable(binder, functions, lateral.repeated()).bind();
            case From.Changed changed -> changed(changed, outer);
            case From.Join join ->
                join(join, outer.mayBeVolatile ? outer.repeated() : outer, lateral);
            case From.Renamed renamed -> {
              Item join = bind(renamed.join(), outer, lateral);
              Item named = item(from.at(), "", join.relation, renamed.alias(), List.of());
              yield new Item(named.relation, named.ranges, join.isJoin);
            }
          };
      binder.spend(item.isJoin ? 1 : item.relation.fields().size() / 8);
      return binder.markedItems.contains(from.at()) ? withWitness(item) : item;
    } catch (SqlError invalid) {
      throw invalid.at(from.at());
    }
  }

  private Item withWitness(Item item) {
    var inner = new InnerQuery(binder.lowering);
    Typed witness = inner.select(Typed.of(Type.BOOL, "TRUE"));
    Item wrapped = item.through(inner);
    return new Item(
        wrapped.relation, List.of(wrapped.ranges.getFirst().witnessedBy(witness)), false);
  }

  static Item item(int at, String name, Relation relation, From.Alias alias, List<Field> hidden) {
    List<Field> fields = renamed(relation.fields(), alias.columns());
    return new Item(
        relation.with(fields),
        List.of(new Range(at, alias.name().orElse(name), fields, hidden)),
        false);
  }

  static List<Field> renamed(List<Field> fields, List<String> names) {
    if (names.size() > fields.size()) {
      throw QueryBinder.columnCount();
    }
    return IntStream.range(0, fields.size())
        .mapToObj(i -> i < names.size() ? fields.get(i).named(names.get(i)) : fields.get(i))
        .toList();
  }

  private Item named(From.Table table, Scope scope) {
    String name = table.name().getLast();
    String alias = table.alias().name().orElse(name);
    Optional<Function<Source, Relation>> query = scope.query(name);
    if (query.isPresent()
        && table.name().size() == 1
        && (!binder.isGateway()
            || scope.hasQueryExactly(name)
            || !binder.environment.names().hasExactly(table.name()))) {
      // PostgreSQL locks no rows of a WITH query.
      Source source =
          scope.isUnlocked(alias) || !scope.lock.isEmpty()
              ? source(table).unlocked()
              : source(table);
      return item(table.at(), name, query.get().apply(source), table.alias(), List.of());
    }
    if (scope.isUnlocked(alias)) {
      return stored(table, lookUp(table), source(table).unlocked());
    }
    // With an alias, a table's stored expression survives the renaming of a table that it reads.
    var aliased =
        new From.Table(
            table.at(),
            table.name(),
            new From.Alias(Optional.of(alias), table.alias().columns(), List.of()));
    Item item = stored(binder.isIn(Place.TABLE) ? aliased : table, lookUp(table), source(table));
    return binder.isExactGateway()
            && (binder.isIn(Place.STATEMENT) || !scope.mayBeVolatile)
            && binder.environment.names().isVolatileView(table.name())
        ? evaluatedOnce(item)
        : item;
  }

  private Item evaluatedOnce(Item item) {
    var inner = new InnerQuery(binder.lowering);
    var block = new SelectBlock();
    block.read(item.relation);
    return item.map(inner::select, () -> inner.materialized(block));
  }

  Source source(From.Table table) {
    return binder.lowering.source(table.alias().name().orElse(table.name().getLast()));
  }

  Environment.Table lookUp(From.Table table) {
    Environment.Table found =
        binder
            .environment
            .table(table.name())
            .orElseThrow(() -> Scope.noTable(table.name()).at(table.at()));
    binder.storedTables.put(table.at(), found.sql());
    if (binder.isIn(Place.STATEMENT)) {
      binder.callsVolatileFunction |= binder.environment.names().calls(table.name(), true);
      binder.readsAfterWriting |= binder.environment.names().calls(table.name(), false);
    }
    return found;
  }

  static Item stored(From.Table written, Environment.Table table, Source source) {
    Function<Predicate<Environment.Column>, List<Field>> fields =
        test ->
            table.columns().stream()
                .filter(test)
                .map(column -> source.field(column.name(), column.type()))
                .toList();
    List<Field> visible =
        renamed(fields.apply(Environment.Column::isVisible), written.alias().columns());
    var range =
        new Range(
            written.at(),
            written.alias().name().orElse(written.name().getLast()),
            visible,
            fields.apply(column -> !column.isVisible()),
            fields.apply(Environment.Column::isKey),
            fields.apply(column -> !column.isNullable()).stream().findFirst().map(Field::value),
            false);
    boolean needsAlias =
        written.alias().name().isPresent()
            || !table.sql().equalsIgnoreCase(Token.quoted(source.alias()));
    return new Item(
        new Relation(
            Sql.of(
                "##",
                table.sql(),
                needsAlias ? source.declaration() : new Sql.Declaration(source, "")),
            visible),
        List.of(range),
        false);
  }

  private Item derived(From.Derived derived, Scope scope) {
    String alias = derived.alias().name().orElse("$query");
    Source named = binder.lowering.source(alias);
    Optional<Query> locking =
        scope.isUnlocked(alias)
            ? Optional.empty()
            : SubqueryLocks.pushedInto(derived, scope.lock, binder.environment);
    Source source = scope.isUnlocked(alias) || locking.isPresent() ? named.unlocked() : named;
    List<String> names = derived.alias().columns();
    if (derived.query() instanceof Query.Values values) {
      Relation rows = binder.queries.values(values, scope, source, names);
      List<Field> synonyms =
          IntStream.range(names.size(), rows.fields().size())
              .mapToObj(
                  i -> rows.fields().get(i).named((binder.isGateway() ? "c" : "column") + (i + 1)))
              .toList();
      return item(derived.at(), "", rows, derived.alias(), synonyms);
    }
    int tablesBefore = binder.storedTables.size();
    BoundQuery query =
        QueryBinder.renamed(
            binder.queries.typed(locking.orElse(derived.query()), scope.child()), names);
    if (!scope.lock.isEmpty()
        && !scope.isUnlocked(alias)
        && locking.isEmpty()
        && binder.storedTables.size() > tablesBefore
        && binder.lowering.needsOperator(query.sql(), binder.leavesToH2(scope))) {
      throw SqlError.unsupported(
          "FOR UPDATE on this correlated or volatile subquery",
          "put the clause into the subquery, and name the other tables to lock with OF");
    }
    return item(
        derived.at(),
        "",
        binder.lowering.derive(query, source, binder.leavesToH2(scope)),
        derived.alias(),
        List.of());
  }

  private Item changed(From.Changed changed, Scope scope) {
    if (!(changed.change() instanceof Statement.Change change) || !change.returning().isEmpty()) {
      throw new SqlError(
          "42000",
          changed.version() + " needs an INSERT, UPDATE, DELETE or MERGE without RETURNING");
    }
    Binder.Bound bound = new ChangeBinder(binder, change, scope.child()).bind();
    if (bound
        .write()
        .flatMap(Write::conflict)
        .filter(conflict -> !conflict.columns().isEmpty() || conflict.constraint().isPresent())
        .isPresent()) {
      throw SqlError.unsupported("ON CONFLICT within " + changed.version(), "use RETURNING");
    }
    var table = new From.Table(changed.at(), change.target().name(), changed.alias());
    Source source = source(table);
    Item rows = stored(table, lookUp(table), source);
    return new Item(
        new Relation(
            Sql.of("# (#)#", changed.version(), bound.sql(), source.declaration())
                .marked(Sql.Trait.VOLATILE),
            rows.relation.fields()),
        rows.ranges,
        false);
  }

  private Item join(From.Join join, Scope outer, Scope lateral) {
    From.Side side = join.side();
    boolean keepsLeft = side == From.Side.LEFT || side == From.Side.FULL;
    boolean keepsRight = side == From.Side.RIGHT || side == From.Side.FULL;
    Item left = bind(join.left(), outer, lateral.mayBeVolatile ? lateral.repeated() : lateral);
    Item right =
        bind(join.right(), outer, keepsRight ? lateral.repeated() : lateral.repeated().add(left));
    var on = new ArrayList<Sql>();
    if (join.on().isPresent()) {
      on.add(binder.expressions.filter(join.on().get(), lateral.repeated().add(left).add(right)));
    }
    List<String> shared =
        join.isNatural()
            ? Field.names(left.relation.fields()).stream()
                .filter(name -> Scope.find(right.relation.fields(), name).isPresent())
                .filter(
                    name ->
                        !binder.isExactGateway()
                            || Field.names(right.relation.fields()).contains(name))
                .toList()
            : join.using();
    for (String name : shared) {
      Typed value = column(left, name).value();
      on.add(binder.comparisons.compare("=", value, column(right, name).value()).sql());
    }
    if (on.isEmpty()) {
      on.add(Sql.of("TRUE"));
    }
    Item a = left;
    Item b = right;
    Relation table;
    if (side == From.Side.FULL) {
      var inner = new InnerQuery(binder.lowering);
      a = left.map(inner::select, left::relation);
      int leftColumns = inner.fields().size();
      b = right.map(inner::select, right::relation);
      table = inner.table(fullJoin(left, right, on, inner.fields(), leftColumns));
    } else {
      table = joined(side, left, right, on);
    }
    List<Range> ranges =
        Stream.concat(
                a.ranges.stream().map(one -> keepsRight ? one.optional() : one),
                b.ranges.stream().map(one -> keepsLeft ? one.optional() : one))
            .toList();
    return new Item(table.with(merged(side, a, b, shared)), ranges, side != From.Side.FULL);
  }

  private static Field column(Item item, String name) {
    return Scope.find(item.relation.fields(), name)
        .orElseThrow(() -> Scope.noColumn(List.of(name)));
  }

  /// The columns of a join: those of USING once, and then the others.
  private List<Field> merged(From.Side side, Item left, Item right, List<String> shared) {
    var fields = new ArrayList<Field>();
    var rest = new ArrayList<>(left.relation.fields());
    rest.addAll(right.relation.fields());
    for (String name : shared) {
      List<Field> pair = List.of(column(left, name), column(right, name));
      rest.removeAll(pair);
      Field kept = side == From.Side.RIGHT ? pair.getLast() : pair.getFirst();
      Type type = binder.coercion.common(Field.values(pair));
      if (type.kind().isNetwork()) {
        kept = kept.with(binder.coercion.implicit(kept.value(), type));
      }
      fields.add(
          side == From.Side.FULL
              ? kept.with(binder.calls.scalar("coalesce", Field.values(pair)))
              : type.stored() == kept.type().stored() || type.stored().isInteger()
                  ? kept
                  : kept.with(Coercion.widened(kept.value(), type)));
    }
    fields.addAll(rest);
    return fields;
  }

  private static Relation joined(From.Side side, Item left, Item right, List<Sql> on) {
    Item kept = side == From.Side.RIGHT ? right : left;
    Item optional = side == From.Side.RIGHT ? left : right;
    Sql condition =
        Sql.join(
            " AND ", Stream.concat(optional.relation.conditions().stream(), on.stream()).toList());
    return new Relation(
        Sql.of("# # JOIN # ON #", left.relation.sql(), side.name(), right.operand(), condition),
        List.of(),
        kept.relation.conditions());
  }

  /// A FULL JOIN is a LEFT JOIN, followed by the rows on the right that have no match.
  private static BoundQuery fullJoin(
      Item left, Item right, List<Sql> on, List<Field> fields, int leftColumns) {
    if (Sql.of("###", left.relation.sql(), right.relation.sql(), on).has(Sql.Trait.VOLATILE)) {
      throw SqlError.unsupported(
          "a volatile condition or a change in a FULL JOIN", "compute its value in a subquery");
    }
    BoundQuery matches =
        left.relation
            .where(Sql.join(" AND ", on))
            .select(List.of(new Field("one", Constants.number("1"))));
    BoundQuery unmatched =
        right
            .relation
            .where(Sql.of("NOT EXISTS #", matches.subquery()))
            .select(fields)
            .map((i, field) -> i < leftColumns ? field.with(Typed.NULL.cast(field.type())) : field);
    return new BoundQuery.Combined(
        "UNION ALL",
        List.of(joined(From.Side.LEFT, left, right, on).select(fields), unmatched),
        fields,
        Sql.empty());
  }
}
