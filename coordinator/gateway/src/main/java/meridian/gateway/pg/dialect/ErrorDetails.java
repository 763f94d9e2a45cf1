package meridian.gateway.pg.dialect;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Writes the detail of a constraint violation as PostgreSQL does, because frameworks parse it.
final class ErrorDetails {
  private static final Pattern REFERENCED_VALUES =
      Pattern.compile("(?s) REFERENCES (?>.*?\\) (?=\\())(\\(.*\\))\"");

  private ErrorDetails() {}

  /// @param columns their names, in parentheses
  /// @param literals H2's literals of their values, in parentheses
  static String duplicate(String columns, String literals) {
    String names =
        columns.matches("\\([\\w, ]+\\)")
            ? Stream.of(columns.substring(1, columns.length() - 1).split(", "))
                .map(Identifiers::quotedIfNeeded)
                .collect(Collectors.joining(", ", "(", ")"))
            : columns;
    return "Key " + names + "=" + values(literals) + " already exists.";
  }

  /// Returns empty if the constraint is of another kind.
  static Optional<String> foreignKey(
      TableDefinition child,
      String constraint,
      String message,
      boolean lacksParent,
      Catalog catalog) {
    Matcher literals = REFERENCED_VALUES.matcher(message);
    if (!(child.constraint(constraint).orElseThrow() instanceof ConstraintDefinition.ForeignKey key)
        || !literals.find()) {
      return Optional.empty();
    }
    TableDefinition parent = catalog.table(key.parent()).orElseThrow();
    List<String> columns =
        lacksParent ? child.columnNames(key.places()) : parent.columnNames(key.parentPlaces());
    return Optional.of(
        "Key (%s)=%s is %s table \"%s\"."
            .formatted(
                String.join(", ", columns),
                values(literals.group(1)),
                lacksParent ? "not present in" : "still referenced from",
                catalog.qualified((lacksParent ? parent : child).name()).name()));
  }

  /// Reduces literals such as `DATE '2024-01-01'` and `CAST(-1 AS BIGINT)` to their text.
  private static String values(String literals) {
    List<Token> tokens;
    try {
      // H2 doubles these characters in a message.
      tokens = Lexer.tokens(literals.replace("\"\"", "\"").replace("\\\\", "\\"), Profile.JDBC);
    } catch (SqlError abbreviated) {
      return literals;
    }
    var text = new StringBuilder("(");
    int depth = 0;
    int castDepth = Integer.MAX_VALUE;
    for (Token token : tokens) {
      depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
      castDepth = token.is("AS") ? depth : depth < castDepth ? Integer.MAX_VALUE : castDepth;
      text.append(depth < castDepth ? text(token) : "");
    }
    return text + ")";
  }

  private static String text(Token token) {
    return switch (token.key()) {
      case "" -> (token.category() == Token.Category.BYTES ? "\\x" : "") + token.value();
      case "TRUE" -> "t";
      case "FALSE" -> "f";
      case "NULL" -> "null";
      case "-" -> "-";
      case "," -> ", ";
      case "[" -> "{";
      case "]" -> "}";
      default -> "";
    };
  }
}
