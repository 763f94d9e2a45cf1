package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Volatility.VOLATILE;
import static meridian.sql.engine.time.IntervalType.INTERVAL;
import static meridian.sql.engine.time.TimestampType.TIMESTAMPTZ;
import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.UuidType.UUID;

import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import meridian.sql.engine.time.Interval;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// The comparisons and the generators of `uuid`.
final class UuidFunctions {
  /// Version 7 has 48 bits for the milliseconds since 1970, and 12 for their fraction.
  private static final int FRACTION_BITS = 12;

  private static final int MILLIS_BITS = 48;

  /// Version 1 counts tenths of microseconds from this time.
  private static final Instant GREGORIAN_START = Instant.parse("1582-10-15T00:00:00Z");

  /// The time of this process's last value of version 7, so that they ascend.
  private static final AtomicLong LAST_TICK = new AtomicLong();

  private UuidFunctions() {}

  static void declare(Rows rows) {
    rows.comparisons(UUID);
    // The second name is that of the extension uuid-ossp, which need not be created.
    rows.function("gen_random_uuid uuid_generate_v4")
        .computes(UUID, call -> version4(call.context().secureRandom()))
        .volatility(VOLATILE);
  }

  /// Sets the four bits of the version and the two of the variant, as RFC 9562 says.
  private static UUID version4(RandomGenerator random) {
    return new UUID(
        (random.nextLong() & ~0xf000L) | 0x4000L, (random.nextLong() >>> 2) | Long.MIN_VALUE);
  }

  static void declareLater(Rows rows) {
    rows.function("uuidv4")
        .computes(UUID, call -> version4(call.context().secureRandom()))
        .volatility(VOLATILE);
    rows.function("uuidv7")
        .computes(UUID, call -> version7(call.context(), Interval.ZERO))
        .volatility(VOLATILE);
    rows.function("uuidv7", INTERVAL)
        .computes(UUID, call -> version7(call.context(), call.get(0, INTERVAL)))
        .volatility(VOLATILE)
        .named("shift");
    rows.function("uuid_extract_version", UUID)
        .returns(INT2, id -> id.variant() == 2 ? (Short) (short) id.version() : null);
    rows.function("uuid_extract_timestamp", UUID).returns(TIMESTAMPTZ, UuidFunctions::time);
  }

  private static UUID version7(Context context, Interval shift) {
    Instant now = context.clockTime();
    long tick =
        (now.toEpochMilli() << FRACTION_BITS)
            + ((long) (now.get(ChronoField.NANO_OF_SECOND) % 1_000_000) << FRACTION_BITS)
                / 1_000_000;
    long ascending = LAST_TICK.updateAndGet(last -> Math.max(last + 1, tick));

    Timestamp time = Timestamp.of(Instant.ofEpochMilli(ascending >> FRACTION_BITS));
    long millis = time.plus(shift, context.zone()).toInstant().toEpochMilli();
    if (millis >> MILLIS_BITS != 0) {
      throw SqlState.DATETIME_FIELD_OVERFLOW.error("timestamp out of range for UUID version 7");
    }

    return new UUID(
        (millis << (Long.SIZE - MILLIS_BITS)) | 0x7000L | (ascending & 0xfffL),
        version4(context.secureRandom()).getLeastSignificantBits());
  }

  private static @Nullable Timestamp time(UUID id) {
    return switch (id.variant() == 2 ? id.version() : 0) {
      case 1 -> Timestamp.of(GREGORIAN_START.plus(id.timestamp() / 10, ChronoUnit.MICROS));
      case 7 ->
          Timestamp.of(
              Instant.ofEpochMilli(id.getMostSignificantBits() >>> (Long.SIZE - MILLIS_BITS)));
      default -> null;
    };
  }
}
