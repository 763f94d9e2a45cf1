package meridian.sql.catalog;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The definition of a table.
///
/// @param stamp the catalog version of the last change to the table, or to a foreign key or view
///   that references it
/// @param columns the columns, in user-visible order
/// @param placesUsed the number of stored positions ever assigned to columns
/// @param indexesUsed the highest number ever assigned to an index
/// @param comment the table's SQL comment; may be empty
/// @param droppedColumns the [numbers][#columnNumber] that its dropped columns had
public record TableDefinition(
    long number,
    String name,
    long stamp,
    List<ColumnDefinition> columns,
    int placesUsed,
    List<IndexDefinition> indexes,
    int indexesUsed,
    List<ConstraintDefinition> constraints,
    String comment,
    Contents contents,
    Placement placement,
    Partitioning partitioning,
    List<Integer> droppedColumns)
    implements Definition.Named {
  /// Where the rows come from. The names are stored.
  public enum Contents {
    WRITTEN,
    /// Like [#WRITTEN], and logged all the same. Only foreign keys tell the two apart.
    UNLOGGED,
    /// From the query of a materialized view; see [MaterializedViews].
    MATERIALIZED,
    /// A materialized view WITH NO DATA, which cannot be read.
    UNPOPULATED,
    /// A temporary table with ON COMMIT DELETE ROWS.
    DELETED_ON_COMMIT,
    /// A temporary table with ON COMMIT DROP.
    DROPPED_ON_COMMIT
  }

  public TableDefinition {
    columns = List.copyOf(columns);
    indexes = List.copyOf(indexes);
    constraints = List.copyOf(constraints);
    droppedColumns = droppedColumns.stream().sorted().toList();
  }

  public TableDefinition(
      long number,
      String name,
      long stamp,
      List<ColumnDefinition> columns,
      int placesUsed,
      List<IndexDefinition> indexes,
      int indexesUsed,
      List<ConstraintDefinition> constraints,
      String comment,
      Contents contents,
      Placement placement) {
    this(
        number,
        name,
        stamp,
        columns,
        placesUsed,
        indexes,
        indexesUsed,
        constraints,
        comment,
        contents,
        placement,
        Partitioning.NONE,
        List.of());
  }

  /// Returns the column at a position in the stored row.
  ///
  /// @throws IllegalArgumentException if there is none
  public ColumnDefinition columnAt(int place) {
    return columns.stream()
        .filter(column -> column.place() == place)
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("table " + name + " has no column " + place));
  }

  public List<String> columnNames(List<Integer> places) {
    return places.stream().map(place -> columnAt(place).name()).toList();
  }

  /// Returns the names of some columns as a list in SQL, without its parentheses.
  public String columnList(List<Integer> places, UnaryOperator<String> quoting) {
    return String.join(", ", columnNames(places).stream().map(quoting).toList());
  }

  /// Returns the columns without those of a schema change in progress.
  public List<ColumnDefinition> visibleColumns() {
    return columns.stream().filter(column -> !SchemaChangeGuards.isGuard(column.name())).toList();
  }

  /// Returns the `attnum` of the visible column at a position, which is counted from 0. Unlike a
  /// place, it survives a change of type.
  public int columnNumber(int position) {
    int columnNumber = position + 1;
    for (int dropped : droppedColumns) {
      columnNumber += dropped <= columnNumber ? 1 : 0;
    }
    return columnNumber;
  }

  public int columnNumber(ColumnDefinition column) {
    return columnNumber(visibleColumns().indexOf(column));
  }

  /// Removes columns, whose numbers stay used.
  public TableDefinition dropColumns(Predicate<ColumnDefinition> isDropped) {
    Stream<Integer> numbers = visibleColumns().stream().filter(isDropped).map(this::columnNumber);
    return withColumns(columns.stream().filter(isDropped.negate()).toList())
        .withDroppedColumns(Stream.concat(droppedColumns.stream(), numbers).toList());
  }

  public TableDefinition withDroppedColumns(List<Integer> numbers) {
    return new TableDefinition(
        number,
        name,
        stamp,
        columns,
        placesUsed,
        indexes,
        indexesUsed,
        constraints,
        comment,
        contents,
        placement,
        partitioning,
        numbers);
  }

  /// Returns a copy with the given indexes.
  public TableDefinition with(List<IndexDefinition> others) {
    return withParts(columns, others, constraints);
  }

  public Optional<ColumnDefinition> columnNamed(String columnName) {
    return columns.stream().filter(one -> one.name().equalsIgnoreCase(columnName)).findFirst();
  }

  public Optional<IndexDefinition> index(int indexNumber) {
    return indexes.stream().filter(index -> index.number() == indexNumber).findFirst();
  }

  /// The numbers under which it has keys, beginning with that of the rows.
  public List<Integer> indexNumbers() {
    Stream<Integer> named = indexes.stream().map(IndexDefinition::number);
    return Stream.concat(Stream.of(IndexDefinition.ROWS), named).distinct().toList();
  }

  public Optional<IndexDefinition> indexNamed(String indexName) {
    return indexes.stream().filter(index -> index.name().equalsIgnoreCase(indexName)).findFirst();
  }

  public Optional<ConstraintDefinition> constraint(String constraintName) {
    return constraints.stream().filter(one -> one.name().equals(constraintName)).findFirst();
  }

  /// The names of its unfilled indexes and of its [SchemaChangeGuards].
  public List<String> unfinished() {
    return Stream.concat(
            indexes.stream().filter(index -> !index.isFilled()).map(IndexDefinition::name),
            Stream.concat(
                    constraints.stream().map(ConstraintDefinition::name),
                    columns.stream().map(ColumnDefinition::name))
                .filter(SchemaChangeGuards::isGuard))
        .toList();
  }

  public boolean isUsedByConstraint(IndexDefinition index) {
    return constraints.stream()
        .anyMatch(
            constraint ->
                switch (constraint) {
                  case ConstraintDefinition.Unique unique -> unique.index() == index.number();
                  case ConstraintDefinition.ForeignKey key -> key.index() == index.number();
                  case ConstraintDefinition.Check check -> false;
                });
  }

  public TableDefinition withColumns(List<ColumnDefinition> others) {
    return others.equals(columns) ? this : withParts(others, indexes, constraints);
  }

  public TableDefinition constrained(List<ConstraintDefinition> others) {
    return others.equals(constraints) ? this : withParts(columns, indexes, others);
  }

  /// Positions and index numbers that were ever assigned stay used.
  private TableDefinition withParts(
      List<ColumnDefinition> columns,
      List<IndexDefinition> indexes,
      List<ConstraintDefinition> constraints) {
    return new TableDefinition(
        number,
        name,
        stamp,
        columns,
        columns.stream().mapToInt(column -> column.place() + 1).reduce(placesUsed, Math::max),
        indexes,
        indexes.stream().mapToInt(IndexDefinition::number).reduce(indexesUsed, Math::max),
        constraints,
        comment,
        contents,
        placement,
        partitioning,
        droppedColumns);
  }

  private TableDefinition withProperties(
      long number, long stamp, Contents contents, Placement placement) {
    return new TableDefinition(
        number,
        name,
        stamp,
        columns,
        placesUsed,
        indexes,
        indexesUsed,
        constraints,
        comment,
        contents,
        placement,
        partitioning,
        droppedColumns);
  }

  public TableDefinition named(String other) {
    return new TableDefinition(
        number,
        other,
        stamp,
        columns,
        placesUsed,
        indexes,
        indexesUsed,
        constraints,
        comment,
        contents,
        placement,
        partitioning,
        droppedColumns);
  }

  public TableDefinition commented(String text) {
    return new TableDefinition(
        number,
        name,
        stamp,
        columns,
        placesUsed,
        indexes,
        indexesUsed,
        constraints,
        text,
        contents,
        placement,
        partitioning,
        droppedColumns);
  }

  /// Returns a copy with all its stored SQL changed.
  public TableDefinition mapExpressions(UnaryOperator<String> change) {
    return mapColumns(column -> column.mapFilling(change))
        .mapConstraints(
            one ->
                one instanceof ConstraintDefinition.Check(String check, String sql, boolean isValid)
                    ? new ConstraintDefinition.Check(check, change.apply(sql), isValid)
                    : one)
        .mapTerms(term -> term.map(change))
        .with(partitioning.mapTerms(change));
  }

  public TableDefinition renumbered(long other) {
    return withProperties(other, stamp, contents, placement);
  }

  public TableDefinition plus(ConstraintDefinition constraint) {
    return constrained(Stream.concat(constraints.stream(), Stream.of(constraint)).toList());
  }

  public TableDefinition mapConstraints(UnaryOperator<ConstraintDefinition> change) {
    return constrained(constraints.stream().map(change).toList());
  }

  public TableDefinition keepConstraints(Predicate<ConstraintDefinition> isKept) {
    return constrained(constraints.stream().filter(isKept).toList());
  }

  public TableDefinition mapTerms(UnaryOperator<IndexExpressions.Term> change) {
    return mapIndexes(index -> index.mapTerms(change));
  }

  public TableDefinition mapIndexes(UnaryOperator<IndexDefinition> change) {
    return with(indexes.stream().map(change).toList());
  }

  /// Moves columns to other places, also in its indexes and in its own side of its constraints.
  public TableDefinition mapPlaces(UnaryOperator<Integer> change) {
    UnaryOperator<List<Integer>> all = places -> places.stream().map(change).toList();
    return mapColumns(column -> column.at(change.apply(column.place())))
        .mapIndexes(
            index ->
                index
                    .on(all.apply(index.places()))
                    .with(index.declared().including(all.apply(index.declared().included()))))
        .mapConstraints(
            one ->
                switch (one) {
                  case ConstraintDefinition.Unique key ->
                      new ConstraintDefinition.Unique(
                          key.name(),
                          all.apply(key.places()),
                          key.index(),
                          key.isPrimary(),
                          key.timing());
                  case ConstraintDefinition.ForeignKey key -> key.mapPlaces(all);
                  case ConstraintDefinition.Check check -> check;
                });
  }

  /// Frees the places and index numbers that neither this table has nor an earlier version had.
  public TableDefinition countingFrom(TableDefinition earlier) {
    return new TableDefinition(
            number,
            name,
            stamp,
            columns,
            earlier.placesUsed,
            indexes,
            earlier.indexesUsed,
            constraints,
            comment,
            contents,
            placement,
            partitioning,
            droppedColumns)
        .withParts(columns, indexes, constraints);
  }

  public TableDefinition plusUnfilled(
      String indexName, IndexDefinition.Kind kind, IndexDefinition like) {
    var index =
        new IndexDefinition(
            indexesUsed + 1,
            indexName,
            kind,
            like.places(),
            false,
            false,
            like.computed(),
            like.declared());
    return with(Stream.concat(indexes.stream(), Stream.of(index)).toList());
  }

  /// Returns a copy with one index replaced, including in the constraints that use it.
  public TableDefinition replacing(IndexDefinition old, IndexDefinition next) {
    return with(indexes.stream()
            .map(index -> index.number() == old.number() ? next : index)
            .sorted(Comparator.comparingInt(IndexDefinition::number))
            .toList())
        .mapConstraints(one -> reindexed(one, old.number(), next.number()));
  }

  private static ConstraintDefinition reindexed(ConstraintDefinition constraint, int from, int to) {
    return switch (constraint) {
      case ConstraintDefinition.Unique key ->
          new ConstraintDefinition.Unique(
              key.name(),
              key.places(),
              key.index() == from ? to : key.index(),
              key.isPrimary(),
              key.timing());
      case ConstraintDefinition.ForeignKey key ->
          key.linking(key.index() == from ? to : key.index(), key.parent(), key.key());
      case ConstraintDefinition.Check check -> check;
    };
  }

  /// Returns a copy stamped with the given catalog version.
  public TableDefinition stamped(long version) {
    return withProperties(number, version, contents, placement);
  }

  /// Returns a copy with the column at the same position replaced.
  public TableDefinition with(ColumnDefinition column) {
    return mapColumns(one -> one.place() == column.place() ? column : one);
  }

  public TableDefinition mapColumns(UnaryOperator<ColumnDefinition> change) {
    return withColumns(columns.stream().map(change).toList());
  }

  public <T extends ConstraintDefinition> List<T> constraints(Class<T> kind) {
    return constraints.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  public Optional<ConstraintDefinition.Unique> primaryKey() {
    return constraints(ConstraintDefinition.Unique.class).stream()
        .filter(ConstraintDefinition.Unique::isPrimary)
        .findFirst();
  }

  /// Returns a unique constraint on exactly these columns, in any order.
  public Optional<ConstraintDefinition.Unique> keyOn(List<Integer> places) {
    return constraints(ConstraintDefinition.Unique.class).stream()
        .filter(key -> Set.copyOf(key.places()).equals(Set.copyOf(places)))
        .findFirst();
  }

  public List<ConstraintDefinition.Unique> deferrableKeys() {
    return constraints(ConstraintDefinition.Unique.class).stream()
        .filter(key -> key.timing().isDeferrable())
        .toList();
  }

  /// Returns the primary key, unless it is deferrable and so does not always identify a row.
  public Optional<ConstraintDefinition.Unique> immediatePrimaryKey() {
    return primaryKey().filter(key -> !key.timing().isDeferrable());
  }

  /// Returns the kind that users see of an index, which for that of a deferrable key is not plain.
  public IndexDefinition.Kind shownKind(IndexDefinition index) {
    return deferrableKeys().stream()
        .filter(key -> key.index() == index.number())
        .map(key -> key.isPrimary() ? IndexDefinition.Kind.PRIMARY : IndexDefinition.Kind.UNIQUE)
        .findFirst()
        .orElse(index.kind());
  }

  boolean hasDeferrableConstraint() {
    return constraints.stream().anyMatch(one -> one.timing().isDeferrable());
  }

  /// The numbers of the tables that its foreign keys reference.
  public List<Long> parents() {
    return constraints(ConstraintDefinition.ForeignKey.class).stream()
        .map(ConstraintDefinition.ForeignKey::parent)
        .toList();
  }

  /// Whether one of its foreign keys references a column of a table.
  public boolean references(long parent, int place) {
    return constraints(ConstraintDefinition.ForeignKey.class).stream()
        .anyMatch(key -> key.parent() == parent && key.parentPlaces().contains(place));
  }

  /// All its stored SQL.
  public Stream<String> expressions() {
    // Avoids nested streams: each schema change calls this for all tables.
    Stream.Builder<String> texts = Stream.builder();
    for (ColumnDefinition column : columns) {
      column.forEachExpression(texts);
    }
    for (ConstraintDefinition constraint : constraints) {
      if (constraint instanceof ConstraintDefinition.Check check) {
        texts.add(check.expression());
      }
    }
    for (IndexDefinition index : indexes) {
      index
          .computed()
          .ifPresent(computed -> computed.terms().forEach(term -> texts.add(term.sql())));
    }
    partitioning.terms().forEach(texts);
    return texts.build();
  }

  /// The numbers of the sequences of its identity columns.
  public List<Long> identitySequences() {
    return columns.stream()
        .map(ColumnDefinition::filling)
        .filter(ColumnDefinition.Filling.Identity.class::isInstance)
        .map(filling -> ((ColumnDefinition.Filling.Identity) filling).sequence())
        .toList();
  }

  /// The numbers of the sequences of its identity and serial columns, which a grant on it covers.
  public List<Long> columnSequences() {
    Stream<Long> ofSerials =
        columns.stream()
            .flatMap(
                column ->
                    column.declared().ownedSequences().stream()
                        .filter(
                            number ->
                                column.filling()
                                        instanceof ColumnDefinition.Filling.Default(String sql)
                                    && StoredSql.mayName(sql, number)));
    return Stream.concat(identitySequences().stream(), ofSerials).toList();
  }

  /// Whether one of its columns may draw values from a sequence.
  boolean uses(Definition.Sequence sequence) {
    return expressions()
            .filter(sql -> !StoredSql.isCurrent(sql))
            .anyMatch(sql -> sql.contains(sequence.name()) || sql.contains("VALUE FOR \"main\".U&"))
        || expressions().anyMatch(sql -> StoredSql.mayName(sql, sequence.number()))
        || identitySequences().contains(sequence.number());
  }

  public boolean isMaterializedView() {
    return contents == Contents.MATERIALIZED || contents == Contents.UNPOPULATED;
  }

  public boolean isPartitioned() {
    return partitioning.key().isPresent();
  }

  public boolean isPartition() {
    return partitioning.bound().isPresent();
  }

  public TableDefinition with(Partitioning other) {
    return new TableDefinition(
        number,
        name,
        stamp,
        columns,
        placesUsed,
        indexes,
        indexesUsed,
        constraints,
        comment,
        contents,
        placement,
        other,
        droppedColumns);
  }

  public boolean isUnlogged() {
    return contents == Contents.UNLOGGED;
  }

  public boolean isTemporary() {
    return Temporary.has(number);
  }

  public TableDefinition holding(Contents other) {
    return withProperties(number, stamp, other, placement);
  }

  public TableDefinition placed(Placement other) {
    return withProperties(number, stamp, contents, other);
  }

  public TableKeys keys() {
    return new TableKeys(number, placement);
  }
}
