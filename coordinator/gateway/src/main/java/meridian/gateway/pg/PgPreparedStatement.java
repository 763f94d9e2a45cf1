package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import meridian.gateway.activity.Fingerprint;
import meridian.gateway.pg.command.Command;
import meridian.gateway.pg.command.EngineStatement;
import meridian.gateway.pg.command.PgCommandParser;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.gateway.pg.wire.Column;
import meridian.sql.syntax.StatementText;
import meridian.sql.syntax.WeakCache;

/// A prepared statement.
final class PgPreparedStatement {

  /// The columns that the client expects, and the version of the schema that they came from.
  record Description(List<Column> columns, long schemaVersion) {}

  /// The inputs from which parameter types were inferred, kept until the client receives the types.
  ///
  /// @param given the client's OIDs
  record Inference(List<Integer> given, long schemaVersion) {}

  private final StatementText text;
  private final Fingerprint fingerprint;
  private List<Integer> types;
  private List<DomainParameter> domains = List.of();
  private Optional<Inference> inference = Optional.empty();

  /// The command, if it has no tree.
  private final Optional<Command> small;

  private final WeakCache<Command> parsed;
  private Optional<Description> description = Optional.empty();

  PgPreparedStatement(Command command, List<Integer> types, StatementText text)
      throws SQLException {
    this.text = text;
    this.fingerprint = Fingerprint.of(text);
    this.small =
        switch (command) {
          case Command.Sql _, Command.End _, Command.Begin _ -> Optional.of(command);
          default -> Optional.empty();
        };
    this.types = types;
    this.parsed = new WeakCache<>(command);
  }

  String text() {
    return text.sql();
  }

  Fingerprint fingerprint() {
    return fingerprint;
  }

  Command command() throws SQLException {
    return small.isPresent()
        ? small.get()
        : parsed.get(() -> PgCommandParser.parse(WrittenStatement.nodes(text)));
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
    return text.sql().length()
        + fingerprint.text().length()
        + 20L * types.size()
        + 6L * EngineStatement.NODE_BYTES * domains.size();
  }

  Optional<Description> description() {
    return description;
  }

  void described(Description sent) {
    description = Optional.of(sent);
  }
}
