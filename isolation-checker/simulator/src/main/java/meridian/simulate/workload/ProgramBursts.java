package meridian.simulate.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.VersionOracle;
import meridian.txn.ProgramResult;
import meridian.txn.Session;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;

/// Sends several programs on the same keys at once, so that they share a batch and its commit
/// timestamp. If a program's result offers that timestamp as a version, the key's value at that
/// version must be the one that this program wrote. Otherwise a write conditional on the version
/// could overwrite later programs of the batch unnoticed (rule Q17).
final class ProgramBursts {
  private static final String KEY = "b/batched";
  private static final ProgramCall CALL =
      ProgramCall.of(
          Program.parse(
              "add \"%1$s\" 1; add \"z/batched\" 1; return sum = get \"%1$s\"".formatted(KEY)),
          Map.of());
  private static final int BURST = 3;

  private record Returned(Timestamp version, Optional<Value> sum) {}

  private final List<Returned> results = new ArrayList<>();

  ClientTask task(Session session, SeededRandom chance) {
    return new ClientTask() {
      private int pending;
      private long nextMicros;

      @Override
      public void step(boolean isWorking, long nowMicros) {
        if (isWorking && pending == 0 && nowMicros >= nextMicros) {
          nextMicros = nowMicros + chance.between(0, 4_000_000);
          pending = BURST;
          for (int i = 0; i < BURST; i++) {
            session.execute(
                TxnOptions.within(4_000_000),
                CALL,
                result -> {
                  pending--;
                  note(result);
                });
          }
        }
      }

      @Override
      public boolean isIdle() {
        return pending == 0;
      }
    };
  }

  private void note(ProgramResult result) {
    if (result.transaction().end() instanceof TxnEnd.Committed committed
        && !result.isIntermediate()
        && result.end().orElseThrow() instanceof ProgramEnd.Returned(var values)) {
      results.add(new Returned(committed.ts().orElseThrow(), values.getFirst().value()));
    }
  }

  Optional<String> violation(VersionOracle versions) {
    return results.stream()
        .filter(
            one ->
                !versions
                    .asOf(Key.utf8(KEY), one.version())
                    .map(row -> row.value())
                    .equals(one.sum()))
        .findFirst()
        .map(one -> "the state at a program's version lacks its write: " + one);
  }
}
