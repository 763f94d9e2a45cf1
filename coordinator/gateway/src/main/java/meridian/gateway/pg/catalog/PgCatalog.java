package meridian.gateway.pg.catalog;

import static meridian.gateway.pg.dialect.SqlTree.at;
import static meridian.gateway.pg.dialect.SqlTree.has;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import meridian.gateway.pg.dialect.Node;
import meridian.gateway.pg.dialect.OperandBoundaries;
import meridian.gateway.pg.dialect.PgDialect;
import meridian.gateway.pg.dialect.SessionValues;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.dialect.SqlTree;
import meridian.gateway.pg.wire.Column;
import meridian.gateway.pg.wire.PgType;
import meridian.sql.SqlSession;
import meridian.sql.h2.ParameterTypes;
import org.h2.jdbc.JdbcException;

/// The system catalogs as one connection sees them.
public final class PgCatalog {
  private static final Set<String> FUNCTIONS =
      SqlTree.words(
          """
      format_type to_regclass to_regtype obj_description col_description shobj_description
      """);

  /// Matches H2's SQLSTATEs for an unknown table, column, function or type, and for unsupported
  /// syntax.
  private static final Pattern UNSUPPORTED = Pattern.compile("42S.*|4200.|90...|HY...|07001");

  private final SqlSession session;
  private final SessionValues values;

  public PgCatalog(SqlSession session, SessionValues values) {
    this.session = session;
    this.values = values;
  }

  /// Whether a statement names a system table, function or type.
  public boolean isQueried(List<Node> statement) throws SQLException {
    for (int i = 0; i < statement.size(); i++) {
      List<Node> inner = statement.get(i).children();
      if (isSystemName(statement, i)
          || (!PgDialect.namesSequence(at(statement, i - 1), inner) && isQueried(inner))) {
        return true;
      }
    }
    return false;
  }

  private boolean isSystemName(List<Node> level, int index) throws SQLException {
    Node node = level.get(index);
    Node before = at(level, index - 1);
    if (!node.isName() || node.is("pg_backend_pid") || node.is("pg_advisory_unlock_all")) {
      return false;
    }
    if (has(level, index + 1, ".")) {
      return node.isName("information_schema");
    }
    if (node.isAny(CatalogQuery.OID_TYPES)) {
      return before.isAny(Set.of("::", "as", "."));
    }
    if (!node.text().startsWith("pg_") && !node.isAny(FUNCTIONS)) {
      return false;
    }
    if (before.is(".")) {
      return at(level, index - 2).isName("pg_catalog");
    }
    // Users may give system-like names to their own tables and columns. Count the name only if it
    // is used as a function or table, and the user's schema has no object with that name.
    boolean isCall = has(level, index + 1, "(") && !OperandBoundaries.isIdentifier(before);
    boolean isTable =
        before.isAny(Set.of("from", "join", "update")) || (index == 1 && before.is("table"));
    return (isCall || isTable) && session.catalog().named(node.text()).isEmpty();
  }

  /// Prepares a catalog query against the current schema. Its parameters keep their numbers.
  public PreparedStatement prepare(List<Node> statement) throws SQLException {
    if (!at(statement, 0).isAny(Set.of("select", "with", "values", "table", "("))) {
      throw SqlStates.unsupported(
          "a system table or function outside a query", "run a separate SELECT");
    }
    List<Node> query = PgDialect.normalize(statement, values);
    Connection reader = CatalogDatabase.of(session, values.database()).connect();
    try {
      return reader.prepareStatement(CatalogQuery.translate(query, values));
    } catch (SQLException failed) {
      Optional<String> empty = EmptyCatalogQueries.emptyResult(query);
      if (empty.isPresent()) {
        return reader.prepareStatement(empty.get());
      }
      throw failed instanceof JdbcException h2
              && UNSUPPORTED.matcher(failed.getSQLState()).matches()
          ? SqlStates.unsupported(
              "this catalog query",
              h2.getOriginalMessage()
                  + "; it may use only the system tables and functions in docs/sql/clients.md")
          : failed;
    }
  }

  /// H2's names of the parameter types that can be inferred, by number.
  public Map<Integer, String> parameterTypes(List<Node> statement) throws SQLException {
    try (PreparedStatement query = prepare(statement)) {
      return ParameterTypes.of(
          query.getConnection(),
          CatalogQuery.translate(PgDialect.normalize(statement, values), values),
          SqlTree.parameterCount(statement));
    }
  }

  /// Assigns `int2vector` or `oid`, types that H2 lacks, to the result columns that have them in
  /// PostgreSQL.
  public static Column retyped(Column column) {
    if (column.type() == PgType.INT2.arrayOid()
        && SetReturningFunctions.VECTORS.contains(column.name())) {
      return new Column(column.name(), PgType.INT2VECTOR.oid());
    }
    return column.type() == PgType.INT8.oid() && column.name().equals("oid")
        ? new Column(column.name(), PgType.OID.oid())
        : column;
  }
}
