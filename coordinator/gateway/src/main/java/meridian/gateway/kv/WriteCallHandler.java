package meridian.gateway.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.meridian.v1.AddRequest;
import dev.meridian.v1.CallRequest;
import dev.meridian.v1.CommitRequest;
import dev.meridian.v1.OutcomeRequest;
import dev.meridian.v1.OutcomeResponse;
import dev.meridian.v1.ProgramResponse;
import dev.meridian.v1.RunRequest;
import dev.meridian.v1.WriteResponse;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.LocalPrograms;
import meridian.client.PermanentException;
import meridian.client.Result;
import meridian.client.Returned;
import meridian.client.Tokens;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.model.Limits;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Procedure;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.txn.ParkedTurns;

/// Implements the write calls and the Outcome call.
///
/// @param user the user under whom each [IdempotencyReceipt] is stored; empty for an anonymous
///   caller
record WriteCallHandler(Database db, String user) {
  private static final int PROGRAM_CHARS_MAX = 4 * Limits.PROGRAM_BYTES_MAX;

  Message writeKey(Message request, Mutation.OfKey mutation) {
    return DirectWrite.suits(db, request)
        ? DirectWrite.of(db, user, request, mutation).execute()
        : write(request, mutation);
  }

  Message write(Message request, Mutation mutation) {
    return apply(request, ConditionalCommit.of(mutation), Optional.empty());
  }

  Message commit(CommitRequest request) {
    Optional<ParkedTurns> turns = HoldToken.of(request, db).map(HoldToken::turns);
    try {
      return apply(request, ConditionalCommit.of(request), turns);
    } finally {
      turns.ifPresent(db.stateless()::release);
    }
  }

  Message commit(StreamedCommit commit) {
    Optional<ParkedTurns> turns = HoldToken.of(commit.head(), db).map(HoldToken::turns);
    Message response = WriteResponse.getDefaultInstance();
    Function<Transaction, Message> work =
        tx -> {
          turns.ifPresent(own -> db.stateless().admit(tx, own));
          commit.applyTo(tx);
          return response;
        };
    try {
      return IdempotencyReceipt.of(db, user, commit.head())
          .map(receipt -> receipt.covering(commit.hash()).execute(db, response, work))
          .orElseGet(() -> transact(work))
          .complete(db);
    } finally {
      turns.ifPresent(db.stateless()::release);
    }
  }

  private Message apply(Message request, ConditionalCommit commit, Optional<ParkedTurns> turns) {
    try {
      return apply(request, commit, turns, false);
    } catch (PermanentException refused) {
      if (!commit.isRefusedAddition(refused)) {
        throw refused;
      }
      // Nothing was written. Fail in the same way as an addition that runs as a program.
      return apply(request, commit, turns, true);
    }
  }

  private Message apply(
      Message request,
      ConditionalCommit commit,
      Optional<ParkedTurns> turns,
      boolean readsCounters) {
    Message response = WriteResponse.getDefaultInstance();
    Function<Transaction, Message> work =
        tx -> {
          turns.ifPresent(own -> db.stateless().admit(tx, own));
          commit.applyTo(tx, readsCounters);
          return response;
        };
    Optional<IdempotencyReceipt> receipt = IdempotencyReceipt.of(db, user, request);
    if (receipt.isEmpty()) {
      return commit
          .unconditional()
          .map(batch -> new WriteCallResult(response, db.execute(batch)))
          .orElseGet(() -> transact(work))
          .complete(db);
    }
    return commit
        .asProgram()
        .filter(_ -> mayShareVersion(request))
        .flatMap(steps -> receipt.get().tryUpdate(db, steps, response))
        .orElseGet(() -> receipt.get().execute(db, response, work))
        .complete(db);
  }

  /// Whether a commit with an id may get an intermediate [Version]. One without `writes` gets an
  /// exact version, which a repeat of the request returns too.
  private static boolean mayShareVersion(Message request) {
    return request instanceof CommitRequest commit && commit.getWritesCount() > 0;
  }

  Message add(AddRequest request) {
    Mutation.Add add = Mutation.add(request);
    return IdempotencyReceipt.of(db, user, request)
        .map(receipt -> new IdempotentAdd(db, add, receipt).execute())
        .orElseGet(() -> execute(ProgramCall.of(add.program(), Map.of()), IdempotentAdd::response))
        .complete(db);
  }

