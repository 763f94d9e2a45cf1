package meridian.sql.engine.session;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.RegionId;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.GrantTransfers;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.catalog.Temporary;
import meridian.sql.coordination.AdvisoryLocks;
import meridian.sql.coordination.Listener;
import meridian.sql.coordination.SharedSequences;
import meridian.sql.engine.Steps;
import meridian.sql.engine.define.DroppedDataSweeper;
import meridian.sql.engine.types.Peers;
import meridian.sql.engine.types.SqlState;
import meridian.sql.stats.Statistics;
import meridian.sql.syntax.SqlError;

/// What all statements of a session share.
final class Environment {
  private static final List<String> SEVERITIES =
      List.of("DEBUG", "LOG", "INFO", "NOTICE", "WARNING", "ERROR");

  final Database kv;
  final Session.Options options;
  final Settings settings;
  final Cursors cursors;
  final DisabledKeys disabledKeys = new DisabledKeys();
  final Cancellation cancellation = new Cancellation();
  final Steps steps = new Steps(cancellation::check);
  final RoundTripReport roundTrips = new RoundTripReport();
  final Catalogs catalogs;
  final Statistics statistics;
  final SharedSequences sequences;
  final AdvisoryLocks locks;
  final Listener listener;
  private final TemporaryMemory temporaryMemory = new TemporaryMemory();

  /// The temporary objects as the last transaction has left them.
  final Temporaries temporary = new Temporaries(temporaryMemory);

  /// What the servers have reported about each user's rights during the present statement.
  final Map<String, UserRights> rights = new HashMap<>();

  /// Gives the open transaction block.
  Supplier<Optional<Block>> block = Optional::empty;

  /// Whether another database has taken the name under which the session opened the default one.
  private boolean isDisplaced;

  private String databaseName;

  /// The latest value that the session has drawn from each sequence, with the most recent last.
  final SequencedMap<Long, Long> drawn = new LinkedHashMap<>();

  final RandomGenerator random = new SplittableRandom();
  final RandomGenerator secureRandom = new SecureRandom();

  /// The messages of the running statement. Those of a run that does not stand are dropped.
  final List<Session.Notice> notices = new ArrayList<>();

  Instant statementTime = Instant.EPOCH;

  Peers peers = Peers.NONE;

  /// The connection with the longer timeout that was needed last.
  private Database extended;

  /// The tablespaces that are ready in the catalog that was used last.
  private Map.Entry<Catalog, List<Definition.Tablespace>> tablespaces =
      Map.entry(Catalog.EMPTY, List.of());

  /// A limit beside `statement_timeout` that the session's owner has set; zero for none.
  Duration clientTimeout = Duration.ZERO;

  Environment(Database connection, Session.Options options) {
    // At a weaker level, a commit would validate neither stamps nor unique and foreign keys.
    Database serializable =
        connection.options().isolation() == Isolation.SERIALIZABLE
            ? connection
            : connection.at(Isolation.STRICT_SERIALIZABLE);
    this.kv = serializable.withReservedKeys().counting(roundTrips.counter());
    this.extended = kv;
    this.options = options;
    this.databaseName = options.databaseName();
    this.settings = new Settings(options.user(), this::requireTablespace);
    this.cursors = new Cursors(options.quota());
    this.locks = new AdvisoryLocks(kv);
    this.listener = new Listener(kv, options.database());
    this.statistics = new Statistics(connection);
    this.sequences = SharedSequences.of(connection);
    this.catalogs = new Catalogs(this);
  }

  List<String> schemasOf(String searchPath) {
    return SettingValues.schemas(searchPath).stream()
        .map(name -> name.equals("$user") ? options.user() : name)
        .toList();
  }

  /// Reports the progress of a large statement. A gateway's default timeout starts again, so that
  /// it limits no statement's size.
  void reportWritten(long keys) {
    steps.report("writing keys", keys);
    if (timeout().equals(Session.GATEWAY_TIMEOUT)) {
      cancellation.restartTimeout();
    }
  }

  Instant now() {
    return options.clock().instant().truncatedTo(ChronoUnit.MICROS);
  }

