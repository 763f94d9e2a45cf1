package meridian.sql.h2;

import java.sql.SQLException;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.bind.Binder;
import meridian.sql.bind.Translation;
import meridian.sql.dialect.Dialect;
import meridian.sql.dialect.ExpiryClause;
import meridian.sql.dialect.SequenceRestart;
import meridian.sql.h2.ClassifiedStatement.Kind;
import meridian.sql.lower.Write;
import meridian.sql.syntax.SchemaAction;
import org.h2.command.Command;
import org.h2.command.CommandInterface;
import org.h2.command.dml.MergeUsing;
import org.h2.command.query.Select;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.table.TableFilter;
import org.h2.value.Value;

/// Parses and classifies a statement, and rejects unsupported ones, such as H2's statements that
/// read files, run Java code or open connections.
final class StatementClassifier {
  private StatementClassifier() {}

  private static final Pattern RESTARTS = Pattern.compile("(?i)\\bRESTART\\s+IDENTITY[\\s;]*$");

  /// Matches H2's lazy execution setting, which is rejected: rows would be read after their
  /// statement has ended.
  private static final Pattern LAZY = Pattern.compile("(?i)\\bLAZY_QUERY_EXECUTION\\b");

  private static final Pattern ANALYZE =
      Pattern.compile("(?is)\\s*(VACUUM\\b.*\\b)?ANALY[SZ]E\\b.*");
  private static final Pattern REINDEX = Pattern.compile("(?is)\\s*REINDEX\\b.*");

  private static final Pattern UPGRADE =
      Pattern.compile("(?i)\\s*ALTER\\s+CATALOG\\s+UPGRADE[\\s;]*");

  private static final Pattern CHECK_TABLE = Pattern.compile("(?is)\\s*CHECK\\s+TABLE\\b.*");

  /// Matches an assignment to a session variable, whose value may come from tables.
  private static final Pattern VARIABLE = Pattern.compile("(?is)\\s*SET\\s+@.*");

  /// Matches RELEASE SAVEPOINT, which is a no-op in H2.
  private static final Pattern RELEASE = Pattern.compile("(?i)RELEASE\\s+SAVEPOINT\\s.*");

  private static final Pattern READS = Pattern.compile("(?is)\\s*(SET|SHOW)\\s+READS\\b.*");

  private static final Pattern GRANT =
      Pattern.compile("(?is)\\s*(GRANT|REVOKE|(SHOW)\\s+GRANTS)\\b.*");

  private static final Pattern USERS =
      Pattern.compile("(?is)\\s*(CREATE|ALTER|DROP)\\s+(USER|ROLE)\\b.*");

