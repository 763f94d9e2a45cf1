package meridian.sql.types;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The functions and operators of `signatures.txt`, and the choice among those of one name.
public final class Signatures {
  private static final Pattern LINE = Pattern.compile("(.+?) \\((.*?)\\) (\\S+)(?: = (.+))?");
  private static final int MISMATCH = 1_000;
  private static final Map<String, List<Signature>> BY_NAME = load();

  /// A line of the table, which explains its notation.
  private record Signature(List<String> parameters, String result, String lowering) {
    String parameter(int index) {
      return parameters.get(Math.min(index, parameters.size() - 1)).replace("...", "");
    }

    int cost(List<Type> arguments) {
      boolean isVariadic = !parameters.isEmpty() && parameters.getLast().endsWith("...");
      return arguments.size() == parameters.size()
              || (isVariadic && arguments.size() >= parameters.size() - 1)
          ? IntStream.range(0, arguments.size())
              .map(i -> conversionCost(arguments.get(i), parameter(i)))
              .sum()
          : MISMATCH;
    }
  }

  /// A signature with its polymorphic types resolved.
  ///
  /// @param lowering an H2 expression with `#` for the arguments, or `@name` for a library function
  public record Match(List<Type> parameters, Type result, String lowering) {}

  private Signatures() {}

  public static boolean has(String name) {
    return BY_NAME.containsKey(name);
  }

  /// Returns the signature that needs the fewest conversions; among equals, the first one listed.
  public static Optional<Match> resolve(String name, List<Type> arguments) {
    return BY_NAME.getOrDefault(name, List.of()).stream()
        .filter(one -> one.cost(arguments) < MISMATCH)
        .min(Comparator.comparingInt(one -> one.cost(arguments)))
        .flatMap(one -> match(one, arguments));
  }

  private static Optional<Match> match(Signature signature, List<Type> arguments) {
    Optional<Type> common = Optional.of(Type.UNKNOWN);
    for (int i = 0; i < arguments.size(); i++) {
      Type given = arguments.get(i);
      if (signature.parameter(i).startsWith("T")) {
        common =
            common.flatMap(
                known -> CommonType.of(known, given.isArray() ? given.element() : given));
      }
    }
    if (common.isEmpty()) {
      return Optional.empty();
    }
    Type found = arguments.contains(Type.UNKNOWN) ? common.get().unlimited() : common.get();
    Type element = found.kind() == Kind.UNKNOWN ? Type.TEXT : found;
    var parameters = new ArrayList<Type>();
    for (Type given : arguments) {
      String name = signature.parameter(parameters.size());
      parameters.add(name.equals("any") ? given : type(name, element));
    }
    return Optional.of(new Match(parameters, type(signature.result, element), signature.lowering));
  }

  private static Type type(String name, Type element) {
    if (name.endsWith("[]")) {
      return type(name.substring(0, name.length() - 2), element).array();
    }
    String[] kinds = name.toUpperCase(Locale.ROOT).split("/", -1);
    Type stored = name.equals("T") ? element : Type.of(Kind.valueOf(kinds[kinds.length - 1]));
    return kinds.length == 1 ? stored : stored.as(Kind.valueOf(kinds[0]));
  }

  private static int conversionCost(Type given, String parameter) {
    Kind from = given.kind();
    if (from == Kind.UNKNOWN || parameter.equals("any")) {
      return 0;
    }
    if (parameter.endsWith("[]") != given.isArray()) {
      return MISMATCH;
    }
    if (parameter.startsWith("T")) {
      return 0;
    }
    if (given.isArray()) {
      return conversionCost(given.element(), parameter.replace("[]", ""));
    }
    Kind to = Kind.valueOf(parameter.toUpperCase(Locale.ROOT));
    if (from == to) {
      return 0;
    }
    boolean widens =
        from.compareTo(to) < 0
            && ((from.isNumber() && to.isNumber()) || (from.hasDate() && to.hasDate()));
    if (widens
        || (from.isNetwork() && to == Kind.INET)
        || (from.isText() && to.isText())
        || (to.isOid() && given.stored().isInteger())) {
      return 1;
    }
    // PostgreSQL has neither of these conversions, but H2 has.
    return (from.isText() && to == Kind.JSON) || (given.stored().isInteger() && to.isInteger())
        ? 10
        : MISMATCH;
  }

  private static Map<String, List<Signature>> load() {
    var all = new HashMap<String, List<Signature>>();
    try (InputStream in =
        Objects.requireNonNull(Signatures.class.getResourceAsStream("signatures.txt"))) {
      for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
        if (line.isEmpty() || line.startsWith("--")) {
          continue;
        }
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
          throw new IllegalStateException("invalid signature: " + line);
        }
        List<String> parameters =
            parts.group(2).isEmpty()
                ? List.of()
                : List.of(parts.group(2).replace(",", "").split(" "));
        for (String name : parts.group(1).split(" ", -1)) {
          String lowering = Objects.requireNonNullElse(parts.group(4), "");
          all.computeIfAbsent(name, any -> new ArrayList<>())
              .add(
                  new Signature(
                      parameters, parts.group(3), lowering.equals("@") ? "@" + name : lowering));
        }
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return all;
  }
}
