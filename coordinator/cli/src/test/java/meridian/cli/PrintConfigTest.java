package meridian.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import meridian.exit.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class PrintConfigTest {
  @Test
  void aServerDoesNotJoinInOrderToPrintItsConfiguration(@TempDir Path folder) {
    Path data = folder.resolve("data");
    int code =
        new CommandLine(new ServerCommand())
            .execute(
                "--join=127.0.0.1:1",
                "--region=oregon",
                "--listen=127.0.0.1:7999",
                "--data=" + data,
                "--print-config");
    assertEquals(ExitCode.CONFIG, code);
    assertTrue(Files.notExists(data));
  }
}
