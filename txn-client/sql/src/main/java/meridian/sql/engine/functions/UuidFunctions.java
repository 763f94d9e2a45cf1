package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Volatility.VOLATILE;
import static meridian.sql.engine.types.UuidType.UUID;

import java.util.UUID;
import java.util.random.RandomGenerator;

/// The comparisons and the generator of `uuid`.
final class UuidFunctions {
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
}
