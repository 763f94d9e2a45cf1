package meridian.sql.engine.recorded;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Fits a table of an earlier catalog into the current one. Rows and index entries do not contain
/// their table's number, so they can be copied unchanged.
///
/// It brings the schemas, types, sequences and functions that it needs and the catalog lacks.
/// Unfinished schema changes are left out. So are foreign keys to other tables, whose rows may have
/// changed since: [#foreignKeyStatements] adds and validates them.
public final class RestoredTable {
  /// A number above all those of the default database.
  private static final long UNUSED_NUMBERS = new DatabaseId(1).base();

  private final Catalog source;
  private final TableDefinition original;
  private final TableDefinition table;
  private final String name;
  private final List<Definition.Trigger> triggers;
  private final TableDependencies dependencies;
  private final List<Definition.Sequence> sequences;

  /// @param name the table's name after the restore
  /// @param keepsTriggers whether the restored table has the triggers of the original
  public RestoredTable(Catalog source, TableDefinition stored, String name, boolean keepsTriggers) {
    if (stored.isPartitioned()) {
      throw SqlError.unsupported(
          "restoring the partitioned table " + stored.name(),
          "restore each of its partitions, and attach them");
    }
    this.source = source;
    this.original = SchemaChangeGuards.without(stored, stored.unfinished());
    this.name = name;
    TableDefinition alone =
        original.keepConstraints(
            one -> !(one instanceof ForeignKey key && key.parent() != stored.number()));
    this.table =
        alone.with(
            alone.indexes().stream()
                .filter(
                    index ->
                        index.number() == IndexDefinition.ROWS
                            || !index.isOfConstraint()
                            || alone.isUsedByConstraint(index))
                .toList());
    this.triggers =
        keepsTriggers ? new RoutineCatalog(source).triggersOf(stored.name()) : List.of();
    this.dependencies = new TableDependencies(source, table, triggers);
    List<Definition.Sequence> inTexts = dependencies.all(Definition.Sequence.class);
    this.sequences =
        source.all(Definition.Sequence.class).stream()
            .filter(
                one -> isPrivate(one) || isOwned(one) || isInDefault(one) || inTexts.contains(one))
            .toList();
  }

  private boolean isOwned(Definition.Sequence sequence) {
    return table.columns().stream()
        .anyMatch(column -> column.declared().ownedSequences().contains(sequence.number()));
  }

  /// Whether a sequence is that of an identity or serial column, and so is not shared with the
  /// original table.
  public boolean isPrivate(Definition.Sequence sequence) {
    return table.identitySequences().contains(sequence.number())
        || (isOwned(sequence)
            && table
                .expressions()
                .anyMatch(sql -> StoredTexts.objects(sql).contains(sequence.number())));
  }

  /// Searches the defaults of formats 1 to 4, which name a sequence without its number.
  private boolean isInDefault(Definition.Sequence sequence) {
    Pattern use =
        Pattern.compile(
            "(?i)(NEXT VALUE FOR |NEXTVAL\"?\\()\\S*[\"'.]"
                + Pattern.quote(sequence.name())
                + "[\"']");
    return table.columns().stream()
        .anyMatch(
            column ->
                column.filling() instanceof Filling.Default(String expression)
                    && use.matcher(expression).find());
  }

  /// The sequences that the table uses, as in the source. They take the numbers after the table's.
  public List<Definition.Sequence> sequences() {
    return sequences;
  }

  /// The numbers of the indexes to copy, beginning with that of the rows.
  public List<Integer> indexes() {
    return table.indexNumbers();
  }

