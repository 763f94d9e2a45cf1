package meridian.sql.define;

import static meridian.sql.syntax.Token.quoted;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SchemaAction.ObjectKind;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Translates actions to the statements that H2 runs for them, before the user's statement.
final class Prerequisites {
  private final DefinitionChange change;
  private final Catalog catalog;
  private final CatalogNames names;

  Prerequisites(DefinitionChange change) {
    this.change = change;
    this.catalog = change.before();
    this.names = change.names();
  }

  Stream<String> of(SchemaAction action) {
    return switch (action) {
      case SchemaAction.DropRelations drop -> dropRelations(drop);
      case SchemaAction.DropAuxiliary drop ->
          drop.cascades() ? dropDependents(drop) : Stream.empty();
      case SchemaAction.DropColumn drop ->
          catalog.table(change.subject()).stream()
              .flatMap(
                  table ->
                      table.columnNamed(drop.name()).stream()
                          .flatMap(column -> dropDependents(table, column, drop.cascades())));
      case SchemaAction.Reference reference ->
          catalog.table(names.relation(reference.parent())).stream()
              .flatMap(parent -> impliedKey(parent, reference.columns()));
      case SchemaAction.KeyFromIndex key -> keyFromIndex(key);
      case SchemaAction.Rename rename ->
          Stream.concat(
              rename(rename),
              new MaterializedViewEdits(change)
                  .rename(change.subject(), names.sibling(change.subject(), rename.to())));
      case SchemaAction.Materialize(boolean hasData) ->
          new MaterializedViewEdits(change).materialize(hasData);
      case SchemaAction.DropMaterialized(List<String> name) ->
          new MaterializedViewEdits(change).drop(names.relation(name));
      case SchemaAction.RenameLabel rename -> relabel(rename);
      case SchemaAction.AddIdentity identity ->
          Stream.of(
              "CREATE SEQUENCE %s AS %s %s"
                  .formatted(
                      quoted(new SequenceEdits(change).nameFor(identity)),
                      CatalogNames.column(subject(), identity.column()).type(),
                      identity.options()));
      case SchemaAction.Validate(String name) -> {
        // A constraint is validated when it is added, even with NOT VALID.
        if (subject().constraint(names.constraint(change.subject(), name)).isEmpty()) {
          throw new SqlError("90057", "Constraint \"" + name + "\" not found");
        }
        yield Stream.empty();
      }
      case SchemaAction.OnAuxiliary other -> Stream.empty();
      case SchemaAction.OnRoutine other -> Stream.empty();
      case SchemaAction.OnSequence other -> Stream.empty();
      case SchemaAction.Defer other -> Stream.empty();
      case SchemaAction.OnPlacement other -> Stream.empty();
      case SchemaAction.PlaceIndex other -> Stream.empty();
      case SchemaAction.RenameColumn other -> Stream.empty();
      case SchemaAction.Expect other -> Stream.empty();
      case SchemaAction.DropTable other -> Stream.empty();
      case SchemaAction.OnSession other -> Stream.empty();
      case SchemaAction.ChangeDefault other -> Stream.empty();
    };
  }

  private TableDefinition subject() {
    return CatalogNames.table(catalog, change.subject());
  }

  private static String alter(TableDefinition table, String action) {
    return "ALTER TABLE " + quoted(table.name()) + " " + action;
  }

  private Stream<String> dropRelations(SchemaAction.DropRelations drop) {
    // A view is usually newer than those that it reads, and must be dropped before them.
    return drop.names().stream()
        .map(drop.kind() == ObjectKind.INDEX ? names::index : names::relation)
        .sorted(
            Comparator.comparingLong(
                name -> -catalog.named(name).map(Definition::number).orElse(0L)))
        .flatMap(name -> dropRelation(drop, name));
  }

  private Stream<String> dropRelation(SchemaAction.DropRelations drop, String name) {
    String sql =
        "DROP " + drop.kind() + (change.isConditional() ? " IF EXISTS " : " ") + quoted(name);
    return !drop.cascades()
        ? Stream.of(sql)
        : switch (drop.kind()) {
          case SEQUENCE -> Stream.concat(dropDefaults(name), Stream.of(sql));
          case INDEX -> Stream.concat(dropReferences(name), Stream.of(sql));
          default -> Stream.of(sql + " CASCADE");
        };
  }

  /// Drops the foreign keys that reference a unique index, with the constraint that they imply.
  private Stream<String> dropReferences(String index) {
    Optional<TableDefinition> owner = catalog.tableWithIndex(index);
    if (owner.isEmpty()) {
      return Stream.empty();
    }
    int number = owner.get().indexNamed(index).orElseThrow().number();
    return owner.get().constraints(ConstraintDefinition.Unique.class).stream()
        .filter(key -> key.isImplied() && key.index() == number)
        .map(key -> dropConstraint(owner.get(), key, true));
  }

