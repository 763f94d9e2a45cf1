package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.gateway.pg.command.Command;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.wire.PgType;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.Token;

/// Converts the arguments of EXECUTE to the types of their parameters.
final class ExecuteArguments {
  /// The types whose casts differ from reading the argument's text: they round `2.6` to an integer,
  /// and spell out `true`.
  private static final Set<PgType> CAST =
      Set.of(
          PgType.INT2,
          PgType.INT4,
          PgType.INT8,
          PgType.FLOAT4,
          PgType.FLOAT8,
          PgType.NUMERIC,
          PgType.TEXT,
          PgType.VARCHAR);

  private ExecuteArguments() {}

  /// Returns a select list with one item for each parameter.
  ///
  /// @param types the OIDs of the parameters
  static List<Node> converted(Command.Execute execute, List<Integer> types) throws SQLException {
    if (SqlTree.any(execute.arguments(), (level, i) -> level.get(i).is("select"))) {
      throw SqlStates.unsupported(
          "a subquery in a parameter of EXECUTE", "move it into the statement");
    }
    List<List<Node>> arguments = SqlTree.split(execute.arguments(), ",");
    if (arguments.size() != types.size()) {
      throw new SQLException(
          "wrong number of parameters for prepared statement \"" + execute.name() + '"', "42601");
    }
    var items = new ArrayList<List<Node>>();
    for (List<Node> argument : arguments) {
      boolean isString =
          argument.size() == 1 && argument.getFirst().kind() == Token.Category.STRING;
      Optional<PgType> type = PgType.of(types.get(items.size())).filter(CAST::contains);
      items.add(
          isString || type.isEmpty()
              ? SqlTree.sql("($1)", argument)
              : SqlTree.sql("cast($1 as " + type.get().sqlName() + ")", argument));
    }
    return SqlTree.join(items);
  }
}
