package meridian.sql.engine.deparse;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.Definition;
import meridian.sql.engine.bind.Output;
import meridian.sql.engine.schema.StoredQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Identifiers;

/// Prints the FROM clause of one query, and gives its items and their columns their names.
record FromText(Subject subject, Namespace names) {
  /// A column that USING can name, with the columns that earlier joins have merged into it.
  private record Slot(String name, List<Range.Place> places) {}

  /// @param columns those that the query has seen
  /// @param present those that it has now, which a list of aliases must cover
  /// @param naming names the columns of its USING clauses, given the names of those above it
  private record Item(
      Piece text, List<Slot> columns, List<Range.Place> present, Consumer<Set<String>> naming) {}

  /// Names the items. This comes first, because the queries within must avoid all these names.
  void declare(From written) {
    switch (written) {
      case From.Table table ->
          declare(
              table,
              table.alias(),
              relation(table)
                  .map(one -> subject.catalog.names().of(one).name())
                  .orElse(table.name().getLast()));
      case From.Derived derived -> declare(derived, derived.alias(), "unnamed_subquery");
      case From.Functions functions ->
          declare(
              functions, functions.alias(), subject.binder.nameOf(functions.calls().getFirst()));
      case From.Join join -> {
        declare(join.left());
        declare(join.right());
      }
      case From.UsingAlias alias -> declare(alias.join());
      case From.Renamed renamed -> {
        declare(renamed.join());
        declare(renamed, renamed.alias(), "");
      }
    }
  }

  private void declare(From written, From.Alias alias, String ownName) {
    names.ranges.put(written, new Range(Range.distinct(alias.name().orElse(ownName), names.taken)));
  }

  private Optional<Definition> relation(From.Table table) {
    return subject.definition(table.name());
  }

  List<Piece> of(List<From> written) {
    List<Item> items = written.stream().map(this::item).toList();
    items.forEach(item -> item.naming().accept(Set.of()));
    names.ranges.values().forEach(range -> range.reserve(names.usingNames));
    return items.stream().map(Item::text).toList();
  }

  private Item item(From written) {
    return switch (written) {
      case From.Table table -> table(table);
      case From.Derived derived -> {
        Piece query = new QueryText(subject, List.of(), true).of(derived.query(), names);
        yield named(
            derived,
            Piece.of(derived.isLateral() ? "LATERAL (" : "(", query, ")"),
            !derived.alias().columns().isEmpty());
      }
      case From.Functions functions -> functions(functions);
      case From.Join _, From.UsingAlias _ -> {
        Item join = join(written);
        names.hasBareColumns |= subject.bindings.computesColumns(joinIn(written));
        yield new Item(join.text().explicit(), join.columns(), join.present(), join.naming());
      }
      case From.Renamed renamed -> renamed(renamed);
    };
  }

  /// Prints a join with an alias. Its old columns keep their names, and new ones must avoid them.
  private Item renamed(From.Renamed written) {
    Item join = join(written.join());
    List<Range.Place> present = join.present();
    List<String> aliases = written.alias().columns();
    List<Integer> positions =
        join.columns().stream().map(one -> present.indexOf(one.places().getFirst())).toList();
    Range range = range(written);
    int merged = subject.bindings.merged(joinIn(written.join())).size();
    range.setColumns(
        () -> present.stream().map(Range.Place::name).toList(),
        IntStream.range(0, aliases.size())
            .boxed()
            .collect(Collectors.toMap(positions::get, aliases::get, (one, _) -> one)),
        positions.stream().filter(position -> position >= 0).toList());
    Item item =
        placed(written, Piece.of("(", join.text(), ")", alias(range)), positions, present.size());
    return new Item(
        item.text(),
        item.columns(),
        item.present(),
        above -> {
          // PostgreSQL passes the alias of a merged column on to the columns that it merges.
          var taken = new HashSet<>(above);
          for (int i = 0; i < merged; i++) {
            Slot own = item.columns().get(i);
            String name = usingName(own, taken);
            join.columns()
                .get(i)
                .places()
                .forEach(place -> place.range().join(place.column(), name));
          }
          item.naming().accept(above);
          join.naming().accept(above);
        });
  }

  private static From.Join joinIn(From written) {
    return written instanceof From.UsingAlias alias ? alias.join() : (From.Join) written;
  }

  /// Names a merged column, unless a join above has done that.
  private String usingName(Slot merged, Set<String> taken) {
    Range.Place first = merged.places().getFirst();
    taken.addAll(names.usingNames);
    String name =
        first
            .range()
            .joinedName(first.column())
            .orElseGet(() -> Range.distinct(merged.name(), taken));
    taken.add(name);
    if (names.hasBareColumns) {
      names.usingNames.add(name);
    }
    merged.places().forEach(place -> place.range().join(place.column(), name));
    return name;
  }