  /// Returns the next version of a catalog, with the table. An identity or serial column gets its
  /// own sequence; any other is added only if the catalog lacks it.
  ///
  /// @param number the first of the unused numbers for the table and its [#sequences]
  public Catalog addTo(Catalog target, long number) {
    UnaryOperator<String> names = freeNames(target);
    Catalog prepared =
        withDependencies(
            new Catalog(
                target.version(),
                Math.max(target.numberLast(), number + sequences.size()),
                target.definitions()));
    UnaryOperator<String> moved = old -> prepared.sibling(name, source.qualified(old).name());
    var all = new ArrayList<>(target.all(Definition.Named.class));
    var numbers = new ArrayList<>(List.of(table.number()));
    var added = new TreeSet<Long>();
    for (Definition.Sequence one : sequences) {
      if (isPrivate(one) || target.named(one.name()).isEmpty()) {
        added.add(one.number());
        String chosen = isPrivate(one) ? names.apply(moved.apply(one.name())) : one.name();
        all.add(
            one.identified(number + numbers.size(), chosen)
                .ofColumn(isPrivate(one) && one.isOfColumn()));
      }
      numbers.add(one.number());
    }
    all.add(
        new TableDefinition(
            number,
            name,
            0,
            table.columns().stream()
                .map(column -> renumbered(column, added, old -> number + numbers.indexOf(old)))
                .toList(),
            table.placesUsed(),
            table.indexes().stream()
                .map(one -> one.named(names.apply(moved.apply(one.name()))))
                .map(IndexDefinition::detached)
                .toList(),
            table.indexesUsed(),
            table.constraints().stream().map(one -> renamed(one, names, number)).toList(),
            table.comment(),
            TableDefinition.Contents.WRITTEN,
            placementIn(target)));
    Catalog next = withTriggers(prepared.withRelations(all, prepared.numberLast()));
    var assigned = new HashMap<>(Map.of(table.number(), number));
    added.forEach(old -> assigned.put(old, number + numbers.indexOf(old)));
    return target.nextVersion(withNumbersOf(next, target, assigned));
  }

  /// Makes the texts of the added definitions name the objects of the catalog that they are now in.
  ///
  /// @param assigned the new numbers of the table and of the added sequences
  private Catalog withNumbersOf(Catalog next, Catalog target, Map<Long, Long> assigned) {
    UnaryOperator<String> change =
        sql ->
            renumbered(
                sql,
                old ->
                    Optional.ofNullable(assigned.get(old))
                        .orElseGet(() -> numberIn(next, source.get(old))));
    Catalog result = next;
    for (Definition one : next.definitions().values()) {
      if (!target.definitions().containsKey(one.number())) {
        result = result.with(mapTexts(one, change));
      }
    }
    return result;
  }

  /// Takes two steps, because the new number of one object can be the old number of another.
  private static String renumbered(String sql, LongUnaryOperator numbers) {
    Set<Long> objects = StoredTexts.objects(sql);
    String text = sql;
    for (long old : objects) {
      text = StoredTexts.renumbered(text, old, UNUSED_NUMBERS + old);
    }
    for (long old : objects) {
      text = StoredTexts.renumbered(text, UNUSED_NUMBERS + old, numbers.applyAsLong(old));
    }
    return text;
  }

  private static Definition mapTexts(Definition definition, UnaryOperator<String> change) {
    return switch (definition) {
      case TableDefinition one -> one.mapExpressions(change);
      case Definition.Domain domain -> domain.mapTerms(term -> term.map(change));
      case Definition.Trigger trigger -> trigger.with(trigger.source().mapCondition(change));
      default -> definition;
    };
  }

  /// Returns the number of the object that has the name and the kind of a saved one.
  private static long numberIn(Catalog target, Definition saved) {
    Optional<? extends Definition> live =
        switch (saved) {
          case Definition.Routine function -> counterpart(target, function);
          case Definition.UserType type -> target.userType(type.name());
          case Definition.Named named ->
              target.named(named.name()).filter(named.getClass()::isInstance);
          default -> Optional.empty();
        };
    return live.orElseThrow(
            () ->
                SqlState.WRONG_OBJECT_TYPE.error(
                    "another kind of object has the name %s: rename it",
                    new Names(target, List.of()).of(saved).name()))
        .number();
  }

  private Catalog withTriggers(Catalog target) {
    Catalog next = target;
    for (Definition.Trigger one : triggers) {
      long function =
          counterpart(next, (Definition.Routine) source.get(one.function())).orElseThrow().number();
      next =
          next.with(
              new Definition.Trigger(
                  next.numberLast() + 1, name, function, one.source(), one.isEnabled()));
    }
    return next;
  }

  private static Optional<Definition.Routine> counterpart(
      Catalog target, Definition.Routine saved) {
    return new RoutineCatalog(target)
        .named(saved.name()).stream()
            .filter(live -> live.source().types().equals(saved.source().types()))
            .findFirst();
  }

  /// Returns a function of the table that exists in `target`, but with another type of result.
  public Optional<Definition.Routine> conflictingFunction(Catalog target) {
    return dependencies.all(Definition.Routine.class).stream()
        .filter(
            saved ->
                counterpart(target, saved)
                    .filter(live -> !live.source().result().equals(saved.source().result()))
                    .isPresent())
        .findFirst();
  }

