package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SchemaStatement.Kind;
import meridian.sql.syntax.SqlError;

/// Renames objects, and moves them between schemas. Stored texts name objects by their numbers, so
/// only the few places that hold names must follow.
record Renames(Draft draft) {
  void rename(SchemaStatement.Rename statement) {
    draft.onlyRenames = true;
    // As in PostgreSQL, ALTER INDEX renames any relation too.
    SchemaStatement.Target target =
        statement.target().kind() == Kind.INDEX
            ? new SchemaStatement.Target(Kind.TABLE, statement.target().name())
            : statement.target();
    String to = statement.to();
    draft
        .lookup()
        .ifFound(
            target,
            statement.ifExists(),
            part -> {
              if (part.equals(Part.PUBLIC)) {
                throw SqlError.unsupported(
                    "renaming the schema public", "move its objects with SET SCHEMA");
              }
              switch (draft.stored().get(part.owner())) {
                case TableDefinition table when part instanceof Part.Index(_, int index) ->
                    renameIndex(table, table.index(index).orElseThrow(), to);
                case Definition.Schema schema -> renameSchema(schema, to);
                case Definition.Trigger trigger -> renameTrigger(trigger, to);
                case Definition.Extension _, Definition.Citext _ ->
                    throw SqlState.SYNTAX_ERROR.error("an extension cannot be renamed");
                case Definition other -> {
                  QualifiedName name = draft.naming().in(draft.names().of(other).schema(), to);
                  requireFree(other, name);
                  setName(other, name);
                }
              }
            });
  }

  private void requireFree(Definition definition, QualifiedName name) {
    if (definition instanceof Definition.Routine function) {
      if (new Routines(draft).withParameters(name, function.source()).isPresent()) {
        throw Routines.duplicate(name.name());
      }
      return;
    }
    if (definition instanceof Definition.Named) {
      draft.naming().requireFreeRelation(name);
    }
    if (!(definition instanceof Definition.Sequence)) {
      draft.naming().requireFreeType(name);
    }
  }

  private void setName(Definition definition, QualifiedName name) {
    Names names = draft.names();
    String stored = name.stored();
    switch (definition) {
      case TableDefinition table -> {
        draft
            .lookup()
            .triggers(table)
            .forEach(trigger -> draft.put(trigger.with(stored, trigger.isEnabled())));
        Tables.query(draft.stored(), table)
            .ifPresent(
                view -> draft.put(view.named(MaterializedViews.queryName(stored), view.columns())));
        draft.put(
            table
                .named(stored)
                .mapIndexes(
                    index ->
                        index.named(
                            new QualifiedName(name.schema(), names.split(index.name()).name())
                                .stored())));
      }
      case ViewDefinition view -> draft.put(view.named(stored, view.columns()));
      case Definition.Sequence sequence ->
          draft.put(sequence.identified(sequence.number(), stored));
      case Definition.Routine old ->
          draft.put(new Definition.Routine(old.number(), stored, old.source(), old.comment()));
      // Stored texts can name its operators with their schema.
      case Definition.Citext _ ->
          throw SqlError.unsupported(
              "giving citext another schema",
              "create the extension in the schema in which it is to stay");
      case Definition.UserType type -> {
        var dependencies = new Dependencies(draft.catalog());

        draft.editAll(
            one ->
                switch (one) {
                  case TableDefinition table ->
                      table.mapColumns(
                          column ->
                              dependencies.hasType(column, type)
                                  ? column.with(
                                      column
                                          .declared()
                                          .typed(column.declared().type(), Optional.of(stored)))
                                  : column);
                  default -> one.equals(type) ? type.identified(type.number(), stored) : one;
                });
      }
      default -> throw new IllegalArgumentException("not in a schema: " + definition);
    }
    if (definition instanceof Definition.UserType || definition instanceof TableDefinition) {
      renameInSignatures(names.of(definition).sql(), name.sql());
    }
  }

  /// Functions, domains and composite types hold the names of their types.
  private void renameInSignatures(String from, String to) {
    UnaryOperator<String> follow =
        text -> FunctionTypes.isOf(text, from) ? to + text.substring(from.length()) : text;
    draft.editAll(
        one ->
            switch (one) {
              case Definition.Routine old ->
                  new Definition.Routine(
                      old.number(), old.name(), old.source().mapTypes(follow), old.comment());
              case Definition.CompositeType type -> type.mapTypes(follow);
              case Definition.Domain domain ->
                  new Definition.Domain(
                      domain.number(),
                      domain.name(),
                      domain.type(),
                      follow.apply(domain.source()),
                      domain.isNullable(),
                      domain.initial(),
                      domain.checks());
              default -> one;
            });
  }

