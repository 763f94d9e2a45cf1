package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LmdbLibraryFolderTest {
  @Test
  void theStoreServesIfTheTemporaryFolderCannotBeWritten(@TempDir Path store) throws IOException {
    assertEquals(store, NativeLibraries.folder(store.resolve("missing"), store).getParent());
  }
}
