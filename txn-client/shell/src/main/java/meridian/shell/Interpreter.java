package meridian.shell;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.OpenTransaction;
import meridian.client.PermanentException;
import meridian.client.RangeScan;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.ReadWork;
import meridian.client.Result;
import meridian.client.RetriableException;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.exit.ExitCode;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.shell.Statement.Change;
import meridian.shell.Statement.Shown;
import meridian.txn.Entry;
import meridian.txn.Moment;

/// Executes statements, each in its own transaction or in the open one.
final class Interpreter implements AutoCloseable {
  /// The state of the shell's explicit transaction.
  enum State {
    /// No transaction is open.
    NONE,
    OPEN,
    /// The transaction has failed, and can only be rolled back.
    FAILED
  }

  private static final List<String> ENTRY = List.of("key", "value", "version");

  /// The connection, with the shell's default isolation level.
  private Database database;

  /// The default options for reads outside a transaction.
  private ReadOptions defaultReads = ReadOptions.STRICT;

  /// The snapshot that default reads use, if one is open.
  private Optional<Snapshot> snapshot = Optional.empty();

  private Optional<OpenTransaction> open = Optional.empty();
  private boolean hasFailed;

  /// How keys and values are shown.
  private ByteFormatter text;

  /// Whether a `cas` has found an unexpected value.
  private boolean hasMissed;

  private final LeaseCommands leases;

  Interpreter(Database database, ByteFormatter text) {
    this.database = database;
    this.text = text;
    this.leases = new LeaseCommands(database);
  }

  void show(ByteFormatter other) {
    text = other;
  }

  boolean hasMissed() {
    return hasMissed;
  }

  State state() {
    if (open.isEmpty()) {
      return State.NONE;
    }
    return hasFailed ? State.FAILED : State.OPEN;
  }

  /// Carries out a statement on data.
  Reply data(Statement.Data statement) {
    if (open.isPresent()) {
      return inTransaction(open.get(), statement);
    }
    return switch (statement) {
      case Statement.Get get -> read("get", get.how(), tx -> get(tx, get));
      case Statement.Scan scan -> read(name(scan), scan.how(), tx -> scan(tx, scan));
      case Statement.Estimate estimate -> Reply.of("estimate", estimate(estimate));
      case Statement.Ttl(Key key) ->
          read("ttl", Optional.empty(), tx -> leases.describe(tx.lifetime(key)));
      case Statement.OfLeases any -> Reply.of(name(any), leases.carryOut(any));
      case Statement.Cas cas -> inOwnTransaction("cas", cas);
      case Statement.OfPrograms any -> new ProgramCommands(database, text).carryOut(any);
      case Statement.Batch batch ->
          isOneAddition(batch)
                  || batch.changes().stream().anyMatch(Change.PutLeased.class::isInstance)
              ? inOwnTransaction(isOneAddition(batch) ? "add" : batch.name(), batch)
              : asBatch(batch);
    };
  }

  Reply useIsolation(Optional<Isolation> level) {
    level.ifPresent(wanted -> database = database.at(wanted));
    return Reply.of(
        "isolation",
        Table.line(guarantee("transactions are " + database.options().isolation().label())));
  }

  /// @param age the age of the snapshot to open, or empty to return to current reads
  Reply useSnapshot(Optional<Duration> age) {
    snapshot.ifPresent(Snapshot::close);
    snapshot = age.map(database::snapshot);
    defaultReads = snapshot.map(Snapshot::reads).orElse(ReadOptions.STRICT);
    return Reply.of(
        "snapshot",
        Table.line(
            snapshot
                .map(then -> "reads are as of " + then.at() + "; the snapshot is held")
                .orElse(guarantee("reads are strictly serializable"))));
  }

  private String guarantee(String ofCluster) {
    return database.isOnLearner() ? "a learner serves snapshots that may be stale" : ofCluster;
  }

  Reply useToken(Optional<String> token) {
    token.ifPresent(database::resume);
    return Reply.of("token", Table.line(database.sessionToken()));
  }

  /// @param level the isolation level, or empty for the shell's default
  Reply begin(Optional<Isolation> level) {
    if (open.isPresent()) {
      throw new ShellError(
          ExitCode.FAILED, "a transaction is open already: commit or rollback first");
    }
    open = Optional.of(level.map(database::at).orElse(database).begin());
    hasFailed = false;
    return Reply.of("begin", Table.line("begun"));
  }

  Reply commit() {
    OpenTransaction transaction = requireOpen();
    if (hasFailed) {
      throw failed();
    }
    open = Optional.empty();
    long begun = System.nanoTime();
    Result<?> result = transaction.commit();
    Duration took = Duration.ofNanos(System.nanoTime() - begun);
    return Reply.of("commit", Table.line("committed"), withElapsed(took, result));
  }

