package meridian.shell.sql;

import java.sql.SQLException;

/// How one column of a CSV file writes its values.
interface Notation {
  /// The text in the form that [Fields] reads; unchanged if it has that form or an unknown one.
  ///
  /// @throws SQLException if it is ambiguous; the message names the option that decides
  String standard(String text) throws SQLException;
}
