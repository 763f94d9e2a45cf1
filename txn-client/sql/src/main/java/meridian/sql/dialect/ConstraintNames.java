package meridian.sql.dialect;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Lets ALTER TABLE and ON CONFLICT find an unnamed constraint by the name that PostgreSQL would
/// have given it, such as `t_a_fkey`. The stored names stay those that H2 generates.
public final class ConstraintNames {
  private static final Pattern GENERATED = Pattern.compile("CONSTRAINT_\\p{XDigit}+(_\\d+)?");
  private static final Pattern GENERATED_INDEX = Pattern.compile("INDEX_\\p{XDigit}+(_\\d+)?");
  private static final Pattern DEFAULT_NAME = Pattern.compile(".*_(pkey|key|fkey|check)(\\d*)");

  private static final int NAME_BYTES_MAX = 63;

  private ConstraintNames() {}

  /// Returns PostgreSQL's default name for a new relation that belongs to a table, such as
  /// `t_a_idx`, in its stored form.
  public static String forRelation(
      Catalog catalog, String table, List<String> columns, String label) {
    return Stream.iterate(0, number -> number + 1)
        .map(
            number ->
                catalog.sibling(
                    table,
                    joined(table, String.join("_", columns), number == 0 ? label : label + number)))
        .filter(name -> !catalog.hasRelation(name))
        .findFirst()
        .orElseThrow();
  }

  /// PostgreSQL's name for an unnamed constraint, if [#stored] accepts it; otherwise the stored
  /// name.
  public static String shown(TableDefinition table, String stored) {
    return table
        .constraint(stored)
        .map(constraint -> givenOrDefaultName(table, constraint))
        .filter(
            name ->
                table.constraints().stream()
                        .filter(other -> givenOrDefaultName(table, other).equalsIgnoreCase(name))
                        .count()
                    == 1)
        .orElse(stored);
  }

  private static String givenOrDefaultName(TableDefinition table, ConstraintDefinition constraint) {
    return GENERATED.matcher(constraint.name()).matches()
        ? defaultName(table, constraint, "")
        : DistinctNames.withoutSuffix(constraint.name());
  }

  /// Rejects the name that PostgreSQL would have given to an unnamed index. With IF EXISTS, the
  /// statement would otherwise succeed and leave the index unchanged.
  public static void refuseDefaultIndexName(String name, Catalog catalog) {
    String label = "idx" + name.replaceFirst("(?s).*\\D", "");
    var found = new ArrayList<String>();
    for (TableDefinition table : catalog.all(TableDefinition.class)) {
      for (IndexDefinition index : table.indexes()) {
        if (index.name().equalsIgnoreCase(name)) {
          return;
        }
        if (GENERATED_INDEX.matcher(index.name()).matches()
            && joined(table.name(), columns(table, index.places()), label).equalsIgnoreCase(name)) {
          found.add(index.name());
        }
      }
    }
    if (!found.isEmpty()) {
      throw SqlError.unsupported(
          "the name " + name + " for an unnamed index", "write " + String.join(" or ", found));
    }
  }

  /// Returns the stored name of the constraint that was given a name.
  public static Optional<String> given(TableDefinition table, String name) {
    return table.constraints().stream()
        .map(ConstraintDefinition::name)
        .filter(
            one ->
                one.equalsIgnoreCase(name)
                    || DistinctNames.withoutSuffix(one).equalsIgnoreCase(name))
        .findFirst();
  }

  /// Returns the stored name of the constraint that has a name, or that PostgreSQL would give it.
  public static Optional<String> stored(TableDefinition table, String name) throws SQLException {
    Matcher parts = DEFAULT_NAME.matcher(name.toLowerCase(Locale.ROOT));
    if (!parts.matches() || given(table, name).isPresent()) {
      return given(table, name);
    }
    List<String> found =
        table.constraints().stream()
            .filter(one -> GENERATED.matcher(one.name()).matches())
            .filter(one -> defaultName(table, one, parts.group(2)).equalsIgnoreCase(name))
            .map(ConstraintDefinition::name)
            .toList();
    // PostgreSQL distinguishes equal names by numbering them in creation order, which the catalog
    // does not store.
    if (found.size() > 1 || (found.size() == 1 && !parts.group(2).isEmpty())) {
      throw SqlError.unsupported(
              "the ambiguous constraint name " + name,
              "use the name from information_schema.table_constraints: "
                  + String.join(" or ", found))
          .in("");
    }
    return found.stream().findFirst();
  }

  private static String defaultName(
      TableDefinition table, ConstraintDefinition constraint, String number) {
    return switch (constraint) {
      case ConstraintDefinition.Unique key ->
          key.isPrimary()
              ? joined(table.name(), "", "pkey" + number)
              : joined(table.name(), columns(table, key.places()), "key" + number);
      case ConstraintDefinition.ForeignKey key ->
          joined(table.name(), columns(table, key.places()), "fkey" + number);
      case ConstraintDefinition.Check check ->
          joined(table.name(), onlyColumn(table, check), "check" + number);
    };
  }

  private static String columns(TableDefinition table, List<Integer> places) {
    return String.join("_", table.columnNames(places));
  }

  /// Returns the name of the column that a CHECK reads, or an empty string unless it reads exactly
  /// one. H2 stores column names in quotes.
  private static String onlyColumn(TableDefinition table, ConstraintDefinition.Check check) {
    List<String> quoted =
        Lexer.tokens(check.expression(), Profile.JDBC).stream()
            .filter(token -> token.category() == Token.Category.QUOTED)
            .map(Token::value)
            .toList();
    List<String> read =
        table.columns().stream().map(ColumnDefinition::name).filter(quoted::contains).toList();
    return read.size() == 1 ? read.getFirst() : "";
  }

  /// Builds PostgreSQL's default name `table_columns_label`, shortening the longer of the first two
  /// parts until it fits the length limit.
  private static String joined(String table, String columns, String label) {
    var first = new StringBuilder(table.substring(table.indexOf('.') + 1)); // without its schema

    var second = new StringBuilder(columns);
    while (true) {
      String name = first + (second.isEmpty() ? "" : "_" + second) + "_" + label;
      StringBuilder longer = bytes(first) > bytes(second) ? first : second;
      if (bytes(name) <= NAME_BYTES_MAX || longer.isEmpty()) {
        return name;
      }
      longer.setLength(longer.length() - 1);
    }
  }

  private static int bytes(CharSequence text) {
    return text.toString().getBytes(StandardCharsets.UTF_8).length;
  }
}
