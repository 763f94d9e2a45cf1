package meridian.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import meridian.bench.load.Workload;
import meridian.federation.membership.Configuration;

/// A store that takes turns with ours.
sealed interface Peer {
  String name();

  boolean supports(Workload workload);

  /// @param wanted `etcd`, `ignite`, where an etcd is, or the folder of a release of Meridian
  /// @throws IllegalArgumentException if it is none of them
  static Peer named(String wanted) {
    if (wanted.equals(EtcdProgram.NAME)) {
      return new Etcd(EtcdProgram.newest(System.getenv().getOrDefault("PATH", "")));
    }
    if (wanted.equals("ignite")) {
      return new Ignite();
    }
    Release release = new Release(Path.of(wanted).toAbsolutePath().normalize());
    if (!Files.isExecutable(release.launcher())) {
      Optional<EtcdProgram> etcd = EtcdProgram.in(release.folder());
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

  /// @param program nothing if there is none here
  record Etcd(Optional<EtcdProgram> program) implements Peer {
    @Override
    public String name() {
      return EtcdProgram.NAME + program.map(one -> " " + one.version()).orElse("");
    }

    @Override
    public boolean supports(Workload workload) {
      return workload != Workload.TPCC;
    }

    Path file() throws CannotMeasure {
      if (program.isEmpty()) {
        throw new CannotMeasure(
            "etcd not found: install it, for example apt-get install etcd-server,"
                + " or specify its directory with --peer DIR");
      }
      return program.get().file();
    }
  }

  /// A federation of this release, with one server per member.
  record Federation(int members) implements Peer {
    static final String NAME = "federation";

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

  /// Apache Ignite, in the version that the peers' pom names.
  record Ignite() implements Peer {
    @Override
    public String name() {
      return "ignite 3.1.0";
    }

    /// Its key-value API has no ordered scans.
    @Override
    public boolean supports(Workload workload) {
      return !EnumSet.of(Workload.TPCC, Workload.SCAN, Workload.YCSB_E).contains(workload);
    }
  }

  /// Another release of Meridian. Its servers take turns with those of this one, and the same
  /// clients, which are of this one, ask both.
  record Release(Path folder) implements Peer {
    private static final String LAUNCHER = "meridian";

    /// After its folder, since two releases may call themselves by the same version.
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

    /// Has it build itself if it is a source checkout, which takes longer than a server may take to
    /// start.
    void prepare(Path parent) throws CannotMeasure, IOException, InterruptedException {
      Path log = Files.createTempFile(parent, "release-", ".log");
      try (Child child = Child.start(command("--version"), log, false)) {
        if (child.process().waitFor() != 0) {
          throw new CannotMeasure("%s failed to run:%n%s".formatted(launcher(), child.lastWords()));
        }
      } finally {
        Files.deleteIfExists(log);
      }
    }

    List<String> command(String... arguments) {
      List<String> command = new ArrayList<>(List.of(launcher().toString()));
      command.addAll(List.of(arguments));
      return command;
    }
  }
}
