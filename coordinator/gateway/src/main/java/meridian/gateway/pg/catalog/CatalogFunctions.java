package meridian.gateway.pg.catalog;

import static meridian.gateway.pg.dialect.SqlTree.at;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import meridian.gateway.pg.dialect.Node;
import meridian.gateway.pg.dialect.OperandBoundaries;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.dialect.SqlTree;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.jspecify.annotations.Nullable;

/// Implements the PostgreSQL functions that catalog queries use; for example, H2 calls `formatType`
/// for `format_type`. H2 supplies any `Connection` parameter itself, and passes SQL NULL as `null`.
/// If the argument for a primitive parameter is NULL, H2 returns NULL without calling the method.
public final class CatalogFunctions {
  private CatalogFunctions() {}

  public static String formatType(long oid, @Nullable Integer modifier) {
    return Types.format((int) oid, modifier == null ? -1 : modifier);
  }

  public static @Nullable String pgGetExpr(@Nullable String expression, String... options) {
    return expression;
  }

  public static @Nullable String pgGetConstraintdef(Connection catalog, long oid, boolean... pretty)
      throws SQLException {
    return lookUp(
        catalog,
        "select case when contype = 'c' and not ? then 'CHECK ((' || conbin || '))' else condefinition end from pg_constraint where oid = ?",
        pretty.length > 0 && pretty[0],
        oid);
  }

  public static @Nullable String pgGetViewdef(
      Connection catalog, @Nullable String view, String... options) throws SQLException {
    return lookUp(
        catalog,
        "select reldefinition from pg_class where relkind = 'v' and oid = ?",
        regclassin(catalog, view));
  }

  public static @Nullable String pgGetIndexdef(Connection catalog, long oid, int... columnAndPretty)
      throws SQLException {
    return columnAndPretty.length == 0 || columnAndPretty[0] == 0
        ? lookUp(catalog, "select reldefinition from pg_class where relkind = 'i' and oid = ?", oid)
        : quoteIdent(
            lookUp(
                catalog,
                "select attname from pg_attribute where attrelid = ? and attnum = ?",
                oid,
                columnAndPretty[0]));
  }

  public static @Nullable String pgGetSerialSequence(
      Connection catalog, @Nullable String table, @Nullable String column) throws SQLException {
    return lookUp(
        catalog,
        "select 'public.' || regclassout(objid) from pg_depend join pg_attribute"
            + " on attrelid = refobjid and attnum = refobjsubid where refobjid = ? and attname = ?",
        regclassin(catalog, table),
        column);
  }

  public static @Nullable String objDescription(Connection catalog, long oid, String... table)
      throws SQLException {
    return colDescription(catalog, oid, 0);
  }

  public static @Nullable String colDescription(Connection catalog, long oid, int column)
      throws SQLException {
    return lookUp(
        catalog,
        "select description from pg_description where objoid = ? and objsubid = ?",
        oid,
        column);
  }

  /// Returns the name of an object's owner. All objects belong to `meridian`, which represents the
  /// cluster and is not a user.
  public static String pgGetUserbyid(long oid) {
    return oid == 10 ? "meridian" : "unknown (OID=" + oid + ")";
  }

  public static String pgEncodingToChar(int encoding) throws SQLException {
    if (encoding != 6) {
      throw SqlStates.unsupported("encoding " + encoding, "all text is UTF8");
    }
    return "UTF8";
  }

  public static @Nullable Boolean pgTableIsVisible(Connection catalog, long oid)
      throws SQLException {
    String schema =
        lookUp(
            catalog,
            "select nspname from pg_class c join pg_namespace n on n.oid = relnamespace where c.oid = ?",
            oid);
    return schema == null ? null : !schema.equals("information_schema");
  }

  /// Always true, since all types and collations are in `pg_catalog`.
  public static boolean pgTypeIsVisible(long oid) {
    return true;
  }

  public static boolean pgCollationIsVisible(long oid) {
    return true;
  }

  /// Always false, since every gateway accepts writes.
  public static boolean pgIsInRecovery() {
    return false;
  }

