package meridian.sql.engine.session;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import meridian.client.ReadOptions;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.table.Cost;
import meridian.sql.syntax.Statement;
import org.jspecify.annotations.Nullable;

/// Adds to a plan what only the session knows: how the statement reads the store or, with ANALYZE,
/// what it has cost up to and including its commit.
record Explain(Environment environment, Transactions transactions, Portal portal) {

  StatementResult run(Prepared statement, Statement.Explain how, Supplier<StatementResult> work) {
    environment.roundTrips.beginStatement();
    Instant start = environment.now();
    StatementResult plan = work.get();
    var lines = new ArrayList<@Nullable Object[]>();
    plan.rows().forEach(lines::add);
    if (how.analyzes() && how.options().contains("summary")) {
      double millis = ChronoUnit.MICROS.between(start, environment.now()) / 1e3;
      lines.add(new Object[] {String.format(Locale.ROOT, "Execution Time: %.3f ms", millis)});
    }
    for (String line : how.analyzes() ? costs() : List.of(wayOfReading(statement))) {
      lines.add(new Object[] {"-- " + line});
    }
    return new StatementResult(plan.command(), plan.fields(), Batches.of(lines.iterator()), 0);
  }

  private List<String> costs() {
    Cost cost = portal.cost();
    return List.of(
        "%s run(s), %s request(s) for %s keys, %s attempt(s), shards %s"
            .formatted(cost.runs(), cost.rounds(), cost.keys(), cost.attempts(), cost.shards()),
        environment.roundTrips.describe(transactions.planning().state.catalog));
  }

  private String wayOfReading(Prepared statement) {
    if (transactions.block().isPresent() || statement.asOf().isPresent()) {
      return "reads of a snapshot";
    }
    PreparedQuery plan = transactions.bind(statement::plan);
    ReadLevel level = ReadLevel.parse(environment.settings.get(Setting.READS));
    if (plan.isPlainQuery() && !level.how().equals(ReadOptions.STRICT)) {
      return "reads according to SET READS: " + level.text();
    }
    return plan.isPlainQuery() && plan.isOneRequest() && !environment.settings.isReadCommitted()
        ? "one strict read, without a commit"
        : "reads of the nearest replicas, which a commit validates";
  }
}
