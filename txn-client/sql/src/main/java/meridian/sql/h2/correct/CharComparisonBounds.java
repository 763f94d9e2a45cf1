package meridian.sql.h2.correct;

import java.util.List;
import java.util.NavigableMap;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.value.Value;
import org.h2.value.ValueVarchar;

/// Computes the index bounds for comparing a VARCHAR column with a CHAR, which ignores trailing
/// spaces and so matches a range of values. The range can hold other strings too; H2 rechecks each
/// row.
public final class CharComparisonBounds {
  private CharComparisonBounds() {}

  public static boolean areIgnored(Column column, int soughtType) {
    return soughtType == Value.CHAR && column.getType().getValueType() == Value.VARCHAR;
  }

  /// Returns a string that sorts after all strings equal to a CHAR value.
  public static Value upperBound(Value sought) {
    return ValueVarchar.get(sought.getString() + " !");
  }

  /// The rows whose VARCHAR may lie between two bounds, of which at least one is a CHAR.
  public static List<Row> between(NavigableMap<Value, List<Row>> rows, Value from, Value to) {
    Value first = ValueVarchar.get(from.getString());
    Value last = upperBound(to);
    return first.getString().compareTo(last.getString()) > 0
        ? List.of()
        : rows.subMap(first, true, last, true).values().stream().flatMap(List::stream).toList();
  }
}
