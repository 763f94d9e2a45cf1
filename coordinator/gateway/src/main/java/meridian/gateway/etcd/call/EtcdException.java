package meridian.gateway.etcd.call;

import io.vertx.grpc.common.GrpcStatus;
import java.lang.System.Logger.Level;
import meridian.client.MeridianException;
import meridian.client.RetriableException;
import meridian.client.UnknownOutcomeException;
import meridian.gateway.access.LoginFailure;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.EtcdSpace;
import meridian.revision.RevisionUnavailable;
import meridian.txn.InvalidRequest;

/// A failure as an etcd client will see it. Where etcd has an error for the case, use [EtcdError].
public final class EtcdException extends RuntimeException {
  private static final System.Logger LOG = System.getLogger("meridian.gateway");

  private final GrpcStatus status;
  private final String text;

  public EtcdException(GrpcStatus status, String text) {
    super(text, null, false, false);
    this.status = status;
    this.text = text;
  }

  /// Converts any exception. Handlers may therefore let those of the client library pass.
  public static EtcdException of(Throwable failure) {
    return switch (failure) {
      case EtcdException known -> known;
      case RevisionUnavailable missing ->
          (missing.isCompacted() ? EtcdError.COMPACTED : EtcdError.FUTURE_REVISION).exception();
      case UnknownOutcomeException _ -> EtcdError.TIMED_OUT.exception();
      // The time ran out between attempts, for example during a split. Nothing is compacted.
      case RetriableException late when late.errorReason() == ErrorReason.SNAPSHOT_TOO_OLD ->
          EtcdError.TIMED_OUT.exception();
      case MeridianException known -> of(known.errorReason(), known);
      case InvalidRequest refused -> of(refused.reason(), refused);
      case LoginFailure login -> of(login.reason(), login);
      default -> {
        LOG.log(Level.ERROR, "an etcd call failed", failure);
        yield new EtcdException(GrpcStatus.UNKNOWN, "internal error: see the gateway's log");
      }
    };
  }

  private static EtcdException of(ErrorReason reason, Exception failure) {
    String text = String.valueOf(failure.getMessage());
    if (AbortReason.reportsFullDisk(text)) {
      return EtcdError.NO_SPACE.exception();
    }
    if (text.contains(EtcdSpace.IS_CLOSED)) {
      return new EtcdException(GrpcStatus.UNAVAILABLE, EtcdSpace.IS_CLOSED);
    }
    return switch (reason) {
      case PERMISSION_DENIED -> EtcdError.PERMISSION_DENIED.exception();
      case UNAUTHENTICATED -> EtcdError.INVALID_AUTH_TOKEN.exception();
      case SNAPSHOT_TOO_OLD -> EtcdError.COMPACTED.exception();
      case RESOURCE_EXHAUSTED -> EtcdError.TOO_MANY_REQUESTS.exception();
      case LIMIT_EXCEEDED, INVALID_ARGUMENT -> new EtcdException(GrpcStatus.INVALID_ARGUMENT, text);
      default -> EtcdError.TIMED_OUT.exception();
    };
  }

  public GrpcStatus status() {
    return status;
  }

  public String text() {
    return text;
  }

  public boolean is(EtcdError error) {
    return text.equals(error.text());
  }
}
