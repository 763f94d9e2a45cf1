package meridian.gateway.pg;

import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.gateway.pg.wire.PgType;
import meridian.gateway.pg.wire.TextInput;
import meridian.sql.h2.H2Types;
import org.h2.value.Value;
import org.h2.value.ValueNull;

/// Supplies a sample value of each type, for describing statements. The SQL engine learns the types
/// of parameters only from their values.
final class SampleValues {
  private SampleValues() {}

  /// Returns a sample value for each type OID, or NULL for a type that has none.
  static List<Value> of(List<Integer> types) throws SQLException {
    var values = new ArrayList<Value>();
    for (int type : types) {
      Optional<String> text =
          PgType.of(type)
              .map(SampleValues::text)
              .or(() -> PgType.elementOf(type).map(element -> "{" + text(element) + "}"));
      values.add(
          type == PgType.UNSPECIFIED
              ? H2Types.UNDECLARED
              : text.isEmpty()
                  ? ValueNull.INSTANCE
                  : TextInput.parse(text.get(), type, ZoneOffset.UTC));
    }
    return values;
  }

  private static String text(PgType type) {
    return switch (type) {
      case DATE, TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ -> "2000-01-01 00:00:00+00";
      case INTERVAL -> "1 day";
      case INET, CIDR -> "192.0.2.0/24";
      case UUID -> "0".repeat(32);
      default -> "1";
    };
  }
}
