package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// ILIKE without wildcards. H2 would make it a comparison with a text that ignores letter case,
/// which spreads to other operands of OR, and which no view or subquery can contain.
final class Patterns {
  private Patterns() {}

  /// @param level whose operators have been translated
  static List<Node> withoutComparisons(List<Node> level) throws SQLException {
    var out = new ArrayList<>(level);
    for (int i = level.size() - 2; i > 0; i--) {
      Node pattern = level.get(i + 1);
      if (!level.get(i).is("ILIKE") || Node.at(level, i + 2).is("||")) {
        continue;
      }
      boolean hasEscape = Node.at(level, i + 2).is("ESCAPE");
      Node escape = hasEscape ? Node.at(level, i + 3) : Node.string("\\");
      if (pattern.kind() == Node.Kind.PARAMETER) {
        out.remove(i + 1);
        out.addAll(i + 1, Node.sql("CAST(# AS VARCHAR)", pattern));
      } else if (pattern.kind() == Node.Kind.STRING && escape.kind() == Node.Kind.STRING) {
        Optional<String> text = plainText(pattern.value(), escape.value());
        if (text.isPresent()) {
          out.subList(i, i + (hasEscape ? 4 : 2)).clear();
          String regex = "(?iu)\\A" + Pattern.quote(text.get()) + "\\z";
          out.addAll(i, Node.sql("REGEXP #", Node.string(regex)));
        }
      }
    }
    return out;
  }

  /// The one text that a pattern matches, unless it has a wildcard or is invalid.
  private static Optional<String> plainText(String pattern, String escape) {
    var text = new StringBuilder();
    for (int i = 0; i < pattern.length(); i++) {
      if (escape.equals(pattern.substring(i, i + 1))) {
        i++;
      } else if ("%_".indexOf(pattern.charAt(i)) >= 0) {
        return Optional.empty();
      }
      if (i == pattern.length() || escape.length() > 1) {
        return Optional.empty();
      }
      text.append(pattern.charAt(i));
    }
    return Optional.of(text.toString());
  }
}
