package meridian.sql.engine.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Partitions;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.BooleanType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.Type;

/// Plans the scan of a partitioned table as the scans of the partitions that can have its rows.
final class PartitionScans {
  private static final Map<String, String> MIRRORED =
      Map.of("=", "=", "<", ">", "<=", ">=", ">", "<", ">=", "<=");

  private PartitionScans() {}

  /// Returns empty unless the table is partitioned.
  static Optional<Relation> plan(Relation.Scan scan, List<Scalar> conditions) {
    if (!(scan.table() instanceof ChangeableTable table)
        || !table.description().definition().isPartitioned()) {
      return Optional.empty();
    }
    Split movable = Split.of(conditions, one -> !Scalars.hasSubquery(one));
    var inputs = new ArrayList<Relation>();
    for (Partitions.Relative leaf :
        table.description().partitions().orElseThrow().leaves().values()) {
      var own =
          new Relation.Scan(
              leaf.table(),
              scan.columns(),
              leaf.convert(scan.positions()),
              Access.all(leaf.table().indexes().getFirst()));
      List<Scalar> gates =
          movable.passed().stream().flatMap(one -> gate(own, leaf.table(), one).stream()).toList();
      if (!gates.contains(Scalar.Constant.FALSE)) {
        Relation rows = Pushdown.plan(own, movable.passed());
        inputs.add(
            Planner.exactly(
                gates.isEmpty()
                    ? rows
                    : new Relation.Join(
                        Relation.Join.Kind.INNER,
                        Pushdown.filter(Relation.Values.UNIT, gates),
                        rows,
                        Scalar.Constant.TRUE),
                scan.columns()));
      }
    }
    return Optional.of(
        Pushdown.filter(
            switch (inputs.size()) {
              case 0 -> new Relation.Values(scan.columns(), List.of());
              case 1 -> inputs.getFirst();
              default -> new Relation.Append(scan.columns(), inputs);
            },
            movable.failed()));
  }

  /// Returns a condition on values that are known before the scan, without which no row of a
  /// partition passes a comparison. For a constant, it is decided at once.
  private static Optional<Scalar> gate(Relation.Scan scan, ChangeableTable leaf, Scalar condition) {
    if (!(condition instanceof Scalar.Call call
        && call.function().kind() == Overload.Kind.OPERATOR
        && call.arguments().size() == 2
        && MIRRORED.containsKey(call.function().name()))) {
      return Optional.empty();
    }
    boolean isFirst = scan.columns().contains(Scalars.unlabeled(call.arguments().getFirst()));
    int index = scan.columns().indexOf(Scalars.unlabeled(call.arguments().get(isFirst ? 0 : 1)));
    Scalar value = call.arguments().get(isFirst ? 1 : 0);
    if (index < 0
        || scan.positions().get(index) == ChangeableTable.VERSION
        || !Scalars.columns(value).isEmpty()
        || !areComparedAlike(scan.columns().get(index).type().base(), value.type().base())) {
      return Optional.empty();
    }
    String operator =
        isFirst
            ? call.function().name()
            : Objects.requireNonNull(MIRRORED.get(call.function().name()));
    return leaf.description()
        .partitions()
        .orElseThrow()
        .mayHold(scan.positions().get(index), operator)
        .flatMap(test -> gate(test, value));
  }

  private static Optional<Scalar> gate(Predicate<Object> test, Scalar value) {
    if (value instanceof Scalar.Constant(_, _, Object known)) {
      return known != null && test.test(known)
          ? Optional.empty()
          : Optional.of(Scalar.Constant.FALSE);
    }
    Body.Unary<Object, Boolean> body = test::test;
    return Optional.of(
        new Scalar.Call(
            new Overload(
                Overload.Kind.FUNCTION,
                "partition_may_match",
                List.of(value.type()),
                BooleanType.BOOL,
                Overload.Volatility.IMMUTABLE,
                true,
                false,
                List.of(),
                List.of(),
                body),
            BooleanType.BOOL,
            value));
  }

  private static boolean areComparedAlike(Type<?> column, Type<?> value) {
    return column.equals(value)
        || (column instanceof IntegerType && value instanceof IntegerType)
        || (column.name().equals("varchar") && value.name().equals("text"));
  }
}
