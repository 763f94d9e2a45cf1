package meridian.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import meridian.base.Sha256;
import meridian.model.ClusterEpoch;
import meridian.model.Key;
import meridian.model.LeaseId;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.txn.LeaseOperations;
import meridian.txn.ParkedTurns;
import meridian.txn.Session;

/// Internal: leases, locks and reads for update that leave nothing in this connection, so that any
/// other connection can continue them.
public final class StatelessOperations {
  private final Database db;
  private final BlockingSession driver;

  StatelessOperations(Database db, BlockingSession driver) {
    this.db = db;
    this.driver = driver;
  }

  /// Returns an epoch that has begun and is probably current. This neither waits nor fails.
  public ClusterEpoch recentEpoch() {
    try {
      return driver.query(Session::recentEpoch);
    } catch (PermanentException closed) {
      return ClusterEpoch.UNKNOWN;
    }
  }

  /// Returns the organization that serves this connection in a federation; otherwise 0.
  public int organization() {
    return driver.query(Session::organization);
  }

  /// Returns a number that differs between transactions. Unlike a random one, it is repeatable in
  /// the simulator.
  public static long uniqueNumber(ReadTransaction tx) {
    return ByteBuffer.wrap(
            Sha256.start().digest(tx.id().toString().getBytes(StandardCharsets.UTF_8)))
        .getLong();
  }

  /// Attempts a single put or deletion [once][meridian.txn.TxnOptions#onceAs], and returns its
  /// commit timestamp.
  public Timestamp writeOnce(TxnId txn, Batch write) {
    return db.execute(write, db.within(db.options().timeout()).onceAs(txn))
        .commitTimestamp()
        .orElseThrow();
  }

  /// Creates a lease that this connection does not renew.
  public LeaseId grant(Transaction tx, Duration ttl) {
    var lease = new LeaseId(driver.query(Session::user), uniqueNumber(tx));
    driver.runInSession(
        session -> LeaseOperations.grant(tx.attempt(), lease, Lifetime.of(ttl).millis()));
    return lease;
  }

  /// Renews a lease, unless it has ended.
  public void renew(Transaction tx, LeaseId lease) {
    driver.<Set<LeaseId>>await(then -> LeaseOperations.renew(tx.attempt(), List.of(lease), then));
  }

  public NamedLockClaim claim(Key key, LeaseId lease, String name) {
    return new NamedLockClaim(db.withReservedKeys(), driver, key, lease, name);
  }

  /// Reads keys for update in a transaction that will be rolled back, and adds them to the turns. A
  /// failure releases all.
  public ParkedTurns lockForUpdate(OpenTransaction tx, ParkedTurns turns, List<Key> keys) {
    driver.runInSession(session -> turns.resumeIn(tx.attempt()));
    tx.getAllForUpdate(keys);
    return driver.query(session -> ParkedTurns.takeFrom(tx.attempt()));
  }

  /// Lets a transaction write the keys of the turns.
  public void admit(Transaction tx, ParkedTurns turns) {
    driver.runInSession(session -> turns.admit(tx.attempt()));
  }

  public void extend(ParkedTurns turns) {
    driver.runInSession(turns::renew);
  }

  /// Releases turns. This never fails, since it may follow a commit.
  public void release(ParkedTurns turns) {
    try {
      driver.runInSession(turns::release);
    } catch (PermanentException closed) {
      // The turns lapse by themselves.
    }
  }
}
