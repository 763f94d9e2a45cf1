package meridian.simulate.federation;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.RequestResults;
import meridian.model.Value;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.program.RecordedCalls;
import meridian.simulate.federation.byzantine.SharedKeys;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.ClientHistory;
import meridian.simulate.workload.RecordingTransaction;
import meridian.simulate.workload.Workload;

/// A workload that makes payments with the procedure [SharedKeys#PAY], and audits the account
/// balances. Byzantine members use the same accounts.
///
/// @param organization present if some payments have request ids
record PaymentWorkload(String caller, OptionalInt organization) implements Workload {
  @Override
  public String name() {
    return "payments";
  }

  @Override
  public Script next(SeededRandom chance) {
    if (chance.percent(30)) {
      return new Audit();
    }
    ProgramCall call =
        SharedKeys.payment(
            caller,
            chance.pick(SharedKeys.ACCOUNTS),
            chance.pick(SharedKeys.ACCOUNTS),
            chance.between(1, 99));
    if (organization.isPresent() && chance.flip()) {
      Key result =
          RequestResults.key(organization.getAsInt(), "", Long.toString(chance.nextLong()));
      call = RecordedCalls.of(call, result, Value.EMPTY);
    }
    return new Payment(call.program(), call.arguments());
  }

  @Override
  public List<Script> finish() {
    return List.of(new Audit());
  }

  private record Payment(Program program, Map<String, Value> arguments) implements ProgramScript {
    @Override
    public List<ClientHistory.Op> ops(List<ProgramEnd.Returning> returned) {
      return List.of();
    }
  }

  private static final class Audit implements Script {
    private long sum;

    @Override
    public void run(RecordingTransaction tx) {
      tx.readAllUnrecorded(
          SharedKeys.ACCOUNTS,
          accounts -> {
            sum =
                accounts.stream()
                    .flatMap(Optional::stream)
                    .mapToLong(account -> account.value().asNumber().orElseThrow())
                    .sum();
            tx.commit();
          });
    }

    @Override
    public boolean isSingleRead() {
      return true;
    }

    @Override
    public void committed() {
      Invariant.check(sum == 0, "atomicity: the accounts add up to %s", sum);
    }
  }
}
