package meridian.sql.catalog;

import meridian.client.Transaction;

/// Makes earlier releases refuse every schema change while a catalog has objects of format 3. They
/// cannot see which types, schemas and sequences those objects use.
///
/// Such a release fails a change if one of its relations has the name of a definition that it
/// cannot read. The guard is such a pair, with negative numbers. Its sequence counts as an identity
/// column's, so that no statement can drop it.
final class FormatGuard {
  /// Earlier releases append "already exists, created by a later release".
  static final String NAME = "upgrade this client to change the schema: an object of format 3";

  private static final Definition SEQUENCE = new Definition.Sequence(-1, NAME, 1, 1, 1, 2, true);
  private static final Definition TWIN = new Definition.Extension(-2, "plpgsql", "pg_catalog");

  private FormatGuard() {}

  /// Earlier releases cannot open a created database.
  static boolean isNeededBy(Catalog catalog) {
    return catalog.database().isDefault() && TableFormats.hasThird(catalog.definitions().values());
  }

  static void write(Transaction tx, Catalog before, Catalog after) {
    if (isNeededBy(after)) {
      tx.put(SqlKeyLayout.definition(SEQUENCE.number()), DefinitionCodec.encode(SEQUENCE, 1));
      tx.put(SqlKeyLayout.definition(TWIN.number()), DefinitionCodec.encode(TWIN, 3));
    } else if (after.extent().isWhole() && isNeededBy(before)) {
      tx.delete(SqlKeyLayout.definition(SEQUENCE.number()));
      tx.delete(SqlKeyLayout.definition(TWIN.number()));
    }
  }
}
