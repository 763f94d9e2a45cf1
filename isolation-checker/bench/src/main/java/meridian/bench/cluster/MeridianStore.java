package meridian.bench.cluster;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import meridian.bench.AccessOptions;
import meridian.bench.load.Loader;
import meridian.bench.load.Op;
import meridian.bench.load.Rows;
import meridian.bench.load.Store;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.ReadOptions;
import meridian.client.ReadWork;
import meridian.client.Result;
import meridian.client.RetriableException;
import meridian.client.Transaction;
import meridian.client.UnknownOutcomeException;
import meridian.client.Watch;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Program;
import meridian.txn.Entry;
import meridian.txn.Moment;

/// Meridian through its client library, as an application uses it.
public final class MeridianStore implements Store {
  public static final Duration LOAD_TIMEOUT = Duration.ofSeconds(60);
  private static final int LOAD_ROWS_MAX = 1_000;

  private final List<Database> connections;
  private final AccessOptions access;
  private final AtomicInteger turn = new AtomicInteger();

  private MeridianStore(List<Database> connections, AccessOptions access) {
    this.connections = connections;
    this.access = access;
  }

  /// Opens one connection per coordinator. Each fails over to the other coordinators.
  ///
  /// @param endpoints addresses as `host:port`
  /// @throws RetriableException if a connection cannot be opened
  public static MeridianStore connect(List<String> endpoints, Options options) {
    List<String> addresses = new ArrayList<>();
    for (int first = 0; first < endpoints.size(); first++) {
      List<String> order = new ArrayList<>(endpoints.subList(first, endpoints.size()));
      order.addAll(endpoints.subList(0, first));
      addresses.add(String.join(",", order));
    }
    return connectEach(addresses, options);
  }

  /// Opens one connection per address, without failover between them.
  public static MeridianStore connectEach(List<String> addresses, Options options) {
    List<Database> connections = new ArrayList<>();
    try {
      addresses.forEach(address -> connections.add(Meridian.connect(address, options)));
    } catch (RuntimeException failure) {
      connections.forEach(Database::close);
      throw failure;
    }
    return new MeridianStore(List.copyOf(connections), AccessOptions.DEFAULT);
  }

  /// Opens one connection for all clients, as an application in one region does.
  public static MeridianStore shared(List<String> endpoints, Options options) {
    return new MeridianStore(
        List.of(
            Meridian.connect(
                String.join(",", endpoints), options.withConnectTimeout(LOAD_TIMEOUT))),
        AccessOptions.DEFAULT);
  }

  /// Returns a view of this store with other client options. This store still owns the connections.
  public MeridianStore in(AccessOptions how) {
    return new MeridianStore(connections.stream().map(db -> db.at(how.isolation())).toList(), how);
  }

  @Override
  public Done run(Op op) {
    try {
      if (op instanceof Op.Get(String key) && isSingleGet()) {
        var _ = connection().get(Key.utf8(key), access.readOptions());
        return new Done(Ending.COMMITTED, 1);
      }
      return new Done(Ending.COMMITTED, attempt(connection(), op).attempts());
    } catch (RetriableException refused) {
      return new Done(Ending.ABORTED, 1);
    } catch (UnknownOutcomeException unknown) {
      return new Done(Ending.UNKNOWN, 1);
    }
  }

  private boolean isSingleGet() {
    return access.mode() != AccessOptions.Mode.PROGRAMS && !access.readsInTransactions();
  }

  /// Returns the connections in round-robin order, so that all carry the same load.
  private Database connection() {
    return connections.get(Math.floorMod(turn.getAndIncrement(), connections.size()));
  }

  private Result<?> attempt(Database db, Op op) {
    return access.mode() == AccessOptions.Mode.PROGRAMS
        ? db.execute(program(op))
        : interactively(db, op);
  }

  private static Program program(Op op) {
    return switch (op) {
      case Op.Transfer transfer -> ProgramOperations.of(transfer);
      case Op.Order order -> ProgramOperations.of(order);
      case Op.Payment payment -> ProgramOperations.of(payment);
      case Op.Get get -> throw noProgram(op);
      case Op.Put put -> throw noProgram(op);
      case Op.Scan scan -> throw noProgram(op);
      case Op.Modify modify -> throw noProgram(op);
    };
  }

