package meridian.program;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Value;

/// Internal: the result of running programs in order, each seeing the writes of earlier ones. It
/// depends only on the programs and their inputs.
///
/// @param ends the result of each program, in order
/// @param written the final values of the keys that were set or deleted
/// @param lifetimes the new lifetimes of those keys, omitting keys that keep their lifetime
/// @param hasWritten for each program, whether it has set or deleted a key
public record ProgramBatch(
    List<ProgramEnd> ends,
    SortedMap<Key, Optional<Value>> written,
    SortedMap<Key, Lifetime> lifetimes,
    List<Boolean> hasWritten) {
  public ProgramBatch {
    ends = List.copyOf(ends);
    hasWritten = List.copyOf(hasWritten);
    written = Collections.unmodifiableSortedMap(new TreeMap<>(written));
    lifetimes = Collections.unmodifiableSortedMap(new TreeMap<>(lifetimes));
  }

  public ProgramBatch(List<ProgramEnd> ends, SortedMap<Key, Optional<Value>> written) {
    this(ends, written, new TreeMap<>(), Collections.nCopies(ends.size(), !written.isEmpty()));
  }

  /// Runs programs in order.
  ///
  /// @param held the initial value of every key that they read; empty for an absent key
  public static ProgramBatch run(List<ProgramCall> calls, Map<Key, Optional<Value>> held) {
    return run(calls, held, (values, program) -> {});
  }

  /// Runs programs in order, and passes the writes and the position of each to `observer`.
  public static ProgramBatch run(
      List<ProgramCall> calls,
      Map<Key, Optional<Value>> held,
      ObjIntConsumer<Map<Key, Optional<Value>>> observer) {
    Map<Key, Optional<Value>> now = new TreeMap<>(held);
    SortedMap<Key, Optional<Value>> written = new TreeMap<>();
    SortedMap<Key, Lifetime> lifetimes = new TreeMap<>();
    List<ProgramEnd> ends = new ArrayList<>();
    List<Boolean> hasWritten = new ArrayList<>();
    long bytes = 0;
    for (ProgramCall call : calls) {
      ProgramInterpreter run = new ProgramInterpreter(call, now);
      ProgramEnd end = run.end();
      long more = sizeBytes(run.written(), run.written()) - sizeBytes(written, run.written());
      if (isBounded(call) && more > 0 && bytes + more > Limits.BATCH_BYTES_MAX) {
        // The program's writes exceed the batch's size limit. Report this as an access to an
        // undeclared key, which makes the sender retry the program.
        ends.add(new ProgramEnd.Strayed(run.written().firstKey(), true));
        hasWritten.add(false);
        continue;
      }
      bytes += more;
      observer.accept(run.written(), ends.size());
      ends.add(end);
      hasWritten.add(!run.written().isEmpty());
      now.putAll(run.written());
      written.putAll(run.written());
      lifetimes.putAll(run.lifetimes());
    }
    return new ProgramBatch(ends, written, lifetimes, hasWritten);
  }

  private static boolean isBounded(ProgramCall call) {
    return call.program().version() == Program.VERSION_IN_BATCHES;
  }

  /// Returns the total size of the entries of `values` whose keys are in `some`, counting only
  /// value bytes.
  private static long sizeBytes(
      Map<Key, Optional<Value>> values, SortedMap<Key, Optional<Value>> some) {
    long bytes = 0;
    for (Key key : some.keySet()) {
      bytes += values.getOrDefault(key, Optional.empty()).map(Value::size).orElse(0);
    }
    return bytes;
  }
}