  /// The time that a statement may take; zero for any.
  Duration timeout() {
    Duration own = settings.duration(Setting.STATEMENT_TIMEOUT);
    return own.isZero() || (!clientTimeout.isZero() && clientTimeout.compareTo(own) < 0)
        ? clientTimeout
        : own;
  }

  /// Returns the connection with a timeout that `statement_timeout` may have extended, up to the
  /// limit for one operation.
  Database store() {
    long millis = Math.min(timeout().toMillis(), Limits.TXN_MILLIS_MAX);
    if (millis <= kv.options().timeout().toMillis()) {
      return kv;
    }
    if (extended.options().timeout().toMillis() != millis) {
      extended = kv.withTimeout(Duration.ofMillis(millis));
    }
    return extended;
  }

  /// Returns the tablespace whose copies the session reads: the chosen one, or else the oldest that
  /// its nearest region leads.
  long home(Catalog catalog) {
    return readyTablespaces(catalog).isEmpty()
        ? Placement.DEFAULT_TABLESPACE
        : home(catalog, kv.region());
  }

  long home(Catalog catalog, Optional<RegionId> region) {
    String chosen = settings.get(Setting.HOME);
    return readyTablespaces(catalog).stream()
        .filter(
            one ->
                chosen.isEmpty()
                    ? region.map(RegionId::name).equals(Optional.of(one.regions().getFirst()))
                    : one.name().equalsIgnoreCase(chosen))
        .map(Definition.Tablespace::number)
        .findFirst()
        .orElse(Placement.DEFAULT_TABLESPACE);
  }

  @SuppressWarnings("ReferenceEquality") // Two uncommitted catalogs can have one version.
  private List<Definition.Tablespace> readyTablespaces(Catalog catalog) {
    if (tablespaces.getKey() != catalog) {
      tablespaces = Map.entry(catalog, new Tablespaces(catalog).ready());
    }
    return tablespaces.getValue();
  }

  private void requireTablespace(String name) {
    if (new Tablespaces(catalogs.confirmed())
        .find(name)
        .filter(Definition.Tablespace::isReady)
        .isEmpty()) {
      catalogs.refresh();
    }
    var _ = new Tablespaces(catalogs.confirmed()).number(name);
  }

  /// Returns a context with the latest committed definitions.
  Planning current() {
    catalogs.refreshWhole();
    return new Planning(this, new TransactionState(statementTime, catalogs.confirmed(), temporary));
  }

  /// Runs a statement, and repeats it after each wait for an advisory lock. The wait is outside the
  /// statement's transaction, whose time is limited. A statement that fails changes no locks.
  <T> T awaitingLocks(Supplier<T> statement) {
    requireAlive();
    rights.clear();
    Runnable rewind = rerunPoint();
    try (AdvisoryLocks.Scope scope = locks.scope()) {
      while (true) {
        try {
          T result = statement.get();
          scope.keep();
          return result;
        } catch (AdvisoryLocks.Busy busy) {
          rewind.run();
          awaitLock(busy.key());
          block.get().ifPresent(Block::restartIfUnused);
        }
      }
    }
  }

  void awaitLock(Key key) {
    var _ =
        cancellation.interruptibly(
            () -> {
              locks.await(key, settings.duration(Setting.LOCK_TIMEOUT));
              return key;
            });
  }

  /// Returns the name under which the session has opened its database. Without one, that is the
  /// name of the default database when it is first needed.
  String databaseName() {
    if (databaseName.isEmpty()) {
      databaseName =
          databases()
              .flatMap(
                  all ->
                      all.entrySet().stream().filter(one -> one.getValue().isDefault()).findFirst())
              .map(Map.Entry::getKey)
              .orElse(Databases.DEFAULT_NAME);
    }
    return databaseName;
  }

  void renameDatabase(String name) {
    databaseName = name;
    catalogs.discardPlans();
  }

  /// Lists all databases, unless the user may only use the default one.
  Optional<Map<String, DatabaseId>> databases() {
    try {
      return Optional.of(kv.<Map<String, DatabaseId>>reading(ReadOptions.STRICT, Databases::all));
    } catch (PermanentException refused) {
      if (refused.errorReason() != ErrorReason.PERMISSION_DENIED) {
        throw refused;
      }
      return Optional.empty();
    }
  }

