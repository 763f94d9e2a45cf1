package meridian.harness.torture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.admin.AdminException;
import meridian.admin.HealthReport;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.UpgradeStatus;
import meridian.admin.UserInfo;
import meridian.admin.UserRequest;
import meridian.admin.client.AdminClient;
import meridian.client.Login;
import meridian.client.Options;
import meridian.exit.ExitCode;
import meridian.harness.cluster.Processes;
import meridian.launch.ClusterLauncher;
import meridian.launch.ClusterSpec;
import meridian.tls.TlsFiles;

/// Three server processes of the previous release, with TLS and users. Its script upgrades them as
/// the manual says, rolls them back, upgrades them again, and finishes the upgrade.
final class UpgradeTarget implements ClusterUnderTest {
  private static final List<Integer> NODES = List.of(1, 2, 3);

  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /// The number of load phases: one before each of the nine restarts, and one each before and after
  /// the upgrade is finished.
  private static final int PHASES = 11;

  /// The maximum lag, in log entries, at which a replica counts as caught up.
  private static final long LAG_MAX = 10;

  private enum Release {
    EARLIER,
    CURRENT
  }

  private final Path folder;
  private final Path libraries;
  private final ClusterLauncher launcher;
  private final Processes processes;
  private final Login root = new Login("root", UUID.randomUUID().toString());
  private final Login user = new Login("app", UUID.randomUUID().toString());

  private UpgradeTarget(Path folder, Path libraries) throws IOException {
    this.folder = folder.toAbsolutePath();
    this.libraries = libraries;
    this.launcher =
        new ClusterLauncher(folder, ClusterSpec.of("upgrade", NODES.size(), "g", "n", "t"));
    this.processes = new Processes(launcher.processes());
  }

  /// @param libraries the directory of the previous release's jars
  static UpgradeTarget start(Path folder, Path libraries) throws IOException, InterruptedException {
    var target = new UpgradeTarget(Files.createDirectories(folder), libraries);
    try {
      target.create();
      target.addUsers();
      return target;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      target.close();
      throw failure;
    }
  }

  private void create() throws IOException, InterruptedException {
    run(Release.EARLIER, "cert ca --cluster cluster.yaml");
    run(Release.EARLIER, "cert node --cluster cluster.yaml");
    run(Release.EARLIER, "cert client app");
    for (int node : NODES) {
      startServer(node, Release.EARLIER);
    }
    launcher.createCluster(STEP_TIMEOUT);
    awaitAll(Routes.HEALTH, UpgradeTarget::hasCaughtUp);
  }

  private void addUsers() throws IOException, InterruptedException {
    addUser(Routes.INIT_USERS, new UserRequest.Password(root.user(), root.password()));
    addUser(
        Routes.ADD_USER,
        new UserRequest.AddUser(
            user.user(), user.password(), false, List.of(), List.of(""), List.of(), List.of()));
  }

  /// Creates a user, with retries: servers that have just started may be too slow to confirm the
  /// first attempt.
  private <Q extends UserRequest> void addUser(Route<Q, String> route, Q request)
      throws IOException, InterruptedException {
    Predicate<List<UserInfo>> exists =
        users -> users.stream().anyMatch(one -> one.name().equals(request.name()));
    long start = System.nanoTime();
    try (AdminClient admin = admin(1)) {
      while (ask(admin, Routes.USERS).filter(exists).isEmpty()) {
        try {
          boolean isFirst = route.equals(Routes.INIT_USERS); // There is no login for it yet.
          admin.send(route, request, isFirst ? Map.of() : admin.loginHeaders());
          break;
        } catch (AdminException failure) {
          if (System.nanoTime() - start > STEP_TIMEOUT.toNanos()) {
            throw new IOException("cannot create a user: " + failure.getMessage(), failure);
          }
          Thread.sleep(POLL_INTERVAL);
        }
      }
    }
    awaitAll(Routes.USERS, exists);
  }

  @Override
  public Optional<ClusterUnderTest.Script> script() {
    return Optional.of(this::upgrade);
  }

