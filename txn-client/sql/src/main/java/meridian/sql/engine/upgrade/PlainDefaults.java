package meridian.sql.engine.upgrade;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.Token;

/// Writes the simplest defaults in H2's dialect, in which they have the same values: a number, a
/// boolean, a text, the present time, and the next value of a sequence.
///
/// @param stored has the names as release 0.5.0 spells them
record PlainDefaults(Catalog catalog, Catalog stored) {
  private static final Pattern TEXT =
      Pattern.compile("(?s)('(?:[^']|'')*+')::(text|character varying)");
  private static final Pattern NEXT_VALUE =
      Pattern.compile("nextval\\('\"#(\\d+)\"\\.(?:[^']|'')*+'\\)");

  /// Returns a table in which each such default has H2's text.
  TableDefinition rewritten(TableDefinition table) {
    return table.mapColumns(this::rewritten);
  }

  ColumnDefinition rewritten(ColumnDefinition column) {
    if (!(column.filling() instanceof Filling.Default(String sql) && StoredSql.isCurrent(sql))) {
      return column;
    }
    return text(sql.substring(StoredSql.MARK.length()).strip(), column.type())
        .map(former -> column.with(new Filling.Default(former)))
        .orElse(column);
  }

  private Optional<String> text(String sql, String type) {
    String bare = sql.replaceAll("[() ]", "").toUpperCase(Locale.ROOT);
    Matcher text = TEXT.matcher(sql);
    Matcher next = NEXT_VALUE.matcher(sql);
    boolean isInteger = type.matches("SMALLINT|INTEGER|BIGINT");
    if ((isInteger && bare.matches("-?\\d{1,18}"))
        || (type.matches("NUMERIC[^A]*|DECFLOAT|DOUBLE PRECISION")
            && bare.matches("-?\\d+(\\.\\d+)?"))
        || (type.equals("BOOLEAN") && bare.matches("TRUE|FALSE"))) {
      return Optional.of(bare);
    }
    if (type.matches("TIMESTAMP[^A]*") && bare.matches("NOW|CURRENT_TIMESTAMP")) {
      return Optional.of("CURRENT_TIMESTAMP");
    }
    if (type.matches("CHARACTER VARYING[^A]*") && text.matches()) {
      return Optional.of(text.group(1));
    }
    if (isInteger
        && next.matches()
        && catalog.get(Long.parseLong(next.group(1))) instanceof Definition.Sequence sequence) {
      String name = stored.named(sequence.name()).orElse(sequence).name();
      return Optional.of("NEXT VALUE FOR \"main\"." + Token.quoted(name));
    }
    return Optional.empty();
  }
}
