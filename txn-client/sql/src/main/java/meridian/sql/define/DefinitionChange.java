package meridian.sql.define;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.bind.BoundDefinition;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.dialect.ConstraintNames;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.RoutineAction;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.Statement;

/// The work of one schema change before and after H2 runs its statement.
///
/// @param names resolves names in the catalog before the change
/// @param allowsGlobalKeys whether `default_tablespace` names `pg_default`, as `pg_dump` does in
///   place of an index's TABLESPACE clause
public record DefinitionChange(
    BoundDefinition bound, CatalogNames names, Profile profile, boolean allowsGlobalKeys) {
  Catalog before() {
    return names.path().catalog();
  }

  String subject() {
    return bound.subject();
  }

  public Statement.Utility statement() {
    return bound.statement();
  }

  public List<SchemaAction> actions() {
    return statement().actions();
  }

  /// Returns a column of the subject before the change.
  Optional<ColumnDefinition> oldColumn(String name) {
    return before().table(subject()).flatMap(table -> table.columnNamed(name));
  }

  boolean isConditional() {
    return bound.statement().isConditional();
  }

  /// Whether IF EXISTS or IF NOT EXISTS leaves nothing to do.
  private boolean isSkipped() {
    return isConditional()
        && !subject().isEmpty()
        && (bound.statement().createsSubject()
            ? before().named(subject()).isPresent()
            : !hasSubject());
  }

  private boolean hasSubject() {
    return before().hasRelation(subject()) || tableOfKey().isPresent();
  }

  /// Returns the table that has a key constraint with the subject's name. In PostgreSQL, that is
  /// also the name of the key's index.
  Optional<TableDefinition> tableOfKey() {
    List<String> name = bound.statement().subject();
    return names.path().candidates(name).stream()
        .flatMap(
            stored ->
                before().all(TableDefinition.class).stream().filter(table -> hasKey(table, stored)))
        .findFirst();
  }

  private boolean hasKey(TableDefinition table, String stored) {
    return table.constraints(ConstraintDefinition.Unique.class).stream()
        .map(key -> before().sibling(table.name(), ConstraintNames.shown(table, key.name())))
        .anyMatch(stored::equalsIgnoreCase);
  }

  /// Returns the statements that H2 must run first.
  public List<String> prerequisites() {
    statement()
        .actions(SchemaAction.Expect.class)
        .forEach(new KindCheck(names.path(), profile)::check);
    if (profile == Profile.GATEWAY) {
      new TargetCheck(this).run();
    }
    if (statement().actions(SchemaAction.Rename.class).stream()
        .anyMatch(rename -> rename.kind() == SchemaAction.ObjectKind.INDEX)) {
      names.index(bound.statement().subject());
    }
    if (isSkipped()) {
      return List.of();
    }
    if (bound.statement().parts().isEmpty() && !subject().isEmpty() && !hasSubject()) {
      throw CatalogNames.noRelation(subject());
    }
    new MaterializedViewEdits(this).checkTargets();
    return Stream.concat(
            new TypeChanges(this).prerequisites(),
            actions().stream().flatMap(new Prerequisites(this)::of))
        .distinct()
        .toList();
  }

  /// Completes the catalog that H2's statements have produced.
  public Catalog completed(Catalog extracted) {
    if (isSkipped()) {
      return extracted;
    }
    var relations = new RelationEdits(this);
    var sequences = new SequenceEdits(this);
    Catalog catalog = relations.declare(sequences.dropOrphans(extracted));
    new TypeChanges(this).check(catalog);
    RelationEdits.checkAddressKeys(catalog);
    for (SchemaAction action : actions()) {
      if (action instanceof SchemaAction.OnAuxiliary edit) {
        catalog = new AuxiliaryEdits(this, catalog).apply(edit);
        catalog = new FunctionEdits(this, catalog).withoutOrphans(edit);
      } else if (action instanceof RoutineAction edit) {
        catalog = new TriggerEdits(this, catalog).apply(edit);
      } else if (action instanceof SchemaAction.OnSequence edit) {
        catalog = sequences.apply(edit, catalog);
      } else if (action instanceof SchemaAction.Rename rename) {
        catalog = relations.rename(rename, catalog);
      } else if (action instanceof SchemaAction.RenameColumn rename) {
        catalog = relations.renameColumn(rename, catalog);
      } else if (action instanceof SchemaAction.Defer edit) {
        catalog = new TimingEdits(this).apply(edit, catalog);
      }
    }
    new PlacementCheck(this).run(catalog);
    catalog = new TriggerEdits(this, catalog).followingTables();
    return RelationEdits.withoutUnusedKeys(new MaterializedViewEdits(this).completed(catalog));
  }
}
