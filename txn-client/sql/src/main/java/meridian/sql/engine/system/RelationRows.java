package meridian.sql.engine.system;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.SequenceTable;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.SystemObjects.Text;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;

/// Adds the user's sequences, tables and views to the system tables.
final class RelationRows {
  private static final int HEAP = 2;

  private final DefinitionRows definitions;
  private final Contents rows;
  private final BoundCatalog catalog;

  RelationRows(DefinitionRows definitions) {
    this.definitions = definitions;
    this.rows = definitions.rows();
    this.catalog = definitions.catalog();
  }

  void addAll() {
    List<TableDefinition> tables = definitions.all(TableDefinition.class);
    List<ViewDefinition> views =
        definitions.all(ViewDefinition.class).stream()
            .filter(view -> MaterializedViews.owner(catalog.stored(), view).isEmpty())
            .toList();
    // A view's column can have the type of any relation's rows.
    tables.forEach(this::rowType);
    views.forEach(this::rowType);
    definitions.all(Definition.Sequence.class).forEach(this::sequence);
    Set<Long> parents =
        tables.stream().flatMap(table -> table.parents().stream()).collect(Collectors.toSet());
    for (TableDefinition table : tables) {
      // PostgreSQL implements foreign keys with triggers, and clients look for them only in a table
      // with triggers.
      table(table)
          .set("relhastriggers", parents.contains(table.number()) || !table.parents().isEmpty());
    }
    views.forEach(this::view);
  }

  private void rowType(Definition relation) {
    Row type =
        definitions
            .type(relation, "C", "record")
            .set("typtype", "c")
            .set("typalign", "d")
            .set("typrelid", Oids.of(relation));
    definitions.arrayType(type);
    rows.dependency(type, "i", "pg_class", Oids.of(relation));
  }

  private Row relation(Definition definition, String kind) {
    Row row =
        rows.relation(
            Oids.of(definition),
            definitions.schemaOf(definition),
            definitions.nameOf(definition),
            kind);
    rows.dependency(row, "n", "pg_namespace", definitions.schemaOf(definition));
    return definition instanceof Definition.Sequence
        ? row
        : row.set("reltype", Oids.ofType(definition));
  }

  private void sequence(Definition.Sequence sequence) {
    Type<?> type = ObjectTexts.typeOf(sequence);
    Row relation = relation(sequence, "S");
    for (Field column : SequenceTable.COLUMNS) {
      rows.attribute(relation, column).set("attnotnull", true);
    }
    rows.add("pg_sequence")
        .set("seqrelid", relation.oid())
        .set("seqtypid", type.oid())
        .set("seqstart", sequence.first())
        .set("seqincrement", sequence.step())
        .set("seqmin", sequence.least())
        .set("seqmax", sequence.most());
  }

  private void view(ViewDefinition view) {
    Row relation = relation(view, "v");
    rows.comment(relation, 0, view.comment());
    rule(relation, view);
    for (Field column : columnsOf(view)) {
      attribute(relation, column);
    }
  }

  /// A view that cannot be bound is still listed, so that it can be found and replaced.
  private List<Field> columnsOf(ViewDefinition view) {
    try {
      return catalog.view(view).rowType().fields().orElseThrow();
    } catch (SqlError invalid) {
      return view.columns().stream().map(name -> new Field(name, UNKNOWN)).toList();
    }
  }

  private void rule(Row relation, ViewDefinition view) {
    relation.set("relhasrules", true);
    Row rule = rows.add("pg_rewrite").set("oid", relation.oid()).set("ev_class", relation.oid());
    rows.dependency(rule, "i", "pg_class", relation.oid());
    definitions.addDependencies(view.query(), rule);
    rows.define(
        Text.VIEW, relation.oid(), isPretty -> definitions.texts().definition(view, isPretty));
    String name =
        Identifiers.quoteIdent(
                rows.only("pg_namespace", "oid", relation.get("relnamespace")).text("nspname"))
            + "."
            + Identifiers.quoteIdent(relation.text("relname"));
    rows.define(
        Text.RULE,
        rule.oid(),
        isPretty ->
            "CREATE RULE \"_RETURN\" AS\n    ON SELECT TO %s DO INSTEAD %s"
                .formatted(
                    isPretty
                        ? catalog
                            .printer()
                            .name(Oids.owner(catalog.stored(), relation.oid()).orElseThrow())
                        : name,
                    definitions.texts().definition(view, isPretty)));
  }

