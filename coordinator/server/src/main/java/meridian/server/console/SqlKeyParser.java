package meridian.server.console;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.model.Key;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.recorded.KeyPart;
import meridian.sql.engine.recorded.SqlKeyNames;

/// Reads the names that [SqlKeyNames] gives to rows and index entries, such as `orders(id=9)`. A
/// name can leave out the last columns, and then stands for a prefix.
record SqlKeyParser(Catalog catalog) {
  private static final Pattern NAME =
      Pattern.compile("([^(@]+)(?:@([^(]+))?\\((.*)\\)(?: in (.+))?", Pattern.DOTALL);
  private static final Pattern COLUMN = Pattern.compile("\\G([^=]+)=((?:'[^']*+')++|[^,]++),?\\s*");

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
    List<KeyPart> columns = KeyPart.all(table, index);
    int number = index.map(IndexDefinition::number).orElse(IndexDefinition.ROWS);
    var out = new TupleWriter().raw(SqlKeyLayout.index(table.number(), number).unsafeBytes());
    Matcher part = COLUMN.matcher(name.group(3));
    for (int i = 0, end = 0; end < name.group(3).length(); i++, end = part.end()) {
      KeyPart column = columns.get(Math.min(i, columns.size() - 1));
      if (!part.find() || !part.group(1).strip().equals(column.name())) {
        throw new IllegalArgumentException(
            "expected %s=VALUE as part %d of %s".formatted(column.name(), i + 1, name.group()));
      }
      try {
        out.raw(column.encode(part.group(2).strip()));
      } catch (IllegalArgumentException invalid) {
        throw new IllegalArgumentException(
            "%s is not a value of %s, as this page shows it"
                .formatted(part.group(2), column.name()),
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
}