  /// Returns the names of the tables and views that its functions use, and that `target` lacks.
  public List<String> missingRelations(Catalog target) {
    return dependencies.all(Definition.Named.class).stream()
        .filter(one -> !(one instanceof Definition.Sequence) && target.named(one.name()).isEmpty())
        .map(Definition.Named::name)
        .toList();
  }

  /// Returns the keys that its foreign keys reference and `target` lacks, such as `city (name)`.
  public List<String> missingParents(Catalog target) {
    var missing = new ArrayList<String>();
    for (ForeignKey key : original.constraints(ForeignKey.class)) {
      TableDefinition saved = source.table(key.parent()).orElseThrow();
      List<String> columns = saved.columnNames(key.parentPlaces());
      if (key.parent() != table.number()
          && target.table(saved.name()).filter(live -> hasKey(live, columns)).isEmpty()) {
        missing.add(saved.name() + " (" + String.join(", ", columns) + ")");
      }
    }
    return missing;
  }

  private static boolean hasKey(TableDefinition parent, List<String> columns) {
    List<Integer> places =
        columns.stream()
            .flatMap(column -> parent.columnNamed(column).stream())
            .map(ColumnDefinition::place)
            .toList();
    return places.size() == columns.size()
        && (parent.keyOn(places).isPresent()
            || parent.indexes().stream()
                .anyMatch(
                    index ->
                        index.kind() != IndexDefinition.Kind.PLAIN
                            && Set.copyOf(index.places()).equals(Set.copyOf(places))));
  }

  /// Returns the table's placement among the tablespaces of the same names. A replicated table has
  /// only its primary copy.
  ///
  /// @throws meridian.sql.syntax.SqlError if the target lacks one
  public Placement placementIn(Catalog target) {
    return switch (table.placement()) {
      case Placement.Copies copies ->
          new Placement.Copies(
              new Tablespaces(target).number(new Tablespaces(source).name(copies.primary())),
              copies.isReplicated(),
              List.of(),
              List.of());
      case Placement.ByColumn byColumn -> new Tablespaces(target).byColumn();
    };
  }

  /// Returns the tablespace to which the keys in each of the table's parts are copied.
  ///
  /// @throws meridian.sql.syntax.SqlError if the target lacks one
  public SortedMap<Long, Long> partsIn(Catalog target) {
    var parts = new TreeMap<Long, Long>();
    for (long part : table.keys().parts()) {
      String saved = new Tablespaces(source).name(part);
      long live = new Tablespaces(target).number(saved);
      // A row's column has the name in its exact spelling.
      if (!new Tablespaces(target).name(live).equals(saved)) {
        throw Tablespaces.unknown(saved);
      }
      parts.put(part, live);
    }
    return parts;
  }

  /// An enum must have the saved labels in their order, and a domain must be the same.
  private static boolean accepts(Definition.UserType live, Definition.UserType saved) {
    if (!live.name().equalsIgnoreCase(saved.name())) {
      return false; // A database has citext in only one schema.
    }

    return (live instanceof Definition.EnumType now && saved instanceof Definition.EnumType then)
        ? now.labels().stream().filter(then.labels()::contains).toList().equals(then.labels())
        : withoutNumbers(live).equals(withoutNumbers(saved));
  }

  private static Definition withoutNumbers(Definition.UserType type) {
    return mapTexts(type.identified(1, ""), sql -> renumbered(sql, _ -> 1));
  }

  /// Returns a type of the table that exists in `target`, but may not fit its rows.
  public Optional<Definition.UserType> conflictingType(Catalog target) {
    return source.typesOf(table).stream()
        .filter(
            saved ->
                target
                    .userType(saved.name())
                    .or(
                        () ->
                            target.all(Definition.Citext.class).stream()
                                .filter(_ -> saved instanceof Definition.Citext)
                                .findFirst())
                    .filter(live -> !accepts(live, saved))
                    .isPresent())
        .findFirst();
  }

