package meridian.bench.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import meridian.exit.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@Tag("slow")
final class BenchCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir private Path folder;

  private int run(String arguments) {
    return new CommandLine(new BenchCommand())
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments.split(" "));
  }

  @Test
  void clustersTakeTurnsAndAreCompared() throws Exception {
    String plan = "--embedded --workload put --clients 4 --keys 100 --warm-up 0.1 --seconds 0.5";
    String what = " --delays=off,on --rounds 2 --no-wide-area --format json --data " + folder;
    assertEquals(0, run(plan + what), err::toString);
    JsonNode report = new ObjectMapper().readTree(out.toString());
    assertTrue(err.toString().contains("round 2/2: measuring"), err::toString);
    assertEquals(2, report.get("notes").size(), "no collection, and a partial flush period");
    assertEquals(4, report.get("runs").size());
    assertEquals(
        "off on on off",
        String.join(" ", report.get("runs").findValuesAsString("delays")),
        "the second round goes the other way");
    for (JsonNode one : report.get("runs")) {
      assertTrue(one.has("frames") && one.has("allocated") && one.has("leaders"), one::toString);
      assertEquals(0, one.get("outcomeGc").asDouble());
      assertTrue(one.has("logRecords"), one::toString);
      assertEquals(one.get("delays").asString().equals("on"), one.has("ofBound"), one::toString);
    }
    assertEquals(1, report.get("ratios").size());
    JsonNode ratio = report.get("ratios").get(0);
    assertFalse(ratio.has("serverCpu"), "servers have no processor time of their own in here");
  }

  /// 12 MB outgrow the client's buffer.
  @Test
  void aLargeTransactionIsMeasuredAndChecked() {
    String plan = "bulk --megabytes 12 --baseline-megabytes 1 --keys 1000 --seconds 0.2";
    assertEquals(0, run(plan + " --format json --data " + folder), err::toString);
    JsonNode figures = new ObjectMapper().readTree(out.toString()).get(0);
    assertEquals(11_823, figures.get("rowsChecked").asDouble());
    for (String name :
        List.of(
            "loadMBPerSecond",
            "commitRatio",
            "putP99Ratio",
            "scanKeysPerSecond",
            "countKeysPerSecond")) {
      assertTrue(figures.get(name).asDouble() > 0, figures::toString);
    }
    assertTrue(err.toString().contains("writing 12 MB: 50%"), err::toString);
  }

  /// In both modes, each run ends by checking that the totals are preserved.
  @Test
  void programsAreComparedWithTransactions() throws Exception {
    Path chart = folder.resolve("chart.svg");
    String what = "--embedded --workload hot,tpcc --warehouses 1,2 --mode interactive,programs";
    String plan = " --clients 4 --keys 100 --warm-up 0 --seconds 0.3 --rounds 1 --no-wide-area";
    String where = " --format json --data " + folder + " --chart " + chart;
    assertEquals(0, run(what + plan + where), err::toString);
    JsonNode report = new ObjectMapper().readTree(out.toString());
    assertEquals(
        "interactive programs interactive programs interactive programs",
        String.join(" ", report.get("runs").findValuesAsString("mode")));
    assertEquals(3, report.get("ratios").size());
    String drawn = Files.readString(chart);
    assertEquals(4, drawn.split("<polyline", -1).length - 1, drawn);
    assertEquals(6, drawn.split("<circle", -1).length - 1, drawn);
  }

  /// These levels may read a slightly old snapshot, which must not predate the loading of the data.
  @Test
  void levelsThatReadThePastFindWhatWasLoaded() {
    String levels = "--isolation parallel-snapshot,snapshot,read-committed";
    String plan = " --embedded --clients 4 --keys 100 --warm-up 0 --seconds 0.1 --no-wide-area";
    assertEquals(0, run(levels + plan + " --data " + folder), err::toString);
  }

  @Test
  void whatCannotBeIsRefusedBeforeAnythingStarts() throws Exception {
    assertEquals(ExitCode.USAGE, run("--delays=perhaps"));
    assertEquals(ExitCode.USAGE, run("--shards 201"));
    assertEquals(ExitCode.USAGE, run("--workload unknown"));
    assertEquals(ExitCode.USAGE, run("--workload watch,put"));
    assertEquals(ExitCode.USAGE, run("--workload watch --embedded"));
    assertEquals(ExitCode.USAGE, run("--workload watch --rounds 0"));
    assertEquals(ExitCode.USAGE, run("--scale 2"));
    assertEquals(ExitCode.USAGE, run("--ledger --embedded"));
    assertEquals(ExitCode.USAGE, run("--leaderless --embedded"));
    assertEquals(ExitCode.USAGE, run("--leaderless --processes 1"));
    assertEquals(ExitCode.USAGE, run("changes --seconds 0"));
    assertEquals(ExitCode.USAGE, run("changes --data " + folder.resolve("missing")));
    assertEquals(
        ExitCode.USAGE, run("--electorate off,nearest --record " + folder.resolve("history")));
    assertEquals(ExitCode.USAGE, run("--peer ignite --workload scan"));
    assertEquals(ExitCode.USAGE, run("--peer ignite --workload watch"));
    assertEquals(ExitCode.USAGE, run("--peer ignite --peer ignite"));
    assertEquals(ExitCode.USAGE, run("--peer ignite --keys 10,20"));
    assertEquals(ExitCode.USAGE, run("--keys 10,1"));
    assertEquals(ExitCode.USAGE, run("--retention 1"));
    assertEquals(ExitCode.USAGE, run("--spread --embedded"));
    assertEquals(ExitCode.USAGE, run("ycsb --peer ignite"));
    assertEquals(ExitCode.USAGE, run("ycsb --seconds 0"));
    assertEquals(ExitCode.USAGE, run("--peer " + folder), "no release is in there");
    Path used = Files.writeString(folder.resolve("used"), "of another cluster");
    assertEquals(ExitCode.USAGE, run("--record " + used));
    assertEquals(ExitCode.USAGE, run("--workload put --mode programs"), "a put is no program");
    assertEquals(ExitCode.USAGE, run("--mode programs --isolation snapshot"));
    assertEquals(ExitCode.USAGE, run("--mode programs --value-bytes 1000"));
    assertEquals(ExitCode.USAGE, run("--workload tpcc --warehouses 0"));
    assertEquals(ExitCode.USAGE, run("--connect meridian://localhost:1 --delays"));
    run("--connect meridian://ada:secret@localhost:1");
    run("--connect ada:secret@localhost:1");
    assertTrue(err.toString().contains("set MERIDIAN_USER"), err::toString);
    assertFalse(err.toString().contains("secret"), err::toString);
  }

  @Test
  void aFixedRateIsNotCorrectedAndAShortfallIsNoted() throws Exception {
    String plan = "--embedded --workload get --rate 1000000 --clients 2 --keys 100 --warm-up 0";
    assertEquals(
        0,
        run(plan + " --seconds 0.3 --no-wide-area --format json --data " + folder),
        err::toString);
    JsonNode report = new ObjectMapper().readTree(out.toString());
    JsonNode run = report.get("runs").get(0);
    assertEquals(1_000_000, run.get("rate").asInt());
    assertEquals(run.get("rawP50"), run.get("p50"));
    assertTrue(run.get("p50").asDouble() > 100, run::toString);
    assertTrue(report.get("notes").toString().contains("did not sustain --rate"));
  }

  @Test
  void aFixedRateFollowsTheClosedLoopAndEveryMeasurementIsLogged() throws Exception {
    Path log = folder.resolve("results.jsonl");
    String plan =
        "--embedded --workload get,put --warm-up 0.2,0 --clients 2 --keys 100 --seconds 0.2";
    String rest =
        " --rounds 2 --consecutive --then-rate-percent 50 --steady-seconds 0.1 --no-wide-area --format json --results ";
    assertEquals(0, run(plan + rest + log + " --data " + folder), err::toString);

    JsonNode runs = new ObjectMapper().readTree(out.toString()).get("runs");
    assertEquals(
        "get put put get get get get get", String.join(" ", runs.findValuesAsString("workload")));
    double median =
        (runs.get(0).get("perSecond").asDouble() + runs.get(3).get("perSecond").asDouble()) / 2;
    assertEquals(4, runs.findValues("rate").size());
    assertEquals(
        List.of("after saturation", "after saturation", "steady", "steady"),
        runs.findValuesAsString("phase"));
    assertEquals(median / 2, runs.get(5).get("rate").asInt(), 1);
    assertEquals(runs, new ObjectMapper().readTree(Files.readAllLines(log).toString()));
  }
}
