package meridian.bench.peer;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import meridian.bench.BenchmarkException;
import meridian.bench.load.Workload;
import meridian.federation.membership.Configuration;
import meridian.launch.ChildProcess;

/// A store that is measured alternately with this release, for comparison.
public sealed interface PeerStore {
  String name();

  boolean supports(Workload workload);

  /// Parses `--peer`.
  ///
  /// @param wanted `etcd`, `ignite`, the path of an etcd, or the directory of a Meridian release
  /// @throws IllegalArgumentException if it is none of these
  static PeerStore named(String wanted) {
    if (wanted.equals(EtcdExecutable.NAME)) {
      return new Etcd(EtcdExecutable.newest(System.getenv().getOrDefault("PATH", "")));
    }
    if (wanted.equals("ignite")) {
      return new Ignite();
    }
    Release release = new Release(Path.of(wanted).toAbsolutePath().normalize());
    if (!Files.isExecutable(release.launcher())) {
      Optional<EtcdExecutable> etcd = EtcdExecutable.in(release.folder());
      if (etcd.isPresent()) {
        return new Etcd(etcd);
      }
      throw new IllegalArgumentException(
          "unknown peer '"
              + wanted
              + "': expected etcd, ignite, the path of an etcd, or a Meridian release directory with the"
              + " launcher '"
              + Release.LAUNCHER
              + "'");
    }
    return release;
  }

  /// @param program the executable; empty if etcd is not installed
  record Etcd(Optional<EtcdExecutable> program) implements PeerStore {
    @Override
    public String name() {
      return EtcdExecutable.NAME + program.map(one -> " " + one.version()).orElse("");
    }

    @Override
    public boolean supports(Workload workload) {
      return workload != Workload.TPCC;
    }

    public Path file() throws BenchmarkException {
      if (program.isEmpty()) {
        throw new BenchmarkException(
            "etcd not found: install it, for example apt-get install etcd-server,"
                + " or specify its directory with --peer DIR");
      }
      return program.get().file();
    }
  }

  /// A federation of this release, with one server per member.
  record Federation(int members) implements PeerStore {
    public static final String NAME = "federation";

    public Federation {
      if (members < Configuration.MEMBERS_MIN || members > Configuration.MEMBERS_MAX) {
        throw new IllegalArgumentException(
            "--federation: expected 4 to 16 members, not " + members);
      }
    }

    @Override
    public String name() {
      return NAME;
    }

    @Override
    public boolean supports(Workload workload) {
      return true;
    }
  }

  /// Apache Ignite, in the version set by the Maven project in `src/peers`.
  record Ignite() implements PeerStore {
    @Override
    public String name() {
      return "ignite 3.1.0";
    }

    /// Excludes TPC-C and the scan workloads. Ignite's key-value API has no ordered scans.
    @Override
    public boolean supports(Workload workload) {
      return !EnumSet.of(Workload.TPCC, Workload.SCAN, Workload.YCSB_E).contains(workload);
    }
  }

  /// Another release of Meridian. Its servers alternate with this release's, and this release's
  /// clients drive both.
  record Release(Path folder) implements PeerStore {
    private static final String LAUNCHER = "meridian";

    /// Uses the directory's name, since two releases may report the same version.
    @Override
    public String name() {
      return "release " + folder.getFileName();
    }

    @Override
    public boolean supports(Workload workload) {
      return true;
    }

    private Path launcher() {
      return folder.resolve(LAUNCHER);
    }

    /// Runs the release's launcher once in advance. A source checkout builds itself on first use,
    /// and that build would exceed the startup timeout if it ran when the first server starts.
    public void prepare(Path parent) throws BenchmarkException, IOException, InterruptedException {
      Path log = Files.createTempFile(parent, "release-", ".log");
      try (ChildProcess child = ChildProcess.start(command("--version"), log)) {
        if (child.process().waitFor() != 0) {
          throw new BenchmarkException(
              "%s failed to run:%n%s".formatted(launcher(), child.logTail()));
        }
      } finally {
        Files.deleteIfExists(log);
      }
    }

    /// Loads the release's jars apart from this one's. A source checkout has them once it is
    /// [prepared][#prepare].
    public URLClassLoader libraries() throws IOException {
      Path built = folder.resolve("target/launcher/current");
      Path directory =
          Files.exists(built)
              ? built.resolveSibling(Files.readString(built).strip())
              : folder.resolve("lib");
      List<URL> jars = new ArrayList<>();
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.jar")) {
        for (Path jar : files) {
          jars.add(jar.toUri().toURL());
        }
      }
      return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    public List<String> command(String... arguments) {
      List<String> command = new ArrayList<>(List.of(launcher().toString()));
      command.addAll(List.of(arguments));
      return command;
    }
  }
}