  /// Checks the name under which the session has opened the default database. Giving any database a
  /// name makes all sessions of the default one read its catalog again, and so call this.
  void checkName(ReadTransaction tx) {
    isDisplaced |=
        options.database().isDefault()
            && !options.databaseName().isEmpty()
            && Databases.find(tx, options.databaseName()).filter(id -> !id.isDefault()).isPresent();
    requireAlive();
  }

  /// Throws if the session must end, because it has lost its locks or its database's name.
  void requireAlive() {
    if (isDisplaced) {
      throw new SqlError(
          "57P01",
          "this session has opened the default database as \"%s\", which now names another: connect again"
              .formatted(options.databaseName()));
    }
    locks.requireAlive();
  }

  /// Returns an action that undoes the later changes of what a rollback restores: the settings, the
  /// channels of LISTEN, the disabled keys, and the advisory locks of the transaction.
  Runnable savepoint() {
    Runnable restoreSettings = settings.savepoint();
    Runnable restoreChannels = listener.savepoint();
    Runnable restoreKeys = disabledKeys.savepoint();
    int holds = locks.transactionHolds();
    return () -> {
      restoreSettings.run();
      restoreChannels.run();
      restoreKeys.run();
      locks.keepTransactionHolds(holds);
    };
  }

  /// Returns an action that undoes what even a rollback would keep, before a statement runs again.
  Runnable rerunPoint() {
    int count = notices.size();
    Runnable rewindLocks = locks.mark();
    Map<Long, Long> keptDrawn = drawn.isEmpty() ? Map.of() : new LinkedHashMap<>(drawn);
    return () -> {
      notices.subList(count, notices.size()).clear();
      rewindLocks.run();
      drawn.clear();
      drawn.putAll(keptDrawn);
    };
  }

  /// Lets a transaction that has written commit only while the advisory locks are held.
  void beforeCommit(Transaction tx) {
    if (locks.isAnyHeld() && tx.hasWrites()) {
      locks.fence(tx);
    }
  }

  /// Ends a transaction that has committed, or has been rolled back to its first [#savepoint].
  void endTransaction() {
    settings.endTransaction();
    listener.endTransaction();
    if (!temporary.isEmpty()) {
      temporary.endTransaction(catalogs.cached());
    }
    temporaryMemory.shrinkTo(temporary.rows.bytes());
    locks.keepTransactionHolds(0);
  }

  /// Does its part of DISCARD ALL.
  void discard() {
    settings.resetAll();
    temporary.discard(catalogs.cached());
    drawn.clear();
    listener.unlisten(Optional.empty());
    locks.unlockAll();
  }

  void close() {
    temporaryMemory.shrinkTo(0);
    listener.close();
    locks.close();
  }

  void requireWritable(String command) {
    if (settings.isOn(Setting.TRANSACTION_READ_ONLY)) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "cannot execute %s in a read-only transaction", command);
    }
  }

  void warn(String message) {
    notice("WARNING", new SqlError("01000", message));
  }

  void notice(String severity, SqlError message) {
    String least =
        settings.get(Setting.CLIENT_MIN_MESSAGES).replaceFirst("\\d", "").toUpperCase(Locale.ROOT);
    if (severity.equals("INFO") || SEVERITIES.indexOf(severity) >= SEVERITIES.indexOf(least)) {
      notices.add(new Session.Notice(severity, message));
    }
  }

  void sendNotices() {
    notices.forEach(options.notices());
    notices.clear();
  }

  /// Takes over what a transaction has learned or changed, once it has committed.
  void committed(TransactionState transaction) {
    temporary.restore(transaction.temporary);
    temporary.counters.putAll(transaction.counters.tailMap(Temporary.first(options.database())));
    transaction.counters.keySet().forEach(sequences::discard);
    transaction.drops.forEach(sequences::discard);
    catalogs.adopt(transaction.catalog);
    if (transaction.hasDefined) {
      GrantTransfers.tryToFinish(kv, options.database());
      catalogs.forget(
          new DroppedDataSweeper(kv, steps, transaction.catalog)
              .sweep(dropped -> transaction.drops.contains(dropped.number())));
    }
  }
}
