package meridian.sql.h2.internals;

import java.sql.Connection;
import org.h2.engine.SessionLocal;

/// Clears H2's caches of parsed statements and views, which also keep their last results.
public final class QueryCaches {
  private static final H2Field<Object> STATEMENTS = H2Field.of(SessionLocal.class, "queryCache");

  private QueryCaches() {}

  /// @param h2 a connection on which no statement is running
  public static void clear(Connection h2) {
    var session = H2Internals.session(h2);
    STATEMENTS.set(session, null);
    session.clearViewIndexCache();
    session.getViewIndexCache(true).clear();
  }
}
