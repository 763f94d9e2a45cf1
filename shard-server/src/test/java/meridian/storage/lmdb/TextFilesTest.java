package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFilesTest {
  private static final List<String> NAMES =
      List.of("JOINED", "MAP", "ROSTER", "REVOKED", "LEDGER_KEY", "PASSWORD_RESET");
  private static final String TEXT = "zürich\n";

  private @TempDir Path folder;

  @BeforeEach
  void writeFiles() {
    use(Feature.USERS);
    NAMES.forEach(name -> DataDirectory.writeSecretFile(folder, name, TEXT));
  }

  @Test
  void filesKeepTheReleasedFormatUntilTheUpgradeIsFinished() throws IOException {
    start();
    assertEquals(TEXT, Files.readString(folder.resolve("ROSTER")));
  }

  @Test
  @Tag("slow")
  void flippedBitsAndTruncationAreDetected() throws IOException {
    use(Feature.OLDEST_VERSION);
    DataDirectory.writeFile(folder, "ROSTER", TEXT);
    for (String name : Stream.concat(NAMES.stream(), Stream.of("FORMAT", "IDENTITY")).toList()) {
      Path file = folder.resolve(name);
      byte[] intact = Files.readAllBytes(file);
      for (int at = 0; at < intact.length; at++) {
        byte[] flipped = intact.clone();
        flipped[at] ^= (byte) (1 << (at % Byte.SIZE));
        Files.write(file, flipped);
        assertThrows(StoreUnusable.class, this::start, name + " at " + at);
        Files.write(file, Arrays.copyOf(intact, at));
        if (name.equals("IDENTITY") && at == "cluster test\nnode 1\n".length()) {
          start(); // It looks like an interrupted conversion, and has lost no content.
        } else {
          assertThrows(StoreUnusable.class, this::start, name + " cut at " + at);
        }
      }
      Files.write(file, intact);
    }
    start();
  }

  @Test
  void aZeroedOrTruncatedFileIsCalledDamaged() throws IOException {
    use(Feature.OLDEST_VERSION);
    for (String name : List.of("FORMAT", "IDENTITY")) {
      byte[] intact = Files.readAllBytes(folder.resolve(name));
      byte[] malformed = {(byte) 0xff};
      for (byte[] damaged : List.of(new byte[intact.length], Arrays.copyOf(intact, 5), malformed)) {
        Files.write(folder.resolve(name), damaged);
        String message = assertThrows(StoreUnusable.class, this::start).getMessage();
        assertTrue(message.contains(name + " is damaged"), message);
      }
      Files.write(folder.resolve(name), intact);
    }
  }

  @Test
  void anInterruptedConversionIsCompletedAndKeepsSecretsPrivate() throws IOException {
    Files.writeString(folder.resolve("FORMAT"), "meridian-data 3\nsorted-runs 0.4.0\n");
    DataDirectory.writeFile(folder, "MAP", TEXT);
    start();
    Path key = folder.resolve("LEDGER_KEY");
    assertTrue(Files.readString(key).contains("checksum"));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(key)));
  }

  @Test
  void aLedgerKeyCanBeRestoredFromACopyWithoutAChecksum() throws IOException {
    use(Feature.OLDEST_VERSION);
    String key = "5a".repeat(32) + "\n";
    Files.writeString(folder.resolve("LEDGER_KEY"), key);
    assertEquals(Optional.of(key), DataDirectory.readFile(folder, "LEDGER_KEY"));
    Files.writeString(folder.resolve("LEDGER_KEY"), key.substring(0, 63));
    assertThrows(StoreUnusable.class, () -> DataDirectory.readFile(folder, "LEDGER_KEY"));
  }

  private void use(Feature feature) {
    try (DataDirectory directory = DataDirectory.open(folder, LmdbStoresTest.NODE)) {
      directory.use(feature, "0.4.0");
    }
  }

  private void start() {
    DataDirectory.open(folder, LmdbStoresTest.NODE).close();
    NAMES.forEach(name -> assertEquals(Optional.of(TEXT), DataDirectory.readFile(folder, name)));
  }
}
