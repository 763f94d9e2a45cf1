package meridian.sql.engine;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// What a query gives, in a form that both PostgreSQL and the engine can be brought to.
///
/// @param header each column's name, type and modifier; or else the SQLSTATE, after `ERROR`
/// @param message explains an error, and is not compared
record Outcome(String header, List<String> rows, String message) {
  private static final long MEMORY_BYTES = 256 << 20;

  static Outcome error(String state, String message) {
    return new Outcome("ERROR " + state, List.of(), message);
  }

  static Outcome ofEngine(String sql, Catalog catalog, Context context) {
    return ofEngine(sql, catalog, context, MEMORY_BYTES);
  }

  static Outcome ofEngine(String sql, Catalog catalog, Context context, long memoryBytes) {
    return ofEngine(sql, catalog, context, new Memory(memoryBytes));
  }

  /// Runs a query with so little memory that all rows but `borrowedBytes` go to files.
  static Outcome ofSpillingEngine(
      String sql, Catalog catalog, Context context, long borrowedBytes) {
    return ofEngine(
        sql, catalog, context, new Memory(MEMORY_BYTES, borrowedBytes, new FilesInMemory()));
  }

  /// A query with parameters is only prepared, and gives their types.
  static Outcome ofEngine(String sql, Catalog catalog, Context context, Memory memory) {
    try (memory) {
      PreparedQuery query = PreparedQuery.of(sql, List.of(), catalog, context);
      if (hasParameters(sql)) {
        return ofParameters(
            query.parameterTypes().stream().map(Type::name).collect(Collectors.joining(" ")));
      }
      List<Field> fields = query.fields();
      var rows = new ArrayList<String>();
      query
          .run(List.of(), context, memory)
          .forEach(
              row ->
                  rows.add(
                      row(
                          IntStream.range(0, row.length)
                              .mapToObj(
                                  i ->
                                      row[i] == null
                                          ? null
                                          : fields
                                              .get(i)
                                              .type()
                                              .erased()
                                              .format(row[i], context)))));
      return of(fields.stream().map(Outcome::column), rows);
    } catch (SqlError refused) {
      return error(refused.state(), refused.getMessage());
    } catch (RuntimeException defect) {
      return error(
          "XX000",
          defect
              + " at "
              + Stream.of(defect.getStackTrace())
                  .filter(one -> one.getClassName().startsWith("meridian"))
                  .limit(3)
                  .toList());
    }
  }

  static boolean hasParameters(String sql) {
    return sql.replaceAll("'[^']*'", "").matches("(?s).*\\$\\d.*");
  }

  static Outcome ofCount(long rows) {
    return new Outcome("count " + rows, List.of(), "");
  }

  /// Adds the output of `COPY TO` as rows.
  Outcome withCopied(byte[] data) {
    return new Outcome(header, new String(data, StandardCharsets.UTF_8).lines().toList(), message);
  }

  static Outcome ofParameters(String types) {
    return new Outcome("parameters", List.of(types), "");
  }

  static Outcome of(Stream<String> columns, List<String> rows) {
    return new Outcome(columns.collect(Collectors.joining(", ")), rows, "");
  }

  /// The protocol describes a domain as its base type.
  static String column(Field field) {
    int modifier =
        field.type() instanceof DomainType<?> domain ? domain.baseModifier() : field.modifier();
    return column(field.name(), field.type().base().name(), modifier);
  }

  static String column(String name, String type, int modifier) {
    return name + " " + type + (modifier < 0 ? "" : "#" + modifier);
  }

  static String row(Stream<String> values) {
    return values.map(value -> value == null ? "∅" : value).collect(Collectors.joining("|"));
  }

  boolean isError() {
    return header.startsWith("ERROR ");
  }

  /// Whether the engine declines: for a missing feature, or for one of its limits.
  boolean isRefusal() {
    return header.equals("ERROR 0A000") || header.equals("ERROR 54000");
  }

  boolean isDefect() {
    return header.equals("ERROR XX000");
  }

  /// Whether PostgreSQL has no answer to compare with: it took too long, or lacks a feature itself.
  boolean isUnavailable() {
    return header.equals("ERROR 57014") || header.equals("ERROR 0A000") || isDefect();
  }

  Outcome sorted() {
    return new Outcome(header, rows.stream().sorted().toList(), message);
  }

  /// Everything that is compared, on one line.
  String line() {
    return (isError() ? header : header + ": " + rows).replace("\n", "␤").replace("\r", "␍");
  }

  boolean agreesWith(Outcome other) {
    return header.equals(other.header) && rows.equals(other.rows);
  }

  @Override
  public String toString() {
    String text = line() + (message.isEmpty() ? "" : " (" + message + ")");
    return text.length() > 600 ? text.substring(0, 600) + "..." : text;
  }
}
