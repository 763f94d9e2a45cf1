package meridian.sql;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.RetriableException;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.CatalogIndex;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.h2.Engine;
import meridian.sql.h2.PlacedStamps;
import meridian.sql.syntax.StatementText;

/// Maintains a connection's cached copy of the catalog, or of the part that it has used.
///
/// A stale catalog is safe, because each statement checks the stamps (definition versions) of its
/// tables. But stamps do not reveal a catalog that the store never had: one from a transaction that
/// did not commit, or one assembled from shards whose replicas lag differently. So a catalog that a
/// transaction has read or changed is *unconfirmed* until it commits, and any other transaction
/// reloads it.
final class CatalogCache {
  private final Database kv;
  private final Engine engine;

  /// The catalog before the open transaction's first schema change, if it has made one.
  private Optional<Catalog> beforeChange = Optional.empty();

  /// The attempt that read the catalog, while the catalog is unconfirmed.
  private Optional<TxnId> unconfirmedBy = Optional.empty();

  /// The name under which the connection has opened the default database.
  private Optional<String> openedAs = Optional.empty();

  private boolean isDisplaced;

  /// The qualifier that was last accepted for this database, under this catalog.
  private Optional<String> ownName = Optional.empty();

  CatalogCache(Database kv, Engine engine) {
    this.kv = kv;
    this.engine = engine;
  }

  Catalog catalog() {
    return engine.catalog();
  }

  /// Loads the schema changes of other sessions.
  ///
  /// @param open the transaction in which to read the catalog, if one is open
  /// @return whether the catalog may have changed
  boolean refresh(Optional<Transaction> open) throws SQLException {
    try {
      long version = catalog().version();
      boolean wasUnconfirmed = unconfirmedBy.isPresent();
      if (open.isPresent()) {
        open.get().preferPresent(SqlKeyLayout.version(catalog().database()));
        refresh(open.get());
      } else {
        refresh(ReadOptions.STRICT);
      }
      return wasUnconfirmed || catalog().version() != version;
    } catch (MeridianException failed) {
      throw translated(failed);
    }
  }

  /// Whether the stamps in a statement's own tablespaces show that it needs no [#refresh].
  boolean isCurrentFor(StatementText text) throws SQLException {
    Optional<Map<Key, Value>> stamps =
        unconfirmedBy.isPresent() || hasChanged()
            ? Optional.empty()
            : PlacedStamps.of(text, engine);
    try {
      return stamps.isPresent()
          && kv.<Boolean>reading(
              ReadOptions.STRICT,
              tx -> tx.getAll(List.copyOf(stamps.get().keySet())).equals(stamps.get()));
    } catch (MeridianException failed) {
      // A name that only equals a table's needs no right to it.
      if (failed.errorReason() == ErrorReason.PERMISSION_DENIED) {
        return false;
      }
      throw translated(failed);
    }
  }

  /// Refreshes the catalog from a consistent snapshot, which also confirms it.
  void refresh(ReadOptions ofOneMoment) throws SQLException {
    confirm(
        kv.<TxnId, SQLException>read(
            ofOneMoment,
            tx -> {
              refresh(tx);
              return tx.id();
            }));
  }

  /// Refreshes the catalog to the version that a transaction sees.
  void refresh(ReadTransaction tx) throws SQLException {
    reloadUnconfirmed(tx);
    if (catalog().database().version(tx) != catalog().version()) {
      load(tx);
    }
  }

  /// Reloads the catalog if another attempt read it and has not confirmed it.
  void reloadUnconfirmed(ReadTransaction tx) throws SQLException {
    if (unconfirmedBy.isPresent() && !unconfirmedBy.get().equals(tx.id())) {
      load(tx);
    }
  }

  /// Reads the definitions again, to the same extent.
  void load(ReadTransaction tx) throws SQLException {
    install(tx, CatalogIndex.read(tx, catalog().database(), catalog().extent()));
  }

  /// Loads more definitions, from a snapshot. An open transaction would conflict with every schema
  /// change if it read them itself, so it does that only after a change of its own.
  void extend(Extent more, Optional<Transaction> open) throws SQLException {
    if (catalog().extent().covers(more)) {
      return;
    }
    try {
      if (open.isPresent() && hasChanged()) {
        install(open.get(), CatalogIndex.extend(open.get(), catalog(), more));
        return;
      }
      confirm(
          kv.<TxnId, SQLException>read(
              ReadOptions.SESSION,
              tx -> {
                install(
                    tx,
                    unconfirmedBy.isPresent()
                        ? CatalogIndex.read(tx, catalog().database(), catalog().extent().plus(more))
                        : CatalogIndex.extend(tx, catalog(), more));
                return tx.id();
              }));
    } catch (MeridianException failed) {
      throw translated(failed);
    }
  }

  /// Forgets the definitions beyond an extent, unless that would keep most of them. An open
  /// transaction must have changed the schema, since others may be replayed without new plans.
  void narrow(Extent kept, Optional<Transaction> open) throws SQLException {
    try {
      if (open.isEmpty()) {
        confirm(kv.<TxnId, SQLException>read(ReadOptions.SESSION, tx -> narrow(kept, tx)));
      } else if (hasChanged()) {
        narrow(kept, open.get());
      }
    } catch (MeridianException failed) {
      throw translated(failed);
    }
  }

