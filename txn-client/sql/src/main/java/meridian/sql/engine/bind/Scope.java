package meridian.sql.engine.bind;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.SqlState;

/// The names that an expression can see: those of its own query, and then those further out.
record Scope(
    Optional<Scope> outer,
    Level level,
    List<Source> sources,
    Map<String, WithQuery> withQueries,
    Clause clause) {

  static Scope outermost() {
    return new Scope(Optional.empty(), new Level(), List.of(), Map.of(), Clause.FROM);
  }

  /// Returns the scope of a query within this one.
  Scope inner() {
    return inner(Map.of());
  }

  Scope inner(Map<String, WithQuery> queries) {
    return new Scope(Optional.of(this), new Level(), List.of(), queries, Clause.FROM);
  }

  Scope seeing(List<Source> visible) {
    return new Scope(outer, level, visible, withQueries, clause);
  }

  Scope in(Clause place) {
    return new Scope(outer, level, sources, withQueries, place);
  }

  Optional<Scalar> column(String name) {
    return ownColumn(name).or(() -> outer.flatMap(scope -> scope.column(name)));
  }

  Optional<Scalar> ownColumn(String name) {
    return only(
        sources.stream().filter(Source::showsColumns).flatMap(source -> source.find(name)), name);
  }

  static Optional<Scalar> only(Stream<Scalar> matches, String name) {
    return matches.reduce(
        (_, _) -> {
          throw SqlState.AMBIGUOUS_COLUMN.error("column reference \"%s\" is ambiguous", name);
        });
  }

  Optional<Source> findSource(List<String> name) {
    return sources.stream()
        .filter(source -> source.isNamed(name))
        .reduce(
            (_, _) -> {
              throw SqlState.AMBIGUOUS_ALIAS.error(
                  "table reference \"%s\" is ambiguous", name.getLast());
            })
        .or(() -> outer.flatMap(scope -> scope.findSource(name)));
  }

  Source source(List<String> name) {
    return findSource(name)
        .orElseThrow(
            () ->
                SqlState.UNDEFINED_TABLE.error(
                    "missing FROM-clause entry for table \"%s\"", name.getLast()));
  }

  /// Whether any visible item of FROM has rows of a named type, as a table has.
  boolean hasTable() {
    return sources.stream()
            .flatMap(source -> source.wholeRow().stream())
            .anyMatch(row -> row.type().category() == Category.COMPOSITE)
        || outer.filter(Scope::hasTable).isPresent();
  }

  Optional<Scalar> mergeAction() {
    return level.mergeAction.or(() -> outer.flatMap(Scope::mergeAction));
  }

  Optional<WithQuery> withQuery(String name) {
    return Optional.ofNullable(withQueries.get(name))
        .or(() -> outer.flatMap(scope -> scope.withQuery(name)));
  }

  /// Whether a WITH clause lies between this scope and one further out.
  boolean hasWithBelow(Scope other) {
    return !level.equals(other.level)
        && (!withQueries.isEmpty() || outer.filter(scope -> scope.hasWithBelow(other)).isPresent());
  }

  /// Returns the query to which an aggregate belongs: the innermost one whose columns or aggregates
  /// it reads.
  Scope ownerOf(BitSet columns) {
    return Stream.iterate(
            Optional.of(this), Optional::isPresent, scope -> scope.flatMap(Scope::outer))
        .map(Optional::orElseThrow)
        .filter(
            scope -> scope.level.inputs.intersects(columns) || scope.level.hasAggregateIn(columns))
        .findFirst()
        .orElse(this);
  }
}
