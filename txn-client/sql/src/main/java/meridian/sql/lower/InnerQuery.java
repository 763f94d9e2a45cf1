package meridian.sql.lower;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import meridian.sql.types.Type;

/// The select list of a query that a lowering puts beneath another one.
public final class InnerQuery {
  private final Lowering lowering;
  private final Source source;
  private final Map<Sql, Field> fields = new LinkedHashMap<>();

  public InnerQuery(Lowering lowering) {
    this.lowering = lowering;
    this.source = lowering.source("$inner");
  }

  /// Has the inner query compute a value, and returns the column that holds it.
  public Typed select(Typed value) {
    Field field =
        fields.computeIfAbsent(value.sql(), any -> new Field("$" + (fields.size() + 1), value));
    return source.column(field.name(), value.type());
  }

  /// Selects the parts of an expression that need the inner query's rows: the columns of some
  /// sources, and the subtrees outside subqueries that pass a test.
  public Sql selectParts(Sql tree, Set<Source> sources, Predicate<Sql> isInner) {
    return tree.replace(
        node -> {
          if (node instanceof Sql.Column column && sources.contains(column.source())) {
            return Optional.of(select(new Typed(column.type(), column)).sql());
          }
          if (isInner.test(node)) {
            return Optional.of(select(new Typed(Type.OTHER, node)).sql());
          }
          return node.trait() == Sql.Trait.SUBQUERY
              ? Optional.of(
                  Sql.node(
                      node.trait(),
                      node.parts().stream()
                          .map(part -> selectParts(part, sources, any -> false))
                          .toList()))
              : Optional.empty();
        });
  }

  public List<Field> fields() {
    return fields.isEmpty()
        ? List.of(new Field("$0", Typed.of(Type.INT4, "0")))
        : List.copyOf(fields.values());
  }

  /// Returns the table that the outer query reads, given a query of [#fields].
  public Relation table(BoundQuery query) {
    return lowering.derive(query, source, lowering.place() != Place.STATEMENT);
  }

  /// Returns a table whose rows are computed once, at its first read.
  public Relation materialized(SelectBlock block) {
    block.fields.addAll(fields());
    return Lowering.read(lowering.apply(block.build().sql(), fields()), source);
  }

  Relation table(SelectBlock block) {
    block.fields.addAll(fields());
    return table(block.build());
  }
}
