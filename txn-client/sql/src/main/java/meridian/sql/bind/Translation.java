package meridian.sql.bind;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.lower.H2Text;
import meridian.sql.lower.Operator;
import meridian.sql.lower.Write;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.types.Type;

/// A statement lowered for H2, with the parts that Meridian executes itself.
///
/// @param columns the result's columns, by PostgreSQL's names; empty if only H2 knows them
/// @param asOf the argument of AS OF SYSTEM TIME; empty to read current data
/// @param readsAfterWriting whether H2 may read a table after the statement has written
/// @param callsVolatileFunction whether a user's function must see the rows changed so far
/// @param assumed the types of the parameter values on which the text depends, by number
/// @param expected the types that the parameters' contexts call for, by number
public record Translation(
    H2Text text,
    Optional<List<Type.Member>> columns,
    List<Operator> operators,
    Optional<String> asOf,
    Optional<Write> write,
    boolean changesRows,
    boolean locksRows,
    boolean readsAfterWriting,
    boolean callsVolatileFunction,
    Map<Integer, Type> assumed,
    Map<Integer, Type> expected,
    Optional<BoundDefinition> definition) {
  /// A statement that has no expressions.
  public static Translation plain(String sql) {
    return new Translation(
        H2Text.plain(sql),
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        false,
        false,
        false,
        false,
        Map.of(),
        Map.of(),
        Optional.empty());
  }

  /// If the statement has a RETURNING clause, the statement without it.
  public Optional<H2Text> returning() {
    return write.filter(Write::returnsRows).map(Write::bare);
  }

  public List<SchemaAction> actions() {
    return definition.map(bound -> bound.statement().actions()).orElse(List.of());
  }
}
