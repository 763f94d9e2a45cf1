package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Version;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Unpacks what a user downloads, and runs it as a user would.
class ReleaseArchiveIT {
  private static final String TOP = "meridian-" + Version.CURRENT;

  /// Makes the launcher use this test's JDK, without the startup cache.
  private static final Map<String, String> JAVA =
      Map.of("MERIDIAN_JAVA_HOME", System.getProperty("java.home"), "MERIDIAN_QUICK_START", "off");

  @TempDir private static Path folder;

  record Ran(int exitCode, String output) {}

  @BeforeAll
  static void unpack() throws Exception {
    var unpacked = run(Map.of(), "tar", "-xzf", System.getProperty("meridian.archive"));
    assertEquals(new Ran(0, ""), unpacked);
  }

  @Test
  void holdsOneFolder() throws IOException {
    try (var inTop = Files.list(folder.resolve(TOP));
        var top = Files.list(folder)) {
      assertEquals(1, top.count());
      var names = inTop.map(file -> file.getFileName().toString()).sorted().toList();
      assertEquals(
          List.of(
              "LICENSE",
              "README.md",
              "THIRD-PARTY.txt",
              "docs",
              "driver",
              "examples",
              "lib",
              "meridian",
              "proto",
              "terraform"),
          names);
    }
  }

  @Test
  void holdsTheLicenceOfEveryLibrary() throws IOException {
    String licences = Files.readString(folder.resolve(TOP + "/THIRD-PARTY.txt"));
    for (Path file : entries(folder.resolve(TOP + "/lib"))) {
      String name = String.valueOf(file.getFileName());
      if (name.endsWith(".jar") && !name.startsWith("meridian-")) {
        assertTrue(licences.contains(name + "\n  Licence: "), name);
      }
    }
    for (String text :
        List.of(
            "PostgreSQL Global Development Group",
            "OpenLDAP Public License",
            "NOTICE in jackson-core")) {
      assertTrue(licences.contains(text), text);
    }
  }

  /// The assembly descriptor lists the file types to include, so a file of a new type would be
  /// omitted.
  @Test
  void holdsEveryTrackedPageAndTerraformFile() throws Exception {
    Path checkout = ArgumentEncodingCheckTest.script().toRealPath().getParent();
    assumeTrue(Files.exists(checkout.resolve(".git")), "this is not a Git checkout");
    Ran tracked = run(Map.of(), "git", "-C", checkout.toString(), "ls-files", "docs", "terraform");
    assertEquals(0, tracked.exitCode(), tracked::output);
    List<String> missing =
        tracked
            .output()
            .lines()
            .filter(file -> !file.endsWith(".gitignore"))
            .filter(file -> Files.exists(checkout.resolve(file)))
            .filter(file -> Files.notExists(folder.resolve(TOP).resolve(file)))
            .toList();
    assertEquals(List.of(), missing, "add them to release.xml");
  }

