package meridian.gateway.pg;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import meridian.gateway.pg.wire.Column;
import meridian.gateway.pg.wire.PgType;
import meridian.sql.SqlSession;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;

/// A query that selects only `setval` or `pg_sleep`. The SQL engine may run a statement several
/// times, so it computes just the arguments, and the gateway makes the call once for each row.
///
/// @param arguments the query that computes the function's arguments
record SetvalOrSleepCall(Function function, String label, List<Node> arguments) {
  private static final Duration CANCEL_CHECK_INTERVAL = Duration.ofMillis(10);

  enum Function {
    SETVAL,
    SLEEP
  }

  static Optional<SetvalOrSleepCall> of(List<Node> statement) throws SQLException {
    int at = SqlTree.has(statement, 1, "pg_catalog", ".") ? 3 : 1;
    Node name = SqlTree.at(statement, at);
    boolean hasAlias = SqlTree.has(statement, at + 2, "as");
    List<Node> rest = SqlTree.tail(statement, at + (hasAlias ? 4 : 2));
    if (!SqlTree.has(statement, 0, "select")
        || !SqlTree.has(statement, at + 1, "(")
        || !(rest.isEmpty() || SqlTree.has(rest, 0, "from") || SqlTree.has(rest, 0, "where"))) {
      return Optional.empty();
    }
    String label = SqlTree.at(statement, hasAlias ? at + 3 : at).text();
    List<List<Node>> given = SqlTree.split(statement.get(at + 1).children(), ",");
    if (name.is("pg_sleep") && given.size() == 1) {
      List<Node> query = SqlTree.sql("select ($1)::float8 $2", given.getFirst(), rest);
      return Optional.of(new SetvalOrSleepCall(Function.SLEEP, label, query));
    }
    if (name.is("setval") && (given.size() == 2 || given.size() == 3)) {
      List<Node> isCalled = given.size() == 3 ? given.get(2) : SqlTree.sql("true");
      List<Node> query =
          SqlTree.sql(
              "select ($1)::text, ($2)::bigint, ($3)::boolean $4",
              given.get(0),
              given.get(1),
              isCalled,
              rest);
      return Optional.of(new SetvalOrSleepCall(Function.SETVAL, label, query));
    }
    return Optional.empty();
  }

  List<Column> columns() {
    return List.of(
        new Column(label, (function == Function.SETVAL ? PgType.INT8 : PgType.TEXT).oid()));
  }

  /// Returns a statement that calls the function once for each row of arguments that `query`
  /// returns.
  ExecutableStatement job(ExecutableStatement query, SqlSession sql, StatementCanceller canceller) {
    return new ExecutableStatement(
        () -> {
          var rows = new ArrayList<List<Value>>();
          try (Result given = query.work().run()) {
            for (List<Value> row : given.buffer()) {
              canceller.check();
              rows.add(List.of(call(row, sql, canceller)));
            }
          }
          return new Result("SELECT", true, columns(), rows);
        },
        function == Function.SETVAL
            ? ExecutableStatement.Effect.OTHER
            : ExecutableStatement.Effect.READS,
        query.bytes());
  }

  private Value call(List<Value> row, SqlSession sql, StatementCanceller canceller)
      throws SQLException {
    if (row.contains(ValueNull.INSTANCE)) {
      return ValueNull.INSTANCE;
    }
    return switch (function) {
      case SETVAL -> {
        sql.setSequence(
            SequenceNames.parse(row.get(0).getString()), row.get(1).getLong(), row.get(2).isTrue());
        yield row.get(1);
      }
      case SLEEP -> {
        long start = System.nanoTime();
        while ((System.nanoTime() - start) / 1e9 < row.getFirst().getDouble()) {
          canceller.check();
          LockSupport.parkNanos(CANCEL_CHECK_INTERVAL.toNanos());
        }
        yield ValueVarchar.EMPTY;
      }
    };
  }
}
