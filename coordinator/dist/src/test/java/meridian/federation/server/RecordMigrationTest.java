package meridian.federation.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.storage.LogWrite;
import meridian.storage.StoreUnusable;
import meridian.storage.records.RecordStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Gives a journal to a data directory that release 0.3.0 has written (rule A9).
class RecordMigrationTest {
  private static final String FEDERATION = "23d7f249a4643c9c";
  private static final Key NEW = Key.utf8("new");

  @TempDir private Path root;

  private FederatedDataDirectory open() throws IOException {
    return FederatedDataDirectory.open(
        root.resolve("f1"),
        new Hash(HexFormat.fromHexDigitsToLong(FEDERATION), 0, 0, 0),
        new NodeId(1),
        Optional.empty());
  }

  private static Map<Key, Value> tables(RecordStore store) {
    Map<Key, Value> all = new TreeMap<>();
    for (var name = store.ceiling(Key.wrap(new byte[4]));
        name.isPresent();
        name = store.ceiling(name.get().next())) {
      all.put(name.get(), Value.wrap(store.get(name.get()).orElseThrow()));
    }
    return all;
  }

  private static void put(FederatedDataDirectory stores, String text) {
    stores
        .records()
        .commit(List.of(new LogWrite.Put(NEW, Optional.of(Value.utf8(text).unsafeBytes()))));
  }

  @Test
  void theJournalStartsWithTheSecondRulesAndKeepsEveryRecord() throws Exception {
    String archive = "src/test/compatibility/0.3.0/federation.tar.xz";
    assertEquals(
        0, new ProcessBuilder("tar", "xf", archive, "-C", root.toString(), "f1").start().waitFor());
    Path format = root.resolve("f1", FEDERATION, "stores", "FORMAT");
    Path head = root.resolve("f1", FEDERATION, "records", "journal", "HEAD");

    Map<Key, Value> expected;
    try (var stores = open()) {
      expected = tables(stores.records());
      assertTrue(expected.size() > 100);
      stores.followRules(1);
      put(stores, "before");
      assertFalse(Files.readString(format).contains("record-journal"));
      assertFalse(Files.exists(head));
      stores.followRules(2);
      put(stores, "merged");
      put(stores, "in the journal");
    }
    assertTrue(Files.readString(format).contains("record-journal"));
    expected.put(NEW, Value.utf8("in the journal"));
    try (var stores = open()) {
      assertEquals(expected, tables(stores.records()));
    }
    Files.delete(head);
    assertTrue(
        assertThrows(StoreUnusable.class, this::open).toString().contains("federation rekey"));
  }
}
