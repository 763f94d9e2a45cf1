package meridian.sql.h2.internals;

import java.lang.reflect.Field;
import java.sql.Connection;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;

/// Clears H2's caches of parsed statements and views, which also keep their last results.
public final class QueryCaches {
  private static final Field STATEMENTS = H2Internals.field(SessionLocal.class, "queryCache");

  private QueryCaches() {}

  /// @param h2 a connection on which no statement is running
  public static void clear(Connection h2) {
    var session = (SessionLocal) ((JdbcConnection) h2).getSession();
    H2Internals.write(STATEMENTS, session, null);
    session.clearViewIndexCache();
    session.getViewIndexCache(true).clear();
  }
}
