package meridian.sql;

import java.sql.SQLException;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.Result;
import meridian.sql.h2.Cost;
import meridian.sql.h2.Engine;
import meridian.sql.h2.Plan;

/// Runs statements outside of any transaction of their user. Each is one of its own, which the
/// client runs again after a conflict. So its errors are reported only over reads that hold.
final class SingleStatement {
  private final Database kv;
  private final Engine engine;
  private final KnownDefinitions known;
  private final StatementRunner runner;
  private final SchemaChanges schemaChanges;
  private ReadsSetting reads = ReadsSetting.STRICT;

  SingleStatement(Database kv, Engine engine, KnownDefinitions known, StatementRunner runner) {
    this.kv = kv;
    this.engine = engine;
    this.known = known;
    this.runner = runner;
    this.schemaChanges = new SchemaChanges(kv, engine, known, runner);
  }

  ReadsSetting reads() {
    return reads;
  }

  void setReads(ReadsSetting to) {
    reads = to;
  }

  <T> T run(Plan plan, SqlSession.Work<T> work, Cost cost) throws SQLException {
    return switch (plan.kind()) {
      case QUERY -> query(plan, work, cost);
      case DEFINITION -> schemaChanges.define(plan, work, cost);
      default ->
          SchemaChanges.isTruncate(plan)
              ? schemaChanges.truncate(plan, work, cost)
              : transact(plan, work, cost);
    };
  }

  private <T> T query(Plan plan, SqlSession.Work<T> work, Cost cost) throws SQLException {
    if (plan.asOf().isPresent()) {
      return readAt(ReadOptions.at(AsOf.parse(plan.asOf().get(), kv.now())), plan, work, cost);
    }
    if (!reads.isStrict()) {
      return readAt(reads.how(), plan, work, cost);
    }
    return plan.isOneRequest()
        ? confirmed(
            kv.<T, SQLException>execute(
                ReadOptions.STRICT, tx -> runner.run(tx, Optional.empty(), plan, work, cost)),
            cost)
        : transact(plan, work, cost);
  }

  private <T> T transact(Plan plan, SqlSession.Work<T> work, Cost cost) throws SQLException {
    return confirmed(
        kv.<T, SQLException>execute(tx -> runner.run(tx, Optional.of(tx), plan, work, cost)), cost);
  }

  private <T> T confirmed(Result<T> result, Cost cost) {
    known.confirm(result.txn());
    cost.ended(result);
    return result.value();
  }

  /// Reads the state of another time, with the definitions of that time.
  private <T> T readAt(ReadOptions how, Plan plan, SqlSession.Work<T> work, Cost cost)
      throws SQLException {
    long version = engine.catalog().version();
    try {
      return kv.<T, SQLException>read(
          how,
          tx -> {
            known.refresh(tx);
            return runner.run(tx, Optional.empty(), plan, work, cost);
          });
    } finally {
      if (engine.catalog().version() != version) {
        known.refresh(Optional.empty()); // what there was then is of no use to the next statement
      }
    }
  }
}
