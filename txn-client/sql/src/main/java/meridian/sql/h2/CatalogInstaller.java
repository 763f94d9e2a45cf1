package meridian.sql.h2;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Ddl;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintActionType;
import org.h2.constraint.ConstraintReferential;
import org.h2.constraint.ConstraintUnique;
import org.h2.engine.NullsDistinct;
import org.h2.index.IndexType;
import org.h2.table.IndexColumn;
import org.h2.table.TableView;

/// Loads a catalog into H2 exactly as stored: indexes keep their numbers, and each constraint keeps
/// its original index.
record CatalogInstaller(Engine engine, KvSchema schema, Catalog catalog) {
  /// @return the error message of each expression that cannot be compiled, by its text
  SortedMap<String, String> install() throws SQLException {
    var late = new DeferredExpressions(engine);
    for (Definition.Sequence sequence : catalog.all(Definition.Sequence.class)) {
      engine.execute(Ddl.create(sequence));
      engine.sequences().add(schema.findSequence(sequence.name()), sequence);
    }
    List<TableDefinition> tables = catalog.all(TableDefinition.class);
    for (TableDefinition table : tables) {
      schema.expect(Optional.of(table));
      try {
        engine.execute(FunctionAliases.ofTable(Ddl.createColumns(table, catalog)));
      } catch (SQLException notYet) {
        late.createTable(table, catalog);
      } finally {
        schema.expect(Optional.empty());
      }
      table(table).setComment(table.comment());
      addIndexes(table);
      for (var check : table.constraints(ConstraintDefinition.Check.class)) {
        try {
          engine.execute(FunctionAliases.ofTable(Ddl.add(table, check)));
        } catch (SQLException notYet) {
          late.addCheck(table, check);
        }
      }
    }
    tables.forEach(this::addForeignKeys);
    var viewsDone = new HashSet<Long>();
    for (ViewDefinition view : catalog.all(ViewDefinition.class)) {
      addView(view, viewsDone);
    }
    return late.install();
  }

  private void addIndexes(TableDefinition definition) {
    KvTable table = table(definition);
    engine.withMeta(
        () -> {
          for (IndexDefinition index : definition.indexes()) {
            if (index.computed().isPresent()) {
              table.indexes().load(index);
              continue;
            }
            IndexColumn[] columns = columns(table, index.places());
            IndexType type = type(index.kind(), columns.length);
            type.setBelongsToConstraint(index.isOfConstraint());
            if (type.isPrimaryKey()) {
              Arrays.stream(columns).forEach(column -> column.column.setPrimaryKey(true));
            }
            table.adopt(
                engine.session(),
                new KvIndex(
                    table,
                    index.number(),
                    engine.database().allocateObjectId(),
                    index.name(),
                    columns,
                    type.isUnique() ? columns.length : 0,
                    type,
                    index.isFilled()));
          }
          definition.constraints(ConstraintDefinition.Unique.class).forEach(key -> add(table, key));
        });
  }

  private void add(KvTable table, ConstraintDefinition.Unique unique) {
    KvIndex index = table.index(unique.index()).orElseThrow();
    // A UNIQUE constraint on the primary key's columns shares the primary index. That index has no
    // NULLS DISTINCT setting to copy, so use the default.
    NullsDistinct nulls =
        index.getIndexType().isPrimaryKey() && !unique.isPrimary()
            ? NullsDistinct.DISTINCT
            : index.getIndexType().getNullsDistinct();
    add(
        table,
        new ConstraintUnique(
            schema,
            engine.database().allocateObjectId(),
            unique.name(),
            table,
            unique.isPrimary(),
            columns(table, unique.places()),
            index,
            isOwner(table, index),
            nulls));
  }

  private void addForeignKeys(TableDefinition definition) {
    KvTable table = table(definition);
    var keys = definition.constraints(ConstraintDefinition.ForeignKey.class);
    engine.withMeta(() -> keys.forEach(key -> add(table, key)));
  }

  private void add(KvTable table, ConstraintDefinition.ForeignKey key) {
    KvTable parent = table((TableDefinition) catalog.get(key.parent()));
    KvIndex index = table.index(key.index()).orElseThrow();
    var constraint =
        new ConstraintReferential(schema, engine.database().allocateObjectId(), key.name(), table);
    constraint.setColumns(columns(table, key.places()));
    constraint.setIndex(index, isOwner(table, index));
    constraint.setRefTable(parent);
    constraint.setRefColumns(columns(parent, key.parentPlaces()));
    constraint.setRefConstraint((ConstraintUnique) schema.getConstraint(key.key()));
    constraint.setDeleteAction(ConstraintActionType.valueOf(key.onDelete().name()));
    constraint.setUpdateAction(ConstraintActionType.valueOf(key.onUpdate().name()));
    parent.addConstraint(constraint);
    add(table, constraint);
  }

  private void add(KvTable table, Constraint constraint) {
    engine.database().addSchemaObject(engine.session(), constraint);
    table.addConstraint(constraint);
  }

  /// Returns whether the constraint being created owns an index. An index created for constraints
  /// belongs to the first that uses it.
  private static boolean isOwner(KvTable table, KvIndex index) {
    if (!index.getIndexType().getBelongsToConstraint()) {
      return false;
    }
    for (Constraint other : table.getConstraints()) {
      if (other.getTable().equals(table) && other.usesIndex(index)) {
        return false;
      }
    }
    return true;
  }

  /// Creates a view, after the views that it reads.
  private void addView(ViewDefinition view, Set<Long> viewsDone) throws SQLException {
    if (viewsDone.add(view.number())) {
      for (ViewDefinition other : catalog.viewsReadBy(view)) {
        addView(other, viewsDone);
      }
      engine.execute(Ddl.create(view));
      var made = (TableView) schema.getTableOrView(engine.session(), view.name());
      made.setComment(view.comment());
      schema.number(made, view.number());
    }
  }

  private KvTable table(TableDefinition definition) {
    return (KvTable) schema.getTableOrView(engine.session(), definition.name());
  }

  private static IndexColumn[] columns(KvTable table, List<Integer> places) {
    // information_schema.key_column_usage reads the names, which IndexColumn.wrap leaves out.
    IndexColumn[] columns =
        places.stream()
            .map(place -> new IndexColumn(table.columnAt(place).orElseThrow().getName()))
            .toArray(IndexColumn[]::new);
    IndexColumn.mapColumns(columns, table);
    return columns;
  }

  static IndexType type(IndexDefinition.Kind kind, int columns) {
    return switch (kind) {
      case PLAIN -> IndexType.createNonUnique(true);
      case PRIMARY -> IndexType.createPrimaryKey(true, false);
      case UNIQUE -> IndexType.createUnique(true, false, columns, NullsDistinct.DISTINCT);
      case UNIQUE_WITH_NULL ->
          IndexType.createUnique(true, false, columns, NullsDistinct.NOT_DISTINCT);
      case UNIQUE_BUT_ALL_NULL ->
          IndexType.createUnique(true, false, columns, NullsDistinct.ALL_DISTINCT);
    };
  }
}
