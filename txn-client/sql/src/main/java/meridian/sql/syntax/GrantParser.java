package meridian.sql.syntax;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import meridian.model.Access;
import meridian.sql.syntax.Control.Grant;

/// Parses GRANT and REVOKE, from after their first word.
///
/// No statement may grant more than the same words do in PostgreSQL. The rights on whole databases
/// therefore have words of their own.
record GrantParser(Tokens in, boolean isRevoke) {
  static final String USAGE =
      "GRANT SELECT | ALL ON table, ... | ALL TABLES | ALL OBJECTS IN DATABASE name | ALL DATABASES TO name, or REVOKE ... FROM name";

  private static final Set<String> OF_CONTAINERS =
      Token.words("ALL PRIVILEGES USAGE CREATE CONNECT TEMP TEMPORARY ,");
  private static final List<String> WRITES = List.of("INSERT", "UPDATE", "DELETE");

  Control statement() {
    if (isOnFunctions()) {
      return onFunctions();
    }
    int words = 0;
    while (in.peek(words).isAny(OF_CONTAINERS)) {
      words++;
    }
    if (words > 0 && in.peek(words).is("ON") && isOnContainer(words + 1)) {
      boolean isOfDatabase = in.peek(words + 1).is("DATABASE") || in.peek(words + 2).is("MAIN");
      if (!(isRevoke && isOfDatabase && in.is("ALL"))) {
        return vacuous(words);
      }
    }
    Access access = access();
    in.expect("ON");
    if (!isRevoke && isOnContainer(0)) {
      throw noPrivilegesOfItsOwn();
    }
    Grant.Target target = target();
    return new Grant(isRevoke, access, target, grantee());
  }

  /// Whether the token at an offset begins the name of a schema or a database.
  private boolean isOnContainer(int offset) {
    return (in.peek(offset).is("SCHEMA") || in.peek(offset).is("DATABASE"))
        && in.peek(offset + 1).isName()
        && !in.peek(offset + 1).is(isRevoke ? "FROM" : "TO");
  }

  /// Refuses a statement on a schema or a database if ignoring it would mislead a named user's
  /// administrator. A right on any table lets its user connect, and use all schemas.
  private Control vacuous(int words) {
    boolean grantsEntry = !isRevoke && (in.is("USAGE", "ON") || in.is("CONNECT", "ON"));
    in.seek(in.index() + words + 2);
    in.list(in::label);
    if (!grantee().equalsIgnoreCase("public") && !grantsEntry) {
      throw noPrivilegesOfItsOwn();
    }
    while (grantsEntry && in.take(",")) {
      in.label();
    }
    return new Control.VacuousGrant(isRevoke);
  }

  private static SqlError noPrivilegesOfItsOwn() {
    return new SqlError(
        "0A000",
        "a schema or a database has no privileges of its own: name ALL TABLES IN SCHEMA name; for all present and future tables and their definitions, name ALL OBJECTS IN DATABASE name, or ALL DATABASES");
  }

  private boolean isOnFunctions() {
    int on = in.is("ALL", "PRIVILEGES") ? 2 : 1;
    return in.peek(on).is("ON")
        && (in.peek(on + 2).is("FUNCTIONS")
            || (in.peek(on + 1).is("FUNCTION")
                && in.peek(on + 3).isAny(Set.of("(", ".", "TO", "FROM"))));
  }

  /// Every user may call every function, with that user's own rights.
  private Control onFunctions() {
    while (!in.is(isRevoke ? "FROM" : "TO")) {
      in.skip();
    }
    if (!grantee().equalsIgnoreCase("public") && isRevoke) {
      throw SqlError.unsupported("REVOKE on a function", "revoke the rights on its tables");
    }
    while (!isRevoke && in.take(",")) {
      in.label();
    }
    return new Control.VacuousGrant(isRevoke);
  }

  private String grantee() {
    in.expect(isRevoke ? "FROM" : "TO");
    return in.label();
  }

  private Access access() {
    if (in.take("ALL")) {
      in.take("PRIVILEGES");
      return isRevoke ? Access.NONE : Access.WRITE;
    }
    var named = new TreeSet<>(in.list(() -> in.expectAny("SELECT", "INSERT", "UPDATE", "DELETE")));
    boolean reads = named.remove("SELECT");
    if (!named.isEmpty() && !named.containsAll(WRITES)) {
      throw new SqlError(
          "0A000",
          "the store has a single privilege for INSERT, UPDATE and DELETE: name all three, or ALL");
    }
    if (isRevoke) {
      return reads ? Access.NONE : Access.READ;
    }
    if (!reads) {
      throw new SqlError(
          "0A000", "the right to change rows includes reading them: name SELECT too");
    }
    return named.isEmpty() ? Access.READ : Access.WRITE;
  }

  private Grant.Target target() {
    if (isOnContainer(0)) { // Only a REVOKE gets here.
      if (in.take("DATABASE")) {
        return new Grant.Target.WholeDatabase(in.name());
      }
      in.expect("SCHEMA");
      in.expect("MAIN");
      return new Grant.Target.CurrentDatabase();
    }
    if (!in.takeAny("ALL OBJECTS IN DATABASE").isEmpty()) {
      return new Grant.Target.WholeDatabase(in.name());
    }
    if (!in.takeAny("ALL DATABASES").isEmpty()) {
      return new Grant.Target.AllDatabases();
    }
    if (in.take("ALL")) {
      in.expect("TABLES");
      return new Grant.Target.AllTables(
          in.after(
              "IN",
              () -> {
                in.expect("SCHEMA");
                return in.label();
              }));
    }
    boolean areSequences = in.takeAny("TABLE", "SEQUENCE").equals("SEQUENCE");
    return new Grant.Target.Named(in.list(in::relation), areSequences);
  }
}
