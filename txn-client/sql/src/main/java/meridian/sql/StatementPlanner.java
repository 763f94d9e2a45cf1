package meridian.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.model.Isolation;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.coordination.AdvisoryLocks;
import meridian.sql.coordination.SharedSequences;
import meridian.sql.dialect.Grant;
import meridian.sql.dialect.SequenceRestart;
import meridian.sql.dialect.StatementTokenReader;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.ClassifiedStatement.Kind;
import meridian.sql.h2.EffectFunctions;
import meridian.sql.h2.Engine;
import meridian.sql.h2.LastSequenceValues;
import meridian.sql.h2.LockPolicy;
import meridian.sql.h2.StatementStats;
import meridian.sql.stats.Statistics;
import meridian.sql.syntax.Profile;
import meridian.sql.types.Type;
import org.h2.util.TimeZoneProvider;
import org.h2.value.ValueNull;

/// Plans a session's statements, with a newer catalog if the cached one does not suffice.
record StatementPlanner(Engine engine, UserTransaction transaction, LockSettings locking) {
  ClassifiedStatement plan(String sql, IntFunction<org.h2.value.Value> parameters)
      throws SQLException {
    if (locking.isSetBy(sql)) {
      return ClassifiedStatement.own(sql, Kind.SET_LOCKING);
    }
    if (!transaction.isOpen()) {
      engine.adoptStatistics();
    }
    try {
      return planWithNewest(sql, parameters);
    } catch (SQLException refused) {
      throw SqlErrorTranslator.about(sql, refused);
    } catch (StackOverflowError deep) {
      throw SqlErrorTranslator.tooDeep();
    } catch (OutOfMemoryError full) { // H2 evaluates constants while it plans
      throw SqlErrorTranslator.outOfMemory(full);
    } catch (ArithmeticException overflow) {
      throw new SQLException("a number is out of range", "22003", overflow);
    }
  }

  private ClassifiedStatement planWithNewest(String sql, IntFunction<org.h2.value.Value> parameters)
      throws SQLException {
    try {
      return engine.plan(sql, parameters);
    } catch (SQLException wrong) {
      // The statement may refer to an object that another connection has created.
      if (isAboutSyntax(wrong) || !transaction.refreshCatalog()) {
        throw NameSuggestions.with(SqlErrorTranslator.explained(wrong), engine.catalog());
      }
      try {
        return engine.plan(sql, parameters);
      } catch (SQLException stillWrong) {
        throw NameSuggestions.with(SqlErrorTranslator.explained(stillWrong), engine.catalog());
      }
    }
  }

  private static boolean isAboutSyntax(SQLException error) {
    return error.getSQLState() != null && error.getSQLState().startsWith("4260");
  }

}
