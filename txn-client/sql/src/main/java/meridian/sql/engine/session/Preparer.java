package meridian.sql.engine.session;

import java.util.List;
import java.util.function.Function;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;

/// Parses the statements of a [Session], and determines their types.
public final class Preparer {
  private final Environment environment;
  private final Transactions transactions;
  private final Commands commands;
  private final Guard guard;
  private final Function<Portal.Binding, Portal> portals;

  Preparer(Guard guard, Commands commands, Function<Portal.Binding, Portal> portals) {
    this.environment = guard.environment();
    this.transactions = guard.transactions();
    this.commands = commands;
    this.guard = guard;
    this.portals = portals;
  }

  /// Parses a statement of a script.
  ///
  /// @param resolves whether to [#resolve] it too
  public Prepared prepare(Source source, List<Type<?>> parameterTypes, boolean resolves) {
    Prepared statement =
        guard.get(
            () -> {
              boolean isStandard = environment.settings.isOn(Setting.STANDARD_STRINGS);
              String text = isStandard ? source.text() : source.withEscapeStrings();
              return new Prepared(RequestParser.parse(text), parameterTypes, source);
            });
    if (resolves) {
      resolve(statement);
    }
    return statement;
  }

  /// Returns the one statement of a text.
  public Source single(String sql) {
    return guard.get(
        () -> {
          List<Source> all = Source.split(sql);
          if (all.size() > 1) {
            throw SqlState.SYNTAX_ERROR.error(
                "cannot insert multiple commands into a prepared statement");
          }
          return all.getFirst();
        });
  }

  /// Resolves the names in a statement, and infers its types. That usually needs no round trip, so
  /// the types may be outdated until the statement is described or runs.
  public void resolve(Prepared statement) {
    guard.statement(
        () -> {
          if (guard.admitted(statement.request) instanceof Request.Data) {
            var _ = transactions.bind(statement::plan);
          } else {
            commands.describe(statement);
          }
        });
  }

  /// Fixes the columns of a statement's result under the current definitions, for a client that
  /// will rely on them.
  ///
  /// @param includesParameters whether the client asks about the statement itself, rather than a
  ///   portal. It is then told the types of the parameters too, and any new columns.
  public void describe(Prepared statement, boolean includesParameters) {
    guard.statement(
        () -> {
          if (!(guard.admitted(statement.request) instanceof Request.Data)) {
            commands.describe(statement);
            return;
          }
          try (Portal scratch = portals.apply(Portal.Binding.NONE)) {
            Runnable planning = () -> transactions.currentPlan(statement::plan, scratch);
            if (includesParameters) {
              statement.refixFields(planning);
              statement.describe(statement.fields(), statement.parameterTypes());
            } else {
              planning.run();
              statement.fixFields(statement.fields());
            }
          }
        });
  }

  /// Finds the types that a client declares for parameters. The oid 0 leaves one open.
  public List<Type<?>> types(List<Integer> oids) {
    return guard.get(() -> DeclaredTypes.of(oids, transactions));
  }
}
