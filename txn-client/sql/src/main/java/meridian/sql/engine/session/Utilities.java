package meridian.sql.engine.session;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.Definer;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.define.SchemaRunner;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;

/// Runs the statements that are neither queries nor changes, and that a routine may run too.
record Utilities(Environment environment) {
  /// Runs the parts of such a statement, without row locks and with all reads validated.
  interface Host extends Definer {
    <T> T run(Function<Running, T> work);

    @Override
    default <T> T step(Function<Step, T> work) {
      return run(running -> running.step(work));
    }
  }

  StatementResult run(Statement statement, Host host) {
    return switch (statement) {
      case SchemaStatement _, Statement.Expiry _ -> SchemaRunner.run(statement, host);
      case Control.SetConstraints modes -> host.run(running -> setConstraints(modes, running));
      case Control.Analyze(var names) -> {
        host.run(running -> tables(names, running))
            .forEach(table -> environment.statistics.analyze(table.keys()));
        environment.catalogs.discardPlans();
        yield StatementResult.of("ANALYZE");
      }
      default -> throw SqlError.unsupported("this statement", "leave it out");
    };
  }

  private static StatementResult setConstraints(Control.SetConstraints written, Running running) {
    List<String> names = written.names().stream().map(List::getLast).toList();
    for (String name : names) {
      List<ConstraintDefinition> found =
          running.state.catalog.all(TableDefinition.class).stream()
              .flatMap(table -> table.constraints().stream())
              .filter(one -> TableDescription.shownName(one.name()).equals(name))
              .toList();
      if (found.isEmpty()) {
        throw SqlState.UNDEFINED_OBJECT.error("constraint \"%s\" does not exist", name);
      }
      if (written.defers() && !found.stream().allMatch(one -> one.timing().isDeferrable())) {
        throw SqlState.WRONG_OBJECT_TYPE.error("constraint \"%s\" is not deferrable", name);
      }
    }
    running.state.deferred.setMode(names, written.defers());
    running.state.deferred.check(false, running);
    return StatementResult.of("SET CONSTRAINTS");
  }

  private static List<TableDefinition> tables(List<List<String>> names, Running running) {
    running.storage().useCatalog(running.state.catalog.database());
    if (names.isEmpty()) {
      return running.state.catalog.all(TableDefinition.class);
    }
    var tables = new ArrayList<TableDefinition>();
    for (List<String> name : names) {
      if (running.catalog().table(name).orElse(null) instanceof KeyValueTable table) {
        tables.add(table.description().definition());
      } else if (running.catalog().view(name).isEmpty()) {
        throw SqlState.UNDEFINED_TABLE.error(
            "relation \"%s\" does not exist", String.join(".", name));
      }
    }
    return tables;
  }
}
