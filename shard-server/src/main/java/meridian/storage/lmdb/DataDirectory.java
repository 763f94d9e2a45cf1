package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.client.Version;
import meridian.files.FileTrees;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.StorageCipher;

/// The directory that holds all of a node's data. It belongs permanently to one node of one
/// cluster. One process at a time locks it, until that process closes it or exits.
public final class DataDirectory implements AutoCloseable {
  /// The owner of a data directory.
  ///
  /// @param cluster the cluster's name, or the hash of the settings that all its nodes share;
  ///   without line breaks
  public record Identity(String cluster, NodeId node) {
    @Override
    public String toString() {
      return "node " + node.number() + " of cluster " + cluster;
    }
  }

  /// The first line of the `FORMAT` file, without and with features. In the latter case one line
  /// per feature follows, with its label and a release that supports it.
  static final String FORMAT = "meridian-data 2";

  static final String FORMAT_WITH_FEATURES = "meridian-data 3";

  private static final String FORMAT_FILE = TextFiles.FORMAT_FILE;
  private static final String IDENTITY_FILE = TextFiles.IDENTITY_FILE;
  private static final String LOCK_FILE = "LOCK";
  private static final String LOG_FOLDER = "log";
  private static final String STATE_FOLDER = "state";
  private static final List<String> STORES = List.of(LOG_FOLDER, STATE_FOLDER);
  private static final long UNLIMITED_BYTES = 1L << 60;
  private static final String UNFINISHED = TextFiles.UNFINISHED;

  /// The folder for damaged stores, and the file in it that records the reason. The folder gets its
  /// final name once the new stores exist.
  private static final String ASIDE_FOLDER = "damaged";

  private static final String ASIDE_REASON = "WHY";

  /// The name of that folder while its stores are being put back.
  private static final String RETURNING_FOLDER = "damaged.returning";

  /// The small files next to the stores: the node's join record, the last cluster map, the
  /// identities of the cluster and its disks, the revoked certificates, the ledger key, the marks
  /// that expose an old copy, and a pending password reset.
  private static final List<String> SMALL_FILES =
      List.of("JOINED", "MAP", "ROSTER", "REVOKED", "LEDGER_KEY", "PROGRESS", "PASSWORD_RESET");

  /// The files that an interrupted first start may have left.
  private static final List<String> FIRST_FILES =
      List.of(
          "JOINED",
          "JOINED" + UNFINISHED,
          "ROSTER",
          "ROSTER" + UNFINISHED,
          "REVOKED",
          "REVOKED" + UNFINISHED,
          "LEDGER_KEY",
          "LEDGER_KEY" + UNFINISHED,
          "PROGRESS",
          "PROGRESS" + UNFINISHED,
          DataKey.FILE,
          DataKey.FILE + UNFINISHED,
          LOCK_FILE,
          IDENTITY_FILE,
          IDENTITY_FILE + UNFINISHED,
          FORMAT_FILE + UNFINISHED,
          LOG_FOLDER,
          STATE_FOLDER);

  /// The directories that this process has open, by real path. A process must not try the same file
  /// lock twice: closing the second channel releases the first one's lock.
  private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final FileChannel lock;

  /// The labels that the stored data may require, each with a release that supports it.
  private final SortedMap<String, String> features;

  /// The subset of `features` that is durably recorded in the `FORMAT` file.
  private volatile Set<Feature> recorded;

  /// Empty if the directory is encrypted, and was opened without its key.
  private final Optional<StorageCipher> cipher;

  private DataDirectory(
      Path path,
      FileChannel lock,
      SortedMap<String, String> features,
      Optional<StorageCipher> cipher) {
    this.cipher = cipher;
    this.path = path;
    this.lock = lock;
    this.features = features;
    this.recorded = Set.copyOf(Feature.listedIn(features.keySet()));
  }

  private enum Opening {
    WITHOUT_CIPHER,
    WITH_ROLLBACK,
    WITHOUT_ROLLBACK
  }

  /// Opens and locks a data directory without encryption.
  public static DataDirectory open(Path where, Identity identity) {
    return open(where, identity, Optional.empty());
  }

  /// Opens and locks a data directory, initializing it if it is missing or empty.
  ///
  /// @param keys if present, a new directory is encrypted, and an existing one must be
  /// @throws StoreUnusable if it belongs to another node, is in use, has an unknown format, needs
  ///   other keys or is not writable; the message gives the remedy
  public static DataDirectory open(Path where, Identity identity, Optional<StorageKeys> keys) {
    return open(where, identity, keys, Opening.WITH_ROLLBACK);
  }

