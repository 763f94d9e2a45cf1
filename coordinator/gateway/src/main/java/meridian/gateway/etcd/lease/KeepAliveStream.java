package meridian.gateway.etcd.lease;

import dev.meridian.etcd.LeaseKeepAliveRequest;
import dev.meridian.etcd.LeaseKeepAliveResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.Headers;
import meridian.gateway.etcd.call.Requests;
import meridian.gateway.etcd.call.Responses;
import meridian.model.Value;
import meridian.txn.ClientMessage.EtcdReply;
import meridian.txn.ClientMessage.EtcdRequest;

/// Renews the leases of one stream, and answers in the order of the requests. A client renews all
/// its leases on one stream, so the requests that arrive during a commit share the next one.
final class KeepAliveStream implements Requests<LeaseKeepAliveRequest> {
  private static final int WAITING_MAX = 100_000;
  private static final long QUEUED_BYTES_MAX = 8L * 1024 * 1024;
  private static final long BYTES_PER_REQUEST = 32;

  private final Call call;
  private final Responses<LeaseKeepAliveResponse> out;
  private final Executor threads;

  private final Deque<Long> waiting = new ArrayDeque<>();
  private boolean isRenewing;
  private boolean hasLastRequest;

  KeepAliveStream(Call call, Responses<LeaseKeepAliveResponse> out, Executor threads) {
    this.call = call;
    this.out = out;
    this.threads = threads;
  }

  @Override
  public void onRequest(LeaseKeepAliveRequest request) {
    call.charge(BYTES_PER_REQUEST);
    synchronized (this) {
      if (waiting.size() >= WAITING_MAX || out.queuedBytes() > QUEUED_BYTES_MAX) {
        throw EtcdError.TOO_MANY_REQUESTS.exception();
      }
      waiting.add(request.getID());
      if (isRenewing) {
        return;
      }
      isRenewing = true;
    }
    threads.execute(this::renewAll);
  }

  @Override
  public synchronized void onLastRequest() {
    hasLastRequest = true;
    if (!isRenewing) {
      out.complete();
    }
  }

  private void renewAll() {
    try {
      for (List<Long> ids = take(); !ids.isEmpty() && !call.hasEnded(); ids = take()) {
        renew(ids);
        call.charge(-BYTES_PER_REQUEST * ids.size());
      }
    } catch (RuntimeException failure) {
      out.fail(failure);
    }
  }

  private synchronized List<Long> take() {
    isRenewing = !waiting.isEmpty();
    if (!isRenewing && hasLastRequest) {
      out.complete();
    }
    return Stream.generate(waiting::remove)
        .limit(Math.min(waiting.size(), EtcdRequest.IDS_MAX))
        .toList();
  }

  private void renew(List<Long> ids) {
    var request = new EtcdRequest(0, EtcdRequest.Action.RENEW, ids, 0, Value.EMPTY);
    EtcdReply reply = call.renew(request);
    for (int i = 0; i < ids.size(); i++) {
      out.send(
          LeaseKeepAliveResponse.newBuilder()
              .setHeader(Headers.at(reply.revision()))
              .setID(ids.get(i))
              .setTTL(reply.seconds().get(i))
              .build());
    }
  }
}
