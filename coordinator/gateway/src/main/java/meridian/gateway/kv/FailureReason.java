package meridian.gateway.kv;

import io.vertx.grpc.common.GrpcStatus;
import meridian.model.ErrorReason;

/// Why a call failed. The names are part of the API.
enum FailureReason {
  INVALID_ARGUMENT(400, GrpcStatus.INVALID_ARGUMENT),
  UNAUTHENTICATED(401, GrpcStatus.UNAUTHENTICATED),
  PERMISSION_DENIED(403, GrpcStatus.PERMISSION_DENIED),
  NOT_FOUND(404, GrpcStatus.NOT_FOUND),
  UNIMPLEMENTED(404, GrpcStatus.UNIMPLEMENTED),
  METHOD_NOT_ALLOWED(405, GrpcStatus.UNIMPLEMENTED),
  CONDITION_FAILED(409, GrpcStatus.ABORTED),
  SNAPSHOT_TOO_OLD(410, GrpcStatus.OUT_OF_RANGE),
  PROGRAM_ABORTED(412, GrpcStatus.FAILED_PRECONDITION),
  LEASE_ENDED(412, GrpcStatus.FAILED_PRECONDITION),
  LOCK_LOST(412, GrpcStatus.FAILED_PRECONDITION),
  LIMIT_EXCEEDED(413, GrpcStatus.RESOURCE_EXHAUSTED),
  INTERNAL(500, GrpcStatus.INTERNAL),
  UNAVAILABLE(503, GrpcStatus.UNAVAILABLE),
  OUTCOME_UNKNOWN(504, GrpcStatus.UNKNOWN);

  final int httpStatus;
  final GrpcStatus grpcStatus;

  FailureReason(int httpStatus, GrpcStatus grpcStatus) {
    this.httpStatus = httpStatus;
    this.grpcStatus = grpcStatus;
  }

  static FailureReason of(ErrorReason reason) {
    return switch (reason) {
      case INVALID_ARGUMENT -> INVALID_ARGUMENT;
      case UNAUTHENTICATED -> UNAUTHENTICATED;
      case PERMISSION_DENIED -> PERMISSION_DENIED;
      case NOT_FOUND -> NOT_FOUND;
      case LIMIT_EXCEEDED -> LIMIT_EXCEEDED;
      case SNAPSHOT_TOO_OLD -> SNAPSHOT_TOO_OLD;
      case CONFLICT, RESOURCE_EXHAUSTED, UNAVAILABLE -> UNAVAILABLE;
      case OUTCOME_UNKNOWN -> OUTCOME_UNKNOWN;
    };
  }
}
