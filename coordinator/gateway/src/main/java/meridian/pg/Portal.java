package meridian.pg;

import java.util.List;
import java.util.Optional;
import meridian.pg.wire.Column;
import meridian.pg.wire.Format;
import org.h2.value.Value;

/// A statement with its parameters and, once it has run, its unread rows. A cursor is a portal too.
final class Portal {
  private final Prepared statement;
  private final List<Value> values;
  private final List<Format> formats;
  private Optional<Result> result = Optional.empty();
  private List<Column> columns = List.of();

  /// @param formats of the result, as in a Bind message
  Portal(Prepared statement, List<Value> values, List<Format> formats) {
    this.statement = statement;
    this.values = values;
    this.formats = formats;
  }

  Prepared statement() {
    return statement;
  }

  List<Value> values() {
    return values;
  }

  List<Format> formats() {
    return formats;
  }

  Optional<Result> result() {
    return result;
  }

  /// The columns by which the client decodes the result.
  List<Column> columns() {
    return columns;
  }

  void started(Result answer, List<Column> described) {
    result = Optional.of(answer);
    columns = described;
  }
}
