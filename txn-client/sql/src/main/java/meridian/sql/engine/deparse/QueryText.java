package meridian.sql.engine.deparse;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.engine.deparse.ExpressionText.Value;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.PseudoType;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;

/// Prints a query.
///
/// @param columns the names that a view gives the results; empty within other queries
/// @param showsNames whether the names of the results can matter
record QueryText(Subject subject, List<String> columns, boolean showsNames) {
  private static final String UNNAMED = "?column?";
  private static final String VALUES = "\"*VALUES*\"";

  /// A query with the clauses around it, however parentheses have nested them.
  private record Shape(List<Query.Named> with, Query body, Optional<Query.Ordered> clauses) {
    static Shape of(Query query) {
      if (query instanceof Query.With with) {
        Shape inner = of(with.body());
        if (!inner.with.isEmpty()) {
          throw new Unprintable("two WITH clauses");
        }
        return new Shape(with.queries(), inner.body, inner.clauses);
      }
      if (query instanceof Query.Ordered ordered) {
        Shape inner = of(ordered.body());
        if (inner.clauses.isPresent()) {
          throw new Unprintable("clauses on both sides of a parenthesis");
        }
        return new Shape(inner.with, inner.body, Optional.of(ordered));
      }
      return new Shape(List.of(), query, Optional.empty());
    }

    List<Query.Order> order() {
      return clauses.map(Query.Ordered::order).orElse(List.of());
    }
  }

  /// A query without its WITH and the clauses from ORDER BY on.
  private record Body(Piece text, List<Value> outputs) {}

  Piece of(Query query, Namespace outer) {
    return printed(query, outer).text();
  }

  private Body printed(Query query, Namespace outer) {
    Shape shape = Shape.of(query);
    Namespace names = outer.inner();
    shape.with().forEach(one -> names.withQueries.add(one.name()));
    var expressions = new ExpressionText(subject, names);
    if (shape.body() instanceof Query.Select select) {
      select.from().forEach(new FromText(subject, names)::declare);
    }
    Piece with = with(shape.with(), names);
    Body body =
        switch (shape.body()) {
          case Query.Select select -> select(select, shape.order(), expressions);
          case Query.SetOperation operation -> operand(operation, names);
          case Query.Values values -> values(values, expressions);
          case Query.With _, Query.Ordered _ ->
              throw new IllegalStateException("not a body: " + shape.body());
        };
    var parts = new ArrayList<>(List.of(with, body.text()));
    if (!shape.order().isEmpty()) {

      List<Piece> keys =
          shape.order().stream()
              .map(
                  one ->
                      CallText.directed(
                          switch (shape.body()) {
                            case Query.SetOperation _ ->
                                Piece.of(String.valueOf(position(one.key(), body.outputs()) + 1));
                            case Query.Values _ -> valuesKey(one.key(), body.outputs());
                            default -> key(one.key(), body.outputs(), expressions);
                          },
                          one))
              .toList();
      parts.add(Piece.clause("ORDER BY", 1, Piece.list(keys)));
    }
    shape
        .clauses()
        .flatMap(Query.Ordered::offset)
        .ifPresent(offset -> parts.add(Piece.clause("OFFSET", 0, expressions.hidden(offset))));
    shape
        .clauses()
        .flatMap(Query.Ordered::limit)
        .ifPresent(limit -> parts.add(limit(limit, expressions)));
    if (shape.body() instanceof Query.Select select) {
      shape
          .clauses()
          .ifPresent(all -> parts.add(new LockText(names).of(all.lock(), select.from())));
    }
    return new Body(out -> out.nested(Piece.joined("", parts)), body.outputs());
  }

  private static Piece limit(Query.Limit limit, ExpressionText expressions) {
    Term count = expressions.hidden(limit.count());
    boolean isAll = count.constant().filter(one -> one.value() == null).isPresent();
    return limit.hasTies()
        ? Piece.clause("FETCH FIRST", 0, Piece.of("(", count, ") ROWS WITH TIES"))
        : Piece.clause("LIMIT", 0, isAll ? Piece.of("ALL") : count);
  }

  private Piece with(List<Query.Named> queries, Namespace names) {
    if (queries.isEmpty()) {
      return Piece.NONE;
    }
    Piece newLine = out -> out.newLine(0);
    var parts = new ArrayList<Piece>();
    for (Query.Named one : queries) {
      Query body = ((Statement.Read) one.body()).query();
      boolean isInlined =
          subject
              .tokensFrom(one.at())
              .dropWhile(token -> !token.is("AS"))
              .skip(1)
              .limit(1)
              .anyMatch(token -> token.is("NOT"));
      List<String> quoted = one.columns().stream().map(Identifiers::quoteIdent).toList();
      parts.add(
          Piece.of(
              Identifiers.quoteIdent(one.name()),
              quoted.isEmpty() ? "" : "(" + String.join(", ", quoted) + ")",
              isInlined
                  ? " AS NOT MATERIALIZED ("
                  : one.isMaterialized() ? " AS MATERIALIZED (" : " AS (",
              newLine,
              new QueryText(subject, List.of(), true).of(body, names),
              newLine,
              ")"));
    }
    return out -> {
      out.indent(Layout.STEP);
      out.add(queries.getFirst().mayRecurse() ? " WITH RECURSIVE " : " WITH ");
      Piece.list(parts).write(out);
      out.indent(-Layout.STEP);
      out.newLine(0);
    };
  }

