package meridian.gateway.kv;

import com.google.protobuf.Message;
import dev.meridian.v1.CommitRequest;
import io.vertx.core.http.HttpServerRequest;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.http.CallMemoryBudget;
import meridian.sql.engine.session.StatementMemory;

/// Receives a [StreamedCommit] as lines of JSON, and executes it. Execution blocks.
record StreamedCommitCall(RequestLines lines, MessageBudget budget, CutOffGuard cutOff) {
  /// Leaves room for a large transaction's buffer, its cached reads and its window of blocks.
  private static final long HEAP_BYTES_EACH = 256 << 20;

  /// All ports of a process share its heap.
  private static final Semaphore RUNNING =
      new Semaphore(Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_BYTES_EACH, 1, 16), true);

  static boolean isRequested(Rpc rpc, HttpServerRequest request) {
    return rpc == Rpc.COMMIT
        && Objects.requireNonNullElse(request.getHeader("content-type"), "")
            .startsWith(JsonEncoding.STREAM);
  }

  Message execute(KeyValueService service) {
    CommitRequest head =
        next(service.allowance())
            .orElseThrow(
                () -> CallFailure.invalid("the body is empty: send one JSON object per line"));
    cutOff.check(head);
    try (var commit = new StreamedCommit(head, StatementMemory.files())) {
      boolean hasMore = true;
      while (hasMore) {
        try (var allowance = new CallMemoryBudget(budget)) {
          Optional<CommitRequest> part = next(allowance);
          part.ifPresent(commit::add);
          hasMore = part.isPresent();
        }
      }
      RUNNING.acquireUninterruptibly();
      try {
        return service.commit(commit);
      } finally {
        RUNNING.release();
      }
    }
  }

  private Optional<CommitRequest> next(CallMemoryBudget allowance) {
    return lines
        .next(allowance)
        .map(
            line -> (CommitRequest) new JsonEncoding().decode(line, Rpc.COMMIT.request, allowance));
  }
}
