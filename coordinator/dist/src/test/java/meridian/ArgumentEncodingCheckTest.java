package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("slow")
class ArgumentEncodingCheckTest {
  /// `Zoë`, typed in UTF-8, whatever the locale of this test is.
  private static final String ZOE = "$(printf 'Zo\\303\\253')";

  @TempDir private Path folder;

  @Test
  void textArrivesAsTypedOrIsRefused() {
    assertEquals(
        Optional.empty(),
        new ArgumentEncodingCheck(List.of("Zoë"), Map.of(), "UTF-8").errorMessage());
    assertEquals(
        Optional.empty(),
        new ArgumentEncodingCheck(List.of("a"), Map.of("X", "ë"), "ASCII").errorMessage());
    assertTrue(
        says("not UTF-8", new ArgumentEncodingCheck(List.of("Zo\uFFFD"), Map.of(), "UTF-8")));
    assertTrue(
        says("LC_ALL", new ArgumentEncodingCheck(List.of("a", "ZoÃ«"), Map.of(), "ISO-8859-1")));
    assertTrue(
        says(
            "MERIDIAN_DATA",
            new ArgumentEncodingCheck(List.of(), Map.of("MERIDIAN_DATA", "\uFFFD"), "UTF-8")));
  }

  private static boolean says(String what, ArgumentEncodingCheck typed) {
    return typed.errorMessage().orElseThrow().contains(what);
  }

  /// Started directly, the program refuses arguments that the locale cannot decode. The launcher
  /// makes Java decode them as UTF-8.
  @Test
  void theLauncherHasArgumentsReadAsUtf8WhateverTheLocale() throws Exception {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    String main =
        "'" + java + "' -cp '" + System.getProperty("java.class.path") + "' meridian.Main ";
    String refused = run("C", main + ZOE);
    assertTrue(refused.contains("set LC_ALL"), refused);

    // Creates a fake JDK for the launcher, whose `java` uses this test's class path.
    Files.createDirectories(folder.resolve("jdk/bin"));
    Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
    Path stub = folder.resolve("jdk/bin/java");
    Files.writeString(stub, "#!/bin/sh\nfor last; do :; done\nexec " + main + "\"$last\"\n");
    assertTrue(stub.toFile().setExecutable(true));
    Path launcher = Files.copy(script(), folder.resolve("meridian"));
    for (String locale : List.of("C", "no_SUCH.UTF-8", "")) {
      String read =
          run(locale, "MERIDIAN_JAVA_HOME='" + folder + "/jdk' sh '" + launcher + "' " + ZOE);
      assertTrue(read.contains("'Zoë'"), locale + ": " + read);
    }
  }

  /// Returns the launcher's path, whether the test runs in the module's folder or the project's.
  static Path script() {
    Path above = Path.of("../../meridian");
    return Files.isRegularFile(above) ? above : Path.of("meridian");
  }

  private String run(String locale, String command) throws Exception {
    Path said = folder.resolve("said");
    var builder = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true);
    builder.environment().keySet().removeIf(key -> key.startsWith("LC_") || key.equals("LANG"));
    builder.environment().put("LC_ALL", locale);
    Process process = builder.redirectOutput(said.toFile()).start();
    assertTrue(process.waitFor(30, TimeUnit.SECONDS));
    return Files.readString(said);
  }
}
