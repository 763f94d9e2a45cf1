package meridian.sql.engine.session;

import java.util.List;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.engine.define.SessionCatalog;
import meridian.sql.engine.table.Schemas;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// A session's copy of the stored definitions.
///
/// A stale copy is safe, because each statement checks the stamps of its tables. But stamps do not
/// reveal a catalog that the store never had: one from a transaction that did not commit, or one
/// read from replicas that lag differently. So a catalog that a transaction has read or changed
/// belongs to that transaction until it commits.
final class Catalogs {
  private record Bound(Catalog stored, String searchPath, Schemas schemas) {}

  private final Database kv;
  private final DatabaseId database;
  private final Function<String, List<String>> schemasOfPath;
  private final Runnable onRecovery;
  private @Nullable Catalog confirmed;
  private @Nullable Bound bound;

  /// @param onRecovery runs when the store turns out to have lost recent commits
  Catalogs(
      Database kv,
      DatabaseId database,
      Function<String, List<String>> schemasOfPath,
      Runnable onRecovery) {
    this.kv = kv;
    this.database = database;
    this.schemasOfPath = schemasOfPath;
    this.onRecovery = onRecovery;
  }

  /// Returns the latest catalog that is known to have been committed.
  Catalog confirmed() {
    if (confirmed == null) {
      confirmed = kv.<Catalog>reading(ReadOptions.STRICT, this::read);
    }
    return confirmed;
  }

  /// Like [#confirmed], but never asks the store.
  Catalog cached() {
    return confirmed == null ? database.emptyCatalog() : confirmed;
  }

  /// Loads the schema changes of other sessions, and returns whether there were any.
  boolean refresh() {
    Catalog known = confirmed();
    confirm(kv.<Catalog>reading(ReadOptions.STRICT, tx -> current(tx, known)));
    return confirmed().version() != known.version();
  }

  /// Returns the catalog that a transaction sees, which is often one that is known.
  Catalog current(ReadTransaction tx, Catalog known) {
    return database.version(tx) == known.version() ? known : read(tx);
  }

  Catalog read(ReadTransaction tx) {
    Catalog catalog = database.catalog(tx);
    if (catalog.isDropped()) {
      throw SqlState.INVALID_CATALOG_NAME.error(
          "the database has been dropped: connect to another");
    }
    if (catalog.isOfOtherEpoch(cached())) {
      onRecovery.run();
    }
    return catalog;
  }

  /// Adopts the catalog of a transaction that has committed.
  void confirm(Catalog catalog) {
    if (catalog.version() > confirmed().version()) {
      confirmed = catalog;
    }
  }

  /// Returns the same instance for as long as the catalog and the path stay the same.
  @SuppressWarnings("ReferenceEquality") // Two uncommitted catalogs can have one version.
  Schemas schemas(Catalog stored, String searchPath) {
    if (bound == null || bound.stored() != stored || !bound.searchPath().equals(searchPath)) {
      bound =
          new Bound(stored, searchPath, SessionCatalog.of(stored, schemasOfPath.apply(searchPath)));
    }
    return bound.schemas();
  }

  /// Makes all statements plan again.
  void discardPlans() {
    bound = null;
  }
}
