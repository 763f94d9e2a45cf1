package meridian.gateway.etcd.lock;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.CampaignRequest;
import dev.meridian.etcd.CampaignResponse;
import dev.meridian.etcd.LeaderKey;
import dev.meridian.etcd.LeaderRequest;
import dev.meridian.etcd.LeaderResponse;
import dev.meridian.etcd.ProclaimRequest;
import dev.meridian.etcd.ProclaimResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.RangeResponse;
import dev.meridian.etcd.ResignRequest;
import dev.meridian.etcd.ResignResponse;
import dev.meridian.etcd.TxnResponse;
import io.vertx.grpc.common.GrpcStatus;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.call.Responses;
import meridian.gateway.etcd.kv.KeyValueService;
import meridian.gateway.etcd.lease.LeaseService;

/// Answers the calls of the Election service. Its errors have etcd's texts.
public final class ElectionService {
  private static final String NOT_LEADER = "election: not leader";

  private final KeyValueService kv;
  private final LeaseService leases;

  public ElectionService(KeyValueService kv, LeaseService leases) {
    this.kv = kv;
    this.leases = leases;
  }

  public void register(Methods methods) {
    methods.waiting("Election/Campaign", CampaignRequest.getDefaultInstance(), this::campaign);
    methods.unary("Election/Proclaim", ProclaimRequest.getDefaultInstance(), this::proclaim);
    methods.unary("Election/Leader", LeaderRequest.getDefaultInstance(), this::leader);
    methods.unary("Election/Resign", ResignRequest.getDefaultInstance(), this::resign);
    methods.stream(
        "Election/Observe",
        LeaderRequest.getDefaultInstance(),
        (Call call, Responses<LeaderResponse> out) ->
            request -> new LeaderObserver(queue(request.getName(), call), out).run());
  }

  private CampaignResponse campaign(CampaignRequest request, Call call) {
    long lease = leases.givenOrNew(request.getLease(), call);
    KeyQueue.Owner owner =
        queue(request.getName(), call)
            .acquire(lease, request.getValue())
            .orElseThrow(() -> failure(NOT_LEADER));
    return CampaignResponse.newBuilder()
        .setHeader(owner.header())
        .setLeader(
            LeaderKey.newBuilder()
                .setName(request.getName())
                .setKey(owner.key())
                .setRev(owner.createRevision())
                .setLease(lease))
        .build();
  }

  private ProclaimResponse proclaim(ProclaimRequest request, Call call) {
    requireLeaderKey(request.hasLeader());
    LeaderKey leader = request.getLeader();
    // A revision of 0 would match an absent key, and so create a contender.
    if (leader.getRev() == 0) {
      throw failure(NOT_LEADER);
    }
    PutRequest.Builder put =
        PutRequest.newBuilder()
            .setKey(leader.getKey())
            .setValue(request.getValue())
            .setLease(leader.getLease())
            .setIgnoreLease(leader.getLease() == 0);
    TxnResponse result = queue(leader.getName(), call).putIfCreatedAt(put, leader.getRev());
    if (!result.getSucceeded()) {
      throw failure(NOT_LEADER);
    }
    return ProclaimResponse.newBuilder().setHeader(result.getHeader()).build();
  }

  private LeaderResponse leader(LeaderRequest request, Call call) {
    RangeResponse owner = queue(request.getName(), call).owner(0);
    if (owner.getKvsCount() == 0) {
      throw failure("election: no leader");
    }
    return LeaderResponse.newBuilder().setHeader(owner.getHeader()).setKv(owner.getKvs(0)).build();
  }

  private ResignResponse resign(ResignRequest request, Call call) {
    requireLeaderKey(request.hasLeader());
    LeaderKey leader = request.getLeader();
    TxnResponse result =
        queue(leader.getName(), call).deleteIfCreatedAt(leader.getKey(), leader.getRev());
    return ResignResponse.newBuilder().setHeader(result.getHeader()).build();
  }

  private KeyQueue queue(ByteString name, Call call) {
    return new KeyQueue(kv, LongCall.of(call), name);
  }

  private static void requireLeaderKey(boolean isPresent) {
    if (!isPresent) {
      throw failure("\"leader\" field must be provided");
    }
  }

  private static EtcdException failure(String text) {
    return new EtcdException(GrpcStatus.UNKNOWN, text);
  }
}
