package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.client.MeridianException;
import meridian.gateway.pg.command.Assignment;
import meridian.gateway.pg.command.Command;
import meridian.gateway.pg.dialect.SnapshotIds;
import meridian.sql.SqlErrorTranslator;
import meridian.sql.SqlSession;
import meridian.sql.routine.Host;

/// PostgreSQL's transaction states. Outside BEGIN, the statements of one Query message, or between
/// two Syncs, form an implicit transaction. The store's transaction starts with the first statement
/// that needs it.
final class TransactionBlock {
  private static final int SAVEPOINTS_MAX = 10_000;
  private static final int NAME_CHARS_MAX = 256;

  private enum State {
    IMPLICIT,
    EXPLICIT,
    FAILED
  }

  private record Savepoint(
      String name,
      SessionSettings.State settings,
      long portals,
      Set<String> channels,
      Set<Long> deferredTables) {}

  private final SqlSession sql;
  private final SessionSettings settings;
  private final StatementRegistry names;
  private final MessageChannel channel;
  private final NotificationListener listener;
  private final DeferredForeignKeys foreignKeys;
  private final List<Savepoint> savepoints = new ArrayList<>();
  private State state = State.IMPLICIT;

  /// The statements to replay after a conflict; present while the store's transaction is open.
  private Optional<ReplayJournal> journal = Optional.empty();

  private boolean hasAutocommitted;
  private boolean isSerializable;

  TransactionBlock(
      SqlSession sql,
      SessionSettings settings,
      StatementRegistry names,
      MessageChannel channel,
      DeferredForeignKeys foreignKeys) {
    this.foreignKeys = foreignKeys;
    this.sql = sql;
    this.settings = settings;
    this.names = names;
    this.channel = channel;
    this.listener = new NotificationListener(sql.database(), sql.databaseId(), channel);
  }

  NotificationListener listener() {
    return listener;
  }

  char status() {
    return switch (state) {
      case IMPLICIT -> 'I';
      case EXPLICIT -> 'T';
      case FAILED -> 'E';
    };
  }

  boolean isExplicit() {
    return state != State.IMPLICIT;
  }

  void checkAllowed(Command command) throws SQLException {
    if (state == State.FAILED
        && !(command instanceof Command.End
            || command instanceof Command.RollbackTo
            || command instanceof Command.Empty)) {
      throw new SQLException(
          "current transaction is aborted, commands ignored until end of transaction block",
          "25P02");
    }
  }

  void requireExplicit(String command) throws SQLException {
    if (!isExplicit()) {
      throw new SQLException(command + " can only be used in transaction blocks", "25P01");
    }
  }

  /// Runs a statement in the SQL engine. A statement that is a whole transaction runs in autocommit
  /// mode, which needs fewer round trips and can stream.
  ///
  /// @param isLast whether an implicit transaction ends after this statement
  Result run(ExecutableStatement job, boolean isLast) throws SQLException {
    if (isLast
        && !isExplicit()
        && journal.isEmpty()
        && !settings.isOn(Setting.TRANSACTION_READ_ONLY)) {
      Result result = job.work().run();
      hasAutocommitted = job.effect() != ExecutableStatement.Effect.READS;
      return result;
    }
    ReplayJournal open = open();
    if (!foreignKeys.disabled().isEmpty()
        && job.effect() == ExecutableStatement.Effect.CHANGES_ROWS
        && !sql.locking().allowsPieces()
        && isExplicit()
        && isSerializable) {
      open.discard(); // a replay would check them at once
      return sql.withoutForeignKeys(foreignKeys.disabled(), job.work());
    }
    if (job.effect() == ExecutableStatement.Effect.OTHER
        || sql.locking().allowsPieces() // a replay would repeat what has committed
        || sql.holdsSnapshot() // the journal would keep each result in memory
        || !settings.isOn(Setting.MERIDIAN_REPLAY)) {
      open.discard();
    }
    return open.run(job.work(), job.bytes());
  }

  /// Whether the current statement has already committed its changes in autocommit mode. It must
  /// then no longer be cancelled, and any later error must say that it has committed.
  boolean hasAutocommitted() {
    return hasAutocommitted;
  }

