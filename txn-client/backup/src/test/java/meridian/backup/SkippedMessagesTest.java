package meridian.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import meridian.backup.format.Backup;
import meridian.backup.job.RestoreRun;
import meridian.backup.store.BackupLocation;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.PeerKeys;
import meridian.model.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkippedMessagesTest {
  private static final Key PLAIN =
      Key.wrap("\377peer/address".getBytes(StandardCharsets.ISO_8859_1));
  private static final Key IN = PeerKeys.incoming("bank", 1, Key.utf8("a"));
  private static final Key OUT = PeerKeys.outgoing("bank", Key.utf8("a"));

  @TempDir private Path folder;
  private final StringWriter said = new StringWriter();

  private Set<Key> restored(boolean isFederation, Key prefix) throws IOException {
    try (Database source = Stores.open();
        Database target = Stores.open()) {
      List.of(PLAIN, IN, OUT).forEach(key -> source.put(key, Value.utf8("v")));
      Stores.backUp(source, folder);
      var err = new PrintWriter(said);
      var run =
          new RestoreRun(
              target, Backup.open(BackupLocation.of(folder)), KeyMapping.under(prefix), err);
      run.skip(new SkippedMessages(() -> isFederation, err));
      run.run();
      return Stores.all(target).keySet();
    }
  }

  @Test
  void anOrdinaryClusterKeepsAllKeysUnderThePrefixOfMessages() throws IOException {
    assertEquals(Set.of(PLAIN, IN, OUT), restored(false, Key.EMPTY));
    assertFalse(said.toString().contains("warning"));
  }

  @Test
  void aRestoreIntoAFederationNeitherForgesNorResendsMessages() throws IOException {
    assertEquals(Set.of(PLAIN), restored(true, Key.EMPTY));
    assertTrue(said.toString().contains("are skipped"));
  }

  @Test
  void aFederationCanRestoreMessagesUnderAnotherPrefix() throws IOException {
    assertEquals(3, restored(true, Key.utf8("old/")).size());
  }
}
