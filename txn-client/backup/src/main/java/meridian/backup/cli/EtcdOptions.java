package meridian.backup.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.backup.BackupException;
import meridian.backup.KeyUtils;
import meridian.backup.etcd.EtcdImport;
import meridian.backup.etcd.ImportScope;
import meridian.backup.etcd.ImportTarget;
import meridian.backup.etcd.source.EtcdClient;
import meridian.backup.etcd.source.EtcdEndpoints;
import meridian.client.Database;
import meridian.exit.ExitCode;
import meridian.files.SecretFile;
import meridian.tls.Own;
import picocli.CommandLine.Option;

/// The options of `import --from-etcd`, and the run that they select.
final class EtcdOptions {
  @Option(
      names = "--from-etcd",
      paramLabel = "URL,...",
      description =
          "Copy a running etcd through these members. --format is then that of the summary: table, json or csv.")
  private Optional<String> urls = Optional.empty();

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description =
          "Only etcd's keys with this prefix: text, a tuple, or 0x and hexadecimal digits.")
  private String prefix = "";

  @Option(
      names = "--into",
      paramLabel = "KIND",
      description =
          "keys (the default) makes ordinary keys. etcd makes keys of the etcd API, with their revisions and leases.")
  private Destination into = Destination.keys;

  @Option(names = "--follow", description = "Keep applying etcd's changes until the cutover.")
  private boolean follows;

  @Option(
      names = "--cutover",
      description =
          "After etcd's writers have stopped: apply the last changes, compare, and finish.")
  private boolean cutsOver;

  @Option(
      names = "--replace",
      description =
          "Copy etcd anew. Overwrites and DELETES Meridian's keys with the prefix that differ from etcd.")
  private boolean replaces;

  @Option(
      names = "--forget",
      description =
          "Only remove the stored progress of the import from etcd. Its keys remain, except those of an unfinished --into etcd.")
  private boolean forgets;

  @Option(
      names = "--etcd-cacert",
      paramLabel = "FILE",
      description =
          "The certificate of the authority that has signed etcd's (default:" + " ETCDCTL_CACERT).",
      defaultValue = "${env:ETCDCTL_CACERT:-}")
  private String authorities = "";

  @Option(
      names = "--etcd-cert",
      paramLabel = "FILE",
      description = "A client certificate for etcd (default: ETCDCTL_CERT).",
      defaultValue = "${env:ETCDCTL_CERT:-}")
  private String certificate = "";

  @Option(
      names = "--etcd-key",
      paramLabel = "FILE",
      description = "The private key of that certificate (default: ETCDCTL_KEY).",
      defaultValue = "${env:ETCDCTL_KEY:-}")
  private String key = "";

  @Option(
      names = "--etcd-user",
      paramLabel = "NAME",
      description = "The user as whom to log in to etcd (default: ETCDCTL_USER).")
  private Optional<String> user = Optional.empty();

  @Option(
      names = "--etcd-password-file",
      paramLabel = "FILE",
      description = "A file with that user's password (default: the password in ETCDCTL_PASSWORD).")
  private Optional<Path> passwordFile = Optional.empty();

  /// The kind of keys that an import makes.
  enum Destination {
    keys,
    etcd
  }

  boolean isSelected() {
    return urls.isPresent() || forgets;
  }

  void run(
      Supplier<Database> cluster,
      boolean skipsBad,
      Consumer<EtcdImport.Summary> report,
      PrintWriter err)
      throws IOException {
    if ((follows && cutsOver) || (forgets && (follows || cutsOver || replaces))) {
      throw usage(
          "use only one of --follow, --cutover and --forget, and --forget without --replace");
    }
    var scope = new ImportScope(KeyUtils.parse(prefix), into == Destination.etcd);
    if (forgets) {
      try (Database database = cluster.get()) {
        err.println(
            (new ImportTarget(database, scope).forget()
                    ? "removed the progress of the import of "
                    : "there is no import of ")
                + scope);
      }
      return;
    }
    try (var etcd = new EtcdClient(endpoints(), err)) {
      setLogin(etcd);
      try (Database database = cluster.get()) {
        FederationChecks.refuse(
            database, "--from-etcd", "import the JSON output of etcdctl with --from");
        var run = new EtcdImport(etcd, new ImportTarget(database, scope), replaces, skipsBad, err);
        if (follows) {
          err.println("another run has finished the import, at revision " + run.follow());
        } else {
          report.accept(cutsOver ? run.cutOver() : run.copy());
        }
      }
    }
  }

  private EtcdEndpoints endpoints() {
    if (certificate.isEmpty() != key.isEmpty()) {
      throw usage("--etcd-cert and --etcd-key need each other");
    }
    try {
      return EtcdEndpoints.parse(
          urls.orElseThrow(),
          authorities.isEmpty() ? Optional.empty() : Optional.of(Path.of(authorities)),
          key.isEmpty()
              ? Optional.empty()
              : Optional.of(Own.read(Path.of(certificate), Path.of(key))));
    } catch (IllegalArgumentException invalid) {
      throw usage("--from-etcd: " + invalid.getMessage());
    }
  }

  private void setLogin(EtcdClient etcd) throws IOException {
    Optional<String> name = user.or(() -> environment("ETCDCTL_USER"));
    if (name.isEmpty()) {
      if (passwordFile.isPresent()) {
        throw usage("--etcd-password-file needs --etcd-user");
      }
      return;
    }
    Optional<String> password =
        passwordFile.isPresent()
            ? Optional.of(SecretFile.read(passwordFile.get()))
            : environment("ETCDCTL_PASSWORD");
    String[] parts = name.get().split(":", 2);
    if (password.isPresent()) {
      etcd.useLogin(name.get(), password.get());
    } else if (parts.length == 2) { // NAME:PASSWORD, as for etcdctl
      etcd.useLogin(parts[0], parts[1]);
    } else {
      throw usage("etcd's user needs a password: use --etcd-password-file or ETCDCTL_PASSWORD");
    }
  }

  private static Optional<String> environment(String name) {
    return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
  }

  private static BackupException usage(String message) {
    return new BackupException(ExitCode.USAGE, message);
  }
}
