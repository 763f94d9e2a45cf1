package meridian.bench.suite;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.bench.BenchmarkException;
import meridian.bench.Progress;
import meridian.bench.cluster.LiveHeap;
import meridian.bench.cluster.MeridianStore;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.load.Loop;
import meridian.bench.load.Records;
import meridian.bench.load.Runner;
import meridian.bench.load.Workload;
import meridian.bench.peer.PostgresCluster;
import meridian.bench.report.AlternatingComparison;
import meridian.bench.report.AlternatingComparison.Side;
import meridian.bench.suite.JdbcPgbench.Script;
import meridian.client.Options;
import meridian.launch.ChildProcess;
import meridian.net.FreePorts;
import meridian.server.GatewaySupervisor;

/// Compares a gateway with the JDBC driver, PostgreSQL, the Java client and another release.
///
/// @param programs the directory of PostgreSQL's programs
/// @param scale pgbench's scale factor
/// @param reportScale the scale factor of the reports
public record GatewayBench(
    ServerProcesses servers,
    Path programs,
    Set<Part> parts,
    int scale,
    double reportScale,
    AlternatingComparison results,
    Progress progress) {
  private static final Records RECORDS = new Records(10_000, 100);
  private static final int GRPC_CLIENTS = 64;
  private static final int IDLE_CONNECTIONS = 100;
  private static final Pattern TPS = Pattern.compile("tps = ([0-9.]+)");

  /// The comparisons, in the order in which they run.
  public enum Part {
    GRPC,
    PGBENCH,
    REPORTS
  }

  /// A cluster of another release, and the libraries with its JDBC driver.
  public record Peer(ServerProcesses servers, ClassLoader libraries) {}

  private record Gateway(ChildProcess process, int port, int httpPort) {
    String address() {
      return "host=127.0.0.1 user=bench dbname=meridian port=" + port;
    }

    String url() {
      return "jdbc:postgresql://127.0.0.1:" + port + "/meridian?user=bench";
    }
  }

  /// @param clients the numbers of pgbench clients to measure
  /// @param data the parent of PostgreSQL's directory
  public void run(List<Integer> clients, Path data, Optional<Peer> peer)
      throws BenchmarkException, IOException, InterruptedException {
    Gateway gateway = startGateway(servers);
    if (parts.contains(Part.GRPC)) {
      compareGrpc(gateway.httpPort());
    }
    if (parts.equals(Set.of(Part.GRPC))) {
      return;
    }
    try (var postgres = new PostgresCluster(programs, data)) {
      progress.startPhase("starting PostgreSQL");
      postgres.start();
      if (parts.contains(Part.PGBENCH)) {
        comparePgbench(gateway, postgres, clients, peer);
        idleMemory(gateway.process(), gateway.address());
      }
      if (parts.contains(Part.REPORTS)) {
        compareReports(gateway, postgres);
      }
    }
  }

  private void comparePgbench(
      Gateway gateway, PostgresCluster postgres, List<Integer> clients, Optional<Peer> peer)
      throws BenchmarkException, IOException, InterruptedException {
    load("loadSeconds.postgres", initialize("dtgvp"), postgres.address());
    load("loadSeconds.gateway", initialize("dtpg"), gateway.address());
    Map<String, Client> sides = new LinkedHashMap<>();
    sides.put("gateway", overSocket(gateway.address()));
    sides.put("jdbc", overJdbc(servers, getClass().getClassLoader()));
    sides.put("postgres", overSocket(postgres.address()));
    if (peer.isPresent()) {
      String address = startGateway(peer.get().servers()).address();
      load("loadSeconds.peerGateway", initialize("dtpg"), address + loadOptions(address));
      sides.put("peerGateway", overSocket(address));
      sides.put("peerJdbc", overJdbc(peer.get().servers(), peer.get().libraries()));
    }
    for (Script script : List.of(Script.SELECT, Script.TPCB)) {
      for (int count : clients) {
        compare(script, count, sides);
      }
    }
  }

  private void compareReports(Gateway gateway, PostgresCluster postgres)
      throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("generating the rows of the reports");
    var reports = new ReportBench(reportScale, results);
    Path script = servers.folder().resolve("reports.sql");
    try (Writer out = Files.newBufferedWriter(script)) {
      reports.writeLoad(out);
    }
    String psql = programs.resolve("psql").toString();
    List<String> load = List.of(psql, "-Xq", "-vON_ERROR_STOP=1", "-f" + script);
    load("reportLoadSeconds.postgres", load, postgres.address());
    load("reportLoadSeconds.gateway", load, gateway.address());
    progress.startPhase("comparing the results of the reports");
    reports.run(gateway.url(), postgres.url());
  }

  private Gateway startGateway(ServerProcesses cluster)
      throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("starting a gateway");
    List<Integer> ports = FreePorts.take(2);
    ChildProcess process =
        cluster.startClient(
            GatewaySupervisor.READY,
            "gateway",
            "--postgres=127.0.0.1:" + ports.getFirst(),
            "--http=127.0.0.1:" + ports.getLast());
    return new Gateway(process, ports.getFirst(), ports.getLast());
  }

  /// Measures the transactions per second through one interface.
  private interface Client {
    double perSecond(Script script, int clients, Duration time)
        throws BenchmarkException, IOException, InterruptedException;
  }

  private Client overSocket(String address) {
    return (script, clients, time) -> perSecond(address, script.title(), clients, time);
  }

  private Client overJdbc(ServerProcesses cluster, ClassLoader libraries) {
    var connector = JdbcPgbench.Connector.of(libraries, cluster.endpoints().getFirst());
    return (script, clients, time) ->
        JdbcPgbench.perSecond(connector, scale, script, clients, time);
  }

  private void compare(Script script, int clients, Map<String, Client> sides)
      throws BenchmarkException, IOException, InterruptedException {
    String name = script.title() + clients;
    results.compare(
        name,
        sides.entrySet().stream()
            .map(
                side ->
                    new Side(
                        side.getKey(), time -> side.getValue().perSecond(script, clients, time)))
            .toList());
    Double own = results.figures().get(name + ".jdbc");
    Double peers = results.figures().get(name + ".peerJdbc");
    if (own != null && peers != null) {
      results.put(name + ".jdbc.ratioTo.peerJdbc", own / peers);
    }
  }

  private void compareGrpc(int port) throws BenchmarkException, IOException, InterruptedException {
    try (var grpc = new GrpcRunner(port);
        MeridianStore java =
            MeridianStore.connect(servers.endpoints().subList(0, 1), Options.defaults())) {
      java.fill(RECORDS);
      for (Workload workload : List.of(Workload.GET, Workload.PUT)) {
        results.compare(
            workload.title(), List.of(side("grpc", grpc, workload), side("java", java, workload)));
      }
    }
  }

  private static Side side(String name, Runner runner, Workload workload) {
    return new Side(
        name, time -> Loop.run(runner, RECORDS, workload, GRPC_CLIENTS, time).perSecond());
  }

  /// Up to release 0.5.0, a COPY of pgbench's size needs a setting that later releases reject.
  private String loadOptions(String address) throws IOException, InterruptedException {
    String settings =
        ChildProcess.run(
            List.of(programs.resolve("psql").toString(), "-XAtc", "SHOW ALL", address),
            servers.folder());
    return settings.contains("meridian.copy") ? " options='-c meridian.copy=pieces'" : "";
  }

  private List<String> initialize(String steps) {
    return pgbench("-i", "-I" + steps, "-s" + scale);
  }

  private void load(String figure, List<String> command, String address)
      throws IOException, InterruptedException {
    progress.startPhase(figure + ": loading");
    long start = System.nanoTime();
    ChildProcess.run(
        Stream.concat(command.stream(), Stream.of(address)).toList(), servers.folder());
    results.put(figure, (System.nanoTime() - start) / 1e9);
  }

  private double perSecond(String address, String script, int clients, Duration time)
      throws BenchmarkException, IOException, InterruptedException {
    String report =
        ChildProcess.run(
            pgbench(
                "-n",
                "-Mprepared",
                "--max-tries=0",
                "-b" + script,
                "-c" + clients,
                "-T" + Math.ceilDiv(time.toMillis(), 1_000),
                address),
            servers.folder());
    Matcher tps = TPS.matcher(report);
    if (!tps.find()) {
      throw new BenchmarkException("pgbench reported no throughput:\n" + report);
    }
    return Double.parseDouble(tps.group(1));
  }

  /// Measures the gateway's heap per idle connection. Each connection runs one query, prints a
  /// marker and sleeps.
  private void idleMemory(ChildProcess gateway, String address)
      throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("measuring the heap of idle connections");
    Path folder = servers.folder();
    Path script =
        Files.writeString(
            folder.resolve("idle.sql"),
            """
            SELECT abalance FROM pgbench_accounts WHERE aid = 1;
            \\shell printf +
            \\sleep 600 s
            """);
    List<ProcessHandle> process = List.of(gateway.process().toHandle());
    double before = LiveHeap.kibibytes(process, folder);
    try (ChildProcess idle =
        ChildProcess.start(
            pgbench("-n", "-t1", "-f" + script, "-c" + IDLE_CONNECTIONS, address),
            folder.resolve("idle.log"))) {
      ServerProcesses.await(idle, () -> idle.logTail().contains("+".repeat(IDLE_CONNECTIONS)));
      results.put(
          "idleConnectionKiB", (LiveHeap.kibibytes(process, folder) - before) / IDLE_CONNECTIONS);
    }
  }

  private List<String> pgbench(String... arguments) {
    return Stream.concat(Stream.of(programs.resolve("pgbench").toString()), Stream.of(arguments))
        .toList();
  }
}
