package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.syntax.Token;

/// Fits a table of an earlier catalog into the current one. Rows and index entries do not contain
/// their table's number, so they can be copied unchanged.
///
/// Unfinished schema changes are left out. So are foreign keys to other tables, whose rows may have
/// changed since: [#foreignKeyStatements] adds and validates them.
public final class RestoredTable {
  private final Catalog source;
  private final TableDefinition original;
  private final TableDefinition table;
  private final String name;
  private final List<Definition.Sequence> sequences;

  /// @param name the table's name after the restore
  public RestoredTable(Catalog source, TableDefinition stored, String name) {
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
    this.sequences =
        source.all(Definition.Sequence.class).stream()
            .filter(one -> isIdentity(one) || isInDefault(one))
            .toList();
  }

  public boolean isIdentity(Definition.Sequence sequence) {
    return table.identitySequences().contains(sequence.number());
  }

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

  /// Returns the next version of a catalog, with the table. An identity column gets its own
  /// sequence; the sequence of a default is added only if the catalog lacks it.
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
    for (Definition.Sequence one : sequences) {
      if (isIdentity(one) || target.named(one.name()).isEmpty()) {
        String chosen = isIdentity(one) ? names.apply(moved.apply(one.name())) : one.name();
        all.add(
            one.identified(number + numbers.size(), chosen)
                .ofColumn(isIdentity(one) && one.isOfColumn()));
      }
      numbers.add(one.number());
    }
    all.add(
        new TableDefinition(
            number,
            name,
            0,
            table.columns().stream()
                .map(column -> renumbered(column, old -> number + numbers.indexOf(old)))
                .toList(),
            table.placesUsed(),
            table.indexes().stream()
                .map(one -> one.named(names.apply(moved.apply(one.name()))))
                .toList(),
            table.indexesUsed(),
            table.constraints().stream().map(one -> renamed(one, names, number)).toList(),
            table.comment(),
            TableDefinition.Contents.WRITTEN,
            placementIn(target)));
    return target.nextVersion(prepared.withRelations(all, prepared.numberLast()));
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
    return (live instanceof Definition.EnumType now && saved instanceof Definition.EnumType then)
        ? now.labels().stream().filter(then.labels()::contains).toList().equals(then.labels())
        : live.identified(saved.number(), saved.name()).equals(saved);
  }

  /// Returns a type of the table that exists in `target`, but may not fit its rows.
  public Optional<Definition.UserType> conflictingType(Catalog target) {
    return source.typesOf(table).stream()
        .filter(
            saved ->
                target.userType(saved.name()).filter(live -> !accepts(live, saved)).isPresent())
        .findFirst();
  }

  /// Adds the schemas and types that the table needs and a catalog lacks.
  private Catalog withDependencies(Catalog target) {
    Catalog next = target;
    var names = new ArrayList<>(List.of(name));
    sequences.stream().filter(one -> !isIdentity(one)).forEach(one -> names.add(one.name()));
    for (Definition.UserType type : source.typesOf(table)) {
      names.add(type.name());
      if (next.userType(type.name()).isEmpty()) {
        next = next.with(type.identified(next.numberLast() + 1, type.name()));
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

  private static ColumnDefinition renumbered(ColumnDefinition column, LongUnaryOperator numbers) {
    // A sequence of OWNED BY may be shared with the original table, so the restored one does not
    // own it.
    ColumnDefinition plain = column.with(column.declared().owning(List.of()));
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
            "ALTER TABLE %s ADD CONSTRAINT %s FOREIGN KEY (%s) REFERENCES %s (%s) ON DELETE %s ON UPDATE %s"
                .formatted(
                    Token.quoted(name),
                    Token.quoted(names.apply(key.name())),
                    table.columnList(key.places(), Token::quoted),
                    Token.quoted(parent.name()),
                    parent.columnList(key.parentPlaces(), Token::quoted),
                    key.onDelete().name().replace('_', ' '),
                    key.onUpdate().name().replace('_', ' ') + key.timing().clause()));
      }
    }
    return statements;
  }
}
