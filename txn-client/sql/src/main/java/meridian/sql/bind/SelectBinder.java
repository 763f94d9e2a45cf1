package meridian.sql.bind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Field;
import meridian.sql.lower.Grouping;
import meridian.sql.lower.InnerQuery;
import meridian.sql.lower.Ordering;
import meridian.sql.lower.Place;
import meridian.sql.lower.Relation;
import meridian.sql.lower.SelectBlock;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.TypeName;
import meridian.sql.types.Type;

/// Binds one SELECT with its ORDER BY.
final class SelectBinder {
  private final Binder binder;
  private final Scope outer;
  private final Scope scope;
  private final Query.Ordered tail;
  private final SelectBlock block = new SelectBlock();

  /// Whether DISTINCT and grouping leave an input column available to ORDER BY.
  private Predicate<Typed> canSortBy = column -> false;

  private boolean hasOuterLimit;

  SelectBinder(Binder binder, Scope outer, Query.Ordered tail) {
    this.binder = binder;
    this.outer = outer;
    this.scope = outer.child();
    this.tail = tail;

    binder.locksRows |= !tail.lock().isEmpty();
    block.lock = tail.lock().sql();
  }

  BoundQuery bind(Query.Select select) {
    if (!select.from().isEmpty()) {
      // Each grouping set reads the input again.
      Scope input = select.groupingSets().size() > 1 ? outer.repeated() : outer.child();
      input.lock = tail.lock();
      FromBinder.Item from = binder.tables.bind(select.from(), input);
      if (!binder.isGateway() && namesColumn(input.lock.tables(), from)) {
        // In H2, FOR UPDATE OF lists columns, and locks the rows of all tables.
        input.lock = new Query.Lock(tail.lock().sql(), List.of());
        from = binder.tables.bind(select.from(), input);
      }
      scope.add(from);
      block.read(from.relation());
      for (String name : input.lock.tables()) {
        if (scope.range(name).isEmpty()) {
          throw Scope.noTable(List.of(name));
        }
      }
    } else if (binder.isIn(Place.VIEW) && !outer.isReadOnce) {
      // H2 would fold a constant subquery while it has no row yet, and store NULL.
      block.from.add(Sql.of("(VALUES (1)) meridian_row(meridian_one)"));
    }

    SetCalls.InSelectList sets = binder.setCalls.new InSelectList();
    scope.sets = Optional.of(sets);
    scope.windows = select.windows();
    items(binder, select.items(), scope).forEach(this::addOutput);
    // The clauses are bound in PostgreSQL's order, because a parameter's first use decides its
    // type.
    scope.sets = Optional.empty();
    select.where().ifPresent(this::addWhere);
    scope.sets = Optional.of(sets);
    List<List<Typed>> groups =
        select.groupingSets().stream()
            .map(set -> set.stream().map(this::groupingKey).toList())
            .toList();
    block.isDistinct = select.isDistinct();
    canSortBy =
        column ->
            select.isDistinct()
                ? Field.values(block.fields).contains(column)
                : (groups.isEmpty() && !block.isGrouped())
                    || !ungrouped(groups.stream().flatMap(List::stream).toList())
                        .containsKey(column.sql());
    select.distinctOn().forEach(key -> block.distinctOn.add(sortKey(key)));
    scope.aliases.addAll(block.fields);
    addOrder();
    scope.sets = Optional.empty();
    select.having().map(this::filter).ifPresent(block.having::add);
    select.qualify().map(this::filter).ifPresent(block.qualify::add);
    bindLimit();
    return withOuterLimit(
        tail.offset().isPresent() && block.outputs().has(Sql.Trait.SEQUENCE) && binder.isGateway()
            ? computingSkippedRows(groups, sets)
            : lower(groups, sets));
  }

  /// Applies OFFSET in an outer query. H2 would not call the functions of the rows that it skips.
  private BoundQuery computingSkippedRows(List<List<Typed>> groups, SetCalls.InSelectList sets) {
    var skipping = new SelectBlock();
    Optional<Query.Limit> exact = tail.limit().filter(limit -> !limit.hasTies());
    skipping.limit = binder.queries.limit(tail.offset(), exact, outer);
    block.limit =
        binder.queries.limit(Optional.empty(), tail.limit().map(this::withSkipped), outer);
    BoundQuery all = lower(groups, sets);
    Relation rows = new InnerQuery(binder.lowering).table(binder.queries.resolved(all));
    skipping.read(rows);
    for (Field field : all.fields()) {
      Typed column = rows.fields().get(skipping.fields.size()).value();
      skipping.fields.add(field.value().isUnknown() ? field : field.with(column));
    }
    return skipping.build();
  }

