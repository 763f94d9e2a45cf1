package meridian.sql.engine.schema;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.SequenceBody;
import meridian.sql.engine.types.Sequences;
import meridian.sql.engine.types.SessionServices;
import meridian.sql.engine.types.Type;

/// The functions on sequences. They belong to a catalog, which resolves the name in their argument.
public final class SequenceFunctions {
  private static final Set<String> NAMING = Set.of("nextval", "currval", "setval");

  private final List<Overload> all;

  SequenceFunctions(Function<String, Definition.Sequence> find) {
    Function<Call, Long> number =
        call -> {
          String name = call.get(0, TEXT);
          // No stamp shows that a name has passed to another sequence. A stored name is a number.
          if (!StoredSql.isQualified(name)) {
            SessionServices.of(call.context()).useCatalog();
          }
          return find.apply(name).number();
        };
    Body.General<?> set =
        call -> {
          long value = call.get(1, INT8);
          Sequences.of(call.context())
              .set(number.apply(call), value, call.count() == 2 || call.get(2, BOOL));
          return value;
        };
    Function<Scalar.Call, OptionalLong> named =
        call ->
            call.arguments().getFirst() instanceof Scalar.Constant(_, _, String name)
                ? OptionalLong.of(find.apply(name).number())
                : OptionalLong.empty();
    Body.General<?> next = call -> Sequences.of(call.context()).next(number.apply(call));
    Body.General<?> current = call -> Sequences.of(call.context()).current(number.apply(call));
    all =
        List.of(
            function("nextval", List.of(TEXT), new SequenceBody(named, next)),
            function("currval", List.of(TEXT), new SequenceBody(named, current)),
            function("lastval", List.of(), call -> Sequences.of(call.context()).last()),
            function("setval", List.of(TEXT, INT8), new SequenceBody(named, set)),
            function("setval", List.of(TEXT, INT8, BOOL), new SequenceBody(named, set)));
  }

  List<Overload> named(List<String> name) {
    return name.size() > 1 && !name.getFirst().equals("pg_catalog")
        ? List.of()
        : all.stream().filter(one -> one.name().equals(name.getLast())).toList();
  }

  /// Whether the first argument of a built-in function is the name of a sequence.
  static boolean takesName(String function) {
    return NAMING.contains(function);
  }

  /// Returns the expression for the next value of an identity column.
  static Scalar next(long sequence) {
    var body =
        new SequenceBody(
            _ -> OptionalLong.of(sequence), call -> Sequences.of(call.context()).next(sequence));
    return new Scalar.Call(function("nextval", List.of(), body), INT8);
  }

  private static Overload function(String name, List<Type<?>> parameters, Body.General<?> body) {
    return new Overload(
        Overload.Kind.FUNCTION,
        name,
        parameters,
        INT8,
        Overload.Volatility.VOLATILE,
        true,
        false,
        List.of(),
        List.of(),
        body);
  }
}
