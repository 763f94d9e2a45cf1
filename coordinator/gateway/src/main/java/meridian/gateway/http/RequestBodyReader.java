package meridian.gateway.http;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import meridian.gateway.access.MessageBudget;
import meridian.model.ErrorReason;
import meridian.txn.InvalidRequest;

/// Collects request bodies within limits on size, number and time. Confined to one event loop.
public final class RequestBodyReader {
  private final PortLoop loop;
  private final PortLimits limits;

  /// The uploads in progress, oldest first.
  private final SequencedSet<Upload> unfinished = new LinkedHashSet<>();

  public RequestBodyReader(PortLoop loop, PortLimits limits) {
    this.loop = loop;
    this.limits = limits;
  }

  /// Reads a request's body. If the result fails with a [InvalidRequest], the rest of the body is
  /// discarded.
  public Future<byte[]> read(HttpServerRequest request, CallMemoryBudget allowance) {
    if (unfinished.size() >= limits.calls()) {
      // Evict the oldest upload. Refusing the newest would let stalled callers lock all others out.
      unfinished
          .getFirst()
          .fail(
              new InvalidRequest(
                  ErrorReason.UNAVAILABLE,
                  "more than " + limits.calls() + " requests are incomplete: try again"));
    }
    var upload = new Upload(allowance);
    unfinished.add(upload);
    var deadline =
        loop.afterTransferTimeout(() -> upload.fail(Refusals.requestTooSlow(limits.transfer())));
    request
        .handler(
            chunk -> {
              deadline.noteProgress(chunk.length());
              upload.append(chunk);
            })
        .endHandler(_ -> upload.end())
        .exceptionHandler(_ -> upload.fail(new InvalidRequest("the request is incomplete")));
    return upload.result.future().andThen(_ -> deadline.cancel());
  }

  private final class Upload {
    private final Promise<byte[]> result = Promise.promise();
    private final CallMemoryBudget allowance;
    private Buffer body = Buffer.buffer();

    Upload(CallMemoryBudget allowance) {
      this.allowance = allowance;
    }

    void append(Buffer chunk) {
      if (!unfinished.contains(this)) {
        return;
      }
      if (body.length() + chunk.length() > MessageBudget.MESSAGE_BYTES_MAX) {
        fail(Refusals.requestTooLarge());
        return;
      }
      try {
        allowance.charge(chunk.length());
        body.appendBuffer(chunk);
      } catch (InvalidRequest exhausted) {
        fail(exhausted);
      }
    }

    void end() {
      result.tryComplete(release().getBytes());
    }

    void fail(InvalidRequest failure) {
      release();
      result.tryFail(failure);
    }

    private Buffer release() {
      unfinished.remove(this);
      Buffer collected = body;
      body = Buffer.buffer(0);
      return collected;
    }
  }
}
