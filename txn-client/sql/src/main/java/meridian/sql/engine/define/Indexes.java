package meridian.sql.engine.define;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.IndexExpressions.Term;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.functions.GinTerms;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.Derivation;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.TableElement;

/// Creates indexes: those that users ask for, and those that foreign keys need.
record Indexes(Draft draft) {
  /// The index of a new foreign key, until [#withForeignKeyIndexes] chooses one.
  static final int NONE = 0;

  private static final int KEYS_MAX = 32;
  private static final Set<String> ORDERED = Set.of("btree", "hash", "brin");
  private static final Set<String> UNORDERED = Set.of("gin", "gist");

  void create(SchemaStatement.CreateIndex statement) {
    Names.Entry entry = draft.lookup().relation(statement.table());
    if (entry.index().isPresent() || !(entry.definition() instanceof TableDefinition table)) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "cannot create index on relation \"%s\"", entry.name().name());
    }
    draft.requireSettled(table, "CREATE INDEX");
    if (table.isPartitioned() && statement.isConcurrent()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "cannot create index on partitioned table \"%s\" concurrently", entry.name().name());
    }
    draft.leavesPartitions |= statement.isOnly();
    TableDescription description = draft.description(table.number());
    List<RecordType> row = List.of(TableRules.row(description));
    Optional<Normalizer.Expression> predicate =
        statement
            .predicate()
            .map(sql -> draft.normalizer().expression(sql, row, Optional.of(TableRules.CONDITION)));
    List<Normalizer.Expression> keys =
        statement.keys().stream()
            .map(key -> draft.normalizer().expression(key.source(), row, Optional.empty()))
            .toList();
    boolean hasEntries = checkMethod(statement);
    List<Scalar> values = keys.stream().map(Normalizer.Expression::value).toList();
    requireImmutable(values, predicate.map(Normalizer.Expression::value));
    new OperatorClasses(draft)
        .check(
            new IndexDeclaration(
                statement.method(),
                statement.keys().stream().map(Statement.Term::operatorClass).toList()),
            values.stream().<Type<?>>map(Scalar::type).toList());
    if (hasEntries) {
      checkValues(values);
    }
    List<Integer> included = Lookup.places(table, statement.options().included());

    QualifiedName name =
        draft
            .naming()
            .in(
                entry.name().schema(),
                statement.name().orElseGet(() -> defaultName(entry.name(), statement)));
    if (!draft.naming().isFree(name, statement.ifNotExists())) {
      // The statement promises a usable index.
      var _ = draft.names().relation(name).map(new Reindex(draft)::finish);
      return;
    }
    boolean isPlain =
        hasEntries
            && predicate.isEmpty()
            && keys.stream().allMatch(key -> key.value() instanceof Scalar.Column);
    IntStream read =
        Stream.concat(keys.stream(), predicate.stream())
            .flatMapToInt(term -> Scalars.columns(term.value()).stream());
    List<Integer> places =
        (isPlain ? read : read.distinct())
            .mapToObj(position -> description.columns().get(position).stored().place())
            .toList();
    List<String> classes =
        IntStream.range(0, keys.size())
            .mapToObj(
                i -> withoutDefaults(statement.keys().get(i).operatorClass(), keys.get(i).value()))
            .toList();
    String method = statement.method().equals("btree") ? "" : statement.method();
    boolean isInverted =
        method.equals("gin")
            && keys.size() == 1
            && GinTerms.ofStored(keys.getFirst().value().type(), classes.getFirst()).isPresent();
    if (!hasEntries && !isInverted) {
      draft.warn(
          "this "
              + method
              + " index is recorded in the catalog, but has no entries: queries give the same results, and are no faster");
    }

    Optional<IndexExpressions> computed =
        isPlain
            ? Optional.empty()
            : Optional.of(
                new IndexExpressions(
                    keys.stream().map(key -> new Term(key.stored())).toList(),
                    predicate.map(one -> new Term(one.stored())),
                    hasEntries ? "" : isInverted ? IndexExpressions.INVERTED : method,
                    classes));
    IndexDefinition.Kind kind =
        statement.isUnique() ? unique(statement.options()) : IndexDefinition.Kind.PLAIN;
    add(
        table,
        new IndexDefinition(
            table.indexesUsed() + 1,
            name.stored(),
            kind,
            places,
            false,
            true,
            computed,
            new IndexDeclaration(
                hasEntries ? method : "", isPlain ? classes : List.of(), included)),
        statement.options().tablespace());
  }

  /// Leaves out the collation and the operator class that a key has anyway.
  private static String withoutDefaults(String clauses, Scalar key) {
    Type<?> type = key.type();
    if (clauses.startsWith("COLLATE ")) {
      Columns.requireCollatable(type);
    }
    String collation = Identifiers.quoteIdent(Derivation.of(key).collation().label);
    return clauses
        .replaceFirst("^COLLATE " + collation + " ?", "")
        .replaceFirst(
            "(^| )" + Pattern.quote(ColumnTypes.operatorClass(type.base())) + "(?= |$)", "")
        .strip();
  }

  private String defaultName(QualifiedName table, SchemaStatement.CreateIndex statement) {
    List<String> keys =
        statement.keys().stream()
            .map(key -> draft.binder().nameOf(key.value()))
            .map(name -> name.equals("?column?") ? "expr" : name)
            .toList();
    return draft
        .naming()
        .relation(table, Relation.concat(keys, statement.options().included()), "idx");
  }

  /// Returns whether an index of the statement's method has one entry for each row.
  private boolean checkMethod(SchemaStatement.CreateIndex statement) {
    String method = statement.method();
    if (!ORDERED.contains(method) && !UNORDERED.contains(method)) {
      throw method.equals("spgist")
          ? SqlError.unsupported("the index method spgist", "use btree")
          : SqlState.UNDEFINED_OBJECT.error("access method \"%s\" does not exist", method);
    }
    if ((!method.equals("btree") && statement.isUnique())
        || (!method.matches("btree|gist") && !statement.options().included().isEmpty())
        || (method.equals("hash") && statement.keys().size() > 1)) {
      throw SqlError.unsupported("this kind of " + method + " index", "use btree");
    }

    return ORDERED.contains(method);
  }

  static IndexDefinition.Kind unique(TableElement.IndexOptions options) {
    return options.areNullsEqual()
        ? IndexDefinition.Kind.UNIQUE_WITH_NULL
        : IndexDefinition.Kind.UNIQUE;
  }

  static void requireImmutable(List<Scalar> keys, Optional<Scalar> predicate) {
    predicate.ifPresent(condition -> Columns.requireImmutable(condition, "index predicate"));
    keys.forEach(key -> Columns.requireImmutable(key, "index expression"));
  }

  void checkValues(List<Scalar> keys) {
    checkKeys(keys.stream().map(key -> new Field("", key.type(), key.modifier())).toList());
  }

  void checkKeys(List<Field> keys) {
    if (keys.size() > KEYS_MAX) {
      throw SqlState.TOO_MANY_COLUMNS.error(
          "cannot use more than %d columns in an index", KEYS_MAX);
    }
    for (Field key : keys) {
      if (!key.type().isComparable() && key.type().base() instanceof ArrayType) {
        // PostgreSQL creates the index, and fails only when it compares two rows.
        throw SqlError.unsupported("an index on the type " + key.type(), "leave it out");
      }
      if (!key.type().isComparable()) {
        throw SqlState.UNDEFINED_OBJECT.error(
            "data type %s has no default operator class for access method \"btree\"", key.type());
      }
      var _ = ColumnTypes.encoding(key.type(), key.modifier());
    }
  }

  void add(TableDefinition table, IndexDefinition index, Optional<String> tablespace) {
    TableDefinition indexed = plus(table, index);
    new Placements(draft).checkIndex(indexed, index, tablespace);
    draft.put(indexed);
  }

  private static TableDefinition plus(TableDefinition table, IndexDefinition index) {
    return table.with(
        Stream.concat(table.indexes().stream(), Stream.of(index))
            .sorted(Comparator.comparingInt(IndexDefinition::number))
            .toList());
  }

  /// Whether an index finds all rows that have given values in some columns.
  static boolean startsWith(IndexDefinition index, List<Integer> places) {
    return index.isFilled()
        && !SchemaChangeGuards.isGuard(index.name())
        && index.computed().isEmpty()
        && Collections.indexOfSubList(index.places(), places) == 0;
  }

  /// Gives each foreign key an index that finds the children of a parent, and removes the hidden
  /// indexes that no key needs any more.
  static TableDefinition withForeignKeyIndexes(TableDefinition table) {
    TableDefinition result = table;
    for (ConstraintDefinition.ForeignKey key :
        table.constraints(ConstraintDefinition.ForeignKey.class)) {
      if (table.index(key.index()).isPresent()) {
        continue;
      }
      Optional<IndexDefinition> existing =
          result.indexes().stream().filter(index -> startsWith(index, key.places())).findFirst();
      int number = existing.map(IndexDefinition::number).orElse(result.indexesUsed() + 1);
      if (existing.isEmpty()) {
        result =
            plus(
                result,
                new IndexDefinition(
                    number,
                    key.name() + " index",
                    IndexDefinition.Kind.PLAIN,
                    key.places(),
                    true,
                    true,
                    Optional.empty(),
                    IndexDeclaration.NONE));
      }
      result =
          result.mapConstraints(
              one -> one.equals(key) ? key.linking(number, key.parent(), key.key()) : one);
    }
    TableDefinition linked = result;
    return linked.with(
        linked.indexes().stream()
            .filter(index -> !index.isOfConstraint() || linked.isUsedByConstraint(index))
            .toList());
  }
}
