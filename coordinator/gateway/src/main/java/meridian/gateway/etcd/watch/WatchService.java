package meridian.gateway.etcd.watch;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchRequest;
import dev.meridian.etcd.WatchResponse;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.Revisions;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.call.Requests;
import meridian.gateway.etcd.call.Responses;
import meridian.gateway.etcd.kv.KeyRanges;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;

/// Answers the requests of the Watch service. It does what may block, and leaves the rest to the
/// [WatchHub].
public final class WatchService implements AutoCloseable {
  /// Clients compare the reason of a cancellation with this text.
  static final String DENIED =
      "rpc error: code = PermissionDenied desc = " + EtcdError.PERMISSION_DENIED.text();

  static final String OUT_OF_MEMORY = "the gateway's memory for watches is exhausted";

  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

  private final Executor threads;
  private final LongSupplier monotonicMicros;
  private final MessageBudget memory = MessageBudget.ofHeap();
  private final WatchHub hub;
  private long tickedMicros;

  /// @param threads starts a thread for each task
  public WatchService(Executor threads, LongSupplier monotonicMicros) {
    this.threads = threads;
    this.monotonicMicros = monotonicMicros;
    this.hub = new WatchHub(this::reader, threads, memory.limitBytes() / 4);
    this.tickedMicros = monotonicMicros.getAsLong();
  }

  public void register(Methods methods) {
    methods.stream("Watch/Watch", WatchRequest.getDefaultInstance(), this::open);
  }

  /// Call this about once a second, from one thread.
  public void tick() {
    long nowMicros = monotonicMicros.getAsLong();
    hub.tick(nowMicros - tickedMicros);
    tickedMicros = nowMicros;
  }

  @Override
  public void close() {
    hub.close(EtcdError.STOPPED.exception());
  }

  private Feed.Source reader(Feed feed, Call call, boolean isResumed) {
    return new FeedReader(hub, feed, call.database(), isResumed, memory, threads);
  }

  private Requests<WatchRequest> open(Call call, Responses<WatchResponse> out) {
    WatchStream stream = hub.open(call, out);
    return request -> {
      switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> create(stream, request.getCreateRequest());
        case CANCEL_REQUEST -> hub.cancel(stream, request.getCancelRequest().getWatchId());
        case PROGRESS_REQUEST -> hub.requestProgress(stream, call.database().revisions().current());
        case REQUESTUNION_NOT_SET -> {}
      }
    };
  }

  private void create(WatchStream stream, WatchCreateRequest request) {
    Database database = stream.call.database();
    Revisions revisions = database.revisions();
    long current = revisions.current();
    KeyRange range =
        KeyRanges.of(
            request.getKey().isEmpty() ? FIRST_KEY : request.getKey(), request.getRangeEnd());
    long start = request.getStartRevision();
    if (range.isEmpty()) {
      hub.refuse(stream, "mvcc: watcher range is empty", current);
    } else if (start < 0) {
      hub.refuse(stream, EtcdError.COMPACTED.text(), current);
    } else if (request.getWatchId() == WatchStream.NO_ID) {
      hub.refuse(stream, "the watch ID -1 is reserved for progress: choose another", current);
    } else if (!mayRead(stream.call, range)) {
      hub.refuse(stream, DENIED, current);
    } else {
      var scope = new Feed.Scope(database.connection(), range, request.getPrevKv());
      long after = start == 0 ? current : start - 1;
      hub.create(stream, request, scope, current, after, start == 0 ? 0 : revisions.compaction());
    }
  }

  /// A shared feed may have read its commits before the right was revoked (rule W36).
  private static boolean mayRead(Call call, KeyRange range) {
    try {
      if (call.user().isPresent()) {
        call.database().requireAccess(List.of(range), false);
      }
      return true;
    } catch (MeridianException failure) {
      if (failure.errorReason() != ErrorReason.PERMISSION_DENIED) {
        throw failure;
      }
      return false;
    }
  }
}