  private static IllegalArgumentException noProgram(Op op) {
    return new IllegalArgumentException("there is no program for " + op);
  }

  private Result<?> interactively(Database db, Op op) {
    return switch (op) {
      case Op.Get(String key) -> read(db, tx -> tx.get(Key.utf8(key)));
      case Op.Put(String key, String value) -> put(db, key, value);
      case Op.Transfer transfer -> db.execute(tx -> InteractiveOperations.run(tx, transfer));
      case Op.Order order -> db.execute(tx -> InteractiveOperations.run(tx, order));
      case Op.Payment payment -> db.execute(tx -> InteractiveOperations.run(tx, payment));
      case Op.Scan(String from, int rows) -> {
        KeyRange range = new KeyRange(Key.utf8(from), Optional.empty());
        yield read(db, tx -> tx.scan(range).limit(rows).list());
      }
      case Op.Modify(String key, String value) ->
          db.execute(
              tx -> {
                Optional<Entry> before = tx.getEntry(Key.utf8(key));
                put(tx, key, value);
                return before;
              });
    };
  }

  /// Writes as `Database.put` does, which is always strict.
  private Result<?> put(Database db, String key, String value) {
    return access.isolation() == Isolation.STRICT_SERIALIZABLE
        ? db.execute(new Batch().put(Key.utf8(key), Value.utf8(value)))
        : db.execute(tx -> put(tx, key, value));
  }

  private <T> Result<T> read(Database db, ReadWork<T, RuntimeException> work) {
    return access.readsInTransactions()
        ? db.execute(work::run)
        : db.execute(access.readOptions(), work);
  }

  private static String text(Key key) {
    return new String(key.unsafeBytes(), StandardCharsets.UTF_8);
  }

  private static Optional<Void> put(Transaction tx, String key, String value) {
    tx.put(Key.utf8(key), Value.utf8(value));
    return Optional.empty();
  }

  /// Loads rows, and waits until they are visible to every kind of read.
  public void fill(Rows rows) throws InterruptedException {
    Loader.load(this, rows);
    Timestamp loaded =
        connections.stream().map(Database::seen).reduce(Timestamp.ZERO, Timestamp::max);
    // Wait until the rows are visible at parallel snapshot isolation. Its snapshots lag by
    // `SETTLED_MICROS`, even if the connection has seen later commits.
    ReadOptions settled = ReadOptions.at(loaded.plusMillis(Moment.SETTLED_MICROS / 1_000));
    List<Key> some =
        LongStream.range(0, Math.min(LOAD_MAX, rows.loaded()))
            .mapToObj(number -> Key.utf8(rows.row(number).key()))
            .toList();
    connections.forEach(each -> each.withTimeout(LOAD_TIMEOUT).getAll(some, settled));
  }

  @Override
  public Runnable watch(String prefix, Consumer<String> listener) {
    Watch watch =
        connection().withTimeout(LOAD_TIMEOUT).watch(KeyRange.prefix(Key.utf8(prefix)), From.now());
    CompletableFuture<Void> ended =
        watch.subscribe(
            revision ->
                revision
                    .changes()
                    .forEach(change -> change.value().map(Value::toUtf8).ifPresent(listener)));
    return () -> {
      watch.close();
      ended.join(); // Throws if the watch failed, which invalidates the measurement.
    };
  }

  @Override
  public int loadMax() {
    return LOAD_ROWS_MAX;
  }

  @Override
  public void load(List<Op.Put> puts) {
    Batch batch = new Batch();
    puts.forEach(put -> batch.put(Key.utf8(put.key()), Value.utf8(put.value())));
    connection().withTimeout(LOAD_TIMEOUT).batch(batch);
  }

  @Override
  public Map<String, String> read(List<String> keys) {
    Map<String, String> found = new LinkedHashMap<>();
    connection()
        .withTimeout(LOAD_TIMEOUT)
        .getAll(keys.stream().map(Key::utf8).toList())
        .forEach((key, value) -> found.put(text(key), value.toUtf8()));
    return found;
  }

  @Override
  public void close() {
    connections.forEach(Database::close);
  }
}
