package meridian.sql.h2;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Ddl;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.dialect.Dialect;
import org.h2.command.Parser;
import org.h2.constraint.ConstraintCheck;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.jdbc.JdbcException;
import org.h2.message.DbException;
import org.h2.table.Column;
import org.h2.table.TableFilter;

/// Installs the column and CHECK expressions that could not be compiled when their table was
/// loaded, because they read a table or view that was not loaded yet. Expressions that still do not
/// compile become [InvalidExpression]s.
final class DeferredExpressions {
  /// @param owner names the expression in errors
  private record Pending(String owner, String text, Consumer<Expression> install) {}

  private final Engine engine;
  private final List<Pending> pending = new ArrayList<>();

  DeferredExpressions(Engine engine) {
    this.engine = engine;
  }

  /// Creates a table with NULL in place of its columns' expressions.
  void createTable(TableDefinition table, Catalog catalog) throws SQLException {
    engine.execute(Ddl.createColumns(table, catalog, expression -> "NULL"));
    SessionLocal session = engine.session();
    for (ColumnDefinition definition : table.columns()) {
      Column column = engine.table(table.name()).orElseThrow().getColumn(definition.name());
      switch (definition.filling()) {
        case Filling.Default(String text) ->
            defer(column, text, parsed -> column.setDefaultExpression(session, parsed));
        case Filling.Generated(String text) -> defer(column, text, column::setGeneratedExpression);
        case Filling.Identity identity -> {}
        case Filling.Nothing nothing -> {}
      }
      definition
          .onUpdate()
          .ifPresent(
              text -> defer(column, text, parsed -> column.setOnUpdateExpression(session, parsed)));
    }
  }

  private void defer(Column column, String text, Consumer<Expression> set) {
    String owner =
        "the expression of column " + column.getTable().getName() + "." + column.getName();
    pending.add(
        new Pending(
            owner, text, set.andThen(parsed -> column.prepareExpressions(engine.session()))));
  }

  /// Adds a constraint with TRUE in place of its condition.
  void addCheck(TableDefinition definition, ConstraintDefinition.Check check) throws SQLException {
    engine.execute(Ddl.add(definition, new ConstraintDefinition.Check(check.name(), "TRUE")));
    KvTable table = engine.table(definition.name()).orElseThrow();
    var constraint = (ConstraintCheck) table.getSchema().getConstraint(check.name());
    pending.add(
        new Pending(
            "constraint " + check.name() + " of table " + definition.name(),
            check.expression(),
            parsed -> {
              var row = new TableFilter(engine.session(), table, null, false, null, 0, null);
              parsed.mapColumns(row, 0, Expression.MAP_INITIAL);
              constraint.setExpression(parsed.optimize(engine.session()));
              constraint.setTableFilter(row);
            }));
  }

  /// Compiles the expressions, once all tables and views exist.
  ///
  /// @return the error message of each invalid expression, by its text
  SortedMap<String, String> install() {
    var problems = new TreeMap<String, String>();
    for (Pending one : pending) {
      try {
        String sql = Dialect.ofStored(FunctionAliases.ofTable(one.text));
        one.install.accept(new Parser(engine.session()).parseExpression(sql));
      } catch (RuntimeException failed) {
        String reason =
            ((JdbcException) DbException.toSQLException(DbException.convert(failed)))
                .getOriginalMessage();
        String problem = "%s is invalid (%s)".formatted(one.owner, reason);
        problems.put(one.text, problem);
        one.install.accept(new InvalidExpression(one.text, problem));
      }
    }
    return problems;
  }
}
