package meridian.gateway.pg.catalog;

import static meridian.gateway.pg.catalog.CatalogContext.current;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.gateway.pg.catalog.ObjectNames.Category;
import meridian.gateway.pg.dialect.SnapshotIds;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.sql.catalog.Definition;
import org.jspecify.annotations.Nullable;

/// The system functions that describe objects. H2 calls `pgGetExpr` for `pg_get_expr`, and passes
/// SQL NULL as `null`. If the argument for a primitive parameter is NULL, it returns NULL without a
/// call.
public final class CatalogFunctions {
  private static final int UTF8 = 6;

  private CatalogFunctions() {}

  public static @Nullable String pgGetExpr(
      @Nullable String expression, long relation, boolean... pretty) {
    return expression != null && isSet(pretty) ? ExpressionPrinter.bare(expression) : expression;
  }

  public static @Nullable String pgGetConstraintdef(long oid, boolean... pretty) {
    return rows("pg_constraint", "oid", oid)
        .findFirst()
        .flatMap(row -> row.definition(isSet(pretty) ? 1 : 0).or(() -> row.definition(0)))
        .orElse(null);
  }

  public static @Nullable String pgGetViewdef(@Nullable String view, String... options)
      throws SQLException {
    return view == null
        ? null
        : definition("pg_rewrite", current().names().oid(Category.RELATION, view), 0);
  }

  public static @Nullable String pgGetIndexdef(long oid) {
    return definition("pg_class", oid, 0);
  }

  public static @Nullable String pgGetIndexdef(long oid, int column, boolean pretty) {
    return column == 0 && pretty
        ? rows("pg_index", "indexrelid", oid)
            .findFirst()
            .flatMap(row -> row.definition(0))
            .orElse(null)
        : definition("pg_class", oid, column);
  }

  public static @Nullable String pgGetRuledef(long oid, boolean... pretty) {
    String query = definition("pg_rewrite", oid, 0);
    return query == null
        ? null
        : "CREATE RULE \"_RETURN\" AS ON SELECT TO "
            + current().names().shown(Category.RELATION, oid)
            + " DO INSTEAD "
            + query;
  }

  public static @Nullable String pgGetFunctiondef(long oid) {
    return definition("pg_proc", oid, 0);
  }

  public static @Nullable String pgGetFunctionArguments(long oid) {
    return definition("pg_proc", oid, RoutineRows.ARGUMENTS);
  }

  public static @Nullable String pgGetFunctionIdentityArguments(long oid) {
    return definition("pg_proc", oid, RoutineRows.ARGUMENTS);
  }

  public static @Nullable String pgGetFunctionResult(long oid) {
    return definition("pg_proc", oid, RoutineRows.RESULT);
  }

  public static @Nullable String pgGetTriggerdef(long oid, boolean... pretty) {
    return definition("pg_trigger", oid, isSet(pretty) ? RoutineRows.PRETTY : 0);
  }

  public static @Nullable String pgGetSerialSequence(
      @Nullable String table, @Nullable String column) throws SQLException {
    if (table == null || column == null) {
      return null;
    }
    long oid = current().names().oid(Category.RELATION, table);
    long number = attribute(oid, column).number("attnum");
    return rows("pg_depend", "refobjid", oid)
        .filter(row -> row.number("refobjsubid") == number)
        .flatMap(row -> current().names().find(Category.RELATION, row.number("objid")).stream())
        .filter(row -> row.text("relkind").equals("S"))
        .findFirst()
        .map(row -> current().names().qualified(Category.RELATION, row))
        .orElse(null);
  }

  static Row attribute(long relation, String name) throws SQLException {
    return rows("pg_attribute", "attrelid", relation)
        .filter(row -> row.text("attname").equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new SQLException(
                    "column \"%s\" of relation \"%s\" does not exist"
                        .formatted(name, current().names().shown(Category.RELATION, relation)),
                    "42703"));
  }

  public static @Nullable Long pgSequenceLastValue(long oid) throws SQLException {
    CatalogContext context = current();
    if (context.definition(oid).orElse(null) instanceof Definition.Sequence sequence) {
      return context.session().lastReserved(sequence).orElse(null);
    }
    throw new SQLException(
        '"' + current().names().shown(Category.RELATION, oid) + "\" is not a sequence", "42809");
  }

  public static @Nullable String objDescription(long oid, String... table) {
    return description(
        oid,
        0,
        row ->
            table.length == 0
                || SystemRelation.named(table[0])
                    .filter(one -> one.oid() == row.number("classoid"))
                    .isPresent());
  }

  public static @Nullable String shobjDescription(long oid, String table) {
    return objDescription(oid, table);
  }

  public static @Nullable String colDescription(long oid, int column) {
    return description(oid, column, _ -> true);
  }

  public static String pgEncodingToChar(int encoding) throws SQLException {
    if (encoding != UTF8) {
      throw SqlStates.unsupported("encoding " + encoding, "all text is UTF8");
    }
    return "UTF8";
  }

  public static int pgCharToEncoding(String name) {
    return "UTF8".equalsIgnoreCase(name) ? UTF8 : -1;
  }

  public static String getdatabaseencoding() {
    return "UTF8";
  }

  public static @Nullable String pgClientEncoding() {
    return current().values().settings().get("client_encoding");
  }

  public static @Nullable Boolean pgIndexColumnHasProperty(
      long index, int column, String property) {
    if (column < 1 || definition("pg_class", index, column) == null) {
      return null;
    }
    return switch (String.valueOf(property).toLowerCase(Locale.ROOT)) {
      case "asc", "nulls_last", "orderable", "returnable", "search_array", "search_nulls" -> true;
      case "desc", "nulls_first", "distance_orderable" -> false;
      default -> null;
    };
  }

  public static String pgExportSnapshot() throws SQLException {
    return SnapshotIds.format(current().session().exportSnapshot());
  }

  /// Always false, since every gateway accepts writes.
  public static boolean pgIsInRecovery() {
    return false;
  }

  /// Always 0, since there are no temporary tables.
  public static long pgMyTempSchema() {
    return 0;
  }

  public static boolean pgIsOtherTempSchema(long oid) {
    return false;
  }

  /// Always false, since there is no logical replication.
  public static boolean pgRelationIsPublishable(long oid) {
    return false;
  }

  /// Empty, as for PostgreSQL's default tablespace.
  public static String pgTablespaceLocation(long oid) {
    return "";
  }

  public static String pgSizePretty(long bytes) {
    List<String> units = List.of("bytes", "kB", "MB", "GB", "TB", "PB");
    double size = Math.abs((double) bytes);
    int unit = 0;
    for (; Math.round(size) >= 10 * 1_024 && unit < units.size() - 1; unit++) {
      size /= 1_024;
    }
    return Long.signum(bytes) * Math.round(size) + " " + units.get(unit);
  }

  private static @Nullable String description(long oid, int column, Predicate<Row> test) {
    return rows("pg_description", "objoid", oid)
        .filter(row -> row.number("objsubid") == column)
        .filter(test)
        .findFirst()
        .map(row -> row.text("description"))
        .orElse(null);
  }

  private static @Nullable String definition(String table, long oid, int part) {
    return rows(table, "oid", oid).findFirst().flatMap(row -> row.definition(part)).orElse(null);
  }

  private static Stream<Row> rows(String table, String column, long value) {
    return current().contents().table(table).with(column, value);
  }

  private static boolean isSet(boolean... option) {
    return option.length > 0 && option[0];
  }
}
