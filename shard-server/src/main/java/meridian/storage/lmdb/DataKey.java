package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.StorageCipher;

/// The random key that encrypts one data directory, followed by its predecessors. They are stored
/// there, encrypted with the first of the operator's [StorageKeys].
final class DataKey {
  static final String FILE = "DATA_KEY";

  /// The label in `FORMAT` of an encrypted directory.
  static final String LABEL = "encryption";

  /// The label that permits several keys in a directory without a cluster version.
  static final String RING_LABEL = "data-keys";

  private static final System.Logger LOG = System.getLogger("meridian.storage");

  private final Path directory;
  private final byte[] secret;
  private final StorageKeys keys;
  private final boolean isUnderFirstKey;

  private DataKey(Path directory, byte[] secret, StorageKeys keys, boolean isUnderFirstKey) {
    this.directory = directory;
    this.secret = secret;
    this.keys = keys;
    this.isUnderFirstKey = isUnderFirstKey;
  }

  static void create(Path directory, StorageKeys keys) throws IOException {
    new DataKey(directory, AesGcmCipher.newSecret(), keys, false).write();
  }

  /// Returns the key of a directory, or empty if that is not encrypted. Changes nothing.
  ///
  /// @throws StoreUnusable if the keys are missing, wrong or unexpected
  static Optional<DataKey> read(Path directory, boolean isEncrypted, Optional<StorageKeys> keys)
      throws IOException {
    if (isEncrypted) {
      return Optional.of(decrypt(directory, keys.orElseThrow(() -> keyRequired(directory))));
    }
    if (keys.isPresent()) {
      // Encrypting in place would leave the old content in free pages and recycled files.
      throw new StoreUnusable(
          "%s was created without encryption, so --%s cannot apply to it. Omit the option, or replace this server by one with an empty data directory and the option."
              .formatted(directory, StorageKeys.OPTION));
    }
    return Optional.empty();
  }

  static StoreUnusable keyRequired(Path directory) {
    return new StoreUnusable(
        "%s is encrypted. Name its key with --%s.".formatted(directory, StorageKeys.OPTION));
  }

  private static DataKey decrypt(Path directory, StorageKeys keys) throws IOException {
    if (Files.notExists(directory.resolve(FILE))) {
      throw new StoreUnusable(
          directory.resolve(FILE) + " is missing. Put it back, or replace the server.");
    }
    byte[] stored = HexFormat.of().parseHex(TextFiles.read(directory, FILE).strip());
    for (int i = 0; i < keys.ciphers().size(); i++) {
      try {
        return new DataKey(directory, keys.ciphers().get(i).decrypt(stored), keys, i == 0);
      } catch (StorageCipher.Undecryptable _) {
        // The next key may fit.
      }
    }
    throw new StoreUnusable(
        "No key in %s decrypts %s. Add the key with which this directory was last opened."
            .formatted(keys.file(), directory));
  }

  /// Explains records that this directory's key does not decrypt, although they are intact.
  static StoreUnusable mismatch(Path store, StorageCipher.Undecryptable failure) {
    return new StoreUnusable(
        "%s was not encrypted with the %s of its data directory, which mixes the files of different servers. Restore a complete copy, or replace the server."
            .formatted(store, FILE),
        failure);
  }

  boolean isRotationDue() {
    return !isUnderFirstKey;
  }

  /// Completes a rotation, after which only the first key opens the directory, and logs the result.
  /// It also adds a new data key, since the previous file may survive in a free block or a snapshot
  /// (rule M38).
  ///
  /// @param mayAddKey whether release 0.5.0, which reads only one data key, is ruled out
  /// @return the key to use from now on, which is durable
  DataKey rotateIfDue(boolean mayAddKey) throws IOException {
    if (isUnderFirstKey) {
      LOG.log(System.Logger.Level.INFO, "{0} is encrypted.", directory);
      return this;
    }
    byte[] added = mayAddKey ? AesGcmCipher.newSecret() : new byte[0];
    byte[] secrets =
        ByteBuffer.allocate(added.length + secret.length).put(added).put(secret).array();
    var rotated = new DataKey(directory, secrets, keys, true);
    rotated.write();
    LOG.log(
        System.Logger.Level.INFO, "{0} now requires the first key in {1}.", directory, keys.file());
    if (!mayAddKey) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} keeps its data key, so that release 0.5.0 can still open it. If the previous key may"
              + " have leaked, rotate again after `admin upgrade finish`, or replace the directory.",
          directory);
    }
    return rotated;
  }

  private void write() throws IOException {
    TextFiles.write(
        directory, FILE, HexFormat.of().formatHex(keys.ciphers().getFirst().encrypt(secret)));
  }

  StorageCipher cipher() {
    return KeyRing.of(secret);
  }
}