  private static String dropConstraint(
      TableDefinition table, ConstraintDefinition constraint, boolean cascades) {
    String behavior = cascades ? " CASCADE" : " RESTRICT";
    return alter(table, "DROP CONSTRAINT " + quoted(constraint.name()) + behavior);
  }

  private Stream<String> dropDefaults(String name) {
    var statements = new ArrayList<String>();
    Optional<Definition.Named> sequence = catalog.named(name);
    for (TableDefinition table : catalog.all(TableDefinition.class)) {
      for (ColumnDefinition column : table.columns()) {
        if (sequence.isPresent() && SequenceEdits.isDefaultOf(column, sequence.get())) {
          statements.add(alter(table, "ALTER COLUMN " + quoted(column.name()) + " DROP DEFAULT"));
        }
      }
    }
    return statements.stream();
  }

  private Stream<String> dropDependents(SchemaAction.DropAuxiliary drop) {
    if (drop.kind() == ObjectKind.TYPE) {
      return names.path().userType(drop.name()).stream().flatMap(type -> dropViews(type));
    }
    if (drop.kind() != ObjectKind.SCHEMA) {
      return Stream.empty();
    }
    Optional<String> schema = catalog.schema(drop.name().getLast());
    Predicate<String> isInside =
        name -> schema.equals(Optional.of(catalog.qualified(name).schema()));
    var statements = new ArrayList<String>();
    catalog.all(Definition.UserType.class).stream()
        .filter(type -> isInside.test(type.name()))
        .flatMap(this::dropViews)
        .forEach(statements::add);
    catalog.all(ViewDefinition.class).stream()
        .filter(view -> isInside.test(view.name()))
        .map(Prerequisites::dropView)
        .forEach(statements::add);
    catalog.all(TableDefinition.class).stream()
        .filter(table -> isInside.test(table.name()))
        .forEach(table -> statements.add("DROP TABLE " + quoted(table.name()) + " CASCADE"));
    catalog.all(Definition.Sequence.class).stream()
        .filter(sequence -> isInside.test(sequence.name()))
        .forEach(sequence -> statements.add("DROP SEQUENCE IF EXISTS " + quoted(sequence.name())));
    return statements.stream();
  }

  private static String dropView(Definition.Named view) {
    return "DROP VIEW IF EXISTS " + quoted(view.name()) + " CASCADE";
  }

  /// Drops the views that use an enum. Its columns hold data, so the user must drop those.
  private Stream<String> dropViews(Definition.UserType type) {
    return catalog.all(ViewDefinition.class).stream()
        .filter(view -> AuxiliaryEdits.uses(view, type))
        .map(Prerequisites::dropView);
  }

  /// Drops the constraints and indexes that have a column among others. H2 drops only those on that
  /// column alone.
  private Stream<String> dropDependents(
      TableDefinition table, ColumnDefinition column, boolean cascades) {
    Predicate<List<Integer>> isShared =
        places -> places.size() > 1 && places.contains(column.place());
    Stream<ConstraintDefinition> keys =
        Stream.concat(
            table.constraints(ConstraintDefinition.ForeignKey.class).stream()
                .filter(key -> isShared.test(key.places())),
            table.constraints(ConstraintDefinition.Unique.class).stream()
                .filter(key -> isShared.test(key.places())));
    Stream<ConstraintDefinition.Check> checks =
        table.constraints(ConstraintDefinition.Check.class).stream()
            .filter(check -> reads(check, column));
    return Stream.concat(
        Stream.concat(keys, checks).map(one -> dropConstraint(table, one, cascades)),
        table.indexes().stream()
            .filter(index -> !index.isOfConstraint() && isShared.test(index.places()))
            .map(index -> "DROP INDEX " + quoted(index.name())));
  }

  /// Whether a check certainly reads a column. Within a subquery, the name may be that of another
  /// table's column.
  private static boolean reads(ConstraintDefinition.Check check, ColumnDefinition column) {
    List<Token> tokens = Lexer.tokens(check.expression(), Profile.JDBC);
    return tokens.stream().noneMatch(token -> token.is("SELECT") || token.is("."))
        && tokens.stream()
            .anyMatch(
                token ->
                    token.category() == Token.Category.QUOTED
                        && token.value().equals(column.name()));
  }

  private Stream<String> impliedKey(TableDefinition parent, List<String> columns) {
    List<Integer> places =
        columns.stream()
            .flatMap(name -> parent.columnNamed(name).stream())
            .map(ColumnDefinition::place)
            .toList();
    if (parent.keyOn(places).isPresent()) {
      return Stream.empty();
    }
    for (IndexDefinition index : parent.indexes()) {
      if (canBeKey(index) && Set.copyOf(index.places()).equals(Set.copyOf(places))) {
        String name = ConstraintDefinition.Unique.IMPLIED_PREFIX + index.name();
        return Stream.of(
            addKey(parent, DistinctNames.forConstraint(name, catalog), "UNIQUE", index));
      }
    }
    return Stream.empty();
  }

