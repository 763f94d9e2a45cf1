package meridian.sql.stats;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.RangeScan;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableKeys;
import meridian.sql.catalog.Temporary;
import meridian.txn.Entry;

/// A session's access to statistics. All sessions of a cluster connection share one cache.
///
/// A table without stored statistics is judged by its first page. If it has more, a background
/// thread analyzes it, and stores the result for all clients.
public final class Statistics {
  private static final Map<Database, Cache> CACHES =
      Collections.synchronizedMap(new WeakHashMap<>());
  private static final ReadOptions BRIEFLY = ReadOptions.NEAREST.within(Duration.ofSeconds(1));
  private static final long CACHED_MILLIS = Duration.ofMinutes(10).toMillis();
  private static final long STORED_MILLIS = Duration.ofHours(6).toMillis();

  /// Only ANALYZE reads more of a table.
  private static final long BACKGROUND_ROWS_MAX = 250_000;

  private static final long BACKGROUND_BYTES_MAX = 128L << 20;
  private static final long FIRST_BYTES_MAX = 1 << 20;

  private final Database kv;
  private final Cache cache;
  private long versionSeen;

  private static final class Cache {
    final Map<Long, Cached> tables = new ConcurrentHashMap<>();
    final Set<Long> refreshing = ConcurrentHashMap.newKeySet();
    final Semaphore scans = new Semaphore(1);
    volatile Executor background =
        task -> Thread.ofPlatform().daemon().name("meridian-analyze").start(task);

    /// Grows when earlier plans may be poor.
    final AtomicLong version = new AtomicLong();
  }

  /// @param inserted the rows that this client has added since
  private record Cached(TableStatistics statistics, Timestamp until, AtomicLong inserted) {}

  public Statistics(Database connection) {
    this.kv = connection.withReservedKeys();
    this.cache = CACHES.computeIfAbsent(connection, any -> new Cache());
    this.versionSeen = cache.version.get();
  }

  /// Replaces the threads that analyze a connection's tables, which a simulation cannot have.
  public static void analyzeWith(Database connection, Executor background) {
    CACHES.computeIfAbsent(connection, _ -> new Cache()).background = background;
  }

  /// Returns whether plans from before the last call should be made again.
  public boolean takeChange() {
    long before = versionSeen;
    versionSeen = cache.version.get();
    return versionSeen != before;
  }

  /// Returns what is known without a request.
  public TableStatistics cached(long table) {
    Cached known = cache.tables.get(table);
    return known == null ? TableStatistics.UNKNOWN : known.statistics();
  }

  /// Returns a table's statistics, after up to two reads of the nearest replica.
  public TableStatistics of(TableKeys keys) {
    if (!canHave(keys)) {
      return TableStatistics.UNKNOWN;
    }
    long table = keys.table();
    Cached known = cache.tables.get(table);
    if (known != null && kv.now().isBefore(known.until())) {
      return known.statistics();
    }
    try {
      TableStatistics found =
          kv.get(note(keys), BRIEFLY)
              .flatMap(TableStatistics::decode)
              .orElseGet(() -> ofFirstPage(keys));
      TableStatistics own = cached(table);
      if (own.at().isAfter(found.at()) && own.rows() >= Limits.PAGE_ROWS_MAX) {
        found = own; // a user who may only read cannot store them
      }
      remember(table, found);
      // A partial scan must not replace what ANALYZE has found.
      if (found.at().plusMillis(STORED_MILLIS).isBefore(kv.now())
          && !(found.isComplete() && found.rows() > BACKGROUND_ROWS_MAX)) {
        refresh(keys);
      }
      return found;
    } catch (MeridianException unavailable) {
      return remember(table, cached(table)); // the statement reports any error that concerns it
    }
  }

  /// Returns the number of rows of those tables that have been counted, in at most one request.
  public Map<Long, Long> countedRows(List<TableKeys> tables) {
    List<TableKeys> able = tables.stream().filter(Statistics::canHave).toList();
    Map<Key, Value> notes =
        kv.getAll(able.stream().map(Statistics::note).toList(), ReadOptions.NEAREST);
    var rows = new HashMap<Long, Long>();
    for (TableKeys keys : able) {
      Stream.concat(
              Optional.ofNullable(notes.get(note(keys))).flatMap(TableStatistics::decode).stream(),
              Optional.ofNullable(cache.tables.get(keys.table()))
                  .filter(known -> kv.now().isBefore(known.until()))
                  .map(Cached::statistics)
                  .stream())
          .filter(TableStatistics::isComplete)
          .max(Comparator.comparing(TableStatistics::at))
          .ifPresent(latest -> rows.put(keys.table(), latest.rows()));
    }
    return rows;
  }

