package meridian.server.console;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.SqlKeyNames;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.codec.TupleWriter;

/// Reads the names that [SqlKeyNames] gives to rows and index entries, such as `orders(id=9)`. A
/// name can leave out the last columns, and then stands for a prefix.
record SqlKeyParser(Catalog catalog) {
  private static final Pattern NAME =
      Pattern.compile("([^(@]+)(?:@([^(]+))?\\((.*)\\)(?: in (.+))?", Pattern.DOTALL);
  private static final Pattern COLUMN = Pattern.compile("\\G([^=]+)=((?:'[^']*+')++|[^,]++),?\\s*");
  private static final Pattern SCALE = Pattern.compile(",\\s*(\\d+)\\)");

  /// Returns the key, if the text begins with the name of a table and a parenthesis.
  ///
  /// @throws IllegalArgumentException if the rest does not fit that table
  Optional<Key> parse(String text) {
    Matcher name = NAME.matcher(text);
    return catalog.all(TableDefinition.class).stream()
        .filter(table -> name.matches() && table.name().equals(name.group(1)))
        .findFirst()
        .map(table -> key(table, name));
  }

  private Key key(TableDefinition table, MatchResult name) {
    Optional<IndexDefinition> index =
        Optional.ofNullable(name.group(2)).map(written -> index(table, written));
    List<ColumnDefinition> columns =
        Stream.concat(index.stream(), table.index(IndexDefinition.ROWS).stream())
            .flatMap(one -> one.places().stream())
            .map(table::columnAt)
            .toList();
    int number = index.map(IndexDefinition::number).orElse(IndexDefinition.ROWS);
    var out = new TupleWriter().raw(SqlKeyLayout.index(table.number(), number).unsafeBytes());
    Matcher part = COLUMN.matcher(name.group(3));
    for (int i = 0, end = 0; end < name.group(3).length(); i++, end = part.end()) {
      String column = i < columns.size() ? columns.get(i).name() : "row";
      if (!part.find() || !part.group(1).strip().equals(column)) {
        throw new IllegalArgumentException(
            "expected %s=VALUE as part %d of %s".formatted(column, i + 1, name.group()));
      }
      try {
        write(out, part.group(2).strip(), i < columns.size() ? columns.get(i).type() : "BIGINT");
      } catch (IllegalArgumentException | ArithmeticException | DateTimeException invalid) {
        throw new IllegalArgumentException(
            "%s is not a value of %s, as this page shows it".formatted(part.group(2), column),
            invalid);
      }
    }
    Key key = Key.wrap(out.toBytes());
    return name.group(4) == null
        ? key
        : SqlKeyLayout.in(
            new Tablespaces(catalog)
                .find(name.group(4))
                .orElseThrow(() -> new IllegalArgumentException("no tablespace " + name.group(4)))
                .number(),
            key);
  }

  private static IndexDefinition index(TableDefinition table, String name) {
    return table.indexes().stream()
        .filter(index -> index.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(table.name() + " has no index " + name));
  }

  private static void write(TupleWriter out, String value, String type) {
    switch (value.equals("NULL") ? "NULL" : type.replaceFirst("\\W.*", "")) {
      case "NULL" -> out.nullValue();
      case "CHARACTER" -> out.text(unquoted(value, "'"));
      case "BINARY" -> out.bytes(HexFormat.of().parseHex(unquoted(value, "'\\x")));
      case "BOOLEAN" -> {
        if (!value.matches("true|false")) {
          throw new IllegalArgumentException(value);
        }
        out.bool(value.equals("true"));
      }
      case "UUID" -> {
        UUID id = UUID.fromString(value);
        out.uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
      }
      // The sums turn -0 into 0, as keys store it.
      case "REAL" -> out.real(Float.parseFloat(value) + 0f);
      case "DOUBLE", "FLOAT" -> out.real(Double.parseDouble(value) + 0.0);
      case "DATE" -> out.integer(LocalDate.parse(value).toEpochDay());
      case "TIME" -> out.integer(LocalTime.parse(value).toNanoOfDay());
      case "TIMESTAMP" -> {
        Instant time = Instant.parse(type.endsWith("WITH TIME ZONE") ? value : value + "Z");
        out.integer(
            BigInteger.valueOf(time.getEpochSecond())
                .multiply(BigInteger.TEN.pow(9))
                .add(BigInteger.valueOf(time.getNano())));
      }
      default -> {
        if (!value.matches("-?[0-9.]+")) {
          throw new IllegalArgumentException(value);
        }
        Matcher scale = SCALE.matcher(type);
        out.integer(
            new BigDecimal(value)
                .movePointRight(scale.find() ? Integer.parseInt(scale.group(1)) : 0)
                .toBigIntegerExact());
      }
    }
  }

  private static String unquoted(String literal, String opening) {
    if (!literal.startsWith(opening) || !literal.substring(opening.length()).endsWith("'")) {
      throw new IllegalArgumentException(literal);
    }
    return literal.substring(opening.length(), literal.length() - 1).replace("''", "'");
  }
}