  /// Like [#open], for a federated server or a learner. They have no upgrade to finish, so a
  /// rotation of the key excludes the previous release by itself (rule M38).
  public static DataDirectory openWithoutRollback(
      Path where, Identity identity, Optional<StorageKeys> keys) {
    return open(where, identity, keys, Opening.WITHOUT_ROLLBACK);
  }

  private static DataDirectory open(
      Path where, Identity identity, Optional<StorageKeys> keys, Opening how) {
    try {
      Path path = ensureDirectory(where);
      if (!IN_USE.add(path)) {
        throw inUse(path, "this process");
      }
      try {
        return open(path, identity, keys, how, lock(path));
      } catch (IOException | RuntimeException refused) {
        IN_USE.remove(path);
        throw refused;
      }
    } catch (IOException failure) {
      throw new StoreUnusable(
          "The data directory "
              + where
              + " cannot be used ("
              + failure
              + "). Check that its disk is mounted for writing and has free space, and that this user owns it.",
          failure);
    }
  }

  /// Opens and locks the directory of a stopped server, whichever that is.
  ///
  /// @param keys needed only to open the stores of an encrypted directory
  /// @throws StoreUnusable if it is no data directory, or is in use
  public static DataDirectory openExisting(Path where, Optional<StorageKeys> keys) {
    Matcher owner =
        Pattern.compile("cluster (.*)\nnode (\\d{1,9})\n")
            .matcher(readFile(where, IDENTITY_FILE).orElse(""));
    if (!owner.matches() || Files.notExists(where.resolve(FORMAT_FILE))) {
      throw new StoreUnusable(where + " is not the data directory of a server.");
    }
    var identity = new Identity(owner.group(1), new NodeId(Long.parseLong(owner.group(2))));
    return open(
        where, identity, keys, keys.isPresent() ? Opening.WITH_ROLLBACK : Opening.WITHOUT_CIPHER);
  }

  /// Deletes a small file next to the stores, durably.
  public static void deleteFile(Path where, String name) {
    try {
      TextFiles.delete(where, name);
    } catch (IOException failure) {
      throw new StoreUnusable(
          where.resolve(name) + " cannot be deleted (" + failure + "). Check its disk.", failure);
    }
  }

  /// Whether a directory is missing, or holds only files left by a refused start.
  ///
  /// @throws StoreUnusable if it cannot be read
  public static boolean isUnused(Path where) {
    try {
      return Files.notExists(where) || (unexpectedFiles(where).isEmpty() && !hasUsedStore(where));
    } catch (IOException failure) {
      throw new StoreUnusable(
          where + " cannot be read (" + failure + "). Check its disk.", failure);
    }
  }

  /// Returns whether any store may hold data. The first start writes `FORMAT` after it has created
  /// the stores. If that file is missing, an unreadable store is only half-created and holds no
  /// data. If it exists, an unreadable store is damaged and may hold data.
  private static boolean hasUsedStore(Path path) {
    return hasUsedStore(path, Files.exists(path.resolve(FORMAT_FILE)));
  }

  private static boolean hasUsedStore(Path path, boolean ifUnreadable) {
    return LmdbStores.isLogUsed(path.resolve(LOG_FOLDER), ifUnreadable)
        || new StateFolder(path.resolve(STATE_FOLDER)).isUsed(ifUnreadable);
  }

  /// Resets a directory without data, such as one left by a refused start, so that a node with any
  /// number can use it.
  ///
  /// @throws StoreUnusable if it holds data or other files, or is in use; nothing is changed
  public static void clearUnused(Path where) {
    try {
      Path path = ensureDirectory(where);
      if (IN_USE.contains(path)) {
        throw inUse(path, "this process");
      }
      try (var _ = lock(path)) {
        List<String> strange = unexpectedFiles(path);
        boolean hasFormat = Files.exists(path.resolve(FORMAT_FILE));
        if (hasUsedStore(path) || (hasFormat && !strange.isEmpty())) {
          throw new StoreUnusable(
              path
                  + " holds the data of a server. Start that with --cluster and --node, or name an"
                  + " empty directory for the new one.");
        } else if (!strange.isEmpty()) {
          throw notEmpty(path, strange);
        }
        Files.deleteIfExists(path.resolve("ROSTER"));
        Files.deleteIfExists(path.resolve(FORMAT_FILE));
        sync(path);
      }
    } catch (IOException failure) {
      throw new StoreUnusable(
          where + " cannot be used (" + failure + "). Check its disk.", failure);
    }
  }

