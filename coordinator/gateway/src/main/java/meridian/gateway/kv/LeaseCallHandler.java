package meridian.gateway.kv;

import dev.meridian.v1.GetLeaseRequest;
import dev.meridian.v1.GetLeaseResponse;
import dev.meridian.v1.GrantRequest;
import dev.meridian.v1.KeepAliveRequest;
import dev.meridian.v1.RenewalResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.txn.LeaseOperations;
import meridian.txn.LeaseRenewer;

/// Implements the calls on leases. The caller renews a lease, so it outlives any gateway.
record LeaseCallHandler(Database db) {
  private static final int RENEWALS_PER_TTL = 3;

  RenewalResponse grant(GrantRequest request) {
    Duration ttl = MessageFields.duration("ttl", request.getTtl());
    return renewal(db.transaction(tx -> db.stateless().grant(tx, ttl)), ttl.toMillis());
  }

  RenewalResponse keepAlive(KeepAliveRequest request) {
    LeaseId lease = MessageFields.lease(request);
    List<LockFence> locks = LockFence.of(request.getLocksList());
    return renewal(
        lease,
        db.transaction(
            tx -> {
              tx.getAll(
                  Stream.concat(
                          Stream.of(LeaseSpace.state(lease)), locks.stream().map(LockFence::key))
                      .toList());
              long ttlMillis = requireAlive(tx, lease);
              locks.forEach(lock -> lock.check(tx));
              db.stateless().renew(tx, lease);
              return ttlMillis;
            }));
  }

  private RenewalResponse renewal(LeaseId lease, long ttlMillis) {
    return RenewalResponse.newBuilder()
        .setLease(lease.toString())
        .setValidMillis(LeaseRenewer.trustedMicros(ttlMillis * 1_000) / 1_000)
        .setRenewAfterMillis(ttlMillis / RENEWALS_PER_TTL)
        .setSession(db.sessionToken())
        .build();
  }

  GetLeaseResponse get(GetLeaseRequest request) {
    LeaseId lease = MessageFields.lease(request);
    return db.reading(
            ReadOptions.STRICT,
            tx -> {
              tx.getAll(List.of(LeaseSpace.state(lease), LeaseSpace.keepAlive(lease)));
              long ttlMillis = requireAlive(tx, lease);
              Timestamp deadline =
                  tx.lifetime(LeaseSpace.keepAlive(lease))
                      .flatMap(Lifetime::deadline)
                      .orElse(Timestamp.ZERO);
              return GetLeaseResponse.newBuilder()
                  .setTtlMillis(ttlMillis)
                  .setRemainingMillis(
                      Math.clamp(deadline.millis() - db.now().millis(), 0, ttlMillis));
            })
        .setSession(db.sessionToken())
        .build();
  }

  /// Returns a lease's time to live in milliseconds, or fails if it has ended.
  static long requireAlive(ReadTransaction tx, LeaseId lease) {
    return LeaseOperations.ttlMillis(tx.getEntry(LeaseSpace.state(lease)))
        .orElseThrow(() -> CallFailure.leaseEnded(lease));
  }
}
