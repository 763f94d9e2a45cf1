package meridian.gateway.etcd.lock;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.LockRequest;
import dev.meridian.etcd.LockResponse;
import dev.meridian.etcd.UnlockRequest;
import dev.meridian.etcd.UnlockResponse;
import io.vertx.grpc.common.GrpcStatus;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.kv.KeyValueService;
import meridian.gateway.etcd.lease.LeaseService;

/// Answers the calls of the Lock service.
public final class LockService {
  private final KeyValueService kv;
  private final LeaseService leases;

  public LockService(KeyValueService kv, LeaseService leases) {
    this.kv = kv;
    this.leases = leases;
  }

  public void register(Methods methods) {
    methods.waiting("Lock/Lock", LockRequest.getDefaultInstance(), this::lock);
    methods.unary("Lock/Unlock", UnlockRequest.getDefaultInstance(), this::unlock);
  }

  private LockResponse lock(LockRequest request, Call call) {
    KeyQueue.Owner owner =
        new KeyQueue(kv, LongCall.of(call), request.getName())
            .acquire(leases.givenOrNew(request.getLease(), call), ByteString.EMPTY)
            .orElseThrow(() -> new EtcdException(GrpcStatus.UNKNOWN, "mutex: session is expired"));
    return LockResponse.newBuilder().setHeader(owner.header()).setKey(owner.key()).build();
  }

  private UnlockResponse unlock(UnlockRequest request, Call call) {
    var delete = DeleteRangeRequest.newBuilder().setKey(request.getKey()).build();
    return UnlockResponse.newBuilder().setHeader(kv.deleteRange(delete, call).getHeader()).build();
  }
}
