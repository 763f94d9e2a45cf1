package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests when a release's launcher builds its startup cache. A script replaces Java and records
/// each call.
@Timeout(60)
class LauncherCacheTest {
  private static final String JAVA =
      """
      #!/bin/sh
      echo "$*" >>options
      for word; do
        case $word in
          -XX:AOTCacheOutput=*) echo trains >>calls; : >"${word#*=}"; exec ${TRAINING:-true} ;;
          -XX:AOTCache=*) echo quick >>calls; exit ;;
        esac
      done
      echo plain >>calls
      """;

  @TempDir private Path folder;

  @BeforeEach
  void unpack() throws IOException {
    Files.createDirectories(folder.resolve("lib"));
    Files.createDirectories(folder.resolve("jdk/bin"));
    Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
    assertTrue(
        Files.writeString(folder.resolve("jdk/bin/java"), JAVA).toFile().setExecutable(true));
    Files.copy(ArgumentEncodingCheckTest.script(), folder.resolve("meridian"));
  }

  @Test
  void theFirstServerMakesItOnceForEachJdk() throws Exception {
    assertEquals("trains quick", calls("", "server"));
    assertEquals("quick", calls("", "server"));
    Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    assertEquals("trains quick", calls("", "server"));
  }

  @Test
  void aChangedJarMakesItAgain() throws Exception {
    Path jar = Files.writeString(folder.resolve("lib/a.jar"), "a");
    assertEquals("trains quick", calls("", "server"));
    Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
    assertEquals("trains quick", calls("", "server"));
    Files.setLastModifiedTime(Files.writeString(jar, "longer"), FileTime.fromMillis(0));
    assertEquals("trains quick", calls("", "server"));
    Files.move(jar, folder.resolve("lib/b.jar"));
    assertEquals("trains quick", calls("", "server"));
    assertEquals("quick", calls("", "server"));
  }

  @Test
  void warningsOfTheJvmGoToStandardError() throws Exception {
    Files.writeString(
        folder.resolve("jdk/bin/java"),
        "#!/bin/sh\nexec '%s/bin/java' \"$@\" >out 2>err\n"
            .formatted(System.getProperty("java.home")));
    start("MERIDIAN_JAVA_OPTS='-Xms8m -Xmn64m -version'", "export").waitFor();
    assertEquals("", Files.readString(folder.resolve("out")));
    assertTrue(Files.readString(folder.resolve("err")).contains("[warning]"));
  }

  @Test
  void aCheckoutMakesItOnlyOnRequest() throws Exception {
    Files.delete(folder.resolve("lib"));
    Files.createFile(folder.resolve("pom.xml"));
    Path built = Files.createDirectories(folder.resolve("coordinator/dist/target/lib"));
    Files.createFile(built.resolve("built-from"));
    assertEquals("plain", calls("", "dev"));
    assertEquals("trains", calls("", "quick-start"));
    assertEquals("quick", calls("", "dev"));
  }

  @Test
  void helpShellsAndThoseWhoDeclineDoNotWaitForIt() throws Exception {
    assertEquals("plain", calls("", "server --help"));
    assertEquals("plain", calls("", "shell"));
    assertEquals("plain", calls("MERIDIAN_QUICK_START=off", "server"));
    assertEquals("trains", calls("MERIDIAN_QUICK_START=off", "quick-start"));
  }

  @Test
  void afterAFailureServersStartWithoutItForADay() throws Exception {
    assertEquals("trains plain", calls("TRAINING=false", "server"));
    assertEquals("plain", calls("", "server"));
    Files.setLastModifiedTime(
        folder.resolve("lib/kept.aot.making"),
        FileTime.from(Instant.now().minus(Duration.ofDays(2))));
    assertEquals("trains quick", calls("", "server"));
  }

  @Test
  void aSignalEndsTheTrainingTooAndTheNextStartTriesAgain() throws Exception {
    Process launcher = start("TRAINING='sleep 100'", "server");
    while (Files.notExists(folder.resolve("lib/kept.aot.new"))) {
      Thread.sleep(10);
    }
    ProcessHandle training = launcher.children().findFirst().orElseThrow();
    launcher.destroy();
    assertEquals(143, launcher.waitFor());
    assertFalse(training.isAlive());
    assertEquals("trains quick", calls("", "server"));
  }

