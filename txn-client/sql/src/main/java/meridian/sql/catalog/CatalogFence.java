package meridian.sql.catalog;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.Transaction;
import meridian.model.ClusterEpoch;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.ClientMessage;
import meridian.txn.Entry;

/// Invalidates what SQL connections have cached before a recovery (rule N28). The recovery may have
/// lost versions, table numbers and sequence values, which would otherwise be issued again with
/// another meaning. Every table gets a new stamp, so each connection reloads at its next statement.
public final class CatalogFence {
  static final long VERSION_STEP = 1L << 32;

  /// How many definition numbers are skipped. Grants and connections may still name lost ones.
  private static final long NUMBER_STEP = 10_000;

  /// How many values each sequence skips, unless that is over a hundredth of those that it has
  /// left.
  private static final long SEQUENCE_STEP = 1_000_000;

  /// The most version steps that an epoch's id adds. It leaves room for thousands of fences.
  private static final int RANDOM_STEPS = 1 << 20;

  private static final String LOST_CHANGE =
      "part of a schema change is lost: restore the table from a backup";

  private CatalogFence() {}

  /// Depends on the id, since a lost fence may have had the same epoch number (rule N36).
  private static long skippedVersions(ClusterEpoch epoch) {
    return (epoch.number() + Math.floorMod(epoch.id(), RANDOM_STEPS)) * VERSION_STEP;
  }

  /// Raises the fence. Repeating this only skips more numbers. A store without SQL keys is
  /// unchanged.
  ///
  /// @param epoch the epoch of the recovery. A later one skips more numbers, since it may lose this
  ///   change
  /// @param lost the key ranges that stay unavailable
  /// @return the tables whose rows and definitions disagree, each with a description
  public static SortedMap<String, String> raise(
      Database kv, ClusterEpoch epoch, List<KeyRange> lost) {
    SortedMap<String, String> damage = raise(kv, DatabaseId.DEFAULT, epoch, lost);
    kv.read(ReadOptions.STRICT, Databases::all)
        .forEach(
            (name, database) -> {
              if (lost.stream().anyMatch(SqlKeyLayout.definitions(database)::overlaps)) {
                damage.put(
                    "database " + name, "its definitions are lost: restore it from a backup");
              } else if (!database.isDefault()) {
                raise(kv, database, epoch, lost)
                    .forEach((table, what) -> damage.put(table + " of database " + name, what));
              }
            });
    return damage;
  }

  private static SortedMap<String, String> raise(
      Database kv, DatabaseId database, ClusterEpoch epoch, List<KeyRange> lost) {
    return kv.withReservedKeys()
        .transact(
            tx -> {
              Catalog stored = database.catalog(tx);
              SortedMap<String, String> damage = new TreeMap<>();
              Predicate<Key> isAvailable = key -> isAvailable(key, lost);
              long numberLast = stored.numberLast();
              for (Optional<Long> orphan = tableAfter(tx, numberLast, lost);
                  orphan.isPresent();
                  orphan = tableAfter(tx, numberLast, lost)) {
                numberLast = orphan.get();
                tx.delete(SqlKeyLayout.stamp(numberLast));
                damage.put(
                    "table number " + numberLast,
                    "its definition is lost: restore the table from a backup");
              }
              numberLast = Math.max(numberLast, fenceStrays(tx, stored, lost, damage));
              if (numberLast > database.base() && !stored.isDropped()) {
                List<TableDefinition> tables =
                    stored.all(TableDefinition.class).stream()
                        .filter(table -> table.keys().stamps().stream().anyMatch(isAvailable))
                        .toList();
                compareStamps(tx, tables, isAvailable, damage);
                skipValues(tx, stored, lost);
                restamped(
                        stored,
                        tables,
                        Math.addExact(stored.version(), skippedVersions(epoch)),
                        numberLast + epoch.number() * NUMBER_STEP)
                    .write(tx, stored, isAvailable);
              }
              return damage;
            });
  }

