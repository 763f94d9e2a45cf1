package meridian.gateway.pg.dialect;

import static meridian.gateway.pg.dialect.SqlTree.at;
import static meridian.gateway.pg.dialect.SqlTree.find;
import static meridian.gateway.pg.dialect.SqlTree.has;

import java.util.List;
import java.util.Set;

/// Finds where operands and type names start and end in a list of tokens.
public final class OperandBoundaries {
  private static final Set<String> KEYWORDS =
      SqlTree.words(
          """
      all and as between by case default distinct else escape except from having ilike in intersect
      is join like limit not offset on or over returning select set then union using values when where
      """);
  static final Set<String> INTERVAL_FIELDS = SqlTree.words("year month day hour minute second to");

  private OperandBoundaries() {}

  /// Whether a node is a name, excluding the keywords that precede operands.
  public static boolean isIdentifier(Node node) {
    return node.isName() && !node.isAny(KEYWORDS);
  }

  /// The position after the type name that starts at a position.
  public static int endOfType(List<Node> level, int start) {
    int end = start + (has(level, start + 1, ".") ? 3 : 1);
    while (has(level, start, "interval") && at(level, end).isAny(INTERVAL_FIELDS)) {
      end++;
    }
    end += has(level, end, "varying") || has(level, end, "precision") ? 1 : 0;
    end += has(level, end, "(") ? 1 : 0;
    end += has(level, end + 1, "time", "zone") && !has(level, end, "at") ? 3 : 0;
    end += has(level, end, "[") ? 1 : 0;
    return Math.min(end, level.size());
  }

  /// PostgreSQL's internal name of a type, such as `int4`; for an array, that of its elements.
  public static String typeName(List<Node> type) {
    String name = at(type, has(type, 1, ".") ? 2 : 0).text();
    return switch (name) {
      case "smallint" -> "int2";
      case "int", "integer" -> "int4";
      case "bigint" -> "int8";
      case "real" -> "float4";
      case "double", "float" -> "float8";
      case "decimal" -> "numeric";
      case "boolean" -> "bool";
      case "char", "character" -> has(type, 1, "varying") ? "varchar" : "bpchar";
      case "time", "timestamp" -> find(type, 0, "with") < type.size() ? name + "tz" : name;
      default -> name;
    };
  }
}