  private TableStatistics ofFirstPage(TableKeys keys) {
    var sample = new RowSample();
    boolean isComplete =
        read(
            kv.scan(rows(keys), BRIEFLY).limit(Limits.PAGE_ROWS_MAX),
            sample,
            Limits.PAGE_ROWS_MAX,
            FIRST_BYTES_MAX);
    return sample.statistics(isComplete, isComplete ? kv.now() : Timestamp.ZERO);
  }

  /// Refreshes statistics that a scan has shown to be far off.
  ///
  /// @param isAll whether the table has no other rows
  public void observe(TableKeys keys, long rows, boolean isAll) {
    long table = keys.table();
    TableStatistics known = cached(table);
    boolean hasGrown = rows >= 2 * known.rows() + Limits.PAGE_ROWS_MAX;
    boolean hasShrunk = isAll && known.rows() >= 2 * rows + Limits.PAGE_ROWS_MAX;
    if (canHave(keys) && known.isComplete() && (hasGrown || hasShrunk)) {
      remember(table, new TableStatistics(rows, false, known.at(), known.columns()));
      refresh(keys);
    }
  }

  /// Drops or refreshes the statistics of a table that this client has doubled.
  public void countInserts(TableKeys keys, long rows) {
    Cached known = cache.tables.get(keys.table());
    if (known == null || !known.statistics().isComplete()) {
      return;
    }
    long before = known.statistics().rows();
    long inserted = known.inserted().addAndGet(rows);
    if (before >= Limits.PAGE_ROWS_MAX) {
      observe(keys, before + inserted, false);
    } else if (inserted >= Limits.PAGE_ROWS_MAX && cache.tables.remove(keys.table(), known)) {
      cache.version.incrementAndGet(); // Nothing is stored for it, so the next plan looks again.
    }
  }

  private void refresh(TableKeys keys) {
    long table = keys.table();
    if (cache.refreshing.add(table)) {
      cache.background.execute(
          () -> {
            cache.scans.acquireUninterruptibly();
            try {
              analyze(kv.newSession(), keys, BACKGROUND_ROWS_MAX, BACKGROUND_BYTES_MAX);
            } catch (MeridianException failed) {
              // The next attempt follows when the cached statistics expire.
            } finally {
              cache.scans.release();
              cache.refreshing.remove(table);
            }
          });
    }
  }

  /// Reads all committed rows of a table, and stores its statistics.
  public void analyze(TableKeys keys) {
    if (canHave(keys)) {
      analyze(kv, keys, Long.MAX_VALUE, Long.MAX_VALUE);
    }
  }

  /// A sample of rows from several tablespaces could be stored in none of them, and the store has
  /// no rows of a temporary table.
  private static boolean canHave(TableKeys keys) {
    return keys.placement() instanceof Placement.Copies && !Temporary.has(keys.table());
  }

  private void analyze(Database session, TableKeys keys, long rowsMax, long bytesMax) {
    var sample = new RowSample();
    TableStatistics found;
    try (Snapshot then = session.snapshotOfSession()) {
      found = sample.statistics(read(then.scan(rows(keys)), sample, rowsMax, bytesMax), then.at());
    }
    remember(keys.table(), found);
    cache.version.incrementAndGet();
    session.transact(
        tx -> {
          // A small table may be about to grow, and its first page tells as much.
          if (found.rows() < Limits.PAGE_ROWS_MAX || tx.get(keys.stamp()).isEmpty()) {
            tx.delete(note(keys));
          } else {
            tx.put(note(keys), found.encode());
          }
        });
  }

  /// Returns whether the scan has ended within the limits.
  private static boolean read(RangeScan scan, RowSample sample, long rowsMax, long bytesMax) {
    long bytes = 0;
    for (List<Entry> page : scan.pages()) {
      page.forEach(sample::add);
      bytes += page.stream().mapToLong(row -> row.value().size()).sum();
      if (sample.seen() >= rowsMax || bytes >= bytesMax) {
        return false;
      }
    }
    return true;
  }

  private TableStatistics remember(long table, TableStatistics statistics) {
    Timestamp now = kv.now();
    Cached old =
        cache.tables.put(
            table, new Cached(statistics, now.plusMillis(CACHED_MILLIS), new AtomicLong()));
    cache.tables.values().removeIf(one -> one.until().plusMillis(STORED_MILLIS).isBefore(now));
    if (old != null
        && Math.abs(old.statistics().rows() - statistics.rows()) >= Limits.PAGE_ROWS_MAX) {
      cache.version.incrementAndGet();
    }
    return statistics;
  }

  private static KeyRange rows(TableKeys keys) {
    return keys.rows().getFirst();
  }

  /// Statistics contain values, so they stay with the rows.
  private static Key note(TableKeys keys) {
    return keys.primary(SqlKeyLayout.statistics(keys.table()));
  }
}
