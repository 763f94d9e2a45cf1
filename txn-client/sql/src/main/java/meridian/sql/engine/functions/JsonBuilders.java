package meridian.sql.engine.functions;

import static meridian.sql.engine.json.JsonType.JSON;
import static meridian.sql.engine.json.JsonbType.JSONB;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;
import static meridian.sql.engine.types.PseudoType.ANYELEMENT;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.sql.engine.json.Json;
import meridian.sql.engine.json.JsonText;
import meridian.sql.engine.json.Jsonb;
import meridian.sql.engine.json.ToJson;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The functions and aggregates that build `json` and `jsonb` from other values.
public final class JsonBuilders {
  /// The choices that PostgreSQL 16 has added.
  public record Options(boolean skipsNulls, boolean hasUniqueKeys) {
    /// Returns what the name of an aggregate with these options ends with.
    String suffix() {
      return (hasUniqueKeys ? "_unique" : "") + (skipsNulls ? "_strict" : "");
    }
  }

  private JsonBuilders() {}

  static void declare(Rows rows) {
    rows.function("to_json", ANYELEMENT).computes(JSON, JsonBuilders::toJson).stable();
    rows.function("array_to_json", ANYARRAY).computes(JSON, JsonBuilders::toJson).stable();
    rows.function("array_to_json", ANYARRAY, BOOL).computes(JSON, JsonBuilders::toJson).stable();
    rows.function("row_to_json", RECORD).computes(JSON, JsonBuilders::toJson).stable();
    rows.function("row_to_json", RECORD, BOOL).computes(JSON, JsonBuilders::toJson).stable();
    rows.function("to_jsonb", ANYELEMENT)
        .computes(JSONB, call -> ToJson.tree(call.value(0), call.type(0), call.context()))
        .stable();
    declare(rows, JSON, TextBuilder::new);
    declare(rows, JSONB, TreeBuilder::new);
  }

  static void declareLater(Rows rows) {
    declareLater(rows, JSON, TextBuilder::new);
    declareLater(rows, JSONB, TreeBuilder::new);
  }

  private static <J> void declareLater(Rows rows, Type<J> type, Function<Shape, Builder<J>> start) {
    var strict = new Options(true, false);
    rows.function(type.name() + "_agg" + strict.suffix(), ANYELEMENT)
        .aggregates(type, () -> start.apply(Shape.AGGREGATED_ARRAY).with(strict))
        .acceptsNulls();
    for (Options options : List.of(strict, new Options(false, true), new Options(true, true))) {
      rows.function(type.name() + "_object_agg" + options.suffix(), ANY, ANY)
          .aggregates(type, () -> start.apply(Shape.AGGREGATED_OBJECT).with(options))
          .acceptsNulls();
    }
  }

  /// Returns the function behind JSON_OBJECT, JSON_ARRAY, or the aggregate of either.
  public static Overload constructor(
      String name, Type<?> type, Options options, Overload.Volatility volatility) {
    boolean isAggregate = name.endsWith("agg");
    Shape shape =
        name.contains("object")
            ? isAggregate ? Shape.AGGREGATED_OBJECT : Shape.OBJECT
            : isAggregate ? Shape.AGGREGATED_ARRAY : Shape.ARRAY;
    var recipe = new Recipe(type, shape, options);
    return Forms.form(
        name, volatility, false, isAggregate ? new OfRows(recipe) : new OfArguments(recipe));
  }

  /// What a constructor builds. Equal calls have equal bodies, so they match in GROUP BY or an
  /// index.
  private record Recipe(Type<?> type, Shape shape, Options options) {
    @SuppressWarnings("unchecked")
    Builder<Object> start() {
      Builder<?> builder = type.equals(JSON) ? new TextBuilder(shape) : new TreeBuilder(shape);
      return (Builder<Object>) builder.with(options);
    }
  }

  private record OfArguments(Recipe recipe) implements Body.General<Object> {
    @Override
    public Object apply(Call call) {
      return recipe.start().addArguments(call).build();
    }
  }

  private record OfRows(Recipe recipe) implements Body.Aggregate<Object> {
    @Override
    public Accumulator<Object> start() {
      return recipe.start();
    }
  }

  private static JsonText toJson(Call call) {
    String lineBreak = call.count() > 1 && call.get(1, BOOL) ? "\n " : "";
    return new JsonText(ToJson.text(call.value(0), call.type(0), lineBreak, call.context()));
  }

  private static <J> void declare(Rows rows, Type<J> type, Function<Shape, Builder<J>> start) {
    String prefix = type.name() + "_";
    for (Shape shape : List.of(Shape.ARRAY, Shape.OBJECT)) {
      String name = prefix + (shape == Shape.ARRAY ? "build_array" : "build_object");
      rows.function(name).computes(type, _ -> start.apply(shape).build()).acceptsNulls().stable();
      rows.function(name, ANY)
          .computes(type, call -> start.apply(shape).addArguments(call).build())
          .variadic()
          .acceptsNulls()
          .stable();
    }
    rows.function(prefix + "agg", ANYELEMENT)
        .aggregates(type, () -> start.apply(Shape.AGGREGATED_ARRAY))
        .acceptsNulls();
    rows.function(prefix + "object_agg", ANY, ANY)
        .aggregates(type, () -> start.apply(Shape.AGGREGATED_OBJECT))
        .acceptsNulls();
    rows.function(prefix + "object", TEXT.array())
        .computes(type, call -> ofPairs(call, start.apply(Shape.OBJECT)));
    rows.function(prefix + "object", TEXT.array(), TEXT.array())
        .computes(type, call -> ofColumns(call, start.apply(Shape.OBJECT)));
  }

