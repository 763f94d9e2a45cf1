package meridian.gateway.kv;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import dev.meridian.v1.AddRequest;
import dev.meridian.v1.CallRequest;
import dev.meridian.v1.CampaignRequest;
import dev.meridian.v1.CommitRequest;
import dev.meridian.v1.ConfirmFeedRequest;
import dev.meridian.v1.CountRequest;
import dev.meridian.v1.CreateFeedRequest;
import dev.meridian.v1.DeleteRangeRequest;
import dev.meridian.v1.DeleteRequest;
import dev.meridian.v1.DropFeedRequest;
import dev.meridian.v1.EstimateRequest;
import dev.meridian.v1.GetFeedRequest;
import dev.meridian.v1.GetLeaseRequest;
import dev.meridian.v1.GetRequest;
import dev.meridian.v1.GrantRequest;
import dev.meridian.v1.KeepAliveRequest;
import dev.meridian.v1.KeyValueProto;
import dev.meridian.v1.LeaderRequest;
import dev.meridian.v1.LockRequest;
import dev.meridian.v1.ObserveRequest;
import dev.meridian.v1.OutcomeRequest;
import dev.meridian.v1.PipelineRequest;
import dev.meridian.v1.PutRequest;
import dev.meridian.v1.ReleaseRequest;
import dev.meridian.v1.ResignRequest;
import dev.meridian.v1.RevokeRequest;
import dev.meridian.v1.RunRequest;
import dev.meridian.v1.ScanRequest;
import dev.meridian.v1.StatusRequest;
import dev.meridian.v1.UnlockRequest;
import dev.meridian.v1.WatchRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.wire.ClientFrame;

/// The methods of the service.
@SuppressWarnings("ImmutableEnumChecker") // messages and descriptors are immutable
enum Rpc {
  GET(GetRequest.getDefaultInstance(), "Reads keys."),
  SCAN(ScanRequest.getDefaultInstance(), "Reads one page of a prefix or range."),
  PUT(PutRequest.getDefaultInstance(), "Sets the value of a key."),
  DELETE(DeleteRequest.getDefaultInstance(), "Deletes a key."),
  ADD(AddRequest.getDefaultInstance(), "Adds to a counter and returns the sum."),
  COMMIT(CommitRequest.getDefaultInstance(), "Applies writes atomically if all conditions hold."),
  RUN(RunRequest.getDefaultInstance(), "Runs the text of a program."),
  CALL(CallRequest.getDefaultInstance(), "Runs a stored procedure."),
  OUTCOME(OutcomeRequest.getDefaultInstance(), "Resolves an unknown outcome."),
  WATCH(WatchRequest.getDefaultInstance(), "Streams changes, one JSON object per line."),
  STATUS(StatusRequest.getDefaultInstance(), "Returns the cluster's epoch."),
  COUNT(CountRequest.getDefaultInstance(), "Counts the keys of a prefix or range."),
  ESTIMATE(EstimateRequest.getDefaultInstance(), "Estimates the size of a prefix or range."),
  DELETE_RANGE(DeleteRangeRequest.getDefaultInstance(), "Deletes the keys of a prefix or range."),
  RELEASE(ReleaseRequest.getDefaultInstance(), "Releases keys that were read for update."),
  GRANT(GrantRequest.getDefaultInstance(), "Creates a lease."),
  KEEP_ALIVE(KeepAliveRequest.getDefaultInstance(), "Renews a lease."),
  GET_LEASE(GetLeaseRequest.getDefaultInstance(), "Returns the remaining time of a lease."),
  REVOKE(RevokeRequest.getDefaultInstance(), "Ends a lease, and deletes its keys."),
  LOCK(LockRequest.getDefaultInstance(), "Acquires a lock, or waits for it."),
  UNLOCK(UnlockRequest.getDefaultInstance(), "Releases a lock, or leaves its queue."),
  CAMPAIGN(
      CampaignRequest.getDefaultInstance(),
      "Becomes the leader of an election, or waits for that."),
  RESIGN(ResignRequest.getDefaultInstance(), "Gives up a leadership or a campaign."),
  LEADER(LeaderRequest.getDefaultInstance(), "Returns the leader of an election."),
  OBSERVE(ObserveRequest.getDefaultInstance(), "Streams the leaders of an election."),
  CREATE_FEED(CreateFeedRequest.getDefaultInstance(), "Creates a change feed."),
  GET_FEED(GetFeedRequest.getDefaultInstance(), "Returns the position of a change feed."),
  CONFIRM_FEED(ConfirmFeedRequest.getDefaultInstance(), "Advances a change feed."),
  DROP_FEED(DropFeedRequest.getDefaultInstance(), "Drops a change feed."),
  PIPELINE(PipelineRequest.getDefaultInstance(), "Runs many calls on one gRPC stream.");

  private static final Map<String, Rpc> BY_PATH = new HashMap<>();
  private static final Map<Descriptor, Rpc> BY_REQUEST = new HashMap<>();

  static {
    for (Rpc rpc : values()) {
      BY_PATH.put(rpc.jsonPath, rpc);
      BY_PATH.put(rpc.grpcPath, rpc);
      BY_REQUEST.put(rpc.method.getInputType(), rpc);
    }
  }

  final Message request;
  final String summary;
  final MethodDescriptor method;
  final String jsonPath;
  final String grpcPath;

  Rpc(Message request, String summary) {
    this.request = request;
    this.summary = summary;
    this.method =
        service().getMethods().stream()
            .filter(each -> each.getInputType().equals(request.getDescriptorForType()))
            .findFirst()
            .orElseThrow();
    this.jsonPath = "/v1/" + method.getName().toLowerCase(Locale.ROOT);
    this.grpcPath = "/" + service().getFullName() + "/" + method.getName();
  }

  static ServiceDescriptor service() {
    return KeyValueProto.getDescriptor().getServices().getFirst();
  }

  /// The methods that are also available as JSON.
  static List<Rpc> withJson() {
    return Stream.of(values()).filter(rpc -> !rpc.method.isClientStreaming()).toList();
  }

  static Rpc of(Message request) {
    return Objects.requireNonNull(BY_REQUEST.get(request.getDescriptorForType()));
  }

  static Rpc at(String path) {
    if (path.startsWith("/" + ClientFrame.SERVICE + "/")) {
      throw new CallFailure(
          FailureReason.UNIMPLEMENTED,
          "this is a gateway's HTTP port: connect the shell or Java client to a server's own port");
    }
    return Optional.ofNullable(BY_PATH.get(path))
        .orElseThrow(
            () ->
                new CallFailure(
                    FailureReason.UNIMPLEMENTED,
                    "there is no call %s: POST to one of %s, or GET %s"
                        .formatted(
                            path,
                            withJson().stream()
                                .map(rpc -> rpc.jsonPath)
                                .collect(Collectors.joining(", ")),
                            OpenApi.PATH)));
  }

  /// Whether the call waits for other callers, and ends early if its own has gone.
  boolean waits() {
    return this == WATCH || this == OBSERVE || this == LOCK || this == CAMPAIGN;
  }

  /// Whether a repeat without a request id could take effect twice.
  boolean isWrite() {
    return method.getInputType().findFieldByName("request_id") != null;
  }
}
