package meridian.cli.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.exit.ExitCode;
import meridian.server.ProcessFailure;
import meridian.server.auth.PasswordReset;
import meridian.server.auth.Secrets;
import meridian.server.host.NodeIdentitySetup;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.DataDirectory;
import meridian.storage.lmdb.LmdbStores;
import meridian.storage.lmdb.StorageKeys;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian offline`: repairs the data directory of a stopped server.
@Command(
    name = "offline",
    description = "Repairs the data directory of a stopped server.",
    footerHeading = "%nExample:%n",
    footer = "  meridian offline reset-password --data ./n1",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class OfflineCommand implements Runnable {
  private static final String DATA = "The server's data directory.";

  @Spec private CommandSpec spec;

  private interface Repair {
    String run(DataDirectory locked) throws IOException;
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "missing subcommand: accept-copy, reset-password, restore-stores or unfence");
  }

  @Command(
      name = "reset-password",
      description = {
        "Gives an administrator a new password, and prints it.",
        "It takes effect when the server starts, even without a majority. The user becomes an administrator if necessary, and loses its tokens."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int resetPassword(
      @Option(names = "--data", required = true, paramLabel = "DIR", description = DATA) Path data,
      @Option(
              names = "--user",
              paramLabel = "NAME",
              defaultValue = "root",
              description = "The administrator whose password to reset (default: root).")
          String user,
      @Option(
              names = "--password-file",
              paramLabel = "FILE",
              description = UserCommand.PASSWORD_FILE)
          Optional<Path> file) {
    String password =
        file.map(from -> UserCommand.readPassword(spec, from)).orElseGet(Secrets::generate);
    return repair(
        data,
        locked -> {
          if (!locked.uses(Feature.USERS)) {
            throw new IllegalArgumentException(
                "this server knows of no users: create the first with `meridian init-users`");
          }
          PasswordReset.request(data, user, password);
          return file.isPresent() ? user + ": done" : password;
        });
  }

  @Command(
      name = "restore-stores",
      description =
          "Puts back the stores that the server has set aside as damaged, unless it has voted since.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int restoreStores(
      @Option(names = "--data", required = true, paramLabel = "DIR", description = DATA) Path data,
      @Option(
              names = "--" + StorageKeys.OPTION,
              paramLabel = "FILE",
              defaultValue = "${env:MERIDIAN_STORAGE_KEY_FILE}",
              description = "The keys of an encrypted directory.")
          Optional<Path> keyFile) {
    return repair(
        data,
        keyFile,
        locked -> {
          LmdbStores.takeBack(locked);
          return "the stores are back: start the server";
        });
  }

  @Command(
      name = "unfence",
      description = {
        "Lets a fenced server start again, to read what a recovery has lost.",
        "It is fenced again as soon as it reaches the recovered cluster."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int unfence(
      @Option(names = "--data", required = true, paramLabel = "DIR", description = DATA)
          Path data) {
    return repair(
        data,
        _ ->
            nodeDirectories(data).stream().filter(NodeIdentitySetup::unfence).toList().isEmpty()
                ? "the server is not fenced"
                : "the server can start, apart from the recovered cluster");
  }

  @Command(
      name = "accept-copy",
      description = {
        "Lets a server start from a directory that is refused as an old copy.",
        "Use it only if the cluster cannot do without that directory. Every shard of this server can lose commits that are later than the copy."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int acceptCopy(
      @Option(names = "--data", required = true, paramLabel = "DIR", description = DATA) Path data,
      @Option(names = "--force-data-loss", description = "Confirm that commits may be lost.")
          boolean isForced) {
    return repair(
        data,
        _ -> {
          if (!isForced) {
            throw new IllegalArgumentException(
                "this can lose commits: prefer an empty directory, or add --force-data-loss");
          }
          nodeDirectories(data).forEach(NodeIdentitySetup::acceptCopy);
          return "the server can start, and its peers will refuse all other copies";
        });
  }

  private static List<Path> nodeDirectories(Path data) throws IOException {
    Path siblings = data.resolve("siblings");
    try (Stream<Path> folders =
        Files.isDirectory(siblings) ? Files.list(siblings) : Stream.empty()) {
      return Stream.concat(Stream.of(data), folders).toList();
    }
  }

  private int repair(Path data, Repair repair) {
    return repair(data, Optional.empty(), repair);
  }

  private int repair(Path data, Optional<Path> keyFile, Repair repair) {
    try (DataDirectory locked = DataDirectory.openExisting(data, keyFile.map(StorageKeys::read))) {
      requireOwner(locked.state());
      spec.commandLine().getOut().println(repair.run(locked));
      return ExitCode.OK;
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(
          spec.commandLine(), String.valueOf(invalid.getMessage()), invalid);
    } catch (IOException | StoreUnusable failure) {
      return ProcessFailure.report(failure, spec.commandLine().getErr());
    }
  }

  /// Refuses root on another user's directory, since the server could not read root's files.
  private static void requireOwner(Path store) throws IOException {
    String owner = Files.getOwner(store).getName();
    if ("root".equals(System.getProperty("user.name")) && !owner.equals("root")) {
      throw new IllegalArgumentException(
          "run this command as " + owner + ", who owns the data directory");
    }
  }
}