  private ReplayJournal open() throws SQLException {
    if (journal.isEmpty()) {
      applyLockSettings();
      isSerializable = !sql.locking().isReadCommitted();
      // `setReadOnly` is only a hint: it selects snapshot reads, which the levels above READ
      // COMMITTED need, and does not forbid writes. At every level, a transaction that writes still
      // validates its reads.
      sql.setReadOnly(!settings.get(Setting.TRANSACTION_ISOLATION).startsWith("read "));
      if (settings.isOn(Setting.TRANSACTION_READ_ONLY)) {
        sql.beginReadOnly();
      } else {
        sql.begin();
      }
      journal = Optional.of(new ReplayJournal(sql.replay()));
    }
    return journal.get();
  }

  void applyLockSettings() {
    sql.locking()
        .allowReadCommitted(
            settings.isOn(Setting.MERIDIAN_READ_COMMITTED) && foreignKeys.disabled().isEmpty());
    sql.locking()
        .requestStrongerLevel(!settings.get(Setting.TRANSACTION_ISOLATION).startsWith("read "));
    sql.locking().allowPieces(settings.get(Setting.MERIDIAN_LARGE_CHANGES).equals("pieces"));
    sql.locking().setTimeout(settings.duration(Setting.LOCK_TIMEOUT));
  }

  /// Frees a READ ONLY transaction that exports tables, such as pg_dump's, from the limits of size
  /// and time.
  void prepareExport() throws SQLException {
    if (isExplicit() && settings.isOn(Setting.TRANSACTION_READ_ONLY)) {
      open();
      sql.holdSnapshot();
    }
  }

  void importSnapshot(String id) throws SQLException {
    if (journal.isPresent()) {
      throw new SQLException("SET TRANSACTION SNAPSHOT must be called before any query", "25001");
    }
    if (settings.get(Setting.TRANSACTION_ISOLATION).startsWith("read ")) {
      throw new SQLException(
          "a snapshot-importing transaction must have isolation level SERIALIZABLE or REPEATABLE READ",
          "0A000");
    }
    applyLockSettings();
    isSerializable = true;
    sql.importSnapshot(
        SnapshotIds.parse(id, sql.database().now()), settings.isOn(Setting.TRANSACTION_READ_ONLY));
    journal = Optional.of(new ReplayJournal(sql.replay()));
    forbidReplay(); // a replay would read a newer snapshot
  }

  void forbidReplay() {
    journal.ifPresent(ReplayJournal::discard);
  }

  void set(List<Assignment> assignments) throws SQLException {
    if (assignments.isEmpty()) {
      return;
    }
    List<Assignment> before = modes();
    for (Assignment assignment : assignments) {
      settings.set(assignment);
    }
    if (journal.isPresent() && !before.equals(modes())) {
      throw new SQLException("transaction modes must be set before any query", "25001");
    }
  }

  private List<Assignment> modes() {
    return Setting.MODES.stream()
        .map(mode -> new Assignment(mode.label(), Optional.of(settings.get(mode)), true))
        .toList();
  }

  void begin(List<Assignment> modes) throws SQLException {
    if (isExplicit()) {
      channel.warn("there is already a transaction in progress", "25001");
    }
    set(modes);
    state = State.EXPLICIT;
  }

  Result end(Command.End command) throws SQLException {
    if (command.chains()) {
      requireExplicit("AND CHAIN");
    } else if (!isExplicit()) {
      channel.warn("there is no transaction in progress", "25P01");
    }
    List<Assignment> modes = modes();
    boolean commits = command.commits() && state != State.FAILED;
    if (commits) {
      commit();
    } else {
      rollback();
    }
    if (command.chains()) {
      begin(modes);
    }
    return Result.of(commits ? "COMMIT" : "ROLLBACK");
  }

  /// Whether [#endImplicit] has a transaction of the store to commit.
  boolean hasImplicitWork() {
    return !isExplicit() && journal.isPresent();
  }

  void endImplicit() throws SQLException {
    if (!isExplicit()) {
      commit();
    }
  }

