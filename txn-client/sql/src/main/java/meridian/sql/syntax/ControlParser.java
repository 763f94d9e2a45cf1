package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Parses a [Control] statement, or a change of a table's expiry policy.
record ControlParser(Tokens in) {
  /// Returns empty, and reads nothing, unless such a statement comes next.
  Optional<Statement> statement() {
    int first = in.index();
    Optional<Statement> found = in.isAtEnd() ? Optional.empty() : afterVerb(in.next().key());
    if (found.isPresent() && in.isAtEnd()) {
      return found;
    }
    in.seek(first);
    return Optional.empty();
  }

  private Optional<Statement> afterVerb(String verb) {
    if (Set.of("CREATE", "ALTER", "DROP").contains(verb) && (in.is("USER") || in.is("ROLE"))) {
      if (verb.equals("ALTER") && in.peek(2).isAny(Token.words("SET RESET IN"))) {
        return whole(
            "ALTER ROLE name [IN DATABASE name] SET name = value | RESET name", this::roleSetting);
      }
      throw new SqlError(
          "0A000", "users and roles belong to the cluster: see `meridian admin user --help`");
    }
    if (Set.of("CREATE", "ALTER", "DROP").contains(verb) && in.take("DATABASE")) {
      return Optional.of(new DatabaseParser(in).statement(verb));
    }
    if (verb.equals("CREATE") && in.take("TABLESPACE")) {
      return whole(PlacementParser.CREATE_USAGE, new PlacementParser(in)::create);
    }
    if (verb.equals("DROP") && in.take("TABLESPACE")) {
      return whole("DROP TABLESPACE [IF EXISTS] name", new PlacementParser(in)::drop);
    }
    return switch (verb) {
      case "GRANT", "REVOKE" ->
          whole(GrantParser.USAGE, new GrantParser(in, verb.equals("REVOKE"))::statement);
      case "SET" ->
          in.take("CONSTRAINTS")
              ? whole("SET CONSTRAINTS ALL | name, ... DEFERRED | IMMEDIATE", this::constraints)
              : Optional.empty();
      case "SHOW" ->
          in.take("GRANTS") ? whole("SHOW GRANTS FOR name", this::showGrants) : Optional.empty();
      case "CHECK" ->
          in.take("TABLE")
              ? whole("CHECK TABLE name, ...", () -> new Control.CheckTables(in.list(in::relation)))
              : Optional.empty();
      case "ANALYZE", "ANALYSE" -> whole("ANALYZE [name, ...]", this::analyze);
      case "REINDEX" -> whole("REINDEX INDEX name, or REINDEX TABLE name", this::reindex);
      case "ALTER" -> alter();
      default -> Optional.empty();
    };
  }

  /// Reads a statement to its end. A syntax error shows the statement's form.
  private Optional<Statement> whole(String usage, Supplier<Statement> reader) {
    in.setUsage(usage);
    Statement statement = reader.get();
    if (!in.isAtEnd()) {
      throw in.expected("the end of the statement");
    }
    return Optional.of(statement);
  }

  private Statement roleSetting() {
    in.next();
    Optional<String> role =
        in.take("ALL")
            ? Optional.empty()
            : Optional.of(
                in.takeAny("CURRENT_USER", "CURRENT_ROLE", "SESSION_USER").isEmpty()
                    ? in.label()
                    : "");
    Optional<String> database =
        in.take("IN", "DATABASE") ? Optional.of(in.name()) : Optional.empty();
    if (!SettingClause.isNext(in)) {
      throw in.expected("SET or RESET");
    }
    return new Control.SetDefault("ALTER ROLE", database, role, SettingClause.parse(in));
  }

  private Statement constraints() {
    return new Control.SetConstraints(
        in.take("ALL") ? List.of() : in.list(in::qualifiedName),
        in.expectAny("DEFERRED", "IMMEDIATE").equals("DEFERRED"));
  }

  private Statement showGrants() {
    in.expect("FOR");
    return new Control.ShowGrants(in.label());
  }

  /// Options and column lists have no effect.
  private Statement analyze() {
    in.take("VERBOSE");
    in.skipGroup();
    return new Control.Analyze(
        in.isAtEnd()
            ? List.of()
            : in.list(
                () -> {
                  List<String> table = in.relation();
                  in.skipGroup();
                  return table;
                }));
  }

  private Statement reindex() {
    boolean isIndex = in.expectAny("INDEX", "TABLE").equals("INDEX");
    if (in.peek(1).isName()) {
      in.take("CONCURRENTLY");
    }
    return new Control.Reindex(isIndex, in.relation());
  }

  private Optional<Statement> alter() {
    if (in.take("CATALOG", "UPGRADE")) {
      throw new SqlError(
          "0A000", "ALTER CATALOG UPGRADE is no longer needed: remove the statement");
    }
    if (!in.take("TABLE")) {
      return Optional.empty();
    }
    if (!in.peek(1).is(".")
        && !in.peek(1).is("SET")
        && !in.peek(1).is("DROP")
        && !in.peek(1).is("ALTER")) {
      in.take("ONLY");
    }
    if (!in.peek().isName()) {
      return Optional.empty();
    }
    List<String> name = in.relation();
    Optional<Statement> move = new PlacementParser(in).move(name);
    if (move.isPresent()) {
      return move;
    }
    if (in.take("DROP", "EXPIRY", "POLICY")) {
      return Optional.of(new Statement.Expiry(name, Optional.empty()));
    }
    if (in.take("SET", "EXPIRY")) {
      return Optional.of(new Statement.Expiry(name, Optional.of(in.enclosed(in::label))));
    }
    return Optional.empty();
  }
}
