package meridian.gateway.pg;

import java.lang.ref.WeakReference;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import meridian.gateway.pg.command.Command;
import meridian.gateway.pg.command.PgCommandParser;
import meridian.gateway.pg.dialect.Node;
import meridian.gateway.pg.dialect.SqlTree;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.gateway.pg.wire.Column;

/// A prepared statement.
final class PgPreparedStatement {
  private static final int NODE_BYTES = 100;

  /// The columns that the client expects, and the version of the schema that they came from.
  record Description(List<Column> columns, long schemaVersion) {}

  /// The inputs from which parameter types were inferred, kept until the client receives the types.
  ///
  /// @param given the client's OIDs
  record Inference(List<Integer> given, long schemaVersion) {}

  private final String text;
  private List<Integer> types;
  private List<DomainParameter> domains = List.of();
  private Optional<Inference> inference = Optional.empty();

  /// The parsed statement, held weakly: a parse tree takes twenty times the memory of its text, and
  /// connection pools keep thousands of statements.
  private WeakReference<Command> parsed;

  private Optional<Description> description = Optional.empty();

  PgPreparedStatement(Command command, List<Integer> types, List<Node> source) {
    this.text = WrittenStatement.text(source);
    this.types = types;
    this.parsed = new WeakReference<>(command);
  }

  String text() {
    return text;
  }

  Command command() throws SQLException {
    Command command = parsed.get();
    if (command == null) {
      command = PgCommandParser.parse(SqlTree.parse(text).stream().findFirst().orElse(List.of()));
      parsed = new WeakReference<>(command);
    }
    return command;
  }

  /// The OIDs of the parameters.
  List<Integer> types() {
    return types;
  }

  List<DomainParameter> domains() {
    return domains;
  }

  void setDomains(List<DomainParameter> declared) {
    domains = List.copyOf(declared);
  }

  Optional<Inference> inference() {
    return inference;
  }

  void inferred(List<Integer> completed, Inference origin) {
    types = completed;
    inference = Optional.of(origin);
  }

  /// Freezes the parameter types, so that they are not inferred again after a schema change.
  void fixTypes() {
    inference = Optional.empty();
  }

  long bytes() {
    return text.length() + 20L * types.size() + 6L * NODE_BYTES * domains.size();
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