  private void renameIndex(TableDefinition table, IndexDefinition index, String to) {
    QualifiedName name = draft.naming().in(draft.names().of(table).schema(), to);
    draft.naming().requireFreeRelation(name);
    draft
        .names()
        .indexName(table, index)
        .ifPresent(from -> new Comments(draft).rename(table, Definition.Comment.INDEX, from, to));
    draft.put(table.replacing(index, index.named(name.stored())));
    Names.key(table, index)
        .ifPresent(key -> renameConstraint(draft.table(table.number()), key, to));
  }

  private void renameConstraint(TableDefinition table, ConstraintDefinition constraint, String to) {
    draft.naming().requireFreeConstraint(table, to);
    new Comments(draft).rename(table, Definition.Comment.CONSTRAINT, Names.of(constraint), to);
    String stored = new Constraints(draft).stored(to);
    draft.constraintNames.put(stored, Optional.of(constraint.name()));
    draft.put(table.mapConstraints(one -> one.equals(constraint) ? one.named(stored) : one));
    draft.set(
        draft
            .stored()
            .mapTables(
                child ->
                    child.mapConstraints(
                        one ->
                            one instanceof ConstraintDefinition.ForeignKey key
                                    && key.parent() == table.number()
                                    && key.key().equals(constraint.name())
                                ? key.linking(key.index(), key.parent(), stored)
                                : one)));
  }

