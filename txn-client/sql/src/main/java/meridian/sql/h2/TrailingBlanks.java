package meridian.sql.h2;

import java.util.List;
import java.util.NavigableMap;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.value.Value;
import org.h2.value.ValueVarchar;

/// A CHAR equals every VARCHAR that only adds blanks to it, so an index must search a range for it.
/// The range can hold other texts too; H2 checks each row again.
final class TrailingBlanks {
  private TrailingBlanks() {}

  static boolean areIgnored(Column column, int soughtType) {
    return soughtType == Value.CHAR && column.getType().getValueType() == Value.VARCHAR;
  }

  /// A text that follows all those which equal a CHAR.
  static Value upperBound(Value sought) {
    return ValueVarchar.get(sought.getString() + " !");
  }

  /// The rows whose VARCHAR may lie between two bounds, of which at least one is a CHAR.
  static List<Row> between(NavigableMap<Value, List<Row>> rows, Value from, Value to) {
    Value first = ValueVarchar.get(from.getString());
    Value last = upperBound(to);
    return first.getString().compareTo(last.getString()) > 0
        ? List.of()
        : rows.subMap(first, true, last, true).values().stream().flatMap(List::stream).toList();
  }
}
