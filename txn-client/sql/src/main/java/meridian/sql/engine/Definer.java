package meridian.sql.engine;

import java.util.function.BiFunction;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;

/// What a session gives a schema change.
public interface Definer {
  Database database();

  Steps steps();

  /// Whether all [steps][#step] belong to a transaction that is already open.
  boolean isInTransaction();

  /// Runs some work in the open transaction, or else in a new one, which is repeated after a
  /// conflict. The work starts from the current catalog, and is undone if it throws.
  <T> T step(Function<Step, T> work);

  /// Like [#step], for work that changes no definition. It relies on the stamps of the tables that
  /// it reads, so it does not conflict with changes of others.
  <T> T withKnownDefinitions(Function<Step, T> work);

  /// Edits the catalog in one step.
  default void redefine(BiFunction<Transaction, Catalog, Catalog> edit) {
    var _ =
        step(
            step -> {
              Catalog stored = step.catalog().stored();
              Catalog edited = edit.apply(step.transaction(), stored);
              if (!edited.equals(stored)) {
                step.define(stored.nextVersion(edited));
              }
              return edited;
            });
  }

  /// Runs some work in a transaction that reads a snapshot. It may be repeated.
  <T> T read(Snapshot then, Function<Execution, T> work);

  /// Lets a statement that has been canceled go on, so that it can undo its earlier steps.
  void ignoreCancellation();

  /// A part of a schema change that commits as a whole.
  interface Step extends Execution {
    Transaction transaction();

    /// Stores a successor of the [#catalog], which the transaction then sees.
    void define(Catalog changed);

    /// Notes that TRUNCATE has deleted the rows of a table.
    void truncated(long table);

    /// Notes that an object has got a new number.
    void renumbered(long from, long to);

    /// Sets how many values of a sequence are used up. It takes effect for others with the commit.
    void restart(Definition.Sequence sequence, long taken);

    /// Returns how many values of a sequence are used up.
    long taken(Definition.Sequence sequence);
  }
}
