package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.storage.Feature;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.Samples;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.StoreUnusable;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.cells.StorageCipher;
import meridian.storage.records.RecordStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rule M31 on real files.
@Tag("slow")
class StorageEncryptionTest {
  private static final String MARKER = "a marker that no file may contain";
  private static final String FIRST = "1a".repeat(32);
  private static final String SECOND = "2B".repeat(32);
  private static final ShardId SHARD = new ShardId(1);
  private static final Key KEY = Key.utf8(MARKER);
  private static final Version VERSION =
      new Version(new Timestamp(5), 1, Optional.of(Value.utf8(MARKER)));
  private static final LogEntry ENTRY =
      new LogEntry(
          1,
          Ballot.ZERO,
          new Command.Import(
              List.of(new Command.Import.Row(KEY, VERSION.ts(), VERSION.value())), Timestamp.ZERO));

  @TempDir private Path root;

  private Path data() {
    return root.resolve("data");
  }

  private Optional<StorageKeys> keys(String text) throws IOException {
    return Optional.of(StorageKeys.read(Files.writeString(root.resolve("keys"), text)));
  }

  private DataDirectory open(Optional<StorageKeys> keys) {
    return DataDirectory.open(data(), LmdbStoresTest.NODE, keys);
  }

  /// Writes the marker into a log, a table, a catalog, and a federation's records and journal.
  private void fill(Optional<StorageKeys> keys) throws IOException {
    try (DataDirectory directory = open(keys)) {
      LmdbStores.Opened stores = LmdbStores.open(directory, MapLimits.DEFAULT, false);
      try (LogStore log = stores.log();
          StateStore state = stores.state()) {
        log.commit(List.of(new LogWrite.Append(SHARD, ENTRY)));
        state.flush(
            new StateFlush(
                SHARD,
                List.of(new SnapshotRow(KEY, List.of(VERSION))),
                List.of(),
                List.of(),
                ShardMetadata.builder().slot(1).build()));
      }
      directory.use(Feature.RECORD_JOURNAL, "0.4.0");
      LmdbRecords.create(root.resolve("records"));
      try (RecordStore records = LmdbRecords.openWithJournal(root.resolve("records"), directory)) {
        for (Key name : List.of(KEY, KEY.next())) {
          records.commit(List.of(new LogWrite.Put(name, Optional.of(KEY.unsafeBytes()))));
        }
      }
    }
  }

  private void assertReadable(Optional<StorageKeys> keys) throws IOException {
    try (DataDirectory directory = open(keys)) {
      LmdbStores.Opened stores = LmdbStores.open(directory, MapLimits.DEFAULT, false);
      try (LogStore log = stores.log();
          StateStore state = stores.state();
          RecordStore records = LmdbRecords.openWithJournal(root.resolve("records"), directory)) {
        assertEquals(List.of(ENTRY), log.recovered().get(SHARD).entries());
        assertEquals(Optional.of(VERSION), state.version(SHARD, KEY, Timestamp.MAX));
        assertEquals(Optional.of(KEY), records.get(KEY).map(Key::wrap));
        assertEquals(Optional.of(KEY), records.get(KEY.next()).map(Key::wrap));
      }
    }
  }

