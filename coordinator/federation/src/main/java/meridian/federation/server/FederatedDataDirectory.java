package meridian.federation.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import meridian.client.Version;
import meridian.config.FederationFormat;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.SigningDomain;
import meridian.federation.node.ServerIdentity;
import meridian.files.DirectorySync;
import meridian.files.PrivateFiles;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.runtime.CachedStateStore;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.DataDirectory;
import meridian.storage.lmdb.DiskTableStore;
import meridian.storage.lmdb.LmdbRecords;
import meridian.storage.lmdb.LmdbStores;
import meridian.storage.lmdb.MapLimits;
import meridian.storage.lmdb.StorageKeys;
import meridian.storage.records.RecordStore;

/// The open data directory of a federated server. Its key and its records belong together: a key
/// whose records are lost must never sign again, because it could contradict its earlier votes
/// (rule D2).
///
/// The stores are in a folder named after the federation, and a file lists each federation for
/// which the key was used. Records count as lost only if a listed federation's stores are missing
/// or damaged. A start with the wrong cluster file therefore does not make the key unusable.
public record FederatedDataDirectory(
    DataDirectory directory,
    RecordStore records,
    CachedStateStore state,
    BooleanSupplier lacksFiles)
    implements AutoCloseable {
  private static final String KEY = "SERVER_KEY";
  private static final String REKEY = "REKEY";
  private static final String FEDERATIONS = FederationFormat.DIRECTORY_FILE;
  private static final String RECORDS = "records";
  private static final String STORES = "stores";
  private static final int NAME_BYTES = 8;

  /// @throws StoreUnusable unless the directory is missing or empty
  public static void requireEmpty(Path data) throws IOException {
    if (Files.exists(data)) {
      try (Stream<Path> files = Files.list(data)) {
        if (files.anyMatch(file -> !file.endsWith("lost+found"))) {
          throw new StoreUnusable(data + " is not empty. Name a new data directory.");
        }
      }
    }
  }

  /// Creates a directory with a new server key.
  public static Signer create(Path data) throws IOException {
    requireEmpty(data);
    PrivateFiles.SECRETS.createDirectories(data);
    Files.createFile(data.resolve(FEDERATIONS));
    Signer signer = KeyFile.create(data.resolve(KEY));
    DirectorySync.sync(data.resolve(".."));
    return signer;
  }

  /// Creates a directory that replaces a server's lost one, with its member's signature of the new
  /// key.
  public static Rekey replace(Path data, SigningDomain domain, NodeId server, Signer memberKey)
      throws IOException {
    Rekey rekey =
        Rekey.sign(
            domain,
            server,
            create(data),
            Timestamp.ofMillis(System.currentTimeMillis()),
            memberKey);
    Files.write(
        data.resolve(REKEY),
        Encoder.encode(rekey::writeFields),
        StandardOpenOption.CREATE_NEW,
        StandardOpenOption.SYNC);
    DirectorySync.sync(data);
    return rekey;
  }

  /// Reads the signed key change that a replacement data directory holds, if this is one.
  static Optional<Rekey> rekey(Path data, ServerIdentity identity) throws IOException {
    if (Files.notExists(data.resolve(REKEY))) {
      return Optional.empty();
    }
    try {
      Rekey rekey = Decoder.decode(Files.readAllBytes(data.resolve(REKEY)), Rekey::readFields);
      if (!rekey.server().equals(identity.self()) || !rekey.isSignedByNewKey(identity.domain())) {
        throw new StoreUnusable(
            data
                + " was created for another server or federation. Give `meridian federation rekey` and the server the same --node, --cluster and --first-cluster.");
      }
      return Optional.of(rekey);
    } catch (InvalidChain malformed) {
      throw lost(data.resolve(REKEY) + " is damaged");
    }
  }

  /// Whether a directory was created for a federated server.
  public static boolean exists(Path data) {
    return Files.exists(data.resolve(KEY)) && Files.exists(data.resolve(FEDERATIONS));
  }

  /// Reads the server's key.
  public static Signer signer(Path data, SignatureScheme scheme) throws IOException {
    if (!exists(data)) {
      throw new StoreUnusable(
          data
              + " is not the data directory of a federated server. Create one with `meridian federation init`, or replace a lost one with `meridian federation rekey`.");
    }
    return KeyFile.read(data.resolve(KEY), scheme);
  }

  /// Refuses a founder's first start under the first rules, with which one member can stop the
  /// transactions of the others. The cluster file cannot default to later rules, because its
  /// settings determine the identity of an existing federation.
  static void refuseFoundingWithFirstRules(Path data, Configuration first) throws IOException {
    if (first.rulesVersion() == Configuration.RULES_FIRST
        && Files.readAllLines(data.resolve(FEDERATIONS)).isEmpty()) {
      throw new StoreUnusable(
          "A new federation requires `rules: %d` under `federation` in every member's cluster file. If the federation is already running, give this server a new data directory with `meridian federation rekey`."
              .formatted(Configuration.RULES_LATEST));
    }
  }

  /// Opens the stores of a federation, and creates them at the server's first start.
  public static FederatedDataDirectory open(
      Path data, Hash federation, NodeId self, Optional<StorageKeys> keys) throws IOException {
    String name = HexFormat.of().formatHex(federation.bytes(), 0, NAME_BYTES);
    checkFederations(data, name);
    DataDirectory directory =
        DataDirectory.openWithoutRollback(
            data.resolve(name, STORES), new DataDirectory.Identity(name, self), keys);
    Optional<RecordStore> records = Optional.empty();
    try {
      records = Optional.of(openRecords(data, name, directory));
      DiskTableStore tables = LmdbStores.openState(directory, MapLimits.DEFAULT);
      return new FederatedDataDirectory(
          directory,
          records.get(),
          new CachedStateStore(tables, Runtime.getRuntime().maxMemory() / 8),
          tables::lacksFiles);
    } catch (IOException | RuntimeException failure) {
      records.ifPresent(RecordStore::close);
      directory.close();
      if (failure instanceof StoreUnusable unusable) {
        throw withRemedy(unusable);
      }
      throw failure;
    }
  }

  private static void checkFederations(Path data, String name) throws IOException {
    for (String used : Files.readAllLines(data.resolve(FEDERATIONS))) {
      if (used.equals(name)) {
        if (Stream.of(RECORDS, STORES)
            .anyMatch(part -> Files.notExists(data.resolve(name, part)))) {
          throw lost(data.resolve(name) + " is missing or incomplete");
        }
      } else if (!DataDirectory.isUnused(data.resolve(used, STORES))) {
        throw new StoreUnusable(
            "%s belongs to federation %s, but the cluster file describes %s. Start with the original file as --cluster or --first-cluster, and make changes with `meridian federation approve`. The procedure and authority files that it names must also be the original ones; `meridian cert rotate` saves the authority as ca-first.pem."
                .formatted(data, used, name));
      }
    }
  }

  private static RecordStore openRecords(Path data, String name, DataDirectory directory)
      throws IOException {
    Path folder = data.resolve(name, RECORDS);
    if (!Files.readAllLines(data.resolve(FEDERATIONS)).contains(name)) {
      if (!DataDirectory.isUnused(data.resolve(name, STORES))) {
        throw lost(data.resolve(FEDERATIONS) + " is damaged");
      }
      LmdbRecords.create(folder);
      DirectorySync.sync(folder);
      DirectorySync.sync(data.resolve(name));
      Files.writeString(
          data.resolve(FEDERATIONS),
          name + "\n",
          StandardOpenOption.APPEND,
          StandardOpenOption.SYNC);
    }
    return LmdbRecords.openWithJournal(folder, directory);
  }

  /// Starts the journal once the members have left `rules: 1`.
  void followRules(int version) {
    if (version > Configuration.RULES_FIRST && !directory.uses(Feature.RECORD_JOURNAL)) {
      directory.use(Feature.RECORD_JOURNAL, Version.CURRENT);
    }
  }

  /// If the failure reports a damaged store, replaces its advice with that of creating a new server
  /// key. Following the advice for an ordinary cluster would keep the key but lose the record of
  /// its votes, so the server could contradict its earlier votes (rule D2).
  static StoreUnusable withRemedy(StoreUnusable failure) {
    return failure.isDamage() ? lost(failure.damage()) : failure;
  }

  private static StoreUnusable lost(String fault) {
    return new StoreUnusable(
        fault + ". Give this server a new data directory with `meridian federation rekey`.");
  }

  long usableBytes() {
    try {
      return directory.usableBytes();
    } catch (IOException unknown) {
      throw new UncheckedIOException(unknown);
    }
  }

  @Override
  public void close() {
    state.close();
    records.close();
    directory.close();
  }
}
