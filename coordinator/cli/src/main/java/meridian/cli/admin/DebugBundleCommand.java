package meridian.cli.admin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import meridian.admin.AdminException;
import meridian.admin.DebugRequest;
import meridian.admin.RecordJson;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.UpgradeStatus;
import meridian.exit.ExitCode;
import meridian.files.PrivateFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `meridian admin debug-bundle`. The cluster may be unhealthy, so the command collects the
/// available diagnostics and lists the missing ones.
@Command(
    name = "debug-bundle",
    description = {
      "Writes the configuration, metrics, events and thread dumps of all servers to a ZIP file.",
      "It has no secrets or values, and no keys except shard boundaries and policy prefixes."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:the bundle is complete",
      " 1:it was written, but lacks what its missing.txt lists",
      ExitCode.HELP_USAGE,
      "69:the server in --at is unreachable",
      "73:the file exists, or cannot be written",
      ExitCode.HELP_NO_PERMISSION
    },
    footerHeading = "%nExample:%n",
    footer = "  meridian admin debug-bundle debug.zip --at 127.0.0.1:8101",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class DebugBundleCommand extends ClusterCommand {
  @Parameters(paramLabel = "FILE", description = "The file to create.")
  private Path file = Path.of("");

  private final List<String> missing = new ArrayList<>();
  private int exitCode;

  @Override
  void run() throws AdminException, InterruptedException {
    missing.clear();
    UpgradeStatus cluster = send(Routes.UPGRADE, new Request.None());
    try {
      write(cluster);
      printResult("wrote " + file + (missing.isEmpty() ? "" : ", which is incomplete"));
      exitCode = missing.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    } catch (IOException failure) {
      note("error: cannot write " + file + ": " + explain(failure));
      exitCode = ExitCode.CANNOT_CREATE;
    }
  }

  @Override
  int exitCode() {
    return exitCode;
  }

  private static String explain(IOException failure) {
    return switch (failure) {
      case FileAlreadyExistsException _ -> "it exists; choose another name";
      case NoSuchFileException _ -> "its directory does not exist";
      case AccessDeniedException _ -> "permission denied";
      default -> String.valueOf(failure.getMessage());
    };
  }

  private void write(UpgradeStatus cluster) throws IOException, InterruptedException {
    PrivateFiles.SECRETS.create(file);
    try (var zip = new ZipOutputStream(Files.newOutputStream(file))) {
      add(zip, "upgrade.json", RecordJson.pretty(cluster));
      for (UpgradeStatus.Server server : cluster.servers()) {
        var request = new DebugRequest(Optional.of(server.node()));
        for (var part :
            fetch(server.node(), Routes.DEBUG, request).orElseGet(TreeMap::new).entrySet()) {
          add(zip, server.node() + "/" + part.getKey(), part.getValue());
        }
      }
      addJson(zip, "map.json", Routes.MAP);
      addJson(zip, "events.json", Routes.EVENTS);
      if (!missing.isEmpty()) {
        add(zip, "missing.txt", String.join("\n", missing) + "\n");
      }
    } catch (IOException | InterruptedException | RuntimeException failure) {
      Files.deleteIfExists(file);
      throw failure;
    }
  }

  private void addJson(ZipOutputStream zip, String name, Route<Request.None, ?> route)
      throws IOException, InterruptedException {
    Optional<?> answer = fetch(name, route, new Request.None());
    if (answer.isPresent()) {
      add(zip, name, RecordJson.pretty(answer.get()));
    }
  }

  private <Q extends Request, A> Optional<A> fetch(String name, Route<Q, A> route, Q request)
      throws InterruptedException {
    note("collecting " + name);
    try {
      return Optional.of(send(route, request));
    } catch (AdminException failure) {
      missing.add(name + ": " + failure.getMessage());
      note("missing " + missing.getLast());
      return Optional.empty();
    }
  }

  private static void add(ZipOutputStream zip, String name, String text) throws IOException {
    if (!name.matches("(\\w+/)?\\w[\\w.-]*")) {
      throw new IOException("a server has sent an invalid file name");
    }
    zip.putNextEntry(new ZipEntry(name));
    zip.write(text.getBytes(StandardCharsets.UTF_8));
  }

  private void note(String line) {
    spec.commandLine().getErr().println(line);
    spec.commandLine().getErr().flush();
  }
}
