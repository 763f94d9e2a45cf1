package meridian.shell.sql;

import meridian.sql.syntax.SqlError;

/// Normalizes the values of one CSV column from the notation that the file uses.
interface ValueNotation {
  /// Returns the text in the form that [FieldConverter] reads; unchanged if it already has that
  /// form or an unknown one.
  ///
  /// @throws SqlError if it is ambiguous; the message names the option that resolves this
  String standard(String text);
}
