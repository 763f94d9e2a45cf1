package meridian.sql.engine.upgrade.kept;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.types.TextType.TEXT;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.TextType;
import meridian.sql.syntax.SqlError;

/// Lets statements use an upgraded index on `lower`, `upper` or `->>`, whose keys have the former
/// results of that operation.
///
/// The two results differ only for a few values, such as a text with `İ`. So a search reads each
/// key that a row with the wanted value can have, and the statement's own condition then decides.
public final class FormerKeys {
  /// The most keys that are read for one value.
  private static final int SPELLINGS_MAX = 1 << 14;

  private static final Pattern CONTAINER = Pattern.compile("(?s)\\{.*:.*}|\\[.*[\\d,{].*]");
  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,300}(\\.\\d{1,300})?");

  /// Takes a text or an array of texts, and the names of the key's functions from the innermost.
  private static final Overload SPELLINGS =
      new Overload(
          Overload.Kind.FUNCTION,
          "former_keys",
          List.of(TEXT, TEXT),
          TEXT.array(),
          Overload.Volatility.IMMUTABLE,
          true,
          false,
          List.of(),
          List.of(),
          (Body.General<?>) FormerKeys::spellings);

  private FormerKeys() {}

  /// Whether an expression of an index is a statement's, apart from its former results.
  public static boolean standsFor(Scalar stored, Scalar written) {
    if (stored.equals(written)) {
      return true;
    }
    if (!(stored instanceof Scalar.Call former)) {
      return false;
    }
    if (former.function().name().equals("former_member")) {
      return standsFor(former.arguments().getFirst(), written);
    }
    return written instanceof Scalar.Call call
        && (former.function().equals(call.function())
            || former.function().name().equals("former_" + call.function().name()))
        && former.arguments().size() == call.arguments().size()
        && IntStream.range(0, call.arguments().size())
            .allMatch(i -> standsFor(former.arguments().get(i), call.arguments().get(i)));
  }

  /// Returns an array with each key that a row can have if an expression has a value.
  ///
  /// @param value a text, or an array of the possible texts
  public static Optional<Scalar> candidates(Scalar key, Scalar written, Scalar value) {
    var names = new ArrayList<String>();
    Scalar inner = key;
    while (inner instanceof Scalar.Call call
        && call.function().name().matches("former_(lower|upper|member)")) {
      names.addFirst(call.function().name());
      inner = call.arguments().getFirst();
    }
    String functions = String.join(" ", names);
    boolean isUsable =
        functions.matches("former_\\w+|former_member former_(lower|upper)")
            && !inner.contains(FormerKeys::isFormer)
            && standsFor(key, Scalars.unlabeled(written))
            && (value.type().base() instanceof TextType || value.type().equals(TEXT.array()));
    return Optional.<Scalar>of(
            new Scalar.Call(SPELLINGS, TEXT.array(), value, new Scalar.Constant(TEXT, functions)))
        .filter(_ -> isUsable);
  }

  private static boolean isFormer(Scalar part) {
    return part instanceof Scalar.Call call && call.function().name().startsWith("former_");
  }

  private static ArrayValue spellings(Call call) {
    String functions = call.get(1, TEXT);
    Object wanted = requireNonNull(call.value(0));
    Stream<String> keys =
        (wanted instanceof ArrayValue array ? array.elements().stream() : Stream.of(wanted))
            .filter(String.class::isInstance)
            .map(String.class::cast);
    if (functions.contains("member")) {
      keys = keys.flatMap(FormerKeys::ofMember);
    }
    if (functions.contains("upper")) {
      keys = keys.map(text -> text.toUpperCase(Locale.ROOT));
    }
    if (functions.contains("lower")) {
      keys = keys.flatMap(text -> ofLowerCase(text.replace('E', 'e')));
    }
    return ArrayValue.of(keys.distinct().toList());
  }

  /// A number was written with the exponent that its input had.
  private static Stream<String> ofMember(String text) {
    if (CONTAINER.matcher(text).matches()) {
      throw refusal("the text of a JSON object or array");
    }
    if (!NUMBER.matcher(text).matches()) {
      return Stream.of(text);
    }
    var number = new BigDecimal(text);
    int least = number.scale() > 0 ? number.scale() : number.stripTrailingZeros().scale();
    return Stream.concat(
        Stream.of(text),
        IntStream.rangeClosed(least, number.scale())
            .mapToObj(scale -> FormerJson.text(number.setScale(scale))));
  }

  /// `İ` became an `i` with a combining dot, and `Σ` became `ς` at the end of a word.
  private static Stream<String> ofLowerCase(String text) {
    var all = new ArrayList<>(List.of(text));
    for (int at = text.length() - 1; at >= 0; at--) {
      char letter = text.charAt(at);
      if (letter == 'i' || letter == 'σ') {
        if (all.size() >= SPELLINGS_MAX) {
          throw refusal("a text with so many letters i");
        }
        for (String one : List.copyOf(all)) {
          all.add(one.substring(0, at) + (letter == 'i' ? "i\u0307" : "ς") + one.substring(at + 1));
        }
      }
    }
    return all.stream();
  }

  private static SqlError refusal(String value) {
    return SqlError.unsupported(
        "searching an upgraded index for " + value, "drop the index, and create it again");
  }
}
