package meridian.sql;

import java.sql.SQLException;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.Transaction;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;

/// The texts that tools store beside the tables, in a session's transactions.
public final class ToolNotes {
  private final Database kv;
  private final UserTransaction transaction;
  private final CatalogCache known;

  ToolNotes(Database kv, UserTransaction transaction, CatalogCache known) {
    this.kv = kv;
    this.transaction = transaction;
    this.known = known;
  }

  /// Returns the note that a tool has stored under a name, such as an import's progress.
  public Optional<String> get(String name) throws SQLException {
    try {
      return transaction
          .open()
          .map(tx -> tx.get(SqlKeyLayout.note(known.catalog().database(), name)))
          .orElseGet(() -> kv.get(SqlKeyLayout.note(known.catalog().database(), name)))
          .map(Value::toUtf8);
    } catch (MeridianException failed) {
      throw known.translated(failed);
    }
  }

  /// Stores a tool's note in the open transaction, or deletes it if `text` is empty.
  public void set(String name, Optional<String> text) throws SQLException {
    Transaction tx = transaction.open().orElseThrow();
    try {
      text.ifPresentOrElse(
          some -> tx.put(SqlKeyLayout.note(known.catalog().database(), name), Value.utf8(some)),
          () -> tx.delete(SqlKeyLayout.note(known.catalog().database(), name)));
    } catch (MeridianException failed) {
      throw known.translated(failed);
    }
  }
}
