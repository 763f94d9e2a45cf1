package meridian.gateway.pg.catalog;

import static meridian.gateway.pg.catalog.CatalogContext.current;

import java.sql.SQLException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.gateway.pg.catalog.ObjectNames.Category;
import meridian.sql.UserRights;
import meridian.sql.catalog.Definition;
import meridian.sql.syntax.Token;
import org.jspecify.annotations.Nullable;

/// The functions that ask about privileges. Their arguments are an optional user, an object by name
/// or OID, and a list of privileges, of which any suffices.
public final class PrivilegeFunctions {
  private PrivilegeFunctions() {}

  private interface Test {
    boolean allows(String user, String object, String privilege) throws SQLException;
  }

  public static @Nullable Boolean hasTablePrivilege(String... arguments) throws SQLException {
    return ask(
        arguments,
        "SELECT|INSERT|UPDATE|DELETE|TRUNCATE|REFERENCES|TRIGGER",
        PrivilegeFunctions::onRelation);
  }

  public static @Nullable Boolean hasSequencePrivilege(String... arguments) throws SQLException {
    return ask(arguments, "SELECT|UPDATE|USAGE", PrivilegeFunctions::onRelation);
  }

  public static @Nullable Boolean hasAnyColumnPrivilege(String... arguments) throws SQLException {
    return ask(arguments, "SELECT|INSERT|UPDATE|REFERENCES", PrivilegeFunctions::onRelation);
  }

  /// A column has the privileges of its table.
  public static @Nullable Boolean hasColumnPrivilege(String... arguments) throws SQLException {
    return hasAnyColumnPrivilege(
        IntStream.range(0, arguments.length)
            .filter(i -> i != arguments.length - 2)
            .mapToObj(i -> arguments[i])
            .toArray(String[]::new));
  }

  public static @Nullable Boolean hasSchemaPrivilege(String... arguments) throws SQLException {
    return ask(
        arguments,
        "USAGE|CREATE",
        (user, schema, privilege) -> {
          current()
              .names()
              .oid(
                  Category.SCHEMA,
                  ObjectNames.isOid(schema)
                      ? schema
                      : Token.quoted(schema)); // fails if it is missing
          return onDatabase(user, privilege);
        });
  }

  public static @Nullable Boolean hasDatabasePrivilege(String... arguments) throws SQLException {
    return ask(
        arguments,
        "CONNECT|CREATE|TEMP|TEMPORARY",
        (user, _, privilege) -> !privilege.startsWith("TEMP") && onDatabase(user, privilege));
  }

  public static @Nullable Boolean hasTypePrivilege(String... arguments) throws SQLException {
    return ask(arguments, "USAGE", (user, _, privilege) -> onDatabase(user, privilege));
  }

  public static @Nullable Boolean hasFunctionPrivilege(String... arguments) throws SQLException {
    return ask(arguments, "EXECUTE", (user, _, privilege) -> onDatabase(user, privilege));
  }

  public static @Nullable Boolean pgHasRole(String... arguments) throws SQLException {
    return ask(
        arguments,
        "USAGE|MEMBER",
        (user, role, _) -> {
          String name = roleName(role);
          if (name.equals(user)) {
            return true;
          }
          current().names().oid(Category.ROLE, Token.quoted(name)); // fails if it is not listed
          return (name.equals(SessionRows.OWNER) || name.equals("pg_database_owner"))
              && current().rightsOf(user).mayDefine();
        });
  }

  /// The privileges that PostgreSQL gives a new object of a kind.
  public static String[] acldefault(String kind, long owner) {
    String name = NameFunctions.regroleout(owner);
    String items =
        switch (String.valueOf(kind)) {
          case "r" -> "%1$s=arwdDxt/%1$s";
          case "s" -> "%1$s=rwU/%1$s";
          case "n" -> "%1$s=UC/%1$s";
          case "d" -> "=Tc/%1$s %1$s=CTc/%1$s";
          case "f" -> "=X/%1$s %1$s=X/%1$s";
          case "l", "T" -> "=U/%1$s %1$s=U/%1$s";
          case "F", "S" -> "%1$s=U/%1$s";
          case "L" -> "%1$s=rw/%1$s";
          case "t" -> "%1$s=C/%1$s";
          default -> "";
        };
    return Stream.of(items.split(" "))
        .filter(item -> !item.isEmpty())
        .map(item -> item.formatted(name))
        .toArray(String[]::new);
  }

  private static boolean onDatabase(String user, String privilege) throws SQLException {
    return privilege.equals("CREATE")
        ? current().rightsOf(user).mayDefine()
        : user.equals(current().values().user()) || current().rightsOf(user).mayReadDefinitions();
  }

  private static boolean onRelation(String user, String relation, String privilege)
      throws SQLException {
    long oid = current().names().oid(Category.RELATION, relation);
    Optional<Definition> object = current().definition(oid);
    if (object.isEmpty()) {
      return privilege.equals("SELECT")
          && current().names().find(Category.RELATION, oid).isPresent();
    }
    UserRights rights = current().rightsOf(user);
    return switch (privilege) {
      case "SELECT" -> rights.mayRead(object.get());
      case "TRUNCATE", "REFERENCES", "TRIGGER" -> rights.mayDefine();
      default -> rights.mayWrite(object.get());
    };
  }

  private static @Nullable Boolean ask(String[] arguments, String valid, Test test)
      throws SQLException {
    int count = arguments.length;
    if (count < 2 || count > 3) {
      throw new SQLException("expected an optional user, an object and a privilege", "42883");
    }
    if (Stream.of(arguments).anyMatch(Objects::isNull)) {
      return null;
    }
    String user = count == 3 ? roleName(arguments[0]) : current().values().user();
    boolean isAllowed = false;
    for (String privilege :
        arguments[count - 1].strip().toUpperCase(Locale.ROOT).split(" *, *", -1)) {
      if (!privilege.matches(valid)) {
        throw new SQLException(
            "unrecognized privilege type \"%s\": use %s"
                .formatted(privilege, valid.replace("|", ", ")),
            "22023");
      }
      isAllowed |= test.allows(user, arguments[count - 2], privilege);
    }
    return isAllowed;
  }

  private static String roleName(String role) {
    return ObjectNames.isOid(role) ? NameFunctions.pgGetUserbyid(Long.parseLong(role)) : role;
  }
}
