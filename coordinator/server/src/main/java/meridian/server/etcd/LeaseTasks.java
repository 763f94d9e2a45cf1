package meridian.server.etcd;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.control.PeriodicTask;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.txn.Entry;

/// The tasks of the server that leads the lease clock's shard. The rules hold for any number of
/// such servers. The tasks are separate, so that a large lease does not stop the clock.
public final class LeaseTasks {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration REPAIR_PAUSE = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final KeyRange MEMBERS = KeyRange.prefix(EtcdSpace.MEMBERS);

  private final Predicate<Key> isInCharge;
  private final Supplier<Database> database;
  private final LongSupplier monotonicMicros;
  private final LeaseClock clock = new LeaseClock();
  private final GatewayPresence gateways = new GatewayPresence();
  private final LeaseReaper reaper = new LeaseReaper();
  private final LeaseRepair repair = new LeaseRepair();

  /// Whether this server advances the clock.
  private volatile boolean isCounting;

  /// @param isInCharge whether this server leads the shard of a key, and that shard has expiring
  ///   keys
  /// @param database supplies a connection that may write all keys
  public LeaseTasks(
      Predicate<Key> isInCharge, Supplier<Database> database, LongSupplier monotonicMicros) {
    this.isInCharge = isInCharge;
    this.database = database;
    this.monotonicMicros = monotonicMicros;
  }

  public List<PeriodicTask> chores() {
    return List.of(
        new PeriodicTask("etcd-lease-clock", PAUSE, this::tick),
        new PeriodicTask("etcd-lease-reaper", PAUSE, this::reap),
        new PeriodicTask("etcd-lease-repair", REPAIR_PAUSE, this::repair));
  }

  private void tick() {
    if (!isInCharge.test(EtcdLeaseRows.CLOCK) || !hasLeases() || !hasGateway()) {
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

  private boolean hasGateway() {
    List<Entry> members = session().scan(MEMBERS, ReadOptions.NEAREST).list();
    return gateways.observe(members, monotonicMicros.getAsLong());
  }

  /// Follows the members instead of the clock, whose row a recovery may have lost.
  private void repair() {
    if (isInCharge.test(EtcdSpace.MEMBERS)) {
      Database db = session();
      long epochId = db.epoch().id();
      if (epochId != 0 && !db.scan(MEMBERS, ReadOptions.NEAREST).limit(1).list().isEmpty()) {
        repair.run(db, epochId);
      }
    }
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