  private Body values(Query.Values values, ExpressionText expressions) {
    List<Value> first =
        values.rows().getFirst().stream()
            .flatMap(one -> expressions.expanded(one, false).stream())
            .toList();
    List<Value> outputs =
        IntStream.range(0, first.size())
            .mapToObj(i -> new Value(first.get(i).term(), first.get(i).bound(), "column" + (i + 1)))
            .toList();

    List<Piece> rows =
        values.rows().stream()
            .map(row -> Piece.of("(", Piece.joined(",", expressions.fields(row, false)), ")"))
            .toList();
    if (columns.isEmpty() || columns.equals(outputs.stream().map(Value::name).toList())) {
      return new Body(Piece.of(start("VALUES "), Piece.list(rows)), outputs);
    }
    // Only a select list can give the columns other names.
    List<Piece> items =
        IntStream.range(0, outputs.size())
            .mapToObj(
                i ->
                    Piece.of(
                        valuesColumn(i),
                        columns.get(i).equals(outputs.get(i).name())
                            ? ""
                            : " AS " + Identifiers.quoteIdent(columns.get(i))))
            .toList();
    return new Body(
        Piece.of(
            start("SELECT "),
            (Piece) out -> out.lines(items),
            Piece.clause("FROM", 2, Piece.of("(VALUES ", Piece.list(rows), ") ", VALUES))),
        outputs);
  }

  private Piece valuesKey(Expr key, List<Value> outputs) {
    int position =
        key instanceof Expr.Name(_, List<String> name)
            ? outputs.stream().map(Value::name).toList().indexOf(name.getLast())
            : position(key, outputs);
    if (position < 0) {
      throw new Unprintable("VALUES that are sorted by an expression");
    }
    return valuesColumn(position);
  }

  private static Piece valuesColumn(int position) {
    return Piece.of(VALUES, ".column" + (position + 1));
  }

  private static Piece start(String keyword) {
    return out -> {
      out.indent(Layout.STEP);
      out.add(" " + keyword);
    };
  }

  private Body select(Query.Select select, List<Query.Order> order, ExpressionText expressions) {
    List<Piece> from = new FromText(subject, expressions.names()).of(select.from());
    var outputs = new ArrayList<Value>();
    for (Query.Item item : select.items()) {
      boolean isStar = subject.bindings.expanded(item.value()).isPresent();
      for (Value one :
          isStar
              ? expressions.expanded(item.value(), true)
              : List.of(output(item.value(), expressions))) {
        outputs.add(
            new Value(
                one.term(), one.bound(), isStar ? one.name() : item.alias().orElse(one.name())));
      }
    }
    var parts = new ArrayList<>(List.of(start(select.isDistinct() ? "SELECT DISTINCT" : "SELECT")));
    if (!select.distinctOn().isEmpty()) {
      // The keys that ORDER BY has too come first, in its order.
      List<Scalar> sorted = order.stream().map(one -> bound(one.key(), outputs)).toList();
      List<Expr> keys =
          distinct(select.distinctOn(), outputs).stream()
              .sorted(
                  Comparator.comparing(
                      one -> sorted.indexOf(bound(one, outputs)), Integer::compareUnsigned))
              .toList();
      parts.add(Piece.of(" DISTINCT ON (", keys(keys, outputs, expressions), ")"));
    }
    List<Piece> items =
        IntStream.range(0, outputs.size()).mapToObj(i -> item(outputs.get(i), i)).toList();
    parts.add(Piece.of(items.isEmpty() ? "" : " ", (Piece) out -> out.lines(items)));
    if (!from.isEmpty()) {
      parts.add(Piece.clause("FROM", 2, out -> out.lines(from)));
    }
    select.where().ifPresent(one -> parts.add(Piece.clause("WHERE", 1, expressions.hidden(one))));
    if (!select.groupBy().isEmpty()) {
      parts.add(Piece.clause("GROUP BY", 1, groupBy(select.groupBy(), outputs, expressions)));
    }
    select.having().ifPresent(one -> parts.add(Piece.clause("HAVING", 0, expressions.hidden(one))));
    if (!select.windows().isEmpty()) {
      var windows = new ArrayList<Piece>();
      select
          .windows()
          .forEach(
              (name, window) ->
                  windows.add(
                      Piece.of(
                          Identifiers.quoteIdent(name),
                          " AS ",
                          new CallText(expressions).window(window))));
      parts.add(Piece.clause("WINDOW", 1, Piece.list(windows)));
    }
    return new Body(Piece.joined("", parts), outputs);
  }

