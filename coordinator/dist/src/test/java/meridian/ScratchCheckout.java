package meridian;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import meridian.tidy.Sources;

/// A Git repository with copies of the release scripts, and stand-ins for the commands that they
/// run.
record ScratchCheckout(Path root) {
  static ScratchCheckout with(Path root, String files) throws Exception {
    var checkout = new ScratchCheckout(root);
    checkout.run(
        0, "git init -q && mkdir target && tar -cC \"$SOURCES\" .gitignore " + files + " | tar -x");
    return checkout;
  }

  /// Commits a script that records its call, and then runs `body`.
  void standIn(String file, String body) throws Exception {
    Files.writeString(
        root.resolve(file), "#!/usr/bin/env bash\necho \"$0 $*\" >>target/calls\n" + body);
    assertTrue(root.resolve(file).toFile().setExecutable(true));
    run(0, "git add -A && git -c user.name=a -c user.email=a@example.com commit -qm change");
  }

  /// Runs a shell command, checks its exit code, and returns its output.
  String run(int exitCode, String command) throws Exception {
    var builder =
        new ProcessBuilder("sh", "-c", command).directory(root.toFile()).redirectErrorStream(true);
    builder.environment().put("SOURCES", Sources.root().toAbsolutePath().toString());
    builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(exitCode, process.waitFor(), output);
    return output;
  }

  /// Returns the new calls of stand-ins. Throws if the real `meridian` cannot parse one of its own.
  List<String> takeCalls() throws Exception {
    List<String> calls =
        run(0, "touch target/calls; cat target/calls; rm target/calls").lines().toList();
    calls.stream().filter(call -> call.startsWith("./meridian ")).forEach(ScratchCheckout::parse);
    return calls;
  }

  static void parse(String call) {
    String[] arguments = call.strip().split(" ", 2)[1].split(" ", -1);
    Main.commandLine(arguments).parseArgs(arguments);
  }
}