  /// A function cannot exist without the tables whose rows it takes or returns.
  private boolean hasRowTypes(Catalog target, Definition.Routine function) {
    var names = new Names(source, List.of());
    return source.all(TableDefinition.class).stream()
        .filter(one -> !one.name().equals(name) && target.table(one.name()).isEmpty())
        .map(one -> names.of(one).sql())
        .noneMatch(
            missing ->
                function.source().allTypes().stream()
                    .anyMatch(type -> FunctionTypes.isOf(type, missing)));
  }

  /// Adds the schemas, types and functions that the table needs and a catalog lacks.
  private Catalog withDependencies(Catalog target) {
    Catalog next = target;
    var names = new ArrayList<>(List.of(name));
    sequences.stream().filter(one -> !isPrivate(one)).forEach(one -> names.add(one.name()));
    for (Definition.UserType type : dependencies.all(Definition.UserType.class)) {
      names.add(type.name());
      if (next.userType(type.name()).isEmpty()) {
        next = next.with(type.identified(next.numberLast() + 1, type.name()));
      }
    }
    for (Definition.Routine function : dependencies.all(Definition.Routine.class)) {
      names.add(function.name());
      if (counterpart(next, function).isEmpty() && hasRowTypes(target, function)) {
        next =
            next.with(
                new Definition.Routine(
                    next.numberLast() + 1, function.name(), function.source(), function.comment()));
      }
    }
    for (String stored : names) {
      String schema = source.qualified(stored).schema();
      if (next.schema(schema).isEmpty()) {
        next = next.with(new Definition.Schema(next.numberLast() + 1, schema));
      }
    }
    return next;
  }

  /// Maps each name to itself or, if the schema uses it, to the same name with a number.
  private static UnaryOperator<String> freeNames(Catalog target) {
    var taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    target.all(Definition.Named.class).forEach(one -> taken.add(one.name()));
    for (TableDefinition other : target.all(TableDefinition.class)) {
      other.indexes().forEach(index -> taken.add(index.name()));
      other.constraints().forEach(constraint -> taken.add(constraint.name()));
    }
    var chosen = new HashMap<String, String>();
    return wanted ->
        chosen.computeIfAbsent(
            wanted,
            base -> {
              String free = base;
              for (int suffix = 1; !taken.add(free); suffix++) {
                free = base + suffix;
              }
              return free;
            });
  }

  /// @param added the sequences that the restore creates. The table does not take over one that
  ///   exists, which may belong to the original
  private static ColumnDefinition renumbered(
      ColumnDefinition column, Set<Long> added, LongUnaryOperator numbers) {
    List<Long> owned =
        column.declared().ownedSequences().stream()
            .filter(added::contains)
            .map(numbers::applyAsLong)
            .toList();
    ColumnDefinition plain = column.with(column.declared().owning(owned));
    return column.filling() instanceof Filling.Identity(long sequence, boolean isAlways)
        ? plain.with(new Filling.Identity(numbers.applyAsLong(sequence), isAlways))
        : plain;
  }

  private static ConstraintDefinition renamed(
      ConstraintDefinition constraint, UnaryOperator<String> names, long table) {
    String free = names.apply(constraint.name());
    return constraint instanceof ForeignKey key
        ? key.linking(key.index(), table, names.apply(key.key())).named(free)
        : constraint.named(free);
  }

  /// The statements that add the foreign keys to other tables.
  public List<String> foreignKeyStatements(Catalog target) {
    UnaryOperator<String> names = freeNames(target);
    var statements = new ArrayList<String>();
    for (ForeignKey key : original.constraints(ForeignKey.class)) {
      if (key.parent() != table.number()) {
        TableDefinition parent = source.table(key.parent()).orElseThrow();
        statements.add(
            "ALTER TABLE %s ADD CONSTRAINT %s FOREIGN KEY (%s) REFERENCES %s (%s)%s ON DELETE %s ON UPDATE %s"
                .formatted(
                    target.qualified(name).sql(),
                    Token.quoted(names.apply(Names.of(key))),
                    table.columnList(key.places(), Token::quoted),
                    source.qualified(parent.name()).sql(),
                    parent.columnList(key.parentPlaces(), Token::quoted),
                    key.options().matchesFully() ? " MATCH FULL" : "",
                    key.onDelete().name().replace('_', ' ')
                        + (key.options().cleared().isEmpty()
                            ? ""
                            : " ("
                                + table.columnList(key.options().cleared(), Token::quoted)
                                + ")"),
                    key.onUpdate().name().replace('_', ' ') + key.attributes()));
      }
    }
    return statements;
  }
}
