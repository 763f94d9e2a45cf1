package meridian.gateway.kv;

import static meridian.gateway.kv.Mutation.Add.SUM;
import static meridian.program.Syntax.choose;
import static meridian.program.Syntax.each;
import static meridian.program.Syntax.let;
import static meridian.program.Syntax.name;
import static meridian.program.Syntax.number;

import dev.meridian.v1.AddResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.LocalPrograms;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.Returned;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Condition;
import meridian.program.Datum;
import meridian.program.ProgramCall;
import meridian.program.Step;
import meridian.program.Syntax;

/// The call Add with a request id. One program adds and writes the [IdempotencyReceipt], so
/// concurrent calls on a key queue instead of conflicting.
record IdempotentAdd(Database db, Mutation.Add add, IdempotencyReceipt receipt) {
  private static final int GROUP_VALUES = 128;
  private static final int GROUPS = 8;

  /// The largest magnitude that the varint's seven-bit groups can encode. Larger sums fall back to
  /// a transaction.
  private static final long SUM_LIMIT = 1L << (7 * GROUPS);

  private static final String RESPONSE = "response";
  private static final String REST = "rest";
  private static final String GROUP = "g";

  /// Encodes the sum as the `AddResponse` that gateways of all releases expect in a receipt: a tag
  /// and a varint of eight groups of seven bits, followed by the sign extension.
  private static final List<Step> ENCODING = encoding(name(SUM), name(REST), name(RESPONSE));

  private static List<Step> encoding(Datum sum, Datum rest, Datum response) {
    var isNegative = new Condition.Less(sum, number(0));
    return List.of(
        Syntax.require(
            sum.isAtLeast(number(-SUM_LIMIT)).and(new Condition.Less(sum, number(SUM_LIMIT))),
            "too large"),
        let(RESPONSE, oneByte(AddResponse.VALUE_FIELD_NUMBER << 3)),
        let(REST, choose(isNegative, sum.plus(number(SUM_LIMIT)), sum)),
        each(
            GROUP,
            Collections.nCopies(GROUPS, rest.modulo(number(GROUP_VALUES))),
            let(RESPONSE, response.join(groupByte(0, GROUP_VALUES))),
            let(REST, rest.dividedBy(number(GROUP_VALUES)))),
        let(
            RESPONSE,
            response.join(choose(isNegative, oneByte(0xff).join(oneByte(1)), oneByte(0)))));
  }

  /// Returns a program expression for the varint byte of a seven-bit group. It is a binary search,
  /// because programs cannot convert a number to a byte.
  private static Datum groupByte(int from, int to) {
    int middle = (from + to) / 2;
    return middle == from
        ? oneByte(GROUP_VALUES + from)
        : choose(
            new Condition.Less(name(GROUP), number(middle)),
            groupByte(from, middle),
            groupByte(middle, to));
  }

  private static Datum oneByte(int bits) {
    return Syntax.value(Value.wrap(new byte[] {(byte) bits}));
  }

  WriteCallResult execute() {
    var steps = new ArrayList<>(add.program().steps());
    steps.add(let(SUM, Syntax.get(add.key())));
    steps.addAll(ENCODING);
    return receipt
        .tryProgram(db, steps, name(RESPONSE))
        .map(result -> new WriteCallResult(response(result.value()), result))
        .orElseGet(this::transact);
  }

  static AddResponse response(Returned returned) {
    return AddResponse.newBuilder().setValue(returned.number(SUM)).build();
  }

  /// Runs the call as a transaction, which replays the result of a repeated request or stores a
  /// failure.
  private WriteCallResult transact() {
    ProgramCall call = ProgramCall.of(add.program(), Map.of());
    WriteCallResult written =
        receipt.execute(
            db,
            AddResponse.getDefaultInstance(),
            tx -> response(LocalPrograms.run(tx, call, _ -> {})));
    if (!written.isReplayed()) {
      return written;
    }
    Timestamp at = written.version().orElseThrow().timestamp();
    Value sum = Value.number(((AddResponse) written.response()).getValue());
    return new WriteCallResult(
        written.response(), Optional.of(new Version(at, isOverwritten(sum, at))), true);
  }

  /// Whether a later program of the same batch, and so with the same timestamp, changed the key.
  /// The response must then carry an intermediate [Version], or one version would identify two
  /// different values (rule Q17). The receipt does not record this, so the key is read at `at`.
  private boolean isOverwritten(Value sum, Timestamp at) {
    try {
      return !db.get(add.key(), ReadOptions.at(at)).equals(Optional.of(sum));
    } catch (PermanentException gone) {
      // The snapshot is no longer readable, so check the current row instead. That suffices: the
      // caller cannot read at this version either, and can use it only in a precondition, which is
      // compared with the current row.
      return db.reading(ReadOptions.STRICT, tx -> tx.getEntry(add.key()))
          .filter(row -> row.version().equals(Optional.of(at)) && !row.value().equals(sum))
          .isPresent();
    }
  }
}
