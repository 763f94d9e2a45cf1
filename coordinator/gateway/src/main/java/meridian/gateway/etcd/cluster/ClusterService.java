package meridian.gateway.etcd.cluster;

import dev.meridian.etcd.AlarmMember;
import dev.meridian.etcd.AlarmRequest;
import dev.meridian.etcd.AlarmResponse;
import dev.meridian.etcd.AlarmType;
import dev.meridian.etcd.DefragmentRequest;
import dev.meridian.etcd.DefragmentResponse;
import dev.meridian.etcd.Member;
import dev.meridian.etcd.MemberListRequest;
import dev.meridian.etcd.MemberListResponse;
import dev.meridian.etcd.ResponseHeader;
import dev.meridian.etcd.StatusRequest;
import dev.meridian.etcd.StatusResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Duration;
import meridian.client.Database;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Headers;
import meridian.gateway.etcd.call.Methods;
import meridian.model.EtcdSpace;
import meridian.model.KeyRange;

/// etcd's `Cluster` and `Maintenance` services. Their members are the gateways.
public final class ClusterService {
  /// The release whose behaviour the gateway has. Kubernetes decides by it which calls to make.
  public static final String VERSION = "3.5.16";

  public static final String CLUSTER_VERSION = "3.5.0";

  private static final Duration OPTIONAL_READ_TIMEOUT = Duration.ofSeconds(1);

  private final Members members;

  public ClusterService(Members members) {
    this.members = members;
  }

  public void register(Methods methods) {
    methods.unary(
        "Cluster/MemberList", MemberListRequest.getDefaultInstance(), (_, call) -> list(call));
    methods.unary(
        "Maintenance/Status", StatusRequest.getDefaultInstance(), (_, call) -> status(call));
    methods.unary("Maintenance/Alarm", AlarmRequest.getDefaultInstance(), this::alarm);
    // The servers reclaim space by themselves.
    methods.unary(
        "Maintenance/Defragment",
        DefragmentRequest.getDefaultInstance(),
        (_, call) -> DefragmentResponse.newBuilder().setHeader(header(call)).build());
  }

  private MemberListResponse list(Call call) {
    try {
      members.refresh(call.database().withTimeout(OPTIONAL_READ_TIMEOUT));
    } catch (RuntimeException unreadable) {
      // Clients ask before they log in, and to find another gateway during an outage.
    }
    return MemberListResponse.newBuilder().addAllMembers(members.list()).build();
  }

  /// Each gateway calls itself the leader, since it takes writes without forwarding them.
  private StatusResponse status(Call call) {
    var status =
        StatusResponse.newBuilder()
            .setVersion(VERSION)
            .setLeader(members.ownId())
            .setRaftTerm(Headers.RAFT_TERM);
    try {
      Database database = call.database();
      long revision = database.revisions().current();
      status.setHeader(Headers.at(revision)).setRaftIndex(revision).setRaftAppliedIndex(revision);
      long bytes = database.estimateSize(KeyRange.prefix(EtcdSpace.KEYS));
      status.setDbSize(bytes).setDbSizeInUse(bytes);
      for (Member member : members.alarmed()) {
        status.addErrors("memberID:%d alarm:NOSPACE ".formatted(member.getID()));
      }
    } catch (RuntimeException failure) {
      // Any client may ask for the version, and learns only as much more as it may read.
      EtcdException why = EtcdException.of(failure);
      if (why.status() == GrpcStatus.UNAVAILABLE) {
        status.addErrors(why.text());
      }
    }
    return status.build();
  }

  private AlarmResponse alarm(AlarmRequest request, Call call) {
    if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
      throw new EtcdException(
          GrpcStatus.UNIMPLEMENTED,
          "only a full disk raises an alarm: see `meridian admin status`");
    }
    var response = AlarmResponse.newBuilder().setHeader(header(call));
    if (request.getAction() == AlarmRequest.AlarmAction.GET) {
      members.alarmed().forEach(member -> response.addAlarms(noSpace(member.getID())));
    } else if (members.disarm(request.getMemberID())) {
      response.addAlarms(noSpace(request.getMemberID()));
    }
    return response.build();
  }

  private static AlarmMember noSpace(long id) {
    return AlarmMember.newBuilder().setMemberID(id).setAlarm(AlarmType.NOSPACE).build();
  }

  private static ResponseHeader header(Call call) {
    return Headers.at(call.database().revisions().recent());
  }
}
