package meridian.sql.engine.types;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What functions can do in the store apart from tables: advisory locks, notifications, snapshots,
/// notes and questions about rights.
public interface SessionServices {
  /// The things that a user may do, in a database or with one of its relations.
  enum Right {
    READ,
    WRITE,
    CONNECT,
    DEFINE
  }

  /// Takes an advisory lock, and returns whether it has.
  ///
  /// @param isOfSession whether the lock outlasts the transaction
  boolean lock(List<Long> key, boolean isOfSession, boolean waits);

  boolean unlock(List<Long> key);

  void unlockAll();

  void notify(String channel, String payload);

  /// Returns an identifier for SET TRANSACTION SNAPSHOT.
  String exportSnapshot();

  /// Returns the text that a tool has stored under a name, such as an import's progress.
  Optional<String> note(String name);

  /// Stores a note in the transaction, or deletes it.
  void setNote(String name, Optional<String> text);

  /// Returns the number of each database of the cluster by its name. The default one has 0.
  Map<String, Long> databases();

  /// A stored default of a setting.
  ///
  /// @param database its number; empty for all
  /// @param role empty for all
  record DefaultSetting(Optional<Long> database, String role, String entry) {}

  List<DefaultSetting> defaultSettings();

  /// Fails unless a user or a role exists.
  void requireRole(String name);

  /// @param database empty for the session's
  boolean hasOnDatabase(String user, Optional<String> database, Right right);

  boolean hasOnRelation(String user, int oid, Right right);

  /// Makes the statement start again if the session's definitions turn out to be outdated.
  void useCatalog();

  /// Returns the names of a relation's columns, if it is one of the user's tables.
  Optional<List<String>> columns(int oid);

  /// What a size includes.
  enum Stored {
    RELATION,
    INDEXES,
    BOTH
  }

  /// Estimates the committed bytes of a relation, unless it is temporary or the user may not read
  /// it.
  Optional<Long> size(int oid, Stored part);

  /// Returns by oid the number of rows that the statistics give for tables that the user may read.
  Map<Integer, Long> countedRows();

  static SessionServices of(Context context) {
    return SessionFacts.of(context).services();
  }
}
