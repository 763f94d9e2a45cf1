package meridian.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.cert.AuthorityRotation;
import meridian.config.BadConfig;
import meridian.config.ClusterFile;
import meridian.exit.ExitCode;
import meridian.federation.server.MemberFiles;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.server.ProcessFailure;
import meridian.terminal.DurationConverter;
import meridian.tls.Identity;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/// `meridian cert`: creates, renews and revokes a cluster's TLS certificates.
@Command(
    name = "cert",
    description = {
      "Creates the certificates that a cluster and its clients need for TLS.",
      "",
      "The cluster's authority signs them. Keep its key, ca.key, away from servers: it can sign"
          + " a certificate for any node or user. Only renew, revoke and rotate overwrite files."
    },
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE,
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian cert ca --cluster cluster.yaml",
      "  meridian cert node --cluster cluster.yaml",
      "  meridian cert node --region oregon --host 10.0.0.9 edge",
      "  meridian cert gateway --host db.example.com gateway1",
      "  meridian cert client ana",
      "  meridian cert user ada --days 30",
      "  meridian cert renew node1",
      "  meridian cert revoke ada",
      "  meridian cert rotate begin"
    })
public final class CertCommand implements Runnable {
  private static final String AUTHORITY_DAYS = "3650";

  /// The validity of a holder's new certificate.
  static final class Lifetime {
    @Option(
        names = "--days",
        paramLabel = "DAYS",
        converter = DurationConverter.Days.class,
        description =
            "How long the certificate is valid, in days or with a unit, such as 12h"
                + " (default: ${DEFAULT-VALUE}).",
        defaultValue = "1825")
    private Duration length = Duration.ZERO;

    Validity fromNow() {
      return Validity.lasting(length);
    }
  }