  Message run(RunRequest request) {
    String text = request.getProgram();
    if (text.isBlank()) {
      throw CallFailure.invalid("program is missing: give its text");
    }
    if (text.length() > PROGRAM_CHARS_MAX) {
      throw new CallFailure(
          FailureReason.LIMIT_EXCEEDED,
          "the program has %d characters, the limit is %d: split it"
              .formatted(text.length(), PROGRAM_CHARS_MAX));
    }
    ProgramCall call =
        ProgramCall.of(
            CallFailure.parsing("program", () -> Program.parse(text)),
            arguments(request.getArgumentsMap(), request.getBinaryArgumentsMap()));
    return execute(request, () -> call, returned -> response(returned, request.getBinary()));
  }

  Message call(CallRequest request) {
    if (!Procedure.isName(request.getProcedure())) {
      throw CallFailure.invalid("procedure: expected a name, not '" + request.getProcedure() + "'");
    }
    return execute(
        request, () -> lookUp(request), returned -> response(returned, request.getBinary()));
  }

  private ProgramCall lookUp(CallRequest request) {
    Map<String, Value> arguments =
        arguments(request.getArgumentsMap(), request.getBinaryArgumentsMap());
    Procedure procedure =
        request.hasProcedureVersion()
            ? db.procedures().find(request.getProcedure(), request.getProcedureVersion())
            : db.procedures().find(request.getProcedure());
    return CallFailure.parsing(
        "arguments",
        () -> {
          procedure.check(arguments);
          return ProgramCall.of(procedure.program(), arguments);
        });
  }

  /// Runs a program, at most once if the request has an id.
  ///
  /// @param source supplies the program. It is not called for a repeated request, whose procedure
  ///   may have been removed
  private Message execute(
      Message request, Supplier<ProgramCall> source, Function<Returned, Message> respond) {
    return IdempotencyReceipt.of(db, user, request)
        .map(receipt -> new IdempotentProgram(db, receipt, source, respond).execute())
        .orElseGet(() -> execute(source.get(), respond))
        .complete(db);
  }

  /// Runs a program, normally on the servers. If its keys depend on the values that it reads, it
  /// runs as a transaction in the gateway instead, so that writes to reserved keys can be rejected.
  private WriteCallResult execute(ProgramCall call, Function<Returned, Message> respond) {
    if (call.mayStray()) {
      try {
        return transact(tx -> respond.apply(LocalPrograms.run(tx, call, Mutation::checkWritable)));
      } catch (PermanentException refused) {
        // In a federation, a procedure may write keys that its caller may not, but only when the
        // servers run it. So after a permission error, fall through and send it to the servers.
        if (refused.errorReason() != ErrorReason.PERMISSION_DENIED
            || !db.procedures().haveOwnRights()) {
          throw refused;
        }
      }
    }
    call.footprint().writes().forEach(Mutation::checkWritable);
    Result<Returned> result = db.execute(call.program(), call.arguments());
    return new WriteCallResult(respond.apply(result.value()), result);
  }

  private WriteCallResult transact(Function<Transaction, Message> work) {
    Result<Message> result = db.execute(work::apply);
    return new WriteCallResult(result.value(), result);
  }

  private static Map<String, Value> arguments(
      Map<String, String> texts, Map<String, ByteString> binary) {
    Map<String, Value> arguments = new TreeMap<>();
    texts.forEach((name, text) -> arguments.put(name, Value.utf8(text)));
    binary.forEach(
        (name, bytes) -> {
          if (arguments.put(name, Value.wrap(bytes.toByteArray())) != null) {
            throw CallFailure.invalid(
                "the argument '" + name + "' is given in two forms: give only one");
          }
        });
    return arguments;
  }

  private static ProgramResponse response(Returned returned, boolean isBinary) {
    var response = ProgramResponse.newBuilder();
    returned
        .values()
        .forEach(
            (name, value) -> {
              ByteString bytes = ByteString.copyFrom(value.unsafeBytes());
              if (isBinary || !bytes.isValidUtf8()) {
                response.putBinaryValues(name, bytes);
              } else {
                response.putValues(name, bytes.toStringUtf8());
              }
            });
    return response.build();
  }

  OutcomeResponse outcome(OutcomeRequest request) {
    var response =
        switch (db.outcome(request.getOutcomeToken())) {
          case Outcome.Committed(Timestamp at) -> {
            boolean isIntermediate = db.version(Tokens.parse(request.getOutcomeToken())).isEmpty();
            yield OutcomeResponse.newBuilder()
                .setCommitted(true)
                .setVersion(new Version(at, isIntermediate).number());
          }
          case Outcome.Aborted _ -> OutcomeResponse.newBuilder();
          case Outcome.Unknown(Outcome.Token token) ->
              throw CallFailure.unknownOutcome(Tokens.format(token)).resendable();
        };
    return response.setSession(db.sessionToken()).build();
  }
}
