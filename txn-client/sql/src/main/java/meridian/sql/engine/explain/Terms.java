package meridian.sql.engine.explain;

import static meridian.sql.syntax.Identifiers.quoteIdent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.NamedQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Definition;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;

/// Writes the expressions of a plan, with the names of the tables and columns that they read.
final class Terms {
  /// A column stands for its definition, so a short plan can describe a huge expression.
  private static final int NODES_MAX = 200;

  private static final int CONSTANT_CHARS_MAX = 200;

  private final Context context;

  /// The label of each use of a table. The branches of a union of indexes share their columns.
  private final Map<List<Object>, String> labels = new HashMap<>();

  private final Map<String, Integer> uses = new HashMap<>();
  private final Map<Integer, Supplier<String>> columns = new HashMap<>();
  private final Set<NamedQuery> visited = new HashSet<>();
  private final Map<Scalar.Subquery, Integer> subqueries = new HashMap<>();
  private List<Scalar> locals = List.of();
  private int nodesLeft;

  Terms(Command command, Context context) {
    this.context = context;
    command.forEach(this::learn);
  }

  private void learn(Relation relation) {
    relation.forEach(this::learn, this::learn);
    switch (relation) {
      case Relation.Scan scan -> learnColumns(scan);
      case Relation.Project(_, var definitions) -> definitions.forEach(this::define);
      case Relation.Expand expand -> expand.calls().forEach(this::define);
      case Relation.Batch(_, var arrays) ->
          arrays.forEach(
              one -> columns.put(one.column().id(), () -> "batch of " + text(one.value())));
      case Relation.Aggregate aggregate -> {
        aggregate.keys().forEach(this::define);
        aggregate.aggregations().forEach(one -> define(new Definition(one.column(), one.call())));
      }
      case Relation.Window window ->
          window.functions().forEach(one -> define(new Definition(one.column(), one.call())));
      case Relation.Append(var own, var inputs) -> defineLike(own, inputs.getFirst());
      case Relation.Match match -> defineLike(match.columns(), match.left());
      case Relation.Recursion recursion -> defineLike(recursion.columns(), recursion.initial());
      case Relation.Shared(var own, var query) -> {
        if (visited.add(query)) {
          learn(query.rows());
        }
        defineLike(own, query.rows());
      }
      default -> {}
    }
    List<Column> own = relation.columns();
    IntStream.range(0, own.size())
        .forEach(i -> columns.putIfAbsent(own.get(i).id(), () -> "column" + (i + 1)));
  }

  private void learn(Scalar scalar) {
    if (scalar instanceof Scalar.Subquery query) {
      learn(query.rows());
    }
    scalar.operands().forEach(this::learn);
  }

  private void learnColumns(Relation.Scan scan) {
    String label = label(scan);
    List<Field> fields = scan.table().columns();
    for (int i = 0; i < scan.columns().size(); i++) {
      int position = scan.positions().get(i);
      String name = position < fields.size() ? quoteIdent(fields.get(position).name()) : "ctid";
      columns.put(scan.columns().get(i).id(), () -> labels.size() > 1 ? label + "." + name : name);
    }
  }

  private void define(Definition definition) {
    columns.putIfAbsent(definition.column().id(), () -> text(definition.value()));
  }

  private void defineLike(List<Column> own, Relation source) {
    List<Column> others = source.columns();
    IntStream.range(0, own.size()).forEach(i -> define(new Definition(own.get(i), others.get(i))));
  }

  /// Returns the name of a scan's table, with a number if the plan has read that table before.
  String label(Relation.Scan scan) {
    String name = scan.table().rowType().name();
    return labels.computeIfAbsent(
        List.of(name, scan.columns()),
        _ -> {
          int earlier = uses.merge(name, 1, Integer::sum) - 1;
          return quoteIdent(earlier == 0 ? name : name + "_" + earlier);
        });
  }

  String label(Scalar.Subquery query) {
    return "SubPlan " + subqueries.computeIfAbsent(query, _ -> subqueries.size() + 1);
  }

  String of(Scalar scalar) {
    nodesLeft = NODES_MAX;
    return text(scalar);
  }

