package meridian.sql.engine.functions;

import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.TextType.TEXT;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.sql.engine.json.Json;
import meridian.sql.engine.json.JsonText;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The tests of whether a text can be read: `IS JSON` and `pg_input_is_valid`.
public final class Validations {
  /// Takes a text, a NULL of the wanted type, and a modifier.
  public static final Overload INPUT =
      Forms.form(
          "pg_input_is_valid",
          Overload.Volatility.STABLE,
          false,
          (Body.General<Boolean>) Validations::isInput);

  private Validations() {}

  /// Returns the test of a text for a predicate such as `IS JSON OBJECT WITH UNIQUE KEYS`.
  public static Overload json(String predicate) {
    return Forms.form(
        Ascii.toLowerCase(predicate), Overload.Volatility.IMMUTABLE, true, new IsJson(predicate));
  }

  private record IsJson(String predicate) implements Body.General<Boolean> {
    @Override
    public Boolean apply(Call call) {
      // Bytes that are not UTF-8 are an error, and not merely no JSON.
      String text =
          call.value(0) instanceof byte[] bytes
              ? TextType.decode(ByteBuffer.wrap(bytes))
              : call.text(0);
      return attempt(
              "22",
              () -> {
                JsonText json = JsonText.parse(text);
                return hasKind(json.kind())
                    && (!predicate.endsWith("KEYS") || json.hasUniqueKeys());
              })
          .orElse(false);
    }

    private boolean hasKind(Json.Kind kind) {
      return !predicate.matches(".*(SCALAR|ARRAY|OBJECT).*")
          || predicate.contains(kind.isScalar() ? "SCALAR" : kind.name());
    }
  }

  /// An error in the condition of a domain is not a sign of bad input.
  private static @Nullable Boolean isInput(Call call) {
    if (call.isNull(0)) {
      return null;
    }

    Type<Object> type = call.type(1);
    int modifier = type instanceof DomainType<?> domain ? domain.baseModifier() : call.get(2, INT4);
    Optional<Object> value =
        attempt("22", () -> type.base().parse(call.get(0, TEXT), modifier, call.context()));
    return value.isPresent()
        && attempt(
                "23",
                () -> {
                  type.check(value.get(), call.context());
                  return value;
                })
            .isPresent();
  }

  /// Returns empty if a computation fails with an error of one class.
  private static <T> Optional<T> attempt(String errorClass, Supplier<T> computation) {
    try {
      return Optional.of(computation.get());
    } catch (SqlError invalid) {
      if (invalid.state().startsWith(errorClass)) {
        return Optional.empty();
      }

      throw invalid;
    }
  }
}