  @Test
  void theCacheIsMadeAndUsedWithoutMachineCode() throws Exception {
    assertEquals("trains quick", calls("", "server"));
    for (String options : Files.readAllLines(folder.resolve("options"))) {
      assertTrue(options.contains(" -XX:-AOTAdapterCaching "), options);
    }
  }

  @Test
  void onlyTheTrainingRunLacksTheOptimizingCompiler() throws Exception {
    assertEquals("trains quick", calls("", "server"));
    List<String> runs = Files.readAllLines(folder.resolve("options"));
    assertTrue(runs.getFirst().contains(" -XX:TieredStopAtLevel=2 "), runs.getFirst());
    assertFalse(runs.getLast().contains("TieredStopAtLevel"), runs.getLast());
    assertTrue(runs.getLast().contains(" -XX:Tier2ProfileDelayFactor="), runs.getLast());
  }

  @Test
  void onlyTheHeapOfANodeFollowsTheMemory() throws Exception {
    var machine = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    assumeTrue(machine.getTotalMemorySize() >= 2L << 30, "a small machine has another rule");
    assertEquals("-XX:MaxRAMPercentage=25", heap("", "server"));
    assertEquals("-XX:MaxRAMPercentage=25", heap("", "coordinator"));
    assertEquals("-Xmx512m", heap("", "dev"));
    assertEquals("-Xmx512m", heap("", "shell"));
    assertEquals("-Xmx2g", heap("MERIDIAN_JAVA_HEAP=2g", "server"));
    for (String size : List.of("2", "g", "2gb", "1.5g")) {
      assertEquals(64, start("MERIDIAN_JAVA_HEAP=" + size, "server").waitFor(), size);
    }
    String half = "-XX:MaxRAMPercentage=50";
    assertEquals(half, heap("MERIDIAN_JAVA_OPTS=" + half, "shell"));
  }

  @Test
  void theHeapFollowsTheLowestLimitOfAContainer() throws Exception {
    Path launcher = folder.resolve("meridian");
    Files.writeString(
        launcher,
        Files.readString(launcher)
            .replace("/proc/meminfo", "meminfo")
            .replace("/proc/self/cgroup", "own")
            .replace("/sys/fs/cgroup", "groups"));
    Files.writeString(folder.resolve("meminfo"), "MemTotal: 64000000 kB\n");
    Files.writeString(folder.resolve("own"), "0::/pod/server\n");
    Files.writeString(
        Files.createDirectories(folder.resolve("groups/pod/server")).resolve("memory.max"),
        "max\n");
    assertEquals("-XX:MaxRAMPercentage=25", heap("", "server"));
    Files.writeString(folder.resolve("groups/pod/memory.max"), (1 << 30) + "\n");
    assertEquals("-Xmx512m", heap("", "server"));

    Files.writeString(folder.resolve("own"), "4:memory:/docker/abc\n");
    Files.writeString(
        Files.createDirectories(folder.resolve("groups/memory")).resolve("memory.limit_in_bytes"),
        (512 << 20) + "\n");
    assertEquals("-XX:MaxRAMPercentage=50", heap("", "server"));
  }

  private String heap(String variable, String command) throws Exception {
    calls(variable, command);
    return Stream.of(Files.readAllLines(folder.resolve("options")).getLast().split(" "))
        .filter(option -> option.startsWith("-Xmx") || option.startsWith("-XX:MaxRAM"))
        .collect(Collectors.joining(" "));
  }

  private String calls(String variable, String arguments) throws Exception {
    Files.deleteIfExists(folder.resolve("calls"));
    assertEquals(0, start(variable, arguments).waitFor());
    return String.join(" ", Files.readAllLines(folder.resolve("calls")));
  }

  private Process start(String variable, String arguments) throws IOException {
    var builder =
        new ProcessBuilder(
            "sh",
            "-c",
            "exec env MERIDIAN_JAVA_HOME=jdk " + variable + " sh meridian " + arguments);
    builder.environment().keySet().removeIf(name -> name.startsWith("MERIDIAN_"));
    return builder
        .directory(folder.toFile())
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }
}