  /// Raises the fence before the first schema change of a recovered store, and returns whether it
  /// has done so. A recovery cannot tell a store that has lost all its SQL keys from one that never
  /// had any.
  public static boolean raiseIfEmpty(Database kv, Transaction tx, DatabaseId database) {
    ClusterEpoch epoch = database.version(tx) == 0 ? kv.epoch() : ClusterEpoch.UNKNOWN;
    if (epoch.number() > 0) {
      new Catalog(
              skippedVersions(epoch),
              database.base() + epoch.number() * NUMBER_STEP,
              new TreeMap<>())
          .write(tx, database.emptyCatalog());
    }
    return epoch.number() > 0;
  }

  /// Makes each connection to the default database reload at its next use of a table.
  public static void forceReload(Transaction tx, ClusterEpoch epoch) {
    Catalog stored = Catalog.read(tx);
    boolean needsFence = stored.version() == 0 && epoch.number() > 0;
    restamped(
            stored,
            stored.all(TableDefinition.class),
            needsFence ? skippedVersions(epoch) : stored.version() + 1,
            // A recovery fences only a catalog that has assigned a number.
            needsFence ? epoch.number() * NUMBER_STEP : Math.max(1, stored.numberLast()))
        .write(tx, stored);
  }

  /// Raises the fence over definitions that were copied into a recovered store, since open
  /// connections may have cached later versions of them.
  public static void raiseOverCopy(Database kv) {
    ClusterEpoch epoch = kv.epoch();
    if (epoch.number() > 0) {
      raise(kv, epoch, List.of());
    }
  }

  /// Whether a commit is a schema change of a catalog without a fence. That happens if its keys
  /// were imported. A restore reads nothing, and raises the fence afterwards.
  public static boolean isBypassedBy(ClientMessage.Commit commit) {
    return !commit.reads().isEmpty()
        && commit.writes().stream()
            .anyMatch(
                write ->
                    write instanceof Write.Put put
                        && put.key().equals(SqlKeyLayout.VERSION)
                        && isUnfenced(put.value()));
  }

  private static boolean isUnfenced(Value version) {
    try {
      return Catalog.version(version) < VERSION_STEP;
    } catch (IllegalArgumentException notACatalog) {
      return false;
    }
  }

  private static boolean isAvailable(Key key, List<KeyRange> lost) {
    return lost.stream().noneMatch(range -> range.contains(key));
  }

  private static Optional<Long> tableAfter(Transaction tx, long number, List<KeyRange> lost) {
    return firstKey(tx, SqlKeyLayout.tablesAfter(number), lost).flatMap(SqlKeyLayout::tableOf);
  }

  private static Optional<Key> firstKey(Transaction tx, KeyRange range, List<KeyRange> lost) {
    return without(range, lost).stream()
        .flatMap(part -> tx.scan(part).limit(1).stream())
        .findFirst()
        .map(Entry::key);
  }

  /// Deletes the stamps in tablespaces where the catalog does not expect their tables. A connection
  /// that knows a lost placement would keep using them. The rows stay, since they may be the only
  /// ones.
  ///
  /// @return the highest number of such a table or tablespace
  private static long fenceStrays(
      Transaction tx, Catalog stored, List<KeyRange> lost, Map<String, String> damage) {
    long highest = 0;
    for (Key key : firstKeysOfCopies(tx, stored, lost)) {
      long number = SqlKeyLayout.tableOf(key).orElseThrow();
      long tablespace = SqlKeyLayout.tablespaceOf(key);
      Optional<TableDefinition> table = stored.table(number);
      if (table.filter(one -> one.placement().holders().contains(tablespace)).isPresent()) {
        continue;
      }
      highest = Math.max(highest, Math.max(number, tablespace));
      if (key.equals(SqlKeyLayout.in(tablespace, SqlKeyLayout.stamp(number)))) {
        tx.delete(key);
        damage.put(
            table.map(TableDefinition::name).orElse("table number " + number),
            table.isPresent()
                ? LOST_CHANGE
                : "its definition is lost: restore the table from a backup");
      }
    }
    return highest;
  }