  /// Returns a copy of a result with the given duration, to exclude the time that the user spent
  /// typing.
  private static Result<?> withElapsed(Duration elapsed, Result<?> result) {
    return new Result<>(
        result.value(),
        result.commitTimestamp(),
        result.txn(),
        result.attempts(),
        result.shards(),
        result.regions(),
        elapsed);
  }

  Reply rollback() {
    requireOpen().rollback();
    open = Optional.empty();
    return Reply.of("rollback", Table.line("rolled back"));
  }

  Reply ask(Outcome.Token token) {
    List<String> columns = List.of("outcome", "detail");
    Table table =
        switch (database.outcome(token)) {
          case Outcome.Committed(var ts) ->
              Table.of(columns, List.of(List.of("committed", ts.toString())));
          case Outcome.Aborted(var reason) ->
              Table.of(columns, List.of(List.of("aborted", reason.toString())));
          case Outcome.Unknown unknown ->
              throw new ShellError(
                  ExitCode.OUTCOME_UNKNOWN, "the outcome is still unknown; ask again later");
        };
    return Reply.of("outcome", table);
  }

  /// Rolls back any open transaction, and revokes the leases.
  @Override
  public void close() {
    open.ifPresent(OpenTransaction::close);
    open = Optional.empty();
    leases.close();
  }

  private Reply inTransaction(OpenTransaction transaction, Statement.Data statement) {
    if (hasFailed) {
      throw failed();
    }
    try {
      return Reply.of(name(statement), apply(transaction, statement));
    } catch (RetriableException over) {
      hasFailed = true;
      throw over;
    } catch (PermanentException | ShellError refused) {
      // A failed lock check fails the transaction, which must not commit without its lock.
      hasFailed = statement instanceof Statement.OfLeases.Require;
      throw refused;
    }
  }

  private Reply read(
      String name, Optional<ReadOptions> wanted, ReadWork<Table, RuntimeException> work) {
    ReadOptions how = wanted.orElse(defaultReads);
    Result<Table> result = database.execute(how, work);
    return new Reply(name, result.value(), Optional.of(result), describe(how));
  }

  private static String describe(ReadOptions how) {
    return switch (how.reads()) {
      case STRICT, VALIDATED -> "read, strictly serializable";
      case NOW -> "read as of now, strictly serializable";
      case NEAREST -> "read from the nearest replica";
      case SNAPSHOT ->
          switch (how.moment()) {
            case Moment.Exactly(Timestamp at) -> "read as of " + at;
            case Moment.Recent _, Moment.Current _ ->
                "read at a recent timestamp, the same on all shards";
          };
    };
  }

  /// Runs a statement as its own transaction. It is strictly serializable regardless of the default
  /// level, since a read-modify-write could otherwise lose an update.
  private Reply inOwnTransaction(String name, Statement.Data statement) {
    boolean hadMissed = hasMissed;
    Result<Table> result =
        database
            .at(Isolation.STRICT_SERIALIZABLE)
            .execute(
                tx -> {
                  // Forget a `cas` mismatch from an aborted attempt, which may have read a stale
                  // value.
                  hasMissed = hadMissed;
                  return applyAlone(tx, statement);
                });
    return Reply.of(name, result.value(), result);
  }

  private Reply asBatch(Statement.Batch statement) {
    var batch = new Batch();
    for (Change change : statement.changes()) {
      switch (change) {
        case Change.Put(Key key, Value value) -> batch.put(key, value);
        case Change.PutExpiring(Key key, Value value, Duration ttl) -> batch.put(key, value, ttl);
        case Change.PutLeased put ->
            throw new IllegalArgumentException("needs a transaction: " + put);
        case Change.Delete(Key key) -> batch.delete(key);
        case Change.DeletePrefix prefix -> {
          return inOwnTransaction(statement.name(), statement);
        }
        case Change.Add(Key key, long delta) -> batch.add(key, delta);
        case Change.Increment(Key key, long delta) -> batch.add(key, delta);
      }
    }
    return Reply.of(statement.name(), Table.line("ok"), database.execute(batch));
  }

  private Table apply(Transaction tx, Statement.Data statement) {
    boolean wantsOtherRead =
        (statement instanceof Statement.Get get && get.how().isPresent())
            || (statement instanceof Statement.Scan scan && scan.how().isPresent());
    if (wantsOtherRead) {
      throw new ShellError(
          ExitCode.FAILED,
          "in a transaction all reads follow its isolation level: now, nearest, session,"
              + " stale and at are for reads outside of a transaction");
    }
    return applyAlone(tx, statement);
  }

  private Table applyAlone(Transaction tx, Statement.Data statement) {
    return switch (statement) {
      case Statement.Get get -> get(tx, get);
      case Statement.Scan scan -> scan(tx, scan);
      case Statement.Estimate estimate -> estimate(estimate);
      case Statement.Batch batch -> changes(tx, batch);
      case Statement.Ttl(Key key) -> leases.describe(tx.lifetime(key));
      case Statement.OfLeases any -> leases.carryOut(any, tx);
      case Statement.Cas cas -> compareAndSet(tx, cas);
      case Statement.OfPrograms any ->
          throw new ShellError(
              ExitCode.FAILED,
              "a program is a transaction by itself: commit or rollback this one first");
    };
  }