  private static String addKey(
      TableDefinition table, String name, String kind, IndexDefinition index) {
    String columns = table.columnList(index.places(), Token::quoted);
    return alter(table, "ADD CONSTRAINT %s %s (%s)".formatted(quoted(name), kind, columns));
  }

  private static boolean canBeKey(IndexDefinition index) {
    return index.kind() != IndexDefinition.Kind.PLAIN
        && index.isFilled()
        && index.computed().isEmpty();
  }

  private Stream<String> keyFromIndex(SchemaAction.KeyFromIndex key) {
    TableDefinition table = subject();
    IndexDefinition index =
        table
            .indexNamed(catalog.sibling(table.name(), key.index()))
            .filter(Prerequisites::canBeKey)
            .orElseThrow(
                () ->
                    new SqlError(
                        "42809",
                        key.index()
                            + " is not a complete unique index on columns of "
                            + table.name()));
    String kind =
        key.isPrimary()
            ? "PRIMARY KEY"
            : index.kind() == IndexDefinition.Kind.UNIQUE_WITH_NULL
                ? "UNIQUE NULLS NOT DISTINCT"
                : "UNIQUE";
    return Stream.of(
        "DROP INDEX " + quoted(index.name()),
        addKey(table, names.newConstraint(table.name(), key.constraint()), kind, index));
  }

  /// Renames an index or the index of a key. The indexes of a table follow it to another schema.
  private Stream<String> rename(SchemaAction.Rename rename) {
    String from = change.subject();
    String to = names.sibling(from, rename.to());
    if (from.equalsIgnoreCase(to)
        && catalog.named(from).filter(one -> !(one instanceof Definition.Sequence)).isPresent()) {
      // H2 would find the new name taken, as it is if not even the letter case changes.
      String between =
          quoted(catalog.named(from).orElseThrow().name().equals(to) ? to : to + "$renamed");
      return Stream.of(
          "ALTER TABLE " + quoted(from) + " RENAME TO " + between,
          "ALTER TABLE " + between + " RENAME TO " + quoted(to));
    }
    if (rename.kind() == ObjectKind.SEQUENCE
        || (rename.kind() != ObjectKind.INDEX && catalog.named(from).isPresent())) {
      boolean isMove = !catalog.qualified(from).schema().equals(catalog.qualified(to).schema());
      return catalog.table(from).stream()
          .flatMap(table -> table.indexes().stream())
          .filter(index -> isMove && !index.isOfConstraint())
          .map(IndexDefinition::name)
          .filter(name -> !SchemaChangeGuards.isGuard(name))
          .map(name -> renameIndex(name, catalog.sibling(to, catalog.qualified(name).name())));
    }
    if (catalog.tableWithIndex(from).isPresent()) {
      return Stream.of(renameIndex(from, to));
    }
    TableDefinition table = change.tableOfKey().orElseThrow(() -> CatalogNames.noRelation(from));
    return Stream.of(
        alter(
            table,
            "RENAME CONSTRAINT "
                + quoted(names.constraint(table.name(), change.statement().subject().getLast()))
                + " TO "
                + quoted(names.newConstraint(table.name(), rename.to().getLast()))));
  }

  private static String renameIndex(String from, String to) {
    return "ALTER INDEX " + quoted(from) + " RENAME TO " + quoted(to);
  }

  /// Rewrites the rows that have a label.
  private Stream<String> relabel(SchemaAction.RenameLabel rename) {
    Definition.EnumType type = names.requireEnum(rename.type());
    new AuxiliaryEdits(change, catalog).apply(rename); // fails before any row is read
    return catalog.all(TableDefinition.class).stream()
        .flatMap(
            table ->
                table.columns().stream()
                    .filter(column -> type.isTypeOf(column.declared()))
                    .map(column -> relabel(table, column, rename)));
  }

  private String relabel(
      TableDefinition table, ColumnDefinition column, SchemaAction.RenameLabel rename) {
    AuxiliaryEdits.refuseUse(
        catalog,
        "a foreign key to column " + column.name() + ", whose rows would change",
        child -> child.references(table.number(), column.place()),
        view -> false);
    // Assigning a column keeps its ON UPDATE expression from applying.
    String kept =
        table.columns().stream()
            .filter(other -> other.onUpdate().isPresent() && !other.equals(column))
            .map(other -> ", %1$s = %1$s".formatted(quoted(other.name())))
            .collect(Collectors.joining());
    return (column.isArray()
            ? "UPDATE %1$s SET %2$s = MERIDIAN_CALL('array_replace', %2$s, %3$s, %4$s)%5$s WHERE ARRAY_CONTAINS(%2$s, %3$s)"
            : "UPDATE %1$s SET %2$s = %4$s%5$s WHERE %2$s = %3$s")
        .formatted(
            quoted(table.name()),
            quoted(column.name()),
            Token.literal(rename.from()),
            Token.literal(rename.to()),
            kept);
  }
}
