package meridian.sql.engine.routine;

import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.OidType.OID;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.TextType.NAME;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.syntax.TriggerSource.Event;
import org.jspecify.annotations.Nullable;

/// What a trigger tells its function about itself.
///
/// @param rowType the name and the columns of the table
public record TriggerSite(
    String name,
    boolean isBefore,
    boolean isForEachRow,
    String schema,
    RecordType rowType,
    int tableOid,
    List<String> arguments) {

  /// The variables of every trigger function, in the order of their [#values].
  static final List<Field> VARIABLES =
      List.of(
          new Field("new", RECORD),
          new Field("old", RECORD),
          new Field("tg_name", NAME),
          new Field("tg_when", TEXT),
          new Field("tg_level", TEXT),
          new Field("tg_op", TEXT),
          new Field("tg_relid", OID),
          new Field("tg_relname", NAME),
          new Field("tg_table_name", NAME),
          new Field("tg_table_schema", NAME),
          new Field("tg_nargs", INT4),
          new Field("tg_argv", TEXT.array()));

  List<@Nullable Object> values(
      Event event, @Nullable Object @Nullable [] oldRow, @Nullable Object @Nullable [] newRow) {
    var fromZero = List.of(new ArrayValue.Dimension(0, arguments.size()));
    return Arrays.<@Nullable Object>asList(
        record(newRow),
        record(oldRow),
        name,
        isBefore ? "BEFORE" : "AFTER",
        isForEachRow ? "ROW" : "STATEMENT",
        event.name(),
        tableOid,
        rowType.name(),
        rowType.name(),
        schema,
        arguments.size(),
        arguments.isEmpty() ? null : new ArrayValue(fromZero, new ArrayList<>(arguments)));
  }

  private @Nullable RecordValue record(@Nullable Object @Nullable [] row) {
    return row == null ? null : new RecordValue(rowType.fields().orElseThrow(), Arrays.asList(row));
  }

  /// Returns the row that the function has returned, which must have the columns of the table.
  @Nullable Object @Nullable [] row(@Nullable Object result) {
    if (result == null) {
      return null;
    }
    if (!(result instanceof RecordValue row)) {
      throw Conversions.notComposite();
    }
    if (isForEachRow) {
      Conversions.checkStructure(
          row.fields(),
          rowType.fields().orElseThrow(),
          "returned row structure does not match the structure of the triggering table");
    }
    return row.values().toArray();
  }
}
