package meridian.gateway.pg.catalog;

import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.sql.SqlErrorTranslator;
import meridian.sql.SqlSession;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;

/// The rows of the system catalogs for one version of the definitions. Connections share them.
final class CatalogContents {
  private static final int CACHED_MAX = 4;
  private static final SequencedMap<Key, CatalogContents> CACHE = new LinkedHashMap<>();

  private final Key key;
  private final RowCollector collected = BuiltInRows.copy();
  private final Map<String, Rows> relations = new ConcurrentHashMap<>();

  /// All that the rows depend on. The schema version alone would be ambiguous: two open
  /// transactions can assign the same version to different definitions.
  private record Key(VisibleNames names, Map<String, DatabaseId> databases, String database) {
    /// Avoids hashing all definitions for each query.
    @Override
    public int hashCode() {
      return Long.hashCode(names.catalog().version());
    }
  }

  /// @param listsDatabases whether `pg_database` needs the other databases, which costs a request
  static CatalogContents of(SqlSession session, SessionFacts values, boolean listsDatabases)
      throws SQLException {
    var databases = new TreeMap<String, DatabaseId>();
    if (listsDatabases) {
      try {
        databases.putAll(session.database().read(ReadOptions.STRICT, Databases::all));
      } catch (MeridianException failed) {
        throw SqlErrorTranslator.translated(failed);
      }
    }
    // Until it is renamed, the default database has several names. It is then listed under the one
    // that opened it.
    databases.remove(Databases.DEFAULT_NAME, session.databaseId());
    if (!databases.containsValue(session.databaseId())) {
      databases.put(values.database(), session.databaseId());
    }
    var key = new Key(VisibleNames.of(session, values), databases, values.database());
    synchronized (CACHE) {
      CatalogContents cached = CACHE.get(key);
      if (cached != null) {
        CACHE.putLast(key, cached);
        return cached;
      }
    }
    var built = new CatalogContents(key, session);
    synchronized (CACHE) {
      CACHE.putLast(key, built);
      if (CACHE.size() > CACHED_MAX) {
        CACHE.pollFirstEntry();
      }
    }
    return built;
  }

  private CatalogContents(Key key, SqlSession session) throws SQLException {
    this.key = key;
    key.databases.forEach(
        (name, id) -> {
          Row row = collected.add("pg_database").set("datname", name);
          if (!id.isDefault()) {
            row.set("oid", CatalogRows.FIRST_USER_OID + id.number());
          }
        });
    new CatalogRows(collected, key.names, session).addAll();
  }

  VisibleNames names() {
    return key.names;
  }

  Rows table(String name) {
    return relations.computeIfAbsent(name, _ -> new Rows(collected.of(name)));
  }

  Rows view(String name, Supplier<Rows> query) {
    // Not `computeIfAbsent`: the query reads other relations.
    Rows rows = Objects.requireNonNullElseGet(relations.get(name), query);
    relations.put(name, rows);
    return rows;
  }
}
