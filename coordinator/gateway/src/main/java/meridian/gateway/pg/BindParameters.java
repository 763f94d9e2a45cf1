package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.gateway.pg.wire.Format;
import meridian.gateway.pg.wire.TextStyle;
import org.h2.value.Value;

/// The parameters of a Bind message, as the client has sent them.
record BindParameters(List<Format> formats, List<Optional<byte[]>> fields, TextStyle style) {
  List<Value> decode(List<Integer> types, StatementCanceller canceller) throws SQLException {
    var values = new ArrayList<Value>(fields.size());
    for (int i = 0; i < fields.size(); i++) {
      canceller.check();
      values.add(formats.get(i).decode(fields.get(i), types.get(i), style));
    }
    return values;
  }

  long bytes() {
    return fields.stream().flatMap(Optional::stream).mapToLong(field -> 32L + field.length).sum();
  }
}
