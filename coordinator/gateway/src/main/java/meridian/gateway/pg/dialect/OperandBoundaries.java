package meridian.gateway.pg.dialect;

import static meridian.gateway.pg.dialect.SqlTree.at;
import static meridian.gateway.pg.dialect.SqlTree.find;
import static meridian.gateway.pg.dialect.SqlTree.has;

import java.util.List;
import java.util.Set;
import meridian.sql.syntax.Token;

/// Recognizes identifiers and type names among nodes.
public final class OperandBoundaries {
  private static final Set<String> KEYWORDS =
      Token.words(
          """
      all and as between by case default distinct else escape except from having ilike in intersect
      is join like limit not offset on or over returning select set then union using values when where
      """);

  private OperandBoundaries() {}

  /// Whether a node is a name, excluding the keywords that precede operands.
  public static boolean isIdentifier(Node node) {
    return node.isName() && !node.isAny(KEYWORDS);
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
