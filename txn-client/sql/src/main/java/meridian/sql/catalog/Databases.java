package meridian.sql.catalog;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.txn.Entry;

/// The stored list of a cluster's SQL databases.
public final class Databases {
  /// The name of the default database until it is given another.
  public static final String DEFAULT_NAME = "postgres";

  /// The names of the default database until it is renamed. Tools connect with them when they
  /// manage other databases.
  private static final Set<String> BUILT_IN = Set.of(DEFAULT_NAME, "template1", "meridian");

  /// The highest number assigned to a database. It exists once one has been created.
  private static final Key LAST = Key.wrap(entries().nullValue().toBytes());

  /// How many numbers each recovery skips, since it may have lost their databases (rule N28).
  private static final long NUMBER_STEP = 10_000;

  private static final int SWEPT_KEYS = 1_000;

  private Databases() {}

  /// Returns the database that has a name, or the default one if the name is empty.
  public static DatabaseId open(Database kv, String name) throws SQLException {
    if (name.isEmpty()) {
      return DatabaseId.DEFAULT;
    }
    return kv.<DatabaseId, SQLException>read(
        ReadOptions.STRICT,
        tx -> find(tx, name).orElseThrow(() -> unknown(name, remedy(tx, name))));
  }

  /// A gateway of release 0.5.0 opened the default database under any name, until another was
  /// created. Renaming is advised only if that can have happened: otherwise it would hand the
  /// tables of one application to another.
  private static String remedy(ReadTransaction tx, String name) {
    String ofDefault = nameOfDefault(tx);
    String remedy =
        ": connect to the default database, " + ofDefault + ", or create this one there";
    boolean mayBeDefault =
        tx.get(LAST).isEmpty()
            && ofDefault.equals(DEFAULT_NAME)
            && DatabaseId.DEFAULT.version(tx) > 0;
    return mayBeDefault
        ? remedy
            + ". If you reached your tables under this name before release 0.6.0, run ALTER DATABASE %s RENAME TO %s"
                .formatted(DEFAULT_NAME, Token.quoted(name))
        : remedy;
  }

  public static SQLException unknown(String name, String remedy) {
    return new SQLException("database \"" + name + "\" does not exist" + remedy, "3D000");
  }

  /// Whether a name may qualify a database's schemas. JDBC's metadata calls every database
  /// `unnamed`.
  public static boolean isNamed(ReadTransaction tx, DatabaseId database, String name) {
    return find(tx, name).map(database::equals).orElseGet(() -> name.equalsIgnoreCase("unnamed"));
  }

  public static Optional<DatabaseId> find(ReadTransaction tx, String name) {
    if (!BUILT_IN.contains(name)) {
      return tx.get(key(name)).map(Databases::id);
    }
    SortedMap<String, DatabaseId> all = all(tx);
    return Optional.ofNullable(all.get(name))
        .or(() -> Optional.ofNullable(all.get(DEFAULT_NAME)).filter(DatabaseId::isDefault));
  }

  public static String nameOfDefault(ReadTransaction tx) {
    return all(tx).entrySet().stream()
        .filter(entry -> entry.getValue().isDefault())
        .findFirst()
        .orElseThrow()
        .getKey();
  }

  /// Returns all databases by name, each once.
  public static SortedMap<String, DatabaseId> all(ReadTransaction tx) {
    var all = new TreeMap<String, DatabaseId>();
    for (Entry entry : tx.scan(KeyRange.of(key(""), dropped(DatabaseId.DEFAULT))).list()) {
      all.put(
          new TupleReader(entry.key().unsafeBytes(), SqlKeyLayout.databases().size()).text(),
          id(entry.value()));
    }
    if (!all.containsValue(DatabaseId.DEFAULT)) {
      all.put(DEFAULT_NAME, DatabaseId.DEFAULT);
    }
    return all;
  }

