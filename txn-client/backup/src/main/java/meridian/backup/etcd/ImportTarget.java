package meridian.backup.etcd;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.backup.BackupException;
import meridian.backup.EpochCheck;
import meridian.backup.EtcdCopies;
import meridian.backup.RequestRetrier;
import meridian.backup.Row;
import meridian.client.Database;
import meridian.client.EntryWithLifetime;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.Transaction;
import meridian.client.UnknownOutcomeException;
import meridian.exit.ExitCode;
import meridian.model.EtcdSpace;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;

/// The cluster's side of an import. Each transaction checks and advances the stored [ImportState],
/// so a run that another has superseded writes nothing more.
public final class ImportTarget {
  private static final int UNKNOWN_OUTCOMES_MAX = 4;
  private static final Value CLOSER = Value.utf8("import");

  /// Another run has claimed the import.
  static final class SupersededException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final Database database;
  private final ImportScope scope;
  private final EpochCheck epoch;
  private Optional<ImportState> owned = Optional.empty();

  public ImportTarget(Database database, ImportScope scope) {
    this.database =
        (scope.isForEtcdApi() ? database.withReservedKeys() : database)
            .at(Isolation.STRICT_SERIALIZABLE);
    this.scope = scope;
    this.epoch = new RequestRetrier().retry(() -> EpochCheck.begin(database));
  }

  ImportScope scope() {
    return scope;
  }

  Timestamp now() {
    return database.now();
  }

  /// Returns the state that this run committed last.
  ImportState state() {
    return owned.orElseThrow();
  }

  /// Reads the stored state, whichever run owns it.
  Optional<ImportState> stored() {
    return new RequestRetrier()
        .retry(() -> database.get(scope.stateKey()))
        .map(ImportState::decode);
  }

  /// Removes the stored state, and returns whether there was one. An unfinished copy for the etcd
  /// API is removed too, since no client could ever use or delete it.
  public boolean forget() {
    return database.transaction(
        tx -> {
          boolean exists = tx.get(scope.stateKey()).isPresent();
          tx.delete(scope.stateKey());
          if (scope.isForEtcdApi() && tx.get(EtcdSpace.CLOSED).equals(Optional.of(CLOSER))) {
            tx.deleteRange(KeyRange.prefix(EtcdSpace.KEYS));
            tx.deleteRange(KeyRange.prefix(EtcdSpace.LEASES));
            EtcdCopies.open(tx, 0, Optional.empty());
          }
          return exists;
        });
  }

  /// Makes this run the owner.
  ///
  /// @param replaces whether the scope may have keys that no run of this import has written
  /// @param decide returns the state to continue from, given the stored one
  void claim(boolean replaces, Function<Optional<ImportState>, ImportState> decide) {
    String owner = UUID.randomUUID().toString();
    Timestamp lastWrite = scope.isForEtcdApi() ? awaitLastEtcdWrite(replaces) : Timestamp.ZERO;
    advance(
        tx -> {
          Optional<ImportState> found = read(tx);
          if (found.isEmpty()) {
            refuseOverlap(tx);
          } else if (found.get().owner().equals(owner)) {
            return found.get();
          }
          ImportState next = decide.apply(found).withOwner(owner, 0);
          if (scope.isForEtcdApi()) {
            refuseEtcdKeys(tx, found.isPresent() || replaces);
            EtcdCopies.requireNoWriteSince(tx, lastWrite);
            EtcdCopies.close(tx, CLOSER);
          }
          tx.put(scope.stateKey(), next.encode());
          return next;
        });
  }

  /// Refuses a target that has keys before the wait, and not only after it.
  private Timestamp awaitLastEtcdWrite(boolean replaces) {
    return new RequestRetrier()
        .retry(
            () -> {
              database.transact(
                  tx -> {
                    refuseEtcdKeys(tx, read(tx).isPresent() || replaces);
                  });
              return EtcdCopies.awaitLastWrite(database);
            });
  }

  private void refuseEtcdKeys(Transaction tx, boolean mayHaveKeys) {
    for (KeyRange range :
        mayHaveKeys ? scope.restOfEtcdApi() : List.of(KeyRange.prefix(EtcdSpace.KEYS))) {
      for (var entry : tx.scan(range).limit(1).list()) {
        throw new BackupException(
            ExitCode.CANNOT_CREATE,
            "the etcd API already has the key %s, and an import must be its only content: delete such keys, or omit --prefix and add --replace"
                .formatted(Key.wrap(EtcdSpace.visible(entry.key()))));
      }
    }
  }

