package meridian.sql;

import java.sql.SQLException;
import java.util.function.IntFunction;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.Engine;
import meridian.sql.syntax.StatementText;

/// Plans a session's statements, with a newer catalog if the cached one does not suffice.
record StatementPlanner(Engine engine, UserTransaction transaction) {
  ClassifiedStatement plan(StatementText sql, IntFunction<org.h2.value.Value> parameters)
      throws SQLException {

    if (!transaction.isOpen()) {
      engine.adoptStatistics();
    }
    try {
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
