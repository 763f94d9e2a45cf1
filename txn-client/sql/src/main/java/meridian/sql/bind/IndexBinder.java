package meridian.sql.bind;

import java.util.List;
import java.util.stream.Stream;
import meridian.sql.lower.BoundKeys;
import meridian.sql.lower.H2Text;
import meridian.sql.lower.Source;
import meridian.sql.lower.Sql;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;

/// Binds the expressions of an index. They are lowered like those of a query, so that the planner
/// recognizes them there.
record IndexBinder(Binder binder, Environment.Table table) {
  BoundKeys bind(Statement.IndexKeys written) {
    Scope scope = Scope.outermost().repeated();
    table.columns().stream()
        .filter(Environment.Column::isVisible)
        .forEach(column -> scope.columns.add(new Source("").field(column.name(), column.type())));
    String name = Identifiers.parts(table.sql(), Profile.JDBC).getLast();
    scope.ranges.add(
        new Range(-1, name.substring(name.indexOf('.') + 1), scope.columns, List.of()));
    return new BoundKeys(
        written.keys().stream()
            .map(key -> term(key, binder.expressions.bind(key.value(), scope).sql()))
            .toList(),
        written
            .predicate()
            .map(condition -> term(condition, binder.expressions.filter(condition.value(), scope))),
        written.method(),
        written.keys().stream()
            .map(key -> written.method().isEmpty() ? "" : key.operatorClass())
            .toList());
  }

  private static BoundKeys.Term term(Statement.Term written, Sql bound) {
    if (H2Text.of(bound).sql().contains("MERIDIAN_ROUTINE(")) {
      throw SqlError.unsupported("a user's function in an index", "repeat its expression")
          .at(written.value().at());
    }
    if (bound.has(Sql.Trait.SUBQUERY)) {
      throw SqlError.unsupported("a subquery in an index", "use only the columns of the row")
          .at(written.value().at());
    }
    if (Stream.of(Sql.Trait.values())
        .anyMatch(trait -> trait != Sql.Trait.COLUMN && bound.has(trait))) {
      throw new SqlError(
              "42P17",
              "an index expression must be immutable: "
                  + written.source()
                  + " depends on more than its row")
          .at(written.value().at());
    }
    return new BoundKeys.Term(H2Text.of(bound).sql(), written.source());
  }
}