  private void upgrade(Duration time, Consumer<String> step)
      throws IOException, InterruptedException {
    Duration phase = time.dividedBy(PHASES);
    for (Release release : List.of(Release.CURRENT, Release.EARLIER, Release.CURRENT)) {
      for (int node : NODES) {
        Thread.sleep(phase);
        step.accept((release == Release.CURRENT ? "upgrading n" : "rolling back n") + node);
        processes.terminate(ClusterLauncher.name(node));
        awaitSuccess(ClusterLauncher.name(node));
        startServer(node, release);
        awaitAll(Routes.HEALTH, UpgradeTarget::hasCaughtUp);
        // A server accepts logins only once it has read the users.
        awaitAll(Routes.USERS, users -> !users.isEmpty());
        versions(node).ifPresent(step);
      }
    }
    Thread.sleep(phase);
    step.accept("finishing the upgrade");
    run(Release.CURRENT, "admin upgrade finish --at " + launcher.health(1));
    awaitAll(Routes.UPGRADE, status -> status.pending().isEmpty());
    Thread.sleep(phase);
    step.accept("comparing the replicas");
    run(Release.CURRENT, "admin verify --at " + launcher.health(1));
  }

  /// Whether a server is connected to all peers and its replicas have caught up. A healthy server
  /// may still lag, which would stall commits once another server stops.
  private static boolean hasCaughtUp(HealthReport health) {
    return health.peers().orElseThrow().stream().filter(HealthReport.Peer::connected).count()
            == NODES.size() - 1
        && health.shards().orElseThrow().stream().allMatch(replica -> replica.lag() <= LAG_MAX);
  }

  /// Returns the versions of all servers as one of them reports them, if its release supports that.
  private Optional<String> versions(int node) throws InterruptedException {
    try (AdminClient admin = admin(node)) {
      return ask(admin, Routes.UPGRADE)
          .map(
              status ->
                  "running "
                      + status.servers().stream().map(UpgradeStatus.Server::version).toList());
    }
  }

  private void startServer(int node, Release release) throws IOException {
    launcher.start(node, meridian(release, Map.of()), "tls: certs/node" + node + "\n");
  }

  private void run(Release release, String command) throws IOException, InterruptedException {
    var login = Map.of("MERIDIAN_USER", root.user(), "MERIDIAN_PASSWORD", root.password());
    launcher.processes().start("operator", meridian(release, login), command.split(" ", -1));
    awaitSuccess("operator");
  }

  private ProcessBuilder meridian(Release release, Map<String, String> environment) {
    return switch (release) {
      case EARLIER -> processes.release(libraries, environment);
      case CURRENT -> processes.thisRelease(environment);
    };
  }

  private void awaitSuccess(String name) throws IOException, InterruptedException {
    int code = processes.exitCode(name, STEP_TIMEOUT.toSeconds());
    if (code != ExitCode.OK) {
      throw new IOException(name + " exited with code " + code + ": see " + processes.log(name));
    }
  }

  /// Waits until each server gives a successful answer that meets a condition.
  private <A> void awaitAll(Route<Request.None, A> route, Predicate<A> condition)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    for (int node : NODES) {

      try (AdminClient admin = admin(node)) {
        launcher
            .server(node)
            .await(
                "give the expected answer to " + route.path(),
                STEP_TIMEOUT.minusNanos(System.nanoTime() - start),
                () -> ask(admin, route).filter(condition).isPresent());
      }
    }
  }

  private static <A> Optional<A> ask(AdminClient admin, Route<Request.None, A> route)
      throws InterruptedException {
    try {
      return Optional.of(admin.send(route));
    } catch (AdminException notYet) {
      return Optional.empty();
    }
  }

  private AdminClient admin(int node) {
    return new AdminClient(
        launcher.health(node), Optional.empty(), Optional.of(root), STEP_TIMEOUT);
  }

  @Override
  public String description() {
    return "a cluster that is being upgraded";
  }

  @Override
  public String endpoints(int client) {
    return "meridian://%s:%s@%s"
        .formatted(
            user.user(),
            user.password(),
            NODES.stream()
                .map(node -> launcher.endpoints().get((node + client) % NODES.size()))
                .collect(Collectors.joining(",")));
  }

  /// Uses the default request timeout, for which an upgrade guarantees that no operation fails. The
  /// connect timeout is longer, since all servers have just started.
  @Override
  public Options clientOptions(Options usual) {
    return Options.defaults()
        .withConnectTimeout(STEP_TIMEOUT)
        .withTls(TlsFiles.parse("certs/app", folder));
  }

  @Override
  public ClusterUnderTest.Fault injectFault(Nemesis nemesis, Random random) {
    throw new IllegalArgumentException(description() + " does not support " + nemesis.label());
  }

  @Override
  public List<String> unexpectedFailures() {
    return NODES.stream()
        .map(ClusterLauncher::name)
        .filter(name -> !processes.isAlive(name))
        .map(processes::unexpectedExit)
        .toList();
  }

  @Override
  public void close() {
    processes.close();
  }
}