  private TxnId narrow(Extent kept, ReadTransaction tx) throws SQLException {
    reloadUnconfirmed(tx);
    Catalog part = CatalogIndex.read(tx, catalog().database(), kept);
    if (2 * part.definitions().size() < catalog().definitions().size()) {
      install(tx, part);
    }
    return tx.id();
  }

  /// Installs a catalog that an attempt has read.
  void install(ReadTransaction tx, Catalog read) throws SQLException {
    requireDatabase(read);
    checkName(tx);
    ownName = Optional.empty();
    Catalog before = catalog();
    try {
      if (!read.equals(before)) {
        if (unconfirmedBy.stream().allMatch(tx.id()::equals)) {
          engine.installRead(read);
        } else {
          engine.install(read); // `before` may lack definitions that its own are connected to
        }
      }
    } catch (SQLException | RuntimeException unfit) {
      engine.install(before);
      if (tx instanceof Transaction) {
        throw concurrentChangeError(Optional.of(unfit));
      }
      throw unfit; // the client retries if inconsistent reads caused this error
    }
    unconfirmedBy = Optional.of(tx.id());
  }

  /// Whether `x` in `x.public.t` means this database.
  boolean isOwnName(String name) {
    if (!ownName.equals(Optional.of(name))
        && kv.<Boolean>reading(
            ReadOptions.STRICT, tx -> Databases.isNamed(tx, catalog().database(), name))) {
      ownName = Optional.of(name);
    }
    return ownName.equals(Optional.of(name));
  }

  void setOpenedAs(String name) throws SQLException {
    if (catalog().database().isDefault()) {
      openedAs = Optional.of(name);
      try {
        kv.read(ReadOptions.STRICT, this::checkName);
      } catch (MeridianException failed) {
        throw translated(failed);
      }
    }
  }

  /// Naming a database makes every connection to the default one reload its catalog.
  private boolean checkName(ReadTransaction tx) throws SQLException {
    isDisplaced |=
        openedAs
            .flatMap(name -> Databases.find(tx, name))
            .filter(id -> !id.isDefault())
            .isPresent();
    requireName();
    return true;
  }

  void requireName() throws SQLException {
    if (isDisplaced) {
      throw new SQLException(
          "this session has opened the default database as \"%s\", which now names another: connect again"
              .formatted(openedAs.orElseThrow()),
          "57P01");
    }
  }

  static void requireDatabase(Catalog read) throws SQLException {
    if (read.isDropped()) {
      throw new SQLException("the database has been dropped: connect to another", "3D000");
    }
  }

  /// Returns the retriable error for an attempt that read inconsistent definitions and stamps.
  static SQLException concurrentChangeError(Optional<Exception> cause) {
    return new SQLTransactionRollbackException(
        "another session has just changed the definition of a table: try again",
        "40001",
        cause.orElse(null));
  }

  /// Records that an attempt's reads were consistent, which confirms the catalog that it read.
  void confirm(TxnId attempt) {
    unconfirmedBy = unconfirmedBy.filter(reader -> !reader.equals(attempt));
  }

  /// Refreshes the catalog and saves it for rollback, before a transaction's first schema change.
  void beginChange(Transaction tx) throws SQLException {
    if (beforeChange.isEmpty()) {
      refresh(tx);
      beforeChange = Optional.of(catalog());
    }
    if (catalog().version() == 0 && CatalogFence.raiseIfEmpty(kv, tx, catalog().database())) {
      load(tx);
    }
  }

  /// Returns the catalog if it has uncommitted changes.
  Optional<Catalog> uncommitted() {
    return beforeChange.map(any -> catalog());
  }

  /// Writes the counters of the sequences that the transaction has created. Call this just before
  /// the commit, when their values are final.
  void finish(Transaction tx) {
    engine.sequences().write(tx, engine.catalog());
  }

  /// Records that an attempt has committed, so the cached catalog matches the store.
  void markCommitted(TxnId attempt) {
    confirm(attempt);
    beforeChange.ifPresent(
        before ->
            before.all(Definition.Sequence.class).stream()
                .filter(sequence -> !engine.catalog().definitions().containsKey(sequence.number()))
                .forEach(engine.sequences()::discardShared));
    beforeChange = Optional.empty();
    engine.sequences().settle(true);
  }

  /// Whether the open transaction has run a schema change.
  boolean hasChanged() {
    return beforeChange.isPresent();
  }

  /// Reverts the schema changes of a transaction that is not known to have committed. It does not
  /// contact the store, because an error there would mask the transaction's outcome.
  void forgetUncommitted() throws SQLException {
    if (beforeChange.isPresent()) {
      engine.sequences().settle(false);
      engine.install(beforeChange.get());
      beforeChange = Optional.empty();
    }
  }

  /// Returns the SQL exception for a store error. A conflict's message names the affected table.
  SQLException translated(MeridianException error) {
    SQLException plain = SqlErrorTranslator.translated(error, catalog());
    return error
        .key()
        .flatMap(SqlKeyLayout::tableOf)
        .flatMap(number -> catalog().table(number))
        .filter(table -> error instanceof RetriableException)
        .<SQLException>map(
            table ->
                new SQLTransactionRollbackException(
                    "another session has changed table " + table.name() + " since it was read",
                    plain.getSQLState(),
                    error))
        .orElse(plain);
  }
}