  /// Writes a small file next to the stores, atomically and durably. The stores need not exist yet.
  ///
  /// @param name one of `SMALL_FILES`
  public static void writeFile(Path where, String name, String text) {
    Invariant.check(SMALL_FILES.contains(name), "%s is no file of a data directory", name);
    try {
      TextFiles.write(ensureDirectory(where), name, text);
    } catch (IOException failure) {
      throw new StoreUnusable(
          where.resolve(name) + " cannot be written (" + failure + "). Check its disk.", failure);
    }
  }

  /// Writes a small file that only its owner may read, atomically and durably.
  public static void writeSecretFile(Path where, String name, String text) {
    Path unfinished = where.resolve(name + UNFINISHED);
    try {
      ensureDirectory(where);
      Files.deleteIfExists(unfinished);
      if (where.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Files.createFile(
            unfinished,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      }
    } catch (IOException failure) {
      throw new StoreUnusable(
          unfinished + " cannot be created (" + failure + "). Check its disk.", failure);
    }
    writeFile(where, name, text);
  }

  /// The [Identity#cluster] that a directory was created for, if it was created.
  public static Optional<String> cluster(Path where) {
    return readFile(where, IDENTITY_FILE)
        .flatMap(text -> text.lines().findFirst())
        .map(line -> line.substring(line.indexOf(' ') + 1));
  }

  /// Returns the text of a small file next to the stores, if it exists.
  public static Optional<String> readFile(Path where, String name) {
    Path file = where.resolve(name);
    try {
      return Files.exists(file) ? Optional.of(TextFiles.read(where, name)) : Optional.empty();
    } catch (IOException failure) {
      throw new StoreUnusable(file + " cannot be read (" + failure + "). Check its disk.", failure);
    }
  }

  /// Returns the features that the stored data may require.
  public Set<Feature> features() {
    return recorded;
  }

  /// Whether `FORMAT` has a label, which may be only part of a feature.
  boolean lists(String label) {
    return features.containsKey(label);
  }

  /// Whether a feature is durably recorded. Thread-safe.
  public boolean uses(Feature feature) {
    return recorded.contains(feature);
  }

  /// Records that data stored from now on may require a feature. A release that lacks the feature
  /// then refuses the directory.
  ///
  /// @param release a release that supports the feature
  /// @throws StoreUnusable if the `FORMAT` file cannot be written
  public void use(Feature feature, String release) {
    feature.labels().forEach(label -> features.putIfAbsent(label, release));
    writeFormat();
  }

  /// Records a label that describes this node's files, and not its cluster.
  void addLabel(String label, String release) {
    if (features.putIfAbsent(label, release) == null) {
      writeFormat();
    }
  }

  private static String formatText(SortedMap<String, String> labels) {
    StringBuilder text =
        new StringBuilder(labels.isEmpty() ? FORMAT : FORMAT_WITH_FEATURES).append('\n');
    labels.forEach((each, since) -> text.append(each).append(' ').append(since).append('\n'));
    return text.toString();
  }

  private void writeFormat() {
    try {
      TextFiles.write(path, FORMAT_FILE, formatText(features));
      TextFiles.addChecksums(path);
      recorded = Set.copyOf(Feature.listedIn(features.keySet()));
    } catch (IOException failure) {
      throw new StoreUnusable(
          path.resolve(FORMAT_FILE) + " cannot be written (" + failure + "). Check its disk.",
          failure);
    }
  }

  /// Returns the cipher of the stores.
  ///
  /// @throws StoreUnusable if they are encrypted, and the directory was opened without its key
  StorageCipher cipher() {
    return cipher.orElseThrow(() -> DataKey.keyRequired(path));
  }

  /// Returns the cipher of a directory that need not be open, for a small file with users' data.
  ///
  /// @throws StoreUnusable if the keys do not fit the directory
  public static StorageCipher cipher(Path where, Optional<StorageKeys> keys) {
    try {
      return DataKey.read(where, features(where).containsKey(DataKey.LABEL), keys)
          .map(DataKey::cipher)
          .orElse(StorageCipher.NONE);
    } catch (IOException failure) {
      throw new StoreUnusable(
          where + " cannot be read (" + failure + "). Check its disk.", failure);
    }
  }

  /// Returns the folder of the log's files.
  public Path log() {
    return path.resolve(LOG_FOLDER);
  }

  /// Returns the folder of the state's files.
  public Path state() {
    return path.resolve(STATE_FOLDER);
  }

  /// Whether the stores replace damaged ones. If so, this node has participated before, even if
  /// they are empty.
  public boolean isReplacement() {
    return !Files.notExists(path.resolve(ASIDE_FOLDER));
  }

  /// Moves damaged stores aside and creates new ones. This is allowed only once: a disk that
  /// damages the new stores too should be replaced, and must not fill up with damaged copies.
  ///
  /// @return the new location of the damaged stores
  /// @throws StoreUnusable if stores were set aside before, or cannot be moved; nothing has changed
  Path setAside(String damage) {
    Path aside = path.resolve(ASIDE_FOLDER);
    if (isReplacement()) {
      throw new StoreUnusable(
          damage
              + ". Stores of this node were damaged before, and are still in "
              + aside
              + ": the disk may be failing. Start the node with an empty data directory on another"
              + " disk. It copies its data from the other replicas, once all of them are up.");
    }
    try {
      long bytes = new StateFolder(state()).bytesUsed();
      if (freeBytes(path) < bytes) {
        throw new IOException(
            "the disk has no free space for another " + bytes + " bytes beside it");
      }
      for (Path store : List.of(log(), state())) {
        if (!Files.getFileStore(store).equals(Files.getFileStore(path))) {
          throw new IOException(store + " is on a separate disk");
        }
      }
      // A successful write proves that the disk is present, and not merely detached.
      Path unfinished = Files.createDirectories(path.resolve(ASIDE_FOLDER + UNFINISHED));
      TextFiles.write(unfinished, ASIDE_REASON, reason(damage));
      sync(path);
      replaceStores(path);
      return aside;
    } catch (IOException failure) {
      throw new StoreUnusable(
          damage
              + ". It cannot be set aside ("
              + failure.getMessage()
              + "). Move the data directory to another disk, and start the node with an empty one: it"
              + " copies its data from the other replicas, once all of them are up.",
          failure);
    }
  }

  /// Replaces the stores with those that were set aside. The next [#open] completes this if it is
  /// interrupted.
  void takeBack() throws IOException {
    if (!STORES.stream()
        .allMatch(store -> Files.isDirectory(path.resolve(ASIDE_FOLDER).resolve(store)))) {
      throw new StoreUnusable(path + " has no stores that were set aside.");
    }
    Files.move(
        path.resolve(ASIDE_FOLDER), path.resolve(RETURNING_FOLDER), StandardCopyOption.ATOMIC_MOVE);
    sync(path);
    returnStores(path);
  }

  private static void returnStores(Path path) throws IOException {
    for (String store : STORES) {
      Path earlier = path.resolve(RETURNING_FOLDER).resolve(store);
      if (Files.exists(earlier)) {
        new DamageMark(earlier).remove();
        FileTrees.delete(path.resolve(store));
        Files.move(earlier, path.resolve(store), StandardCopyOption.ATOMIC_MOVE);
        sync(path);
      }
    }
    FileTrees.delete(path.resolve(RETURNING_FOLDER));
    sync(path);
  }

  /// Moves the remaining damaged stores aside, creates new ones, and records completion. After an
  /// interruption, the next start calls this again. New stores that already hold data are kept.
  /// None of them can be missing then, because a server starts only if all stores exist.
  private static void replaceStores(Path path) throws IOException {
    Path unfinished = path.resolve(ASIDE_FOLDER + UNFINISHED);
    for (String store : STORES) {
      if (Files.notExists(unfinished.resolve(store))) {
        Files.move(path.resolve(store), unfinished.resolve(store), StandardCopyOption.ATOMIC_MOVE);
      }
    }
    sync(unfinished);
    sync(path);
    // Create new stores unless they are already in use. The damaged ones have been moved, so an
    // unreadable store here is only half-created.
    if (!hasUsedStore(path, /* ifUnreadable= */ false)) {
      makeStores(path);
    }
    Files.move(unfinished, path.resolve(ASIDE_FOLDER), StandardCopyOption.ATOMIC_MOVE);
    sync(path);
  }

  private static String reason(String damage) {
    return damage
        + ".\nThe node has since restarted with empty stores, and copies its data from the other replicas. Remove this"
        + " directory when its /healthz shows every shard applied as far as theirs does.\n";
  }

  /// Returns how many bytes can still be written.
  ///
  /// @throws IOException if the free space cannot be determined
  public long usableBytes() throws IOException {
    return freeBytes(state());
  }

  /// Returns the free space on a file's disk. A file system that reports no size counts as
  /// unlimited, until a write fails.
  static long freeBytes(Path file) throws IOException {
    FileStore disk = Files.getFileStore(file);
    long free = disk.getUsableSpace();
    return disk.getTotalSpace() <= 0 || free < 0
        ? UNLIMITED_BYTES
        : Math.min(free, UNLIMITED_BYTES);
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException harmless) {
      // The lock is released when the process exits, at the latest.
    } finally {
      IN_USE.remove(path);
    }
  }

