package meridian.gateway.kv;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import meridian.client.Batch;
import meridian.client.LocalPrograms;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.LeaseSpace;
import meridian.model.UserSpace;
import meridian.model.Value;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.Syntax;
import meridian.sql.catalog.SqlKeyLayout;

/// A write to one key.
sealed interface Mutation {
  Key key();

  record Put(Key key, Value value, Optional<Duration> ttl) implements Mutation {}

  record Delete(Key key) implements Mutation {}

  record Add(Key key, long delta) implements Mutation {
    static final String SUM = "sum";

    Program program() {
      return Program.of(
          Syntax.add(key, Syntax.number(delta)), Syntax.returning(SUM, Syntax.get(key)));
    }
  }

  static Put put(Message message) {
    return new Put(
        MessageFields.key(message),
        MessageFields.value(message),
        MessageFields.text(message, "ttl").map(ttl -> MessageFields.duration("ttl", ttl)));
  }

  static Delete delete(Message message) {
    return new Delete(MessageFields.key(message));
  }

  static Add add(Message message) {
    return new Add(
        MessageFields.key(message),
        MessageFields.optional(message, "delta", Long.class)
            .orElseThrow(() -> CallFailure.invalid("delta is missing: give the number to add")));
  }

  /// Rejects writes to keys reserved for SQL tables, idempotency receipts or leases. A grant on a
  /// table allows writing its underlying keys. Without this check, a user who has only a password
  /// for the gateway could write those keys directly, and bypass the table's constraints.
  static void checkWritable(Key key) {
    if (SqlKeyLayout.isReserved(key)) {
      throw new CallFailure(
          FailureReason.PERMISSION_DENIED,
          "the key " + key + " is reserved for tables: use SQL, or another key");
    }
    if (key.startsWith(UserSpace.RECEIPTS.root())) {
      throw new CallFailure(
          FailureReason.PERMISSION_DENIED,
          "the key " + key + " is reserved for the results of idempotent requests");
    }
    if (key.startsWith(LeaseSpace.ROOT)) {
      throw new CallFailure(
          FailureReason.PERMISSION_DENIED, "the key " + key + " is reserved for leases");
    }
  }

  default void addTo(Batch batch) {
    switch (this) {
      case Put(Key key, Value value, Optional<Duration> ttl) ->
          ttl.ifPresentOrElse(time -> batch.put(key, value, time), () -> batch.put(key, value));
      case Delete(Key key) -> batch.delete(key);
      case Add(Key key, long delta) -> batch.add(key, delta);
    }
  }

  default void applyTo(Transaction tx) {
    switch (this) {
      case Put(Key key, Value value, Optional<Duration> ttl) ->
          ttl.ifPresentOrElse(time -> tx.put(key, value, time), () -> tx.put(key, value));
      case Delete(Key key) -> tx.delete(key);
      case Add add -> LocalPrograms.run(tx, ProgramCall.of(add.program(), Map.of()), _ -> {});
    }
  }
}
