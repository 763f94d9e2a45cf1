package meridian.dev;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import meridian.wire.proto.ControlProto;
import meridian.wire.proto.PingRequest;
import meridian.wire.proto.PingResponse;
import meridian.wire.proto.RunRequest;
import meridian.wire.proto.RunResponse;

/// The methods of the service in `control.proto`, in the form that Vert.x serves and calls.
public final class ControlMethods {
  static final ServiceDescriptor DESCRIPTOR =
      ControlProto.getDescriptor().findServiceByName("Control");
  static final ServiceName SERVICE = ServiceName.create(DESCRIPTOR.getFullName());

  static final ServiceMethod<PingRequest, PingResponse> SERVE_PING =
      served("Ping", PingRequest.getDefaultInstance());
  static final ServiceMethod<RunRequest, RunResponse> SERVE_RUN =
      served("Run", RunRequest.getDefaultInstance());
  public static final ServiceMethod<RunResponse, RunRequest> CALL_RUN =
      ServiceMethod.client(
          SERVICE,
          "Run",
          GrpcMessageEncoder.encoder(),
          GrpcMessageDecoder.decoder(RunResponse.getDefaultInstance()));

  private ControlMethods() {}

  private static <Q extends Message, R extends Message> ServiceMethod<Q, R> served(
      String name, Q request) {
    return ServiceMethod.server(
        SERVICE, name, GrpcMessageEncoder.encoder(), GrpcMessageDecoder.decoder(request));
  }
}
