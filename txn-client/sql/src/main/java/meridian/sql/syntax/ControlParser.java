package meridian.sql.syntax;

import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Parses the statements that H2 does not execute.
record ControlParser(Tokens in) {
  private static final Set<String> LOCK_SETTINGS =
      Token.words("lock_timeout meridian.read_committed meridian.large_changes");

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
      case "BEGIN" -> Optional.of(begin());
      case "START" -> in.after("TRANSACTION", this::begin);
      case "COMMIT", "END" -> {
        in.takeAny("WORK", "TRANSACTION");
        yield Optional.of(new Control.Commit());
      }
      case "ROLLBACK", "ABORT" -> {
        in.takeAny("WORK", "TRANSACTION");
        yield Optional.of(
            in.take("TO") ? new Control.RollbackTo(savepoint()) : new Control.Rollback());
      }
      case "SAVEPOINT" -> Optional.of(new Control.Savepoint(savepointName()));
      case "RELEASE" -> Optional.of(new Control.Release(savepoint()));
      case "GRANT", "REVOKE" ->
          whole(GrantParser.USAGE, new GrantParser(in, verb.equals("REVOKE"))::statement);
      case "SET" ->
          in.take("READS")
              ? Optional.of(reads())
              : in.take("CONSTRAINTS")
                  ? whole("SET CONSTRAINTS ALL | name, ... DEFERRED | IMMEDIATE", this::constraints)
                  : lockSetting();
      case "SHOW" ->
          in.take("GRANTS")
              ? whole("SHOW GRANTS FOR name", this::showGrants)
              : in.after("READS", Control.ShowReads::new);
      case "CHECK" ->
          in.take("TABLE")
              ? whole("CHECK TABLE name, ...", () -> new Control.CheckTables(in.list(in::relation)))
              : Optional.empty();
      case "ANALYZE", "ANALYSE" -> whole("ANALYZE [name, ...]", this::analyze);
      case "VACUUM" ->
          hasAnalyze() ? whole("ANALYZE [name, ...]", this::analyze) : Optional.empty();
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

  private Statement begin() {
    in.takeAny("WORK", "TRANSACTION");
    boolean isReadOnly = false;
    boolean isStronger = false;
    while (!in.isAtEnd()) {
      switch (in.takeAny(
          "ISOLATION LEVEL SERIALIZABLE",
          "ISOLATION LEVEL REPEATABLE READ",
          "ISOLATION LEVEL READ COMMITTED",
          "ISOLATION LEVEL READ UNCOMMITTED",
          "READ ONLY",
          "READ WRITE")) {
        case "ISOLATION LEVEL SERIALIZABLE", "ISOLATION LEVEL REPEATABLE READ" -> isStronger = true;
        case "READ ONLY" -> isReadOnly = true;
        case "" ->
            throw new SqlError(
                "0A000",
                "expected ISOLATION LEVEL, READ ONLY or READ WRITE as a transaction mode, found: "
                    + in.rest());
        default -> {}
      }
      in.take(",");
    }
    return new Control.Begin(isReadOnly, isStronger);
  }

  private String savepoint() {
    if (in.peek(1).category() != Token.Category.END) {
      in.take("SAVEPOINT");
    }
    return savepointName();
  }

  private String savepointName() {
    return in.is(Token.Category.QUOTED) ? in.name() : in.name().toLowerCase(Locale.ROOT);
  }

  private Statement reads() {
    in.takeAny("TO", "=");
    return new Control.SetReads(in.rest());
  }

  private Statement constraints() {
    return new Control.SetConstraints(
        in.take("ALL") ? List.of() : in.list(in::qualifiedName),
        in.expectAny("DEFERRED", "IMMEDIATE").equals("DEFERRED"));
  }

  private Optional<Statement> lockSetting() {
    in.take("SESSION");
    if (!in.isName()) {
      return Optional.empty();
    }
    String name = String.join(".", in.qualifiedName()).toLowerCase(Locale.ROOT);
    boolean isOfPlacement = name.equals("meridian.home") || name.equals("default_tablespace");
    if (!(isOfPlacement || LOCK_SETTINGS.contains(name)) || in.takeAny("TO", "=").isEmpty()) {
      return Optional.empty();
    }
    if (isOfPlacement) {
      return Optional.of(
          new Control.SetPlacement(name, in.take("DEFAULT") ? "" : in.next().value()));
    }
    String value = in.is(Token.Category.STRING) ? in.next().value() : in.rest();
    return Optional.of(new Control.SetLocking(name, value.toLowerCase(Locale.ROOT)));
  }

  private Statement showGrants() {
    in.expect("FOR");
    return new Control.ShowGrants(in.label());
  }

  private boolean hasAnalyze() {
    for (int i = 0; in.peek(i).category() != Token.Category.END; i++) {
      if (in.peek(i).is("ANALYZE") || in.peek(i).is("ANALYSE")) {
        return true;
      }
    }
    return false;
  }

  /// Options and column lists have no effect.
  private Statement analyze() {
    Stream.of("FULL", "FREEZE", "VERBOSE", "ANALYZE", "ANALYSE", "VERBOSE", "TABLE")
        .forEach(in::take);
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
    String kind = in.takeAny("SEQUENCE", "TABLE");
    if (kind.equals("TABLE")
        && !in.peek(1).is(".")
        && !in.peek(1).is("SET")
        && !in.peek(1).is("DROP")
        && !in.peek(1).is("ALTER")) {
      in.take("ONLY");
    }
    if (kind.isEmpty() || !in.peek().isName()) {
      return Optional.empty();
    }
    List<String> name = in.relation();
    if (kind.equals("SEQUENCE")) {
      return restart(name, Optional.empty());
    }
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
    return in.takeAny("ALTER COLUMN", "ALTER").isEmpty() || !in.peek().isName()
        ? Optional.empty()
        : restart(name, Optional.of(in.label()));
  }

  private Optional<Statement> restart(List<String> name, Optional<String> column) {
    String number = in.takeAny("RESTART WITH", "RESTART").isEmpty() ? "" : in.rest();
    return number.matches("-? ?\\d+")
        ? Optional.of(new Control.Restart(name, column, new BigInteger(number.replace(" ", ""))))
        : Optional.empty();
  }
}
