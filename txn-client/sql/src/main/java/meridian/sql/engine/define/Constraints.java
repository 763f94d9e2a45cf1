package meridian.sql.engine.define;

import static meridian.sql.engine.types.NumericType.NUMERIC;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.Action;
import meridian.sql.catalog.ConstraintDefinition.Unique;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.CitextType;
import meridian.sql.engine.types.FloatType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.ConstraintTiming;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.TableElement;

/// Adds the constraints of a table.
record Constraints(Draft draft) {
  /// Makes the checks of a new table's keys that PostgreSQL makes before it looks at anything else.
  static void checkKeys(List<TableElement.Constraint> constraints, List<String> columns) {
    boolean hasPrimary = false;
    for (TableElement.Constraint constraint : constraints) {
      if (constraint instanceof TableElement.KeyOfIndex) {
        throw SqlState.FEATURE_NOT_SUPPORTED.error("cannot use an existing index in CREATE TABLE");
      }
      if (constraint instanceof TableElement.Key key) {
        if (hasPrimary && key.isPrimary()) {
          throw secondPrimaryKey();
        }
        hasPrimary |= key.isPrimary();
        for (String column : key.columns()) {
          if (!columns.contains(column) && !Naming.isSystemColumn(column)) {
            throw SqlState.UNDEFINED_COLUMN.error(
                "column \"%s\" named in key does not exist", column);
          }
        }
        Naming.requireDistinctColumns(key.columns());
      }
    }
  }

  private static SqlError secondPrimaryKey() {
    return SqlState.INVALID_TABLE_DEFINITION.error(
        "multiple primary keys for a table are not allowed");
  }

  /// Adds the constraints of a new table or column in PostgreSQL's order, which decides their
  /// names.
  void addAll(long table, List<TableElement.Constraint> constraints) {
    constraints.stream()
        .filter(TableElement.Check.class::isInstance)
        .forEach(one -> add(table, one));
    distinctKeys(constraints).forEach(one -> add(table, one));
    constraints.stream()
        .filter(TableElement.ForeignKey.class::isInstance)
        .forEach(one -> add(table, one));
  }

  /// Equal keys become one, which is primary if any is, and has the first name.
  private static Collection<TableElement.Key> distinctKeys(
      List<TableElement.Constraint> constraints) {
    var distinct = new LinkedHashMap<List<Object>, TableElement.Key>();
    constraints.stream()
        .filter(TableElement.Key.class::isInstance)
        .map(TableElement.Key.class::cast)
        .sorted(Comparator.comparing(key -> !key.isPrimary()))
        .forEach(
            key ->
                distinct.merge(
                    List.of(
                        key.columns(),
                        key.options().included(),
                        key.options().areNullsEqual(),
                        key.options().timing()),
                    key,
                    (first, next) ->
                        new TableElement.Key(
                            first.name().or(next::name),
                            first.isPrimary(),
                            first.columns(),
                            first.options())));
    return distinct.values();
  }

  void add(long table, TableElement.Constraint constraint) {
    switch (constraint) {
      case TableElement.Check check -> add(draft.table(table), check);
      case TableElement.Key key -> add(draft.table(table), key);
      case TableElement.KeyOfIndex key -> add(draft.table(table), key);
      case TableElement.ForeignKey key -> add(draft.table(table), key);
    }
  }

  /// The catalog makes the names of constraints distinct across all tables.
  String stored(String name) {
    String stored = DistinctNames.forConstraint(name, draft.stored());
    draft.constraintNames.put(stored, Optional.empty());
    return stored;
  }

  private void add(TableDefinition table, TableElement.Check check) {
    TableDescription description = draft.description(table.number());
    Normalizer.Expression condition =
        draft
            .normalizer()
            .expression(
                check.expression(),
                List.of(TableRules.row(description)),
                Optional.of(TableRules.CONDITION));
    List<String> read =
        Scalars.columns(condition.value()).stream()
            .mapToObj(position -> description.columns().get(position).field().name())
            .toList();
    String name =
        check
            .name()
            .orElseGet(
                () ->
                    draft
                        .naming()
                        .constraint(
                            draft.names().of(table), read.size() == 1 ? read : List.of(), "check"));
    draft.naming().requireFreeConstraint(table, name);

    String text = ExpiryPolicy.storedForm(table, name, condition.stored());
    draft.put(table.plus(new ConstraintDefinition.Check(stored(name), text, !check.isNotValid())));
  }