  /// Aborts the transaction. Must be called after every error, including a failed commit.
  void fail() throws SQLException {
    if (isExplicit()) {
      state = State.FAILED;
      if (savepoints.isEmpty()) {
        journal = Optional.empty();
        sql.rollback(); // Nothing can commit any more, so release the row locks.
      }
    } else {
      rollback();
    }
  }

  private void commit() throws SQLException {
    leave();
    commitSoFar();
    sql.commit(); // releases the advisory locks, which a replay needed
    listener.commit();
    foreignKeys.commit();
    settings.commit();
    names.commit();
  }

  /// Commits the store's transaction without leaving the block.
  void commitSoFar() throws SQLException {
    if (!savepoints.isEmpty()) {
      throw new SQLException(
          "COPY cannot commit in pieces after a savepoint: release it first", "25001");
    }
    Optional<ReplayJournal> ending = journal;
    journal = Optional.empty();
    try {
      sql.commitSoFar();
    } catch (SQLException failure) {
      ending
          .filter(_ -> settings.isOn(Setting.MERIDIAN_REPLAY))
          .orElseThrow(() -> failure)
          .recover(failure);
    }
  }

  private void rollback() throws SQLException {
    leave();
    journal = Optional.empty();
    listener.rollback();
    foreignKeys.rollback();
    settings.rollback();
    names.rollback();
    sql.rollback();
  }

  private void leave() {
    state = State.IMPLICIT;
    hasAutocommitted = false;
    savepoints.clear();
  }

  void savepoint(String name) throws SQLException {
    requireExplicit("SAVEPOINT");
    mark(name);
  }

  private void mark(String name) throws SQLException {
    int depth = savepoints.size();
    if (depth == SAVEPOINTS_MAX || name.length() > NAME_CHARS_MAX) {
      throw new SQLException(
          "a transaction may have %d savepoints, with names of up to %d characters"
              .formatted(SAVEPOINTS_MAX, NAME_CHARS_MAX),
          "54000");
    }
    journaled(() -> sql.savepoint(name));
    savepoints.add(
        new Savepoint(
            name, settings.state(), names.mark(), listener.mark(), foreignKeys.disabled()));
  }

  void release(String name) throws SQLException {
    requireExplicit("RELEASE SAVEPOINT");
    int depth = depth(name);
    journaled(() -> sql.releaseSavepoint(name));
    savepoints.subList(depth, savepoints.size()).clear();
  }

  void rollbackTo(String name) throws SQLException {
    requireExplicit("ROLLBACK TO SAVEPOINT");
    undoTo(name, depth(name));
    state = State.EXPLICIT;
  }

  private void undoTo(String name, int depth) throws SQLException {
    journaled(() -> sql.rollbackTo(name));
    savepoints.subList(depth + 1, savepoints.size()).clear();
    settings.restore(savepoints.getLast().settings());
    listener.rollbackTo(savepoints.getLast().channels());
    foreignKeys.restore(savepoints.getLast().deferredTables());
    names.rollbackTo(savepoints.getLast().portals());
  }

  /// Sets the savepoint of an exception block, which an implicit transaction may have too.
  Host.Savepoint protect() throws SQLException {
    int depth = savepoints.size();
    String name = "meridian: program " + depth;
    mark(name);
    return keepsChanges -> {
      if (!keepsChanges) {
        undoTo(name, depth);
      }
      journaled(() -> sql.releaseSavepoint(name));
      savepoints.subList(depth, savepoints.size()).clear();
    };
  }

  private int depth(String name) throws SQLException {
    for (int depth = savepoints.size() - 1; depth >= 0; depth--) {
      if (savepoints.get(depth).name().equals(name)) {
        return depth;
      }
    }
    throw new SQLException("savepoint \"" + name + "\" does not exist", "3B001");
  }

  private void journaled(SqlSession.Action action) throws SQLException {
    open()
        .run(
            () -> {
              try {
                action.run();
              } catch (MeridianException failure) {
                throw SqlErrorTranslator.translated(failure);
              }
              return Result.of("");
            },
            0);
  }
}
