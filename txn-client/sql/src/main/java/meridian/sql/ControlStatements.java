package meridian.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.client.MeridianException;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.model.RefusalDetail;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.StatementStats;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.Control.Grant;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;

/// Executes the statements that H2 does not handle, such as COMMIT or GRANT.
record ControlStatements(
    SqlSession session,
    UserTransaction transaction,
    CatalogCache known,
    StatementDispatcher dispatcher,
    Consumer<String> warnings) {
  Optional<String> run(ClassifiedStatement plan) throws SQLException {

    switch (plan.control().orElseThrow()) {
      case Control.CheckTables(var tables) -> {
        return Optional.of(session.upkeep().check(tables));
      }
      case Control.Analyze(var tables) -> {
        session.refresh();
        session.upkeep().analyze(tables.stream().map(session.searchPath()::relation).toList());
      }
      case Control.Reindex reindex -> {
        refuseInTransaction("REINDEX runs its own transactions: COMMIT or ROLLBACK first");
        new Reindex(session.database(), session.engine()).run(reindex);
      }
      case Control.OnDatabase statement -> new DatabaseStatements(session, warnings).run(statement);
      case Control.OnPlacement statement -> {
        refuseInTransaction(
            "a change of tablespaces or placement runs its own transactions: send it alone, outside a transaction block");
        new PlacementStatements(session.database(), session.engine()).run(statement);
      }
      case Control.SetPlacement(String name, String value) -> {
        if (name.equals("meridian.home")) {
          session.setHome(value);
        } else {
          session.setDefaultTablespace(value);
        }
      }
      case Grant grant -> grant(grant);
      case Control.VacuousGrant _ ->
          warnings.accept(
              "no privileges were changed: a database, a schema or a function has none of its own");
      case Control.ShowGrants(String grantee) -> {
        return Optional.of(privileges().show(grantee));
      }
      case Control.ShowReads() -> {
        return Optional.of("SELECT '" + dispatcher.reads().text() + "' AS READS");
      }
      case Control.SetLocking(String name, String value) -> session.locking().set(name, value);
      case Control.SetConstraints statement -> {
        if (transaction.forStatement().isPresent()) {
          transaction.setConstraints(
              new ConstraintModes(session).names(statement), statement.defers());
        } else {
          warnings.accept("SET CONSTRAINTS can only be used in transaction blocks");
        }
      }
      case Control.SetReads(String level) -> session.setReads(level);
      case Control.Restart restart -> restartSequence(plan, restart);
      case Control.Begin begin -> begin(begin);
      case Control.Do block ->
          throw new SQLException("DO is not supported by this driver: use a gateway", "0A000");
      case Control.Commit() -> session.commit();
      case Control.Rollback() -> session.rollback();
      case Control.Savepoint(String name) -> session.savepoint(name);
      case Control.RollbackTo(String name) -> session.rollbackTo(name);
      case Control.Release(String name) -> session.releaseSavepoint(name);
      case Control.SetAutoCommit(boolean isOn) -> session.setAutoCommit(isOn);
    }
    return Optional.empty();
  }

  private void begin(Control.Begin begin) throws SQLException {
    session.locking().checkLevel(begin.isStronger());
    if (begin.isReadOnly()) {
      session.beginReadOnly();
    } else {
      session.begin();
      session.locking().adoptLevel(begin.isStronger(), false);
    }
  }

  void setSequence(List<String> name, long value, boolean isCalled) throws SQLException {
    willChangeSequence();
    transaction
        .waits()
        .run(
            () ->
                session.upkeep().setSequence(session.searchPath().relation(name), value, isCalled));
  }

  private void restartSequence(ClassifiedStatement plan, Control.Restart restart)
      throws SQLException {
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
    session.upkeep().restart(restart, open.isPresent());
  }

  private void willChangeSequence() throws SQLException {
    if (transaction.isOpen() && transaction.isReadOnly()) {
      throw SqlErrorTranslator.readOnly();
    }
    session.refresh();
  }

  private void grant(Grant grant) throws SQLException {
    try {
      privileges().change(grant);
    } catch (SQLException failed) {
      boolean isUnknownGrantee =
          failed.getCause() instanceof MeridianException refused
              && (refused.errorReason() == ErrorReason.NOT_FOUND
                  || refused.detail() == RefusalDetail.Plain.NO_USERS);
      if (!grant.isForPublic() || !isUnknownGrantee) {
        throw failed;
      }
      warnings.accept("no privileges were changed: PUBLIC holds none, so name a user or a role");
    }
  }

  private Privileges privileges() throws SQLException {
    refuseInTransaction(
        "privileges cannot be changed within a transaction: COMMIT or ROLLBACK first");
    return new Privileges(session.database(), session.searchPath().in(session.catalog()));
  }

  private void refuseInTransaction(String message) throws SQLException {
    if (transaction.isOpen()) {
      throw new SQLException(message, "25001");
    }
  }

  String explained(ClassifiedStatement plan, RoundTripReport roundTrips) throws SQLException {
    String keywords = ((Statement.Explain) plan.text().parsed().statement()).keywords();
    if (keywords.equals("EXPLAIN ANALYZE")) {
      StatementStats cost = dispatcher.cost();
      return "%d run(s), %d request(s) for %d keys and ranges, %d attempt(s), shards %s"
              .formatted(cost.runs(), cost.rounds(), cost.ranges(), cost.attempts(), cost.shards())
          + "\n-- "
          + roundTrips.describe(known.catalog());
    }
    if (!dispatcher.reads().isStrict() && !transaction.isOpen()) {
      return "reads according to SET READS: " + dispatcher.reads().text();
    }
    int inner = plan.text().tokens().get(Token.words(keywords).size()).start();
    return session.plan(plan.sql().substring(inner)).isOneRequest()
        ? "one strict read, without a commit"
        : "reads of the nearest replicas, which a commit validates";
  }
}