  /// Always NULL, since `pg_proc` has no rows.
  public static @Nullable String pgGetFunctionResult(long oid) {
    return null;
  }

  /// Always NULL, since no table is a partition.
  public static @Nullable Long pgPartitionAncestors(long oid) {
    return null;
  }

  public static @Nullable String quoteIdent(@Nullable String name) {
    return name == null ? null : ExpressionPrinter.name(name);
  }

  public static @Nullable Long toRegclass(Connection catalog, @Nullable String name)
      throws SQLException {
    List<Node> parts = parse(name);
    return oid(
        lookUp(
            catalog,
            "select c.oid from pg_class c join pg_namespace n on n.oid = relnamespace"
                + " where relname = ?1 and (nspname = ?2 or (?2 = '' and nspname <> 'information_schema'))",
            SqlTree.last(parts).text(),
            at(parts, parts.size() - 3).text()));
  }

  public static @Nullable Long toRegtype(Connection catalog, @Nullable String name)
      throws SQLException {
    List<Node> parts = parse(name);
    return oid(
        lookUp(
            catalog,
            "select oid from pg_type where typname = ?",
            (SqlTree.last(parts).is("[") ? "_" : "") + OperandBoundaries.typeName(parts)));
  }

  public static @Nullable Long regclassin(Connection catalog, @Nullable String name)
      throws SQLException {
    return isOid(name)
        ? oid(name)
        : require(toRegclass(catalog, name), "relation \"" + name + '"', "42P01");
  }

  public static @Nullable Long regtypein(Connection catalog, @Nullable String name)
      throws SQLException {
    return isOid(name)
        ? oid(name)
        : require(toRegtype(catalog, name), "type \"" + name + '"', "42704");
  }

  public static @Nullable Long regnamespacein(Connection catalog, @Nullable String name)
      throws SQLException {
    return isOid(name)
        ? oid(name)
        : require(
            oid(
                lookUp(
                    catalog,
                    "select oid from pg_namespace where nspname = ?",
                    SqlTree.last(parse(name)).text())),
            "schema \"" + name + '"',
            "3F000");
  }

  public static String regclassout(Connection catalog, long oid) throws SQLException {
    return nameOrOid(lookUp(catalog, "select relname from pg_class where oid = ?", oid), oid);
  }

  public static String regtypeout(long oid) {
    return formatType(oid, -1);
  }

  public static String regnamespaceout(Connection catalog, long oid) throws SQLException {
    return nameOrOid(lookUp(catalog, "select nspname from pg_namespace where oid = ?", oid), oid);
  }

  /// For the views of the information schema, which H2 runs without the binder.
  public static @Nullable Integer arrayPosition(Value array, @Nullable String element) {
    int index =
        array instanceof ValueArray all
            ? Stream.of(all.getList()).map(Value::getString).toList().indexOf(element)
            : -1;
    return index < 0 ? null : index + 1;
  }

  private static List<Node> parse(@Nullable String name) throws SQLException {
    return SqlTree.parse(Objects.requireNonNullElse(name, "")).stream()
        .findFirst()
        .orElse(List.of());
  }

  private static boolean isOid(@Nullable String text) {
    return text == null || text.matches("\\d{1,18}");
  }

  private static @Nullable Long oid(@Nullable String digits) {
    return digits == null ? null : Long.valueOf(digits);
  }

  private static String nameOrOid(@Nullable String name, long oid) {
    return name != null ? ExpressionPrinter.name(name) : oid == 0 ? "-" : Long.toString(oid);
  }

  private static Long require(@Nullable Long oid, String object, String state) throws SQLException {
    if (oid == null) {
      throw new SQLException(object + " does not exist", state);
    }
    return oid;
  }

  private static @Nullable String lookUp(
      Connection catalog, String query, @Nullable Object... parameters) throws SQLException {
    try (PreparedStatement statement = catalog.prepareStatement(query)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next() ? rows.getString(1) : null;
      }
    }
  }
}
