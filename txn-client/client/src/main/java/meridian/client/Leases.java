package meridian.client;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.txn.CausalContext;
import meridian.txn.ExpiredLeaseScanner;
import meridian.txn.LeaseOperations;
import meridian.txn.LockClaim;

/// Grants, inspects and revokes leases. See [Lease].
public final class Leases {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Database db;
  private final BlockingSession driver;
  private final CausalContext memory;

  Leases(Database db, BlockingSession driver, CausalContext memory) {
    this.db = db.at(Isolation.STRICT_SERIALIZABLE);
    this.driver = driver;
    this.memory = memory;
  }

  /// Creates a lease, which this connection renews until the lease or the connection is closed.
  ///
  /// @param ttl how long the lease outlives its last renewal: 2 seconds to 10 years
  /// @throws UnknownOutcomeException if the lease may exist; it has no keys and expires, so a retry
  ///   is safe
  public Lease grant(Duration ttl) {
    long millis = Lifetime.of(ttl).millis();
    record Grant(LeaseId id, long beganMicros) {}
    Grant grant =
        db.transaction(
            tx ->
                driver.query(
                    session -> {
                      LeaseId id = new LeaseId(session.user(), RANDOM.nextLong());
                      LeaseOperations.grant(tx.attempt(), id, millis);
                      return new Grant(id, session.keepAlives().nowMicros());
                    }));
    driver.leaseGranted();
    Lease lease = new Lease(this, driver, grant.id(), ttl);
    driver.runInSession(
        session ->
            session.keepAlives().begin(grant.id(), millis, grant.beganMicros(), lease.onLoss()));
    return lease;
  }

  /// Returns the time at which a lease expires unless it is renewed, or empty if it has ended.
  public Optional<Timestamp> deadline(LeaseId lease) {
    return db.lifetime(LeaseSpace.keepAlive(lease)).flatMap(Lifetime::deadline);
  }

  /// Ends a lease of this user, if it exists, and deletes its keys. Administrators can revoke any
  /// lease.
  public void revoke(LeaseId lease) {
    driver.runInSession(session -> session.keepAlives().end(lease));
    boolean hasKeys = true;
    while (hasKeys) {
      hasKeys =
          db.transaction(
              tx ->
                  driver.<Boolean>await(
                      then ->
                          LeaseOperations.end(
                              tx.attempt(), lease, LeaseOperations.KEYS_PER_END, then)));
    }
  }

  /// Internal: ends a lease without waiting for its keys, which may be contended or unavailable.
  /// Servers then delete them, as after an expiry.
  public void expire(LeaseId lease) {
    db.transaction(
        tx -> driver.<Boolean>await(then -> LeaseOperations.expire(tx.attempt(), lease, then)));
  }

  /// Internal: returns and clears the reason why [#reap] failed to end expired leases, if it has
  /// failed since the last call.
  public Optional<String> takeReapingFailure() {
    return driver.query(ExpiredLeaseScanner::takeFailure);
  }

  /// Internal: begins to end the expired leases whose rows lie in a range. Servers call this.
  ///
  /// @return the number of leases that it has examined
  public int reap(KeyRange keys) {
    return driver.<Integer>await(
        done -> driver.runInSession(session -> ExpiredLeaseScanner.pass(session, keys, done)));
  }

  LockAcquirer locker(Key key, Lease lease) {
    Optional<String> reserved = memory.complaintAboutWriting(key);
    if (reserved.isPresent()) {
      throw new PermanentException(reserved.get());
    }
    return new LockAcquirer(
        db,
        driver.query(session -> LockClaim.of(key, lease.id(), session.now(), RANDOM.nextLong())),
        lease);
  }
}
