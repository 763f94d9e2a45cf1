package meridian.sql.lower;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// The bound clauses of a SELECT while they are being lowered.
public final class SelectBlock {
  public final List<Field> fields = new ArrayList<>();
  public final List<Typed> distinctOn = new ArrayList<>();
  public final List<Sql> from = new ArrayList<>();
  public final List<Sql> where = new ArrayList<>();
  public final List<Sql> having = new ArrayList<>();
  public final List<Sql> qualify = new ArrayList<>();
  public final List<SortKey> order = new ArrayList<>();
  final List<Sql> groupBy = new ArrayList<>();
  public boolean isDistinct;
  public Sql limit = Sql.empty();
  public String lock = "";

  /// An item of ORDER BY.
  public record SortKey(Typed value, String direction) {
    public Sql sql() {
      return Sql.of("##", value, direction);
    }

    SortKey with(Typed other) {
      return new SortKey(other, direction);
    }
  }

  public void read(Relation relation) {
    from.add(relation.sql());
    where.addAll(relation.conditions());
  }

  /// The expressions that are evaluated after grouping.
  public Sql outputs() {
    return Sql.of(
        "#####",
        Field.values(fields),
        distinctOn,
        order.stream().map(SortKey::value).toList(),
        having,
        qualify);
  }

  public boolean isGrouped() {
    return !groupBy.isEmpty() || !having.isEmpty() || outputs().has(Sql.Trait.AGGREGATE);
  }

  /// Changes the select list and the keys of DISTINCT ON and ORDER BY.
  void mapValues(UnaryOperator<Typed> change) {
    fields.replaceAll(field -> field.with(change.apply(field.value())));
    distinctOn.replaceAll(change);
    order.replaceAll(key -> key.with(change.apply(key.value)));
  }

  void mapOutputs(UnaryOperator<Sql> change) {
    mapValues(value -> value.with(change.apply(value.sql())));
    having.replaceAll(change);
    qualify.replaceAll(change);
  }

  /// Moves the clauses that produce rows into a new block.
  SelectBlock detachInput() {
    var input = new SelectBlock();
    move(from, input.from);
    move(where, input.where);
    move(groupBy, input.groupBy);
    move(having, input.having);
    move(qualify, input.qualify);
    input.lock = lock;
    lock = "";
    return input;
  }

  static <T> void move(List<T> source, List<T> target) {
    target.addAll(source);
    source.clear();
  }

  public BoundQuery build() {
    Sql quantifier =
        isDistinct
            ? Sql.of("DISTINCT ")
            : distinctOn.isEmpty() ? Sql.empty() : Sql.of("DISTINCT ON (#) ", distinctOn);
    List<Sql> selected = fields.stream().map(field -> field.value().sql()).toList();
    List<Sql> keys =
        order.stream()
            .map(
                key ->
                    selected.contains(key.value.sql())
                        ? Sql.of("##", selected.indexOf(key.value.sql()) + 1, key.direction)
                        : key.sql())
            .toList();
    Sql body =
        Sql.of(
            "######",
            Sql.clause("FROM", ", ", from),
            Sql.clause("WHERE", " AND ", where),
            Sql.clause("GROUP BY", ", ", groupBy),
            Sql.clause("HAVING", " AND ", having),
            Sql.clause("QUALIFY", " AND ", qualify),
            Sql.clause("ORDER BY", ", ", keys));
    var query = new BoundQuery.Select(quantifier, List.copyOf(fields), body, limit, lock);
    // H2 would apply an outer condition before ROWNUM, and in place of QUALIFY.
    return !qualify.isEmpty()
            || body.has(Sql.Trait.ROW_NUMBER)
            || outputs().has(Sql.Trait.ROW_NUMBER)
        ? query.fenced()
        : query;
  }
}
