package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import meridian.client.Version;
import meridian.harness.cluster.LocalCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Builds the projects in `src/test/applications` against the published artifacts, and runs them.
class ApplicationsIT {
  private static final List<String> LIBRARIES = List.of("client", "sql", "harness");
  private static final String OWN_JDK = System.getProperty("java.home");

  @TempDir private static Path folder;
  private static Path checkout;
  private static ScratchRepository repository;
  private static LocalCluster cluster;
  private static String buildLog;

  @BeforeAll
  static void build() throws Exception {
    checkout = ArgumentEncodingCheckTest.script().toRealPath().getParent();
    installArtifacts();
    run(
        List.of(
            "cp",
            "-R",
            checkout + "/coordinator/dist/src/test/applications/.",
            checkout + "/txn-client/examples/job-queue",
            "."));
    var maven =
        new ArrayList<>(
            List.of(
                System.getProperty("maven.home") + "/bin/mvn",
                "-B",
                "-ntp",
                "-Dmaven.repo.local=" + folder.resolve("repository"),
                "-Dmeridian.version=" + Version.CURRENT,
                "-DincludeScope=runtime",
                "-Dmdep.outputFile=target/classpath",
                "package",
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"));
    String settings = System.getProperty("maven.settings", "");
    if (Files.isRegularFile(Path.of(settings))) {
      maven.addAll(List.of("-s", settings));
    }
    buildLog = run(maven);
    cluster = LocalCluster.start(Files.createDirectory(folder.resolve("cluster")), 1);
  }

  /// Installs the published artifacts without the internal modules, so that a pom that still needs
  /// one fails the build.
  private static void installArtifacts() throws IOException {
    repository =
        new ScratchRepository(
            folder.resolve("repository"), Path.of(System.getProperty("maven.repo.local")));
    repository.install("meridian", "pom", checkout.resolve("pom.xml"));
    repository.install("meridian-txn-client", "pom", checkout.resolve("txn-client/pom.xml"));
    repository.install(
        "meridian-published", "pom", checkout.resolve("txn-client/published/pom.xml"));
    for (String library : LIBRARIES) {
      Path jar = jar(library, "");
      repository.install("meridian-" + library, "jar", jar);
      repository.install("meridian-" + library, "pom", jar.resolveSibling("published.pom"));
    }
  }

  @AfterAll
  static void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
    if (repository != null) {
      repository.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"boot3", "boot4"})
  void springBootNeedsOnlyTheUrl(String project) throws Exception {
    assertContains("notes sent: 1", java("-cp", classPath(project), "example.Main"));
  }

  @Test
  void theHarnessRunsInASpringBoot3Test() {
    assertContains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0", buildLog);
  }

  @Test
  void anApplicationKeepsItsOwnVertxAndPgjdbc() throws Exception {
    String output = java("-cp", classPath("vertx4"), "example.Main");
    assertContains("Vert.x 4.5.38", output);
    assertContains("pgjdbc 42.7.13", output);
    assertContains("document: array", output);
    assertContains("[meridian.jdbc.MeridianDriver, org.postgresql.Driver]", output);
  }

  @Test
  void bothLibrariesWorkOnTheModulePath() throws Exception {
    assertContains("sum: 42", java("-p", classPath("modular"), "-m", "example/example.Main"));
  }

  @Test
  void theJobQueueRunsEachJobOnce() throws Exception {
    String output = java("-Dmeridian.url=" + url(), "-jar", "job-queue/target/job-queue.jar");
    assertEquals(
        IntStream.rangeClosed(1, 12).mapToObj(i -> "sent invoice " + i).sorted().toList(),
        output.lines().filter(line -> line.startsWith("sent ")).sorted().toList());
  }

  @Test
  void theJobQueueSurvivesAKilledWorkerAndAKilledRegion() throws Exception {
    JobQueueFailover.check(
        folder,
        "'%s/bin/java' -XX:TieredStopAtLevel=1 -jar job-queue/target/job-queue.jar"
            .formatted(OWN_JDK));
  }

  @Test
  void theStandaloneDriverNeedsNoOtherJar() throws Exception {
    assertContains(
        "division by zero", java("-cp", jar("sql", "-standalone").toString(), "SqlTool.java"));
  }

  @Test
  void theJarsHaveLicencesAndNoForeignOrDuplicateNames() throws IOException {
    var seen = new HashSet<String>();
    for (String library : LIBRARIES) {
      try (var jar = new ZipFile(jar(library, "").toFile())) {
        var names =
            jar.stream().map(ZipEntry::getName).filter(name -> !name.endsWith("/")).toList();
        assertTrue(
            names.containsAll(
                List.of("META-INF/meridian/LICENSE", "META-INF/meridian/THIRD-PARTY.txt")),
            library);
        for (String name : names) {
          if (!name.matches("META-INF/(MANIFEST.MF|spring.factories|(meridian|services)/.*)")) {
            assertTrue(name.startsWith("meridian/") && seen.add(name), library + ": " + name);
          }
        }
      }
    }
  }

  private static void assertContains(String expected, String output) {
    assertTrue(output.contains(expected), output);
  }

  private static Path jar(String library, String suffix) {
    return checkout.resolve(
        "txn-client/published",
        library,
        System.getProperty("meridian.target"),
        "meridian-" + library + "-" + Version.CURRENT + suffix + ".jar");
  }

  private static String classPath(String project) throws IOException {
    return project
        + "/target/classes:"
        + Files.readString(folder.resolve(project, "target/classpath"));
  }

  private static String url() {
    return "meridian://" + cluster.endpoints();
  }

  /// Runs `java` with the cluster's URL as its last argument, and returns the output.
  private static String java(String... arguments) throws Exception {
    var command =
        new ArrayList<>(
            List.of(OWN_JDK + "/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of(arguments));
    command.add(url());
    return run(command);
  }

  private static String run(List<String> command) throws Exception {
    Path log = Files.createTempFile(folder, "process", ".log");
    var builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("JAVA_HOME", OWN_JDK);
    builder.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    Process process = builder.start();
    try {
      // The first build downloads two releases of Spring Boot.
      boolean ended = process.waitFor(10, TimeUnit.MINUTES);
      String output = Files.readString(log);
      assertTrue(ended && process.exitValue() == 0, output);
      return output;
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
