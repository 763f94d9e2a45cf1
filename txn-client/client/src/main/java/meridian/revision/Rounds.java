package meridian.revision;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import meridian.txn.CallbackResult;

/// Runs one operation at a time for all callers that wait for it. A caller gets the result of a run
/// that began after its call, since an earlier one could miss what the caller has seen (rule K24).
final class Rounds<T> {
  private final Consumer<Consumer<CallbackResult<T>>> operation;
  private List<Consumer<CallbackResult<T>>> waiting = new ArrayList<>();
  private final List<Runnable> beforeNextRun = new ArrayList<>();
  private boolean isRunning;

  Rounds(Consumer<Consumer<CallbackResult<T>>> operation) {
    this.operation = operation;
  }

  void join(Consumer<CallbackResult<T>> done) {
    waiting.add(done);
    if (!isRunning) {
      run();
    }
  }

  /// Like [#join(Consumer)], and runs an action just before the caller's run begins.
  void join(Runnable beforeRun, Consumer<CallbackResult<T>> done) {
    beforeNextRun.add(beforeRun);
    join(done);
  }

  private void run() {
    beforeNextRun.forEach(Runnable::run);
    beforeNextRun.clear();
    List<Consumer<CallbackResult<T>>> members = waiting;
    waiting = new ArrayList<>();
    isRunning = true;
    operation.accept(
        result -> {
          members.forEach(member -> member.accept(result));
          isRunning = false;
          if (!waiting.isEmpty()) {
            run();
          }
        });
  }
}