  private void add(TableDefinition table, TableElement.Key key) {
    Naming.requireDistinctColumns(key.columns());
    List<Integer> places = Lookup.places(table, key.columns());
    List<Integer> included = Lookup.places(table, key.options().included());
    ConstraintTiming timing = key.options().timing();
    if (timing.isDeferrable()
        && (key.options().areNullsEqual() || table.placement() instanceof Placement.ByColumn)) {
      throw SqlError.unsupported(
          "a deferrable key with NULLS NOT DISTINCT, or of rows that are placed by a column",
          "leave DEFERRABLE out");
    }
    if (key.isPrimary() && table.primaryKey().isPresent()) {
      throw secondPrimaryKey();
    }
    var indexes = new Indexes(draft);
    indexes.checkKeys(
        places.stream().map(place -> draft.catalog().field(table.columnAt(place))).toList());
    QualifiedName owner = draft.names().of(table);
    String name =
        key.name()
            .orElseGet(
                () ->
                    key.isPrimary()
                        ? draft.naming().key(owner, List.of(), "pkey")
                        : draft
                            .naming()
                            .key(
                                owner,
                                Relation.concat(key.columns(), key.options().included()),
                                "key"));
    QualifiedName indexName = draft.naming().in(owner.schema(), name);
    draft.naming().requireFreeRelation(indexName);
    draft.naming().requireFreeConstraint(table, name);

    boolean isNew = draft.before.stored().table(table.number()).isEmpty();
    int number =
        key.isPrimary() && isNew && !timing.isDeferrable()
            ? IndexDefinition.ROWS
            : table.indexesUsed() + 1;
    IndexDefinition.Kind kind =
        timing.isDeferrable()
            ? IndexDefinition.Kind.PLAIN
            : key.isPrimary() ? IndexDefinition.Kind.PRIMARY : Indexes.unique(key.options());
    indexes.add(
        table,
        new IndexDefinition(
            number,
            indexName.stored(),
            kind,
            places,
            true,
            true,
            Optional.empty(),
            IndexDeclaration.NONE.including(included)),
        key.options().tablespace());
    attach(
        table.number(), new Unique(stored(name), places, number, key.isPrimary(), timing), false);
  }

  /// @param hasIndex whether the statement names an existing index, to spare a large table the work
  private void attach(long table, Unique key, boolean hasIndex) {
    draft.edit(
        table,
        old ->
            old.plus(key)
                .mapColumns(
                    column ->
                        key.isPrimary() && key.places().contains(column.place())
                            ? column.nullable(false)
                            : column));
    // The copy stores the rows by the new key. Without one, the key has an index like any other.
    if (key.isPrimary()
        && !key.timing().isDeferrable()
        && draft
            .before
            .stored()
            .table(table)
            .filter(
                old -> (!hasIndex && draft.sizes.canCopyAnyTable()) || !draft.sizes.isLarge(old))
            .isPresent()) {
      var _ = draft.copy(table);
    }
  }

