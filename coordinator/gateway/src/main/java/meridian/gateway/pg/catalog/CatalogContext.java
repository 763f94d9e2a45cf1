package meridian.gateway.pg.catalog;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import meridian.sql.SqlSession;
import meridian.sql.UserRights;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.Definition;
import org.h2.message.DbException;

/// What one catalog query and its functions can read.
///
/// @param rights those of each user about whom the query has asked
record CatalogContext(
    CatalogDatabase database,
    CatalogContents contents,
    SqlSession session,
    SessionFacts values,
    Map<String, UserRights> rights) {
  private static final ScopedValue<CatalogContext> CURRENT = ScopedValue.newInstance();

  static CatalogContext current() {
    return CURRENT.get();
  }

  <T> T run(SqlSession.Work<T> work) throws SQLException {
    try {
      return ScopedValue.where(CURRENT, this).call(work::run);
    } catch (DbException failed) {
      throw failed.getSQLException();
    }
  }

  ObjectNames names() {
    return new ObjectNames(contents, values, session);
  }

  Optional<Definition> definition(long oid) {
    return CatalogRows.definition(contents.names().catalog(), oid);
  }

  UserRights rightsOf(String user) throws SQLException {
    UserRights known = rights.get(user);
    if (known == null) {
      known = UserRights.read(session.database(), contents.names().catalog(), user);
      rights.put(user, known);
    }
    return known;
  }
}
