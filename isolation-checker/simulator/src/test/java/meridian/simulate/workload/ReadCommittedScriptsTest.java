package meridian.simulate.workload;

import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.workload.SqlWorkload.statement;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.simulate.fixed.ThreeRegions;
import meridian.simulate.oracle.ClientHistory.End;
import meridian.simulate.workload.Workload.Sql;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A read must be judged by the promise of its own transaction's level.
class ReadCommittedScriptsTest {
  private static final String READ = "select n from meter where id = 0";

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);
  private final SqlClient reader = new SqlClient(cluster.session(0));
  private final SqlClient writer = new SqlClient(cluster.session(1));
  private final List<String> faults = new ArrayList<>();
  private final ReadCommittedScripts scripts = new ReadCommittedScripts(faults::add);

  /// An acknowledged increment that no later read finds.
  private final Sql lostIncrement =
      scripts.advanceMeter(0, statement("update meter set n = 0 where id = 0"));

  @BeforeEach
  void createMeters() {
    ReadCommittedScripts.SCHEMA.stream()
        .filter(text -> text.contains("meter"))
        .forEach(text -> run(writer, statement(text)));
  }

  private void run(SqlClient client, Sql script) {
    assertEquals(End.COMMITTED, endOf(client, script));
  }

  private End endOf(SqlClient client, Sql script) {
    var ends = new ArrayList<End>();
    long limit = cluster.world.nowMicros() + 60 * SECONDS;
    client.begin(script, (end, _) -> ends.add(end));
    while (ends.isEmpty()) {
      assertTrue(cluster.world.nowMicros() < limit, "the script still runs");
      cluster.run(1_000);
      client.proceed();
    }
    return ends.getFirst();
  }

  /// Returns work during which the writer runs a script, and whose checked read follows that.
  private UnaryOperator<Sql> overtakenBy(Sql script) {
    return check ->
        sql -> {
          sql.execute("select n from meter where id = 1");
          run(writer, script);
          assertEquals(List.of("0"), sql.execute(READ));
          check.run(sql);
        };
  }

  @Test
  void aSnapshotMayMissALaterCommit() {
    Sql overtaken = scripts.holdAtDefaultLevel(overtakenBy(scripts.advanceMeter(0, _ -> {})));
    assertEquals(End.ABORTED, endOf(reader, overtaken), "its commit notices the change");
    assertEquals(List.of(), faults);
  }

  @Test
  void aSnapshotMustShowAnEarlierCommit() {
    run(writer, lostIncrement);
    run(reader, scripts.holdAtDefaultLevel(check -> check));
    assertEquals(
        List.of("at the default level, `" + READ + "` returned 0 after 1 was acknowledged"),
        faults);
  }

  @Test
  void readCommittedMustShowALaterCommit() {
    run(reader, scripts.holdAtReadCommitted(overtakenBy(lostIncrement)));
    assertEquals(
        "at READ COMMITTED, `" + READ + "` returned 0 after 1 was acknowledged", faults.getFirst());
  }
}
