package meridian.sql.engine.define;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.Temporary;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SchemaStatement.Kind;
import meridian.sql.syntax.SqlError;

/// Creates and replaces views.
record Views(Draft draft) {
  /// Applies the list of column names that may follow the name of a view or a table.
  static List<Field> renamed(List<Field> fields, List<String> names) {
    if (names.size() > fields.size()) {
      throw SqlState.SYNTAX_ERROR.error("more column names were specified than there are columns");
    }
    return IntStream.range(0, fields.size())
        .mapToObj(i -> i < names.size() ? fields.get(i).named(names.get(i)) : fields.get(i))
        .toList();
  }

  void create(SchemaStatement.CreateView statement) {
    Normalizer.Selection query = draft.normalizer().query(statement.query());
    List<Field> fields = renamed(query.fields(), statement.columns());
    List<String> columns = fields.stream().map(Field::name).toList();
    QualifiedName name = name(statement.name(), query.relations());
    Optional<ViewDefinition> old =
        draft
            .names()
            .relation(name)
            .filter(_ -> statement.replaces())
            .map(
                _ ->
                    (ViewDefinition)
                        draft
                            .lookup()
                            .relation(List.of(name.schema(), name.name()), Kind.VIEW)
                            .definition());
    old.ifPresent(view -> checkReplacement(view, fields, query.relations()));
    Naming.requireDistinctColumns(columns);
    fields.forEach(Columns::requireConcrete);
    if (old.isEmpty()) {
      draft.naming().requireFreeRelation(name);
      draft.naming().requireFreeType(name);
    }
    draft.put(
        new ViewDefinition(
            old.map(ViewDefinition::number).orElse(draft.nextNumber(name)),
            name.stored(),
            columns,
            query.stored(),
            query.relations(),
            old.map(ViewDefinition::comment).orElse(""),
            List.of()));
  }

  /// A view that reads a temporary relation is temporary itself.
  private QualifiedName name(List<String> written, List<Long> relations) {
    QualifiedName name = draft.naming().created(written);
    if (Temporary.has(name) || relations.stream().noneMatch(Temporary::has)) {
      return name;
    }
    draft.notice("view \"" + name.name() + "\" will be a temporary view");
    if (written.size() > 1) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "cannot create temporary relation in non-temporary schema");
    }
    return draft.naming().in(Temporary.SCHEMA, name.name());
  }

  private void checkReplacement(ViewDefinition old, List<Field> fields, List<Long> relations) {
    // The types of a view that could not be translated are unknown, and replacing it is the remedy.
    boolean keepsColumns =
        StoredSql.isCurrent(old.query())
            ? Collections.indexOfSubList(
                    fields, draft.catalog().view(old).rowType().fields().orElseThrow())
                == 0
            : Collections.indexOfSubList(fields.stream().map(Field::name).toList(), old.columns())
                == 0;
    if (!keepsColumns) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "cannot drop columns from view \"%s\", or change their names or types", old.name());
    }
    if (StoredSql.isCurrent(old.query())) {
      List<Field> former = draft.catalog().view(old).rowType().fields().orElseThrow();
      for (int i = 0; i < former.size(); i++) {
        if (former.get(i).collation() != fields.get(i).collation()) {
          throw SqlState.INVALID_TABLE_DEFINITION.error(
              "cannot change collation of view column \"%s\"", former.get(i).name());
        }
      }
    }
    if (!Collections.disjoint(relations, readers(draft.stored(), Set.of(old.number())))) {
      throw SqlError.unsupported("a view that reads itself", "use WITH RECURSIVE");
    }
  }

  /// Returns some relations, and all views that read them directly or through other views.
  static Set<Long> readers(Catalog stored, Set<Long> relations) {
    var found = new TreeSet<>(relations);
    List<ViewDefinition> views = stored.all(ViewDefinition.class);
    for (int size = 0; size < found.size(); ) {
      size = found.size();
      views.stream()
          .filter(view -> !Collections.disjoint(view.tables(), found))
          .forEach(view -> found.add(view.number()));
    }
    return found;
  }
}