  private void add(TableDefinition table, TableElement.KeyOfIndex key) {
    String schema = draft.names().of(table).schema();
    Names.Entry entry =
        draft
            .names()
            .relation(new QualifiedName(schema, key.index()))
            .orElseThrow(
                () -> SqlState.UNDEFINED_OBJECT.error("index \"%s\" does not exist", key.index()));
    IndexDefinition index =
        entry
            .index()
            .orElseThrow(
                () -> SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is not an index", key.index()));
    if (index.isOfConstraint()
        || entry.definition().number() != table.number()
        || !index.isFilled()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "index \"%s\" belongs to a constraint or another table, or is unfinished", key.index());
    }
    if (index.kind() == IndexDefinition.Kind.PLAIN || index.computed().isPresent()) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "\"%s\" is not a unique index on whole columns of all rows", key.index());
    }
    if (key.isPrimary() && table.primaryKey().isPresent()) {
      throw secondPrimaryKey();
    }
    if (key.isPrimary() && index.kind() != IndexDefinition.Kind.UNIQUE) {
      throw SqlError.unsupported(
          "a primary key from an index with NULLS NOT DISTINCT", "name its columns");
    }
    String name = key.name().orElse(key.index());
    QualifiedName indexName = draft.naming().in(schema, name);
    if (!name.equals(key.index())) {
      draft.naming().requireFreeRelation(indexName);
    }
    draft.naming().requireFreeConstraint(table, name);
    new Comments(draft).rename(table, Definition.Comment.INDEX, key.index(), name);
    var owned =
        new IndexDefinition(
            index.number(),
            indexName.stored(),
            key.isPrimary() ? IndexDefinition.Kind.PRIMARY : index.kind(),
            index.places(),
            true,
            true,
            Optional.empty(),
            index.declared());
    draft.put(
        table
            .replacing(index, owned)
            .keepConstraints(
                one -> !(one instanceof Unique implied && implied.index() == index.number())));
    attach(
        table.number(),
        new Unique(stored(name), index.places(), index.number(), key.isPrimary()),
        true);
    draft.set(DistinctNames.relinked(draft.stored()));
  }

  private void add(TableDefinition table, TableElement.ForeignKey written) {
    String name =
        written
            .name()
            .orElseGet(
                () ->
                    draft.naming().constraint(draft.names().of(table), written.columns(), "fkey"));
    draft.naming().requireFreeConstraint(table, name);
    TableDefinition parent = draft.lookup().table(written.parent());
    checkPersistence(table, parent);
    if (table.isPartitioned()
        && (draft.leavesPartitions
            || (written.isNotValid() && draft.before.stored().table(table.number()).isPresent()))) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "cannot use ONLY or NOT VALID for a foreign key on partitioned table \"%s\"",
          table.name());
    }
    List<Integer> places = Lookup.places(table, written.columns());
    List<Integer> parentPlaces =
        written.parentColumns().isEmpty()
            ? parent
                .primaryKey()
                .orElseThrow(
                    () ->
                        SqlState.UNDEFINED_OBJECT.error(
                            "there is no primary key for referenced table \"%s\"", parent.name()))
                .places()
            : Lookup.places(parent, written.parentColumns());
    if (written.parentColumns().isEmpty() && parent.immediatePrimaryKey().isEmpty()) {
      throw deferrableParent(parent);
    }
    List<Integer> cleared = Lookup.places(table, written.cleared()).stream().distinct().toList();
    if (!places.containsAll(cleared)) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error(
          "a column referenced in ON DELETE SET action must be part of foreign key");
    }
    Unique referenced = referenced(parent, parentPlaces);
    Action onDelete = Action.valueOf(written.onDelete().replace(' ', '_'));
    Action onUpdate = Action.valueOf(written.onUpdate().replace(' ', '_'));
    if ((onUpdate.changesChildren() || (onDelete.changesChildren() && onDelete != Action.CASCADE))
        && places.stream()
            .anyMatch(place -> table.columnAt(place).filling() instanceof Filling.Generated)) {
      throw SqlState.SYNTAX_ERROR.error(
          "invalid action for foreign key constraint containing generated column");
    }
    if (places.size() != parentPlaces.size()) {
      throw SqlState.INVALID_FOREIGN_KEY.error(
          "number of referencing and referenced columns for foreign key disagree");
    }
    var key =
        new ConstraintDefinition.ForeignKey(
            stored(name),
            places,
            Indexes.NONE,
            parent.number(),
            parentPlaces,
            referenced.name(),
            onDelete,
            onUpdate,
            written.timing(),
            !written.isNotValid(),
            new ConstraintDefinition.ForeignKey.Options(written.matchesFully(), cleared));
    checkTypes(table, key);

    draft.edit(table.number(), old -> old.plus(key));
  }

  /// The partitions get an index of the same statement only at its end.
  private boolean isUsable(TableDefinition table, IndexDefinition index) {
    return draft
            .before
            .stored()
            .table(table.number())
            .flatMap(old -> old.index(index.number()))
            .isEmpty()
        || draft.tree().isComplete(table, index);
  }

  private static SqlError deferrableParent(TableDefinition parent) {
    return SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
        "cannot use a deferrable key for referenced table \"%s\"", parent.name());
  }

  private static void checkPersistence(TableDefinition child, TableDefinition parent) {
    if (child.isTemporary() != parent.isTemporary()) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "constraints on %1$s tables may reference only %1$s tables",
          child.isTemporary() ? "temporary" : "permanent");
    }
    if (parent.isUnlogged() && !child.isUnlogged()) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "constraints on permanent tables may reference only permanent tables");
    }
    if (parent.contents() == TableDefinition.Contents.DELETED_ON_COMMIT
        && child.contents() == TableDefinition.Contents.WRITTEN) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "unsupported ON COMMIT and foreign key combination");
    }
  }

  /// Returns the key on some columns. A unique index gets a constraint that users do not see.
  private Unique referenced(TableDefinition parent, List<Integer> places) {
    IndexDefinition index =
        parent.indexes().stream()
            .filter(
                one ->
                    one.kind() != IndexDefinition.Kind.PLAIN
                        && one.computed().isEmpty()
                        && one.isFilled()
                        && !SchemaChangeGuards.isGuard(one.name())
                        && isUsable(parent, one))
            .filter(
                one ->
                    one.places().size() == places.size()
                        && Set.copyOf(places).size() == places.size()
                        && one.places().containsAll(places))
            .min(Comparator.comparing(one -> one.kind() != IndexDefinition.Kind.PRIMARY))
            .orElseThrow(
                () ->
                    parent
                            .keyOn(places)
                            .filter(
                                key ->
                                    key.places().size() == places.size()
                                        && key.timing().isDeferrable())
                            .isPresent()
                        ? deferrableParent(parent)
                        : SqlState.INVALID_FOREIGN_KEY.error(
                            "there is no unique constraint matching given keys for referenced table \"%s\"",
                            parent.name()));
    return parent.constraints(Unique.class).stream()
        .filter(key -> key.index() == index.number())
        .findFirst()
        .orElseGet(
            () -> {
              var implied =
                  new Unique(
                      stored(Unique.IMPLIED_PREFIX + "key"), index.places(), index.number(), false);
              draft.put(parent.plus(implied));
              return implied;
            });
  }

  /// Requires that each column of a foreign key can be compared with the one that it references.
  void checkTypes(TableDefinition table, ConstraintDefinition.ForeignKey key) {
    for (int i = 0; i < key.places().size(); i++) {
      Type<?> own = draft.catalog().field(table.columnAt(key.places().get(i))).type().base();
      Type<?> parent =
          draft
              .catalog()
              .field(draft.table(key.parent()).columnAt(key.parentPlaces().get(i)))
              .type()
              .base();
      if (own.equals(parent) || TypeChanges.areStoredAlike(own, parent)) {
        continue;
      }
      if (own instanceof CitextType && parent.category() == Category.STRING) {
        throw SqlError.unsupported(
            "a foreign key from citext to " + parent, "give both columns one type");
      }
      boolean isComparable =
          own.category() == parent.category()
              && switch (own.category()) {
                case NUMERIC ->
                    !(parent instanceof IntegerType)
                        && !(parent.equals(NUMERIC) && own instanceof FloatType);
                case STRING, NETWORK -> !(parent instanceof CitextType);
                case DATETIME -> isDay(own) && isDay(parent);
                default -> false;
              };
      if (!isComparable) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "foreign key constraint \"%s\" cannot be implemented: its columns have the types %s and %s",
            Names.of(key), own, parent);
      }
      if (own.name().equals("timestamptz") || parent.name().equals("timestamptz")) {
        // Whether two values are equal would depend on each session's time zone.
        throw SqlError.unsupported(
            "a foreign key from " + own + " to " + parent, "give both columns one type");
      }
    }
  }

  private static boolean isDay(Type<?> type) {
    return !type.name().equals("time") && !type.name().equals("timetz");
  }

  void expiry(Statement.Expiry statement) {
    TableDefinition table = draft.lookup().table(statement.table());
    Optional<ExpiryPolicy> policy = ExpiryPolicy.of(table);
    // The constraint that stores a policy holds for every row.
    draft.onlyRenames = true;
    if (statement.column().isEmpty()) {
      String name =
          policy
              .orElseThrow(
                  () -> SqlState.UNDEFINED_OBJECT.error("%s has no expiry policy", table.name()))
              .constraint();
      draft.put(table.keepConstraints(one -> !one.name().equals(name)));
      return;
    }
    ColumnDefinition column = Lookup.column(table, statement.column().get());
    requireInstants(column);
    if (table.indexes().stream()
        .noneMatch(index -> Indexes.startsWith(index, List.of(column.place())))) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "row expiry needs an index: run CREATE INDEX ON %s (%s) first",
          table.name(), column.name());
    }
    if (policy.isPresent()) {
      throw SqlState.DUPLICATE_OBJECT.error(
          "%1$s already has an expiry policy: run ALTER TABLE %1$s DROP EXPIRY POLICY first",
          table.name());
    }
    draft.put(table.plus(ExpiryPolicy.constraintFor(column, draft.stored())));
  }

  static void requireInstants(ColumnDefinition column) {
    if (!ExpiryPolicy.holdsInstants(column)) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "the expiry column %s has type %s: use TIMESTAMP WITH TIME ZONE",
          column.name(), column.type());
    }
  }
}
