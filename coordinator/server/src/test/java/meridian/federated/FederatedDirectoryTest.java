package meridian.federated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import meridian.chain.Hash;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.storage.StateFlush;
import meridian.storage.StoreUnusable;
import meridian.storage.Tables;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FederatedDirectoryTest {
  private static final NodeId SELF = new NodeId(1);
  @TempDir private Path data;

  private String refusal(Hash federation) {
    return String.valueOf(
        assertThrows(
                StoreUnusable.class, () -> FederatedDirectory.open(data, federation, SELF).close())
            .getMessage());
  }

  @Test
  void aKeyNeverStartsWithoutItsRecords() throws IOException {
    assertEquals(
        FederatedDirectory.create(data).publicKey(), FederatedDirectory.signer(data).publicKey());
    assertThrows(StoreUnusable.class, () -> FederatedDirectory.create(data));
    FederatedDirectory.open(data, Hash.ZERO, SELF).close();
    Files.move(data.resolve("0".repeat(16)), data.resolve("gone"));
    assertTrue(refusal(Hash.ZERO).contains("rekey"));
  }

  @Test
  void theClusterFileCanBeCorrectedUntilThereIsState() throws IOException {
    FederatedDirectory.create(data);
    FederatedDirectory.open(data, Hash.of(), SELF).close();
    try (var open = FederatedDirectory.open(data, Hash.ZERO, SELF)) {
      open.state()
          .flush(new StateFlush(new ShardId(1), List.of(), List.of(), List.of(), Tables.empty()));
    }
    assertTrue(refusal(Hash.of()).contains("original file"));
  }
}