  String of(List<? extends Scalar> scalars) {
    nodesLeft = NODES_MAX;
    return joined(scalars, ", ");
  }

  private String text(Scalar scalar) {
    if (--nodesLeft < 0) {
      return "...";
    }
    return switch (scalar) {
      case Scalar.Constant constant -> constant(constant);
      case Column column -> columns.getOrDefault(column.id(), () -> "?").get();
      case Scalar.Parameter(int number, _, _) -> "$" + number;
      case Scalar.Local(int index, _, _, _) ->
          index < locals.size() ? within(List.of(), locals.get(index)) : "?";
      case Scalar.Call call -> call(call);
      case Scalar.Logical(boolean isAnd, var operands) ->
          "(" + joined(operands, isAnd ? " AND " : " OR ") + ")";
      case Scalar.Case(var conditions, var results, _, _) ->
          IntStream.range(0, Math.min(conditions.size(), NODES_MAX))
                  .mapToObj(
                      i -> " WHEN " + text(conditions.get(i)) + " THEN " + text(results.get(i)))
                  .collect(Collectors.joining("", "CASE", " ELSE "))
              + text(results.getLast())
              + " END";
      case Scalar.Coalesce coalesce -> "COALESCE(" + joined(coalesce.operands(), ", ") + ")";
      case Scalar.Let(var values, var body) -> within(values, body);
      case Scalar.EachElement(var array, _, var type) -> text(array) + "::" + type;
      case Scalar.AnyElement(boolean isAll, var operand, var array, var test) ->
          "(%s %s %s (%s))"
              .formatted(
                  text(operand),
                  test instanceof Scalar.Call call ? call.function().name() : "?",
                  isAll ? "ALL" : "ANY",
                  text(array));
      case Scalar.Subquery query -> "(" + label(query) + ")";
    };
  }

  private String within(List<Scalar> values, Scalar body) {
    List<Scalar> outer = locals;
    locals = values;
    String text = text(body);
    locals = outer;
    return text;
  }

  private String call(Scalar.Call call) {
    Overload function = call.function();
    List<Scalar> arguments = call.arguments();
    if (function.body() instanceof Body.Same) {
      return text(arguments.getFirst());
    }
    if (function.kind().isCast()
        || Stream.of(Forms.FIT, Forms.CHECK, Forms.VIA_TEXT, Forms.VIA_SESSION_TEXT)
            .anyMatch(call::is)) {
      return text(arguments.getFirst()) + "::" + call.type();
    }
    if (Stream.of(Forms.IS_NULL, Forms.IS_TRUE, Forms.IS_FALSE).anyMatch(call::is)) {
      return "("
          + text(arguments.getFirst())
          + " "
          + function.name().toUpperCase(Locale.ROOT)
          + ")";
    }
    if (call.is(Forms.NOT)) {
      return "(NOT " + text(arguments.getFirst()) + ")";
    }
    if (function.kind() == Overload.Kind.OPERATOR) {
      String name = function.name() + " ";
      return "(" + (arguments.size() == 1 ? name : "") + joined(arguments, " " + name) + ")";
    }
    boolean isStar = arguments.isEmpty() && function.body() instanceof Body.Aggregate;
    return function.name() + "(" + (isStar ? "*" : joined(arguments, ", ")) + ")";
  }

  private String constant(Scalar.Constant constant) {
    Object value = constant.value();
    if (value == null || value instanceof Boolean) {
      return value == null ? "NULL" : value.toString();
    }
    String text = constant.type().erased().format(value, context);
    if (text.codePointCount(0, text.length()) > CONSTANT_CHARS_MAX) {
      text = text.substring(0, text.offsetByCodePoints(0, CONSTANT_CHARS_MAX)) + "...";
    }
    return constant.type().category() == Category.NUMERIC
        ? text
        : "'" + text.replace("'", "''") + "'";
  }

  private String joined(List<? extends Scalar> scalars, String separator) {
    var parts = new ArrayList<String>();
    for (int i = 0; i < scalars.size() && (i == 0 || !parts.getLast().equals("...")); i++) {
      parts.add(text(scalars.get(i)));
    }
    return String.join(separator, parts);
  }
}