  private void renameTrigger(Definition.Trigger trigger, String to) {
    if (draft.tree().original(Dependencies.tableOf(draft.names(), trigger), trigger).isPresent()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "cannot rename trigger \"%s\" of a partition: rename that of its parent", trigger.name());
    }
    if (draft.lookup().triggers(Dependencies.tableOf(draft.names(), trigger)).stream()
        .anyMatch(one -> !one.equals(trigger) && one.name().equals(to))) {
      throw Routines.duplicateTrigger(to, trigger.table());
    }
    draft.put(trigger.with(trigger.source().named(to)));
  }

  /// Both names exist while the objects move, so that each of their names can be split.
  private void renameSchema(Definition.Schema schema, String to) {
    var _ = new Namespaces(draft).isFree(to, false);
    List<Long> members = new Dependencies(draft.catalog()).members(schema.name());
    long successor = draft.nextNumber();
    draft.put(new Definition.Schema(successor, to));
    draft.editAll(
        one ->
            one instanceof Definition.Comment comment && comment.owner() == schema.number()
                ? comment.on(successor, "")
                : one);
    for (long number : members) {
      Definition member = draft.stored().get(number);
      if (member instanceof Definition.Extension extension) {
        draft.put(new Definition.Extension(number, extension.name(), to));
      } else {
        setName(member, new QualifiedName(to, draft.names().of(member).name()));
      }
    }
    draft.set(draft.stored().without(List.of(schema.number())));
  }

  void move(SchemaStatement.Move statement) {
    draft.onlyRenames = true;
    draft
        .lookup()
        .ifFound(
            statement.target(),
            statement.ifExists(),
            part -> {
              Definition definition = draft.stored().get(part.owner());
              if (part instanceof Part.Index) {
                throw SqlState.WRONG_OBJECT_TYPE.error(
                    "cannot change schema of an index: change that of its table");
              }
              if (definition instanceof Definition.Sequence
                  && draft.stored().all(TableDefinition.class).stream()
                      .anyMatch(
                          table ->
                              SequenceEdits.ownedBy(draft.stored(), table.columns())
                                  .contains(definition))) {
                throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "cannot move an owned sequence into another schema");
              }
              move(definition, statement.schema());
            });
  }

  private void move(Definition definition, String schema) {
    QualifiedName name = draft.naming().in(schema, draft.names().of(definition).name());
    if (Temporary.has(name) || Temporary.has(definition.number())) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "cannot move objects into or out of temporary schemas");
    }
    if (definition instanceof Definition.Extension extension) {
      draft.put(new Definition.Extension(extension.number(), extension.name(), schema));
      return;
    }
    if (name.equals(draft.names().of(definition))) {
      return;
    }
    requireFree(definition, name);
    if (definition instanceof TableDefinition table) {
      table.indexes().stream()
          .flatMap(index -> draft.names().indexName(table, index).stream())
          .forEach(index -> draft.naming().requireFreeRelation(draft.naming().in(schema, index)));
      SequenceEdits.ownedBy(draft.stored(), table.columns())
          .forEach(sequence -> move(sequence, schema));
    }
    setName(definition, name);
  }

  void rename(SchemaStatement.RenamePart statement) {
    draft.onlyRenames = true;
    if (statement.relation().kind() == Kind.DOMAIN) {
      new DomainEdits(draft)
          .renameConstraint(statement.relation().name(), statement.from(), statement.to());
      return;
    }
    draft
        .lookup()
        .optional(statement.ifExists(), () -> draft.lookup().relation(statement.relation().name()))
        .ifPresent(
            entry -> {
              boolean isColumn = statement.part() == Kind.COLUMN;
              switch (entry.definition()) {
                case TableDefinition _ when entry.index().isPresent() ->
                    throw SqlError.unsupported(
                        "renaming a part of an index", "rename that of its table");
                case TableDefinition table when isColumn -> {
                  if (table.isPartition()
                      && Lookup.findColumn(table, statement.from()).isPresent()) {
                    throw SqlState.INVALID_TABLE_DEFINITION.error(
                        "cannot rename inherited column \"%s\"", statement.from());
                  }
                  draft
                      .tree()
                      .family(table)
                      .forEach(
                          one ->
                              renameColumn(
                                  one, Lookup.column(one, statement.from()), statement.to()));
                }
                case TableDefinition table -> {
                  ConstraintDefinition constraint = Lookup.constraint(table, statement.from());
                  if (constraint instanceof ConstraintDefinition.Unique key) {
                    renameIndex(table, table.index(key.index()).orElseThrow(), statement.to());
                  } else if (constraint instanceof ConstraintDefinition.Check) {
                    if (draft.tree().original(table, constraint).isPresent()) {
                      throw SqlState.INVALID_TABLE_DEFINITION.error(
                          "cannot rename inherited constraint \"%s\"", statement.from());
                    }
                    draft
                        .tree()
                        .family(table)
                        .forEach(
                            one ->
                                renameConstraint(
                                    one, Lookup.constraint(one, statement.from()), statement.to()));
                  } else {
                    renameConstraint(table, constraint, statement.to());
                  }
                }
                case ViewDefinition view when isColumn ->
                    renameColumn(view, statement.from(), statement.to());
                default ->
                    throw (isColumn ? SqlState.WRONG_OBJECT_TYPE : SqlState.UNDEFINED_OBJECT)
                        .error(
                            "relation \"%s\" has no %s to rename",
                            entry.name().name(), statement.part().label());
              }
            });
  }

  private void renameColumn(TableDefinition table, ColumnDefinition column, String to) {
    if (Lookup.findColumn(table, Naming.storable(to)).isPresent() || Naming.isSystemColumn(to)) {
      throw duplicateColumn(to, table);
    }
    UnaryOperator<String> follow = sql -> StoredTexts.withColumnRenamed(sql, column.name(), to);
    draft.put(table.with(column.named(to)).mapExpressions(follow));
    draft
        .lookup()
        .triggers(table)
        .forEach(
            trigger ->
                draft.put(
                    trigger.with(
                        trigger
                            .source()
                            .mapCondition(follow)
                            .withColumnRenamed(column.name(), to))));
  }

  private void renameColumn(ViewDefinition view, String from, String to) {
    if (!view.columns().contains(from)) {
      throw SqlState.UNDEFINED_COLUMN.error("column \"%s\" does not exist", from);
    }
    if (view.columns().contains(to)) {
      throw duplicateColumn(to, view);
    }
    draft.put(
        view.named(
            view.name(),
            view.columns().stream().map(name -> name.equals(from) ? to : name).toList()));
  }

  private static SqlError duplicateColumn(String name, Definition.Named relation) {
    return SqlState.DUPLICATE_COLUMN.error(
        "column \"%s\" of relation \"%s\" already exists", name, relation.name());
  }
}
