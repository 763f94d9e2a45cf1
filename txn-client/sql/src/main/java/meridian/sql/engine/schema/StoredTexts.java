package meridian.sql.engine.schema;

import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import meridian.sql.catalog.StoredSql;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;

/// Inspects and edits the texts of [StoredSql] without binding them. Texts of earlier formats name
/// nothing, and stay as they are.
public final class StoredTexts {
  private StoredTexts() {}

  /// Returns the numbers of the objects that a text names.
  public static Set<Long> objects(String stored) {
    var numbers = new TreeSet<Long>();
    if (StoredSql.isCurrent(stored)) {
      var text = new TokenText(stored);
      for (int i = 0; i < text.size(); i++) {
        number(text, i).ifPresent(numbers::add);
      }
    }
    return numbers;
  }

  /// Returns the number of the object that a token names.
  static OptionalLong number(TokenText text, int index) {
    Token token = text.get(index);
    if (text.isSequenceName(index) && token.value().startsWith("\"#")) {
      return StoredSql.number(Identifiers.parts(token.value()).getFirst());
    }
    return token.category() == Token.Category.QUOTED
        ? StoredSql.number(token.value())
        : OptionalLong.empty();
  }

  /// Makes a text follow an object that has a new number.
  public static String renumbered(String stored, long from, long to) {
    if (!StoredSql.isCurrent(stored) || !stored.contains(StoredSql.qualifier(from))) {
      return stored;
    }
    var text = new TokenText(stored);
    for (int i = 0; i < text.size(); i++) {
      if (number(text, i).equals(OptionalLong.of(from))) {
        text.replace(
            i, i, text.get(i).sql().replace(StoredSql.qualifier(from), StoredSql.qualifier(to)));
      }
    }
    return text.toString();
  }

  /// Whether an expression of a table reads a column. Earlier formats quote each column's name.
  public static boolean reads(String stored, String column) {
    if (!StoredSql.isCurrent(stored)) {
      return stored.contains(Token.quoted(column));
    }
    var text = new TokenText(stored);
    return columns(stored, text).anyMatch(index -> text.get(index).value().equals(column));
  }

  /// Makes an expression of a table follow a column that has a new name.
  public static String withColumnRenamed(String stored, String from, String to) {
    if (!StoredSql.isCurrent(stored)) {
      return stored.replace(Token.quoted(from), Token.quoted(to));
    }
    return mapColumns(stored, name -> Token.quoted(name.equals(from) ? to : name));
  }

  /// Replaces each column in an expression of a table by the SQL that a function gives for its
  /// name.
  public static String mapColumns(String stored, UnaryOperator<String> sqlOfName) {
    if (!StoredSql.isCurrent(stored)) {
      return stored;
    }
    var text = new TokenText(stored);
    columns(stored, text)
        .forEach(index -> text.replace(index, index, sqlOfName.apply(text.get(index).value())));
    return text.toString();
  }

  /// Returns the tokens that name columns. They are quoted, unlike the name of a whole row.
  static IntStream columns(String stored, TokenText text) {
    return StatementParser.locatedExpression(stored).columns().stream()
        .mapToInt(offset -> text.endOfName(text.at(offset)))
        .filter(index -> text.get(index).category() == Token.Category.QUOTED);
  }
}
