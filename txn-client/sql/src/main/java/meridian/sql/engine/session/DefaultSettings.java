package meridian.sql.engine.session;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.StoredSetting;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.SqlError;

/// Stores the defaults of settings for databases and users, and gives them to a new session.
record DefaultSettings(Environment environment) {
  /// As in PostgreSQL, a value that has become invalid does not keep the user out.
  void load() {
    for (StoredSetting one :
        read(
            tx ->
                StoredSetting.of(tx, environment.options.database(), environment.options.user()))) {
      try {
        environment.settings.setDefault(one.name(), one.value());
      } catch (SqlError invalid) {
        environment.warn(String.valueOf(invalid.getMessage()));
      }
    }
  }

  /// A user who may read no definitions has no defaults.
  List<StoredSetting> read(Function<ReadTransaction, List<StoredSetting>> reader) {
    try {
      return environment.kv.<List<StoredSetting>>reading(ReadOptions.STRICT, reader);
    } catch (PermanentException refused) {
      if (refused.errorReason() != ErrorReason.PERMISSION_DENIED) {
        throw refused;
      }
      return List.of();
    }
  }

  StatementResult change(Control.SetDefault statement, Running running) {
    environment.requireWritable(statement.command());
    Transaction tx = running.transaction();
    Optional<DatabaseId> database =
        statement
            .database()
            .map(
                name -> Databases.find(tx, name).orElseThrow(() -> DatabaseCommands.unknown(name)));
    String role = statement.role().map(name -> name.isEmpty() ? running.user() : name).orElse("");
    String name = statement.clause().name();
    Optional<String> value = statement.clause().value();
    if (value.isEmpty()) {
      StoredSetting.delete(
          tx,
          one ->
              one.database().equals(database)
                  && one.role().equals(role)
                  && (name.isEmpty() || one.name().equals(name)));
      return StatementResult.of(statement.command());
    }
    if (!role.isEmpty() && !role.equals(running.user())) {
      requireUser(role);
    }
    if (Setting.of(Ascii.toLowerCase(name)).filter(Setting.MODES::contains).isPresent()) {
      throw SqlError.unsupported("a stored value of " + name, "set default_" + name);
    }
    var _ = environment.settings.checked(name, value.get());
    new StoredSetting(database, role, name, value.get()).store(tx);
    return StatementResult.of(statement.command());
  }

  /// A cluster without users accepts every name.
  private void requireUser(String name) {
    try {
      var _ = new UserRights(environment.kv, environment.options.database().emptyCatalog(), name);
    } catch (MeridianException failed) {
      throw failed.errorReason() == ErrorReason.NOT_FOUND
          ? SqlState.UNDEFINED_OBJECT.error("role \"%s\" does not exist", name)
          : failed;
    }
  }
}
