package meridian.sql.syntax;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import meridian.model.Access;
import meridian.sql.syntax.Control.Grant;

/// Parses GRANT and REVOKE, from after their first word.
record GrantParser(Tokens in, boolean isRevoke) {
  static final String USAGE =
      "GRANT SELECT | ALL ON table, ... | ALL TABLES | SCHEMA main | DATABASE name TO name, or REVOKE ... FROM name";

  private static final Set<String> OF_SCHEMAS = Token.words("ALL PRIVILEGES USAGE CREATE ,");
  private static final List<String> WRITES = List.of("INSERT", "UPDATE", "DELETE");

  Control statement() {
    if (isOnFunctions()) {
      return onFunctions();
    }
    int words = 0;
    while (in.peek(words).isAny(OF_SCHEMAS)) {
      words++;
    }
    if (words > 0
        && in.peek(words).is("ON")
        && in.peek(words + 1).is("SCHEMA")
        && !in.peek(words + 2).is("MAIN")) {
      return vacuous(words);
    }
    Access access = access();
    in.expect("ON");
    Grant.Target target = target();
    return new Grant(isRevoke, access, target, grantee());
  }

  /// Refuses a statement on a schema if ignoring it would mislead a named user's administrator.
  private Control vacuous(int words) {
    boolean grantsUsage = !isRevoke && in.is("USAGE", "ON");
    in.seek(in.index() + words + 2);
    in.list(in::label);
    if (!grantee().equalsIgnoreCase("public") && !grantsUsage) {
      throw new SqlError(
          "0A000",
          "a schema has no privileges of its own: name ALL TABLES IN SCHEMA, or SCHEMA main for all schemas and their definitions");
    }
    while (grantsUsage && in.take(",")) {
      in.label();
    }
    return new Control.VacuousGrant();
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
    return new Control.VacuousGrant();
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
    return named.isEmpty() ? Access.READ : Access.WRITE;
  }

  private Grant.Target target() {
    if (in.take("SCHEMA")) {
      in.expect("MAIN");
      return new Grant.Target.Schema();
    }
    if (!in.peek(1).is(isRevoke ? "FROM" : "TO") && in.peek(1).isName() && in.take("DATABASE")) {
      return new Grant.Target.WholeDatabase(in.name());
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
    in.takeAny("TABLE", "SEQUENCE");
    return new Grant.Target.Named(in.list(in::relation));
  }
}
