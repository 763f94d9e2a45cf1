package meridian.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Value;
import meridian.program.ProgramBatch;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.program.ProgramEnd.Returning;

/// Internal: runs a program in the client, as part of a transaction.
public final class LocalPrograms {
  private LocalPrograms() {}

  /// Returns the lifetime for a written key. An addition keeps the existing one, so that it does
  /// not make an expiring key permanent (rule X5).
  private static Lifetime lifetime(Key key, ProgramBatch batch, Transaction tx) {
    return Optional.ofNullable(batch.lifetimes().get(key))
        .or(() -> tx.getEntry(key).map(_ -> tx.lifetimeOfRead(key)))
        .orElse(Lifetime.none());
  }

  /// Runs the program, and adds its writes to the transaction.
  ///
  /// @param check called with each key before anything is written; it may throw to reject the key
  public static Returned run(Transaction tx, ProgramCall call, Consumer<Key> check) {
    ProgramCall known = call;
    Map<Key, Optional<Value>> held = new HashMap<>();
    while (true) {
      var missing = new TreeSet<>(known.footprint().reads());
      missing.removeAll(held.keySet());
      Map<Key, Value> found = tx.getAll(List.copyOf(missing));
      missing.forEach(key -> held.put(key, Optional.ofNullable(found.get(key))));
      ProgramBatch batch = ProgramBatch.run(List.of(known), held);
      switch (batch.ends().getFirst()) {
        case ProgramEnd.Strayed strayed -> known = known.touching(known.footprint().with(strayed));
        case ProgramEnd.GaveUp(String reason) -> throw new GaveUpException(reason);
        case ProgramEnd.Returned(List<Returning> values) -> {
          batch.written().keySet().forEach(check);
          batch
              .written()
              .forEach(
                  (key, value) ->
                      value.ifPresentOrElse(
                          v -> tx.write(key, v, lifetime(key, batch, tx)), () -> tx.delete(key)));
          return Returned.of(call.program(), values, 0, Optional.empty());
        }
      }
    }
  }
}
