package meridian.wire;

import java.util.function.BiFunction;
import meridian.model.LeaseId;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Encodes and decodes the `Lifetime` and `ExpiringValue` messages of `model.proto`.
public final class LifetimeCodec {
  private LifetimeCodec() {}

  /// Writes a lifetime field, or nothing for a value that never expires.
  public static void lifetime(WireWriter out, int field, Lifetime lifetime) {
    if (!lifetime.isNone()) {
      out.message(field, lifetime, LifetimeCodec::fields);
    }
  }

  public static Lifetime lifetime(WireReader in, int field) throws BadMessage {
    return in.has(field) ? in.message(field, LifetimeCodec::fields) : Lifetime.none();
  }

  /// Writes a value as `plainField`, or as `expiringField` if it has a lifetime. They are cases of
  /// a `oneof`, so that no reader can skip the lifetime and keep the key forever.
  public static void value(
      WireWriter out, int plainField, int expiringField, Value value, Lifetime lifetime) {
    if (lifetime.isNone()) {
      out.bytesAlways(plainField, value.unsafeBytes());
    } else {
      out.message(expiringField, value, (to, same) -> expiring(to, same, lifetime));
    }
  }

  /// Writes the fields of an `ExpiringValue`.
  public static void expiring(WireWriter out, Value value, Lifetime lifetime) {
    out.bytes(1, value.unsafeBytes());
    lifetime(out, 2, lifetime);
  }

  /// Returns a reader of an `ExpiringValue`.
  public static <T> WireReader.Body<T> expiring(BiFunction<Value, Lifetime, T> result) {
    return in -> result.apply(ModelCodec.value(in, 1), in.message(2, LifetimeCodec::fields));
  }

  private static void fields(WireWriter out, Lifetime lifetime) {
    switch (lifetime) {
      case Lifetime.None none -> {}
      case Lifetime.Deadline(Timestamp at) -> out.fixedAlways(1, at.packed());
      case Lifetime.Ttl(long millis) -> out.signedAlways(2, millis);
      case Lifetime.Leased(LeaseId lease) -> out.message(3, lease, LifetimeCodec::lease);
    }
  }

  private static Lifetime fields(WireReader in) throws BadMessage {
    return switch (in.field()) {
      case 1 -> new Lifetime.Deadline(ModelCodec.ts(in, 1));
      case 2 -> new Lifetime.Ttl(in.signed(2));
      case 3 -> new Lifetime.Leased(in.message(3, id -> new LeaseId(id.text(1), id.fixed(2))));
      default -> throw ModelCodec.unknownCase(in);
    };
  }

  private static void lease(WireWriter out, LeaseId lease) {
    out.text(1, lease.owner());
    out.fixed(2, lease.number());
  }
}