  /// Runs the release's assembly descriptor on a tree with the secrets that examples and commands
  /// leave behind.
  @Test
  void noKeyStateOrVariableFileGetsIn(@TempDir Path tree) throws Exception {
    List<String> secrets =
        List.of(
            "certs/ca.key",
            "certs/ca.crt",
            "certs/root.password",
            "tls.pem",
            "terraform.tfstate",
            "terraform.tfstate.backup",
            "terraform.tfvars",
            "prod.auto.tfvars.json",
            "tfplan",
            "override.tf",
            ".terraform/modules/a/main.tf",
            ".env",
            "credentials.json",
            "n1/FORMAT");
    String example = "terraform/examples/three-regions/";
    for (String place :
        List.of("", "docs/", example, "target/release/", "txn-client/examples/job-queue/src/")) {
      for (String secret : secrets) {
        write(tree.resolve(place + secret), "secret");
      }
    }
    write(tree.resolve(example + "main.tf"), "");
    Files.createDirectory(tree.resolve(".mvn"));
    write(tree.resolve("target/lib/a.jar"), "");
    write(
        tree.resolve("pom.xml"),
        """
        <project><modelVersion>4.0.0</modelVersion>
        <groupId>a</groupId><artifactId>a</artifactId><version>0</version><packaging>pom</packaging>
        <build><plugins><plugin><artifactId>maven-assembly-plugin</artifactId><version>3.7.1</version>
        <configuration><descriptors><descriptor>%s</descriptor></descriptors></configuration>
        </plugin></plugins></build></project>
        """
            .formatted(
                ArgumentEncodingCheckTest.script()
                    .toRealPath()
                    .resolveSibling("coordinator/dist/src/main/assembly/release.xml")));
    Ran built =
        run(
            Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "MAVEN_OPTS",
                "-XX:TieredStopAtLevel=1"),
            System.getProperty("maven.home") + "/bin/mvn",
            "-q",
            "-Dmaven.repo.local=" + System.getProperty("maven.repo.local"),
            "-f",
            tree.resolve("pom.xml").toString(),
            "assembly:single");
    assertEquals(0, built.exitCode(), built::output);
    Ran packed = run(Map.of(), "tar", "-tzf", tree.resolve("target/a-0-release.tar.gz").toString());
    assertEquals(
        List.of("a-0/lib/a.jar", "a-0/" + example + "main.tf"),
        packed.output().lines().filter(entry -> !entry.endsWith("/")).sorted().toList());
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  @Test
  void holdsWhateverItsPagesLinkTo() throws IOException {
    Pattern link = Pattern.compile("]\\((?!https?:)([^)#\\s]+)");
    List<Path> pages;
    try (var files = Files.walk(folder.resolve(TOP))) {
      pages = files.filter(file -> file.toString().endsWith(".md")).toList();
    }
    assertTrue(pages.size() > 15, pages::toString);
    for (Path page : pages) {
      List<String> dead =
          link.matcher(Files.readString(page))
              .results()
              .map(found -> found.group(1))
              .filter(to -> Files.notExists(page.resolveSibling(to)))
              .toList();
      assertEquals(List.of(), dead, page::toString);
    }
  }

  /// The scripts that the manual mentions must be executable.
  @Test
  void holdsScriptsThatRun() {
    for (String script : List.of("terraform/check", "terraform/image/build")) {
      assertTrue(Files.isExecutable(folder.resolve(TOP).resolve(script)), script);
    }
  }

  @Test
  void printsItsVersion() throws Exception {
    assertEquals(
        new Ran(0, "meridian " + Version.CURRENT),
        run(JAVA, "./" + TOP + "/meridian", "--version"));
  }

  @Test
  void runsThroughALink() throws Exception {
    Files.createSymbolicLink(folder.resolve("linked"), Path.of(TOP, "meridian"));
    try {
      assertEquals(0, run(JAVA, "./linked", "--version").exitCode());
    } finally {
      Files.delete(folder.resolve("linked"));
    }
  }

  @Test
  void handsOnTheExitCode() throws Exception {
    assertEquals(64, run(JAVA, "./" + TOP + "/meridian", "no-such-command").exitCode());
  }

  /// A transaction's timing and the error of a failed `cas` go to standard error.
  @Test
  void givesAScriptItsResultsAndNothingElse() throws Exception {
    String dev = "./" + TOP + "/meridian dev --ephemeral --no-delay -e 'put a 1; get a; cas a 2 3'";
    assertEquals(
        new Ran(4, "ok\n1\nnot set: it holds 1"), run(JAVA, "sh", "-c", dev + " 2>/dev/null"));
  }

  /// If the command reported success, a script would continue with missing output.
  @Test
  void endsWithAnErrorWhereItsOutputIsLost(@TempDir Path inputs) throws Exception {
    Path history =
        Files.writeString(
            inputs.resolve("history.edn"),
            """
            {:type :invoke, :f :txn, :process 0, :value [[:w 1 1]]}
            {:type :ok, :f :txn, :process 0, :value [[:w 1 1]]}
            """);
    String meridian = "./" + TOP + "/meridian ";
    for (String command : List.of("--version", "shell --help", "check " + history)) {
      Ran lost = run(JAVA, "sh", "-c", meridian + command + " > /dev/full");
      assertEquals(74, lost.exitCode(), command);
      assertTrue(lost.output().contains("No space left on device"), lost::output);
    }
    Ran enough = run(JAVA, "sh", "-c", "(" + meridian + "--help; echo $? >&2) | true");
    assertFalse(enough.output().contains("could not be written"), enough::output);
  }

