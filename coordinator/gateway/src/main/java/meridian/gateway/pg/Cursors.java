package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.gateway.pg.command.Command;
import org.h2.value.Value;

/// DECLARE, FETCH, MOVE and CLOSE. A cursor's query runs when it is declared.
record Cursors(StatementRegistry names, TransactionBlock transaction, Planner planner) {
  Result declare(Command.Declare declare, List<Value> values, boolean isLast) throws SQLException {
    if (isLast && !declare.isHeld()) {
      transaction.requireExplicit("DECLARE CURSOR");
    }
    var command = new Command.Sql(declare.query());
    var query = new PgPreparedStatement(command, List.of(), declare.query().text());
    var portal = new Portal(query, new ParameterBinding.Fixed(values), List.of());
    names.add(declare.name(), portal, declare.isHeld());
    try (Result rows = transaction.run(planner.job(declare.query(), portal.binding()), isLast)) {
      names.retain(declare.name(), rows);
      portal.started(rows, rows.columns());
    }
    return Result.of("DECLARE CURSOR");
  }

  Result fetch(Command.Fetch fetch) throws SQLException {
    Portal portal = names.portal(fetch.name());
    if (portal.result().isEmpty()) {
      start(fetch.name(), portal);
    }
    Result source = portal.result().orElseThrow();
    if (fetch.count() == 0 && source.hasAdvanced()) {
      throw new SQLException("cursor can only scan forward: it cannot fetch a row again", "55000");
    }
    var rows = new ArrayList<List<Value>>();
    while (rows.size() < fetch.count()) {
      Optional<List<Value>> row = source.next();
      if (row.isEmpty()) {
        break;
      }
      rows.add(row.get());
    }
    return fetch.returnsRows()
        ? new Result("FETCH", true, portal.columns(), rows)
        : Result.of("MOVE " + rows.size());
  }

  /// Runs a portal that a Bind message has created.
  private void start(String name, Portal portal) throws SQLException {
    if (!(portal.statement().command() instanceof Command.Sql(var query))) {
      throw new SQLException("portal \"" + name + "\" is not a query", "55000");
    }
    Result rows = transaction.run(planner.job(query, portal.binding()), false);
    names.retain(name, rows);
    portal.started(
        rows,
        portal
            .statement()
            .description()
            .map(PgPreparedStatement.Description::columns)
            .filter(known -> known.size() == rows.columns().size())
            .orElse(rows.columns()));
  }

  /// Closes the named cursor, or all cursors if `name` is empty.
  Result close(Optional<String> name) throws SQLException {
    if (name.isEmpty()) {
      names.closePortals();
      return Result.of("CLOSE CURSOR ALL");
    }
    names.portal(name.get()); // throws if the cursor does not exist
    names.closePortal(name.get());
    return Result.of("CLOSE CURSOR");
  }
}
