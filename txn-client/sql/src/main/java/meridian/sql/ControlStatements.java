package meridian.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.client.MeridianException;
import meridian.client.Transaction;
import meridian.sql.dialect.Grant;
import meridian.sql.dialect.SequenceRestart;
import meridian.sql.dialect.StatementTokenReader;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.StatementStats;

/// Executes the statements that H2 does not handle, such as COMMIT or GRANT.
record ControlStatements(
    SqlSession session,
    UserTransaction transaction,
    CatalogCache known,
    StatementDispatcher dispatcher,
    Consumer<String> warnings) {
  Optional<String> run(ClassifiedStatement plan) throws SQLException {

    switch (plan.kind()) {
      case CHECK_TABLE -> {
        return Optional.of(session.upkeep().check(StatementTokenReader.tablesToCheck(plan.sql())));
      }
      case ANALYZE -> {
        session.refresh();
        session
            .upkeep()
            .analyze(
                StatementTokenReader.tablesToAnalyze(plan.sql()).stream()
                    .map(session.searchPath()::relation)
                    .toList());
      }

      case UPGRADE_CATALOG -> session.upkeep().upgradeCatalog(transaction.isOpen());
      case REINDEX -> session.upkeep().reindex(plan.sql(), transaction.isOpen());
      case GRANT -> grant(plan.sql());
      case SHOW_GRANTS -> {
        return Optional.of(privileges().show(Grant.shownFor(plan.sql())));
      }
      case SHOW_READS -> {
        return Optional.of("SELECT '" + dispatcher.reads().text() + "' AS READS");
      }
      case SET_LOCKING -> session.locking().set(plan.sql());
      case SET_READS -> dispatcher.setReads(ReadsSetting.parse(plan.sql()));
      case RESTART_SEQUENCE -> restartSequence(plan);
      case BEGIN -> {
        session.begin();
        session.locking().adoptLevel(plan.sql());
      }
      case BEGIN_READ_ONLY -> transaction.beginReadOnly();
      case COMMIT -> session.commit();
      case ROLLBACK -> session.rollback();
      case SAVEPOINT -> session.savepoint(plan.savepointName());
      case ROLLBACK_TO_SAVEPOINT -> session.rollbackTo(plan.savepointName());
      case RELEASE_SAVEPOINT -> session.releaseSavepoint(plan.savepointName());
      case AUTOCOMMIT_ON -> session.setAutoCommit(true);
      case AUTOCOMMIT_OFF -> session.setAutoCommit(false);
      case QUERY, CHANGE, DEFINITION, SETTING ->
          throw new IllegalArgumentException(plan.kind() + " is for H2");
    }
    return Optional.empty();
  }

  void setSequence(List<String> name, long value, boolean isCalled) throws SQLException {
    willChangeSequence();
    session.upkeep().setSequence(session.searchPath().relation(name), value, isCalled);
  }

  private void restartSequence(ClassifiedStatement plan) throws SQLException {
    Optional<Transaction> open =
        session.locking().restartsAtCommit() ? transaction.forStatement() : Optional.empty();
    willChangeSequence();
    if (open.isPresent()) {
      transaction.noteStatement(plan);
      try {
        known.beginChange(open.get());
      } catch (MeridianException failed) {
        throw transaction.translated(failed);
      }
    }
    session
        .upkeep()
        .restart(
            SequenceRestart.of(plan.sql(), session.searchPath()).orElseThrow(), open.isPresent());
  }

  private void willChangeSequence() throws SQLException {
    if (transaction.isOpen() && transaction.isReadOnly()) {
      throw SqlErrorTranslator.readOnly();
    }
    session.refresh();
  }

  private void grant(String sql) throws SQLException {
    if (Grant.isVacuous(sql)) {
      warnings.accept("no privileges were changed: a schema has none of its own");
      return;
    }
    Grant grant = Grant.parse(sql);
    try {
      privileges().change(grant);
    } catch (SQLException failed) {
      boolean isUnknownGrantee =
          "0LP01".equals(failed.getSQLState())
              && String.valueOf(failed.getMessage())
                  .matches("(?s).*(has no users|no user or role).*");
      if (!grant.isForPublic() || !isUnknownGrantee) {
        throw failed;
      }
      warnings.accept("no privileges were changed: PUBLIC holds none, so name a user or a role");
    }
  }

  private Privileges privileges() throws SQLException {
    if (transaction.isOpen()) {
      throw new SQLException(
          "privileges cannot be changed within a transaction: COMMIT or ROLLBACK first", "25001");
    }
    return new Privileges(session.database(), session.searchPath().in(session.catalog()));
  }

  String explained(ClassifiedStatement plan) throws SQLException {
    String inner = plan.sql().replaceFirst("(?is)^\\s*EXPLAIN\\s+(PLAN\\s+FOR\\s|ANALYZE\\s)?", "");
    if (plan.sql().toUpperCase(Locale.ROOT).matches("(?s)\\s*EXPLAIN\\s+ANALYZE\\s.*")) {
      StatementStats cost = dispatcher.cost();
      return "%d run(s), %d request(s) for %d keys and ranges, %d attempt(s), shards %s"
          .formatted(cost.runs(), cost.rounds(), cost.ranges(), cost.attempts(), cost.shards());
    }
    if (!dispatcher.reads().isStrict() && !transaction.isOpen()) {
      return "reads according to SET READS: " + dispatcher.reads().text();
    }
    return session.plan(inner).isOneRequest()
        ? "one strict read, without a commit"
        : "reads of the nearest replicas, which a commit validates";
  }
}
