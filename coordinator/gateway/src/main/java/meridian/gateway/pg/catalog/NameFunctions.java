package meridian.gateway.pg.catalog;

import static meridian.gateway.pg.catalog.CatalogContext.current;

import java.sql.SQLException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.gateway.pg.catalog.ObjectNames.Category;
import meridian.gateway.pg.wire.PgType;
import org.jspecify.annotations.Nullable;

/// The system functions on the names of objects, and the casts of types such as `regclass`. See
/// [CatalogFunctions] for how H2 calls them.
public final class NameFunctions {
  private NameFunctions() {}

  public static @Nullable Long toRegclass(@Nullable String name) throws SQLException {
    return find(Category.RELATION, name);
  }

  public static @Nullable Long regclassin(@Nullable String name) throws SQLException {
    return name == null ? null : current().names().oid(Category.RELATION, name);
  }

  public static String regclassout(long oid) {
    return current().names().shown(Category.RELATION, oid);
  }

  public static @Nullable Long toRegtype(@Nullable String name) throws SQLException {
    return find(Category.TYPE, name);
  }

  public static @Nullable Long regtypein(@Nullable String name) throws SQLException {
    return name == null ? null : current().names().oid(Category.TYPE, name);
  }

  public static String regtypeout(long oid) {
    return formatType(oid, -1);
  }

  public static @Nullable Long toRegproc(@Nullable String name) throws SQLException {
    return find(Category.FUNCTION, name);
  }

  public static @Nullable Long regprocin(@Nullable String name) throws SQLException {
    return name == null ? null : current().names().oid(Category.FUNCTION, name);
  }

  public static String regprocout(long oid) {
    return current().names().shown(Category.FUNCTION, oid);
  }

  public static @Nullable Long toRegnamespace(@Nullable String name) throws SQLException {
    return find(Category.SCHEMA, name);
  }

  public static @Nullable Long regnamespacein(@Nullable String name) throws SQLException {
    return name == null ? null : current().names().oid(Category.SCHEMA, name);
  }

  public static String regnamespaceout(long oid) {
    return current().names().shown(Category.SCHEMA, oid);
  }

  public static @Nullable Long toRegrole(@Nullable String name) throws SQLException {
    return find(Category.ROLE, name);
  }

  public static @Nullable Long regrolein(@Nullable String name) throws SQLException {
    return name == null ? null : current().names().oid(Category.ROLE, name);
  }

  public static String regroleout(long oid) {
    return current().names().shown(Category.ROLE, oid);
  }

  public static @Nullable Boolean pgTableIsVisible(long oid) {
    return isVisible(Category.RELATION, oid);
  }

  public static @Nullable Boolean pgTypeIsVisible(long oid) {
    return isVisible(Category.TYPE, oid);
  }

  public static @Nullable Boolean pgFunctionIsVisible(long oid) {
    return isVisible(Category.FUNCTION, oid);
  }

  public static @Nullable Boolean pgCollationIsVisible(long oid) {
    return isVisible(Category.COLLATION, oid);
  }

  public static @Nullable Boolean pgOperatorIsVisible(long oid) {
    return isVisible(Category.OPERATOR, oid);
  }

  public static @Nullable Boolean pgOpclassIsVisible(long oid) {
    return isVisible(Category.OPCLASS, oid);
  }

  public static @Nullable Boolean pgOpfamilyIsVisible(long oid) {
    return isVisible(Category.OPFAMILY, oid);
  }

  public static String formatType(long oid, @Nullable Integer modifier) {
    return PgType.of((int) oid)
        .map(type -> Types.format(type, modifier == null ? -1 : modifier))
        .or(
            () ->
                current()
                    .names()
                    .find(Category.TYPE, oid)
                    .map(
                        type ->
                            type.number("typelem") == 0
                                ? current().names().shown(Category.TYPE, oid)
                                : formatType(type.number("typelem"), modifier) + "[]"))
        .orElse(oid == 0 ? "-" : "???");
  }

  public static @Nullable String oidvectortypes(Long @Nullable [] types) {
    return types == null
        ? null
        : Stream.of(types).map(NameFunctions::regtypeout).collect(Collectors.joining(", "));
  }

  public static String pgGetUserbyid(long oid) {
    return current()
        .names()
        .find(Category.ROLE, oid)
        .map(role -> role.text("rolname"))
        .orElse("unknown (OID=" + oid + ")");
  }

  private static @Nullable Long find(Category category, @Nullable String name) throws SQLException {
    return name == null ? null : current().names().parse(category, name).map(Row::oid).orElse(null);
  }

  private static @Nullable Boolean isVisible(Category category, long oid) {
    return current()
        .names()
        .find(category, oid)
        .map(row -> current().names().isVisible(category, row))
        .orElse(null);
  }
}
