package meridian.gateway.etcd.lease;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.LeaseGrantRequest;
import dev.meridian.etcd.LeaseGrantResponse;
import dev.meridian.etcd.LeaseKeepAliveRequest;
import dev.meridian.etcd.LeaseKeepAliveResponse;
import dev.meridian.etcd.LeaseLeasesRequest;
import dev.meridian.etcd.LeaseLeasesResponse;
import dev.meridian.etcd.LeaseRevokeRequest;
import dev.meridian.etcd.LeaseRevokeResponse;
import dev.meridian.etcd.LeaseStatus;
import dev.meridian.etcd.LeaseTimeToLiveRequest;
import dev.meridian.etcd.LeaseTimeToLiveResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import meridian.client.Database;
import meridian.client.ReadTransaction;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.Headers;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.call.Responses;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.revision.AtRevision;
import meridian.server.etcd.LeaseStore;
import meridian.server.etcd.LeaseStore.Lease;
import meridian.txn.Entry;

/// Answers the calls of the Lease service, with the caller's rights.
public final class LeaseService {
  /// The limits of an etcd with default settings. A shorter time is raised, and a longer refused.
  private static final long TTL_SECONDS_MIN = 2;

  private static final long TTL_SECONDS_MAX = 9_000_000_000L;

  private static final long SESSION_SECONDS = 60;

  private final Executor threads;
  private final LongSupplier random;

  /// @param threads runs the renewals of streams
  /// @param random supplies the ids of leases; it must be thread-safe
  public LeaseService(Executor threads, LongSupplier random) {
    this.threads = threads;
    this.random = random;
  }

  public void register(Methods methods) {
    methods.unary("Lease/LeaseGrant", LeaseGrantRequest.getDefaultInstance(), this::grant);
    methods.unary(
        "Lease/LeaseRevoke", LeaseRevokeRequest.getDefaultInstance(), LeaseService::revoke);
    methods.unary(
        "Lease/LeaseTimeToLive",
        LeaseTimeToLiveRequest.getDefaultInstance(),
        LeaseService::timeToLive);
    methods.unary("Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance(), LeaseService::list);
    methods.stream(
        "Lease/LeaseKeepAlive",
        LeaseKeepAliveRequest.getDefaultInstance(),
        (Call call, Responses<LeaseKeepAliveResponse> out) ->
            new KeepAliveStream(call, out, threads));
  }

  /// Returns the lease for a lock or campaign. Like etcd, it grants one if the caller names none.
  public long givenOrNew(long id, Call call) {
    return id != 0
        ? id
        : grant(LeaseGrantRequest.newBuilder().setTTL(SESSION_SECONDS).build(), call).getID();
  }

  private LeaseGrantResponse grant(LeaseGrantRequest request, Call call) {
    if (request.getTTL() > TTL_SECONDS_MAX) {
      throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
    }
    long ttl = Math.max(request.getTTL(), TTL_SECONDS_MIN);
    long id = request.getID() != 0 ? request.getID() : Math.max(1, random.getAsLong() >>> 1);
    OptionalLong clock = LeaseStore.clock(call.database());
    AtRevision<Long> granted =
        call.database()
            .revisions()
            .write(
                tx -> {
                  if (tx.get(EtcdLeaseRows.state(id)).isPresent()) {
                    throw EtcdError.LEASE_EXISTS.exception();
                  }
                  LeaseStore.grant(tx, id, ttl, clock);
                  return id;
                });
    return LeaseGrantResponse.newBuilder()
        .setHeader(Headers.at(granted.revision()))
        .setID(id)
        .setTTL(ttl)
        .build();
  }

  private static LeaseRevokeResponse revoke(LeaseRevokeRequest request, Call call) {
    AtRevision<Lease> revoked =
        call.database()
            .revisions()
            .write(
                tx -> {
                  Lease lease =
                      LeaseStore.find(tx, request.getID())
                          .orElseThrow(EtcdError.LEASE_NOT_FOUND::exception);
                  LeaseStore.end(tx, lease);
                  return lease;
                });
    return LeaseRevokeResponse.newBuilder().setHeader(Headers.at(revoked.revision())).build();
  }

  private static LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request, Call call) {
    Database db = call.database();
    long id = request.getID();
    AtRevision<LeaseTimeToLiveResponse.Builder> found =
        db.revisions()
            .read(
                true,
                tx -> {
                  var response = LeaseTimeToLiveResponse.newBuilder().setID(id).setTTL(-1);
                  LeaseStore.find(tx, id)
                      .ifPresent(lease -> response.setTTL(0).setGrantedTTL(lease.ttlSeconds()));
                  return request.getKeys() ? response.addAllKeys(keys(tx, id, call)) : response;
                });
    var response = found.value().setHeader(Headers.at(found.revision()));
    if (response.getTTL() == 0) {
      // Renewals have no revision, so the snapshot may lack the latest.
      Optional<Lease> latest = db.transaction(tx -> LeaseStore.find(tx, id));
      latest.ifPresent(lease -> response.setTTL(lease.secondsLeft(LeaseStore.clock(db).orElse(0))));
    }
    return response.build();
  }

  private static List<ByteString> keys(ReadTransaction tx, long id, Call call) {
    List<ByteString> names = new ArrayList<>();
    for (List<Entry> page : tx.scan(EtcdLeaseRows.attachedTo(id)).pages()) {
      List<Key> keys = page.stream().map(row -> EtcdLeaseRows.attachedKey(row.key())).toList();
      if (call.user().isPresent()) {
        call.database().requireAccess(keys.stream().map(KeyRange::point).toList(), false);
      }
      call.charge(keys.stream().mapToLong(Key::size).sum());
      keys.forEach(key -> names.add(ByteString.copyFrom(EtcdSpace.visible(key))));
    }
    return names;
  }

  private static LeaseLeasesResponse list(LeaseLeasesRequest request, Call call) {
    AtRevision<List<LeaseStatus>> leases =
        call.database()
            .revisions()
            .read(
                true,
                tx ->
                    tx.scan(EtcdLeaseRows.STATES).stream()
                        .map(row -> LeaseStatus.newBuilder().setID(EtcdLeaseRows.id(row.key())))
                        .map(LeaseStatus.Builder::build)
                        .toList());
    return LeaseLeasesResponse.newBuilder()
        .setHeader(Headers.at(leases.revision()))
        .addAllLeases(leases.value())
        .build();
  }
}
