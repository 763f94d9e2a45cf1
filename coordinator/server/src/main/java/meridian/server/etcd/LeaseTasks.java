package meridian.server.etcd;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.control.PeriodicTask;
import meridian.model.EtcdLeaseRows;

/// The two tasks of the server that leads the lease clock's shard. The rules hold for any number of
/// such servers. The tasks are separate, so that a large lease does not stop the clock.
public final class LeaseTasks {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final BooleanSupplier isInCharge;
  private final Supplier<Database> database;
  private final LongSupplier monotonicMicros;
  private final LeaseClock clock = new LeaseClock();
  private final LeaseReaper reaper = new LeaseReaper();

  /// Whether this server advances the clock.
  private volatile boolean isCounting;

  /// @param isInCharge whether this server leads the shard of [EtcdLeaseRows#CLOCK], and that shard
  ///   has expiring keys
  /// @param database supplies a connection that may write all keys
  public LeaseTasks(
      BooleanSupplier isInCharge, Supplier<Database> database, LongSupplier monotonicMicros) {
    this.isInCharge = isInCharge;
    this.database = database;
    this.monotonicMicros = monotonicMicros;
  }

  public List<PeriodicTask> chores() {
    return List.of(
        new PeriodicTask("etcd-lease-clock", PAUSE, this::tick),
        new PeriodicTask("etcd-lease-reaper", PAUSE, this::reap));
  }

  private void tick() {
    if (!isInCharge.getAsBoolean() || !hasLeases()) {
      isCounting = false;
      return;
    }
    Database db = session();
    // No time counts while a renewal could not commit, or get its response's revision (rule X31).
    var _ = db.revisions().current();
    var _ = db.afterAllCommits(EtcdLeaseRows.RENEWED);
    long millis =
        db.transaction(
            tx -> {
              long stored = LeaseStore.number(tx.get(EtcdLeaseRows.CLOCK)).orElse(0);
              long next = clock.observe(stored, monotonicMicros.getAsLong());
              LeaseStore.setClock(tx, next);
              return next;
            });
    var _ = clock.observe(millis, monotonicMicros.getAsLong());
    isCounting = true;
  }

  private boolean hasLeases() {
    return !session().scan(EtcdLeaseRows.STATES, ReadOptions.NEAREST).limit(1).list().isEmpty();
  }

  private void reap() {
    if (isCounting) {
      Database db = session();
      reaper.pass(db, () -> LeaseStore.clock(db).orElse(0));
    }
  }

  private Database session() {
    return database.get().newSession().withReservedKeys().withTimeout(TIMEOUT);
  }
}
