package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Field;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;
import meridian.sql.types.Type;

/// Binds the values that INSERT and SET give to the columns of a table.
final class Assignments {
  private static final Sql DEFAULT = Sql.of("DEFAULT");

  private final Binder binder;
  private final List<String> tableName;
  private final Scope target;

  /// See [meridian.sql.lower.Write#isDirect].
  boolean isDirect;

  Assignments(Binder binder, List<String> tableName, FromBinder.Item table) {
    this.binder = binder;
    this.tableName = tableName;
    this.target = Scope.outermost().add(table);
  }

  private List<Field> columns(List<Expr.Name> names) {
    return names.stream().map(target::require).toList();
  }

  private static List<String> quoted(List<Field> columns) {
    return Field.names(columns).stream().map(Token::quoted).toList();
  }

  /// Returns the column list and the rows.
  ///
  /// @param key the KEY clause of H2's MERGE, which stands between them
  Sql insert(Statement.Insert insert, String key, Scope scope) {
    if (insert.source().isEmpty()) {
      return Sql.of("DEFAULT VALUES");
    }
    List<Field> listed = insert.columns().isEmpty() ? target.columns : columns(insert.columns());
    // PostgreSQL fills the columns after the last value with their defaults.
    IntFunction<List<Field>> first =
        count -> {
          if (count > listed.size()
              || (count < listed.size()
                  && count > 0
                  && !(insert.columns().isEmpty() && binder.isGateway()))) {
            throw QueryBinder.columnCount();
          }
          return listed.subList(0, count);
        };
    List<Field> columns;
    Sql rows;
    if (insert.source().get() instanceof Query.Values values) {
      columns = first.apply(RoutineCalls.expanded(values.rows().getFirst()).size());
      rows =
          Sql.of(
              "VALUES #",
              values.rows().stream()
                  .map(row -> Sql.of("(#)", values(RoutineCalls.expanded(row), columns, scope)))
                  .toList());
      binder.readsAfterWriting |= rows.has(Sql.Trait.SUBQUERY);
    } else {
      BoundQuery query = binder.queries.bind(insert.source().get(), scope);
      columns = first.apply(query.fields().size());
      rows =
          query
              .map(
                  (i, field) ->
                      field.with(binder.coercion.assigned(field.value(), columns.get(i).type())))
              .sql();
      // DIRECT inserts each row before it computes the next. A trigger notices that only if the
      // rows come from a change within WITH.
      if (key.isEmpty()
          && (binder.callsVolatileFunction
              || (binder.readsAfterWriting && binder.environment.names().hasTriggers(tableName)))) {
        isDirect = true;
        rows = Sql.of("DIRECT #", rows);
        binder.readsAfterWriting = true;
      }
    }
    return Sql.of("(#) ## #", quoted(columns), key, insert.overriding(), rows);
  }

  List<Sql> set(List<Statement.Assignment> assignments, Scope scope) {
    var items = new ArrayList<Sql>();
    for (Statement.Assignment assignment : assignments) {
      List<Field> columns = columns(assignment.columns());
      if (columns.size() > 1 && !(assignment.value() instanceof Expr.Row)) {
        items.add(
            Sql.of("(#) = #", quoted(columns), binder.expressions.bind(assignment.value(), scope)));
        continue;
      }
      List<Typed> values =
          values(
              assignment.value() instanceof Expr.Row row
                  ? row.fields()
                  : List.of(assignment.value()),
              columns,
              scope);
      for (int i = 0; i < columns.size(); i++) {
        Typed value =
            values.get(i).sql().equals(DEFAULT) ? updatedDefault(columns.get(i)) : values.get(i);
        Type type = columns.get(i).type();
        items.add(
            Sql.of(
                "# = #",
                Token.quoted(columns.get(i).name()),
                type.kind().hasDate() ? binder.coercion.implicit(value, type) : value));
      }
    }
    return items;
  }

  /// In an UPDATE, H2's DEFAULT would leave an identity column unchanged.
  private Typed updatedDefault(Field column) {
    Optional<StoredNames.Identity> identity =
        binder.environment.names().identity(tableName, column.name());
    if (identity.isEmpty()) {
      return new Typed(column.type(), DEFAULT);
    }
    if (identity.get().isAlways()) {
      throw SqlError.unsupported(
          "updating the GENERATED ALWAYS identity column " + column.name(),
          "declare it GENERATED BY DEFAULT, or delete the row and insert it again");
    }
    return SessionCalls.sequenceValue(
        Typed.of(Type.INT8, "NEXT VALUE FOR #", Token.quoted(identity.get().sequence())));
  }

  private List<Typed> values(List<Expr> row, List<Field> columns, Scope scope) {
    if (row.size() != columns.size()) {
      throw QueryBinder.columnCount().at(row.isEmpty() ? -1 : row.getFirst().at());
    }
    var values = new ArrayList<Typed>(row.size());
    for (Expr value : row) {
      Type type = columns.get(values.size()).type();
      values.add(
          switch (value) {
            case Expr.Default any -> new Typed(type, DEFAULT);
            case Expr.Parameter parameter -> binder.parameters.assigned(parameter.number(), type);
            default -> binder.coercion.assigned(binder.expressions.bind(value, scope), type);
          });
    }
    return values;
  }
}
