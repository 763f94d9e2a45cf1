package meridian.sql.engine;

import java.util.function.Function;
import meridian.client.Database;
import meridian.client.Transaction;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;

/// What a session gives a schema change.
public interface Definer {
  Database database();

  /// Whether all [steps][#step] belong to a transaction that is already open.
  boolean isInTransaction();

  /// Runs some work in the open transaction, or else in a new one, which is repeated after a
  /// conflict. The work starts from the current catalog, and is undone if it throws.
  <T> T step(Function<Step, T> work);

  /// A part of a schema change that commits as a whole.
  interface Step extends Execution {
    Transaction transaction();

    /// Stores a successor of the [#catalog], which the transaction then sees.
    void define(Catalog changed);

    /// Sets how many values of a sequence are used up. It takes effect for others with the commit.
    void restart(Definition.Sequence sequence, long taken);

    /// Returns how many values of a sequence are used up.
    long taken(Definition.Sequence sequence);
  }
}