  @Test
  void saysInOneLineThatTheJdkItWasGivenWillNotDo() throws Exception {
    var ran = run(Map.of("MERIDIAN_JAVA_HOME", "/nowhere"), "./" + TOP + "/meridian", "--version");
    assertEquals(
        new Ran(69, "meridian: MERIDIAN_JAVA_HOME=/nowhere is not a JDK 25 or newer"), ran);
  }

  /// With different options, the JVM must silently ignore its startup cache.
  @Test
  @Tag("extended")
  void startsWithWhatItHasKeptUnlessThatDoesNotFit() throws Exception {
    String meridian = "./" + TOP + "/meridian";
    Path kept = folder.resolve(TOP + "/lib/kept.aot");
    String[] dev = {meridian, "dev", "--ephemeral", "--no-delay", "-o", "csv", "-e", "get a"};
    var usual = new TreeMap<>(JAVA);
    usual.remove("MERIDIAN_QUICK_START");
    Ran first = run(usual, dev);
    assertEquals(0, first.exitCode(), first::output);
    assertTrue(Files.size(kept) > 0);
    assertTrue(first.output().startsWith("meridian: making a cache"), first::output);
    Ran quick = new Ran(0, first.output().lines().skip(1).collect(Collectors.joining("\n")));
    var otherwise = new TreeMap<>(JAVA);
    otherwise.put("MERIDIAN_JAVA_OPTS", "-XX:-UseCompactObjectHeaders");
    assertEquals(quick, run(otherwise, dev));
    Files.write(kept, new byte[9]);
    assertEquals(quick, run(JAVA, dev), "what is damaged does not fit either");
  }

  @Test
  @Tag("extended")
  void isMeasuredInTurnsWithAnotherRelease() throws Exception {
    var load = List.of("--workload=put", "--clients=4", "--keys=100", "--warm-up=0");
    var length = List.of("--seconds=0.2", "--rounds=1", "--no-wide-area", "--format=csv");
    var command = List.of("./" + TOP + "/meridian", "bench", "--processes=1", "--peer=" + TOP);
    var all = Stream.of(command, load, length).flatMap(List::stream).toArray(String[]::new);
    Ran ran = run(JAVA, all);
    assertEquals(0, ran.exitCode(), ran::output);
    List<String> stores =
        ran.output()
            .lines()
            .filter(line -> !line.startsWith("[")) // skips progress lines
            .map(line -> line.substring(0, line.indexOf(',')))
            .toList();
    assertEquals(List.of("store", "meridian", "release " + TOP), stores, ran::output);
  }

  @Test
  void aBenchmarkThatIsEndedLeavesNoData(@TempDir Path data) throws Exception {
    var builder =
        new ProcessBuilder(
                "./" + TOP + "/meridian",
                "bench",
                "--processes=1",
                "--no-wide-area",
                "--data=" + data)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    builder.environment().putAll(JAVA);
    Process bench = builder.start();
    while (bench.isAlive() && !hasServerWritten(data)) {
      Thread.sleep(50);
    }
    assertTrue(bench.isAlive());
    bench.destroy();
    bench.waitFor();
    assertEquals(List.of(), entries(data));
  }

  private static boolean hasServerWritten(Path data) throws IOException {
    return entries(data).stream()
        .anyMatch(cluster -> Files.exists(cluster.resolve("data-1/FORMAT")));
  }

  private static List<Path> entries(Path place) throws IOException {
    try (var files = Files.list(place)) {
      return files.toList();
    }
  }

  private static Ran run(Map<String, String> environment, String... command) throws Exception {
    var builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().putAll(environment);
    var process = builder.start();
    process.getOutputStream().close();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Ran(process.waitFor(), output.strip());
  }
}
