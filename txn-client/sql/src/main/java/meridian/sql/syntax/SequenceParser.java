package meridian.sql.syntax;

import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import meridian.sql.syntax.SequenceOptions.Option;

/// Collects the options of one sequence.
final class SequenceParser {
  private final Tokens in;
  private final Set<String> seen = new HashSet<>();
  private final Map<Option, OptionalLong> numbers = new EnumMap<>(Option.class);
  private Optional<TypeName> type = Optional.empty();
  private Optional<List<String>> owner = Optional.empty();
  private Optional<List<String>> name = Optional.empty();

  SequenceParser(Tokens in) {
    this.in = in;
  }

  /// Reads the options up to a closing parenthesis or the end.
  SequenceOptions all() {
    while (!in.isAtEnd() && !in.is(")")) {
      option();
    }
    return options();
  }

  SequenceOptions options() {
    return new SequenceOptions(numbers, type, owner, name);
  }

  void option() {
    int at = in.offset();
    in.refuse("CYCLE", "choose bounds that are never reached");
    boolean isNegated = in.take("NO");
    String word =
        isNegated
            ? in.expectAny("MINVALUE", "MAXVALUE", "CYCLE")
            : in.expectAny(
                "AS",
                "INCREMENT",
                "MINVALUE",
                "MAXVALUE",
                "START",
                "RESTART",
                "CACHE",
                "OWNED BY",
                "SEQUENCE NAME");
    if (!seen.add(word)) {
      throw new SqlError("42601", "conflicting or redundant options").at(at);
    }
    switch (word) {
      case "CYCLE" -> {}
      case "AS" -> type = Optional.of(TypeName.parse(in));
      case "OWNED BY" -> owner = Optional.of(in.take("NONE") ? List.of() : in.qualifiedName());
      case "SEQUENCE NAME" -> name = Optional.of(in.qualifiedName());
      default -> {
        boolean hasFiller =
            (word.equals("INCREMENT") && in.take("BY"))
                || (word.endsWith("START") && in.take("WITH"));
        boolean isBare =
            isNegated
                || (word.equals("RESTART")
                    && !hasFiller
                    && !in.is(Token.Category.NUMBER)
                    && !in.is("-")
                    && !in.is("+"));
        numbers.put(
            Option.valueOf(word), isBare ? OptionalLong.empty() : OptionalLong.of(number()));
      }
    }
  }

  private long number() {
    String sign = in.takeAny("-", "+");
    if (!in.is(Token.Category.NUMBER)) {
      throw in.expected("a number");
    }
    Token digits = in.next();
    try {
      return Long.parseLong(sign + digits.value());
    } catch (NumberFormatException invalid) {
      throw new SqlError(
              digits.value().matches("\\d+") ? "22003" : "22P02",
              "the value " + sign + digits.value() + " is not a bigint")
          .at(digits.start());
    }
  }
}
