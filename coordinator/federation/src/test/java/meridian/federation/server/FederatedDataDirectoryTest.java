package meridian.federation.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.federation.membership.SignatureScheme;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;
import meridian.storage.StoreUnusable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FederatedDataDirectoryTest {
  private static final NodeId SELF = new NodeId(1);
  @TempDir private Path data;

  private String refusal(Hash federation) {
    return String.valueOf(
        assertThrows(
                StoreUnusable.class,
                () -> FederatedDataDirectory.open(data, federation, SELF, Optional.empty()).close())
            .getMessage());
  }

  @Test
  void aKeyNeverStartsWithoutItsRecords() throws IOException {
    assertEquals(
        FederatedDataDirectory.create(data).publicKey(),
        FederatedDataDirectory.signer(data, SignatureScheme.ED25519).publicKey());
    assertThrows(StoreUnusable.class, () -> FederatedDataDirectory.create(data));
    FederatedDataDirectory.open(data, Hash.ZERO, SELF, Optional.empty()).close();
    Files.move(data.resolve("0".repeat(16)), data.resolve("gone"));
    assertTrue(refusal(Hash.ZERO).contains("rekey"));
  }

  @Test
  void theClusterFileCanBeCorrectedUntilThereIsState() throws IOException {
    FederatedDataDirectory.create(data);
    FederatedDataDirectory.open(data, Hash.of(), SELF, Optional.empty()).close();
    try (var open = FederatedDataDirectory.open(data, Hash.ZERO, SELF, Optional.empty())) {
      open.state()
          .flush(
              new StateFlush(
                  new ShardId(1), List.of(), List.of(), List.of(), ShardMetadata.empty()));
    }
    assertTrue(refusal(Hash.of()).contains("original file"));
  }
}
