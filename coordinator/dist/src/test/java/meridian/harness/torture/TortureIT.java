package meridian.harness.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.checker.History;
import meridian.checker.format.Recording;
import meridian.harness.cluster.Processes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `meridian torture` as a user runs it.
@Timeout(180)
class TortureIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private String torture(int code, String... more) throws Exception {
    return torture(code, 120, more);
  }

  private String torture(int code, int secondsMax, String... more) throws Exception {
    List<String> arguments = new java.util.ArrayList<>(List.of("torture", "--out", "out"));
    arguments.addAll(List.of(more));
    try (Processes processes = new Processes(folder)) {
      processes.start("torture", arguments.toArray(String[]::new));
      int ended = processes.exitCode("torture", secondsMax);
      String said = processes.said("torture");
      assertEquals(code, ended, said);
      return said;
    }
  }

  @Test
  void serverProcessesThatAreKilledAndPausedKeepTheirPromise() throws Exception {
    String said = torture(0, "--seconds", "12", "--nemesis", "clock,kill,pause,kill-all,partition");
    assertTrue(said.contains("strict-serializable: holds"), said);
    assertTrue(said.lines().anyMatch(line -> line.matches("[1-9]\\d* faults, .*")), said);
    assertHold(said, "watch", "lock", "ranges");
    Path out = folder.resolve("out");
    // The clock offset that the fault injector reports must also appear in the server's log.
    String clock = said(out, "workloads.json", "clock of (n\\d) wrong by \\+?(-?\\d+) ms");
    assertTrue(
        clock.matches("n\\d -?\\d+")
            && Files.readString(out.resolve("cluster/" + clock.substring(0, 2) + ".log"))
                .contains("the wall clock is offset by " + clock.substring(3) + " ms"),
        clock);
    for (String file : List.of("verdict.json", "report.html", "workloads.json")) {
      assertTrue(Files.size(out.resolve(file)) > 0, file);
    }
    int recorded = Recording.read(out.resolve("history.jsonl")).history().transactions();
    assertTrue(recorded > 300, "only " + recorded + " transactions");
    int lists = Recording.read(out.resolve("history.edn")).history().transactions();
    int registers = Recording.read(out.resolve("history-registers.edn")).history().transactions();
    assertEquals(
        exported(Recording.read(out.resolve("history.jsonl")).history()), lists + registers);
  }

  /// The run lasts until each kind of change has had its turn.
  @Test
  @Tag("extended")
  void aClusterWhoseShardsServersAndDisksChangeKeepsItsPromise() throws Exception {
    String said =
        torture(
            0,
            "--seconds=1",
            "--rate=10",
            "--clients=1",
            "--workload=list-append,bank,register",
            "--nemesis=pause,split,merge,join,replace-disk");
    for (String kind : ReconfigurationKind.labels()) {
      assertTrue(said.lines().anyMatch(line -> line.matches(kind + ": \\d+ completed")), said);
    }
    Path out = folder.resolve("out");
    String changes = Files.readString(out.resolve("workloads.json"));
    assertTrue(
        Pattern.compile("was split at \\S*[a-z]-[a-z]+\\d").matcher(changes).find(), changes);
    assertTrue(Files.exists(out.resolve("cluster/n5.log")));
    try (Stream<Path> files = Files.list(out.resolve("cluster"))) {
      assertEquals(3, files.filter(file -> file.toString().matches(".*data-\\d+")).count());
    }
  }

  @Test
  @Tag("extended")
  void aServerRepairsItsDamagedTables() throws Exception {
    String said = torture(0, "--seconds=25", "--rate=50", "--clients=2", "--nemesis=damage");
    assertTrue(said.contains("strict-serializable: holds"), said);
    Path out = folder.resolve("out");
    String server =
        said(out, "workloads.json", "tables of (running|killed) (n\\d)").split(" ", -1)[1];
    String log = Files.readString(out.resolve("cluster/" + server + ".log"));
    assertTrue(log.contains("are damaged"), log);
  }

  /// The groups of the first match in a file, with blanks between them.
  private static String said(Path folder, String file, String pattern) throws Exception {
    var found = Pattern.compile(pattern).matcher(Files.readString(folder.resolve(file)));
    assertTrue(found.find(), file + " has no " + pattern);
    return found.group(1) + " " + found.group(2);
  }

  @Test
  void nodesThatAreCutOffWithWrongClocksKeepTheirPromise() throws Exception {
    torture(
        0,
        "--in-process",
        "3",
        "--seconds",
        "6",
        "--nemesis",
        "partition,clock",
        "--workload",
        "list-append,bank");
  }

  @Test
  void tablesThatLieInSeveralShardsKeepTheirPromiseWhileNodesCrash() throws Exception {
    String said =
        torture(
            0,
            "--sql",
            "--gateways",
            "--in-process=3",
            "--seconds=5",
            "--clients=2",
            "--nemesis=kill,partition,clock",
            "--workload=list-append,register");
    assertHold(said, "statements", "via gateways");
    assertGatewayWasKilled();
  }

  @Test
  void theEtcdApiKeepsItsPromisesWhileNodesAndGatewaysCrash() throws Exception {
    String said =
        torture(
            0,
            "--gateways",
            "--in-process=3",
            "--seconds=15",
            "--clients=2",
            "--rate=60",
            "--nemesis=kill,partition,clock",
            "--workload=etcd");
    assertHold(said, "etcd");
    assertGatewayWasKilled();
  }

  /// Together, these runs have every nemesis. A run injects its kinds of faults in order, and exits
  /// with 2 if a kind of change never succeeds. Changes may end two minutes after the last fault.
  @Timeout(360)
  @ParameterizedTest
  @Tag("extended")
  @CsvSource({
    "'pause,split,merge,join,replace-disk', 1",
    "'kill,kill-all,partition,clock', 4",
    "damage, 1"
  })
  void theEtcdApiKeepsItsPromisesUnderEachNemesis(String nemeses, int kindsOfFaults)
      throws Exception {
    String said =
        torture(
            0,
            300,
            "--gateways",
            "--workload=etcd",
            "--seconds=45",
            "--clients=2",
            "--rate=20",
            "--nemesis=" + nemeses);
    assertHold(said, "etcd");
    var faults = Pattern.compile("(\\d+) faults?, ").matcher(said);
    assertTrue(faults.find() && Integer.parseInt(faults.group(1)) >= kindsOfFaults, said);
  }

  private static void assertHold(String said, String... workloads) {
    for (String name : workloads) {
      assertTrue(said.lines().anyMatch(line -> line.matches(name + " .* holds")), said);
    }
  }

  private void assertGatewayWasKilled() throws Exception {
    assertTrue(Files.readString(folder.resolve("out/workloads.json")).contains("kill -9 gateway"));
  }

  @Test
  void aClusterThatRunsIsBrokenByItsOwnCommandsAndLeftWhole() throws Exception {
    try (Processes processes = new Processes(folder)) {
      processes.start("dev", "dev", "--headless", "--ephemeral", "--no-delay");
      processes.awaitSaid("dev", "Ready");
      var addresses = Pattern.compile("--connect (\\S+)").matcher(processes.said("dev"));
      assertTrue(addresses.find());
      String said =
          torture(
              0,
              "--connect",
              addresses.group(1),
              "--seconds",
              "10",
              "--gateways",
              "--workload",
              "list-append,bank,register,request-id",
              "--nemesis",
              "kill,partition,pause,clock");
      assertTrue(said.lines().anyMatch(line -> line.matches("[1-9]\\d* faults, .*")), said);
      assertHold(said, "request-id", "via gateways");
    }
    assertGatewayWasKilled();
    assertTrue(Files.readString(folder.resolve("out/workloads.json")).contains("crash of n"));
  }

  @Test
  void whatMakesNoSenseIsRefusedAndWhatIsNotThereIsNamed() throws Exception {
    assertTrue(torture(64, "--workload", "etcd").contains("etcd needs --gateways"));
    assertTrue(torture(64, "--workload", "chess").contains("unknown value chess"));
    assertTrue(
        torture(64, "--in-process", "3", "--nemesis", "pause")
            .contains("expected kill, kill-all, partition, clock"));
    assertTrue(torture(64, "--in-process=3", "--nemesis=split").contains("use --processes"));
    assertTrue(torture(64, "--processes=2", "--nemesis=replace-disk").contains("only replica"));
    assertTrue(torture(64, "--processes=2", "--nemesis=damage").contains("intact replicas"));
    assertTrue(torture(64, "--processes", "3", "--connect", "a:1").contains("one of"));
    assertTrue(torture(69, "--connect", "127.0.0.1:1").contains("127.0.0.1:1"));
  }

  /// Counts the transactions with an operation that Elle understands: on one key that is never
  /// deleted.
  private static long exported(History history) {
    var deleted =
        IntStream.range(0, history.operations())
            .filter(
                op -> history.kind(op) == History.Kind.WRITE && history.value(op) == History.ABSENT)
            .mapToObj(history::key)
            .collect(Collectors.toSet());
    return IntStream.range(0, history.operations())
        .filter(op -> history.rangeOf(op).isEmpty() && !deleted.contains(history.key(op)))
        .map(history::transactionOf)
        .distinct()
        .count();
  }
}