  static ClassifiedStatement inspect(Engine engine, String written, IntFunction<Value> parameters)
      throws SQLException {
    String bare = Dialect.withoutComments(written);
    Matcher reads = READS.matcher(bare);
    if (reads.matches()) {
      boolean isShown = reads.group(1).equalsIgnoreCase("SHOW");
      return ClassifiedStatement.own(bare, isShown ? Kind.SHOW_READS : Kind.SET_READS);
    }
    Matcher grant = GRANT.matcher(bare);
    if (grant.matches()) {
      return ClassifiedStatement.own(bare, grant.group(2) == null ? Kind.GRANT : Kind.SHOW_GRANTS);
    }
    if (USERS.matcher(bare).matches()) {
      throw new SQLException(
          "users and roles belong to the cluster: see `meridian admin user --help`", "0A000");
    }
    if (ANALYZE.matcher(bare).matches()) {
      return ClassifiedStatement.own(bare, Kind.ANALYZE);
    }

    if (UPGRADE.matcher(bare).matches()) {
      return ClassifiedStatement.own(bare, Kind.UPGRADE_CATALOG);
    }
    if (REINDEX.matcher(bare).matches()) {
      return ClassifiedStatement.own(bare, Kind.REINDEX);
    }
    if (CHECK_TABLE.matcher(bare).matches()) {
      return ClassifiedStatement.own(bare, Kind.CHECK_TABLE);
    }
    if (SequenceRestart.of(bare, engine.searchPath()).isPresent()) {
      return ClassifiedStatement.own(bare, Kind.RESTART_SEQUENCE);
    }
    String standard = ExpiryClause.translate(bare, engine.searchPath()).orElse(written);
    Optional<String> control = Dialect.ofTransactionControl(bare);
    Translation translation =
        control.isPresent()
            ? Translation.plain(control.get())
            : Binder.translate(
                standard,
                engine.environment(),
                number -> H2Types.ofParameter(parameters.apply(number)));
    String sql = translation.text().sql();
    if (sql.equals(Dialect.BEGIN_READ_ONLY)) {
      return ClassifiedStatement.own(written, Kind.BEGIN_READ_ONLY);
    }
    SessionLocal session = engine.session();
    try {
      EngineOperators.Installed operators = engine.operators().install(translation.operators());
      Command command = session.prepareLocal(sql);
      try {

        int type = command.getCommandType();
        if (type == CommandInterface.TRUNCATE_TABLE && RESTARTS.matcher(sql).find()) {
          throw new SQLException(
              "RESTART IDENTITY: run ALTER TABLE t ALTER COLUMN id RESTART WITH 1 afterwards",
              "0A000");
        }

        boolean isQuery = type == CommandInterface.SELECT;
        boolean isChange = isQuery && translation.changesRows();
        if (type == CommandInterface.SET && LAZY.matcher(sql).find()) {
          throw new SQLException("LAZY_QUERY_EXECUTION: use setFetchSize to stream rows", "0A000");
        }
        return new ClassifiedStatement(
            written,
            translation,
            operators,
            translation.write().isPresent()
                ? writes(engine, translation.write().get())
                : WriteStrategy.DIRECT,
            isChange
                ? Kind.CHANGE
                : sql.isEmpty() && !bare.matches("[\\s;]*") ? Kind.DEFINITION : kind(type, sql),
            isQuery
                && !isChange
                && translation.operators().isEmpty()
                && isOneRequest(session.prepare(sql)),
            isAlter(type),
            // The session may not know the table yet, and then has no statement for H2.
            translation.actions().stream().anyMatch(SchemaAction.Rename.class::isInstance)
                || type == CommandInterface.ALTER_TABLE_ALTER_COLUMN_RENAME,
            type == CommandInterface.CREATE_INDEX,
            CatalogReadDetector.occurIn(
                translation.operators().isEmpty() ? sql : written, engine.catalog()),
            engine.database().getModificationMetaId());
      } finally {
        command.close();
      }
    } catch (DbException wrong) {
      throw DbException.toSQLException(wrong);
    }
  }

  static WriteStrategy writes(Engine engine, Write write) throws SQLException {
    // Prepare a change with RETURNING here, because H2 would not prepare it until it runs. H2 also
    // turns `UPDATE ... FROM` into a MERGE.
    String sql = write.bare().sql();
    boolean mayMerge =
        sql.startsWith("MERGE") || (sql.startsWith("UPDATE") && sql.contains(" FROM "));
    if ((write.returnsRows() || mayMerge) && engine.session().prepare(sql) instanceof MergeUsing) {
      return new MergeWrites();
    }
    return write.conflict().isPresent()
        ? new Upsert(engine, write.conflict().get())
        : WriteStrategy.DIRECT;
  }

  /// Returns whether a query reads a single table, by primary key or with an estimate of less than
  /// a page of rows.
  private static boolean isOneRequest(Object query) {
    if (!(query instanceof Select select) || select.getTopTableFilter() == null) {
      return false;
    }
    TableFilter filter = select.getTopTableFilter();
    return filter.getJoin() == null
        && filter.getIndex() instanceof KvIndex index
        && index.isRows()
        && (!((KvTable) index.getTable()).hasManyRows()
            || select.getFetch() != null
            || Restrictions.of(filter).hasEquality(index.getColumns()[0]));
  }

