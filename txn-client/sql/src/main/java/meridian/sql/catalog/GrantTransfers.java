package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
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
/// change, GRANT or REVOKE moves them. A detached partition loses its grants in the same way, since
/// nothing shows which of them came from its parent.
public final class GrantTransfers {
  private GrantTransfers() {}

  /// Records the tables to which one statement has given a new number or a new sequence, and those
  /// that it has detached.
  public static void record(Transaction tx, Catalog before, Catalog after) {
    for (TableDefinition old : before.all(TableDefinition.class)) {
      long from = old.number();
      if (old.equals(after.definitions().get(from))) {
        continue;
      }
      if (old.isPartition() && !old.isTemporary()) {
        after
            .table(from)
            .filter(now -> !now.isPartition())
            .ifPresent(now -> detach(tx, after, now));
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

  /// Lists the sequences in the record, because the table may have another number when it is
  /// applied. Those that another table uses too keep their grants.
  private static void detach(Transaction tx, Catalog catalog, TableDefinition partition) {
    List<TableDefinition> family = new PartitionTree(catalog).family(partition);
    Set<Long> shared =
        catalog.all(TableDefinition.class).stream()
            .filter(other -> !family.contains(other))
            .flatMap(other -> other.columnSequences().stream())
            .collect(Collectors.toSet());
    for (TableDefinition table : family) {
      String numbers =
          Stream.concat(
                  Stream.of(table.number(), TableReplacement.NONE),
                  table.columnSequences().stream().filter(one -> !shared.contains(one)))
              .map(String::valueOf)
              .collect(Collectors.joining(" "));
      tx.put(SqlKeyLayout.detachment(table.number()), Value.utf8(numbers));
    }
  }

  /// Applies all recorded grant transfers, oldest first: a table may have been replaced twice.
  ///
  /// @throws MeridianException if a transfer must be retried
  public static void finish(Database kv, DatabaseId database) {
    List<TableReplacement> pending = kv.read(ReadOptions.STRICT, tx -> pending(tx, database));
    for (TableReplacement one : pending) {
      move(kv, one);
      Key record =
          one.to() == TableReplacement.NONE
              ? SqlKeyLayout.detachment(one.from())
              : SqlKeyLayout.successor(one.from());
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
      List<Long> sequences =
          to == TableReplacement.NONE
              ? numbers.subList(2, numbers.size())
              : sequences(database.catalog(tx), to);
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
              && (replacement.to() == TableReplacement.NONE
                  || !DatabaseId.of(replacement.from()).isDefault()))) {
        throw refused;
      }
    }
  }

  private static List<Long> sequences(Catalog catalog, long table) {
    return catalog.table(table).map(TableDefinition::columnSequences).orElse(List.of());
  }
}
