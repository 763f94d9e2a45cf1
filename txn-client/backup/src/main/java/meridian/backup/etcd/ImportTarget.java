package meridian.backup.etcd;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.backup.BackupException;
import meridian.backup.EpochCheck;
import meridian.backup.RequestRetrier;
import meridian.backup.Row;
import meridian.client.Database;
import meridian.client.EntryWithLifetime;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.Transaction;
import meridian.client.UnknownOutcomeException;
import meridian.exit.ExitCode;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// The cluster's side of an import. Each transaction checks and advances the stored [ImportState],
/// so a run that another has superseded writes nothing more.
public final class ImportTarget {
  private static final int UNKNOWN_OUTCOMES_MAX = 4;

  /// Another run has claimed the import.
  static final class SupersededException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final Database database;
  private final ImportScope scope;
  private final EpochCheck epoch;
  private Optional<ImportState> owned = Optional.empty();

  public ImportTarget(Database database, ImportScope scope) {
    this.database = database.at(Isolation.STRICT_SERIALIZABLE);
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

  /// Removes the stored state, and returns whether there was one.
  public boolean forget() {
    return database.transaction(
        tx -> {
          boolean exists = tx.get(scope.stateKey()).isPresent();
          tx.delete(scope.stateKey());
          return exists;
        });
  }

  /// Makes this run the owner.
  ///
  /// @param decide returns the state to continue from, given the stored one
  void claim(Function<Optional<ImportState>, ImportState> decide) {
    String owner = UUID.randomUUID().toString();
    advance(
        tx -> {
          Optional<ImportState> found = read(tx);
          if (found.isEmpty()) {
            refuseOverlap(tx);
          } else if (found.get().owner().equals(owner)) {
            return found.get();
          }
          ImportState next = decide.apply(found).withOwner(owner, 0);
          tx.put(scope.stateKey(), next.encode());
          return next;
        });
  }

  private void refuseOverlap(Transaction tx) {
    for (var entry : tx.scan(KeyRange.prefix(ImportScope.STATES)).list()) {
      var other =
          new ImportScope(
              Key.wrap(
                  Arrays.copyOfRange(
                      entry.key().unsafeBytes(), ImportScope.STATES.size(), entry.key().size())));
      if (other.range().overlaps(scope.range())) {
        throw new BackupException(
            ExitCode.CANNOT_CREATE,
            "an import of %s overlaps this one: use the same --prefix, or remove that import with --forget"
                .formatted(other));
      }
    }
  }

  void commit(ImportState after) {
    commit(new PendingWrites(), after);
  }

  /// Commits the writes and the state atomically, and clears the writes.
  void commit(PendingWrites writes, ImportState after) {
    ImportState next = after.withOwner(state().owner(), state().commits() + 1);
    advance(
        tx -> {
          Optional<ImportState> found = read(tx);
          if (!found.equals(Optional.of(next))) {
            checkOwned(found);
            writes.writeTo(tx);
            tx.put(scope.stateKey(), next.encode());
          }
          return next;
        });
    writes.clear();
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
    var writes = new PendingWrites();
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
    for (KeyRange part : ImportScope.unreserved(scope.range())) {
      var pages = database.pagesWithLifetimes(part, ReadOptions.STRICT, retrier::progressed);
      for (var page = retrier.retry(pages::get);
          !page.isEmpty();
          page = retrier.retry(pages::get)) {
        page.forEach(action);
      }
    }
  }
}
