package meridian.sql.engine.table;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The errors for a table's constraints. They have PostgreSQL's texts and fields, from which
/// frameworks learn the constraint and the key.
public record Violations(TableDescription table, Context context) {
  /// The most characters of a value in the description of a whole row.
  private static final int SHOWN_CHARS_MAX = 64;

  SqlError missingValue(int position, @Nullable Object[] row) {
    String column = table.columns().get(position).field().name();
    return ofTable(
            SqlState.NOT_NULL_VIOLATION.error(
                "null value in column \"%s\" of relation \"%s\" violates not-null constraint",
                column, table.name()),
            failing(row))
        .with(SqlError.Part.COLUMN, column);
  }

  SqlError failedCheck(String storedName, @Nullable Object[] row) {
    String name = TableDescription.shownName(storedName);
    return ofTable(
            SqlState.CHECK_VIOLATION.error(
                "new row for relation \"%s\" violates check constraint \"%s\"", table.name(), name),
            failing(row))
        .with(SqlError.Part.CONSTRAINT, name);
  }

  SqlError duplicate(IndexDefinition index, List<Field> fields, @Nullable Object[] key) {
    String name = table.shownName(index);
    String columns =
        index
            .computed()
            .map(
                all ->
                    all.keys().stream()
                        .map(term -> ((StorageContext) context).catalog().printed(term.sql()))
                        .collect(Collectors.joining(", ")))
            .orElseGet(() -> names(fields));
    return ofTable(
            SqlState.UNIQUE_VIOLATION.error(
                "duplicate key value violates unique constraint \"%s\"", name),
            "Key (%s)=(%s) already exists."
                .formatted(columns, values(fields, key, Integer.MAX_VALUE)))
        .with(SqlError.Part.CONSTRAINT, name);
  }

  SqlError missingParent(
      String name, TableDescription parent, List<Field> fields, List<Object> key) {
    return ofTable(
            SqlState.FOREIGN_KEY_VIOLATION.error(
                "insert or update on table \"%s\" violates foreign key constraint \"%s\"",
                table.name(), name),
            "%s is not present in table \"%s\".".formatted(key(fields, key), parent.name()))
        .with(SqlError.Part.CONSTRAINT, name);
  }

  public SqlError outOfBounds(@Nullable Object[] row) {
    return ofTable(
        SqlState.CHECK_VIOLATION.error(
            "new row for relation \"%s\" violates partition constraint", table.name()),
        failing(row));
  }

  public SqlError noPartition(@Nullable Object[] row) {
    return ofTable(
        SqlState.CHECK_VIOLATION.error(
            "no partition of relation \"%s\" found for row", table.name()),
        failing(row));
  }

  SqlError partlyNull(String name) {
    return ofTable(
            SqlState.FOREIGN_KEY_VIOLATION.error(
                "insert or update on table \"%s\" violates foreign key constraint \"%s\"",
                table.name(), name),
            "MATCH FULL does not allow mixing of null and nonnull key values.")
        .with(SqlError.Part.CONSTRAINT, name);
  }

  SqlError stillReferenced(
      String name, TableDescription parent, List<Field> fields, List<Object> key) {
    return ofTable(
            SqlState.FOREIGN_KEY_VIOLATION.error(
                "update or delete on table \"%s\" violates foreign key constraint \"%s\" on table \"%s\"",
                parent.name(), name, table.name()),
            "%s is still referenced from table \"%s\".".formatted(key(fields, key), table.name()))
        .with(SqlError.Part.CONSTRAINT, name);
  }

  private SqlError ofTable(SqlError error, String detail) {
    return error
        .with(SqlError.Part.DETAIL, detail)
        .with(SqlError.Part.SCHEMA, table.schema())
        .with(SqlError.Part.TABLE, table.name());
  }

  private String failing(@Nullable Object[] row) {
    return "Failing row contains (%s)."
        .formatted(values(table.rowType().fields().orElseThrow(), row, SHOWN_CHARS_MAX));
  }

  private String key(List<Field> fields, List<Object> key) {
    return "Key (%s)=(%s)"
        .formatted(names(fields), values(fields, key.toArray(), Integer.MAX_VALUE));
  }

  private static String names(List<Field> fields) {
    return fields.stream().map(Field::name).collect(Collectors.joining(", "));
  }

  private String values(List<Field> fields, @Nullable Object[] row, int charsMax) {
    return IntStream.range(0, fields.size())
        .mapToObj(
            i ->
                Optional.ofNullable(row[i])
                    .map(value -> fields.get(i).type().erased().format(value, context))
                    .orElse("null"))
        .map(text -> text.length() > charsMax ? text.substring(0, charsMax) + "..." : text)
        .collect(Collectors.joining(", "));
  }
}
