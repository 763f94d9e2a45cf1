package meridian.pg;

import java.util.List;
import java.util.Optional;
import meridian.pg.command.Command;
import meridian.pg.dialect.Node;
import meridian.pg.wire.Column;

/// A prepared statement.
final class Prepared {
  private static final int NODE_BYTES = 100;

  /// The columns that the client expects, and the version of the schema that they came from.
  record Description(List<Column> columns, long schemaVersion) {}

  private final Command command;
  private final List<Integer> types;
  private final long bytes;
  private Optional<Description> description = Optional.empty();

  Prepared(Command command, List<Integer> types, List<Node> source) {
    this.command = command;
    this.types = types;
    this.bytes = bytes(source) + 20L * types.size();
  }

  Command command() {
    return command;
  }

  /// The OIDs of the parameters.
  List<Integer> types() {
    return types;
  }

  long bytes() {
    return bytes;
  }

  static long bytes(List<Node> nodes) {
    long sum = 0;
    for (Node node : nodes) {
      sum += NODE_BYTES + node.text().length() + bytes(node.children());
    }
    return sum;
  }

  Optional<Description> description() {
    return description;
  }

  void described(Description sent) {
    description = Optional.of(sent);
  }
}
