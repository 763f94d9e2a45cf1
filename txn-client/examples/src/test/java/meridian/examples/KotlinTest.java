package meridian.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.InMemoryTransport;
import meridian.model.Key;
import org.jetbrains.kotlin.cli.common.ExitCode;
import org.jetbrains.kotlin.cli.jvm.K2JVMCompiler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An application in Kotlin, whose compiler infers less than Java's.
@Tag("slow")
class KotlinTest {
  @Test
  void theNaturalCallsCompileAndWork(@TempDir Path classes) throws Exception {
    var said = new ByteArrayOutputStream();
    ExitCode compiled =
        new K2JVMCompiler()
            .exec(
                new PrintStream(said, true, StandardCharsets.UTF_8),
                "-no-stdlib",
                "-no-reflect",
                "-jdk-home",
                System.getProperty("java.home"),
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                classes.toString(),
                "src/test/kotlin/Natural.kt");
    assertEquals(ExitCode.OK, compiled, said::toString);

    try (var loader = new URLClassLoader(new URL[] {classes.toUri().toURL()});
        Database db = Meridian.connect(InMemoryTransport.ofTwoRegions(), Options.defaults())) {
      Object sum =
          loader
              .loadClass("NaturalKt")
              .getMethod("transfer", Database.class, Key.class, Key.class)
              .invoke(null, db, Key.utf8("a"), Key.utf8("z"));
      assertEquals(100L, sum);
    }
  }
}
