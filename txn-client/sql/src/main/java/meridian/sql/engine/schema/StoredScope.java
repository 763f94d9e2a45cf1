package meridian.sql.engine.schema;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.catalog.View;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.upgrade.kept.FormerFunctions;
import meridian.sql.syntax.Identifiers;

/// Resolves the names in a stored text, where a user's object is found only by its number.
///
/// @param relations the columns that the relations of a stored query had when it was written
record StoredScope(BoundCatalog catalog, Map<Long, List<StoredQuery.Column>> relations)
    implements Catalog {
  private Optional<Definition> find(List<String> name) {
    OptionalLong number =
        name.size() == 2 ? StoredSql.number(name.getFirst()) : OptionalLong.empty();
    return number.isPresent()
        ? Optional.ofNullable(catalog.stored().definitions().get(number.getAsLong()))
        : Optional.empty();
  }

  @Override
  public boolean hasSchema(String name) {
    return StoredSql.number(name).isPresent();
  }

  @Override
  public Optional<Type<?>> type(List<String> name) {
    return find(name).filter(found -> !(found instanceof Definition.Routine)).map(catalog::type);
  }

  @Override
  public Optional<Table> table(List<String> name) {
    return find(name).flatMap(catalog::asTable);
  }

  @Override
  public Optional<View> view(List<String> name) {
    return find(name)
        .filter(ViewDefinition.class::isInstance)
        .map(view -> catalog.view((ViewDefinition) view));
  }

  @Override
  public Optional<List<FormerColumn>> formerColumns(List<String> name) {
    return find(name)
        .map(
            relation -> {
              List<Integer> places =
                  StoredQuery.columns(relation).stream().map(StoredQuery.Column::place).toList();
              return requireNonNull(relations.get(relation.number())).stream()
                  .map(
                      one ->
                          new FormerColumn(
                              one.name(),
                              IntStream.of(places.indexOf(one.place()))
                                  .filter(position -> position >= 0)
                                  .findFirst()))
                  .toList();
            });
  }

  @Override
  public List<Overload> functions(List<String> name) {
    if (find(name).orElse(null) instanceof Definition.Routine function) {
      return List.of(catalog.function(function));
    }
    var sequences =
        new SequenceFunctions(
            text ->
                find(Identifiers.parts(text)).orElse(null) instanceof Definition.Sequence sequence
                    ? sequence
                    : catalog.sequence(text));
    return Relation.concat(sequences.named(name), FormerFunctions.named(name));
  }
}
