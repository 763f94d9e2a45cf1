package meridian.gateway.pg.catalog;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.sql.h2.PlainDatabase;
import meridian.sql.h2.correct.RejectingJavaObjectSerializer;
import org.h2.engine.ConnectionInfo;
import org.h2.engine.Database;
import org.h2.engine.Engine;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;

/// The H2 database that runs all catalog queries. It has the system functions, and no tables.
final class CatalogDatabase {
  private static final String URL =
      "jdbc:h2:mem:;DATABASE_TO_LOWER=TRUE;CASE_INSENSITIVE_IDENTIFIERS=TRUE;DEFAULT_NULL_ORDERING=HIGH;DB_CLOSE_ON_EXIT=FALSE"
          + ";BUILTIN_ALIAS_OVERRIDE=TRUE"
          + ";NON_KEYWORDS=KEY,VALUE,YEAR,MONTH,DAY,HOUR,MINUTE,SECOND;JAVA_OBJECT_SERIALIZER='"
          + RejectingJavaObjectSerializer.class.getName()
          + "'";
  private static final Map<Class<?>, CatalogDatabase> BY_TEXT_CAST = new ConcurrentHashMap<>();

  /// The Java methods by their names in SQL: `format_type` is `formatType`.
  private static final Map<String, String> FUNCTIONS = new TreeMap<>();

  static {
    register(CatalogFunctions.class, "");
    register(NameFunctions.class, "");
    register(PrivilegeFunctions.class, "");
    register(ActivityFunctions.class, "");
    register(TypeFunctions.class, "_pg_");
  }

  private final SessionLocal owner;
  private final AtomicInteger sessionIds = new AtomicInteger(1_000);

  private static void register(Class<?> functions, String prefix) {
    for (Method method : functions.getDeclaredMethods()) {
      if (Modifier.isPublic(method.getModifiers()) && Modifier.isStatic(method.getModifiers())) {
        FUNCTIONS.put(
            prefix + method.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT),
            functions.getName() + "." + method.getName());
      }
    }
  }

  static boolean hasFunction(String name) {
    return FUNCTIONS.containsKey(name) || name.equals("pg_get_keywords");
  }

  static CatalogDatabase of(Class<?> textCast) {
    return BY_TEXT_CAST.computeIfAbsent(textCast, CatalogDatabase::new);
  }

  private CatalogDatabase(Class<?> textCast) {
    owner = Engine.createSession(new ConnectionInfo(URL, new Properties(), "owner", ""));
    try (Statement statement = new JdbcConnection(owner, "owner", URL).createStatement()) {
      for (var function : FUNCTIONS.entrySet()) {
        // H2 calls a deterministic function of constants while it plans.
        boolean hasEffect = function.getValue().startsWith(ActivityFunctions.class.getName());
        statement.execute(
            "create alias %s %s for '%s'"
                .formatted(
                    function.getKey(), hasEffect ? "" : "deterministic", function.getValue()));
      }
      statement.execute("create user reader password ''; grant select on schema public to reader");
    } catch (SQLException invalid) {
      throw new IllegalStateException(invalid);
    }
    PlainDatabase.initialize(owner, textCast);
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
