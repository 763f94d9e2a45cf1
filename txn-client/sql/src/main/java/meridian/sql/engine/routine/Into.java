package meridian.sql.engine.routine;

import java.util.Arrays;
import java.util.List;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The targets of a row: one composite variable, or else one target for each column.
record Into(List<Target> targets, boolean isStrict) {
  /// Reads the targets after the word INTO.
  static Into parse(Source source, Names names) {
    boolean isStrict = source.in.take("STRICT");
    return new Into(targets(source.in.list(source::path), names), isStrict);
  }

  static List<Target> targets(List<List<String>> paths, Names names) {
    List<Target> targets = paths.stream().map(path -> Target.of(path, names)).toList();
    if (targets.size() > 1 && targets.stream().anyMatch(Target::isWholeRow)) {
      throw SqlState.SYNTAX_ERROR.error(
          "record variable cannot be part of multiple-item INTO list");
    }
    return targets;
  }

  /// Reads all rows of a statement, and returns how many it has returned or changed.
  static long count(StatementResult result) {
    long[] rows = {0};
    result.rows().forEach(_ -> rows[0]++);
    return result.fields().isPresent() ? rows[0] : result.count();
  }

  /// Assigns the first row of a statement, or NULLs if there is none, and returns the number of
  /// rows that it has read.
  ///
  /// @param readsAll whether the statement must run to its end
  /// @param allowsOnlyOne whether a second row is an error even without STRICT
  long assignFirst(
      Activation call, StatementResult result, boolean readsAll, boolean allowsOnlyOne) {
    List<Field> fields =
        result
            .fields()
            .orElseThrow(
                () ->
                    SqlState.SYNTAX_ERROR.error(
                        "INTO used with a command that cannot return data"));
    List<@Nullable Object[]> first = result.rows().next(1);
    long count = first.size();
    if (count > 0 && (readsAll || isStrict || allowsOnlyOne)) {
      count += readsAll ? count(result) : result.rows().next(1).size();
    }
    if (count == 0 && isStrict) {
      throw new SqlError("P0002", "query returned no rows");
    }
    if (count > 1 && (isStrict || allowsOnlyOne)) {
      throw new SqlError("P0003", "query returned more than one row");
    }
    assign(
        call,
        RecordType.of(fields),
        first.isEmpty() ? new Object[fields.size()] : first.getFirst());
    return count;
  }

  void assign(Activation call, RecordType type, @Nullable Object[] values) {
    var row = new RecordValue(type.fields().orElseThrow(), Arrays.asList(values));
    if (targets.getFirst().isWholeRow()) {
      targets.getFirst().assign(call, new Constant(type, row));
      return;
    }
    for (int i = 0; i < targets.size(); i++) {
      targets.get(i).assign(call, Conversions.fieldOf(row, i));
    }
  }
}
