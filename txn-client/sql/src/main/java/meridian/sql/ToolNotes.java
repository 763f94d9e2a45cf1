package meridian.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.model.Isolation;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.coordination.AdvisoryLocks;
import meridian.sql.coordination.SharedSequences;
import meridian.sql.dialect.Grant;
import meridian.sql.dialect.SequenceRestart;
import meridian.sql.dialect.StatementTokenReader;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.ClassifiedStatement.Kind;
import meridian.sql.h2.EffectFunctions;
import meridian.sql.h2.Engine;
import meridian.sql.h2.LastSequenceValues;
import meridian.sql.h2.LockPolicy;
import meridian.sql.h2.StatementStats;
import meridian.sql.stats.Statistics;
import meridian.sql.syntax.Profile;
import meridian.sql.types.Type;
import org.h2.util.TimeZoneProvider;
import org.h2.value.ValueNull;

/// The texts that tools store beside the tables, in a session's transactions.
public final class ToolNotes {
private final Database kv; private final UserTransaction transaction; private final CatalogCache known;

ToolNotes(Database kv, UserTransaction transaction, CatalogCache known) { this.kv = kv; this.transaction = transaction; this.known = known; }

  /// Returns the note that a tool has stored under a name, such as an import's progress.
  public Optional<String> get(String name) throws SQLException {
    try {
      return transaction
          .open()
          .map(tx -> tx.get(SqlKeyLayout.note(name)))
          .orElseGet(() -> kv.get(SqlKeyLayout.note(name)))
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
          some -> tx.put(SqlKeyLayout.note(name), Value.utf8(some)),
          () -> tx.delete(SqlKeyLayout.note(name)));
    } catch (MeridianException failed) {
      throw known.translated(failed);
    }
  }

}
