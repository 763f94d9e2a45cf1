package meridian.sql.h2;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import meridian.sql.SqlSession;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;

/// Compares the types that the binder has derived with those of H2's result. A difference would
/// make the binder choose a wrong lowering for an enclosing expression.
public final class BoundTypes {
  private BoundTypes() {}

  /// Describes the columns of a query whose representation is not the one that the binder expects.
  public static List<String> mismatches(Connection connection, String sql) throws SQLException {
    SqlSession session = connection.unwrap(SqlSession.class);
    ClassifiedStatement plan = session.plan(sql);
    List<Type.Member> bound = plan.translation().columns().orElse(List.of());
    var wrong = new ArrayList<String>();
    for (int i = 0; i < bound.size(); i++) {
      Kind expected = family(bound.get(i).type());
      Kind actual =
          family(
              H2Types.of(
                  ((SessionLocal) ((JdbcConnection) session.h2()).getSession())
                      .prepare(plan.h2Sql())
                      .queryMeta()
                      .getColumnType(i)));
      // H2 folds some expressions to a NULL without a type.
      if (actual != expected && actual != Kind.UNKNOWN) {
        wrong.add(
            "%s: column %d is bound as %s, and is %s".formatted(sql, i + 1, expected, actual));
      }
    }
    return wrong;
  }

  /// H2 holds a constant of less than a day as days and time.
  private static Kind family(Type type) {
    return type.stored() == Kind.HOURS ? Kind.DAYS : type.stored();
  }
}
