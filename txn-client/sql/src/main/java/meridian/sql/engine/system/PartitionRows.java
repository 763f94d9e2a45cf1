package meridian.sql.engine.system;

import java.util.List;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.Partitioning;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.PartitionBounds;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.SystemObjects;

/// Adds the trees of partitioned tables to the system tables, which list the tables already.
record PartitionRows(DefinitionRows definitions) {
  private Contents rows() {
    return definitions.rows();
  }

  void addAll() {
    var tree = new PartitionTree(definitions.catalog().stored());
    for (TableDefinition table : definitions.all(TableDefinition.class)) {
      table.partitioning().key().ifPresent(key -> partitioned(table, key, tree));
      tree.parent(table).ifPresent(parent -> partition(parent, table, tree));
    }
  }

  private void partitioned(TableDefinition table, Partitioning.Key key, PartitionTree tree) {
    List<TableDefinition> children = tree.children(table);
    Row relation =
        relation(Oids.of(table))
            .set("relkind", "p")
            .set("relam", 0)
            .set("relhassubclass", !children.isEmpty());
    rows()
        .add("pg_partitioned_table")
        .set("partrelid", relation.oid())
        .set("partstrat", Ascii.toLowerCase(key.strategy().name().substring(0, 1)))
        .set("partnatts", key.terms().size())
        .set(
            "partdefid",
            children.stream()
                .filter(one -> one.partitioning().bound().orElseThrow().isDefault())
                .map(Oids::of)
                .findFirst()
                .orElse(0))
        .set(
            "partattrs",
            new PartitionBounds(definitions.catalog(), table)
                .terms().stream()
                    .map(
                        term ->
                            term instanceof Scalar.Column column
                                ? table.columnNumber(column.id())
                                : 0)
                    .toList());
    key.terms().forEach(sql -> definitions.addDependencies(sql, relation));
    rows()
        .define(
            SystemObjects.Text.PARTITION_KEY,
            relation.oid(),
            _ -> new KeyTexts(definitions.catalog(), table).partitionKey());
    for (IndexDefinition index : PartitionTree.indexes(table)) {
      int oid = KeyRows.oidOf(table, index.number());
      boolean hasCopies =
          children.stream().anyMatch(one -> PartitionTree.copyOf(table, index, one).isPresent());
      relation(oid).set("relkind", "I").set("relhassubclass", hasCopies);
      rows().only("pg_index", "indexrelid", oid).set("indisvalid", tree.isComplete(table, index));
    }
  }

  private void partition(TableDefinition parent, TableDefinition table, PartitionTree tree) {
    int oid = Oids.of(table);
    rows()
        .dependency(
            link(oid, Oids.of(parent))
                .set("relpartbound", new KeyTexts(definitions.catalog(), table).partitionBound()),
            "a",
            "pg_class",
            Oids.of(parent));
    rows().with("pg_attribute", "attrelid", oid).stream()
        .filter(row -> row.get("attisdropped").equals(false))
        .forEach(row -> row.set("attislocal", false).set("attinhcount", 1));
    for (IndexDefinition index : PartitionTree.indexes(table)) {
      tree.original(table, index)
          .ifPresent(
              original ->
                  link(
                      KeyRows.oidOf(table, index.number()),
                      KeyRows.oidOf(parent, original.number())));
    }
    for (ConstraintDefinition constraint : table.constraints()) {
      tree.original(table, constraint)
          .ifPresent(
              original ->
                  constraint(table, constraint)
                      .set("conislocal", false)
                      .set("coninhcount", 1)
                      .set("connoinherit", isAttachedKey(table, constraint))
                      .set(
                          "conparentid",
                          original instanceof ConstraintDefinition.Check
                              ? 0
                              : constraint(parent, original).oid()));
    }
    for (Definition.Trigger trigger :
        new RoutineCatalog(definitions.catalog().stored()).triggersOf(table.name())) {
      tree.original(table, trigger)
          .ifPresent(
              original ->
                  rows()
                      .only("pg_trigger", "oid", Oids.of(trigger))
                      .set("tgparentid", Oids.of(original)));
    }
  }

  private static boolean isAttachedKey(TableDefinition table, ConstraintDefinition constraint) {
    return constraint instanceof ConstraintDefinition.Unique key
        && table.index(key.index()).orElseThrow().declared().status()
            == IndexDeclaration.Status.ATTACHED_TO_KEY;
  }

  private Row link(int partition, int parent) {
    rows()
        .add("pg_inherits")
        .set("inhrelid", partition)
        .set("inhparent", parent)
        .set("inhseqno", 1)
        .set("inhdetachpending", false);
    return relation(partition).set("relispartition", true);
  }

  private Row relation(int oid) {
    return rows().only("pg_class", "oid", oid);
  }

  private Row constraint(TableDefinition table, ConstraintDefinition constraint) {
    return rows().with("pg_constraint", "conrelid", Oids.of(table)).stream()
        .filter(row -> row.text("conname").equals(Names.of(constraint)))
        .findFirst()
        .orElseThrow();
  }
}