  private static <J> J ofPairs(Call call, Builder<J> object) {
    ArrayValue pairs = call.get(0, TEXT.array());
    int dimensions = pairs.dimensions().size();
    if (dimensions > 2
        || pairs.size() % 2 != 0
        || (dimensions == 2 && pairs.dimensions().getLast().length() != 2)) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error(
          "array must have an even number of elements, or two columns");
    }
    for (int i = 0; i < pairs.size(); i += 2) {
      object.addTexts(pairs.elements().get(i), pairs.elements().get(i + 1), call.context());
    }
    return object.build();
  }

  private static <J> J ofColumns(Call call, Builder<J> object) {
    ArrayValue keys = call.get(0, TEXT.array());
    ArrayValue values = call.get(1, TEXT.array());
    if (keys.dimensions().size() > 1
        || values.dimensions().size() > 1
        || keys.size() != values.size()) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("mismatched array dimensions");
    }
    for (int i = 0; i < keys.size(); i++) {
      object.addTexts(keys.elements().get(i), values.elements().get(i), call.context());
    }
    return object.build();
  }

  /// What is being built, with the brackets that its `json` text has.
  private enum Shape {
    ARRAY("[", "]"),
    OBJECT("{", "}"),
    AGGREGATED_ARRAY("[", "]"),
    AGGREGATED_OBJECT("{ ", " }");

    final String open;
    final String close;

    Shape(String open, String close) {
      this.open = open;
      this.close = close;
    }

    boolean hasKeys() {
      return this == OBJECT || this == AGGREGATED_OBJECT;
    }
  }

  /// Collects the elements of an array, or the members of an object.
  private abstract static class Builder<J> implements Accumulator<J> {
    final Shape shape;
    private boolean hasRows;
    private boolean skipsNulls;

    /// The keys so far, if they must be unique.
    private Optional<Set<String>> keys = Optional.empty();

    private SqlState ofNullKey = SqlState.INVALID_PARAMETER_VALUE;

    Builder(Shape shape) {
      this.shape = shape;
    }

    final Builder<J> with(Options options) {
      skipsNulls = options.skipsNulls();
      keys = options.hasUniqueKeys() ? Optional.of(new HashSet<>()) : Optional.empty();

      // PostgreSQL 16 has also changed this code, but only for json.
      ofNullKey = this instanceof TextBuilder ? SqlState.NULL_VALUE_NOT_ALLOWED : ofNullKey;
      return this;
    }

    /// @param key is ignored in an array
    abstract void add(String key, @Nullable Object value, Type<Object> type, Context context);

    abstract J build();

    final Builder<J> addArguments(Call call) {
      if (shape.hasKeys() && call.count() % 2 != 0) {
        throw SqlState.INVALID_PARAMETER_VALUE.error(
            "argument list must have even number of elements");
      }
      for (int i = 0; i < call.count(); i++) {
        if (shape == Shape.OBJECT
            && this instanceof TextBuilder
            && skipsNulls
            && keys.isEmpty()
            && call.isNull(i + 1)) {
          i++; // Only here does PostgreSQL not even check the key.
          continue;
        }

        String key = shape.hasKeys() ? key(call, i++) : "";
        if (keys.isPresent() && !keys.get().add(key)) {
          throw new SqlError("22030", "duplicate JSON object key value: \"" + key + '"');
        }

        if (!skipsNulls || !call.isNull(i)) {
          add(key, call.value(i), call.type(i), call.context());
        }
      }
      return this;
    }

    private String key(Call call, int index) {
      if (call.isNull(index)) {
        throw ofNullKey.error("null value not allowed for object key");
      }
      return ToJson.key(call.get(index, ANY), call.type(index), call.context());
    }

    final void addTexts(@Nullable Object key, @Nullable Object value, Context context) {
      if (key == null) {
        throw SqlState.NULL_VALUE_NOT_ALLOWED.error("null value not allowed for object key");
      }
      add((String) key, value, TEXT.erased(), context);
    }

    @Override
    public boolean keepsArguments() {
      return true;
    }

    @Override
    public final void add(Call row) {
      hasRows = true;
      addArguments(row);
    }

    @Override
    public final @Nullable J result(Call call) {
      return hasRows ? build() : null;
    }
  }

  private static final class TextBuilder extends Builder<JsonText> {
    private final StringBuilder content = new StringBuilder();

    TextBuilder(Shape shape) {
      super(shape);
    }

    @Override
    void add(String key, @Nullable Object value, Type<Object> type, Context context) {
      if (!content.isEmpty()) {
        boolean isStructured = value instanceof ArrayValue || value instanceof RecordValue;
        content.append(shape == Shape.AGGREGATED_ARRAY && isStructured ? ", \n " : ", ");
      }
      if (shape.hasKeys()) {
        ToJson.quote(content, key).append(" : ");
      }
      TextType.checkLength(content.append(ToJson.text(value, type, "", context)).length());
    }

    @Override
    JsonText build() {
      return new JsonText(shape.open + content + shape.close);
    }
  }

  private static final class TreeBuilder extends Builder<Jsonb> {
    private final List<Json.Member<Jsonb>> members = new ArrayList<>();

    TreeBuilder(Shape shape) {
      super(shape);
    }

    @Override
    void add(String key, @Nullable Object value, Type<Object> type, Context context) {
      ArrayValue.checkSize(members.size() + 1L);
      members.add(new Json.Member<>(key, ToJson.tree(value, type, context)));
    }

    @Override
    Jsonb build() {
      return shape.hasKeys()
          ? Jsonb.object(members)
          : Jsonb.array(members.stream().map(Json.Member::value).toList());
    }
  }
}
