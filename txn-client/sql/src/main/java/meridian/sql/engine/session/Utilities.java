package meridian.sql.engine.session;

import static meridian.sql.engine.types.TextType.TEXT;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.model.ErrorReason;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.define.SessionCatalog;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.table.DeferredChecks;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import org.jspecify.annotations.Nullable;

/// Runs the statements that are neither queries nor changes, and that a routine may run too.
final class Utilities {
  private Utilities() {}

  /// Runs the parts of such a statement, without row locks and with all reads validated.
  interface Host {
    Environment environment();

    /// Whether all parts belong to a transaction that is already open.
    boolean isInTransaction();

    /// Whether a routine runs the statement.
    default boolean isNested() {
      return false;
    }

    Portal portal();

    <T> T run(Function<Running, T> work);

    default Database database() {
      return environment().kv;
    }

    default void refuseInTransaction(String command) {
      if (isInTransaction()) {
        throw SqlState.ACTIVE_SQL_TRANSACTION.error(
            "%s cannot run inside a transaction block: send it alone", command);
      }
    }

    default void warnOutsideTransaction(String command) {
      if (!isInTransaction()) {
        environment()
            .notice(
                "WARNING",
                SqlState.NO_ACTIVE_SQL_TRANSACTION.error(
                    "%s can only be used in transaction blocks", command));
      }
    }
  }

  /// Returns the columns of a statement's result, unless it returns no rows.
  static Optional<List<Field>> fields(Statement statement) {
    return switch (statement) {
      case Control.CheckTables _ -> texts("place", "finding");
      case Control.ShowGrants _ -> texts("name", "privilege");
      default -> Optional.empty();
    };
  }

  static StatementResult run(Statement statement, Host host) {
    Environment environment = host.environment();
    return switch (statement) {
      case SchemaStatement _, Statement.Expiry _, Control.OnPlacement _, Control.Reindex _ ->
          new Definitions(environment, host).run(statement);
      case Control.SetConstraints modes -> {
        host.warnOutsideTransaction("SET CONSTRAINTS");
        yield host.run(running -> setConstraints(modes, running));
      }
      case Control.Analyze(var names) -> {
        host.run(running -> tables(names, running)).forEach(table -> analyze(table, environment));
        environment.catalogs.discardPlans();
        yield StatementResult.of("ANALYZE");
      }
      case Control.CheckTables(var names) ->
          table(
              "CHECK TABLE",
              fields(statement),
              new TableChecks(environment, host.portal()).run(names));
      case Control.OnDatabase onDatabase -> new DatabaseCommands(host).run(onDatabase);
      case Control.SetDefault change ->
          host.run(running -> new DefaultSettings(environment).change(change, running));
      case Control.Grant grant -> Grants.outsideTransaction(host).change(grant);
      case Control.VacuousGrant(boolean isRevoke) -> {
        environment.warn(
            "no privileges were changed: a database, a schema or a function has none of its own");
        yield StatementResult.of(isRevoke ? "REVOKE" : "GRANT");
      }
      case Control.ShowGrants(String grantee) ->
          table("SHOW", fields(statement), Grants.outsideTransaction(host).show(grantee));
      default -> throw SqlError.unsupported("this statement", "see docs/sql/differences.md");
    };
  }

  static Optional<List<Field>> texts(String... names) {
    return Optional.of(Stream.of(names).map(name -> new Field(name, TEXT)).toList());
  }

  static StatementResult table(
      String command, Optional<List<Field>> fields, List<List<String>> rows) {
    return new StatementResult(
        command,
        fields,
        Batches.of(rows.stream().<@Nullable Object[]>map(List::toArray).iterator()),
        0);
  }

  /// Like PostgreSQL, it skips a table that the user may not change.
  private static void analyze(TableDefinition table, Environment environment) {
    try {
      environment.statistics.analyze(table.keys());
    } catch (MeridianException failed) {
      if (failed.errorReason() != ErrorReason.PERMISSION_DENIED) {
        throw failed;
      }
      environment.warn("permission denied to analyze \"" + table.name() + "\", skipping it");
    }
  }

  private static StatementResult setConstraints(Control.SetConstraints written, Running running) {
    var keys = new HashSet<DeferredChecks.NamedKey>();
    for (List<String> qualified : written.names()) {
      running.state.catalog.require(Extent.WHOLE);
      String name = qualified.getLast();
      Map<DeferredChecks.NamedKey, ConstraintDefinition> found =
          constraints(qualified, ((SessionCatalog) running.catalog()).bound().names());
      keys.addAll(found.keySet());
      if (found.isEmpty()) {
        throw SqlState.UNDEFINED_OBJECT.error("constraint \"%s\" does not exist", name);
      }
      if (written.defers()
          && !found.values().stream().allMatch(one -> one.timing().isDeferrable())) {
        throw SqlState.WRONG_OBJECT_TYPE.error("constraint \"%s\" is not deferrable", name);
      }
    }
    running.state.deferred.setMode(keys, written.defers());
    running.state.deferred.check(false, running);
    return StatementResult.of("SET CONSTRAINTS");
  }

  private static List<TableDefinition> tables(List<List<String>> names, Running running) {
    running.storage().useCatalog(running.state.catalog.database());
    if (names.isEmpty()) {
      running.state.catalog.require(Extent.WHOLE);
      return running.state.catalog.all(TableDefinition.class);
    }
    var tables = new ArrayList<TableDefinition>();
    for (List<String> name : names) {
      if (running.catalog().table(name).orElse(null) instanceof KeyValueTable table) {
        table.leaves().forEach(leaf -> tables.add(leaf.description().definition()));
      } else if (running.catalog().view(name).isEmpty()) {
        throw SqlState.UNDEFINED_TABLE.error(
            "relation \"%s\" does not exist", String.join(".", name));
      }
    }
    return tables;
  }

  /// Returns the constraints of a name in the first schema that has any, and their copies in
  /// partitions.
  private static Map<DeferredChecks.NamedKey, ConstraintDefinition> constraints(
      List<String> name, Names names) {
    var tree = new PartitionTree(names.stored());
    var found = new HashMap<DeferredChecks.NamedKey, ConstraintDefinition>();
    List<String> schemas =
        name.size() > 1
            ? List.of(Temporary.resolved(name.get(name.size() - 2)))
            : Stream.concat(Stream.of(Temporary.SCHEMA), names.currentSchemas().stream()).toList();
    for (String schema : schemas) {
      for (TableDefinition table : names.stored().all(TableDefinition.class)) {
        for (ConstraintDefinition one : table.constraints()) {
          if (Names.of(one).equals(name.getLast()) && names.of(table).schema().equals(schema)) {
            found.put(new DeferredChecks.NamedKey(table, one.name()), one);
            for (TableDefinition partition : tree.family(table).stream().skip(1).toList()) {
              PartitionTree.copyOf(table, one, partition)
                  .ifPresent(
                      copy -> found.put(new DeferredChecks.NamedKey(partition, copy.name()), copy));
            }
          }
        }
      }
      if (!found.isEmpty()) {
        break;
      }
    }
    return found;
  }
}
