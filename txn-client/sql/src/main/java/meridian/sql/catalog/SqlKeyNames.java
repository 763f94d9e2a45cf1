package meridian.sql.catalog;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.sql.codec.TupleReader;
import meridian.sql.syntax.Token;

/// Shows the keys of SQL to people: `orders(id=1)` for a row, and `orders@by_city(city='Oslo')` for
/// an index entry. A value that the key has only in part, as a shard boundary may, ends with `...`.
public record SqlKeyNames(Catalog catalog) {
  /// How [Key#toString] shows an SQL key.
  public static final Pattern IN_TEXT =
      Pattern.compile("0x(73716c(?:\\p{XDigit}{2})++)(?:\\.{3}\\(\\d+ bytes\\))?");

  private static final Pattern SCALE = Pattern.compile(",\\s*(\\d+)\\)");

  /// Replaces the keys in a text, except those of unknown tables.
  public String rewrite(String text) {
    return IN_TEXT
        .matcher(text)
        .replaceAll(
            key ->
                Matcher.quoteReplacement(
                    of(Key.wrap(HexFormat.of().parseHex(key.group(1)))).orElse(key.group())));
  }

  public Optional<String> of(Key key) {
    Key plain = SqlKeyLayout.unplaced(key);
    var tablespaces = new Tablespaces(catalog);
    if (!plain.equals(key)) {
      return SqlKeyLayout.tableOf(key)
          .flatMap(any -> of(plain))
          .map(name -> name + " in " + tablespaces.name(SqlKeyLayout.tablespaceOf(key)));
    }
    for (Definition.Tablespace tablespace : tablespaces.all()) {
      if (key.equals(SqlKeyLayout.tablespace(tablespace.number()))) {
        return Optional.of("tablespace " + tablespace.name());
      }
    }
    if (!SqlKeyLayout.isReserved(key)) {
      return Optional.empty();
    }
    var in = new TupleReader(key.unsafeBytes(), SqlKeyLayout.root().size());
    try {
      long number = in.integer();
      Optional<String> name;
      if (key.startsWith(SqlKeyLayout.databases())) {
        name = Optional.of("list of SQL databases");
      } else if (key.startsWith(SqlKeyLayout.catalogIndex(DatabaseId.DEFAULT))) {
        name = Optional.of("index of the SQL schema");
      } else if (number == 0) {
        name =
            in.skipIfNull()
                ? Optional.of("SQL schema version")
                : nameOf(in.integer()).map("definition of "::concat);
      } else if (number == -1) {
        name = nameOf(in.integer()).map("sequence "::concat);
      } else if (key.startsWith(SqlKeyLayout.lockMarks(number))) {
        name = nameOf(number).map("row locks of "::concat);
      } else {
        name = catalog.table(number).flatMap(table -> within(table, in));
      }
      return name.map(text -> text.replaceAll("\\p{C}", "?"));
    } catch (IllegalArgumentException notOfSql) {
      return Optional.empty();
    }
  }

  private Optional<String> nameOf(long number) {
    return catalog.definitions().get(number) instanceof Definition.Named named
        ? Optional.of(named.name())
        : Optional.empty();
  }

  private static Optional<String> within(TableDefinition table, TupleReader in) {
    if (in.isAtEnd()) {
      return Optional.of(table.name() + "()");
    }
    if (in.skipIfNull()) {
      return Optional.of("schema version of " + table.name());
    }
    long number = in.integer();
    Optional<IndexDefinition> index =
        table.indexes().stream()
            .filter(one -> one.number() == number && number != IndexDefinition.ROWS)
            .findFirst();
    if (index.isEmpty() && number != IndexDefinition.ROWS) {
      return Optional.empty();
    }
    String head = table.name() + index.map(one -> "@" + one.name()).orElse("");
    if (index.flatMap(IndexDefinition::computed).isPresent()) {
      return Optional.of(head + "(...)"); // the catalog lacks the types of its keys
    }
    List<ColumnDefinition> columns =
        Stream.concat(index.stream(), table.index(IndexDefinition.ROWS).stream())
            .flatMap(one -> one.places().stream())
            .map(table::columnAt)
            .toList();
    var parts = new StringJoiner(", ", head + "(", ")");
    for (int i = 0; !in.isAtEnd() && i <= columns.size(); i++) {
      boolean isColumn = i < columns.size();
      String name = isColumn ? columns.get(i).name() : "row";
      String type = isColumn ? columns.get(i).type() : "BIGINT";
      byte[] rest = in.rest();
      try {
        parts.add(name + "=" + value(in, type));
      } catch (IllegalArgumentException | ArithmeticException | DateTimeException partial) {
        parts.add(name + "=" + lowest(rest, type) + "...");
        break;
      }
    }
    return Optional.of(parts.toString());
  }

  /// The lowest value whose encoding begins with some bytes, if there is one.
  private static String lowest(byte[] start, String type) {
    try {
      return value(new TupleReader(Arrays.copyOf(start, start.length + 32)), type);
    } catch (IllegalArgumentException | ArithmeticException | DateTimeException none) {
      return "";
    }
  }

  private static String value(TupleReader in, String type) {
    if (in.skipIfNull()) {
      return "NULL";
    }
    return switch (type.replaceFirst("\\W.*", "")) {
      case "CHARACTER" -> Token.literal(in.text());
      case "BINARY" -> "'\\x" + HexFormat.of().formatHex(in.bytes()) + "'";
      case "BOOLEAN" -> String.valueOf(in.bool());
      case "UUID" -> in.uuid().toString();
      case "REAL" -> String.valueOf(in.real32());
      case "DOUBLE", "FLOAT" -> String.valueOf(in.real64());
      case "DATE" -> LocalDate.ofEpochDay(in.integer()).toString();
      case "TIME" -> LocalTime.ofNanoOfDay(in.integer()).toString();
      case "TIMESTAMP" -> {
        BigInteger[] time = in.big().divideAndRemainder(BigInteger.TEN.pow(9));
        String instant =
            Instant.ofEpochSecond(time[0].longValueExact(), time[1].longValue()).toString();
        yield type.endsWith("WITH TIME ZONE") ? instant : instant.replace("Z", "");
      }
      default -> {
        Matcher scale = SCALE.matcher(type);
        yield new BigDecimal(in.big(), scale.find() ? Integer.parseInt(scale.group(1)) : 0)
            .toPlainString();
      }
    };
  }
}
