package meridian.sql.catalog;

import meridian.client.Transaction;
import meridian.model.Value;
import meridian.sql.codec.TupleWriter;

/// A [FormatGuard] for format 4. Drivers that read format 3 ignore definitions with negative
/// numbers, so this pair has the two highest numbers of its database.
final class TablespaceGuard {
  private static final String NAME = "upgrade this client to change the schema: a tablespace";

  private TablespaceGuard() {}

  static boolean has(long definition) {
    return definition >= DatabaseId.of(definition).last() - 1;
  }

  static boolean isNeededBy(Catalog catalog) {
    return TableFormats.hasFourth(catalog.definitions().values());
  }

  static void write(Transaction tx, Catalog before, Catalog after) {
    long last = after.database().last();
    if (isNeededBy(after)) {
      var sequence = new Definition.Sequence(last, NAME, 1, 1, 1, 2, true);
      tx.put(SqlKeyLayout.definition(last), DefinitionCodec.encode(sequence, 1));
      tx.put(
          SqlKeyLayout.definition(last - 1),
          Value.wrap(new TupleWriter().integer(4).text(NAME).toBytes()));
    } else if (after.extent().isWhole() && isNeededBy(before)) {
      tx.delete(SqlKeyLayout.definition(last));
      tx.delete(SqlKeyLayout.definition(last - 1));
    }
  }
}
