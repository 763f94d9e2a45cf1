package meridian.bench.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import meridian.bench.BenchmarkException;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.cluster.TempDirectories;
import meridian.launch.ChildProcess;
import meridian.net.FreePorts;

/// A PostgreSQL primary and two standbys on loopback. A commit waits for either standby's disk.
public final class PostgresCluster implements AutoCloseable {
  private static final int SERVERS = 3;

  /// Whether this process runs as root, which PostgreSQL refuses to do.
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private static final int NOBODY = 65534;

  private final Path programs;
  private final Path folder;
  private final String password = UUID.randomUUID().toString();
  private final List<Integer> ports = FreePorts.take(SERVERS);
  private final List<ChildProcess> servers = new ArrayList<>();

  public PostgresCluster(Path programs, Path parent) throws IOException {
    this.programs = programs;
    this.folder = TempDirectories.create(parent.toAbsolutePath(), "postgres-");
  }

  /// Finds PostgreSQL's executables in the given directory, or else on `PATH` or where Debian
  /// installs them.
  public static Path programs(Optional<Path> given) throws BenchmarkException {
    Stream<Path> usual =
        Stream.concat(
                Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":", -1)),
                Stream.of(18, 17, 16, 15).map(version -> "/usr/lib/postgresql/" + version + "/bin"))
            .map(Path::of);
    return given
        .map(Stream::of)
        .orElse(usual)
        .map(Path::toAbsolutePath)
        .filter(
            directory ->
                Stream.of("initdb", "pgbench")
                    .map(directory::resolve)
                    .allMatch(Files::isExecutable))
        .findFirst()
        .orElseThrow(
            () ->
                new BenchmarkException(
                    "initdb and pgbench not found: install PostgreSQL 15 or later, or specify their directory with --postgres-bin"));
  }

  public void start() throws BenchmarkException, IOException, InterruptedException {
    restrict(folder);
    restrict(Files.writeString(folder.resolve("password"), password));
    restrict(Files.writeString(folder.resolve("pgpass"), "*:*:*:*:" + password));
    ChildProcess.run(
        command(
            "initdb",
            "-D",
            data(0),
            "--username=bench",
            "--pwfile=" + folder.resolve("password"),
            "--auth=scram-sha-256",
            "--locale=C",
            "--no-sync"),
        folder);
    startServer(0);
    for (int standby = 1; standby < SERVERS; standby++) {
      ChildProcess.run(
          command(
              "pg_basebackup",
              "-D",
              data(standby),
              "-d",
              address(),
              "--write-recovery-conf",
              "--checkpoint=fast",
              "--no-sync",
              "--create-slot",
              "--slot=standby" + standby),
          folder);
      startServer(standby);
    }
  }

  /// The primary's libpq connection string.
  public String address() {
    return "host=127.0.0.1 port=%d user=bench dbname=postgres passfile='%s'"
        .formatted(ports.getFirst(), folder.resolve("pgpass"));
  }

  /// The primary's JDBC URL, which contains the password.
  public String url() {
    return "jdbc:postgresql://127.0.0.1:%d/postgres?user=bench&password=%s"
        .formatted(ports.getFirst(), password);
  }

  private void startServer(int index) throws BenchmarkException, IOException, InterruptedException {
    ChildProcess server =
        ChildProcess.start(
            command(
                "postgres",
                "-D",
                data(index),
                "--port=" + ports.get(index),
                "--listen_addresses=127.0.0.1",
                "--unix_socket_directories=",
                "--shared_buffers=1GB",
                "--synchronous_standby_names=ANY 1 (*)"),
            folder.resolve(index + ".log"));
    servers.add(server);
    ServerProcesses.await(server, () -> server.logTail().contains("ready to accept"));
  }

  private String data(int index) {
    return folder.resolve("data" + index).toString();
  }

  private static void restrict(Path path) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    if (IS_ROOT) {
      Files.setAttribute(path, "unix:uid", NOBODY);
    }
  }

  private List<String> command(String program, String... arguments) {
    List<String> command = new ArrayList<>();
    if (IS_ROOT) {
      command.addAll(
          List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
    }
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    return command;
  }

  @Override
  public void close() {
    servers.forEach(ChildProcess::close);
    TempDirectories.delete(folder);
  }
}