  /// A set operation converts the results of its operands, but only a literal shows that.
  private Value output(Expr written, ExpressionText expressions) {
    Value value = expressions.expanded(written, true).getFirst();
    return subject.bindings.converted(value.bound()).isEmpty()
            || value.bound().type().equals(PseudoType.UNKNOWN)
        ? value
        : new Value(expressions.plain(written), value.bound(), value.name());
  }

  private Piece item(Value output, int position) {
    String name = columns.isEmpty() ? output.name() : columns.get(position);
    String quoted = Identifiers.quoteIdent(name);
    return out -> {
      String text = out.captured(output.term());
      boolean isImplied =
          output.term().form() == Term.Form.COLUMN
              ? text.equals(quoted) || text.endsWith("." + quoted)
              : !showsNames && name.equals(UNNAMED);
      out.add(isImplied ? text : text + " AS " + quoted);
    };
  }

  private Piece groupBy(List<Query.Group> groups, List<Value> outputs, ExpressionText expressions) {
    if (groups.stream().allMatch(one -> one.keyword().isEmpty() && !one.keys().isEmpty())) {
      List<Expr> keys = groups.stream().flatMap(one -> one.keys().stream()).toList();
      return keys(distinct(keys, outputs), outputs, expressions);
    }
    var parts = new ArrayList<Piece>();
    for (Query.Group group : groups) {
      parts.add(
          group.keys().isEmpty()
              ? group(group, false, outputs, expressions)
              : keys(group.keys(), outputs, expressions));
    }
    return Piece.list(parts);
  }

  private Piece group(
      Query.Group group, boolean isSet, List<Value> outputs, ExpressionText expressions) {
    if (group.keyword().isEmpty()) {
      List<Expr> keys = distinct(group.keys(), outputs);
      Piece list = keys(keys, outputs, expressions);
      return keys.size() == 1 && !isSet ? list : Piece.of("(", list, ")");
    }
    boolean hasSets = group.keyword().equals("GROUPING SETS");
    List<Piece> parts =
        group.parts().stream().map(one -> group(one, hasSets, outputs, expressions)).toList();
    return isSet && hasSets
        ? Piece.list(parts)
        : Piece.of(group.keyword(), hasSets ? " (" : "(", Piece.list(parts), ")");
  }

  private List<Expr> distinct(List<Expr> keys, List<Value> outputs) {
    var seen = new HashSet<Scalar>();
    return keys.stream().filter(key -> seen.add(bound(key, outputs))).toList();
  }

  private Piece keys(List<Expr> keys, List<Value> outputs, ExpressionText expressions) {
    return Piece.list(keys.stream().map(one -> key(one, outputs, expressions)).toList());
  }

  private Piece key(Expr written, List<Value> outputs, ExpressionText expressions) {
    return new CallText(expressions)
        .key(
            isOutput(written)
                ? outputs.get(position(written, outputs)).term()
                : expressions.shown(written));
  }

  private Scalar bound(Expr key, List<Value> outputs) {
    return isOutput(key)
        ? outputs.get(position(key, outputs)).bound()
        : subject.bindings.value(key);
  }

  /// The binder does not bind a name that means an output.
  private boolean isOutput(Expr key) {
    return key instanceof Expr.Literal || !subject.bindings.isBound(key);
  }

  private int position(Expr key, List<Value> outputs) {
    return switch (key) {
      case Expr.Literal(_, Token number) -> Integer.parseInt(number.value()) - 1;
      case Expr.Name(_, List<String> name) when isOutput(key) ->
          outputs.stream().map(Value::name).toList().indexOf(name.getFirst());
      default -> throw new Unprintable("an expression that stands for an output");
    };
  }

  /// Prints a set operation, or one of its operands.
  private Body operand(Query query, Namespace names) {
    if (!(query instanceof Query.SetOperation operation)) {
      Body body = printed(query, names);
      return query instanceof Query.With || query instanceof Query.Ordered
          ? new Body(Piece.of("(", body.text(), ")"), body.outputs())
          : body;
    }
    Body left = operand(operation.left(), names);
    Piece right = new QueryText(subject, columns, false).operand(operation.right(), names).text();
    boolean enclosesLeft =
        operation.left() instanceof Query.SetOperation first
            && (!first.operator().equals(operation.operator())
                || first.isAll() != operation.isAll());
    boolean enclosesRight = operation.right() instanceof Query.SetOperation;
    return new Body(
        out -> {
          if (enclosesLeft) {
            enclosed(left.text(), out);
          } else {
            left.text().write(out);
            out.newLine(0);
          }
          out.add(
              (enclosesLeft ? " " : "")
                  + operation.operator()
                  + (operation.isAll() ? " ALL " : " "));
          if (enclosesRight) {
            enclosed(right, out);
          } else {
            out.newLine(0);
            right.write(out);
          }
        },
        left.outputs());
  }

  private static void enclosed(Piece operation, Layout out) {
    out.add("(");
    out.indent(Layout.STEP);
    out.newLine(0);
    operation.write(out);
    out.indent(-Layout.STEP);
    out.newLine(0);
    out.add(")");
  }
}