  @Option(
      names = "--in",
      scope = ScopeType.INHERIT,
      paramLabel = "DIR",
      description =
          "The directory of the authority and its certificates (default:" + " ${DEFAULT-VALUE}).",
      defaultValue = "certs")
  private Path folder = Path.of("certs");

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "missing subcommand: ca, node, gateway, client, user, renew, revoke or rotate");
  }

  /// `meridian cert ca`: creates the cluster's certificate authority.
  @Command(
      name = "ca",
      description = "Creates a cluster's certificate authority.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int ca(
      @Option(
              names = "--cluster",
              required = true,
              paramLabel = "FILE",
              description = "The cluster file.")
          Path cluster,
      @Option(
              names = "--days",
              paramLabel = "DAYS",
              converter = DurationConverter.Days.class,
              description =
                  "How long the certificate is valid, in days or with a unit, such as 12h"
                      + " (default: ${DEFAULT-VALUE}).",
              defaultValue = AUTHORITY_DAYS)
          Duration lifetime) {
    return execute(
        () -> {
          Authority.create(
              folder, ClusterFile.readForNodes(cluster).name(), Validity.lasting(lifetime));
          printFiles("ca", "the authority");
        });
  }

  /// `meridian cert node`: creates certificates for servers and coordinators.
  @Command(
      name = "node",
      description = {
        "Creates certificates for servers and coordinators.",
        "With --cluster, one for each server of that file, or of that file and region."
            + " Otherwise one for any node of a region."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int node(
      @Option(names = "--cluster", paramLabel = "FILE", description = "The cluster file.")
          Optional<Path> cluster,
      @Option(names = "--region", paramLabel = "REGION", description = "The node's region.")
          Optional<String> region,
      @Option(
              names = "--node",
              paramLabel = "N",
              description =
                  "Without --cluster: valid only for the server that joins with this number.")
          Optional<Long> number,
      @Option(
              names = "--host",
              split = ",",
              paramLabel = "HOST",
              description =
                  "Host names or addresses, comma-separated. This machine's own are always"
                      + " included.")
          List<String> hosts,
      @Mixin Lifetime lifetime,
      @Parameters(
              arity = "0..1",
              paramLabel = "NAME",
              description = "The base name of the certificate's files. Omit it with --cluster.")
          Optional<String> name) {
    List<String> named = hosts == null ? List.of() : hosts;
    boolean isOne = region.isPresent() && name.isPresent();
    if (cluster.isPresent() == isOne || (cluster.isPresent() && name.isPresent())) {
      throw new ParameterException(
          spec.commandLine(), "expected --cluster FILE, or --region REGION --host HOST NAME");
    }
    if (number.isPresent() && !(isOne && new NodeId(number.get()).isServer())) {
      throw new ParameterException(
          spec.commandLine(),
          "--node expects a number from 1 to " + NodeId.SERVER_MAX + ", --region and a NAME");
    }
    checkHosts(named);
    return execute(
        () -> {
          Authority authority = Authority.open(folder);
          if (isOne) {
            authority.signNode(name.get(), region.get(), number, named, lifetime.fromNow());
            printFiles(name.get(), "a node in " + region.get());
            return;
          }
          List<Cluster.Member> nodes =
              ClusterFile.readForNodes(cluster.orElseThrow()).nodes().stream()
                  .filter(node -> region.isEmpty() || node.region().name().equals(region.get()))
                  .toList();
          if (nodes.isEmpty()) {
            throw new IllegalArgumentException("the cluster has no nodes in " + region.orElse(""));
          }
          signAll(authority, nodes, named, lifetime);
        });
  }

  private void checkHosts(List<String> named) {
    for (String host : named) {
      HostPort.complaintAbout(host)
          .ifPresent(
              what -> {
                throw new ParameterException(spec.commandLine(), "--host: " + what);
              });
    }
  }

  /// Signs a certificate for each node that has none, so an operator can replace some by removing
  /// only their files. Fails if all exist.
  private void signAll(
      Authority authority, List<Cluster.Member> nodes, List<String> hosts, Lifetime lifetime)
      throws IOException {
    Optional<FileAlreadyExistsException> there = Optional.empty();
    int made = 0;
    for (Cluster.Member node : nodes) {
      try {
        printFiles(
            authority.signNode(node, hosts, lifetime.fromNow()),
            node.id() + " in " + node.region());
        made++;
      } catch (FileAlreadyExistsException kept) {
        there = Optional.of(kept);
      }
    }
    if (made == 0 && there.isPresent()) {
      throw there.get();
    }
  }

  /// `meridian cert gateway`: creates a gateway's certificate.
  @Command(
      name = "gateway",
      description = "Creates a certificate for a gateway. It grants no rights of its own.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int gateway(
      @Option(
              names = "--host",
              split = ",",
              paramLabel = "HOST",
              description =
                  "Host names or addresses that clients use, comma-separated. Loopback is always included.")
          List<String> hosts,
      @Option(
              names = "--vouches",
              description =
                  "Let the gateway log users in by their certificates. Its key can then act as any user.")
          boolean vouches,
      @Mixin Lifetime lifetime,
      @Parameters(paramLabel = "NAME", description = "The gateway's name, also used for the files.")
          String name) {
    List<String> named = hosts == null ? List.of() : hosts;
    checkHosts(named);
    return execute(
        () -> {
          Authority.open(folder).signGateway(name, named, vouches, lifetime.fromNow());
          printFiles(name, "the gateway " + name + (vouches ? ", which can act as any user" : ""));
        });
  }

  /// `meridian cert client`: creates a client's certificate.
  @Command(
      name = "client",
      description = "Creates a certificate for a client.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int client(
      @Mixin Lifetime lifetime,
      @Parameters(paramLabel = "NAME", description = "The client's name, also used for the files.")
          String name) {
    return execute(
        () -> {
          Authority.open(folder).signClient(name, lifetime.fromNow());
          printFiles(name, "the client " + name);
        });
  }

  /// `meridian cert user`: creates a certificate that replaces a user's password.
  @Command(
      name = "user",
      description = "Creates a certificate whose holder logs in as a user, without a password.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int user(
      @Mixin Lifetime lifetime,
      @Parameters(paramLabel = "NAME", description = "The user's name, also used for the files.")
          String name) {
    return execute(
        () -> {
          Authority.open(folder).signUser(name, lifetime.fromNow());
          printFiles(name, "the user " + name);
        });
  }

  /// `meridian cert renew`: replaces a holder's key and certificate.
  @Command(
      name = "renew",
      description = {
        "Replaces a key and certificate with new ones for the same holder.",
        "Running processes read them within seconds, and connections stay open."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int renew(
      @Option(
              names = "--days",
              paramLabel = "DAYS",
              converter = DurationConverter.Days.class,
              description = "How long they are valid (default: as long as before).")
          Optional<Duration> lifetime,
      @Parameters(
              arity = "1..*",
              paramLabel = "NAME",
              description = "The base name of the files, such as node1.")
          List<String> names) {
    return execute(
        () -> {
          Authority authority = Authority.open(folder);
          names.forEach(
              authority::certificate); // check all names first, so that a typo changes nothing
          for (String name : names) {
            Identity holder =
                lifetime.isPresent()
                    ? authority.renew(name, Validity.lasting(lifetime.get()))
                    : authority.renew(name);
            printFiles(
                name,
                "renewed for %s, valid until %s, signed by %s"
                    .formatted(
                        holder,
                        authority.certificate(name).getNotAfter().toInstant(),
                        authority.name()));
          }
          warnAbout(authority, names);
        });
  }

  private void warnAbout(Authority signer, List<String> renewed) {
    PrintWriter err = spec.commandLine().getErr();
    Instant end = signer.certificate().getNotAfter().toInstant();
    if (renewed.stream()
        .anyMatch(name -> signer.certificate(name).getNotAfter().toInstant().isAfter(end))) {
      err.printf(
          "meridian: the authority expires first, at %s: replace it by then with `meridian cert rotate`%n",
          end);
    }
    signer
        .successor()
        .ifPresent(
            newer ->
                err.printf(
                    "meridian: ca.crt also has the newer %s, but ca.key is the old key: see `meridian cert rotate --help`%n",
                    newer.getSubjectX500Principal().getName()));
    err.flush();
  }

  /// `meridian cert revoke`: adds certificates to the revocation list.
  @Command(
      name = "revoke",
      description = {
        "Adds certificates to the revocation list, ca.crl.",
        "Copy that file beside ca.crt on every node, gateway and client. Within seconds, each of"
            + " them then closes the connections of these certificates, and refuses new ones. To"
            + " give the holder a new certificate, renew it afterwards."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int revoke(
      @Parameters(
              arity = "1..*",
              paramLabel = "NAME",
              description =
                  "The base name of a certificate's files, or the path of a file with"
                      + " certificates. A base name also revokes the certificates that renewals have"
                      + " replaced.")
          List<String> names) {
    return execute(
        () -> {
          Authority authority = Authority.open(folder);
          for (String name : names) {
            for (X509Certificate revoked : authority.revoke(name)) {
              print(
                  "revoked %s, serial number %x"
                      .formatted(
                          revoked.getSubjectX500Principal().getName(), revoked.getSerialNumber()));
            }
          }
          print(
              "Copy %s beside ca.crt on every node, gateway and client."
                  .formatted(folder.resolve("ca.crl")));
        });
  }

  /// The steps of an [AuthorityRotation], spelled as on the command line.
  enum Step {
    begin,
    renew,
    finish
  }

  /// `meridian cert rotate`: replaces the certificate authority of a running cluster.
  @Command(
      name = "rotate",
      description = {
        "Replaces the authority while the cluster runs, in three steps.",
        "",
        "  begin   creates the new authority, and adds it to ca.crt",
        "  renew   renews every certificate in the directory with the new authority",
        "  finish  removes the old authority from ca.crt",
        "",
        "After each step, copy the changed files to every node and client."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int rotate(
      @Option(
              names = "--days",
              paramLabel = "DAYS",
              converter = DurationConverter.Days.class,
              description =
                  "With the step begin: how many days the new authority is valid (default:"
                      + " ${DEFAULT-VALUE}).",
              defaultValue = AUTHORITY_DAYS)
          Duration lifetime,
      @Parameters(paramLabel = "STEP", description = "${COMPLETION-CANDIDATES}.") Step step) {
    AuthorityRotation rotation = new AuthorityRotation(folder);
    Path trusted = folder.resolve("ca.crt");
    return execute(
        () ->
            print(
                switch (step) {
                  case begin -> begin(rotation, trusted, Validity.lasting(lifetime));
                  case renew ->
                      "%s now signs.%nCopy each certificate and key to its holder, then run `meridian cert rotate finish`."
                          .formatted(rotation.renew(name -> printFiles(name, "renewed")).name());
                  case finish ->
                      "%s now trusts %s, and no longer the old authority.%nCopy it to every node and client."
                          .formatted(trusted, rotation.finish().name());
                }));
  }

  private String begin(AuthorityRotation rotation, Path trusted, Validity validity)
      throws IOException {
    String federationSteps =
        MemberFiles.saveFirstAuthority(folder)
            .map(
                copy ->
                    "%nIn a federation, do this first:%n  - In the first cluster file, name %s instead of %s, or servers cannot restart.%n  - Have a cluster file with the new %2$s approved, or peers will refuse your servers."
                        .formatted(copy, trusted))
            .orElse("");
    return "%s now also trusts %s.%nCopy it to every node and client, then run `meridian cert rotate renew`.%s"
        .formatted(trusted, rotation.begin(validity).name(), federationSteps);
  }

  /// The body of a subcommand.
  private interface CertAction {
    void run() throws IOException, BadConfig;
  }

  private int execute(CertAction making) {
    PrintWriter err = spec.commandLine().getErr();
    try {
      making.run();
      return ExitCode.OK;
    } catch (FileAlreadyExistsException there) {
      err.println("meridian: " + there.getFile() + " already exists and is not overwritten");
      return ExitCode.CANNOT_CREATE;
    } catch (IllegalArgumentException wrong) {
      err.println("meridian: " + wrong.getMessage());
      return ExitCode.USAGE;
    } catch (IOException | BadConfig failure) {
      return ProcessFailure.report(failure, err);
    }
  }

  private void printFiles(String name, String whose) {
    Path files = folder.resolve(name);
    print("%s.crt, %s.key: %s".formatted(files, files, whose));
  }

  private void print(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }
}
