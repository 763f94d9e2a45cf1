package meridian.gateway.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.meridian.v1.Failure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.GaveUpException;
import meridian.client.Growth;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.Result;
import meridian.client.Returned;
import meridian.client.Transaction;
import meridian.client.UnknownOutcomeException;
import meridian.model.ClusterEpoch;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LostReceipts;
import meridian.model.PeerKeys;
import meridian.model.RefusalDetail;
import meridian.model.RequestResults;
import meridian.model.Timestamp;
import meridian.model.UserSpace;
import meridian.model.Value;
import meridian.program.Datum;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.RecordedCalls;
import meridian.program.Step;
import meridian.program.Syntax;
import meridian.txn.Entry;

/// Makes a request idempotent by storing its result in the transaction that executes it.
///
/// A failed condition is stored too. Otherwise a repeat could report a failure, and the delayed
/// original could then succeed.
///
/// The stored value is the request's hash, a tag, and the response or failure as a protobuf
/// message.
///
/// @param firstEpoch present if an earlier copy of the request may have committed
/// @param isFederated whether the cluster is a federation, whose servers delete old receipts
///   because keys cannot expire (rule U9)
record IdempotencyReceipt(
    Key key, ByteString requestHash, Optional<ClusterEpoch> firstEpoch, boolean isFederated) {
  /// The version in a stored response whose program may have shared its commit with later ones
  /// (rule Q17).
  private static final long SHARED_COMMIT = -1;

  private static final Duration LIFETIME = Duration.ofMillis(RequestResults.LIFETIME_MILLIS);
  private static final ByteString SUCCEEDED = ByteString.copyFromUtf8("s");
  private static final ByteString FAILED = ByteString.copyFromUtf8("f");

  /// Fields that the request's hash omits, because a retry may change them.
  private static final List<String> INCIDENTAL = List.of("session", "timeout", "first_epoch");

  /// The stored result of a request.
  ///
  /// @param earlier the receipt's version, if an earlier execution wrote it
  private record Stored(ByteString result, Optional<Timestamp> earlier) {}

  /// The receipt of a request that has an id.
  static Optional<IdempotencyReceipt> of(Database db, String user, Message request) {
    Optional<ClusterEpoch> firstEpoch =
        MessageFields.text(request, "first_epoch").map(EpochToken::parse);
    Optional<String> requestId = MessageFields.text(request, "request_id");
    if (firstEpoch.isPresent() && requestId.isEmpty()) {
      throw CallFailure.invalid(
          "firstEpoch needs a requestId: without one, a write is not safe to repeat");
    }
    if (requestId.isEmpty()) {
      return Optional.empty();
    }
    String id = MessageFields.id("requestId", requestId.get());
    int organization = db.stateless().organization();
    boolean isFederated = organization != 0;
    Key key =
        isFederated ? RequestResults.key(organization, user, id) : UserSpace.RECEIPTS.key(user, id);
    return Optional.of(new IdempotencyReceipt(key, hash(request), firstEpoch, isFederated));
  }

  /// Returns the receipt of a request that has further parts with this hash.
  IdempotencyReceipt covering(ByteString parts) {
    ByteString whole = new SequenceHasher().add(requestHash.concat(parts).toByteArray()).finish();
    return new IdempotencyReceipt(key, whole, firstEpoch, isFederated);
  }

  private static ByteString hash(Message request) {
    Message.Builder builder = request.toBuilder();
    INCIDENTAL.forEach(name -> builder.clearField(MessageFields.field(builder, name)));
    Message essential = builder.build();
    byte[] bytes = new byte[essential.getSerializedSize()];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    out.useDeterministicSerialization(); // sorts map entries, for a stable hash
    try {
      essential.writeTo(out);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return new SequenceHasher()
        .add(request.getDescriptorForType().getName().getBytes(StandardCharsets.UTF_8))
        .add(bytes)
        .finish();
  }

  /// Runs `work`, unless the request has been executed before.
  ///
  /// @param type the default instance of the response
  WriteCallResult execute(Database db, Message type, Function<Transaction, Message> work) {
    return replayOrRun(db, _ -> type, () -> execute(db, type, work, _ -> type));
  }

  /// @param rest reads the fields of an earlier response that are stored outside its receipt
  WriteCallResult execute(
      Database db,
      Message type,
      Function<Transaction, Message> work,
      Function<Transaction, Message> rest) {
    try {
      return transact(db, type, work, rest, false);
    } catch (PermanentException refused) {
      if (refused.detail() != RefusalDetail.Plain.LOST_RECEIPTS) {
        throw refused;
      }
      if (firstEpoch.isEmpty()) {
        throw new CallFailure(FailureReason.OUTCOME_UNKNOWN, LostReceipts.MESSAGE).resendable();
      }
      return transact(db, type, work, rest, true);
    }
  }

  /// @param provesEpoch whether to show the coordinator that the epoch was checked (rule N35)
  private WriteCallResult transact(
      Database db,
      Message type,
      Function<Transaction, Message> work,
      Function<Transaction, Message> rest,
      boolean provesEpoch) {
    Result<Stored> result;
    try {
      result =
          db.execute(
              tx -> {
                Optional<Entry> receipt = tx.getEntry(key);
                firstEpoch.ifPresent(first -> requireEpoch(db, first));
                return receipt
                    .map(found -> read(found, rest.apply(tx)))
                    .orElseGet(() -> write(tx, work, provesEpoch));
              });
    } catch (UnknownOutcomeException unknown) {
      throw unknownOutcome();
    }
    return resultOf(result.value(), type, result::commitTimestamp);
  }

  /// Returns a federation's stored result if the request is in doubt or refused, and runs it
  /// otherwise.
  ///
  /// @param rest turns the rows of [#valueRange] into the fields that are not in the receipt
  WriteCallResult replayOrRun(
      Database db, Function<List<Entry>, Message> rest, Supplier<WriteCallResult> run) {
    if (isFederated && firstEpoch.isPresent()) {
      return lookUp(db, rest).orElseGet(run);
    }
    try {
      return run.get();
    } catch (MeridianException refused) {
      if (!mayRefuseRepeat(refused)) {
        throw refused;
      }
      return lookUp(db, rest).orElseThrow(() -> refused);
    }
  }

  /// A federation can refuse a repeat before it sees the receipt: for lack of quota, or because the
  /// message of the first copy is still pending.
  private boolean mayRefuseRepeat(MeridianException refused) {
    return isFederated
        && (refused.errorReason() == ErrorReason.RESOURCE_EXHAUSTED
            || refused.errorReason() == ErrorReason.CONFLICT);
  }

  /// Whether a repeat of a program would conflict with its own pending message until its timeout.
  static boolean sendsMessage(ProgramCall call) {
    return call.footprint().writes().stream()
        .anyMatch(written -> PeerKeys.outgoingName(written).isPresent());
  }

  /// Returns the stored result, and checks the epoch. A single strict read needs no commit, and so
  /// works when the member has no quota left.
  Optional<WriteCallResult> lookUp(Database db, Function<List<Entry>, Message> rest) {
    List<Entry> rows = db.scan(new KeyRange(key, valueRange().end())).list();
    firstEpoch.ifPresent(first -> requireEpoch(db, first));
    if (rows.isEmpty() || !rows.getFirst().key().equals(key)) {
      return Optional.empty();
    }
    Message values = rest.apply(rows.subList(1, rows.size()));
    return Optional.of(resultOf(read(rows.getFirst(), values), values, Optional::empty));
  }

  /// The keys of the values that a federation's program has returned.
  KeyRange valueRange() {
    return KeyRange.prefix(RecordedCalls.valuePrefix(key));
  }

  private WriteCallResult resultOf(
      Stored stored, Message type, Supplier<Optional<Timestamp>> committed) {
    Message response = response(stored.result, type);
    boolean isShared =
        response.getField(MessageFields.field(response, "version")).equals(SHARED_COMMIT);
    return new WriteCallResult(
        response,
        stored.earlier.or(committed).map(at -> new Version(at, isShared)),
        stored.earlier.isPresent());
  }

  /// Refuses a repeat if a recovery may have separated the receipt from its writes (rule N32). This
  /// must follow the read of the receipt: a later rebuild then invalidates that read (rule N14).
  static void requireEpoch(Database db, ClusterEpoch first) {
    ClusterEpoch current = db.epoch();
    if (current.mayHaveLostCommitsOf(first)) {
      throw CallFailure.epochEnded(EpochToken.format(current));
    }
  }

  /// Like [#tryProgram], for steps that return nothing.
  Optional<WriteCallResult> tryUpdate(Database db, List<Step> work, Message type) {

    return tryProgram(db, work, Syntax.value(Value.wrap(ofSharedCommit(type).toByteArray())))
        .map(result -> new WriteCallResult(type, result));
  }

  /// Returns the receipt of a successful program, without the values that it returns.
  Value ofProgram(Message type) {
    return Value.wrap(requestHash.concat(SUCCEEDED).concat(ofSharedCommit(type)).toByteArray());
  }

  private static ByteString ofSharedCommit(Message type) {
    return type.toBuilder()
        .setField(MessageFields.field(type, "version"), SHARED_COMMIT)
        .build()
        .toByteString();
  }

  /// Runs `work` as a program on the servers and stores its response, unless the request has been
  /// executed before.
  ///
  /// @param response computes the encoded response after the steps
  /// @return empty if nothing was written, in which case the caller must fall back to [#execute]
  Optional<Result<Returned>> tryProgram(Database db, List<Step> work, Datum response) {
    if (firstEpoch.isPresent()) {
      return Optional.empty(); // a program cannot check the epoch
    }
    var steps = new ArrayList<Step>();
    steps.add(Syntax.require(Syntax.get(key).is(Syntax.nothing()), "a repeat"));
    steps.addAll(work);
    steps.add(
        Syntax.put(
            key,
            Syntax.value(Value.wrap(requestHash.concat(SUCCEEDED).toByteArray())).join(response)));
    if (!isFederated) {
      steps.add(Syntax.expire(key, LIFETIME));
    }
    var program = new Program(Program.VERSION, steps);
    if (isFederated && sendsMessage(ProgramCall.of(program, Map.of()))) {
      return Optional.empty();
    }
    try {
      return Optional.of(db.execute(program, Map.of()));
    } catch (UnknownOutcomeException unknown) {
      throw unknownOutcome();
    } catch (PermanentException noEffect) {
      return Optional.empty();
    } catch (MeridianException refused) {
      if (!mayRefuseRepeat(refused)) {
        throw refused;
      }
      return Optional.empty();
    }
  }

  /// Returns the failure for an unknown outcome. It omits the outcome token, with which a caller
  /// could ask whether the transaction committed. The answer would mislead: if a precondition
  /// fails, the transaction still commits, in order to store that failure in the receipt.
  static CallFailure unknownOutcome() {
    return new CallFailure(
            FailureReason.OUTCOME_UNKNOWN,
            "the request may or may not have taken effect: send it again with the same requestId, and with firstEpoch set to the epoch of a response from before the first attempt")
        .resendable();
  }

  private Stored read(Entry receipt, Message rest) {
    ByteString value = ByteString.copyFrom(receipt.value().unsafeBytes());
    if (!value.startsWith(requestHash)) {
      throw CallFailure.invalid(
          "this requestId was used for a different request within the last hour: use a new one");
    }
    // Concatenation merges protobuf messages.
    return new Stored(
        value.substring(SequenceHasher.BYTES).concat(rest.toByteString()), receipt.version());
  }

  private Stored write(Transaction tx, Function<Transaction, Message> work, boolean provesEpoch) {
    Transaction.Mark start = tx.mark();
    ByteString result;
    try {
      result = SUCCEEDED.concat(work.apply(tx).toByteString());
    } catch (CallFailure | GaveUpException failure) {
      tx.undoTo(start);
      result = FAILED.concat(CallFailure.of(failure, false).toMessage().toByteString());
    }
    if (provesEpoch) {
      proveEpoch(tx);
    }
    Value value = Value.wrap(requestHash.concat(result).toByteArray());
    if (isFederated) {
      tx.put(key, value);
    } else {
      tx.put(key, value, LIFETIME);
    }
    return new Stored(result, Optional.empty());
  }

  /// A coordinator judges each block of a large transaction alone, so the proof and the receipt get
  /// a block of their own.
  private void proveEpoch(Transaction tx) {
    Growth growth = tx.growth();
    if (growth.isStaged() || (growth.isHalfFull() && growth.isPossible())) {
      growth.stage();
    }
    tx.delete(LostReceipts.epochProof(key));
  }

  private Message response(ByteString result, Message type) {
    try {
      if (result.startsWith(SUCCEEDED)) {
        return type.getParserForType().parseFrom(result.substring(SUCCEEDED.size()));
      }
      throw CallFailure.stored(Failure.parseFrom(result.substring(FAILED.size())));
    } catch (InvalidProtocolBufferException damaged) {
      throw new IllegalStateException("the receipt " + key + " is damaged", damaged);
    }
  }
}
