package meridian.sql.h2;

import java.util.List;
import meridian.client.Known;
import meridian.client.Transaction;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Value;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableKeys;
import meridian.txn.Entry;

/// Repeats a table's writes in all its copies, and serves reads from the copy in the session's
/// home. Its callers see only the keys of the primary copy.
public final class TableCopies {
  /// The most bytes that a tablespace adds to a key.
  private static final int PREFIX_BYTES_MAX = 8;

  private final KvTable table;
  private final Engine engine;
  private final TableKeys keys;
  private final List<Long> mirrors;
  private final List<Long> replicas;
  private final Key stamp;

  TableCopies(KvTable table, Engine engine, TableKeys keys) {
    this.table = table;
    this.engine = engine;
    this.keys = keys;
    this.mirrors = keys.mirrors();
    this.replicas =
        switch (keys.placement()) {
          case Placement.Copies copies -> copies.replicas();
          case Placement.ByColumn byColumn -> List.of();
        };
    this.stamp = keys.stamp();
  }

  /// Returns the nearest copy of the stamp. A schema change writes all (rule C27).
  Key stamp() {
    boolean isAtHome =
        hasCopyAtHome()
            || (keys.placement() instanceof Placement.ByColumn byColumn
                && byColumn.homes().containsValue(home()));
    return isAtHome ? keys.stamp(home()) : stamp;
  }

  /// Tells the run that it may have values of the table, unless each row decides where they live.
  void useValues() {
    if (keys.placement() instanceof Placement.Copies copies && !copies.isReplicated()) {
      useValuesOf(copies.primary());
    }
  }

  private void useValuesOf(long tablespace) {
    if (tablespace != Placement.DEFAULT_TABLESPACE) {
      table.run().useValuesOf(tablespace);
    }
  }

  private void useRow(Key key) {
    if (keys.placement() instanceof Placement.ByColumn) {
      useValuesOf(SqlKeyLayout.tablespaceOf(key));
    }
  }

  private long home() {
    return engine.placement().home(engine);
  }

  private boolean hasCopyAtHome() {
    return !replicas.isEmpty() && replicas.contains(home());
  }

  /// Locks are on the primary copy, so a statement that may lock rows must read them there (rule
  /// C29).
  private boolean readsAtHome(Key longest) {
    return hasCopyAtHome()
        && longest.size() + PREFIX_BYTES_MAX <= Limits.KEY_BYTES_MAX
        && table.footprint().map(run -> run.mayReadReplica(keys.table())).orElse(true);
  }

  Known rows(Wanted wanted, boolean waits) {
    KeyRange range = wanted.range();
    useRow(range.start());
    if (!readsAtHome(range.start()) || !readsAtHome(range.end().orElseThrow())) {
      return table.run().rows(wanted, waits);
    }
    Known known =
        table
            .run()
            .rows(
                new Wanted(SqlKeyLayout.in(home(), range), wanted.limit(), wanted.reverse()),
                waits);
    return new Known(asPrimary(known.rows()), known.isWhole());
  }

  List<Entry> getAll(List<Key> wanted, boolean waits) {
    wanted.forEach(this::useRow);
    return replicas.isEmpty() || !wanted.stream().allMatch(this::readsAtHome)
        ? table.run().getAll(wanted, waits)
        : asPrimary(
            table.run().getAll(Loops.map(wanted, key -> SqlKeyLayout.in(home(), key)), waits));
  }

  private List<Entry> asPrimary(List<Entry> entries) {
    return Loops.map(
        entries, one -> new Entry(keys.primary(one.key()), one.value(), one.version()));
  }

  void put(Key key, Value value) {
    useRow(key);
    table.run().put(key, value);
    for (long mirror : mirrors) {
      table.run().put(SqlKeyLayout.in(mirror, key), value);
    }
  }

  void delete(Key key) {
    table.run().delete(key);
    for (long mirror : mirrors) {
      table.run().delete(SqlKeyLayout.in(mirror, key));
    }
  }

  /// Writes outside a statement's run, and returns about how many bytes that adds to the commit.
  public long put(Transaction tx, Key key, Value value) {
    tx.put(key, value);
    mirrors.forEach(mirror -> tx.put(SqlKeyLayout.in(mirror, key), value));
    return (1L + mirrors.size()) * (key.size() + value.size());
  }
}
