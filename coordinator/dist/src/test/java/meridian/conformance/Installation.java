package meridian.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.files.FileTrees;
import meridian.launch.ChildProcess;

/// A project outside the checkout with a client's package, its driver and its README's example.
record Installation(Language language, Path folder) {
  private static final int TOOL_MISSING = 69;
  private static final List<Installation> INSTALLED = new CopyOnWriteArrayList<>();
  private static final List<String> MISSING_TOOLS = new CopyOnWriteArrayList<>();
  private static final CompletableFuture<Void> READY =
      Tasks.start("installation", Installation::installAll);

  /// Returns the installations that all tests share. It skips the test if a tool is missing.
  static List<Installation> all() {
    READY.join();
    assumeTrue(MISSING_TOOLS.isEmpty(), MISSING_TOOLS::toString);
    return List.copyOf(INSTALLED);
  }

  private static void installAll() throws IOException {
    Path root = Files.createTempDirectory("meridian-clients");
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> Tasks.each(List.of(root), FileTrees::delete)));
    Tasks.each(
        List.of(Language.values()),
        language -> {
          var installation = new Installation(language, root.resolve(language.toString()));
          installation.install();
          INSTALLED.add(installation);
        });
  }

  void install() throws IOException, InterruptedException {
    save(
        "driver",
        Files.readString(language.sources().resolve("conformance/driver." + language.extension)));
    save("example", example());
    String script = "\"$PACKAGE_CLIENT\" " + language + " .\n" + language.installScript;
    try (var child = ChildProcess.start(shell(script), folder.resolve("install.log"))) {
      int code = child.process().waitFor();
      if (code == TOOL_MISSING) {
        MISSING_TOOLS.add(child.logTail());
      } else {
        assertEquals(0, code, child::logTail);
      }
    }
  }

  /// The README's example, with the variable `GATEWAYS` in place of the addresses of `dev`.
  private String example() throws IOException {
    String code =
        Files.readString(language.sources().resolve("README.md")).split("```\\w*\n", -1)[1];
    assertTrue(code.lines().count() < 50, "the example should have fewer than 50 lines");
    String addresses = "\"localhost:6101,localhost:6102,localhost:6103\"";
    assertTrue(code.contains(addresses), code);
    return switch (language) {
      case PYTHON -> code.replace(addresses, "os.environ['GATEWAYS']");
      case GO ->
          code.replace(addresses, "os.Getenv(`GATEWAYS`)").replace("import (", "import (`os`");
      case TYPESCRIPT -> code.replace(addresses, "process.env.GATEWAYS!");
    };
  }

  private void save(String program, String code) throws IOException {
    Files.writeString(
        Files.createDirectories(folder.resolve(program)).resolve("main." + language.extension),
        code);
  }

  /// The command that runs `driver` or `example`.
  ProcessBuilder command(String program) {
    return shell("exec " + language.runCommand.formatted(program));
  }

  /// The command that runs a program that was added after the installation.
  ProcessBuilder buildAndRun(String program) {
    return language == Language.GO ? shell("exec go run ./" + program) : command(program);
  }

  private ProcessBuilder shell(String script) {
    var builder = new ProcessBuilder("sh", "-ec", script).directory(folder.toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("MERIDIAN_"));
    environment.put(
        "PACKAGE_CLIENT", language.sources().resolveSibling("package-client").toString());
    environment.putAll(
        Map.of("PYTHONPATH", folder.toString(), "GO111MODULE", "on", "GOPROXY", "off"));
    environment.putIfAbsent(
        "NODE_PATH", Language.TYPESCRIPT.sources().resolve("node_modules").toString());
    return builder;
  }

  @Override
  public String toString() {
    return language.toString();
  }
}
