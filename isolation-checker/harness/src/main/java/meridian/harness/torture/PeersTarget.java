package meridian.harness.torture;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import meridian.cli.federation.FederationCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.federation.membership.Configuration;
import meridian.harness.cluster.ServerCluster;
import meridian.harness.cluster.ServerCluster.Topology;
import meridian.harness.workload.Findings;
import meridian.model.Key;
import meridian.simulate.kernel.Fault;
import picocli.CommandLine;

/// Two federations that send each other messages. Each has a Byzantine server, and every fault
/// strikes both. The other workloads run on the first.
final class PeersTarget implements ClusterUnderTest {
  private static final String FIRST = "dev";
  private static final String SECOND = "peer";
  private static final String RULES = "  rules: " + Configuration.RULES_LATEST + "\n";
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /// The peer runs no other workload, so it needs few shards.
  private static final List<Key> SPLITS = List.of(Key.utf8("m"));

  private final FederationTarget first;
  private final FederationTarget second;
  private final List<MessageClient> clients = new ArrayList<>();

  private PeersTarget(FederationTarget first, FederationTarget second) {
    this.first = first;
    this.second = second;
  }

  /// Starts a peer for running servers, and returns a target that owns and closes all of them.
  ///
  /// @param folder that of the running servers
  static PeersTarget start(ProcessTarget servers, Path folder, int members, Topology topology)
      throws IOException, InterruptedException {
    Deque<Runnable> closers = new ArrayDeque<>(List.of(servers::close));
    try {
      Path peerFolder = Files.createDirectories(folder.resolve(SECOND));
      ProcessTarget peers =
          ProcessTarget.ofFederation(
              SPLITS,
              ServerCluster.start(
                  peerFolder,
                  members,
                  topology,
                  SPLITS,
                  Set.of(),
                  text -> naming("..", text).replace("cluster: " + FIRST, "cluster: " + SECOND)));
      closers.push(peers::close);
      approve(servers.cluster(), folder);
      var target = new PeersTarget(FederationTarget.start(servers), FederationTarget.start(peers));
      closers.push(target::close);
      target.clients.add(new MessageClient(connect(target.first, 0), FIRST, SECOND));
      target.clients.add(new MessageClient(connect(target.second, 0), SECOND, FIRST));
      return target;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      closers.forEach(Runnable::run);
      throw failure;
    }
  }

  private static String naming(String peerFolder, String clusterFile) {
    return clusterFile.replace(
        RULES, RULES + "  peers: [{cluster: " + peerFolder + "/cluster.yaml}]\n");
  }

  /// Has the first federation name the second, as its operators would.
  private static void approve(ServerCluster cluster, Path folder) throws IOException {
    Path next =
        Files.writeString(
            folder.resolve("next.yaml"),
            naming(SECOND, Files.readString(folder.resolve("cluster.yaml"))));
    var said = new StringWriter();
    var output = new PrintWriter(said);
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    for (int i = 0; !said.toString().contains("in force"); i++) {
      if (System.nanoTime() > deadline) {
        throw new IOException("the members could not approve their peer: " + said);
      }
      int member = 1 + i % cluster.nodes();
      said.getBuffer().setLength(0);
      new CommandLine(new FederationCommand())
          .setOut(output)
          .setErr(output)
          .execute(
              "approve",
              next.toString(),
              "--key",
              folder.resolve("org" + member).resolve("member.key").toString(),
              "--at",
              cluster.address(member),
              "--tls",
              "");
    }
  }

  private static Database connect(FederationTarget side, int member) {
    return Meridian.connect(side.endpoints(member), side.clientOptions(Options.defaults()));
  }

  @Override
  public String description() {
    return first.description() + ", and as its peer " + second.description();
  }

  @Override
  public String endpoints(int client) {
    return first.endpoints(client);
  }

  @Override
  public Options clientOptions(Options usual) {
    return first.clientOptions(usual);
  }

  @Override
  public Fault injectFault(Nemesis nemesis, Random random)
      throws IOException, InterruptedException {
    Fault one = first.injectFault(nemesis, random);
    Fault other = second.injectFault(nemesis, random);
    return new Fault(
        one.what() + "; in the peer: " + other.what(),
        () -> {
          one.end().revert();
          other.end().revert();
        });
  }

  @Override
  public Optional<TortureResult.WorkloadResult> audit() throws InterruptedException {
    var done = new TortureResult.WorkloadResult("messages", new OutcomeCounters(), new Findings());
    for (FederationTarget side : List.of(first, second)) {
      side.audit().orElseThrow().findings().unknowns().forEach(done.findings()::unknown);
    }
    check(clients.getFirst(), second, done);
    check(clients.getLast(), first, done);
    return Optional.of(done);
  }

  private static void check(
      MessageClient client, FederationTarget receiver, TortureResult.WorkloadResult done) {
    try (Database one = connect(receiver, 0);
        Database other = connect(receiver, 1)) {
      client.check(List.of(one.withTimeout(PATIENCE), other.withTimeout(PATIENCE)), done);
    } catch (MeridianException failure) {
      done.findings().unknown("the messages cannot be read: " + failure.getMessage());
    }
  }

  @Override
  public List<String> unexpectedFailures() {
    return Stream.concat(
            first.unexpectedFailures().stream(),
            second.unexpectedFailures().stream().map(what -> "in the peer: " + what))
        .toList();
  }

  @Override
  public void close() {
    clients.forEach(MessageClient::close);
    first.close();
    second.close();
  }
}
