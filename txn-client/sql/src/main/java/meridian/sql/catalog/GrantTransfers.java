package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.AccessChange;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.Value;
import meridian.txn.Entry;

/// Transfers a table's grants when the table gets a new number, and with it a new key prefix.
/// Grants apply to key prefixes and are not transactional, so the schema change only records the
/// new number, and the grants move after its commit. If the client dies in between, the next schema
/// change, GRANT or REVOKE moves them.
public final class GrantTransfers {
  private GrantTransfers() {}

  /// Records the tables to which one statement has given a new number or a new sequence.
  public static void record(Transaction tx, Catalog before, Catalog after) {
    for (TableDefinition old : before.all(TableDefinition.class)) {
      long from = old.number();
      if (old.equals(after.definitions().get(from))) {
        continue;
      }
      long to =
          after.table(from).isPresent()
              ? from
              : after.named(old.name()).map(Definition::number).orElse(from);
      if (to != from || !sequences(before, from).containsAll(sequences(after, to))) {
        tx.put(SqlKeyLayout.successor(from), Value.utf8(from + " " + to));
      }
    }
  }

  /// Applies all recorded grant transfers, oldest first: a table may have been replaced twice.
  ///
  /// @throws MeridianException if a transfer must be retried
  public static void finish(Database kv, DatabaseId database) {
    List<TableReplacement> pending = kv.read(ReadOptions.STRICT, tx -> pending(tx, database));
    for (TableReplacement one : pending) {
      move(kv, one);
      Key record = SqlKeyLayout.successor(one.from());
      kv.transact(
          tx -> {
            if (pending(tx, database)
                .contains(one)) { // a later change may have replaced the record
              tx.delete(record);
            }
          });
    }
  }

  private static List<TableReplacement> pending(ReadTransaction tx, DatabaseId database) {
    var pending = new ArrayList<TableReplacement>();
    for (Entry record : tx.scan(SqlKeyLayout.successors(database)).list()) {
      List<Long> numbers =
          Stream.of(record.value().toUtf8().split(" ", -1)).map(Long::valueOf).toList();
      long to = numbers.get(1);
      List<Long> sequences = sequences(database.catalog(tx), to);
      pending.add(new TableReplacement(numbers.getFirst(), to, sequences));
    }
    pending.sort(Comparator.comparingLong(TableReplacement::from));
    return pending;
  }

  /// Like [#finish], but ignores failures, which must not mask a successful commit.
  public static void tryToFinish(Database kv, DatabaseId database) {
    try {
      finish(kv, database);
    } catch (MeridianException later) {
      // The transfer stays recorded and is retried later.
    }
  }

  private static void move(Database kv, TableReplacement replacement) {
    Key root = SqlKeyLayout.root(DatabaseId.of(replacement.from()));
    try {
      kv.changeAccess(replacement.name(), List.of(AccessChange.none(root)));
    } catch (PermanentException refused) {
      // A cluster without users always refuses the transfer, so ignore the refusal. After an
      // interrupt or an authentication failure, rethrow, so that the transfer stays recorded and is
      // retried later. So does that of a user who lacks the right to make it.
      if (refused.errorReason() == ErrorReason.UNAUTHENTICATED
          || refused.reason().isPresent()
          || (refused.errorReason() == ErrorReason.PERMISSION_DENIED
              && !DatabaseId.of(replacement.from()).isDefault())) {
        throw refused;
      }
    }
  }

  private static List<Long> sequences(Catalog catalog, long table) {
    return catalog.table(table).map(TableDefinition::columnSequences).orElse(List.of());
  }
}
