package meridian.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileOperationsTest {
  @TempDir private Path folder;

  @Test
  void deletesATreeButNotTheTargetsOfItsLinks() throws IOException {
    Path kept = Files.createDirectories(folder.resolve("kept/inner"));
    Path tree = folder.resolve("tree");
    Files.createSymbolicLink(
        Files.createDirectories(tree.resolve("a/b")).resolve("link"), kept.getParent());
    FileTrees.delete(tree);
    FileTrees.delete(tree);
    assertFalse(Files.exists(tree));
    assertTrue(Files.exists(kept));
  }

  @Test
  void aReplacementLeavesNoTemporaryFileEvenIfItFails() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "old");
    AtomicFile.replace(file, new byte[] {'n'});
    assertEquals("n", Files.readString(file));
    Path directory = Files.createDirectory(folder.resolve("directory"));
    assertThrows(IOException.class, () -> AtomicFile.replace(directory, new byte[1]));
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(List.of(directory, file), files.sorted().toList());
    }
  }

  @Test
  void privateFilesAreClosedToOtherAccounts(@TempDir Path root) throws IOException {
    for (boolean isGroupReadable : List.of(false, true)) {
      var files = new PrivateFiles(isGroupReadable);
      Path directory = root.resolve(isGroupReadable + "/inner");
      files.createDirectories(directory);
      files.create(directory.resolve("created"));
      files.open(directory.resolve("opened")).close();
      files.newWriter(directory.resolve("text"), StandardOpenOption.APPEND).close();
      files.replace(directory.resolve("replaced"), new byte[1]);
      for (String name : List.of("created", "opened", "text", "replaced")) {
        assertEquals(
            isGroupReadable ? "rw-r-----" : "rw-------", permissions(directory.resolve(name)));
      }
      for (String name : List.of(".", "..")) {
        assertEquals(
            isGroupReadable ? "rwxr-x---" : "rwx------", permissions(directory.resolve(name)));
      }
    }
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