  /// Returns the content of each file, with one character per byte.
  private SortedMap<Path, String> files(Path folder) throws IOException {
    SortedMap<Path, String> contents = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        contents.put(root.relativize(file), Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return contents;
  }

  private List<String> foldersWithMarker() throws IOException {
    return files(root).entrySet().stream()
        .filter(file -> file.getValue().contains(MARKER))
        .map(file -> file.getKey().getParent().toString())
        .distinct()
        .toList();
  }

  private void assertRefused(Optional<StorageKeys> keys, String message) throws IOException {
    SortedMap<Path, String> before = files(data());
    StoreUnusable refusal = assertThrows(StoreUnusable.class, () -> open(keys));
    assertTrue(refusal.getMessage().contains(message), refusal.getMessage());
    assertFalse(refusal.isDamage());
    assertTrue(before.equals(files(data())), "a file has changed");
  }

  @Test
  void noFileContainsAKeyOrAValue() throws IOException {
    fill(keys(FIRST));

    assertEquals(List.of(), foldersWithMarker());
    assertReadable(keys(FIRST));
  }

  @Test
  void aPlainDirectoryShowsTheMarkerAndRefusesAKey() throws IOException {
    fill(Optional.empty());

    assertEquals(
        List.of(
            "data/log",
            "data/state/catalog",
            "data/state/tables",
            "records/catalog",
            "records/journal",
            "records/tables"),
        foldersWithMarker());
    assertRefused(keys(FIRST), "was created without encryption");
  }

  @Test
  void aWrongOrMissingKeyChangesNothing() throws IOException {
    fill(keys(FIRST));

    assertRefused(Optional.empty(), "is encrypted. Name its key with --storage-key-file");
    assertRefused(keys(SECOND), "No key in");
    Path file = data().resolve(DataKey.FILE);
    String stored = Files.readString(file);
    Files.writeString(file, "f" + stored.substring(1));
    assertRefused(keys(FIRST), "DATA_KEY is damaged");
    Files.delete(file);
    assertRefused(keys(FIRST), "DATA_KEY is missing");
  }

  @Test
  void aRotationRetiresThePreviousKey() throws IOException {
    fill(keys(FIRST));

    assertReadable(keys("# new\n" + SECOND + "\n\n" + FIRST));

    assertRefused(keys(FIRST), "No key in");
    assertReadable(keys(SECOND));
  }

  /// Rule M38. Whoever has the previous key and a copy of the previous `DATA_KEY` has its data key.
  @Test
  void thePreviousDataKeyDecryptsNothingThatIsWrittenAfterARotation() throws IOException {
    fill(keys(FIRST));
    StorageCipher leaked = finishUpgrade();

    try (DataDirectory directory = open(keys(SECOND + "\n" + FIRST))) {
      byte[] stored = directory.cipher().encrypt(KEY.unsafeBytes());
      assertThrows(StorageCipher.Undecryptable.class, () -> leaked.decrypt(stored));
      assertEquals(KEY, Key.wrap(DataDirectory.cipher(data(), keys(SECOND)).decrypt(stored)));
    }
    assertReadable(keys(SECOND));
    assertReadable(keys(FIRST + "\n" + SECOND));
    assertReadable(keys(FIRST));
  }

  /// Release 0.5.0 takes the whole content of `DATA_KEY` for one key.
  @Test
  void aRotationKeepsTheDataKeyWhileTheUpgradeCanBeRolledBack() throws IOException {
    fill(keys(FIRST));
    byte[] before = storedSecret(FIRST);
    assertReadable(keys(SECOND + "\n" + FIRST));
    assertArrayEquals(before, storedSecret(SECOND));
  }

  @Test
  void aDirectoryWithoutAnUpgradeToFinishGetsANewDataKey() throws IOException {
    fill(keys(FIRST));
    StorageCipher leaked;
    try (var directory =
        DataDirectory.openWithoutRollback(data(), LmdbStoresTest.NODE, keys(FIRST))) {
      leaked = directory.cipher();
    }
    assertFalse(Files.readString(data().resolve("FORMAT")).contains(DataKey.RING_LABEL));

    try (var directory =
        DataDirectory.openWithoutRollback(
            data(), LmdbStoresTest.NODE, keys(SECOND + "\n" + FIRST))) {
      byte[] stored = directory.cipher().encrypt(KEY.unsafeBytes());
      assertThrows(StorageCipher.Undecryptable.class, () -> leaked.decrypt(stored));
    }
    // Release 0.5.0 refuses a directory with a label that it does not know.
    assertTrue(Files.readString(data().resolve("FORMAT")).contains(DataKey.RING_LABEL));
    assertReadable(keys(SECOND));
  }

  private byte[] storedSecret(String key) throws IOException {
    byte[] stored = HexFormat.of().parseHex(TextFiles.read(data(), DataKey.FILE).strip());
    return keys(key).orElseThrow().ciphers().getFirst().decrypt(stored);
  }

  /// The large table overlaps nothing, so an ordinary merge would move it instead of rewriting it.
  @Test
  @Timeout(60)
  void allTablesAreRewrittenAfterARotationAndARestart() throws Exception {
    var large = new Version(new Timestamp(5), 1, Optional.of(Value.wrap(new byte[9 << 20])));
    TxnRecord outcome = Samples.outcome(new TxnId(new Timestamp(5), 1, 1, 0), new Random(1));
    ShardMetadata metadata = ShardMetadata.builder().slot(1).build();
    try (DataDirectory directory = open(keys(FIRST));
        DiskTableStore state = StateFolder.open(directory, MapLimits.DEFAULT, 1 << 20)) {
      var rows = List.of(new SnapshotRow(KEY, List.of(large)));
      state.flush(new StateFlush(SHARD, rows, List.of(outcome), List.of(), metadata));
    }
    finishUpgrade();
    try (DataDirectory directory = open(keys(SECOND + "\n" + FIRST));
        DiskTableStore state = StateFolder.open(directory, MapLimits.DEFAULT, 1 << 20)) {
      var rows = List.of(new SnapshotRow(KEY.next(), List.of(VERSION)));
      state.flush(new StateFlush(new ShardId(2), rows, List.of(), List.of(), metadata));
    }

    Path tables = data().resolve("state/tables");
    try (DataDirectory directory = open(keys(SECOND));
        DiskTableStore state = StateFolder.open(directory, MapLimits.DEFAULT, 1 << 20)) {
      var ring = (KeyRing) directory.cipher();
      assertEquals(1, state.lastOutdatedFile(ring::isOutdated));
      state.start();
      for (int wait = 0; wait < 2_000 && Files.exists(tables.resolve("00000001.table")); wait++) {
        Thread.sleep(10);
      }
      assertEquals(0, state.lastOutdatedFile(ring::isOutdated));
      assertTrue(Files.exists(tables.resolve("00000002.table")), "a current table is rewritten");
      assertEquals(Optional.of(large), state.version(SHARD, KEY, Timestamp.MAX));
      assertEquals(Optional.of(outcome), state.outcome(SHARD, outcome.txn()));
    }
  }

  /// Returns the cipher of the directory before its rotation.
  private StorageCipher finishUpgrade() throws IOException {
    try (DataDirectory directory = open(keys(FIRST))) {
      directory.use(Feature.VERSION_6, "0.6.0");
      return directory.cipher();
    }
  }

  @Test
  void theKeyOfAnotherDirectoryIsNotTakenForDamage() throws IOException {
    fill(keys(FIRST));
    DataKey.create(data(), keys(FIRST).orElseThrow());

    try (DataDirectory directory = open(keys(FIRST))) {
      for (Executable opening :
          List.<Executable>of(
              () -> LmdbStores.open(directory, MapLimits.DEFAULT, true),
              () -> LmdbStores.openState(directory, MapLimits.DEFAULT))) {
        assertTrue(
            assertThrows(StoreUnusable.class, opening).getMessage().contains("mixes the files"));
      }
      assertFalse(directory.isReplacement());
    }
  }

  @Test
  void equalRecordsDifferAndEveryChangeIsDetected() {
    byte[] secret = AesGcmCipher.newSecret();
    var cipher = new AesGcmCipher(secret);
    byte[] stored = cipher.encrypt(KEY.unsafeBytes());

    assertFalse(Arrays.equals(stored, cipher.encrypt(KEY.unsafeBytes())));
    assertFalse(Arrays.equals(stored, new AesGcmCipher(secret).encrypt(KEY.unsafeBytes())));
    for (int i = 0; i < stored.length; i++) {
      byte[] changed = stored.clone();
      changed[i] ^= 1;
      byte[] cut = Arrays.copyOf(stored, i);
      assertThrows(StorageCipher.Undecryptable.class, () -> cipher.decrypt(changed));
      assertThrows(StorageCipher.Undecryptable.class, () -> cipher.decrypt(cut));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aKeyFileFromWindowsHasTheSameKey(String charset) throws IOException {
    Path file =
        Files.writeString(
            root.resolve("windows"), "\uFEFF" + FIRST + " \r\n", Charset.forName(charset));
    byte[] stored = keys(FIRST).orElseThrow().ciphers().getFirst().encrypt(KEY.unsafeBytes());

    assertEquals(KEY, Key.wrap(StorageKeys.read(file).ciphers().getFirst().decrypt(stored)));
  }

  @Test
  void aMalformedKeyFileIsRefusedWithoutQuotingIt() {
    String message =
        assertThrows(IllegalArgumentException.class, () -> keys(FIRST + "\n" + SECOND + "0"))
            .getMessage();

    assertTrue(message.startsWith("line 2 of "), message);
    assertFalse(message.contains(SECOND), message);
    assertThrows(IllegalArgumentException.class, () -> keys("# no key\n"));
  }
}
