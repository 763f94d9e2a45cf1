package meridian.gateway.pg.catalog;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.gateway.pg.wire.PgType;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.h2.Engine;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.table.Column;
import org.h2.table.Table;
import org.h2.util.HasSQL;

/// Fills the system tables with the types, relations and columns.
final class CatalogRows {
  /// The number of OIDs reserved for each schema object. Fixed ranges make all gateways assign the
  /// same OIDs.
  static final int OIDS_PER_DEFINITION = 1_024;

  private static final int FIRST_USER_OID = 16_384;
  private static final int PG_CATALOG = 11;
  private static final int INFORMATION_SCHEMA = 13_000;
  private static final int HEAP = 2;

  private final Connection database;
  private final Catalog catalog;

  CatalogRows(Connection database, Catalog catalog) {
    this.database = database;
    this.catalog = catalog;
  }

  static long oid(Definition definition) {
    return FIRST_USER_OID + definition.number() * OIDS_PER_DEFINITION;
  }

  /// Inserts all catalog rows.
  ///
  /// @param engine a connection to the SQL engine with the same schema, which supplies the column
  ///   types of views
  void insert(String databaseName, Connection engine) throws SQLException {
    new Row("pg_database").set("datname", databaseName).insert(database);
    types();
    systemRelations();
    Set<Long> linked = tablesLinkedByForeignKeys();
    for (TableDefinition table : catalog.all(TableDefinition.class)) {
      table(table, linked.contains(table.number()));
    }
    for (ViewDefinition view : catalog.all(ViewDefinition.class)) {
      view(view, session(engine));
    }
    for (Definition.Sequence sequence : catalog.all(Definition.Sequence.class)) {
      if (!sequence.isOfColumn()) {
        sequence(sequence, PgType.INT8.oid());
      }
    }
  }

  private static SessionLocal session(Connection h2) {
    return (SessionLocal) ((JdbcConnection) h2).getSession();
  }

  private void types() throws SQLException {
    for (PgType type : PgType.values()) {
      type(type.oid(), type.typeName(), Types.category(type))
          .set("typarray", type.arrayOid())
          .set("typinput", type.typeName() + "in")
          .insert(database);
      type(type.arrayOid(), "_" + type.typeName(), "A")
          .set("typelem", type.oid())
          .set("typinput", "array_in")
          .insert(database);
    }
  }

  private static Row type(int oid, String name, String category) {
    return new Row("pg_type")
        .set("oid", oid)
        .set("typname", name)
        .set("typcategory", category)
        .set("typlen", Types.size(oid))
        .set("typstorage", Types.storage(oid))
        .set("typcollation", Types.collation(oid));
  }

  private void systemRelations() throws SQLException {
    var h2 = session(database).getDatabase();
    for (Table table : h2.getMainSchema().getAllTablesAndViews(null)) {
      systemRelation(Long.parseLong(table.getComment()), PG_CATALOG, table);
    }
    for (Table view :
        h2.getSchema(CatalogEnvironment.INFORMATION_SCHEMA).getAllTablesAndViews(null)) {
      systemRelation((long) INFORMATION_SCHEMA + view.getId(), INFORMATION_SCHEMA, view);
    }
  }

  private void systemRelation(long oid, int schema, Table table) throws SQLException {
    Row.relation(oid, table.getName(), table.isView() ? "v" : "r", table.getVisibleColumns().length)
        .set("relnamespace", schema)
        .insert(database);
    columns(oid, table);
  }

  private void columns(long oid, Table table) throws SQLException {
    for (Column column : table.getVisibleColumns()) {
      Row.attribute(
              oid,
              column.getColumnId() + 1,
              column.getName(),
              column.getType().getSQL(HasSQL.DEFAULT_SQL_FLAGS))
          .insert(database);
    }
  }

  private void view(ViewDefinition view, SessionLocal engine) throws SQLException {
    Row.relation(oid(view), view.name(), "v", view.columns().size())
        .set("reldefinition", " " + ExpressionPrinter.shown(view.query()) + ";")
        .insert(database);
    columns(
        oid(view),
        engine.getDatabase().getSchema(Engine.SCHEMA).getTableOrView(engine, view.name()));
    comment(view, 0, view.comment());
  }

  private Set<Long> tablesLinkedByForeignKeys() {
    var linked = new HashSet<Long>();
    for (TableDefinition table : catalog.all(TableDefinition.class)) {
      for (ConstraintDefinition constraint : table.constraints()) {
        if (constraint instanceof ConstraintDefinition.ForeignKey key) {
          linked.addAll(List.of(table.number(), key.parent()));
        }
      }
    }
    return linked;
  }

  /// @param isLinked whether the table takes part in a foreign key; PostgreSQL implements those
  ///   with triggers, and psql lists them only for a table with triggers
  private void table(TableDefinition table, boolean isLinked) throws SQLException {
    Row.relation(oid(table), table.name(), "r", table.columns().size())
        .set("relam", HEAP)
        .set("relhasindex", !table.indexes().isEmpty())
        .set("relhastriggers", isLinked)
        .set(
            "relchecks",
            table.constraints().stream()
                .filter(ConstraintDefinition.Check.class::isInstance)
                .count())
        .insert(database);
    comment(table, 0, table.comment());
    for (int i = 0; i < table.columns().size(); i++) {
      if (!SchemaChangeGuards.isGuard(table.columns().get(i).name())) {
        column(table, i + 1, table.columns().get(i));
      }
    }
    new IndexAndConstraintRows(database, catalog, table).insert();
  }

  private void column(TableDefinition table, int number, ColumnDefinition column)
      throws SQLException {
    Row attribute =
        Row.attribute(oid(table), number, column.name(), column.type())
            .set("attnotnull", !column.isNullable());
    Row value = new Row("pg_attrdef").set("adrelid", oid(table)).set("adnum", number);
    switch (column.filling()) {
      case Filling.Nothing() -> {}
      case Filling.Default(String expression) -> {
        attribute.set("atthasdef", true);
        value
            .set("adbin", ExpressionPrinter.shownAsDefault(expression, Types.oid(column.type())))
            .insert(database);
      }
      case Filling.Generated(String expression) -> {
        attribute.set("atthasdef", true).set("attgenerated", "s");
        value.set("adbin", ExpressionPrinter.shown(expression)).insert(database);
      }
      case Filling.Identity identity -> {
        attribute.set("attidentity", identity.isAlways() ? "a" : "d");
        var sequence = (Definition.Sequence) catalog.get(identity.sequence());
        if (sequence.isOfColumn()) {
          sequence(sequence, Types.oid(column.type()));
        }
        new Row("pg_depend")
            .set("objid", oid(sequence))
            .set("refobjid", oid(table))
            .set("refobjsubid", number)
            .set("deptype", "i")
            .insert(database);
      }
    }
    attribute.insert(database);
    comment(table, number, column.comment());
  }

  private void sequence(Definition.Sequence sequence, int type) throws SQLException {
    Row.relation(oid(sequence), sequence.name(), "S", 0).insert(database);
    new Row("pg_sequence")
        .set("seqrelid", oid(sequence))
        .set("seqtypid", type)
        .set("seqstart", sequence.first())
        .set("seqincrement", sequence.step())
        .set("seqmin", sequence.least())
        .set("seqmax", sequence.most())
        .insert(database);
  }

  private void comment(Definition relation, int column, String text) throws SQLException {
    if (!text.isEmpty()) {
      new Row("pg_description")
          .set("objoid", oid(relation))
          .set("objsubid", column)
          .set("description", text)
          .insert(database);
    }
  }
}
