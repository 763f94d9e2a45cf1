package meridian.client;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.program.ProgramEnd;

/// Programs whose outcome the application did not learn, and which its history still lacks. Only
/// the cluster knows what they wrote. Without that, a checker would blame whoever read it.
final class UnknownPrograms {
  /// An answer that is awaited, and the recording of it.
  private record Open(
      CompletableFuture<Optional<ProgramEnd>> answer, CompletableFuture<Void> recorded) {}

  private final Set<Open> open = ConcurrentHashMap.newKeySet();

  /// Has a program recorded once the cluster answers.
  ///
  /// @param answer empty if the program has not run, or nobody can tell
  void add(CompletableFuture<Optional<ProgramEnd>> answer, Consumer<Optional<ProgramEnd>> record) {
    Open program = new Open(answer, answer.thenAccept(record));
    open.add(program);
    // A failure to record stays here, for `finish` to throw.
    var unused = program.recorded.thenRun(() -> open.remove(program));
  }

  /// Waits for the answers, and records without one where it does not come in time.
  void finish(Duration patience) {
    for (Open program : open) {
      var unused =
          program.answer.completeOnTimeout(
              Optional.empty(), patience.toMillis(), TimeUnit.MILLISECONDS);
    }
    open.forEach(program -> program.recorded.join());
  }
}
