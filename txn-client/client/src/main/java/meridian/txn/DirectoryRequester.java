package meridian.txn;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import meridian.model.AbortReason;
import meridian.model.AbortReason.Kind;
import meridian.txn.ClientMessage.OfDirectory;
import meridian.txn.ClientMessage.Refused;
import meridian.txn.ClientMessage.Reply;

/// Sends requests about the directory's data (permissions, procedures, metadata, feeds and the
/// epoch) to a coordinator.
final class DirectoryRequester {
  private final Session session;
  private final RequestRegistry requests;

  DirectoryRequester(Session session, RequestRegistry requests) {
    this.session = session;
    this.requests = requests;
  }

  /// The callbacks of one request.
  ///
  /// @param read extracts the result, if the reply has the expected type
  /// @param first called with the result before `done`
  record ReplyCallbacks<T>(
      Function<Reply, Optional<T>> read, Consumer<T> first, Consumer<CallbackResult<T>> done) {
    void answer(Reply reply) {
      Optional<T> answer = read.apply(reply);
      answer.ifPresent(first);
      done.accept(
          answer
              .<CallbackResult<T>>map(CallbackResult.Ok::new)
              .orElseGet(() -> failed(new InvalidRequest("unexpected reply: " + reply))));
    }

    void fail(RuntimeException why) {
      done.accept(failed(why));
    }

    private static <T> CallbackResult<T> failed(RuntimeException why) {
      return new CallbackResult.Failed<>(why);
    }
  }

  <T> void ask(
      LongFunction<? extends ClientMessage.Request> request,
      long timeoutMicros,
      ReplyCallbacks<T> asked) {
    long deadlineMicros = requests.timers().nowMicros() + timeoutMicros;
    session.connect(
        deadlineMicros,
        () -> requests.ask(new DirectoryCall<>(request, asked), deadlineMicros, deadlineMicros),
        () -> asked.fail(late("no coordinator could be reached in time")));
  }

  private static AttemptAbortedException late(String why) {
    return new AttemptAbortedException(AbortReason.of(Kind.DEADLINE, why));
  }

  private record DirectoryCall<T>(
      LongFunction<? extends ClientMessage.Request> request, ReplyCallbacks<T> asked)
      implements RetryingRequest.RequestCallbacks {
    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      return request.apply(number);
    }

    @Override
    public void onReply(int endpoint, Reply reply) {
      if (!isRepeatable() && asked.read().apply(reply).isEmpty()) {
        fail("unexpected reply: " + reply, true);
      } else {
        asked.answer(reply);
      }
    }

    @Override
    public void onRefused(Refused refused, boolean inDoubt) {
      if (refused.isUnconfirmed()) {
        fail(refused.message(), true);
      } else if (refused.code() == ClientMessage.Code.INVALID_ARGUMENT && !inDoubt) {
        asked.fail(new InvalidRequest(refused));
      } else if (!inDoubt) {
        asked.fail(
            new AttemptAbortedException(
                AbortReason.of(Kind.DEADLINE, refused.message()), refused.reason()));
      } else {
        fail(refused.message(), true);
      }
    }

    @Override
    public void onExpired(boolean inDoubt) {
      fail("no coordinator has answered", inDoubt);
    }

    @Override
    public boolean isRepeatable() {
      return !(request.apply(0) instanceof OfDirectory sent && sent.isChange());
    }

    private void fail(String why, boolean inDoubt) {
      asked.fail(inDoubt && !isRepeatable() ? new UnconfirmedChange(why) : late(why));
    }
  }
}