  private Row table(TableDefinition table) {
    Row relation = relation(table, "r").set("relam", HEAP).set("relreplident", "d");
    rows.comment(relation, 0, table.comment());
    switch (table.placement()) {
      case Placement.Copies copies when copies.isReplicated() ->
          relation.set("reloptions", List.of("replicated=true"));
      case Placement.Copies copies when copies.primary() != Placement.DEFAULT_TABLESPACE ->
          relation.set("reltablespace", Oids.of(catalog.stored().get(copies.primary())));
      case Placement.Copies _ -> {}
      case Placement.ByColumn _ -> relation.set("reloptions", rowPlacement(table));
    }
    if (MaterializedViews.hasQuery(catalog.stored(), table)) {
      relation
          .set("relkind", "m")
          .set("relispopulated", table.contents() == TableDefinition.Contents.MATERIALIZED);
      rule(relation, MaterializedViews.query(catalog.stored(), table));
    }
    for (ColumnDefinition column : table.visibleColumns()) {
      droppedColumns(relation, table);
      column(table, relation, column);
    }
    droppedColumns(relation, table);
    new KeyRows(definitions, table, relation).addAll();
    return relation;
  }

  /// Adds the dropped columns whose numbers come next.
  private void droppedColumns(Row relation, TableDefinition table) {
    while (table.droppedColumns().contains(relation.number("relnatts") + 1)) {
      String name = "........pg.dropped.%d........".formatted(relation.number("relnatts") + 1);
      rows.attribute(relation, new Field(name, IntegerType.INT4))
          .set("atttypid", 0)
          .set("attstattarget", 0)
          .set("attisdropped", true);
    }
  }

  private List<String> rowPlacement(TableDefinition table) {
    var options = new ArrayList<String>();
    options.add("tablespace_column=" + Placement.ByColumn.column(table).orElseThrow().name());
    if (definitions.hasKeyAmongOptions(table)) {
      ConstraintDefinition.Unique key = table.primaryKey().orElseThrow();
      options.add("primary_key=" + Names.of(key));
      table.columnNames(key.places()).forEach(name -> options.add("key_column=" + name));
    }
    return options;
  }

  private Row attribute(Row relation, Field column) {
    Row attribute = rows.attribute(relation, column);
    definitions
        .addDependency(column.type(), relation)
        .ifPresent(row -> row.set("objsubid", attribute.get("attnum")));
    return attribute;
  }

  private void column(TableDefinition definition, Row table, ColumnDefinition column) {
    Row attribute = attribute(table, catalog.field(column)).set("attnotnull", !column.isNullable());
    int number = attribute.number("attnum");
    rows.comment(table, number, column.comment());
    var owned = new TreeMap<Long, String>();
    column.declared().ownedSequences().forEach(sequence -> owned.put(sequence, "a"));
    switch (column.filling()) {
      case Filling.Nothing() -> {}
      case Filling.Default(String expression) ->
          filling(attribute, row -> definitions.expression(expression, List::of, row));
      case Filling.Generated(String expression) ->
          filling(
              attribute.set("attgenerated", "s"),
              row -> definitions.expression(expression, definitions.texts().rows(definition), row));
      case Filling.Identity(long sequence, boolean isAlways)
          when column.declared().isSerial() && !isAlways -> {
        owned.put(sequence, "a");
        filling(attribute, row -> nextValue(catalog.stored().get(sequence), row));
      }
      case Filling.Identity(long sequence, boolean isAlways) -> {
        owned.put(sequence, "i");
        attribute.set("attidentity", isAlways ? "a" : "d");
      }
    }
    owned.keySet().retainAll(catalog.stored().definitions().keySet());
    owned.forEach(
        (sequence, kind) ->
            rows.dependency(
                    new Row("pg_class").set("oid", Oids.of(catalog.stored().get(sequence))),
                    kind,
                    "pg_class",
                    table.oid())
                .set("refobjsubid", number));
  }

  private String nextValue(Definition sequence, Row owner) {
    rows.dependency(owner, "n", "pg_class", Oids.of(sequence));
    return definitions.texts().nextValue(sequence);
  }

  private void filling(Row attribute, Function<Row, String> text) {
    int table = attribute.set("atthasdef", true).number("attrelid");
    int number = attribute.number("attnum");
    Row row =
        rows.add("pg_attrdef")
            .set("oid", table + number)
            .set("adrelid", table)
            .set("adnum", number);
    row.set("adbin", text.apply(row));
    rows.dependency(row, attribute.text("attgenerated").isEmpty() ? "a" : "i", "pg_class", table)
        .set("refobjsubid", number);
  }
}
