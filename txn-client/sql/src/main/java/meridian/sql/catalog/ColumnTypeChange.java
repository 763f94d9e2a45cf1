package meridian.sql.catalog;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Classifies a change of a column's type by its effect on the stored rows.
public sealed interface ColumnTypeChange {
  /// A change in which every value fits the new type and keeps its stored encoding.
  record Widening() implements ColumnTypeChange {}

  /// A change in which values keep their stored encoding, but may not fit the new type.
  ///
  /// @param condition a SQL condition that holds if a value fits, with `%s` for the column
  record Narrowing(String condition) implements ColumnTypeChange {}

  /// A change in which values must be encoded anew.
  record Rewrite() implements ColumnTypeChange {}

  /// Classifies a change between two types, given in the form of [ColumnDefinition#type].
  static ColumnTypeChange of(String from, String to) {
    if (from.equals(to)) {
      return new Widening();
    }
    Type old = Type.parse(from);
    Type next = Type.parse(to);
    if (old.range().isPresent() && next.range().isPresent()) {
      return old.scale() == next.scale()
          ? ofNumbers(old.range().get(), next.range().get(), next.scale())
          : new Rewrite();
    }
    if (!old.name().equals(next.name())) {
      return new Rewrite();
    }
    return switch (old.name()) {
      case "CHARACTER VARYING" -> ofLengths(old, next, "char_length(%%s) <= %s");
      case "BINARY VARYING" -> ofLengths(old, next, "octet_length(%%s) <= %s");
      case "TIME" -> ofFractions(old, next, 0);
      case "TIMESTAMP", "TIMESTAMP WITH TIME ZONE" -> ofFractions(old, next, 6);
      default -> new Rewrite();
    };
  }

  private static ColumnTypeChange ofNumbers(Range old, Range next, int scale) {
    return next.least().compareTo(old.least()) <= 0 && next.most().compareTo(old.most()) >= 0
        ? new Widening()
        : new Narrowing(
            "%s BETWEEN "
                + new BigDecimal(next.least(), scale).toPlainString()
                + " AND "
                + new BigDecimal(next.most(), scale).toPlainString());
  }

  private static ColumnTypeChange ofLengths(Type old, Type next, String template) {
    int length = next.precision().orElse(Integer.MAX_VALUE);
    return length >= old.precision().orElse(Integer.MAX_VALUE)
        ? new Widening()
        : new Narrowing(template.formatted(length));
  }

  private static ColumnTypeChange ofFractions(Type old, Type next, int defaultDigits) {
    return next.precision().orElse(defaultDigits) >= old.precision().orElse(defaultDigits)
        ? new Widening()
        : new Rewrite();
  }

  /// The range of the unscaled values of an exact numeric type.
  record Range(BigInteger least, BigInteger most) {
    static Range ofBits(int bits) {
      BigInteger bound = BigInteger.TWO.pow(bits - 1);
      return new Range(bound.negate(), bound.subtract(BigInteger.ONE));
    }

    static Range ofDigits(int digits) {
      BigInteger most = BigInteger.TEN.pow(digits).subtract(BigInteger.ONE);
      return new Range(most.negate(), most);
    }
  }

  /// A type, split into its name and its parameters.
  record Type(String name, Optional<Integer> precision, int scale) {
    private static final Pattern PARAMETERS = Pattern.compile("\\((\\d+)(?:, ?(\\d+))?\\)");

    static Type parse(String sql) {
      Matcher given = PARAMETERS.matcher(sql);
      if (!given.find()) {
        return new Type(sql, Optional.empty(), 0);
      }
      var precision = Optional.of(Integer.parseInt(given.group(1)));
      int scale = given.group(2) == null ? 0 : Integer.parseInt(given.group(2));
      return new Type(given.replaceFirst(""), precision, scale);
    }

    /// Returns the range of an exact numeric type. All types that have a range share one integer
    /// encoding.
    Optional<Range> range() {
      return switch (name) {
        case "SMALLINT" -> Optional.of(Range.ofBits(Short.SIZE));
        case "INTEGER" -> Optional.of(Range.ofBits(Integer.SIZE));
        case "BIGINT" -> Optional.of(Range.ofBits(Long.SIZE));
        case "NUMERIC", "DECIMAL" -> precision.map(Range::ofDigits);
        default -> Optional.empty();
      };
    }
  }
}