  /// Returns the first key of each table in each tablespace, and in `pg_default` of the tables that
  /// have left it.
  private static List<Key> firstKeysOfCopies(Transaction tx, Catalog stored, List<KeyRange> lost) {
    var keys = new ArrayList<Key>();
    for (TableDefinition table : stored.all(TableDefinition.class)) {
      if (!table.placement().holders().contains(Placement.DEFAULT_TABLESPACE)) {
        firstKey(tx, SqlKeyLayout.under(SqlKeyLayout.table(table.number())), lost)
            .ifPresent(keys::add);
      }
    }
    KeyRange all = KeyRange.prefix(SqlKeyLayout.tablespaces(stored.database()));
    for (Optional<Key> next = firstKey(tx, all, lost); next.isPresent(); ) {
      Key key = next.get();
      Key after = key.next();
      Optional<Long> table = SqlKeyLayout.tableOf(key);
      if (table.filter(number -> DatabaseId.of(number).equals(stored.database())).isPresent()) {
        keys.add(key);
        Key prefix =
            SqlKeyLayout.in(
                SqlKeyLayout.tablespaceOf(key), Key.wrap(SqlKeyLayout.table(table.get())));
        after = KeyRange.prefix(prefix).end().filter(end -> end.compareTo(key) > 0).orElse(after);
      }
      next = firstKey(tx, all.intersect(KeyRange.from(after)), lost);
    }
    return keys;
  }

  /// Returns the parts of a range that are not lost, in key order.
  private static List<KeyRange> without(KeyRange range, List<KeyRange> lost) {
    List<KeyRange> parts = List.of(range);
    for (KeyRange gap : lost) {
      KeyRange below = KeyRange.of(Key.EMPTY, gap.start());
      KeyRange above = gap.end().map(KeyRange::from).orElse(KeyRange.NONE);
      parts =
          parts.stream()
              .flatMap(part -> Stream.of(part.intersect(below), part.intersect(above)))
              .filter(part -> !part.isEmpty())
              .toList();
    }
    return parts;
  }

  private static void compareStamps(
      Transaction tx,
      List<TableDefinition> tables,
      Predicate<Key> isAvailable,
      Map<String, String> damage) {
    Map<Key, Value> stamps =
        tx.getAll(
            tables.stream()
                .flatMap(table -> table.keys().stamps().stream())
                .filter(isAvailable)
                .toList());
    for (TableDefinition table : tables) {
      Value expected = Value.number(table.stamp());
      if (table.keys().stamps().stream()
          .filter(isAvailable)
          .anyMatch(stamp -> !expected.equals(stamps.getOrDefault(stamp, Value.number(0))))) {
        damage.put(table.name(), LOST_CHANGE);
      }
    }
  }

  private static void skipValues(Transaction tx, Catalog stored, List<KeyRange> lost) {
    List<Definition.Sequence> sequences =
        stored.all(Definition.Sequence.class).stream()
            .filter(one -> isAvailable(SqlKeyLayout.counter(one.number()), lost))
            .toList();
    Map<Key, Value> counters =
        tx.getAll(sequences.stream().map(one -> SqlKeyLayout.counter(one.number())).toList());
    for (Definition.Sequence sequence : sequences) {
      Key counter = SqlKeyLayout.counter(sequence.number());
      long taken = counters.getOrDefault(counter, Value.number(0)).asNumber().orElse(0);
      long left = sequence.count().min(BigInteger.valueOf(Long.MAX_VALUE)).longValue() - taken;
      tx.put(counter, Value.number(taken + Math.clamp(left / 100, 0, SEQUENCE_STEP)));
    }
  }

  private static Catalog restamped(
      Catalog stored, List<TableDefinition> tables, long version, long numberLast) {
    var definitions = new TreeMap<>(stored.definitions());
    tables.forEach(table -> definitions.put(table.number(), table.stamped(version)));
    return new Catalog(version, numberLast, definitions).withFormer(stored.former());
  }

  /// Advances a sequence beyond a value that is in use, and returns whether that was necessary.
  public static boolean advancePast(Database kv, Definition.Sequence sequence, long used) {
    long needed =
        sequence
            .positionOf(used)
            .add(BigInteger.ONE)
            .max(BigInteger.ZERO)
            .min(BigInteger.valueOf(Long.MAX_VALUE))
            .longValue();
    Key counter = SqlKeyLayout.counter(sequence.number());
    return kv.withReservedKeys()
        .transact(
            tx -> {
              boolean isBehind =
                  tx.get(counter).orElse(Value.number(0)).asNumber().orElse(0) < needed;
              if (isBehind) {
                tx.put(counter, Value.number(needed));
              }
              return isBehind;
            });
  }
}
