package meridian.sql;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.RetriableException;
import meridian.client.Transaction;
import meridian.model.TxnId;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Keys;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.h2.Engine;

/// The definitions that a connection knows.
///
/// Old ones do no harm: a statement compares the stamps of its tables. But stamps do not show
/// definitions that the store never had: those of a transaction that did not commit, and those put
/// together from shards whose replicas lag differently. So what a transaction has read or made is
/// *unconfirmed* until it commits, and every other transaction reads the definitions again.
final class KnownDefinitions {
  private final Database kv;
  private final Engine engine;

  /// What they were before a transaction began to change them, until that has ended.
  private Optional<Catalog> beforeChange = Optional.empty();

  /// The attempt that has read them, while they are unconfirmed.
  private Optional<TxnId> unconfirmedBy = Optional.empty();

  KnownDefinitions(Database kv, Engine engine) {
    this.kv = kv;
    this.engine = engine;
  }

  Catalog catalog() {
    return engine.catalog();
  }

  /// Learns what others have defined.
  ///
  /// @param open the transaction whose view counts, if there is one
  /// @return whether that may have been anything new
  boolean refresh(Optional<Transaction> open) throws SQLException {
    try {
      long version = catalog().version();
      boolean wasUnconfirmed = unconfirmedBy.isPresent();
      if (open.isPresent()) {
        refresh(open.get());
      } else {
        refresh(ReadOptions.STRICT);
      }
      return wasUnconfirmed || catalog().version() != version;
    } catch (MeridianException failed) {
      throw translated(failed);
    }
  }

  /// Learns what there is at one moment.
  void refresh(ReadOptions ofOneMoment) throws SQLException {
    confirm(
        kv.<TxnId, SQLException>read(
            ofOneMoment,
            tx -> {
              refresh(tx);
              return tx.id();
            }));
  }

  /// Learns what a transaction sees.
  void refresh(ReadTransaction tx) throws SQLException {
    reloadUnconfirmed(tx);
    if (Catalog.version(tx) != catalog().version()) {
      load(tx);
    }
  }

  /// Reads again what another attempt has read and not confirmed.
  void reloadUnconfirmed(ReadTransaction tx) throws SQLException {
    if (unconfirmedBy.isPresent() && !unconfirmedBy.get().equals(tx.id())) {
      load(tx);
    }
  }

  /// Reads all definitions.
  void load(ReadTransaction tx) throws SQLException {
    Catalog before = catalog();
    Catalog read = Catalog.read(tx);
    try {
      if (!read.equals(before)) {
        engine.install(read);
      }
    } catch (SQLException | RuntimeException unfit) {
      engine.install(before);
      if (tx instanceof Transaction) {
        throw justChanged(Optional.of(unfit));
      }
      throw unfit; // the client validates the reads before it passes this on
    }
    unconfirmedBy = Optional.of(tx.id());
  }

  /// The error of an attempt whose definitions and stamps do not fit together.
  static SQLException justChanged(Optional<Exception> cause) {
    return new SQLTransactionRollbackException(
        "another session has just changed the definition of a table: try again",
        "40001",
        cause.orElse(null));
  }

  /// All that an attempt has read was of one moment.
  void confirm(TxnId attempt) {
    unconfirmedBy = unconfirmedBy.filter(reader -> !reader.equals(attempt));
  }

  /// A transaction is about to change them.
  void willChange(Transaction tx) throws SQLException {
    if (beforeChange.isEmpty()) {
      refresh(tx);
      beforeChange = Optional.of(catalog());
    }
  }

  /// The definitions, if a transaction is changing them.
  Optional<Catalog> uncommitted() {
    return beforeChange.map(any -> catalog());
  }

  /// Has a transaction that changes them say what only its end can tell.
  void finish(Transaction tx) {
    engine.sequences().write(tx, engine.catalog());
  }

  /// What they are now is what the store has.
  void areCommitted(TxnId attempt) {
    confirm(attempt);
    beforeChange = Optional.empty();
    engine.sequences().settle(true);
  }

  /// Whether the open transaction has run a schema change.
  boolean hasChanged() {
    return beforeChange.isPresent();
  }

  /// Takes back the changes of a transaction that is not known to have committed. It does not ask
  /// the store: an error of that would hide how the transaction has ended.
  void forgetUncommitted() throws SQLException {
    if (beforeChange.isPresent()) {
      engine.sequences().settle(false);
      engine.install(beforeChange.get());
      beforeChange = Optional.empty();
    }
  }

  /// What an error of the store is in SQL. A conflict names the table that it is about.
  SQLException translated(MeridianException error) {
    SQLException plain = Errors.translated(error, catalog());
    return error
        .key()
        .flatMap(Keys::tableOf)
        .map(number -> catalog().definitions().get(number))
        .filter(one -> error instanceof RetriableException && one instanceof TableDefinition)
        .<SQLException>map(
            table ->
                new SQLTransactionRollbackException(
                    "another session has changed table "
                        + ((TableDefinition) table).name()
                        + " since it was read",
                    plain.getSQLState(),
                    error))
        .orElse(plain);
  }
}