  private static Expr numeric(int at, long value) {
    var digits = new Expr.Literal(at, new Token(Token.Category.NUMBER, "" + value, "", at, at));
    return new Expr.Cast(at, digits, TypeName.of("numeric"), false);
  }

  private Query.Limit withSkipped(Query.Limit limit) {
    int at = limit.count().at();
    List<Expr> skipped = List.of(tail.offset().orElseThrow(), numeric(at, 0));
    var exact = new Expr.Infix(at, "+", limit.count(), new Expr.Call(at, "coalesce", skipped));
    var sum = new Expr.Call(at, "least", List.of(exact, numeric(at, Long.MAX_VALUE)));
    return new Query.Limit(sum, limit.isPercent(), limit.hasTies());
  }

  private void bindLimit() {
    block.limit = binder.queries.limit(tail.offset(), tail.limit(), outer);
    hasOuterLimit = !block.limit.freeColumns().isEmpty();
  }

  /// H2 does not resolve outer columns in a limit, but an operator receives them as arguments.
  private BoundQuery withOuterLimit(BoundQuery query) {
    return hasOuterLimit
        ? binder.lowering.derive(binder.queries.resolved(query)).selectAll()
        : query;
  }

  private static boolean namesColumn(List<String> names, FromBinder.Item from) {
    return names.stream()
        .filter(name -> from.ranges().stream().map(Range::name).noneMatch(name::equalsIgnoreCase))
        .anyMatch(
            name ->
                Field.names(from.relation().fields()).stream().anyMatch(name::equalsIgnoreCase));
  }

  private Sql filter(Expr condition) {
    return binder.expressions.filter(condition, scope);
  }

  /// Adds a WHERE clause, followed by the conditions that it implies and that help a join.
  private void addWhere(Expr where) {
    var all = new ArrayList<>(ImpliedConditions.with(where));
    if (binder.isIn(Place.STATEMENT)) {
      // Through JDBC, a text compared with a number fails on rows that other terms may exclude.
      all.addAll(
          ImpliedConditions.filters(
              where,
              literal -> binder.isGateway() || literal.token().category() == Token.Category.STRING,
              name ->
                  binder.expressions.bind(name, scope).sql() instanceof Sql.Column column
                      ? Optional.of(column.source())
                      : Optional.empty()));
    }
    all.forEach(condition -> block.where.add(filter(condition)));
  }

  /// Lowerings take equal trees for one value, so a repeated volatile call gets a tree of its own.
  private void addOutput(Field field) {
    Typed value = field.value();
    while (value.has(Sql.Trait.VOLATILE) && Field.values(block.fields).contains(value)) {
      value = value.with(Sql.node(Sql.Trait.NONE, List.of(value.sql())));
    }
    block.fields.add(new Field(field.name(), value, field.label()));
  }

