package meridian.gateway.kv;

import com.google.protobuf.Message;
import dev.meridian.v1.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.client.Batch;
import meridian.client.LocalPrograms;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.ReservedKeys;
import meridian.model.Value;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.Step;
import meridian.program.Syntax;

/// A write of a request. The factory methods refuse reserved keys.
sealed interface Mutation {
  /// A write to one key.
  sealed interface OfKey extends Mutation {
    Key key();
  }

  record Put(Key key, Value value, Optional<Duration> ttl) implements OfKey {}

  record LeasedPut(Key key, Value value, LeaseId lease) implements OfKey {}

  record Delete(Key key) implements OfKey {}

  /// @param parts the requested range without its reserved keys
  record DeleteRange(List<KeyRange> parts) implements Mutation {}

  record Add(Key key, long delta) implements OfKey {
    static final String SUM = "sum";

    Program program() {
      return Program.of(
          Syntax.add(key, Syntax.number(delta)), Syntax.returning(SUM, Syntax.get(key)));
    }
  }

  static Mutation of(Write write) {
    return switch (write.getKindCase()) {
      case PUT -> put(write.getPut());
      case DELETE -> delete(write.getDelete());
      case ADD -> add(write.getAdd());
      case DELETE_RANGE -> deleteRange(write.getDeleteRange());
      case KIND_NOT_SET ->
          throw CallFailure.invalid("a write is empty: give put, delete, add or deleteRange");
    };
  }

  static OfKey put(Message message) {
    Put put = putWithoutLease(message);
    if (MessageFields.text(message, "lease").isEmpty()) {
      return put;
    }
    if (put.ttl().isPresent()) {
      throw CallFailure.invalid("a put has both ttl and lease: give only one");
    }
    return new LeasedPut(put.key(), put.value(), MessageFields.lease(message));
  }

  static Put putWithoutLease(Message message) {
    return new Put(
        writableKey(message),
        MessageFields.value(message),
        MessageFields.text(message, "ttl").map(ttl -> MessageFields.duration("ttl", ttl)));
  }

  static Delete delete(Message message) {
    return new Delete(writableKey(message));
  }

  static Add add(Message message) {
    return new Add(
        writableKey(message),
        MessageFields.optional(message, "delta", Long.class)
            .orElseThrow(() -> CallFailure.invalid("delta is missing: give the number to add")));
  }

  static DeleteRange deleteRange(Message message) {
    KeyRange range = MessageFields.range(message);
    if (range.equals(KeyRange.ALL)
        && MessageFields.optional(message, "all", Boolean.class).isEmpty()) {
      throw CallFailure.invalid(
          "the range has all keys: give a prefix, start or end, or confirm it with all");
    }
    List<KeyRange> parts = ReservedKeys.outside(range);
    if (parts.isEmpty()) {
      checkWritable(range.start());
    }
    return new DeleteRange(parts);
  }

  static Key writableKey(Message message) {
    Key key = MessageFields.key(message);
    checkWritable(key);
    return key;
  }

  /// Rejects a write to a reserved key. The call's session would allow it, because it also writes
  /// receipts.
  static void checkWritable(Key key) {
    Optional<String> reserved = ReservedKeys.complaintAboutWriting(key);
    if (reserved.isPresent()) {
      throw new CallFailure(FailureReason.PERMISSION_DENIED, reserved.get());
    }
  }

  /// Whether a batch or a program can express this write.
  default boolean isPlain() {
    return !(this instanceof LeasedPut || this instanceof DeleteRange);
  }

  /// Returns a [plain][#isPlain] write as steps of a program.
  default Stream<Step> steps() {
    return switch (this) {
      case Put(Key key, Value value, Optional<Duration> ttl) ->
          Stream.concat(
              Stream.of(Syntax.put(key, Syntax.value(value))),
              ttl.stream().map(time -> Syntax.expire(key, time)));
      case Delete(Key key) -> Stream.of(Syntax.delete(key));
      case Add(Key key, long delta) -> Stream.of(Syntax.add(key, Syntax.number(delta)));
      case LeasedPut _, DeleteRange _ -> throw new IllegalStateException("not a plain write");
    };
  }

  default void addTo(Batch batch) {
    switch (this) {
      case Put(Key key, Value value, Optional<Duration> ttl) ->
          ttl.ifPresentOrElse(time -> batch.put(key, value, time), () -> batch.put(key, value));
      case Delete(Key key) -> batch.delete(key);
      case Add(Key key, long delta) -> batch.add(key, delta);
      case LeasedPut _, DeleteRange _ -> throw new IllegalStateException("not a plain write");
    }
  }

  default void applyTo(Transaction tx) {
    switch (this) {
      case Put(Key key, Value value, Optional<Duration> ttl) ->
          ttl.ifPresentOrElse(time -> tx.put(key, value, time), () -> tx.put(key, value));
      case Delete(Key key) -> tx.delete(key);
      case DeleteRange(List<KeyRange> parts) -> parts.forEach(tx::deleteRange);
      case LeasedPut(Key key, Value value, LeaseId lease) -> {
        LeaseCallHandler.requireAlive(tx, lease);
        tx.put(key, value, lease);
      }
      case Add add -> LocalPrograms.run(tx, ProgramCall.of(add.program(), Map.of()), _ -> {});
    }
  }
}
