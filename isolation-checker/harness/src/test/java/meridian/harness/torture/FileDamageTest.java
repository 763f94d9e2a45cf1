package meridian.harness.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FileDamageTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource
  void everyKindChangesAFileOfAnySize(FileDamage kind) throws IOException {
    var random = new Random(1);
    for (int size : new int[] {2, 100, 512, 4096, 4097, 100_000}) {
      byte[] intact = new byte[size];
      random.nextBytes(intact);
      Path file = Files.write(folder.resolve("table"), intact);

      assertTrue(kind.apply(file, random));

      assertEquals(kind != FileDamage.DELETION, Files.exists(file));
      if (Files.exists(file)) {
        assertFalse(Arrays.equals(intact, Files.readAllBytes(file)), size + " bytes");
        assertEquals(kind != FileDamage.TRUNCATION, Files.size(file) == size);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFileThatAMergeHasDeletedIsNotCreatedAgain(FileDamage kind) throws IOException {
    assertFalse(kind.apply(folder.resolve("table"), new Random(1)));
    assertFalse(Files.exists(folder.resolve("table")));
  }
}
