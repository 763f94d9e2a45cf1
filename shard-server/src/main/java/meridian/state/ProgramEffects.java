package meridian.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Inputs;
import meridian.program.ProgramBatch;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.txn.NoEffectDetector;
import meridian.wire.BadMessage;
import meridian.wire.ProgramCodec;

/// The effects of a committed part on its shard. Those of programs depend only on the part and on
/// the logged inputs (rule Q3), so all replicas compute the same effects regardless of their stored
/// state.
///
/// @param writes the single-key writes, with computed ones replaced by their results
/// @param ends the results of the programs, in order
/// @param hasWritten for each program, whether it has written in any shard
public record ProgramEffects(List<Write> writes, List<ProgramEnd> ends, List<Boolean> hasWritten) {
  public ProgramEffects {
    writes = Write.copyOf(writes);
    ends = List.copyOf(ends);
    hasWritten = List.copyOf(hasWritten);
  }

  /// Returns whether a program counts as committed (rule Q14). One that has written always does,
  /// even if its result looks like that of a failed `Batch`, since a program can return any value.
  public boolean isCompleted(int program) {
    return hasWritten.get(program) || NoEffectDetector.reason(ends.get(program)).isEmpty();
  }

  public static ProgramEffects of(TxnPart part, Inputs inputs) {
    if (!part.hasPrograms()) {
      return new ProgramEffects(Write.ofSingleKeys(part.writes()), List.of(), List.of());
    }
    ProgramBatch batch = run(part.programs(), inputs);
    List<Write> writes = new ArrayList<>();
    for (Write write : part.writes()) {
      Optional<Value> value = batch.written().get(write.key());
      if (value != null) {
        Lifetime lifetime =
            batch.lifetimes().getOrDefault(write.key(), inputs.lifetime(write.key()));
        writes.add(
            value
                .<Write>map(v -> new Write.Put(write.key(), v, lifetime))
                .orElseGet(() -> new Write.Delete(write.key())));
      }
    }
    return new ProgramEffects(writes, batch.ends(), batch.hasWritten());
  }

  /// Runs programs on their inputs. Validation has checked before the vote that they can be
  /// decoded.
  public static ProgramBatch run(List<BatchedProgram> programs, Inputs inputs) {
    return ProgramBatch.run(calls(programs), inputs.values());
  }

  /// Returns the positions of the programs that write each key. It runs them again, so that
  /// clusters without a ledger need not track this.
  static SortedMap<Key, List<Integer>> writers(List<BatchedProgram> programs, Inputs inputs) {
    SortedMap<Key, List<Integer>> writers = new TreeMap<>();
    ProgramBatch.run(
        calls(programs),
        inputs.values(),
        (written, program) ->
            written
                .keySet()
                .forEach(key -> writers.computeIfAbsent(key, _ -> new ArrayList<>()).add(program)));
    return writers;
  }

  /// Whether the inputs have every key that the programs of a part read, in any shard.
  public static boolean canRun(TxnPart part, Inputs inputs) {
    return calls(part.programs()).stream()
        .allMatch(call -> inputs.values().keySet().containsAll(call.footprint().reads()));
  }

  private static List<ProgramCall> calls(List<BatchedProgram> programs) {
    List<ProgramCall> calls = new ArrayList<>();
    for (BatchedProgram program : programs) {
      try {
        calls.add(ProgramCodec.decode(program.code()));
      } catch (BadMessage unreadable) {
        throw new IllegalStateException(program.txn() + " cannot be read", unreadable);
      }
    }
    return calls;
  }
}
