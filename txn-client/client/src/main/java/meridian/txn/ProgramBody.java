package meridian.txn;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Value;
import meridian.program.ProgramBatch;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;

/// Runs a program as a client-side transaction: reads the keys that it needs until it finishes, and
/// then applies its writes. This also discovers the program's footprint.
final class ProgramBody implements TxnBody {
  private final boolean writes;
  private final BiConsumer<ProgramCall, ProgramEnd> whenRun;
  private ProgramCall call;

  /// @param writes whether to apply the program's writes; false for a dry run
  /// @param whenRun called after each run with the call, including its discovered footprint, and
  ///   the result
  ProgramBody(ProgramCall call, boolean writes, BiConsumer<ProgramCall, ProgramEnd> whenRun) {
    this.call = call;
    this.writes = writes;
    this.whenRun = whenRun;
  }

  @Override
  public void run(Attempt attempt) {
    read(attempt, new TreeMap<>());
  }

  private void read(Attempt attempt, Map<Key, Optional<Value>> known) {
    var missing = new TreeSet<>(call.footprint().reads());
    missing.removeAll(known.keySet());
    List<Key> keys = List.copyOf(missing);
    attempt.getAll(
        keys,
        answer -> {
          switch (answer) {
            case CallbackResult.Ok<List<Optional<Entry>>>(List<Optional<Entry>> found) -> {
              for (int i = 0; i < keys.size(); i++) {
                known.put(keys.get(i), found.get(i).map(Entry::value));
              }
              runOn(attempt, known);
            }
            case CallbackResult.Failed<List<Optional<Entry>>>(RuntimeException why) ->
                attempt.fail(why);
          }
        });
  }

  private void runOn(Attempt attempt, Map<Key, Optional<Value>> known) {
    ProgramBatch batch = ProgramBatch.run(List.of(call), known);
    ProgramEnd end = batch.ends().getFirst();
    if (end instanceof ProgramEnd.Strayed strayed) {
      call = call.touching(call.footprint().with(strayed));
      read(attempt, known);
      return;
    }
    if (writes) {
      try {
        batch.written().keySet().forEach(attempt::requireWritable);
      } catch (InvalidRequest reserved) {
        attempt.fail(reserved);
        return;
      }
      batch
          .written()
          .forEach(
              (key, value) ->
                  value.ifPresentOrElse(
                      v -> attempt.put(key, v, lifetime(key, batch, attempt)),
                      () -> attempt.delete(key)));
    }
    whenRun.accept(call, end);
    attempt.commit();
  }

  private static Lifetime lifetime(Key key, ProgramBatch batch, Attempt attempt) {
    return Optional.ofNullable(batch.lifetimes().get(key))
        .orElseGet(() -> attempt.buffer().lifetime(key));
  }

  @Override
  public void ended(Attempt attempt, TxnEnd end) {}
}
