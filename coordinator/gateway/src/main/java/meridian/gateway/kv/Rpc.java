package meridian.gateway.kv;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import dev.meridian.v1.AddRequest;
import dev.meridian.v1.CallRequest;
import dev.meridian.v1.CommitRequest;
import dev.meridian.v1.DeleteRequest;
import dev.meridian.v1.GetRequest;
import dev.meridian.v1.KeyValueProto;
import dev.meridian.v1.OutcomeRequest;
import dev.meridian.v1.PipelineRequest;
import dev.meridian.v1.PutRequest;
import dev.meridian.v1.RunRequest;
import dev.meridian.v1.ScanRequest;
import dev.meridian.v1.WatchRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  boolean isWrite() {
    return method.getInputType().findFieldByName("request_id") != null;
  }
}
