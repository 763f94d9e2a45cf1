package meridian.sql.lower;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.Type;

/// Lowers GROUP BY and grouping sets.
///
/// H2 finds a key in the select list by its text, ignoring case, or even by its label, and never
/// within a larger expression. So each use of a computed key becomes the aggregate
/// `ANY_VALUE(key)`, and the key itself is disguised.
///
/// @param equalityKey maps a value to one that H2 compares correctly
public record Grouping(Lowering lowering, UnaryOperator<Typed> equalityKey) {
  public void apply(SelectBlock block, List<List<Typed>> sets) {
    if (sets.size() > 1 || block.outputs().has(Sql.Trait.GROUPING)) {
      bySets(block, sets);
    } else {
      byKeys(block, sets.getFirst());
    }
  }

  private void byKeys(SelectBlock block, List<Typed> keys) {
    var labels = new TreeSet<String>(String.CASE_INSENSITIVE_ORDER);
    block.fields.forEach(field -> labels.addAll(List.of(field.name(), field.label())));
    Set<Sql> selected =
        block.fields.stream().map(field -> field.value().sql()).collect(Collectors.toSet());
    var computed = new HashSet<Sql>();
    for (Typed key : new LinkedHashSet<>(keys)) {
      Typed compared = equalityKey.apply(key);
      boolean isSelected = selected.contains(key.sql());
      if ((key.has(Sql.Trait.VOLATILE) && isSelected)
          || (compared.sql() instanceof Sql.Column column
              && (isSelected || !labels.contains(column.name())))) {
        block.groupBy.add(key.sql());
      } else if (!key.sql().isConstant()) {
        computed.add(key.sql());
        block.groupBy.add(disguised(compared, labels));
      }
    }
    block.mapOutputs(
        output ->
            output.replace(
                node ->
                    computed.contains(node)
                        ? Optional.of(Sql.of("ANY_VALUE(#)", node).marked(Sql.Trait.AGGREGATE))
                        : Optional.of(node)
                            .filter(
                                kept ->
                                    kept.trait() == Sql.Trait.AGGREGATE
                                        || kept.trait() == Sql.Trait.SUBQUERY)));
    if (block.groupBy.isEmpty()) {
      block.groupBy.add(Sql.of(keys.isEmpty() ? "()" : "NULLIF(CURRENT_DATE, NULL)"));
    }
  }

  private static Sql disguised(Typed key, Set<String> labels) {
    if (labels.contains("nullif")) {
      return Sql.of("ARRAY_SLICE(ARRAY[#], 1, 1)", key);
    }
    // H2 might fold a key to an integer, and read that as a position when it parses its own text.
    return key.sql().startsWith("NULLIF(") ? key.sql() : Sql.of("NULLIF(#, NULL)", key);
  }

  /// Computes the keys and aggregates in a union with one operand for each set.
  private void bySets(SelectBlock block, List<List<Typed>> sets) {
    if (sets.size() > 1 && Sql.of("##", block.from, block.where).has(Sql.Trait.VOLATILE)) {
      throw SqlError.unsupported(
          "a volatile condition with several grouping sets", "filter the rows in a subquery");
    }
    var keys = new HashMap<Sql, Typed>();
    sets.forEach(set -> set.forEach(key -> keys.put(key.sql(), key)));
    Set<Source> sources = Sql.join("", block.from).sources();
    var groups = new InnerQuery(lowering);
    block.mapValues(value -> keys.containsKey(value.sql()) ? groups.select(value) : value);
    block.mapOutputs(
        output ->
            groups.selectParts(
                output,
                sources,
                node ->
                    (keys.containsKey(node) && !node.isConstant())
                        || node.trait() == Sql.Trait.AGGREGATE
                        || node.trait() == Sql.Trait.GROUPING));
    var operands = new ArrayList<BoundQuery>();
    for (List<Typed> set : sets) {
      Set<Sql> present = set.stream().map(Typed::sql).collect(Collectors.toSet());
      var operand = new SelectBlock();
      operand.from.addAll(block.from);
      operand.where.addAll(block.where);
      for (Field field : groups.fields()) {
        Sql value = field.value().sql();
        if (value.trait() == Sql.Trait.GROUPING) {
          operand.fields.add(
              field.with(Typed.of(Type.INT4, "#", mask(value.parts(), keys.keySet(), present))));
        } else {
          Typed key = keys.get(value);
          operand.fields.add(
              key == null || present.contains(value)
                  ? field
                  : field.with(Typed.NULL.cast(key.type())));
        }
      }
      byKeys(operand, set);
      operands.add(operand.build());
    }
    block.from.clear();
    block.where.clear();
    SelectBlock.move(block.having, block.where);
    block.read(
        groups.table(
            new BoundQuery.Combined("UNION ALL", operands, groups.fields(), Sql.empty()).fenced()));
  }

  /// The value of `GROUPING(arguments)`: a bit for each argument that the set lacks.
  private static int mask(List<Sql> arguments, Set<Sql> keys, Set<Sql> present) {
    int mask = 0;
    for (Sql argument : arguments) {
      if (!keys.contains(argument)) {
        throw new SqlError("42803", "the arguments of GROUPING must be grouping expressions");
      }
      mask = mask << 1 | (present.contains(argument) ? 0 : 1);
    }
    return mask;
  }
}
