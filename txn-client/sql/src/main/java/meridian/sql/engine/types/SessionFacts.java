package meridian.sql.engine.types;

import java.time.Duration;
import java.util.Map;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// What functions and the system catalogs can ask of the session.
public interface SessionFacts {
  String user();

  String database();

  /// The values of all run-time parameters, by their names.
  Map<String, String> settings();

  /// Implements `set_config`. A null value restores the default.
  void set(String setting, @Nullable String value, boolean isLocal);

  /// The name of the tablespace in which the session stores new rows.
  default String home() {
    throw SqlError.unsupported("meridian_home without a store", "call it in a session");
  }

  /// The objects in the session's present catalog.
  SystemObjects objects();

  default SessionServices services() {
    throw SqlError.unsupported("this function without a store", "call it in a session");
  }

  /// Implements `pg_sleep`.
  default void sleep(Duration time) {
    throw SqlError.unsupported("pg_sleep without a session", "call it in a session");
  }

  int processId();

  Peers peers();

  /// Like [Peers#signal], which a replay of the transaction must not repeat.
  boolean signal(int pid, boolean terminates);

  static SessionFacts of(Context context) {
    if (context instanceof SessionFacts facts) {
      return facts;
    }
    throw SqlError.unsupported(
        "this use of the session or the system catalogs", "use it in a query");
  }
}
