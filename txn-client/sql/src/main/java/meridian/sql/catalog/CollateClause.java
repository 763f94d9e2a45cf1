package meridian.sql.catalog;

import java.util.Optional;

/// The COLLATE clause with which the stored type of a column, a domain or an attribute can end.
public final class CollateClause {
  private static final String KEYWORD = " COLLATE ";

  private CollateClause() {}

  public static String appended(String type, Optional<String> collation) {
    return collation.map(name -> type + KEYWORD + '"' + name + '"').orElse(type);
  }

  public static Optional<String> nameIn(String type) {
    int at = start(type);
    return at < 0
        ? Optional.empty()
        : Optional.of(type.substring(at + KEYWORD.length() + 1, type.length() - 1));
  }

  public static String removed(String type) {
    int at = start(type);
    return at < 0 ? type : type.substring(0, at);
  }

  /// The keyword can also be part of the quoted name of a type.
  private static int start(String type) {
    int at = type.lastIndexOf(KEYWORD);
    return at >= 0 && type.substring(at + KEYWORD.length()).matches("\"\\w+\"") ? at : -1;
  }
}