  private static boolean isAlter(int type) {
    return switch (type) {
      case CommandInterface.ALTER_TABLE_ADD_COLUMN,
          CommandInterface.ALTER_TABLE_DROP_COLUMN,
          CommandInterface.ALTER_TABLE_ALTER_COLUMN_CHANGE_TYPE ->
          true;
      default -> false;
    };
  }

  private static Kind kind(int type, String sql) throws SQLException {
    if (RELEASE.matcher(sql).matches()) {
      return Kind.RELEASE_SAVEPOINT;
    }
    return switch (type) {
      case CommandInterface.SELECT,
          CommandInterface.CALL,
          CommandInterface.EXPLAIN,
          CommandInterface.EXPLAIN_ANALYZE ->
          Kind.QUERY;
      case CommandInterface.INSERT,
          CommandInterface.UPDATE,
          CommandInterface.DELETE,
          CommandInterface.MERGE,
          CommandInterface.REPLACE, // H2 also reports this type for no-op statements
          CommandInterface.TRUNCATE_TABLE ->
          Kind.CHANGE;
      case CommandInterface.CREATE_TABLE,
          CommandInterface.CREATE_INDEX,
          CommandInterface.CREATE_VIEW,
          CommandInterface.CREATE_SEQUENCE,
          CommandInterface.DROP_TABLE,
          CommandInterface.DROP_INDEX,
          CommandInterface.DROP_VIEW,
          CommandInterface.DROP_SEQUENCE,
          CommandInterface.ALTER_INDEX_RENAME,
          CommandInterface.ALTER_TABLE_ADD_CONSTRAINT_CHECK,
          CommandInterface.ALTER_TABLE_ADD_CONSTRAINT_UNIQUE,
          CommandInterface.ALTER_TABLE_ADD_CONSTRAINT_REFERENTIAL,
          CommandInterface.ALTER_TABLE_ADD_CONSTRAINT_PRIMARY_KEY,
          CommandInterface.ALTER_TABLE_ADD_COLUMN,
          CommandInterface.ALTER_TABLE_DROP_COLUMN,
          CommandInterface.ALTER_TABLE_ALTER_COLUMN_DEFAULT,
          CommandInterface.ALTER_TABLE_ALTER_COLUMN_DROP_EXPRESSION,
          CommandInterface.ALTER_TABLE_ALTER_COLUMN_ON_UPDATE,
          CommandInterface.ALTER_TABLE_ALTER_COLUMN_NOT_NULL,
          CommandInterface.ALTER_TABLE_ALTER_COLUMN_DROP_NOT_NULL,
          CommandInterface.ALTER_TABLE_ALTER_COLUMN_CHANGE_TYPE,
          CommandInterface.ALTER_TABLE_ALTER_COLUMN_RENAME,
          CommandInterface.ALTER_TABLE_DROP_CONSTRAINT,
          CommandInterface.ALTER_TABLE_RENAME_CONSTRAINT,
          CommandInterface.ALTER_TABLE_RENAME,
          CommandInterface.COMMENT ->
          Kind.DEFINITION;
      case CommandInterface.BEGIN -> Kind.BEGIN;
      case CommandInterface.COMMIT -> Kind.COMMIT;
      case CommandInterface.ROLLBACK -> Kind.ROLLBACK;
      case CommandInterface.SAVEPOINT -> Kind.SAVEPOINT;
      case CommandInterface.ROLLBACK_TO_SAVEPOINT -> Kind.ROLLBACK_TO_SAVEPOINT;
      case CommandInterface.SET_AUTOCOMMIT_TRUE -> Kind.AUTOCOMMIT_ON;
      case CommandInterface.SET_AUTOCOMMIT_FALSE -> Kind.AUTOCOMMIT_OFF;
      // H2 itself rejects every setting that is not local to the session.
      case CommandInterface.SET -> VARIABLE.matcher(sql).matches() ? Kind.CHANGE : Kind.SETTING;
      default -> {
        String words = sql.strip();
        throw new SQLException(
            "not supported: " + words.substring(0, Math.min(words.length(), 60)), "0A000");
      }
    };
  }
}