  private static DataDirectory open(
      Path path, Identity identity, Optional<StorageKeys> keys, Opening how, FileChannel lock)
      throws IOException {
    try {
      if (!Files.exists(path.resolve(FORMAT_FILE))) {
        initialize(path, identity, keys);
      }
      sync(path); // A process that was killed may have left a rename unsynced.
      SortedMap<String, String> features = features(path);
      check(path, identity);
      boolean isEncrypted = features.containsKey(DataKey.LABEL);
      Optional<DataKey> key =
          how == Opening.WITHOUT_CIPHER ? Optional.empty() : DataKey.read(path, isEncrypted, keys);
      if (key.isPresent()) {
        if (how == Opening.WITHOUT_ROLLBACK && key.get().isRotationDue()) {
          features.putIfAbsent(DataKey.RING_LABEL, Version.CURRENT);
          TextFiles.write(path, FORMAT_FILE, formatText(features));
        }
        boolean isUpgraded =
            features.containsKey(DataKey.RING_LABEL)
                || Feature.listedIn(features.keySet()).contains(Feature.VERSION_6);
        key = Optional.of(key.get().rotateIfDue(isUpgraded));
      }
      TextFiles.addChecksums(path);
      if (Files.exists(path.resolve(ASIDE_FOLDER + UNFINISHED).resolve(ASIDE_REASON))) {
        replaceStores(path);
      }
      if (Files.exists(path.resolve(RETURNING_FOLDER))) {
        returnStores(path);
      }
      return new DataDirectory(
          path,
          lock,
          features,
          isEncrypted ? key.map(DataKey::cipher) : Optional.of(StorageCipher.NONE));
    } catch (IOException | RuntimeException refused) {
      lock.close();
      throw refused;
    }
  }

