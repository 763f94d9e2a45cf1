package meridian.sql;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import meridian.sql.syntax.Script;

/// Prepares statements that the caller has already tokenized. Every connection is a wrapper for it.
public interface ScriptPreparer {
  PreparedStatement prepare(Script script) throws SQLException;
}
