package meridian.shell.sql;

import java.sql.SQLException;
import java.util.Optional;

/// The database that has written a script.
sealed interface Source permits PostgresDump, SqliteDump {
  Masked mask(String sql);

  /// The masked text of a statement, without the schema before its names.
  String unqualified(Masked statement);

  /// Translates a statement that is not loaded as rows. All earlier ones have run.
  Translation translate(Masked statement) throws SQLException;

  /// The field that a literal in an INSERT stands for, in the form that [Fields] reads; nothing if
  /// it is an expression that only the engine can evaluate.
  Optional<String> field(Masked statement, String literal, Fields.Kind column);
}