  private static Path ensureDirectory(Path where) throws IOException {
    if (Files.notExists(where)) {
      var ownerOnly = PosixFilePermissions.fromString("rwx------");
      List<Path> missing = new ArrayList<>();
      for (Path at = where.toAbsolutePath();
          at != null && Files.notExists(at);
          at = at.getParent()) {
        missing.add(at);
      }
      Files.createDirectories(where, PosixFilePermissions.asFileAttribute(ownerOnly));
      for (Path created : missing) {
        sync(Objects.requireNonNull(created.getParent()));
      }
    }
    if (!Files.isDirectory(where)) {
      throw new StoreUnusable(where + " is not a directory. Name another data directory.");
    }
    if (!Files.isReadable(where) || !Files.isWritable(where)) {
      throw new StoreUnusable(
          "The data directory "
              + where
              + " cannot be written. Make user "
              + System.getProperty("user.name")
              + " its owner, and check that its disk is not mounted read-only.");
    }
    return where.toRealPath();
  }

  private static FileChannel lock(Path path) throws IOException {
    FileChannel channel =
        FileChannel.open(
            path.resolve(LOCK_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() != null) {
        return channel;
      }
    } catch (OverlappingFileLockException heldHere) {
      // This process has locked the same file through another path.
    }
    channel.close();
    throw inUse(path, "another process");
  }

