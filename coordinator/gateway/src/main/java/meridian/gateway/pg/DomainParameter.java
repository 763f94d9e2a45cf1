package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.sql.SqlSession;
import meridian.sql.catalog.Definition;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import org.h2.value.DataType;
import org.h2.value.Value;

/// A parameter that PREPARE has declared with a domain.
///
/// @param index its position, from 0
/// @param cast a query that converts `$1` to the domain
/// @param base the domain's base type
record DomainParameter(int index, List<Node> base, List<Node> cast) {
  /// Returns empty unless the type is a domain.
  static Optional<DomainParameter> of(int index, List<Node> type, SqlSession sql)
      throws SQLException {
    List<String> name = type.stream().filter(node -> !node.is(".")).map(Node::text).toList();
    return sql.searchPath().userType(name).orElse(null) instanceof Definition.Domain domain
        ? Optional.of(
            new DomainParameter(
                index,
                WrittenStatement.parse(domain.source()).getFirst(),
                SqlTree.sql("select $1::$2", WrittenStatement.parse("$1").getFirst(), type)))
        : Optional.empty();
  }

  /// A cast truncates a string, whereas the assignment of a parameter must fail.
  static void refuseTruncation(Value given, Value converted) throws SQLException {
    if (DataType.isCharacterStringType(given.getValueType())
        && given.getString().stripTrailing().length() > converted.getString().length()) {
      throw new SQLException("a parameter is too long for its domain", "22001");
    }
  }
}