  private Item table(From.Table table) {
    Range range = range(table);
    List<String> seen = columnNames(table);
    Optional<Definition> relation = relation(table);
    var positions = new ArrayList<>(IntStream.range(0, seen.size()).boxed().toList());
    String ownName = table.name().getLast();
    String name =
        (table.name().getFirst().equals("information_schema") ? "information_schema." : "")
            + Identifiers.quoteIdent(ownName);
    if (relation.isPresent()) {
      List<StoredQuery.Column> present = StoredQuery.columns(relation.get());
      List<Integer> places = present.stream().map(StoredQuery.Column::place).toList();
      List<StoredQuery.Column> former =
          requireNonNull(subject.relations.get(relation.get().number()));
      positions.replaceAll(i -> places.indexOf(former.get(i).place()));
      List<String> own = present.stream().map(StoredQuery.Column::name).toList();
      var wanted = new ArrayList<>(own);
      for (int i = 0; i < table.alias().columns().size(); i++) {
        if (positions.get(i) >= 0) {
          wanted.set(positions.get(i), seen.get(i));
        }
      }
      range.setColumns(own, wanted);
      var full = subject.catalog.names().of(relation.get());
      ownName = full.name();
      name =
          names.withQueries.contains(ownName)
              ? Identifiers.quoteIdent(full.schema()) + "." + Identifiers.quoteIdent(ownName)
              : subject.catalog.printer().name(relation.get());
    } else {
      range.setColumns(table.alias().columns().isEmpty() ? seen : List.of(), seen);
    }
    boolean hasAlias = table.alias().name().isPresent() || !range.name.equals(ownName);
    Piece alias = out -> (hasAlias || range.needsAliases() ? alias(range) : Piece.NONE).write(out);
    return placed(
        table,
        Piece.of(table.isOnly() ? "ONLY " : "", name, alias),
        positions,
        relation.map(one -> StoredQuery.columns(one).size()).orElse(seen.size()));
  }

  private Item functions(From.Functions written) {
    var expressions = new ExpressionText(subject, names);
    List<Expr> calls = written.calls();
    boolean areUnnests =
        calls.stream()
            .allMatch(
                one ->
                    one instanceof Expr.Call call
                        && call.name().equals("unnest")
                        && subject.definition(call.qualifier()).isEmpty());
    var arguments = new ArrayList<Expr>();
    var pieces = new ArrayList<Piece>();
    for (Expr call : calls) {
      if (call instanceof Expr.Call several && !subject.bindings.isBound(call)) {
        arguments.addAll(several.arguments());
        expressions
            .shown(several.arguments())
            .forEach(one -> pieces.add(Piece.of("unnest(", one, ")")));
      } else {
        arguments.addAll(areUnnests ? ((Expr.Call) call).arguments() : List.of(call));
        pieces.add(call(call, expressions));
      }
    }
    Piece all =
        pieces.size() == 1
            ? pieces.getFirst()
            : areUnnests
                ? Piece.of("UNNEST(", Piece.list(expressions.shown(arguments)), ")")
                : Piece.of("ROWS FROM(", Piece.list(pieces), ")");
    boolean isLateral =
        subject.tokenAt(written.at()).is("LATERAL")
            || subject.tokenBefore(written.at()).is("LATERAL")
            || arguments.stream().anyMatch(this::readsOwnQuery);
    Piece text =
        Piece.of(
            isLateral ? "LATERAL " : "", all, written.hasOrdinality() ? " WITH ORDINALITY" : "");
    if (written.alias().types().isEmpty()) {
      return named(written, text, true);
    }
    List<Piece> columns =
        subject.bindings.items(written).getFirst().columns().stream()
            .map(
                one ->
                    Piece.of(
                        Identifiers.quoteIdent(one.name()),
                        " ",
                        expressions.values().type(one.value().type(), one.value().modifier())))
            .toList();
    Item item = named(written, text, true);
    String name = Identifiers.quoteIdent(range(written).name);
    return new Item(
        Piece.of(text, " " + name + "(", Piece.list(columns), ")"),
        item.columns(),
        item.present(),
        item.naming());
  }

  /// In FROM, a cast must look like a call.
  private Piece call(Expr written, ExpressionText expressions) {
    Term term = expressions.shown(written);
    Scalar value = subject.bindings.value(written);
    return written instanceof Expr.Cast
        ? Piece.of(
            "CAST(", term, " AS ", expressions.values().type(value.type(), value.modifier()), ")")
        : term;
  }

  private boolean readsOwnQuery(Expr written) {
    return Scalars.columns(subject.bindings.value(written)).stream()
        .mapToObj(subject.places::get)
        .anyMatch(place -> place != null && names.ranges.containsValue(place.range()));
  }

