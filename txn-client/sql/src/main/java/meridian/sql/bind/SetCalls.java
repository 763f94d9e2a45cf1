package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.sql.lower.Lowering;
import meridian.sql.lower.Source;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// The signatures of the set-returning functions.
record SetCalls(Binder binder) {
  static final Set<String> NAMES =
      Token.words(
          """
      generate_series generate_subscripts unnest _pg_expandarray string_to_table regexp_split_to_table
      regexp_matches json_array_elements json_array_elements_text json_each json_each_text json_object_keys pg_options_to_table
          pg_partition_ancestors
      """);

  /// The calls in one select list. They run side by side, as one table.
  final class InSelectList {
    final List<Lowering.SetCall> calls = new ArrayList<>();
    final Source source = binder.lowering.source("$set");

    boolean isReadBy(Typed value) {
      return value.sql().freeColumns().stream().anyMatch(column -> column.source().equals(source));
    }

    Typed add(String name, List<Typed> arguments) {
      List<Lowering.SetCall> resolved = resolve(name, arguments);
      if (resolved.size() > 1 || arguments.stream().anyMatch(this::isReadBy)) {
        throw SqlError.unsupported(
            "a nested or multiple set-returning function in the select list", "call it in FROM");
      }
      Lowering.SetCall call = resolved.getFirst();
      if (!calls.contains(call)) {
        calls.add(call);
      }
      int first =
          calls.stream().limit(calls.indexOf(call)).mapToInt(one -> one.columns().size()).sum();
      List<Typed> columns =
          IntStream.range(0, call.columns().size())
              .mapToObj(i -> source.column("c" + (first + i), call.columns().get(i).type()))
              .toList();
      return columns.size() == 1
          ? columns.getFirst()
          : Typed.row(call.columns().stream().map(Type.Member::name).toList(), columns);
    }
  }

  /// Returns the calls that a function stands for. A column without a name of its own has an empty
  /// one.
  List<Lowering.SetCall> resolve(String name, List<Typed> arguments) {
    if (arguments.isEmpty()) {
      throw Operators.undefined(name, arguments);
    }
    if (name.equals("unnest")) {
      return arguments.stream().map(this::unnest).toList();
    }
    Typed first = arguments.getFirst();
    var key = new Type.Member("key", Type.TEXT);
    var value = new Type.Member("value", name.endsWith("_text") ? Type.TEXT : Type.JSON);
    return List.of(
        switch (name + "/" + arguments.size()) {
          case "generate_series/2", "generate_series/3" -> series(arguments);
          case "generate_subscripts/2" ->
              series(
                  List.of(
                      binder.calls.scalar("array_lower", arguments),
                      binder.calls.scalar("array_upper", arguments)));
          case "_pg_expandarray/1" ->
              new Lowering.SetCall(
                  name,
                  arguments,
                  List.of(
                      new Type.Member("x", unnest(first).columns().getFirst().type()),
                      new Type.Member("n", Type.INT4)));
          case "string_to_table/2",
              "string_to_table/3",
              "regexp_split_to_table/2",
              "regexp_split_to_table/3" ->
              unnest(binder.calls.scalar(name.replace("table", "array"), arguments));
          case "regexp_matches/2", "regexp_matches/3" -> call(name, arguments, Type.TEXT.array());
          case "json_array_elements/1", "json_array_elements_text/1" ->
              new Lowering.SetCall(name, json(first), List.of(value));
          case "json_each/1", "json_each_text/1" ->
              new Lowering.SetCall(name, json(first), List.of(key, value));
          case "pg_options_to_table/1" ->
              new Lowering.SetCall(
                  name,
                  unnest(first).arguments(),
                  List.of(
                      new Type.Member("option_name", Type.TEXT),
                      new Type.Member("option_value", Type.TEXT)));
          case "pg_partition_ancestors/1" ->
              new Lowering.SetCall(
                  name, arguments, List.of(new Type.Member("relid", Type.of(Kind.REGCLASS))));
          case "json_object_keys/1" -> call(name, json(first), Type.TEXT);
          default -> throw Operators.undefined(name, arguments);
        });
  }

  private List<Typed> json(Typed value) {
    return List.of(binder.coercion.implicit(value, Type.JSON));
  }

  private static Lowering.SetCall call(String name, List<Typed> arguments, Type result) {
    return new Lowering.SetCall(name, arguments, List.of(new Type.Member("", result)));
  }

  private Lowering.SetCall unnest(Typed given) {
    if (given.kind() == Kind.JSON) {
      return call("json_array_elements", List.of(given), Type.JSON); // as in H2
    }
    Typed array = given.isUnknown() ? binder.coercion.implicit(given, Type.TEXT.array()) : given;
    if (!array.type().isArray()) {
      throw Operators.undefined("unnest", List.of(array));
    }
    Type element = array.type();
    while (element.isArray()) {
      element = element.element();
    }
    return call("unnest", List.of(array), element);
  }

  private Lowering.SetCall series(List<Typed> arguments) {
    boolean hasInterval =
        arguments.size() == 3 && arguments.stream().anyMatch(DateArithmetic::applies);
    Type common = binder.coercion.common(hasInterval ? arguments.subList(0, 2) : arguments);
    if (hasInterval) {
      Type type = common.kind() == Kind.TIMESTAMP ? Type.TIMESTAMP : Type.TIMESTAMPTZ;
      arguments.subList(0, 2).forEach(bound -> binder.parameters.expect(bound, type));
      return call(
          "generate_times",
          List.of(
              binder.casts.convert(arguments.get(0), type),
              binder.casts.convert(arguments.get(1), type),
              binder.coercion.implicit(arguments.get(2), Type.INTERVAL)),
          type);
    }
    Type type = common.kind() == Kind.UNKNOWN || common.kind().isText() ? Type.INT4 : common;
    if (!type.kind().isNumber()) {
      throw Operators.undefined("generate_series", arguments);
    }
    return call(
        "generate_series",
        arguments.stream().map(one -> binder.coercion.implicit(one, type)).toList(),
        type.stored().isInteger() ? Type.INT8.as(type.kind().max(Kind.INT4)) : type);
  }
}
