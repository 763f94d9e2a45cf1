package meridian.sql.h2.function;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.types.IntervalValue;
import org.h2.util.json.JSONArray;
import org.h2.util.json.JSONObject;
import org.h2.util.json.JSONValue;
import org.h2.value.Value;
import org.h2.value.ValueInteger;
import org.h2.value.ValueNull;
import org.h2.value.ValueNumeric;
import org.h2.value.ValueVarchar;

/// The functions that return rows. A series is computed as it is read.
public final class SetFunctions {
  private SetFunctions() {}

  public static Iterator<List<Value>> rows(String function, Arguments in) {
    if (function.equals("row")) {
      return List.of(in.values()).iterator();
    }
    if (in.values().contains(ValueNull.INSTANCE)) {
      return Collections.emptyIterator();
    }
    Function<JSONValue, Value> member =
        function.endsWith("_text") ? json -> JsonLibrary.text(in, json) : JsonLibrary::value;
    Stream<List<Value>> rows =
        switch (function) {
          case "unnest" -> ArrayLibrary.flattened(in.get(0)).map(List::of);
          case "_pg_expandarray" ->
              IntStream.range(0, in.list(0).size())
                  .mapToObj(i -> List.of(in.list(0).get(i), ValueInteger.get(i + 1)));
          case "generate_series" -> {
            BigDecimal step = in.has(2) ? in.number(2) : BigDecimal.ONE;
            yield series(
                in,
                step.signum(),
                last -> ValueNumeric.getAnyScale(last.getBigDecimal().add(step)));
          }
          case "generate_times" -> {
            IntervalValue step = IntervalLibrary.interval(in.get(2));
            yield series(in, step.length().signum(), last -> IntervalLibrary.plus(in, last, step));
          }
          case "regexp_matches" ->
              TextLibrary.matches(in)
                  .limit(in.has(2) && in.text(2).contains("g") ? Long.MAX_VALUE : 1)
                  .map(match -> List.of(in.value(TextLibrary.groups(match))));
          case "json_array_elements", "json_array_elements_text" ->
              Stream.of(
                      JsonLibrary.require(JsonLibrary.json(in), JSONArray.class, "an array")
                          .getArray())
                  .map(member)
                  .map(List::of);
          case "json_each", "json_each_text" ->
              members(in)
                  .map(
                      one -> List.of(ValueVarchar.get(one.getKey()), member.apply(one.getValue())));
          case "pg_options_to_table" ->
              in.list(0).stream()
                  .map(option -> String.valueOf(option.getString()).split("=", 2))
                  .map(
                      parts ->
                          List.of(
                              ValueVarchar.get(parts[0]),
                              parts.length > 1 ? ValueVarchar.get(parts[1]) : ValueNull.INSTANCE));
          case "pg_partition_ancestors" -> Stream.empty(); // no table is a partition
          case "json_object_keys" ->
              members(in).map(one -> List.of(ValueVarchar.get(one.getKey())));
          default -> throw new IllegalArgumentException("no set-returning function " + function);
        };
    return rows.iterator();
  }

  private static Stream<Map.Entry<String, JSONValue>> members(Arguments in) {
    return JsonFunctions.members(
        JsonLibrary.require(JsonLibrary.json(in), JSONObject.class, "an object"))
        .entrySet()
        .stream();
  }

  private static Stream<List<Value>> series(
      Arguments in, int direction, UnaryOperator<Value> next) {
    if (direction == 0) {
      throw Arguments.invalid("the step of a series must not be zero");
    }
    return Stream.iterate(
            in.get(0),
            value -> Integer.signum(in.session().compare(value, in.get(1))) != direction,
            next)
        .map(List::of);
  }
}