  private BoundQuery lower(List<List<Typed>> groups, SetCalls.InSelectList sets) {
    List<Typed> keys = groups.stream().flatMap(List::stream).toList();
    binder.spend((long) block.fields.size() * (block.order.size() + groups.size()) / 16);
    if (binder.isGateway() && (!groups.isEmpty() || block.isGrouped())) {
      checkGrouped(keys);
    }
    if (!block.lock.isEmpty()
        && (!groups.isEmpty()
            || block.isGrouped()
            || block.isDistinct
            || !block.distinctOn.isEmpty())) {
      throw SqlError.unsupported(
          "FOR UPDATE with DISTINCT, GROUP BY or an aggregate", "lock the rows in a subquery");
    }
    boolean groupsSets = !sets.calls.isEmpty() && keys.stream().anyMatch(sets::isReadBy);
    if (groupsSets) {
      block.read(binder.lowering.expand(sets.calls, sets.source));
    }
    if (!groups.isEmpty()) {
      new Grouping(binder.lowering, binder.comparisons::equalityKey).apply(block, groups);
    }
    if (!sets.calls.isEmpty() && !groupsSets) {
      ordering().expand(sets.calls, sets.source);
      // Under a limit H2's sort is unstable, and would take any of a set's rows instead of the
      // first.
      if (!block.order.isEmpty()
          && !block.isDistinct
          && tail.limit().filter(limit -> !limit.hasTies()).isPresent()) {
        block.order.add(new SelectBlock.SortKey(sets.source.column("ordinality", Type.INT8), ""));
      }
    }
    BoundQuery query = ordering().finish();
    if (query.sql().has(Sql.Trait.GROUPING)) {
      throw new SqlError(
          "42803", "GROUPING is allowed only in the results of a query with GROUP BY");
    }
    // H2 takes an outer column in a window for an ungrouped one, but an operator receives it as an
    // argument.
    boolean isCorrelatedWindow =
        block.outputs().has(Sql.Trait.WINDOW)
            && binder.isIn(Place.STATEMENT)
            && !query.sql().freeColumns().isEmpty();
    return isCorrelatedWindow
        ? binder.lowering.derive(binder.queries.resolved(query)).selectAll()
        : query;
  }

  private Ordering ordering() {
    return new Ordering(
        binder.lowering, block, binder.comparisons::equalityKey, binder.comparisons::orderKey);
  }

  /// Sorts and limits a query that is not a plain SELECT.
  BoundQuery sort(BoundQuery query) {
    bindLimit();
    return withOuterLimit(sorted(query));
  }

  private BoundQuery sorted(BoundQuery query) {
    if (query instanceof BoundQuery.Combined union && union.tail().equals(Sql.empty())) {
      block.fields.addAll(union.fields());
      List<Typed> values = Field.values(block.fields);
      List<Sql> positions =
          tail.order().stream()
              .flatMap(
                  order ->
                      output(unqualified(order.key()))
                          .filter(key -> binder.comparisons.orderKey(key).equals(key))
                          .map(key -> Sql.of("##", values.indexOf(key) + 1, order.direction()))
                          .stream())
              .toList();
      if (positions.size() == tail.order().size()) {
        var sorted =
            new BoundQuery.Combined(
                union.operator(),
                union.operands(),
                union.fields(),
                Sql.of("###", Sql.clause("ORDER BY", ", ", positions), block.limit, block.lock));
        return block.limit.equals(Sql.empty())
            ? sorted
            : sorted.fenced(); // H2 would filter before the limit
      }
      block.fields.clear();
    }
    Relation rows = binder.lowering.derive(binder.queries.resolved(query));
    block.read(rows);
    block.fields.addAll(rows.fields());
    scope.columns.addAll(rows.fields());
    addOrder();
    return ordering().finish();
  }

  /// H2 lets the ORDER BY of a set operation qualify a column of its first operand.
  private static Expr unqualified(Expr key) {
    return key instanceof Expr.Name name
        ? new Expr.Name(name.at(), List.of(name.parts().getLast()))
        : key;
  }

  private void addOrder() {
    for (Query.Order order : tail.order()) {
      Typed key = sortKey(order.key());
      // Through JDBC a parameter is a position, as in H2.
      block.order.add(
          new SelectBlock.SortKey(
              binder.isGateway() || !(order.key() instanceof Expr.Parameter) ? key : key.bare(),
              order.direction()));
    }
  }

  private Typed sortKey(Expr key) {
    return output(key).orElseGet(() -> binder.expressions.bind(key, scope));
  }

  /// Resolves a key that is the position or the name of an output column.
  private Optional<Typed> output(Expr key) {
    if (key instanceof Expr.Name name && name.parts().size() == 1) {
      return named(name.parts().getFirst());
    }
    Optional<Integer> position =
        key instanceof Expr.Literal literal
            ? Constants.integer(Constants.of(literal.token()))
            : Optional.empty();
    if (position.isPresent() && (position.get() < 1 || position.get() > block.fields.size())) {
      throw new SqlError("90068", "position " + position.get() + " is not in the select list")
          .at(key.at());
    }
    return position.map(number -> block.fields.get(number - 1).value());
  }

