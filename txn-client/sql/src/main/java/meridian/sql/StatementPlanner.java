package meridian.sql;

import java.sql.SQLException;
import java.util.function.IntFunction;
import meridian.sql.catalog.Extent;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.Engine;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementText;

/// Plans a session's statements, with a newer or wider catalog if the cached one does not suffice.
final class StatementPlanner {

  /// A schema change takes time for each loaded definition. This many changes take about as long as
  /// loading all definitions again, so they justify forgetting those that they do not need.
  private static final int CHANGES_PER_NARROWING = 32;

  /// So many definitions add little to a schema change.
  private static final int DEFINITIONS_FEW = 128;

  private final Engine engine;
  private final CatalogCache known;
  private final UserTransaction transaction;
  private final StreamingQuery openQuery;

  /// The schema changes since the catalog was narrowed, or a statement needed all of it.
  private int changes;

  StatementPlanner(
      Engine engine, CatalogCache known, UserTransaction transaction, StreamingQuery openQuery) {
    this.engine = engine;
    this.known = known;
    this.transaction = transaction;
    this.openQuery = openQuery;
  }

  ClassifiedStatement plan(StatementText sql, IntFunction<org.h2.value.Value> parameters)
      throws SQLException {

    if (!transaction.isOpen()) {
      engine.adoptStatistics();
    }
    try {
      narrowFor(sql);
      return planWithNewest(sql, parameters);
    } catch (SQLException refused) {
      throw SqlErrorTranslator.about(sql.sql(), refused);
    } catch (StackOverflowError deep) {
      throw SqlErrorTranslator.tooDeep();
    } catch (OutOfMemoryError full) { // H2 evaluates constants while it plans
      throw SqlErrorTranslator.outOfMemory(full);
    } catch (ArithmeticException overflow) {
      throw new SQLException("a number is out of range", "22003", overflow);
    }
  }

  private ClassifiedStatement planWithNewest(
      StatementText sql, IntFunction<org.h2.value.Value> parameters) throws SQLException {
    for (boolean isRefreshed = false; ; isRefreshed = true) {
      loadFor(sql);
      try {
        return engine.plan(sql, parameters);
      } catch (SQLException wrong) {
        // The statement may refer to an object that another connection has created.
        boolean mayBeStale = !isAboutSyntax(wrong) && !isRefreshed && transaction.refreshCatalog();
        // A suggestion may be any name.
        if (!mayBeStale && !(NameSuggestions.appliesTo(wrong) && load(Extent.WHOLE))) {
          throw NameSuggestions.with(SqlErrorTranslator.explained(wrong), engine.catalog());
        }
      }
    }
  }

  private void narrowFor(StatementText sql) throws SQLException {
    if (engine.catalog().definitions().size() <= DEFINITIONS_FEW || engine.routines().isNested()) {
      return;
    }
    if (sql.parsed().statement() instanceof Statement.Utility
        && StatementNeeds.isLocalChange(sql)
        && ++changes >= CHANGES_PER_NARROWING
        && !engine.deferred().hasViolations()) {
      changes = 0;
      Extent kept =
          StatementNeeds.of(sql, engine.searchPath()).plus(Extent.ofNames(engine.sequencesInUse()));
      if (!kept.isWhole()) {
        openQuery.displace();
        transaction.waits().run(() -> known.narrow(kept, transaction.open()));
      }
    }
  }

  /// Loads the definitions that a statement may use. Some can show that it needs others.
  void loadFor(StatementText sql) throws SQLException {
    boolean mayNeedMore = true;
    while (mayNeedMore && !engine.catalog().extent().isWhole()) {
      mayNeedMore = load(StatementNeeds.of(sql, engine.searchPath()));
    }
  }

  /// Extends the catalog, and returns whether that was necessary.
  boolean load(Extent needed) throws SQLException {
    changes = needed.isWhole() ? 0 : changes;
    if (engine.catalog().extent().covers(needed)) {
      return false;
    }
    openQuery.displace();
    transaction.waits().run(() -> known.extend(needed, transaction.open()));
    return true;
  }

  private static boolean isAboutSyntax(SQLException error) {
    return error.getSQLState() != null && error.getSQLState().startsWith("4260");
  }
}
