package meridian.sql.engine.session;

import java.util.Set;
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

  private final Environment environment;
  private final Database kv;
  private final DatabaseId database;
  private @Nullable Catalog confirmed;
  private @Nullable Bound bound;

  Catalogs(Environment environment) {
    this.environment = environment;
    this.kv = environment.kv;
    this.database = environment.options.database();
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
    environment.checkName(tx);
    if (catalog.isOfOtherEpoch(cached())) {
      environment.sequences.discardAll(); // The store has lost recent commits.
    }
    return catalog;
  }

  /// Adopts the catalog of a transaction that has committed.
  void confirm(Catalog catalog) {
    if (catalog.version() > confirmed().version()) {
      confirmed = catalog;
    }
  }

  /// Forgets the records of drops whose keys have been deleted, which does not change the version.
  void forget(Set<Long> swept) {
    if (!swept.isEmpty()) {
      confirmed = confirmed().without(swept).withFormer(confirmed().former());
    }
  }

  /// Returns the same instance for as long as the catalog and the path stay the same.
  @SuppressWarnings("ReferenceEquality") // Two uncommitted catalogs can have one version.
  Schemas schemas(Catalog stored, String searchPath) {
    if (bound == null || bound.stored() != stored || !bound.searchPath().equals(searchPath)) {
      bound =
          new Bound(
              stored,
              searchPath,
              SessionCatalog.of(
                  stored,
                  environment.schemasOf(searchPath),
                  name -> name.equals(environment.databaseName())));
    }
    return bound.schemas();
  }

  /// Makes all statements plan again.
  void discardPlans() {
    bound = null;
  }
}