  /// Prints a join without its parentheses.
  private Item join(From written) {
    From.Join join = joinIn(written);
    Item left = item(join.left());
    Item right = item(join.right());
    List<String> using = subject.bindings.merged(join).stream().map(Output::name).toList();
    List<Slot> sides = Relation.concat(left.columns(), right.columns());

    var columns = new ArrayList<Slot>();
    for (String name : using) {
      List<Range.Place> places =
          sides.stream()
              .filter(one -> one.name().equals(name))
              .flatMap(one -> one.places().stream())
              .toList();
      columns.add(new Slot(name, places));
    }
    List<Slot> merged = List.copyOf(columns);
    List<Range.Place> present =
        Stream.concat(
                merged.stream().map(one -> one.places().getFirst()),
                Relation.concat(left.present(), right.present()).stream()
                    .filter(
                        place -> merged.stream().noneMatch(one -> one.places().contains(place))))
            .toList();
    sides.stream().filter(one -> !using.contains(one.name())).forEach(columns::add);

    boolean isCross = using.isEmpty() && join.on().isEmpty();
    Piece condition =
        !using.isEmpty()
            ? Piece.of(
                " USING (",
                Piece.list(
                    merged.stream()
                        .<Piece>map(
                            one ->
                                out ->
                                    out.add(Identifiers.quoteIdent(one.places().getFirst().name())))
                        .toList()),
                written instanceof From.UsingAlias alias
                    ? ") AS " + Identifiers.quoteIdent(alias.name())
                    : ")")
            : join.on()
                .map(
                    on ->
                        Piece.of(" ON ", new ExpressionText(subject, names).hidden(on).explicit()))
                .orElse(Piece.of(join.side() == From.Side.INNER ? "" : " ON TRUE"));
    String keyword =
        join.side() != From.Side.INNER ? join.side() + " JOIN" : isCross ? "CROSS JOIN" : "JOIN";
    boolean isNested = join.right() instanceof From.Join || join.right() instanceof From.UsingAlias;
    Piece second = isNested ? right.text().enclosedIfPretty() : right.text();
    return new Item(
        Piece.of(left.text(), Piece.clause(keyword, Layout.HALF_STEP, second), condition),
        columns,
        present,
        above -> {
          var taken = new HashSet<>(above);
          merged.forEach(one -> usingName(one, taken));
          left.naming().accept(taken);
          right.naming().accept(taken);
        });
  }

  /// Adds its alias to an item that is no table.
  private Item named(From written, Piece text, boolean listsColumns) {
    List<String> columns = columnNames(written);
    Range range = range(written);
    range.setColumns(listsColumns ? List.of() : columns, columns);
    return placed(
        written,
        Piece.of(text, alias(range)),
        IntStream.range(0, columns.size()).boxed().toList(),
        columns.size());
  }

  private static Piece alias(Range range) {
    return out -> {
      out.add(" " + Identifiers.quoteIdent(range.name));
      if (range.needsAliases()) {
        List<String> quoted = range.columns().stream().map(Identifiers::quoteIdent).toList();
        out.add("(" + String.join(", ", quoted) + ")");
      }
    };
  }

  /// Makes the bound columns of an item known to the expressions that are printed from now on.
  ///
  /// @param positions the present position of each column that the query sees; -1 if it is dropped
  /// @param width how many columns it has now
  private Item placed(From written, Piece text, List<Integer> positions, int width) {
    Range range = range(written);
    for (Bindings.Item bound : subject.bindings.items(written)) {
      place(bound.wholeRow(), new Range.Place(range, Range.Place.WHOLE_ROW));
      for (int i = 0; i < positions.size(); i++) {
        if (positions.get(i) >= 0) {
          place(bound.columns().get(i).value(), new Range.Place(range, positions.get(i)));
        }
      }
    }
    List<String> columns = columnNames(written);
    return new Item(
        text,
        IntStream.range(0, columns.size())
            .mapToObj(
                i -> new Slot(columns.get(i), List.of(new Range.Place(range, positions.get(i)))))
            .toList(),
        IntStream.range(0, width).mapToObj(i -> new Range.Place(range, i)).toList(),
        range::reserve);
  }

  private void place(Scalar column, Range.Place place) {
    subject.places.put(((Scalar.Column) column).id(), place);
  }

  private Range range(From written) {
    return requireNonNull(names.ranges.get(written));
  }

  private List<String> columnNames(From written) {
    return subject.bindings.items(written).stream()
        .findFirst()
        .orElseThrow(() -> new Unprintable("an item that is not bound"))
        .columns()
        .stream()
        .map(Output::name)
        .toList();
  }
}
