package meridian.sql.engine.recorded;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.model.Key;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.codec.TupleReader;
import meridian.sql.syntax.SqlError;

/// Shows the keys of SQL to people: `orders(id=1)` for a row, and `orders@by_city(city='Oslo')` for
/// an index entry. A value that the key has only in part, as a shard boundary may, ends with `...`.
public record SqlKeyNames(Catalog catalog) {
  /// How [Key#toString] shows an SQL key.
  public static final Pattern IN_TEXT =
      Pattern.compile("0x(73716c(?:\\p{XDigit}{2})++)(?:\\.{3}\\(\\d+ bytes\\))?");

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
    } catch (IllegalArgumentException | SqlError notOfSql) {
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
    var parts = new StringJoiner(", ", head + "(", ")");
    for (KeyPart part : KeyPart.all(table, index)) {
      if (in.isAtEnd()) {
        break;
      }
      byte[] rest = in.rest();
      try {
        parts.add(part.name() + "=" + part.read(in));
      } catch (IllegalArgumentException partial) {
        parts.add(part.name() + "=" + lowest(rest, part) + "...");
        break;
      }
    }
    return Optional.of(parts.toString());
  }

  /// The lowest value whose encoding begins with some bytes, if there is one.
  private static String lowest(byte[] start, KeyPart part) {
    try {
      return part.read(new TupleReader(Arrays.copyOf(start, start.length + 32)));
    } catch (IllegalArgumentException none) {
      return "";
    }
  }
}
