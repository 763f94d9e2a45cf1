package meridian.gateway.pg.catalog;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.gateway.pg.wire.PgType;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.Action;
import meridian.sql.catalog.ConstraintDefinition.Check;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.ConstraintDefinition.Unique;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.dialect.ConstraintNames;
import meridian.sql.syntax.ConstraintTiming;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Token;
import org.h2.util.StringUtils;

/// Fills the system tables with the indexes and constraints of one table.
record IndexAndConstraintRows(
    RowCollector rows,
    CatalogRows relations,
    VisibleNames names,
    TableDefinition table,
    Row relation) {

  void addAll() throws SQLException {
    if (table.indexes().size() + table.constraints().size() >= CatalogRows.OIDS_PER_DEFINITION) {
      throw new SQLException(
          "table %s has %d or more indexes and constraints, which pg_catalog cannot list: drop some"
              .formatted(table.name(), CatalogRows.OIDS_PER_DEFINITION),
          "54000");
    }
    for (IndexDefinition index : table.indexes()) {

      // Hide the indexes of foreign keys: PostgreSQL creates none, so migration tools would try to
      // drop them.
      if (!index.isOfConstraint()) {
        index(
            index, indexOid(table, index.number()), names.catalog().qualified(index.name()).name());
      }
    }
    long oid = CatalogRows.oid(table) + CatalogRows.OIDS_PER_DEFINITION;
    for (ConstraintDefinition constraint : table.constraints()) {
      // A guard may yet be withdrawn, so a dump must not make it permanent.
      if (SchemaChangeGuards.isGuard(constraint.name())
          || (constraint instanceof Unique key && (key.isImplied() || isAmongOptions(key)))) {
        continue;
      }
      Row row =
          rows.add("pg_constraint")
              .set("oid", --oid)
              .set("conname", ConstraintNames.shown(table, constraint.name()))
              .set("connamespace", relation.get("relnamespace"))
              .set("conrelid", relation.oid())
              .set("condeferrable", constraint.timing().isDeferrable())
              .set("condeferred", constraint.timing() == ConstraintTiming.DEFERRED)
              .set("convalidated", true)
              .set("confupdtype", " ")
              .set("confdeltype", " ")
              .set("confmatchtype", " ");
      rows.dependency(row, 'a', "pg_class", relation.oid());
      switch (constraint) {
        case Check check -> check(row, check);
        case Unique key -> unique(row, key);
        case ForeignKey key -> foreignKey(row, key);
      }
    }
  }

  private boolean isAmongOptions(Unique key) {
    return key.isPrimary() && names.areForDump() && table.placement() instanceof Placement.ByColumn;
  }

  /// A key of an index: a column, or else an expression.
  private record IndexKey(String text, Optional<ColumnDefinition> column) {}

  private List<IndexKey> keys(IndexDefinition index) {
    if (index.computed().isEmpty()) {
      return index.places().stream()
          .map(table::columnAt)
          .map(IndexAndConstraintRows::columnKey)
          .toList();
    }
    return index.computed().get().keys().stream().map(this::key).toList();
  }

  private IndexKey key(IndexExpressions.Term term) {
    for (ColumnDefinition column : table.columns()) {
      if (reads(term.sql()::equals, column)) {
        return columnKey(column);
      }
    }
    return new IndexKey(new ExpressionPrinter(names).indexKey(term), Optional.empty());
  }

  private static IndexKey columnKey(ColumnDefinition column) {
    return new IndexKey(Identifiers.quotedIfNeeded(column.name()), Optional.of(column));
  }

  private static boolean reads(Predicate<String> hasText, ColumnDefinition column) {
    return hasText.test(StringUtils.quoteIdentifier(column.name()))
        || hasText.test(Token.quoted(column.name()));
  }

  private void index(IndexDefinition index, long oid, String name) {
    List<IndexKey> keys = keys(index);
    List<String> texts = keys.stream().map(IndexKey::text).toList();
    Optional<String> predicate =
        index
            .computed()
            .flatMap(IndexExpressions::predicate)
            .map(new ExpressionPrinter(names)::term);
    boolean isUnique = index.kind() != IndexDefinition.Kind.PLAIN;
    String head =
        (isUnique ? "CREATE UNIQUE INDEX " : "CREATE INDEX ")
            + Identifiers.quotedIfNeeded(name)
            + " ON ";
    IndexDeclaration shown = index.shown();
    String method = shown.method().isEmpty() ? "btree" : shown.method();
    String tail =
        " USING "
            + method
            + " ("
            + shown.keyList(texts)
            + ")"
            + nulls(index)
            + (predicate.isPresent() ? " WHERE " : "");
    Row own =
        rows.relation(oid, relation.number("relnamespace"), name, "i", keys.size())
            .set("relam", rows.find("pg_am", "amname", method).oid())
            .set(
                "reltablespace",
                Placement.ByColumn.isGlobal(table, index)
                    ? rows.find("pg_tablespace", "spcname", "pg_default").oid()
                    : relation.number("reltablespace"))
            .definedAs(
                Stream.concat(
                        Stream.of(
                            head + names.qualified(table.name()) + tail + predicate.orElse("")),
                        texts.stream())
                    .toList());
    rows.dependency(own, 'a', "pg_class", relation.oid());
    var attributes = new ArrayList<Row>();
    for (IndexKey key : keys) {
      attributes.add(
          relations.attribute(
              own,
              attributes.size() + 1,
              key.column.map(ColumnDefinition::name).orElse("expr"),
              key.column.map(ColumnDefinition::type).orElse("UNKNOWN"),
              key.column.map(ColumnDefinition::declared).orElse(ColumnDeclaration.NONE)));
    }
    Row row =
        rows.add("pg_index")
            .set("indexrelid", own.oid())
            .set("indrelid", relation.oid())
            .set("indnatts", keys.size())
            .set("indnkeyatts", keys.size())
            .set("indisunique", isUnique)
            .set("indisprimary", index.kind() == IndexDefinition.Kind.PRIMARY)
            .set("indnullsnotdistinct", !nulls(index).isEmpty())
            .set("indisvalid", index.isFilled() && !SchemaChangeGuards.isGuard(name))
            .set(
                "indkey",
                keys.stream()
                    .map(key -> key.column.map(column -> number(table, column)).orElse(0))
                    .toArray())
            .set("indoption", Collections.nCopies(keys.size(), 0).toArray())
            .set(
                "indcollation",
                attributes.stream().map(one -> one.number("attcollation")).toArray())
            .set(
                "indclass",
                IntStream.range(0, keys.size())
                    .mapToObj(i -> operatorClass(attributes.get(i), shown.operatorClass(i)))
                    .toArray())
            .definedAs(
                List.of(
                    head
                        + names.relation(table.name())
                        + tail
                        + predicate.map(ExpressionPrinter::bare).orElse("")));
    predicate.ifPresent(text -> row.set("indpred", text));
    keys.stream()
        .filter(key -> key.column.isEmpty())
        .map(key -> ExpressionPrinter.bare(key.text))
        .reduce((a, b) -> a + ", " + b)
        .ifPresent(text -> row.set("indexprs", text));
  }

  private long operatorClass(Row attribute, String declared) {
    if (declared.matches(".*_pattern_ops|varchar_ops|jsonb_path_ops")) {
      return rows.find("pg_opclass", "opcname", declared).oid();
    }
    String family =
        attribute.number("attndims") > 0
            ? "array"
            : PgType.of(relations.baseType(attribute.number("atttypid")))
                .map(
                    type ->
                        switch (type) {
                          case VARCHAR -> "text";
                          case JSON -> "jsonb";
                          case CIDR -> "inet";
                          default -> type.typeName();
                        })
                .orElse("enum");
    return rows.find("pg_opclass", "opcname", family + "_ops").oid();
  }

  private static String nulls(IndexDefinition index) {
    return index.kind() == IndexDefinition.Kind.UNIQUE_WITH_NULL ? " NULLS NOT DISTINCT" : "";
  }

  private Row define(Row row, String type, List<Integer> places, String definition) {
    return row.set("contype", type)
        .set("conkey", numbers(table, places))
        .definedAs(List.of(definition));
  }

  private void check(Row row, Check check) {
    List<Integer> places =
        table.columns().stream()
            .filter(column -> reads(check.expression()::contains, column))
            .map(ColumnDefinition::place)
            .toList();
    var printer = new ExpressionPrinter(names);
    String condition = printer.check(check.expression(), table, relations.environment());
    row.definedAsCheck(condition).set("conkey", numbers(table, places));
    printer.addDependencies(rows, row);
  }

  private void unique(Row row, Unique key) {
    String kind =
        key.isPrimary() ? "PRIMARY KEY" : "UNIQUE" + nulls(table.index(key.index()).orElseThrow());
    define(
            row,
            key.isPrimary() ? "p" : "u",
            key.places(),
            kind + " (" + columnList(table, key.places()) + ")")
        .set("conindid", keyIndex(table, key));
    rows.dependency(
        new Row("pg_class").set("oid", keyIndex(table, key)), 'i', "pg_constraint", row.oid());
    index(table.index(key.index()).orElseThrow(), keyIndex(table, key), row.text("conname"));
  }

  /// Each key has an index of its own in PostgreSQL, whereas several can share a stored one.
  private static long keyIndex(TableDefinition table, Unique key) {
    return key.isImplied()
        ? indexOid(table, key.index())
        : CatalogRows.oid(table) + 1 + table.indexes().size() + table.constraints().indexOf(key);
  }

  private void foreignKey(Row row, ForeignKey key) {
    TableDefinition parent = names.catalog().table(key.parent()).orElseThrow();
    long index = keyIndex(parent, (Unique) parent.constraint(key.key()).orElseThrow());
    String definition =
        "FOREIGN KEY (%s) REFERENCES %s(%s)%s%s"
            .formatted(
                columnList(table, key.places()),
                names.relation(parent.name()),
                columnList(parent, key.parentPlaces()),
                clause("UPDATE", key.onUpdate()),
                clause("DELETE", key.onDelete()) + key.timing().clause());
    define(row, "f", key.places(), definition)
        .set("confrelid", CatalogRows.oid(parent))
        .set("confkey", numbers(parent, key.parentPlaces()))
        .set("conindid", index)
        .set("confupdtype", code(key.onUpdate()))
        .set("confdeltype", code(key.onDelete()))
        .set("confmatchtype", "s");
    rows.dependency(row, 'n', "pg_class", CatalogRows.oid(parent));
    rows.dependency(row, 'n', "pg_class", index);
  }

  private static String clause(String event, Action action) {
    return action == Action.NO_ACTION ? "" : " ON " + event + " " + action.name().replace('_', ' ');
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

  private static long indexOid(TableDefinition table, int index) {
    return CatalogRows.oid(table) + 1 + table.indexes().indexOf(table.index(index).orElseThrow());
  }

  private static String columnList(TableDefinition table, List<Integer> places) {
    return table.columnList(places, Identifiers::quotedIfNeeded);
  }

  private static Object[] numbers(TableDefinition table, List<Integer> places) {
    return places.stream().map(place -> number(table, table.columnAt(place))).toArray();
  }

  private static int number(TableDefinition table, ColumnDefinition column) {
    return table.visibleColumns().indexOf(column) + 1;
  }
}