  /// @param epoch the number of the cluster's recoveries
  public static void create(Transaction tx, String name, long epoch) {
    long last = tx.get(LAST).map(Databases::id).orElse(DatabaseId.DEFAULT).number();
    long number = Math.max(last, epoch * NUMBER_STEP) + 1;
    if (number > DatabaseId.NUMBER_MAX) {
      throw new SqlError(
          "54000",
          "a cluster can create at most " + DatabaseId.NUMBER_MAX + " databases: reuse one");
    }
    tx.put(LAST, Value.number(number));
    tx.put(key(name), Value.number(number));
  }

  public static void rename(Transaction tx, DatabaseId database, String to) {
    all(tx).entrySet().stream()
        .filter(entry -> entry.getValue().equals(database))
        .forEach(entry -> tx.delete(key(entry.getKey())));
    if (!(database.isDefault() && to.equals(DEFAULT_NAME))) {
      tx.put(key(to), Value.number(database.number()));
    }
  }

  /// Drops a created database, and leaves its keys to [#sweep]. Without the stamps, every session
  /// reloads the catalog, and finds it marked as dropped.
  public static void drop(Transaction tx, DatabaseId database, String name) {
    for (TableDefinition table : database.catalog(tx).all(TableDefinition.class)) {
      table.keys().stamps().forEach(tx::delete);
    }
    Catalog.markDropped(tx, database);
    StoredSetting.delete(tx, one -> one.database().equals(Optional.of(database)));
    tx.delete(key(name));
    tx.put(dropped(database), Value.number(database.number()));
  }

  /// Deletes the keys of all dropped databases, except the marks that say so.
  public static void sweep(Database kv) {
    KeyRange pending =
        KeyRange.of(dropped(DatabaseId.DEFAULT), Key.wrap(entries().beyond().toBytes()));
    for (Entry entry : kv.scan(pending).list()) {
      DatabaseId database = id(entry.value());
      KeyRange keys = KeyRange.prefix(SqlKeyLayout.root(database));
      Key mark = SqlKeyLayout.version(database);
      Stream.of(KeyRange.of(keys.start(), mark), new KeyRange(mark.next(), keys.end()))
          .forEach(range -> sweep(kv, range, entry.key()));
      kv.delete(entry.key());
    }
  }

  /// Each deletion reads the record of the drop, which a rebuild may have lost (rule N40).
  private static void sweep(Database kv, KeyRange range, Key record) {
    try {
      scanAndDelete(kv, range, record);
    } catch (PermanentException unreadable) {
      if (unreadable.errorReason() != ErrorReason.UNAVAILABLE) {
        throw unreadable;
      }
      deleteAtOnce(kv, range, record); // Nothing else clears keys that no replica can read.
    }
  }

  private static void deleteAtOnce(Database kv, KeyRange range, Key record) {
    kv.transact(
        tx -> {
          tx.get(record).ifPresent(any -> tx.deleteRange(range));
        });
  }

  private static void scanAndDelete(Database kv, KeyRange range, Key record) {
    boolean mayDeleteRange = true;
    for (List<Entry> page : kv.scanInPieces(range).pages()) {
      // A shard can hold only a few range tombstones, so they are kept for large databases.
      if (mayDeleteRange && page.size() >= SWEPT_KEYS) {
        try {
          deleteAtOnce(kv, range, record);
          return;
        } catch (PermanentException refused) {
          mayDeleteRange = false;
        }
      }
      kv.transact(
          tx -> {
            tx.get(record).ifPresent(any -> page.forEach(entry -> tx.delete(entry.key())));
          });
    }
  }

  private static DatabaseId id(Value stored) {
    return new DatabaseId(stored.asNumber().orElseThrow());
  }

  /// The key that holds the number of the database with a name.
  public static Key key(String name) {
    return Key.wrap(entries().text(name).toBytes());
  }

  /// The key that records that a dropped database still has keys.
  private static Key dropped(DatabaseId database) {
    return Key.wrap(entries().integer(database.number()).toBytes());
  }

  private static TupleWriter entries() {
    return new TupleWriter().raw(SqlKeyLayout.databases().unsafeBytes());
  }
}
