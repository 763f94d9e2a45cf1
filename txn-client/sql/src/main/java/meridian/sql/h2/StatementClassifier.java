package meridian.sql.h2;

import java.sql.SQLException;
import java.util.Optional;
import java.util.function.IntFunction;
import meridian.sql.bind.Binder;
import meridian.sql.bind.Translation;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.dialect.ExpiryClause;
import meridian.sql.h2.ClassifiedStatement.Kind;
import meridian.sql.h2.lock.KeyedWrite;
import meridian.sql.lower.Write;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.StatementText;
import org.h2.command.Command;
import org.h2.command.CommandInterface;
import org.h2.command.dml.MergeUsing;
import org.h2.command.query.Select;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.table.TableFilter;
import org.h2.value.Value;

/// Classifies a statement, and rejects unsupported ones, such as H2's statements that read files,
/// run Java code or open connections.
final class StatementClassifier {
  private StatementClassifier() {}

  static ClassifiedStatement inspect(
      Engine engine, StatementText written, IntFunction<Value> parameters) throws SQLException {
    StatementParser.Parsed parsed = written.parsed();
    if (parsed.statement() instanceof Control control) {
      return ClassifiedStatement.of(written, control);
    }
    Translation translation =
        Binder.translate(
            parsed.statement() instanceof Statement.Expiry expiry
                ? StatementText.of(
                    ExpiryClause.translate(expiry, engine.searchPath()),
                    engine.environment().profile())
                : written,
            engine.environment(),
            number -> H2Types.ofParameter(parameters.apply(number)));
    String sql = translation.text().sql();
    SessionLocal session = engine.session();
    try {
      EngineOperators.Installed operators = engine.operators().install(translation.operators());
      Command command = session.prepareLocal(sql);
      try {

        int type = command.getCommandType();
        if (type == CommandInterface.SET_AUTOCOMMIT_TRUE
            || type == CommandInterface.SET_AUTOCOMMIT_FALSE) {
          return ClassifiedStatement.of(
              written, new Control.SetAutoCommit(type == CommandInterface.SET_AUTOCOMMIT_TRUE));
        }
        boolean isQuery = type == CommandInterface.SELECT;
        boolean isChange =
            (isQuery && translation.changesRows())
                || translation.actions().contains(new SchemaAction.SetVariable());
        return new ClassifiedStatement(
            written,
            Optional.empty(),
            translation,
            operators,
            translation.write().isPresent()
                ? writes(engine, translation.write().get())
                : WriteStrategy.DIRECT,
            isChange
                ? Kind.CHANGE
                : sql.isEmpty() && !written.verb().isEmpty() ? Kind.DEFINITION : kind(type, sql),
            isQuery
                && !isChange
                && translation.operators().isEmpty()
                && isOneRequest(session.prepare(sql)),
            KeyedWrite.is(parsed.statement(), translation, engine.environment()),
            type,
            CatalogReadDetector.occurIn(
                    translation.operators().isEmpty() ? sql : written.sql(), engine.catalog())
                || (!translation.operators().isEmpty()
                    && new RoutineCatalog(engine.catalog())
                        .isAnyNamedIn(written.sql(), any -> true)),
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
        ? new Upsert(engine, write.conflict().get(), write.isDirect())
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

  private static Kind kind(int type, String sql) throws SQLException {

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

      // H2 itself rejects every setting that is not local to the session.
      case CommandInterface.SET -> Kind.SETTING;
      default -> {
        String words = sql.strip();
        throw new SQLException(
            "not supported: " + words.substring(0, Math.min(words.length(), 60)), "0A000");
      }
    };
  }
}
