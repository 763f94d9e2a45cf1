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
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import meridian.client.Database;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.Headers;
import meridian.gateway.etcd.call.LeaseRequests;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.call.Responses;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.Value;
import meridian.revision.AtRevision;
import meridian.server.etcd.EtcdRequestHandler;
import meridian.server.etcd.LeaseStore;
import meridian.server.etcd.LeaseStore.Lease;
import meridian.txn.ClientMessage.EtcdRequest;

/// Answers the calls of the Lease service, with the caller's rights.
public final class LeaseService {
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
    if (request.getTTL() > EtcdRequestHandler.TTL_SECONDS_MAX) {
      throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
    }
    long ttl = Math.max(request.getTTL(), EtcdRequestHandler.TTL_SECONDS_MIN);
    long id = request.getID() != 0 ? request.getID() : Math.max(1, random.getAsLong() >>> 1);
    var grant = new EtcdRequest(0, EtcdRequest.Action.GRANT, List.of(id), ttl, Value.EMPTY);
    long revision = LeaseRequests.run(call, grant).revision();
    if (revision == 0) {
      throw EtcdError.LEASE_EXISTS.exception();
    }
    return LeaseGrantResponse.newBuilder()
        .setHeader(Headers.at(revision))
        .setID(id)
        .setTTL(ttl)
        .build();
  }

  private static LeaseRevokeResponse revoke(LeaseRevokeRequest request, Call call) {
    var revoke = EtcdRequest.of(EtcdRequest.Action.REVOKE, request.getID());
    long revision = LeaseRequests.run(call, revoke).revision();
    if (revision == 0) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    return LeaseRevokeResponse.newBuilder().setHeader(Headers.at(revision)).build();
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
                  return response;
                });
    var response = found.value().setHeader(Headers.at(found.revision()));
    if (response.getTTL() == 0) {
      if (request.getKeys()) {
        response.addAllKeys(keys(id, call));
      }
      // Renewals have no revision, so the snapshot may lack the latest.
      Optional<Lease> latest = db.transaction(tx -> LeaseStore.find(tx, id));
      latest.ifPresent(lease -> response.setTTL(lease.secondsLeft(LeaseStore.clock(db).orElse(0))));
    }
    return response.build();
  }

  private static List<ByteString> keys(long id, Call call) {
    List<ByteString> names = new ArrayList<>();
    var request = EtcdRequest.of(EtcdRequest.Action.LIST_KEYS, id);
    List<Key> keys = LeaseRequests.run(call, request).keys();
    while (!keys.isEmpty()) {
      call.charge(keys.stream().mapToLong(Key::size).sum());
      keys.forEach(key -> names.add(ByteString.copyFrom(EtcdSpace.visible(key))));
      keys =
          LeaseRequests.run(call, request.withData(EtcdSpace.visible(keys.getLast().next())))
              .keys();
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
