package meridian.sql.postgres;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import meridian.net.FreePorts;

/// A throw-away PostgreSQL server on loopback, with its files in a temporary directory.
public final class Postgres implements AutoCloseable {
  /// The user that runs the server if the tests run as root, which PostgreSQL refuses.
  private static final String UNPRIVILEGED = "nobody";

  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private final Path programs;
  private final Path home = Files.createTempDirectory("meridian-postgres");
  private final String password = UUID.randomUUID().toString();
  private final int port;

  /// The directory of `initdb`: `-Dpostgres.bin`, or where Debian puts version 15 or a later one.
  public static Optional<Path> programs() {
    Stream<String> debian =
        Stream.of(15, 16, 17, 18).map(version -> "/usr/lib/postgresql/" + version + "/bin");
    return Stream.concat(Stream.ofNullable(System.getProperty("postgres.bin")), debian)
        .map(Path::of)
        .filter(directory -> Files.isExecutable(directory.resolve("initdb")))
        .filter(directory -> DriverManager.drivers().anyMatch(Postgres::isItsDriver))
        .findFirst();
  }

  /// The directory of version 18's `initdb`: `-Dpostgres18.bin`, or where CI or Debian puts it.
  public static Optional<Path> programsOf18() {
    return Stream.concat(
            Stream.of(System.getProperty("postgres18.bin"), System.getenv("POSTGRES_18_BIN"))
                .filter(Objects::nonNull),
            Stream.of("/usr/lib/postgresql/18/bin"))
        .map(Path::of)
        .filter(directory -> Files.isExecutable(directory.resolve("initdb")))
        .findFirst();
  }

  private static boolean isItsDriver(Driver driver) {
    return driver.getClass().getName().startsWith("org.postgresql");
  }

  public Postgres(Path programs) throws IOException {
    this(programs, "scram-sha-256");
  }

  /// @param authentication a method of `pg_hba.conf`
  public Postgres(Path programs, String authentication) throws IOException {
    this.programs = programs;
    port = FreePorts.takeOne();
    Files.writeString(home.resolve("password"), password);
    if (IS_ROOT) {
      var owner =
          home.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(UNPRIVILEGED);
      Files.setOwner(home, owner);
      Files.setOwner(home.resolve("password"), owner);
    }
    try {
      run(
          "initdb",
          "-D",
          "data",
          "-U",
          "test",
          "--pwfile=password",
          "--auth=" + authentication,
          "--no-sync",
          "--locale=C",
          "--lc-ctype=C.UTF-8",
          "-E",
          "UTF8");
      String options =
          "-c listen_addresses=127.0.0.1 -c unix_socket_directories= -c fsync=off -c jit=off -p "
              + port;
      run("pg_ctl", "-D", "data", "-l", "log", "-o", options, "-w", "start");
    } catch (IOException failed) {
      close();
      throw failed;
    }
  }

  public int port() {
    return port;
  }

  public String password() {
    return password;
  }

  /// Opens a connection that infers a string parameter's type from its context, as Meridian does.
  public Connection connect() throws SQLException {
    return connect("");
  }

  /// @param options further parameters of the URL, each after an ampersand
  public Connection connect(String options) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:"
            + port
            + "/postgres?stringtype=unspecified&prepareThreshold=0"
            + options,
        "test",
        password);
  }

  private void run(String program, String... arguments) throws IOException {
    var command =
        new ArrayList<String>(IS_ROOT ? List.of("runuser", "-u", UNPRIVILEGED, "--") : List.of());
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(command + " failed: " + output);
    }
  }

  @Override
  public void close() throws IOException {
    if (Files.exists(home.resolve("data/postmaster.pid"))) {
      run("pg_ctl", "-D", "data", "-m", "immediate", "-w", "stop");
    }
    try (Stream<Path> files = Files.walk(home)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
