package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.entry.Ballot;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.StoreUnusable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Putting back stores that were set aside as damaged.
class SetAsideStoresTest {
  @TempDir private Path folder;

  private DataDirectory withStoresAside() {
    var data = DataDirectory.open(folder, new DataDirectory.Identity("test", new NodeId(1)));
    promise(data);

    data.setAside("a read failed");
    return data;
  }

  private static void promise(DataDirectory data) {
    try (LogStore log = LmdbStores.openLog(data, MapLimits.DEFAULT)) {
      log.commit(List.of(new LogWrite.Ballots(ShardId.DIRECTORY, Ballot.before(1), Ballot.ZERO)));
    }
  }

  @Test
  void theStoresReturnWithTheirPromises() throws IOException {
    withStoresAside().close();
    try (DataDirectory data = DataDirectory.openExisting(folder, Optional.empty())) {
      LmdbStores.takeBack(data);
      assertThrows(StoreUnusable.class, () -> LmdbStores.takeBack(data));
      try (LogStore log = LmdbStores.openLog(data, MapLimits.DEFAULT)) {
        assertEquals(Set.of(ShardId.DIRECTORY), log.recovered().keySet());
      }
    }
  }

  @Test
  void laterPromisesAreNotDiscarded() {
    try (DataDirectory data = withStoresAside()) {
      promise(data);
      assertThrows(StoreUnusable.class, () -> LmdbStores.takeBack(data));
      assertTrue(data.isReplacement());
    }
  }
}
