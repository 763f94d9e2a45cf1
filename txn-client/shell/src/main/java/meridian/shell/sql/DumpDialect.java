package meridian.shell.sql;

import java.sql.SQLException;
import java.util.Optional;

/// Translates the statements of a dump from the dialect of the database that wrote it.
sealed interface DumpDialect permits PostgresDump, SqliteDump {
  /// Returns the text of a [MaskedStatement] with schema qualifiers removed from names.
  String unqualified(MaskedStatement statement);

  /// Translates a statement that is not bulk-loaded as rows. It is called after all earlier
  /// statements have run.
  TranslatedStatement translate(MaskedStatement statement) throws SQLException;

  /// Converts a literal of an INSERT to the form that [FieldConverter] reads. Returns empty for an
  /// expression that only the engine can evaluate.
  Optional<String> field(MaskedStatement statement, String literal, FieldConverter.Kind column);
}
