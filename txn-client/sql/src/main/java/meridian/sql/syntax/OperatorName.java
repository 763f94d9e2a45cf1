package meridian.sql.syntax;

import java.util.List;

/// The name of an operator. `OPERATOR(schema.+)` is `schema.+` in an [Expr].
///
/// @param qualifier its schema, if one is written

public record OperatorName(List<String> qualifier, String sign) {
  public static OperatorName of(String written) {
    int dot = written.lastIndexOf('.');
    return new OperatorName(
        dot < 0 ? List.of() : List.of(written.substring(0, dot)), written.substring(dot + 1));
  }
}
