package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.model.Access;

/// A parsed GRANT or REVOKE statement.
///
/// @param access the access level that a GRANT gives, or the highest that remains after a REVOKE
/// @param grantee a user or a role
public record Grant(boolean isRevoke, Access access, Target target, String grantee) {
  private static final String USAGE =
      "GRANT SELECT | ALL ON table, ... | ALL TABLES | SCHEMA main TO name, or REVOKE ... FROM name";
  private static final Pattern ON_SCHEMA =
      Pattern.compile(
          "(?i)\\s*+(\\w++(?:[\\s,]++(?:ALL|PRIVILEGES|USAGE|CREATE))++)\\s++ON\\s++SCHEMA\\s++(?!main\\s)\\S++\\s++(?:TO|FROM)\\s++([^\\s;]++)[\\s;]*+");
  private static final List<String> WRITES = List.of("INSERT", "UPDATE", "DELETE");

  /// The objects that a GRANT or REVOKE applies to.
  public sealed interface Target {
    /// The named tables and sequences.
    record Named(List<List<String>> names) implements Target {}

    /// All tables that currently exist.
    record AllTables(Optional<String> schema) implements Target {}

    /// The whole schema, including its definitions and tables that are created later.
    record Schema() implements Target {}
  }

  public static Grant parse(String sql) throws SQLException {
    var words = new StatementTokenReader(sql, USAGE);
    boolean isRevoke = words.take("REVOKE");
    if (!isRevoke) {
      words.expect("GRANT");
    }
    Access access = access(words, isRevoke);
    words.expect("ON");
    Target target = target(words);
    words.expect(isRevoke ? "FROM" : "TO");
    String grantee = words.name();
    words.expectEnd();
    return new Grant(isRevoke, access, target, grantee);
  }

  /// Whether the grantee is PostgreSQL's name for all users. A role may have that name too.
  public boolean isForPublic() {
    return grantee.equalsIgnoreCase("public");
  }

  /// Whether a statement only concerns privileges of a schema that are not needed, or never held.
  ///
  /// @throws SQLException if ignoring it would mislead a named user's administrator
  public static boolean isVacuous(String sql) throws SQLException {
    Matcher parts = ON_SCHEMA.matcher(sql);
    if (!parts.matches()) {
      return false;
    }
    if (!parts.group(2).equalsIgnoreCase("public")
        && !parts.group(1).matches("(?i)GRANT\\s+USAGE")) {
      throw new SQLException(
          "a schema has no privileges of its own: name ALL TABLES IN SCHEMA, or SCHEMA main for all schemas and their definitions",
          "0A000");
    }
    return true;
  }

  /// Parses `SHOW GRANTS FOR name`, and returns the name.
  public static String shownFor(String sql) throws SQLException {
    var words = new StatementTokenReader(sql, "SHOW GRANTS FOR name");
    words.expect("SHOW");
    words.expect("GRANTS");
    words.expect("FOR");
    String name = words.name();
    words.expectEnd();
    return name;
  }

  private static Access access(StatementTokenReader words, boolean isRevoke) throws SQLException {
    if (words.take("ALL")) {
      words.take("PRIVILEGES");
      return isRevoke ? Access.NONE : Access.WRITE;
    }
    var named = new TreeSet<String>();
    do {
      named.add(words.oneOf("SELECT", "INSERT", "UPDATE", "DELETE"));
    } while (words.take(","));
    boolean reads = named.remove("SELECT");
    if (!named.isEmpty() && !named.containsAll(WRITES)) {
      throw new SQLException(
          "the store has a single privilege for INSERT, UPDATE and DELETE: name all three, or ALL",
          "0A000");
    }
    if (isRevoke) {
      return reads ? Access.NONE : Access.READ;
    }
    return named.isEmpty() ? Access.READ : Access.WRITE;
  }

  private static Target target(StatementTokenReader words) throws SQLException {
    if (words.take("SCHEMA")) {
      words.expect("MAIN");
      return new Target.Schema();
    }
    if (words.take("ALL")) {
      words.expect("TABLES");
      if (words.take("IN")) {
        words.expect("SCHEMA");
        return new Target.AllTables(Optional.of(words.name()));
      }
      return new Target.AllTables(Optional.empty());
    }
    if (!words.take("TABLE")) {
      words.take("SEQUENCE");
    }
    return new Target.Named(words.tables());
  }
}
