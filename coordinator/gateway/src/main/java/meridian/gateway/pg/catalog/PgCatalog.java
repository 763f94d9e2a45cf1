package meridian.gateway.pg.catalog;

import static meridian.gateway.pg.dialect.SqlTree.at;
import static meridian.gateway.pg.dialect.SqlTree.has;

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
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.gateway.pg.wire.Column;
import meridian.sql.SqlSession;
import meridian.sql.bind.Binder;
import meridian.sql.bind.Translation;
import meridian.sql.h2.H2Types;
import meridian.sql.h2.PlainDatabase;
import meridian.sql.types.Type;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.value.Value;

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

  private static final Set<String> OID_TYPES = SqlTree.words("regclass regtype regnamespace");

  /// The replacement for asyncpg's query of types, which needs the type `"char"` as bytes. Since
  /// there are no domains, ranges or composite types, it selects only the given types and their
  /// element types.
  private static final String TYPEINFO_TREE =
      """
      select t.oid, 'pg_catalog' ns, t.typname as name, t.typtype::bytea kind, null basetype, t.typelem elemtype,
        t.typdelim::bytea elemdelim, null range_subtype, null attrtypoids, null attrnames,
        case t.oid when asked.oid then 0 else 1 end depth, null basetype_name,
        t.typelem::regtype::text elemtype_name, null range_subtype_name
      from pg_type asked join pg_type t on t.oid in (asked.oid, asked.typelem)
      where asked.oid = any($1) order by depth desc
      """;

  private final SqlSession session;
  private final SessionValues values;

  private final Class<?> textCast;

  /// A query that is ready to run, and the types that it expects of its parameters.
  public record Query(
      PreparedStatement statement, List<Column> columns, Map<Integer, Type> parameters) {}

  /// @param textCast the class that implements casts to text
  public PgCatalog(SqlSession session, SessionValues values, Class<?> textCast) {
    this.textCast = textCast;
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
    if (!node.isName()
        || node.is("pg_backend_pid")
        || node.is("pg_notify")
        || node.text().contains("_advisory_")) {
      return false;
    }
    if (has(level, index + 1, ".")) {
      return node.isName("information_schema");
    }
    if (node.isAny(OID_TYPES)) {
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

  /// Prepares a catalog query against the current schema.
  public Query prepare(List<Node> statement, List<Value> parameters) throws SQLException {
    if (!at(statement, 0).isAny(Set.of("select", "with", "values", "table", "("))) {
      throw outsideQuery();
    }
    try {
      return prepare(
          has(statement, 0, "with", "recursive", "typeinfo_tree")
              ? TYPEINFO_TREE
              : WrittenStatement.text(statement),
          parameters);
    } catch (SQLException failed) {
      Optional<String> empty = EmptyCatalogQueries.emptyResult(PgDialect.normalize(statement));
      if (empty.isPresent()) {
        return prepare(empty.get(), parameters);
      }
      throw UNSUPPORTED.matcher(failed.getSQLState()).matches()
          ? SqlStates.unsupported(
              "this catalog query",
              SqlStates.of(failed, session.knownCatalog()).message()
                  + "; it may use only the system tables and functions in docs/sql/clients.md")
          : failed;
    }
  }

  private Query prepare(String text, List<Value> parameters) throws SQLException {
    JdbcConnection reader = CatalogDatabase.of(session, values.database(), textCast).connect();
    var h2 = (SessionLocal) reader.getSession();
    h2.setTimeZone(((JdbcConnection) session.h2()).currentTimeZone());
    Translation bound =
        Binder.translate(
            text,
            new CatalogEnvironment(h2, values.facts()),
            number -> H2Types.ofParameter(parameters.get(number - 1)));
    if (bound.changesRows()) {
      throw outsideQuery();
    }
    PreparedStatement query = PlainDatabase.prepare(reader, bound, parameters);
    return new Query(query, Types.columns(bound.columns(), query.getMetaData()), bound.expected());
  }

  private static SQLException outsideQuery() {
    return SqlStates.unsupported(
        "a system table or function outside a query", "run a separate SELECT");
  }
}
