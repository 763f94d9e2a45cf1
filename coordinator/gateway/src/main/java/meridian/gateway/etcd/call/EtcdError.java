package meridian.gateway.etcd.call;

import io.vertx.grpc.common.GrpcStatus;

/// etcd's errors. Clients recognize them by their exact texts.
public enum EtcdError {
  EMPTY_KEY(GrpcStatus.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  KEY_NOT_FOUND(GrpcStatus.INVALID_ARGUMENT, "etcdserver: key not found"),
  VALUE_PROVIDED(GrpcStatus.INVALID_ARGUMENT, "etcdserver: value is provided"),
  LEASE_PROVIDED(GrpcStatus.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  TOO_MANY_OPS(GrpcStatus.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  DUPLICATE_KEY(GrpcStatus.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  INVALID_SORT_OPTION(GrpcStatus.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
  REQUEST_TOO_LARGE(GrpcStatus.INVALID_ARGUMENT, "etcdserver: request is too large"),
  COMPACTED(GrpcStatus.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  FUTURE_REVISION(
      GrpcStatus.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  NO_SPACE(GrpcStatus.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
  TOO_MANY_REQUESTS(GrpcStatus.RESOURCE_EXHAUSTED, "etcdserver: too many requests"),

  LEASE_NOT_FOUND(GrpcStatus.NOT_FOUND, "etcdserver: requested lease not found"),
  LEASE_EXISTS(GrpcStatus.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  LEASE_TTL_TOO_LARGE(GrpcStatus.OUT_OF_RANGE, "etcdserver: too large lease TTL"),

  USER_EMPTY(GrpcStatus.INVALID_ARGUMENT, "etcdserver: user name is empty"),
  AUTH_FAILED(
      GrpcStatus.INVALID_ARGUMENT,
      "etcdserver: authentication failed, invalid user ID or password"),
  AUTH_NOT_ENABLED(GrpcStatus.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
  INVALID_AUTH_TOKEN(GrpcStatus.UNAUTHENTICATED, "etcdserver: invalid auth token"),
  PERMISSION_DENIED(GrpcStatus.PERMISSION_DENIED, "etcdserver: permission denied"),

  /// The request has had no effect.
  NO_LEADER(GrpcStatus.UNAVAILABLE, "etcdserver: no leader"),
  STOPPED(GrpcStatus.UNAVAILABLE, "etcdserver: server stopped"),

  /// A write may or may not have taken effect.
  TIMED_OUT(GrpcStatus.UNAVAILABLE, "etcdserver: request timed out");

  private final GrpcStatus status;
  private final String text;

  EtcdError(GrpcStatus status, String text) {
    this.status = status;
    this.text = text;
  }

  public String text() {
    return text;
  }

  public EtcdException exception() {
    return new EtcdException(status, text);
  }
}
