package meridian.sql.engine.system;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.Action;
import meridian.sql.catalog.ConstraintDefinition.Check;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.ConstraintDefinition.Unique;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.GroupedViews;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.tree.Derivation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.SystemObjects.Text;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.ConstraintTiming;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;

/// Adds the indexes and constraints of one table to the system tables.
record KeyRows(DefinitionRows definitions, TableDefinition table, Row relation) {
  private Contents rows() {
    return definitions.rows();
  }

  private KeyTexts texts() {
    return new KeyTexts(definitions.catalog(), table);
  }

  void addAll() {
    if (table.indexes().size() + table.constraints().size() >= Oids.PER_DEFINITION) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "table %s has %d or more indexes and constraints, which pg_catalog cannot list: drop some",
          table.name(), Oids.PER_DEFINITION);
    }
    for (IndexDefinition index : table.indexes()) {
      if (!isAmongOptions(index.number())) {
        definitions.catalog().names().indexName(table, index).ifPresent(name -> index(index, name));
      }
    }
    // The oids ascend, as in PostgreSQL. They leave room, so that a new index does not move them.
    int room = Math.min(Oids.PER_DEFINITION / 2, Oids.PER_DEFINITION - table.constraints().size());
    int oid = relation.oid() + Math.max(room, table.indexes().size() + 1);
    for (ConstraintDefinition constraint : table.constraints()) {
      // A guard may yet be withdrawn, so a dump must not make it permanent.
      if (SchemaChangeGuards.isGuard(constraint.name())
          || (constraint instanceof Unique key
              && (key.isImplied() || isAmongOptions(key.index())))) {
        continue;
      }
      Row row =
          rows()
              .constraint(oid++, relation.number("relnamespace"), Names.of(constraint))
              .set("conrelid", relation.oid())
              .set("convalidated", constraint.isValid())
              .set("condeferrable", constraint.timing().isDeferrable())
              .set("condeferred", constraint.timing() == ConstraintTiming.DEFERRED);
      rows().dependency(row, "a", "pg_class", relation.oid());
      rows()
          .define(
              Text.CONSTRAINT,
              row.oid(),
              isPretty -> texts().constraint(constraint, Style.of(isPretty)));
      switch (constraint) {
        case Check check -> check(row, check);
        case Unique key -> unique(row, key);
        case ForeignKey key -> foreignKey(row, key);
      }
    }
  }

  /// A dump would add this index's key a second time.
  private boolean isAmongOptions(int index) {
    return index == IndexDefinition.ROWS && definitions.hasKeyAmongOptions(table);
  }

  /// A key of an index.
  ///
  /// @param column its number, or 0 for an expression
  private record Key(String text, int column, Field field) {}

  private Key key(ColumnDefinition column) {
    return new Key(
        Identifiers.quoteIdent(column.name()),
        table.columnNumber(column),
        definitions.catalog().field(column));
  }

  private Key key(IndexExpressions.Term term, Row index) {
    String text = expression(term.sql(), index);
    return table.visibleColumns().stream()
        .filter(column -> Identifiers.quoteIdent(column.name()).equals(text))
        .findFirst()
        .map(this::key)
        .orElseGet(
            () -> new Key(text, 0, fieldOf(KeyTexts.calledFunction(text).orElse("expr"), term)));
  }

  private String expression(String stored, Row owner) {
    return definitions.expression(stored, definitions.texts().rows(table), owner);
  }

  /// A table whose expressions cannot be bound is still listed, so that it can be repaired.
  private Field fieldOf(String name, IndexExpressions.Term term) {
    try {
      RecordType row = (RecordType) definitions.catalog().type(table);
      Scalar key =
          definitions
              .catalog()
              .storedBinder()
              .expression(StatementParser.expression(term.sql()), List.of(row));
      return new Field(name, key.type()).collated(Derivation.of(key).collation());
    } catch (SqlError invalid) {
      return new Field(name, UNKNOWN);
    }
  }

  private void index(IndexDefinition index, String name) {
    IndexDeclaration shown = index.shown();
    String method = KeyTexts.method(index);
    Row own =
        rows()
            .relation(oidOf(table, index.number()), relation.number("relnamespace"), name, "i")
            .set("relam", rows().only("pg_am", "amname", method).oid())
            .set(
                "reltablespace",
                Placement.ByColumn.isGlobal(table, index)
                    ? rows().only("pg_tablespace", "spcname", "pg_default").oid()
                    : relation.number("reltablespace"));
    relation.set("relhasindex", true);
    rows().dependency(own, "a", "pg_class", relation.oid());
    List<Key> keys =
        index
            .computed()
            .map(all -> all.keys().stream().map(term -> key(term, own)).toList())
            .orElseGet(() -> index.places().stream().map(table::columnAt).map(this::key).toList());
    List<Row> attributes = keys.stream().map(key -> rows().attribute(own, key.field())).toList();
    for (int i = 0; i < keys.size(); i++) {
      Row attribute = attributes.get(i);
      shown
          .collation(i)
          .ifPresent(collation -> attribute.set("attcollation", rows().collation(collation)));
    }
    List<Key> included = shown.included().stream().map(table::columnAt).map(this::key).toList();
    included.forEach(key -> rows().attribute(own, key.field()));
    boolean isUnique = table.shownKind(index) != IndexDefinition.Kind.PLAIN;
    Row row =
        rows()
            .add("pg_index")
            .set("indexrelid", own.oid())
            .set("indrelid", relation.oid())
            .set("indnatts", keys.size() + included.size())
            .set("indnkeyatts", keys.size())
            .set("indisunique", isUnique)
            .set("indisprimary", table.shownKind(index) == IndexDefinition.Kind.PRIMARY)
            .set("indimmediate", table.shownKind(index) == index.kind())
            .set("indnullsnotdistinct", index.kind() == IndexDefinition.Kind.UNIQUE_WITH_NULL)
            .set("indisready", !index.isAbandoned())
            .set("indisvalid", index.isFilled() && !SchemaChangeGuards.isGuard(name))
            .set(
                "indkey", Stream.concat(keys.stream(), included.stream()).map(Key::column).toList())
            .set(
                "indoption",
                IntStream.range(0, keys.size())
                    .mapToObj(
                        i -> (shown.isDescending(i) ? 1 : 0) + (shown.hasNullsFirst(i) ? 2 : 0))
                    .toList())
            .set(
                "indcollation", attributes.stream().map(one -> one.number("attcollation")).toList())
            .set(
                "indclass",
                IntStream.range(0, keys.size())
                    .mapToObj(
                        i ->
                            operatorClass(
                                keys.get(i).field().type().base(), shown.operatorClass(i)))
                    .toList());
    Optional<String> predicate =
        index
            .computed()
            .flatMap(IndexExpressions::predicate)
            .map(term -> expression(term.sql(), own));
    predicate.ifPresent(text -> row.set("indpred", text));
    keys.stream()
        .filter(key -> key.column() == 0)
        .map(Key::text)
        .reduce((a, b) -> a + ", " + b)
        .ifPresent(text -> row.set("indexprs", text));

    rows().defineKeys(own.oid(), isPretty -> texts().keys(index, Style.of(isPretty)));
    rows()
        .define(
            Text.INDEX, own.oid(), isPretty -> texts().index(index, name, "", Style.of(isPretty)));
  }

  private int operatorClass(Type<?> type, String declared) {
    return rows()
        .with(
            "pg_opclass",
            "opcname",
            declared.isEmpty() ? ColumnTypes.operatorClass(type) : declared)
        .stream()
        .map(Row::oid)
        .findFirst()
        .orElse(0);
  }

  private void check(Row row, Check check) {
    relation.set("relchecks", relation.number("relchecks") + 1);
    definitions.check(row, check.expression(), definitions.texts().rows(table));
    List<Integer> columns =
        table.visibleColumns().stream()
            .filter(column -> StoredTexts.reads(check.expression(), column.name()))
            .map(column -> table.columnNumber(column))
            .toList();
    if (!columns.isEmpty()) {
      row.set("conkey", columns);
    }
  }

  private void unique(Row row, Unique key) {
    int index = oidOf(table, key.index());
    row.set("contype", key.isPrimary() ? "p" : "u")
        .set("conkey", numbers(table, key.places()))
        .set("conindid", index);
    rows().dependency(new Row("pg_class").set("oid", index), "i", "pg_constraint", row.oid());
    if (key.isPrimary()) {
      // A dump then defines such a view after the key.
      for (ViewDefinition view : GroupedViews.needing(definitions.catalog(), table, key)) {
        int rule =
            Oids.of(
                MaterializedViews.owner(definitions.catalog().stored(), view)
                    .<Definition>map(owner -> owner)
                    .orElse(view));
        rows().dependency(new Row("pg_rewrite").set("oid", rule), "n", "pg_constraint", row.oid());
      }
    }
  }

  private void foreignKey(Row row, ForeignKey key) {
    TableDefinition parent = definitions.catalog().stored().table(key.parent()).orElseThrow();
    int index = oidOf(parent, ((Unique) parent.constraint(key.key()).orElseThrow()).index());
    row.set("contype", "f")
        .set("conkey", numbers(table, key.places()))
        .set("confrelid", Oids.of(parent))
        .set("confkey", numbers(parent, key.parentPlaces()))
        .set("conindid", index)
        .set("confupdtype", code(key.onUpdate()))
        .set("confdeltype", code(key.onDelete()))
        .set("confmatchtype", key.options().matchesFully() ? "f" : "s");
    if (!key.options().cleared().isEmpty()) {
      row.set("confdelsetcols", numbers(table, key.options().cleared()));
    }
    rows().dependency(row, "n", "pg_class", Oids.of(parent));
    rows().dependency(row, "n", "pg_class", index);
  }

  private static String code(Action action) {
    return switch (action) {
      case NO_ACTION -> "a";
      case RESTRICT -> "r";
      case CASCADE -> "c";
      case SET_NULL -> "n";
      case SET_DEFAULT -> "d";
    };
  }

  static int oidOf(TableDefinition table, int index) {
    return Oids.of(table) + 1 + table.indexes().indexOf(table.index(index).orElseThrow());
  }

  private static List<Integer> numbers(TableDefinition table, List<Integer> places) {
    return places.stream().map(place -> table.columnNumber(table.columnAt(place))).toList();
  }
}
