package meridian.sql.engine.session;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.copy.CopyOptions;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.Schemas;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementParser;

/// Starts COPY, and knows the encodings of its data. Text and CSV are converted as a whole, since
/// their escapes denote bytes of UTF-8. In the binary format, each value is converted instead.
record Copy(CopyOptions options, ClientEncoding valueEncoding, ClientEncoding lineEncoding) {
  static Copy of(CopyOptions options, Environment environment) {
    ClientEncoding ofClient = environment.settings.encoding();
    return options.format().isBinary()
        ? new Copy(options, ofClient, ClientEncoding.UTF8)
        : new Copy(options, ClientEncoding.UTF8, options.encoding().orElse(ofClient));
  }

  Format valueFormat() {
    return options.format().isBinary() ? Format.BINARY : Format.TEXT;
  }

  /// Returns the query for COPY TO of a table.
  static Request.Data queryOf(From.Table table, List<Expr.Name> columns) {
    List<? extends Expr> values =
        columns.isEmpty() ? List.of(new Expr.Star(table.at(), List.of())) : columns;
    var select =
        new Query.Select(
            false,
            List.of(),
            values.stream().map(value -> new Query.Item(value, Optional.empty())).toList(),
            List.of(table),
            Optional.empty(),
            List.of(),
            List.of(),
            Optional.empty(),
            Map.of());
    return new Request.Data(
        new StatementParser.Parsed(new Statement.Read(select), Optional.empty(), 0));
  }

  static StatementResult in(
      Request.CopyIn written, Environment environment, Transactions transactions, Portal portal) {
    portal.copyIn = Optional.of(new CopyIn(written, environment, transactions, portal));
    return StatementResult.of("COPY");
  }

  /// Returns a result whose rows are for the portal's [CopyOut].
  static StatementResult out(
      Request.CopyOut written, Environment environment, Transactions transactions, Portal portal) {
    var query = new Prepared(written.query(), List.of());
    var omitted = new HashSet<String>();
    transactions.run(
        query,
        running -> {
          PreparedQuery plan = query.plan(running);
          if (plan.result().isEmpty()) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error("COPY query must have a RETURNING clause");
          }
          omitted.clear();
          written
              .table()
              .ifPresent(name -> omitted.addAll(generatedColumns(name, running.catalog())));
          if (written.listsColumns()
              && plan.result().get().stream().map(Field::name).anyMatch(omitted::contains)) {
            throw SqlState.INVALID_COLUMN_REFERENCE.error(
                "generated columns cannot be used in COPY");
          }
          return plan.execute(List.of(), running, running.memory());
        },
        portal);
    List<Field> fields = portal.result().fields().orElseThrow();
    List<Integer> positions =
        IntStream.range(0, fields.size())
            .filter(i -> !omitted.contains(fields.get(i).name()))
            .boxed()
            .toList();
    portal.copyOut =
        Optional.of(new CopyOut(of(written.options(), environment), fields, positions));
    return new StatementResult("COPY", Optional.empty(), portal.result().rows(), 0);
  }

  private static List<String> generatedColumns(List<String> name, Schemas catalog) {
    if (!(catalog.table(name).orElse(null) instanceof KeyValueTable table)
        || table.isPartitioned()) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "cannot copy from \"%s\": use COPY (SELECT ...) TO", name.getLast());
    }
    return table.description().columns().stream()
        .filter(column -> column.stored().filling() instanceof ColumnDefinition.Filling.Generated)
        .map(column -> column.field().name())
        .toList();
  }
}
