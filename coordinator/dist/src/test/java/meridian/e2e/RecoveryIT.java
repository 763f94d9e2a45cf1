package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.cli.admin.AdminCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.harness.cluster.Processes;
import meridian.model.Key;
import meridian.model.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Runs every command of `docs/operate/recovery.md`, section by section, after the disaster that it
/// is for. Only the ports are changed. A process has the name of its data directory, or of its
/// command.
@Timeout(400)
class RecoveryIT {
  private static final String PROGRAM = "./meridian ";
  private static final List<String> PAGE_PORTS = List.of("7101", "7102", "7103", "7105", "7400");
  private static final List<Key> KEYS = List.of(Key.utf8("a"), Key.utf8("z"));
  private static final long START_SECONDS = 90;
  private static final long LOOK_MILLIS = 100;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final Map<String, List<String>> sections = new LinkedHashMap<>();
  private List<Integer> ports = List.of();
  private int disksLost;

  @Test
  void thePageLeadsFromEachDisasterToAServingCluster() throws Exception {
    ports = Processes.freePorts(PAGE_PORTS.size());
    readPage();
    Files.writeString(
        folder.resolve("cluster.yaml"),
        onFreePorts(
            """
            cluster: shop
            nodes:
              - {id: 1, region: oregon, host: 127.0.0.1, port: 7101}
              - {id: 2, region: belgium, host: 127.0.0.1, port: 7102}
              - {id: 3, region: taiwan, host: 127.0.0.1, port: 7103}
            shards: {split: [m], replicas: 3}
            """));
    try (Processes processes = new Processes(folder)) {
      List<String> preparation = take("Prepare");
      run(processes, preparation.subList(0, preparation.size() - 1));
      write("in the backup");
      run(processes, List.of(preparation.getLast()));
      admin("auto", "--balance", "off");
      write("after the backup");

      lose(processes, "n3");
      run(processes, take("A disk is lost"));
      awaitNodes("n3 .* retired", "n4 +taiwan .* up +3 ");

      lose(processes, "n2");
      run(processes, take("A machine is lost"));
      awaitNodes("n2 .* retired", "n5 +belgium .* up +3 ");
      assertValues("7105", "after the backup");

      lose(processes, "n3");
      processes.kill("n5");
      run(processes, take("A majority is lost"));
      awaitNodes("n4 .* retired", "n5 .* retired", "n6 .* up +3 ", "n7 .* up +3 ");
      List<String> restoration = take("Everything is lost");
      run(processes, List.of(restoration.getLast()));
      assertValues("7400", "after the backup");

      for (String server : List.of("n1", "n2", "n3")) {
        lose(processes, server);
      }
      run(processes, restoration.subList(0, restoration.size() - 1));
      assertEquals(69, processes.exitCode("coordinator"));
      assertTrue(processes.said("coordinator").contains("belong to another cluster"));
      run(processes, List.of(restoration.getLast()));
      assertValues("7400", "in the backup");

      write("in the new cluster");
      processes.start("n5", "server", "--data", "n5");
      processes.awaitSaid("n5", "belong to different clusters", START_SECONDS);
      assertValues("7101", "in the new cluster");
      assertFalse(admin("nodes").contains("n5"));
    }
    assertEquals(Set.of(), sections.keySet(), "sections whose commands were not run");
  }

  private void readPage() throws IOException {
    Path page =
        Stream.of("../../docs", "docs")
            .map(place -> Path.of(place, "operate/recovery.md"))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow();
    String heading = "";
    for (String line : Files.readAllLines(page)) {
      if (line.startsWith("## ")) {
        heading = line.substring("## ".length());
      } else if (line.strip().startsWith(PROGRAM)) {
        sections
            .computeIfAbsent(heading, any -> new ArrayList<>())
            .add(onFreePorts(line.strip().substring(PROGRAM.length())));
      }
    }
  }

  private String onFreePorts(String text) {
    return Pattern.compile("\\b(" + String.join("|", PAGE_PORTS) + ")\\b")
        .matcher(text)
        .replaceAll(port -> String.valueOf(ports.get(PAGE_PORTS.indexOf(port.group()))));
  }

  private List<String> take(String heading) {
    return Optional.ofNullable(sections.remove(heading)).orElseThrow();
  }

  /// Servers start together, and are waited for before the next command of another kind.
  private void run(Processes processes, List<String> commands) throws Exception {
    List<String> starting = new ArrayList<>();
    for (String command : commands) {
      String[] words = command.split(" +", -1);
      if (words[0].equals("server") || words[0].equals("coordinator")) {
        int data = List.of(words).indexOf("--data");
        String name = data < 0 ? words[0] : words[data + 1].substring("./".length());
        Files.deleteIfExists(processes.log(name));
        processes.start(name, words);
        starting.add(name);
        continue;
      }
      awaitStarted(processes, starting);
      if (words[0].equals("admin")) {
        admin(Arrays.copyOfRange(words, 1, words.length));
      } else {
        processes.start(words[0], words);
        assertEquals(0, processes.exitCode(words[0], START_SECONDS), processes.said(words[0]));
      }
    }
    awaitStarted(processes, starting);
  }

  private static void awaitStarted(Processes processes, List<String> starting) throws Exception {
    for (String name : starting) {
      processes.awaitSaid(name, "listens on", START_SECONDS);
    }
    starting.clear();
  }

  /// A command is refused until the cluster has noticed that a server is gone, or has joined.
  private String admin(String... arguments) throws InterruptedException {
    List<String> all = new ArrayList<>(List.of(arguments));
    if (!all.contains("--at")) {
      all.addAll(List.of("--at", onFreePorts("127.0.0.1:7101")));
    }
    long due = System.nanoTime() + START_SECONDS * 1_000_000_000L;
    while (true) {
      StringWriter said = new StringWriter();
      PrintWriter out = new PrintWriter(said, true);
      var command = new CommandLine(new AdminCommand()).setOut(out).setErr(out);
      if (command.execute(all.toArray(String[]::new)) == 0) {
        return said.toString();
      }
      assertTrue(System.nanoTime() - due < 0, () -> all + ": " + said);
      Thread.sleep(LOOK_MILLIS);
    }
  }

  private void awaitNodes(String... rows) throws InterruptedException {
    Predicate<String> isReached =
        table -> Stream.of(rows).allMatch(row -> Pattern.compile(row).matcher(table).find());
    long due = System.nanoTime() + START_SECONDS * 1_000_000_000L;
    for (String table = admin("nodes"); !isReached.test(table); table = admin("nodes")) {
      assertTrue(System.nanoTime() - due < 0, table);
      Thread.sleep(LOOK_MILLIS);
    }
  }

  private void lose(Processes processes, String server) throws Exception {
    processes.kill(server);
    Files.move(folder.resolve(server), folder.resolve("lost" + ++disksLost));
  }

  /// A process listens before its cluster has started.
  private Database connect(String port) {
    return Meridian.connect(
        onFreePorts("meridian://127.0.0.1:" + port),
        Options.defaults().withConnectTimeout(Duration.ofSeconds(START_SECONDS)));
  }

  private void write(String text) {
    try (Database db = connect("7101")) {
      KEYS.forEach(key -> db.put(key, Value.utf8(text)));
    }
  }

  private void assertValues(String port, String text) {
    try (Database db = connect(port)) {
      KEYS.forEach(key -> assertEquals(Optional.of(Value.utf8(text)), db.get(key)));
    }
  }
}
