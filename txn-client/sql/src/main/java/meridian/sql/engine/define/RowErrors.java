package meridian.sql.engine.define;

import static meridian.sql.syntax.SqlError.Part.COLUMN;
import static meridian.sql.syntax.SqlError.Part.CONSTRAINT;
import static meridian.sql.syntax.SqlError.Part.DETAIL;
import static meridian.sql.syntax.SqlError.Part.TABLE;

import java.util.function.UnaryOperator;
import meridian.sql.engine.table.KeyValues;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's errors for stored rows that contradict a schema change.
final class RowErrors {
  private RowErrors() {}

  static SqlError nulls(String table, String column) {
    return SqlState.NOT_NULL_VIOLATION
        .error("column \"%s\" of relation \"%s\" contains null values", column, table)
        .with(TABLE, table)
        .with(COLUMN, column);
  }

  static SqlError violated(String table, String check) {
    return SqlState.CHECK_VIOLATION
        .error("check constraint \"%s\" of relation \"%s\" is violated by some row", check, table)
        .with(TABLE, table)
        .with(CONSTRAINT, check);
  }

  /// Returns the error of assigning a value of a row to a column of another type.
  static SqlError misfit(
      TableDescription table, int place, @Nullable Object[] row, Field type, Context context) {
    int position = table.position(place);
    try {
      var _ =
          KeyValues.assigned(row[position], table.columns().get(position).field(), type, context);
    } catch (SqlError misfit) {
      return misfit;
    }
    return SqlError.unsupported(
        "cutting trailing blanks in a large table", "remove them with an UPDATE first");
  }

  /// Rewords the error of a written row as one of a row that was there before.
  ///
  /// @param names gives the name that was asked for, in place of that of a guard
  static SqlError ofStoredRow(SqlError failed, UnaryOperator<String> names) {
    if (failed.part(TABLE).isEmpty() || failed.part(SqlError.Part.CONTEXT).isPresent()) {
      return failed;
    }
    String table = failed.part(TABLE).get();
    String name = names.apply(failed.part(CONSTRAINT).or(() -> failed.part(COLUMN)).orElse(""));
    return switch (failed.state()) {
      case "23502" -> nulls(table, name);
      case "23514" -> name.isEmpty() ? outsidePartition(table) : violated(table, name);
      case "23505" ->
          SqlState.UNIQUE_VIOLATION
              .error("could not create unique index \"%s\"", name)
              .with(
                  DETAIL,
                  failed
                      .part(DETAIL)
                      .orElse("")
                      .replaceFirst("already exists\\.$", "is duplicated."))
              .with(TABLE, table)
              .with(CONSTRAINT, name);
      default -> failed;
    };
  }

  private static SqlError outsidePartition(String table) {
    return SqlState.CHECK_VIOLATION
        .error("partition constraint of relation \"%s\" is violated by some row", table)
        .with(TABLE, table);
  }
}
