package meridian.sql.engine.session;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogIndex;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.MissingDefinitions;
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
///
/// Of a large catalog, the copy has only the part that the session has used. A statement that needs
/// more throws [MissingDefinitions], and starts again once that has been [loaded][#extend].
final class Catalogs {
  /// A statement that starts again this often gets all definitions.
  private static final int EXTENSIONS_MAX = 16;

  /// A schema change takes time for each loaded definition. This many changes take about as long as
  /// loading all definitions again, so they justify forgetting those that they do not need.
  private static final int CHANGES_PER_NARROWING = 32;

  /// A function can have a search path of its own, so a statement may alternate between several.
  private static final int PATHS_MAX = 8;

  private record Bound(
      Catalog stored, Map<Long, Definition> temporary, Map<String, Schemas> byPath) {}

  private final Environment environment;
  private final Database kv;
  private final DatabaseId database;
  private @Nullable Catalog confirmed;
  private @Nullable Bound bound;

  /// What a reload includes. It covers every catalog that the session has had since it last
  /// narrowed.
  private Extent wanted = Extent.COMMON;

  /// The schema changes since the catalog was narrowed, or a statement needed all of it.
  private int changes;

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
    adopt(kv.<Catalog>reading(ReadOptions.STRICT, tx -> current(tx, known)));
    return confirmed().version() != known.version();
  }

  /// Returns the catalog that a transaction sees, which is often one that is known.
  Catalog current(ReadTransaction tx, Catalog known) {
    return database.version(tx) == known.version() ? known : read(tx);
  }

  Catalog read(ReadTransaction tx) {
    return checked(tx, CatalogIndex.read(tx, database, wanted));
  }

  /// Returns all definitions that a transaction sees.
  Catalog whole(ReadTransaction tx, Catalog known) {
    want(Extent.WHOLE);
    return known.extent().isWhole() ? current(tx, known) : read(tx);
  }

  /// @throws MissingDefinitions unless a context has all definitions
  static Catalog requireWhole(Planning context) {
    context.state.catalog.require(Extent.WHOLE);
    return context.state.catalog;
  }

  /// Loads all committed definitions.
  void refreshWhole() {
    Catalog known = confirmed();
    adopt(kv.<Catalog>reading(ReadOptions.STRICT, tx -> whole(tx, known)));
  }

  /// Gives a transaction the definitions that its statement has missed.
  ///
  /// @param tx gives the transaction at the store. It would conflict with every schema change if it
  ///   read the definitions itself, so it does that only after a change of its own.
  /// @param extensions how often the statement has missed some before
  void extend(
      TransactionState state,
      Supplier<ReadTransaction> tx,
      MissingDefinitions missing,
      int extensions) {
    want(extensions < EXTENSIONS_MAX ? missing.extent() : Extent.WHOLE);
    if (state.hasDefined) {
      state.catalog = checked(tx.get(), CatalogIndex.extend(tx.get(), state.catalog, wanted));
      return;
    }
    Catalog known = confirmed();
    state.catalog =
        known.extent().covers(wanted)
            ? known
            : kv.<Catalog>reading(
                ReadOptions.SESSION,
                snapshot -> checked(snapshot, CatalogIndex.extend(snapshot, known, wanted)));
    confirm(state.catalog);
  }

  private void want(Extent more) {
    wanted = wanted.covers(more) ? wanted : wanted.plus(more);
    changes = more.isWhole() ? 0 : changes;
  }

  /// Counts a schema change, and returns whether it is time to [#narrow] a catalog.
  boolean countChange(Catalog known) {
    return known.definitions().size() > CatalogIndex.SMALL_CATALOG
        && ++changes >= CHANGES_PER_NARROWING;
  }

  /// Forgets the definitions that a transaction does not need for its commit, or for `currval`.
  Catalog narrow(TransactionState state, ReadTransaction tx) {
    if (state.deferred.isEmpty() && state.temporary.isEmpty()) {
      changes = 0;
      wanted =
          Extent.COMMON
              .plus(Extent.ofNumbers(state.counters.keySet()))
              .plus(Extent.ofNumbers(environment.drawn.keySet()));
      confirm(kv.<Catalog>reading(ReadOptions.SESSION, this::read));
      state.catalog = read(tx);
    }
    return state.catalog;
  }

  private Catalog checked(ReadTransaction tx, Catalog catalog) {
    wanted = catalog.extent().covers(wanted) ? catalog.extent() : wanted.plus(catalog.extent());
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

  /// Takes over a catalog that the store has just had. A recovery can lower the version (rule N36).
  void adopt(Catalog present) {
    if (present.isOfOtherEpoch(confirmed())) {
      confirmed = present;
    }
    confirm(present);
  }

  /// Takes over a catalog that was committed at some time, unless a later one is known.
  @SuppressWarnings("ReferenceEquality") // It runs after each statement, and extents can be large.
  void confirm(Catalog catalog) {
    Catalog known = confirmed();
    if (catalog.version() > known.version()
        || (catalog.version() == known.version()
            && catalog.extent() != known.extent()
            && catalog.extent().covers(wanted)
            && !catalog.extent().equals(known.extent()))) {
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
  Schemas schemas(Catalog stored, Map<Long, Definition> temporary, String searchPath) {
    if (bound == null
        || bound.stored() != stored
        || bound.temporary() != temporary
        || bound.byPath().size() > PATHS_MAX) {
      bound = new Bound(stored, temporary, new HashMap<>());
    }
    Schemas known = bound.byPath().get(searchPath);
    if (known == null) {
      known =
          SessionCatalog.of(
              stored,
              temporary,
              environment.schemasOf(searchPath),
              name -> name.equals(environment.databaseName()));
      bound.byPath().put(searchPath, known);
    }
    return known;
  }

  /// Makes all statements plan again.
  void discardPlans() {
    bound = null;
  }
}
