package meridian.sql.engine.upgrade;

import java.util.TreeMap;
import java.util.stream.Collectors;
import meridian.client.Database;
import meridian.client.Transaction;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;

/// Stores schema changes in the format that the cluster's version allows.
///
/// Until the upgrade is finished, release 0.5.0 must be able to use every table, so a change keeps
/// format 4 or is refused. The first change after that converts all definitions of its database.
/// Converting only some would let an earlier driver write to a table without seeing its triggers or
/// the foreign keys that reference it.
public final class FormatGate {
  private FormatGate() {}

  /// Writes a schema change, and returns the catalog that the store then has.
  ///
  /// @param stored the catalog that the transaction has read
  /// @param changed a later version of its [translation][Upgrade]
  public static Catalog store(Database kv, Transaction tx, Catalog stored, Catalog changed) {
    Catalog next = storable(kv, stored, changed);
    next.write(tx, stored);
    return next;
  }

  /// Returns what [#store] would write.
  ///
  /// @throws meridian.sql.syntax.SqlError if the change has to wait for the end of the upgrade
  public static Catalog storable(Database kv, Catalog stored, Catalog changed) {
    return allowsFormat5(kv, stored)
        ? converted(stored, changed)
        : new Downgrade(stored, changed).catalog();
  }

  public static boolean allowsFormat5(Database kv, Catalog stored) {
    return hasFormat5(stored) || kv.isUpgraded();
  }

  /// Marks the definitions that a change has copied, untranslated, from a catalog of formats 1 to
  /// 4, so that they are written in format 4.
  ///
  /// @param changed a later version of `stored` itself
  public static Catalog withFormerCopies(Catalog stored, Catalog changed) {
    return changed.withFormer(
        changed.definitions().values().stream()
            .filter(one -> !(one instanceof Definition.Dropped))
            .map(Definition::number)
            .filter(one -> stored.former().contains(one) || !stored.definitions().containsKey(one))
            .collect(Collectors.toSet()));
  }

  private static boolean hasFormat5(Catalog stored) {
    return stored.definitions().values().stream()
        .anyMatch(
            one -> !(one instanceof Definition.Dropped) && !stored.former().contains(one.number()));
  }

  /// New stamps make the sessions of earlier drivers load the definitions, and refuse them.
  private static Catalog converted(Catalog stored, Catalog changed) {
    if (stored.former().isEmpty()) {
      return changed;
    }
    var definitions = new TreeMap<>(changed.definitions());
    definitions.replaceAll(
        (number, one) ->
            one instanceof TableDefinition table && stored.former().contains(number)
                ? table.stamped(changed.version())
                : one);
    return new Catalog(changed.version(), changed.numberLast(), definitions, changed.extent());
  }
}
