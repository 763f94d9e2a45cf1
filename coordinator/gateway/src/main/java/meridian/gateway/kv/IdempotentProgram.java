package meridian.gateway.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.meridian.v1.ProgramResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.LocalPrograms;
import meridian.client.PermanentException;
import meridian.client.Result;
import meridian.client.Returned;
import meridian.client.Transaction;
import meridian.client.UnknownOutcomeException;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.Value;
import meridian.program.ProgramCall;
import meridian.program.RecordedCalls;
import meridian.txn.Entry;

/// The calls Run and Call with a request id. They normally run as a transaction in the gateway. A
/// federation's procedure has its own rights only if the servers run it, so there the program
/// itself writes the [IdempotencyReceipt] (rule U8).
record IdempotentProgram(
    Database db,
    IdempotencyReceipt receipt,
    Supplier<ProgramCall> source,
    Function<Returned, Message> respond) {
  private static final Message TYPE = ProgramResponse.getDefaultInstance();

  WriteCallResult execute() {
    if (!receipt.isFederated()) {
      return receipt.execute(db, TYPE, tx -> runIn(tx, source.get()));
    }
    return receipt.replayOrRun(db, this::responseOf, this::runFederated);
  }

  private WriteCallResult runFederated() {
    ProgramCall call;
    try {
      call = source.get();
      call.footprint().writes().forEach(Mutation::checkWritable);
    } catch (CallFailure | PermanentException refused) {
      return replayOrFail(refused);
    }
    if (call.mayStray()) {
      // Only a transaction can refuse reserved keys that are computed from stored values.
      try {
        return transact(tx -> runIn(tx, call));
      } catch (PermanentException refused) {
        if (refused.errorReason() != ErrorReason.PERMISSION_DENIED) {
          throw refused;
        }
      }
    }
    Optional<WriteCallResult> stored =
        IdempotencyReceipt.sendsMessage(call)
            ? receipt.lookUp(db, this::responseOf)
            : Optional.empty();
    return stored.orElseGet(
        () -> runOnServers(RecordedCalls.of(call, receipt.key(), receipt.ofProgram(TYPE))));
  }

  private Message runIn(Transaction tx, ProgramCall call) {
    return respond.apply(LocalPrograms.run(tx, call, Mutation::checkWritable));
  }

  private WriteCallResult runOnServers(ProgramCall recorded) {
    try {
      Result<Returned> result = db.execute(recorded.program(), recorded.arguments());
      return new WriteCallResult(respond.apply(result.value()), result);
    } catch (UnknownOutcomeException unknown) {
      throw IdempotencyReceipt.unknownOutcome();
    } catch (PermanentException noEffect) {
      return replayOrFail(noEffect);
    }
  }

  /// Returns the result of another copy of the request, if there is one. Otherwise the failure
  /// becomes the result, so that a delayed copy cannot succeed after the program has given up.
  private WriteCallResult replayOrFail(RuntimeException failure) {
    return transact(
        _ -> {
          throw failure;
        });
  }

  private WriteCallResult transact(Function<Transaction, Message> work) {
    return receipt.execute(db, TYPE, work, tx -> responseOf(tx.scan(receipt.valueRange()).list()));
  }

  private Message responseOf(List<Entry> storedValues) {
    Key prefix = receipt.valueRange().start();
    SequencedMap<String, Value> values = new LinkedHashMap<>();
    for (Entry row : storedValues) {
      values.put(
          ByteString.copyFrom(row.key().unsafeBytes()).substring(prefix.size()).toStringUtf8(),
          row.value());
    }
    return respond.apply(new Returned(values, 0));
  }
}
