package meridian.gateway.kv;

import static meridian.gateway.access.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.gateway.access.TestServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the examples of the manual. Each block starts with a balance of 50, and a comment gives
/// part of the expected output.
@Tag("slow")
@Timeout(300)
class HttpPageTest {
  private static final Pattern BLOCK = Pattern.compile("(?s)```(\\w+)\n(.*?)```");
  private static final Pattern EXPECTED = Pattern.compile(" (?:#|//) (.*)");

  @TempDir private Path work;
  private static TestServer server;
  private static TestPort port;
  private static JsonClient api;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    server = new TestServer(folder);
    port = new TestPort(server.callers());
    api = port.client;
    eventually(
        () -> api.post("put", "{'key': 'ready', 'value': '', 'ttl': '1h'}").statusCode() == 200);
  }

  @AfterAll
  static void stop() {
    port.close();
    server.close();
  }

  @Test
  void curl() throws Exception {
    runCommands("curl");
  }

  @Test
  void grpcurl() throws Exception {
    runCommands("grpcurl");
  }

  @Test
  void python() throws Exception {
    runSource("python", "python3", "", "example.py");
  }

  @Test
  void javaScript() throws Exception {
    runSource("js", "node", "", "example.mjs");
  }

  @Test
  void go() throws Exception {
    runSource("go", "go", "run", "example.go");
  }

  private void runCommands(String program) throws Exception {
    for (String block : blocks("sh", program)) {
      api.ok("put", "{'key': 'alice', 'value': '50'}");
      for (String command : block.split("\n(?! )", -1)) {
        if (command.startsWith(program)) {
          run(command, command);
        }
      }
    }
  }

  private void runSource(String language, String program, String verb, String file)
      throws Exception {
    for (String block : blocks(language, program)) {
      api.ok("put", "{'key': 'alice', 'value': '50'}");
      Files.writeString(work.resolve(file), block);
      run(String.join(" ", program, verb, file), block);
      assertEquals(List.of("40"), api.values("alice"));
    }
  }

  private static List<String> blocks(String language, String program) throws IOException {
    Assumptions.assumeTrue(
        Stream.of(System.getenv("PATH").split(":", -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
        program + " is not on the PATH");
    Path page =
        Stream.of("../../docs", "docs")
            .map(docs -> Path.of(docs, "develop/http.md"))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow();
    String text =
        (Files.readString(page) + Files.readString(page.resolveSibling("http-locks.md")))
            .replace("localhost:6101", "127.0.0.1:" + port.server.port());
    List<String> blocks =
        BLOCK
            .matcher(text)
            .results()
            .filter(block -> block.group(1).equals(language))
            .map(block -> block.group(2))
            .toList();
    assertFalse(blocks.isEmpty(), language);
    return blocks;
  }

  private void run(String command, String source) throws Exception {
    Path log = work.resolve("output");
    Process process =
        new ProcessBuilder("sh", "-c", "exec " + command)
            .directory(work.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      int code = process.waitFor();
      String output = Files.readString(log);
      assertEquals(0, code, output);
      assertFalse(output.contains("{\"error\":{\"reason\""), output);
      EXPECTED
          .matcher(source)
          .results()
          .forEach(expected -> assertTrue(output.contains(expected.group(1)), output));
    } finally {
      process.destroyForcibly();
    }
  }
}
