package meridian.client;

import java.util.List;
import meridian.txn.Entry;

/// Internal: the rows of a range that a transaction can return without contacting a server.
///
/// @param rows the rows from the start of the scan up to the first unknown row
/// @param isWhole whether `rows` is complete, up to the requested limit
public record Known(List<Entry> rows, boolean isWhole) {
  public Known {
    rows = List.copyOf(rows);
  }
}