  /// Finds an output column. Through a gateway the exact spelling wins, even that of an input
  /// column.
  private Optional<Typed> named(String name) {
    Optional<Typed> inAnyCase = first(block.fields, name::equalsIgnoreCase);
    return inAnyCase.isEmpty() || !binder.isGateway()
        ? inAnyCase
        : first(block.fields, name::equals)
            .or(() -> first(scope.columns, name::equals).filter(canSortBy))
            .or(() -> inAnyCase);
  }

  private static Optional<Typed> first(List<Field> fields, Predicate<String> name) {
    return fields.stream().filter(field -> name.test(field.name())).findFirst().map(Field::value);
  }

  /// Unlike in ORDER BY, an input column takes precedence over an output column.
  private Typed groupingKey(Expr key) {
    boolean isInput = key instanceof Expr.Name name && scope.ownColumn(name.parts()).isPresent();
    Typed value =
        output(key).filter(any -> !isInput).orElseGet(() -> binder.expressions.bind(key, scope));
    if (value.has(Sql.Trait.AGGREGATE) || value.has(Sql.Trait.WINDOW)) {
      throw new SqlError("42803", "aggregate and window functions are not allowed in GROUP BY")
          .at(key.at());
    }
    return value;
  }

  /// Returns the names of the input columns that are neither keys nor depend on a primary key among
  /// the keys.
  private Map<Sql, String> ungrouped(List<Typed> keys) {
    Set<Sql> grouped = keys.stream().map(Typed::sql).collect(Collectors.toSet());
    var ungrouped = new HashMap<Sql, String>();
    for (Range range : scope.ranges) {
      if (range.key().isEmpty()
          || !range.key().stream().allMatch(field -> grouped.contains(field.value().sql()))) {
        for (Field field : range.fields()) {
          ungrouped.put(field.value().sql(), range.name() + "." + field.name());
        }
      }
    }
    grouped.forEach(ungrouped::remove);
    return ungrouped;
  }

  /// Refuses an ungrouped column outside an aggregate. H2 would fail only once a group has two
  /// values.
  private void checkGrouped(List<Typed> keys) {
    Set<Sql> grouped = keys.stream().map(Typed::sql).collect(Collectors.toSet());
    Map<Sql, String> ungrouped = ungrouped(keys);
    block
        .outputs()
        .visit(
            node -> {
              if (ungrouped.containsKey(node)) {
                throw new SqlError(
                    "42803",
                    "column \""
                        + ungrouped.get(node)
                        + "\" must appear in the GROUP BY clause or be used in an aggregate function");
              }
              return !grouped.contains(node) && node.trait() != Sql.Trait.AGGREGATE;
            });
  }

  /// Binds a select list or a RETURNING clause.
  static List<Field> items(Binder binder, List<Query.Item> items, Scope scope) {
    var fields = new ArrayList<Field>();
    for (Query.Item item : items) {
      if (item.value() instanceof Expr.Star star) {
        var all =
            new ArrayList<>(
                star.table().isEmpty()
                    ? scope.columns
                    : binder.expressions.range(star, scope).fields());
        star.except().forEach(name -> all.remove(scope.require(name)));
        binder.spend(all.size());
        fields.addAll(all);
      } else if (item.value() instanceof Expr.Member member && member.name().equals("*")) {
        fields.addAll(binder.expressions.fields(binder.expressions.bind(member.operand(), scope)));
      } else {
        Typed value = binder.expressions.bind(item.value(), scope);
        fields.add(
            item.alias().isPresent() || binder.isGateway()
                ? new Field(item.alias().orElseGet(() -> ColumnNames.of(item.value())), value)
                : withLabelOfH2(item.value(), value, scope));
      }
    }
    return fields;
  }

  private static Field withLabelOfH2(Expr written, Typed value, Scope scope) {
    String name = ColumnNames.of(written);
    if (written instanceof Expr.Name word
        && word.mayBeUser()
        && scope.column(word.parts()).isEmpty()) {
      return new Field("current_user", value);
    }
    return written instanceof Expr.Name column
        ? new Field(scope.column(column.parts()).map(Field::name).orElse(name), value)
        : new Field(name, value, ColumnNames.label(written, value.sql()));
  }
}