  /// Initializes a directory. `FORMAT` is written last and marks it as complete, so that a log that
  /// is missing later counts as lost rather than new.
  private static void initialize(Path path, Identity identity, Optional<StorageKeys> keys)
      throws IOException {
    List<String> strange = unexpectedFiles(path);
    if (!strange.isEmpty()) {
      throw notEmpty(path, strange);
    }
    if (hasUsedStore(path)) {
      throw new StoreUnusable(
          path
              + " holds a node's log or state, and its file "
              + FORMAT_FILE
              + " is missing. Put that back, or name an empty directory.");
    }
    TextFiles.write(path, IDENTITY_FILE, identityText(identity));
    makeStores(path);
    SortedMap<String, String> labels = new TreeMap<>();
    TextFiles.delete(path, DataKey.FILE);
    if (keys.isPresent()) {
      DataKey.create(path, keys.get());
      labels.put(DataKey.LABEL, Version.CURRENT);
    }
    TextFiles.write(path, FORMAT_FILE, formatText(labels));
  }

  /// Returns the files that a first start does not create, ignoring `lost+found`.
  private static List<String> unexpectedFiles(Path path) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> !FIRST_FILES.contains(name))
          .filter(name -> !name.equals("lost+found") && !name.equals(FORMAT_FILE))
          .sorted()
          .toList();
    }
  }

  private static StoreUnusable notEmpty(Path path, List<String> strange) {
    return new StoreUnusable(
        path
            + " is neither a data directory nor empty: it contains "
            + strange
            + ". Name an empty directory, or the one that this node had before.");
  }

  private static void makeStores(Path path) throws IOException {
    LmdbStores.createLog(path.resolve(LOG_FOLDER));
    new StateFolder(path.resolve(STATE_FOLDER)).create();
    sync(path);
  }

  private static SortedMap<String, String> features(Path path) throws IOException {
    // The version comes first, since another format may have another checksum.
    String format =
        TextFiles.readUnchecked(path, FORMAT_FILE).strip().lines().findFirst().orElse("");
    if (!format.matches("meridian-data \\d+")) {
      throw TextFiles.damaged(path, FORMAT_FILE, "it names no format");
    }
    List<String> lines =
        format.equals(FORMAT) || format.equals(FORMAT_WITH_FEATURES)
            ? TextFiles.read(path, FORMAT_FILE).strip().lines().toList()
            : List.of();
    SortedMap<String, String> features = new TreeMap<>();
    if (format.equals(FORMAT) && lines.size() == 1) {
      return features;
    }
    if (!format.equals(FORMAT_WITH_FEATURES)) {
      throw new StoreUnusable(
          path
              + " has the format '"
              + format
              + "', this version reads '"
              + FORMAT
              + "' and '"
              + FORMAT_WITH_FEATURES
              + "'. Start the version that wrote it.");
    }
    for (String line : lines.subList(1, lines.size())) {
      String[] words = line.strip().split(" ", 2);
      String release = words.length > 1 ? words[1] : "that wrote it";
      if (!Feature.isKnown(words[0])
          && !List.of(StateFolder.LABEL, DataKey.LABEL, DataKey.RING_LABEL).contains(words[0])) {
        throw new StoreUnusable(
            path
                + " uses '"
                + words[0]
                + "', which this release does not know. Start release "
                + release
                + ", or a later one.");
      }
      features.put(words[0], release);
    }
    return features;
  }

  private static void check(Path path, Identity identity) throws IOException {
    Path file = path.resolve(IDENTITY_FILE);
    if (!Files.exists(file)) {
      throw new StoreUnusable(file + " is missing. Put it back, or " + StoreUnusable.START_EMPTY);
    }
    String found = TextFiles.read(path, IDENTITY_FILE);
    if (!found.equals(identityText(identity))) {
      if (identityText(identity).startsWith(found) || found.startsWith(identityText(identity))) {
        throw TextFiles.damaged(path, IDENTITY_FILE, "it is truncated");
      }
      throw new StoreUnusable(
          path
              + " belongs to another node: it says '"
              + found.strip().replace("\n", ", ")
              + "', and this is "
              + identity
              + ". Name the directory of this node, or an empty one.");
    }
  }

  private static String identityText(Identity identity) {
    return "cluster " + identity.cluster() + "\nnode " + identity.node().number() + "\n";
  }

  /// Makes a folder's directory entries durable.
  static void sync(Path folder) throws IOException {
    try (FileChannel channel = FileChannel.open(folder)) {
      channel.force(true);
    }
  }

  private static StoreUnusable inUse(Path path, String byWhom) {
    return new StoreUnusable(
        "The data directory "
            + path
            + " is in use by "
            + byWhom
            + ". Stop that first, or name another directory.");
  }
}
