package meridian.harness.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// A temporary directory in which database servers run. They refuse to run as root.
record ServerHome(Path path) {
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  static ServerHome in(Path path) throws IOException {
    if (IS_ROOT) {
      Files.setOwner(
          path,
          path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    }
    return new ServerHome(path);
  }

  /// A shell command that runs a program here.
  String command(String program) {
    return "cd '" + path + "' && exec " + (IS_ROOT ? "runuser -u nobody -- " : "") + program;
  }

  Process start(String program) throws IOException {
    return new ProcessBuilder("sh", "-c", command(program)).redirectErrorStream(true).start();
  }

  void run(String program) throws IOException {
    Process process = start(program);
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.onExit().join().exitValue(), output);
  }
}
