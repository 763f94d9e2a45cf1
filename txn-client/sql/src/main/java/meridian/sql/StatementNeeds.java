package meridian.sql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.SearchPath;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementText;
import meridian.sql.syntax.Token;

/// Finds the definitions that a statement may use. It takes every identifier for a relation's name,
/// so that it cannot overlook one, and asks for the whole catalog when in doubt.
final class StatementNeeds {
  private static final Set<String> SEQUENCE_CALLS = Set.of("nextval", "currval");

  /// The schema changes that affect only the relations which they name, and the connected ones.
  private static final List<List<String>> LOCAL_CHANGES =
      List.of(
          List.of("CREATE", "TABLE"),
          List.of("CREATE", "INDEX"),
          List.of("CREATE", "UNIQUE"),
          List.of("CREATE", "VIEW"),
          List.of("CREATE", "OR", "REPLACE", "VIEW"),
          List.of("ALTER", "TABLE"),
          List.of("DROP", "TABLE"),
          List.of("DROP", "INDEX"),
          List.of("DROP", "VIEW"));

  private StatementNeeds() {}

  static Extent of(StatementText text, SearchPath path) throws SQLException {
    List<Token> tokens = text.tokens();
    return switch (text.parsed().statement()) {
      case Control control -> Extent.COMMON; // each loads what it needs when it runs
      case Statement.Read read -> text.verb().equals("SHOW") ? Extent.WHOLE : named(tokens, path);
      case Statement.Change change -> named(tokens, path);
      case Statement.Explain explain -> named(tokens, path);
      case Statement.Expiry _, SchemaStatement _ -> Extent.WHOLE;
      case Statement.Utility utility -> {
        if (!text.verb().equals("SET") && !isLocalChange(text)) {
          yield Extent.WHOLE;
        }
        Extent named = named(tokens, path);
        // The name may be one that PostgreSQL would give to an index of any table.
        yield path.catalog().extent().covers(named) && lacksTarget(text, utility, path)
            ? Extent.WHOLE
            : named;
      }
    };
  }

  static boolean isLocalChange(StatementText text) throws SQLException {
    List<Token> tokens = text.tokens();
    return LOCAL_CHANGES.stream().anyMatch(words -> startsWith(tokens, words));
  }

  private static boolean startsWith(List<Token> tokens, List<String> words) {
    return tokens.stream().limit(words.size()).map(Token::key).toList().equals(words);
  }

  private static boolean lacksTarget(
      StatementText text, Statement.Utility utility, SearchPath path) {
    var targets = new ArrayList<List<String>>();
    if (text.verb().equals("ALTER")) {
      targets.add(utility.subject());
    }
    for (SchemaAction action : utility.actions()) {
      if (action instanceof SchemaAction.DropRelations drop
          && drop.kind() == SchemaAction.ObjectKind.INDEX) {
        targets.addAll(drop.names());
      }
    }
    for (Statement.Part part : utility.parts()) {
      if (part instanceof Statement.ObjectName name && name.role() == Statement.Role.INDEX) {
        targets.add(name.parts());
      }
    }
    return targets.stream()
        .anyMatch(name -> name.isEmpty() || !path.catalog().hasRelation(path.relation(name)));
  }

  /// Returns the extent that resolves one name, given as its dotted parts.
  static Extent ofName(List<String> name, SearchPath path) {
    return Extent.ofNames(stored(name, path.schemas()));
  }

  private static Extent named(List<Token> tokens, SearchPath path) {
    var schemas = new LinkedHashSet<>(path.schemas());
    schemas.add(QualifiedName.DEFAULT_SCHEMA);
    var names = new LinkedHashSet<List<String>>();
    for (int i = 0; i < tokens.size(); i++) {
      if (!tokens.get(i).isName()) {
        continue;
      }
      String name = tokens.get(i).value();
      names.add(List.of(name));
      if (i >= 2 && tokens.get(i - 1).is(".")) {
        String qualifier = tokens.get(i - 2).value();
        names.add(List.of(qualifier, name));
        // An index lies in its table's schema, which its own name need not repeat.
        path.catalog().schema(qualifier).ifPresent(schemas::add);
      }
      // A user's function may use any table.
      if (name.equalsIgnoreCase("information_schema")
          || name.equalsIgnoreCase(RoutineCatalog.CALL)
          || (tokens.get(i + 1).is("(") && new RoutineCatalog(path.catalog()).hasShortName(name))) {
        return Extent.WHOLE;
      }
      if (SEQUENCE_CALLS.contains(name.toLowerCase(Locale.ROOT))) {
        Optional<List<String>> sequence = literalName(tokens.subList(i + 1, tokens.size()));
        if (sequence.isEmpty()) {
          return Extent.WHOLE;
        }
        names.add(sequence.get());
      }
    }
    List<String> searched = List.copyOf(schemas);
    return Extent.ofNames(names.stream().flatMap(name -> stored(name, searched).stream()).toList());
  }

  /// Reads the arguments `('name')` or `('name'::regclass)`.
  private static Optional<List<String>> literalName(List<Token> rest) {
    if (rest.size() < 3
        || !rest.getFirst().is("(")
        || rest.get(1).category() != Token.Category.STRING
        || !(rest.get(2).is(")")
            || startsWith(rest.subList(2, rest.size()), List.of("::", "REGCLASS", ")")))) {
      return Optional.empty();
    }
    try {
      return Optional.of(Identifiers.parts(rest.get(1).value(), Profile.JDBC));
    } catch (SqlError malformed) {
      return Optional.empty();
    }
  }

  private static List<String> stored(List<String> name, List<String> searched) {
    return (name.size() > 1 ? List.of(name.get(name.size() - 2)) : searched)
        .stream().map(schema -> new QualifiedName(schema, name.getLast()).stored()).toList();
  }
}
