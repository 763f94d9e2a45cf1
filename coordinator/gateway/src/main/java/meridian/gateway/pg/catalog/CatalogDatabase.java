package meridian.gateway.pg.catalog;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Properties;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.sql.SqlSession;
import meridian.sql.catalog.Catalog;
import meridian.sql.h2.PlainDatabase;
import meridian.sql.h2.RejectingJavaObjectSerializer;
import org.h2.engine.ConnectionInfo;
import org.h2.engine.Database;
import org.h2.engine.Engine;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;

/// A read-only H2 database with the system catalogs for one version of the schema. Connections
/// share it. It has no name, file or thread, so it is garbage-collected after its last reader.
final class CatalogDatabase {
  private static final int CACHED_MAX = 4;
  private static final String URL =
      "jdbc:h2:mem:;DATABASE_TO_LOWER=TRUE;CASE_INSENSITIVE_IDENTIFIERS=TRUE;DEFAULT_NULL_ORDERING=HIGH;DB_CLOSE_ON_EXIT=FALSE"
          + ";BUILTIN_ALIAS_OVERRIDE=TRUE"
          + ";NON_KEYWORDS=KEY,VALUE,YEAR,MONTH,DAY,HOUR,MINUTE,SECOND;JAVA_OBJECT_SERIALIZER='"
          + RejectingJavaObjectSerializer.class.getName()
          + "'";
  private static final SequencedMap<Key, CatalogDatabase> CACHE = new LinkedHashMap<>();

  private final SessionLocal owner;
  private final AtomicInteger sessionIds = new AtomicInteger(1_000);

  /// The cache key. The schema version alone is ambiguous: two open transactions can assign the
  /// same version to different definitions.
  private record Key(Catalog definitions, String name) {}

  static CatalogDatabase of(SqlSession session, String name, Class<?> textCast)
      throws SQLException {
    var key = new Key(session.catalog(), name);
    synchronized (CACHE) {
      CatalogDatabase cached = CACHE.get(key);
      if (cached != null) {
        CACHE.putLast(key, cached);
        return cached;
      }
    }
    var built = new CatalogDatabase(key, session.h2(), textCast);
    synchronized (CACHE) {
      CACHE.putLast(key, built);
      if (CACHE.size() > CACHED_MAX) {
        CACHE.pollFirstEntry();
      }
    }
    return built;
  }

  private CatalogDatabase(Key key, Connection engine, Class<?> textCast) throws SQLException {
    // Create the session directly: H2 keeps a database that was opened through JDBC reachable until
    // that connection is closed.
    owner = Engine.createSession(new ConnectionInfo(URL, new Properties(), "owner", ""));
    var admin = new JdbcConnection(owner, "owner", URL);
    try (Statement statement = admin.createStatement()) {
      for (Method function : CatalogFunctions.class.getDeclaredMethods()) {
        if (Modifier.isPublic(function.getModifiers())) {
          String name = function.getName().replaceAll("[A-Z]", "_$0");
          statement.execute(
              "create alias %s deterministic for '%s.%s'"
                  .formatted(name, CatalogFunctions.class.getName(), function.getName()));
        }
      }
      statement.execute(script("pg_catalog.sql"));
      statement.execute(script("information_schema.sql"));
      new CatalogRows(admin, key.definitions()).insert(key.name(), engine);
      statement.execute("analyze");
    }
    PlainDatabase.initialize(owner, textCast);
  }

  private static String script(String name) {
    try (InputStream in = Objects.requireNonNull(CatalogDatabase.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /// A connection that cannot write, read files or run Java. It need not be closed.
  JdbcConnection connect() {
    Database database = owner.getDatabase();
    var session =
        new SessionLocal(database, database.getUser("READER"), sessionIds.incrementAndGet());
    session.setNonKeywords(owner.getNonKeywords());
    return new JdbcConnection(session, "reader", URL);
  }
}