  private Table get(ReadTransaction tx, Statement.Get get) {
    Optional<Entry> entry = tx.getEntry(get.key());
    String line = entry.map(found -> text.of(found.value())).orElse("(no value)");
    return new Table(ENTRY, entry.stream().map(this::row).toList(), Optional.of(line));
  }

  private Table scan(ReadTransaction tx, Statement.Scan scan) {
    RangeScan all = tx.scan(scan.range());
    RangeScan rows = scan.limit().map(all::limit).orElse(all);
    RangeScan ordered = scan.isReverse() ? rows.reverse() : rows;
    return switch (scan.shown()) {
      case Shown.Rows _ ->
          new Table(ENTRY, ordered.list().stream().map(this::row).toList(), Optional.empty());
      case Shown.Keys _ -> column("key", ordered.keysOnly().stream().map(Entry::key));
      case Shown.Prefixes(Key parent, Key delimiter) ->
          column("key", ordered.prefixes(parent, delimiter));
      case Shown.Count _ -> number("count", ordered.count());
    };
  }

  private Table estimate(Statement.Estimate estimate) {
    return estimate.parts() == 1
        ? number("bytes", database.estimateSize(estimate.range()))
        : column("split point", database.splitPoints(estimate.range(), estimate.parts()).stream());
  }

  private Table column(String name, Stream<Key> keys) {
    return Table.of(List.of(name), keys.map(key -> List.of(text.of(key))).toList());
  }

  private static Table number(String name, long number) {
    Optional<String> digits = Optional.of(Long.toString(number));
    return new Table(List.of(name), List.of(List.of(digits)), digits);
  }

  private Table changes(Transaction tx, Statement.Batch batch) {
    List<List<String>> sums = new ArrayList<>();
    for (Change change : batch.changes()) {
      switch (change) {
        case Change.Put(Key key, Value value) -> tx.put(key, value);
        case Change.PutExpiring(Key key, Value value, Duration ttl) -> tx.put(key, value, ttl);
        case Change.PutLeased put -> tx.put(put.key(), put.value(), leases.id(put.lease()));
        case Change.Delete(Key key) -> tx.delete(key);
        case Change.DeletePrefix(Key prefix) -> tx.deleteRange(KeyRange.prefix(prefix));
        case Change.Increment(Key key, long delta) -> tx.increment(key, delta);
        case Change.Add(Key key, long delta) ->
            sums.add(List.of(text.of(key), Long.toString(tx.add(key, delta))));
      }
    }
    if (sums.isEmpty()) {
      return Table.line("ok");
    }
    Table table = Table.of(List.of("key", "value"), sums);
    return isOneAddition(batch)
        ? new Table(table.columns(), table.rows(), Optional.of(sums.getFirst().get(1)))
        : table;
  }

  private Table compareAndSet(Transaction tx, Statement.Cas cas) {
    Optional<Value> before = tx.get(cas.key());
    boolean isSet = before.equals(cas.expected());
    if (isSet) {
      cas.update().ifPresentOrElse(value -> tx.put(cas.key(), value), () -> tx.delete(cas.key()));
    }
    hasMissed |= !isSet;
    String held = before.map(text::of).orElse("nil");
    String line = isSet ? "set" : "not set: it holds " + held;
    return new Table(
        List.of("set", "before"),
        List.of(List.of(Optional.of(Boolean.toString(isSet)), before.map(text::of))),
        Optional.of(line));
  }

  private List<Optional<String>> row(Entry entry) {
    return List.of(
        Optional.of(text.of(entry.key())),
        Optional.of(text.of(entry.value())),
        entry.version().map(Object::toString));
  }

  private static boolean isOneAddition(Statement.Batch batch) {
    return batch.changes().size() == 1 && batch.changes().getFirst() instanceof Change.Add;
  }

  private static String name(Statement.Data statement) {
    return switch (statement) {
      case Statement.Get get -> "get";
      case Statement.Scan scan ->
          switch (scan.shown()) {
            case Shown.Rows _ -> "scan";
            case Shown.Keys _ -> "keys";
            case Shown.Count _ -> "count";
            case Shown.Prefixes _ -> "list";
          };
      case Statement.Estimate _ -> "estimate";
      case Statement.Ttl ttl -> "ttl";
      case Statement.OfLeases any -> LeaseCommands.name(any);
      case Statement.Cas cas -> "cas";
      case Statement.OfPrograms any -> ProgramCommands.name(any);
      case Statement.Batch batch -> batch.name();
    };
  }

  private OpenTransaction requireOpen() {
    return open.orElseThrow(
        () -> new ShellError(ExitCode.FAILED, "no transaction is open: begin one first"));
  }

  private static ShellError failed() {
    return new ShellError(
        ExitCode.FAILED, "the transaction has failed: rollback, then begin again");
  }
}