  private void refuseOverlap(Transaction tx) {
    for (var entry : tx.scan(KeyRange.prefix(ImportScope.STATES)).list()) {
      var other = ImportScope.ofState(entry.key());
      if (other.overlaps(scope)) {
        throw new BackupException(
            ExitCode.CANNOT_CREATE,
            "an import of %s overlaps this one: use the same --prefix, or remove that import with --forget"
                .formatted(other));
      }
    }
  }

  void commit(ImportState after) {
    commit(new PendingWrites(scope), after);
  }

  /// Commits the writes and the state atomically, and clears the writes.
  void commit(PendingWrites writes, ImportState after) {
    commit(writes::writeTo, after);
    writes.clear();
  }

  /// Marks the import as finished, and lets the etcd API serve its keys.
  void finish() {
    commit(
        tx -> {
          if (scope.isForEtcdApi()) {
            EtcdCopies.open(tx, state().revision(), Optional.of(Value.number(LeaseCopier.CLOCK)));
          }
        },
        state().in(ImportState.Phase.FINISHED).withCutover(false));
  }

  private void commit(Consumer<Transaction> writes, ImportState after) {
    ImportState next = after.withOwner(state().owner(), state().commits() + 1);
    advance(
        tx -> {
          Optional<ImportState> found = read(tx);
          if (!found.equals(Optional.of(next))) {
            checkOwned(found);
            writes.accept(tx);
            tx.put(scope.stateKey(), next.encode());
          }
          return next;
        });
  }

  /// Leaves the import without an owner after a failed cutover, so that a follower resumes.
  void release() {
    ImportState next = state().withCutover(false).withOwner("", 0);
    advance(
        tx -> {
          if (read(tx).equals(owned)) {
            tx.put(scope.stateKey(), next.encode());
          }
          return next;
        });
  }

  /// Commits the rows that a producer passes to its argument, in batches.
  void load(Consumer<Consumer<Row>> producer) {
    var writes = new PendingWrites(scope);
    producer.accept(
        row -> {
          writes.add(row);
          if (writes.isFullBatch()) {
            commit(writes, state());
          }
        });
    commit(writes, state());
  }

  /// Checks that this run still owns the import, and that the cluster has lost none of its commits.
  void confirm() {
    epoch.confirm();
    checkOwned(stored());
  }

  private void checkOwned(Optional<ImportState> found) {
    if (found.isPresent() && !found.get().owner().equals(state().owner())) {
      throw new SupersededException();
    }
    if (!found.equals(owned)) {
      throw new BackupException(
          ExitCode.GONE,
          "the import's progress was removed, or lost in a recovery: copy again with --replace");
    }
  }

  private Optional<ImportState> read(Transaction tx) {
    return tx.get(scope.stateKey()).map(ImportState::decode);
  }

  /// Runs a transaction that recognizes its own earlier commit, and can thus be repeated after an
  /// unknown outcome.
  private void advance(Function<Transaction, ImportState> step) {
    List<UnknownOutcomeException> unknown = new ArrayList<>();
    while (unknown.size() < UNKNOWN_OUTCOMES_MAX) {
      try {
        owned = Optional.of(new RequestRetrier().retry(() -> database.transaction(step)));
        return;
      } catch (UnknownOutcomeException unresolved) {
        unknown.add(unresolved);
      } catch (MeridianException failure) {
        throw unknown.isEmpty() ? failure : unknown.getLast();
      }
    }
    throw unknown.getLast();
  }

  /// Passes the cluster's rows in the scope to an action, in key order. Unlike a backup's scan, it
  /// includes leased keys.
  void forEachRow(Consumer<EntryWithLifetime> action) {
    var retrier = new RequestRetrier();
    for (KeyRange part : scope.writable(scope.storedRange())) {
      var pages = database.pagesWithLifetimes(part, ReadOptions.STRICT, retrier::progressed);
      for (var page = retrier.retry(pages::get);
          !page.isEmpty();
          page = retrier.retry(pages::get)) {
        page.forEach(action);
      }
    }
  }
}
