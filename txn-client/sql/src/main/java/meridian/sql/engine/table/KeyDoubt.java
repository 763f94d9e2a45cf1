package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Values that a change has given to a row, and that too many rows may now have: two for a
/// deferrable key, and one if a foreign key with MATCH FULL has NULL in only some of its columns.
public record KeyDoubt(long table, ConstraintDefinition constraint, List<@Nullable Object> values) {
  /// Returns the constraints of a table that can be in such doubt.
  public static List<ConstraintDefinition> constraintsOf(TableDefinition table) {
    return table.constraints().stream()
        .filter(
            one ->
                one instanceof ConstraintDefinition.Unique
                    ? one.timing().isDeferrable()
                    : one instanceof ConstraintDefinition.ForeignKey key
                        && key.options().matchesFully())
        .toList();
  }

  /// Returns what must be checked after a row was inserted or updated.
  public static Optional<KeyDoubt> of(
      KeyValueTable table,
      ConstraintDefinition constraint,
      Optional<StoredRow> old,
      StoredRow row) {
    List<Integer> positions = positions(table, constraint);
    @Nullable Object[] values = KeyValueTable.pick(row.values(), positions);
    long nulls = Arrays.stream(values).filter(Objects::isNull).count();
    boolean isDoubtful =
        constraint instanceof ConstraintDefinition.Unique
            ? nulls == 0
                && old.filter(
                        one ->
                            Arrays.deepEquals(values, KeyValueTable.pick(one.values(), positions)))
                    .isEmpty()
            : nulls > 0 && nulls < values.length;
    return isDoubtful
        ? Optional.of(new KeyDoubt(table.number(), constraint, Arrays.asList(values)))
        : Optional.empty();
  }

  /// Like [#of], for stored rows.
  static List<KeyDoubt> ofStored(
      KeyValueTable table, ConstraintDefinition constraint, List<StoredRow> rows) {
    return rows.stream()
        .flatMap(row -> of(table, constraint, Optional.empty(), row).stream())
        .toList();
  }

  /// Returns the doubts that hold now, after one search for each constraint.
  public static List<KeyDoubt> violated(List<KeyDoubt> doubts, StorageContext context) {
    var groups = new LinkedHashMap<List<Object>, List<KeyDoubt>>();
    doubts.forEach(
        one ->
            groups
                .computeIfAbsent(List.of(one.table, one.constraint), _ -> new ArrayList<>())
                .add(one));
    var violated = new ArrayList<KeyDoubt>();
    for (List<KeyDoubt> group : groups.values()) {
      context.checkCanceled();
      KeyValueTable table = context.catalog().table(group.getFirst().table);
      ConstraintDefinition constraint = group.getFirst().constraint;
      List<Long> counts =
          new KeySearch(table, positions(table, constraint))
              .count(group.stream().map(KeyDoubt::values).toList(), context.storage());
      long allowed = constraint instanceof ConstraintDefinition.Unique ? 1 : 0;
      IntStream.range(0, group.size())
          .filter(i -> counts.get(i) > allowed)
          .forEach(i -> violated.add(group.get(i)));
    }
    return violated;
  }

  /// Fails if one of some doubts holds now.
  public static void checkAll(List<KeyDoubt> doubts, StorageContext context) {
    List<KeyDoubt> violated = violated(doubts, context);
    if (!violated.isEmpty()) {
      throw violated.getFirst().error(context);
    }
  }

  public SqlError error(StorageContext context) {
    KeyValueTable changed = context.catalog().table(table);
    var violations = new Violations(changed.description(), context);
    return constraint instanceof ConstraintDefinition.Unique key
        ? violations.duplicate(
            changed.description().definition().index(key.index()).orElseThrow(),
            changed.fields(positions(changed, key)),
            values.toArray())
        : violations.partlyNull(TableDescription.shownName(constraint.name()));
  }

  private static List<Integer> positions(KeyValueTable table, ConstraintDefinition constraint) {
    return table
        .description()
        .positions(
            constraint instanceof ConstraintDefinition.Unique key
                ? key.places()
                : ((ConstraintDefinition.ForeignKey) constraint).places());
  }
}
