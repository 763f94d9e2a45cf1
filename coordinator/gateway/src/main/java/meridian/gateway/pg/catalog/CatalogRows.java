package meridian.gateway.pg.catalog;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import meridian.gateway.pg.wire.PgType;
import meridian.sql.SqlSession;
import meridian.sql.bind.Environment;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.dialect.ConstraintNames;
import meridian.sql.h2.Engine;
import meridian.sql.h2.H2Environment;
import meridian.sql.h2.internals.H2Internals;
import meridian.sql.syntax.Profile;
import org.h2.engine.SessionLocal;
import org.h2.table.Column;
import org.h2.util.HasSQL;

/// Adds the users' schemas, types, relations and columns to the system tables.
final class CatalogRows {
  /// The number of OIDs reserved for each definition. Fixed ranges make all gateways assign the
  /// same OIDs. As in PostgreSQL, an OID is unique only within its system table.
  static final int OIDS_PER_DEFINITION = 1_024;

  static final int FIRST_USER_OID = 16_384;
  private static final int HEAP = 2;

  private final RowCollector rows;
  private final VisibleNames names;
  private final Catalog catalog;
  private final Map<Long, Row> types = new HashMap<>();

  private final SessionLocal engine;
  private final Environment environment;

  /// @param session one with the same definitions, which supplies the types of views and
  ///   expressions
  CatalogRows(RowCollector rows, VisibleNames names, SqlSession session) {
    this.engine = H2Internals.session(session.h2());
    this.environment =
        new H2Environment(
            engine,
            Profile.JDBC,
            Optional.empty(),
            () -> new SearchPath(names.catalog(), SearchPath.DEFAULT));
    this.rows = rows;
    this.names = names;
    this.catalog = names.catalog();
  }

  static long oid(Definition definition) {
    return FIRST_USER_OID
        + (definition.number() - DatabaseId.of(definition.number()).base()) * OIDS_PER_DEFINITION;
  }

  static Optional<Definition> definition(Catalog catalog, long oid) {
    return Optional.ofNullable(
            catalog
                .definitions()
                .get(catalog.database().base() + (oid - FIRST_USER_OID) / OIDS_PER_DEFINITION))
        .filter(found -> oid(found) == oid);
  }

  Environment environment() {
    return environment;
  }

  void addAll() throws SQLException {
    catalog
        .all(Definition.Schema.class)
        .forEach(
            schema ->
                rows.add("pg_namespace").set("oid", oid(schema)).set("nspname", schema.name()));
    for (Definition.Tablespace tablespace : catalog.all(Definition.Tablespace.class)) {
      rows.add("pg_tablespace")
          .set("oid", oid(tablespace))
          .set("spcname", tablespace.name())
          .set(
              "spcoptions",
              tablespace.options().entrySet().stream().map(Object::toString).toArray());
    }
    extension("btree_gin", "1.3");
    extension("btree_gist", "1.7");
    extension("pgcrypto", "1.3");
    extension("uuid-ossp", "1.1");
    catalog.all(Definition.EnumType.class).forEach(this::enumType);
    catalog.all(Definition.Domain.class).forEach(this::domain);
    rows.of("pg_type").forEach(type -> types.put(type.oid(), type));
    catalog.all(Definition.Sequence.class).forEach(this::sequence);
    Set<Long> parents =
        catalog.all(TableDefinition.class).stream()
            .flatMap(table -> table.parents().stream())
            .collect(Collectors.toSet());
    for (TableDefinition table : catalog.all(TableDefinition.class)) {
      // PostgreSQL implements foreign keys with triggers, and clients look for them only in a table
      // with triggers.
      table(table)
          .set("relhastriggers", parents.contains(table.number()) || !table.parents().isEmpty());
    }
    catalog.all(ViewDefinition.class).stream()
        .filter(view -> MaterializedViews.owner(catalog, view).isEmpty())
        .forEach(this::view);
    new RoutineRows(rows, names).addAll();
  }

  private void extension(String name, String version) {
    Row available =
        rows.add("pg_available_extensions").set("name", name).set("default_version", version);
    Optional<Definition.Extension> installed = catalog.find(Definition.Extension.class, name);
    if (installed.isPresent()) {
      available.set("installed_version", version);
      long schema =
          catalog
              .schema(installed.get().schema())
              .map(this::schema)
              .orElse((long) RowCollector.PG_CATALOG);
      Row row =
          rows.add("pg_extension")
              .set("oid", oid(installed.get()))
              .set("extname", name)
              .set("extversion", version)
              .set("extnamespace", schema);
      rows.dependency(row, 'n', "pg_namespace", schema);
    }
  }

  private long schema(String name) {
    return rows.find("pg_namespace", "nspname", name).oid();
  }

  private Row type(Definition definition, String stored, String category, String family) {
    QualifiedName name = catalog.qualified(stored);
    Row type =
        rows.type(oid(definition), schema(name.schema()), name.name(), category, family)
            .set("typarray", oid(definition) + 1);
    rows.dependency(rows.arrayType(type), 'i', "pg_type", type.oid());
    return type;
  }

  private void enumType(Definition.EnumType definition) {
    Row type =
        type(definition, definition.name(), "E", "enum")
            .set("typtype", "e")
            .set("typlen", 4)
            .set("typbyval", true)
            .set("typstorage", "p");
    rows.dependency(type, 'n', "pg_namespace", type.number("typnamespace"));
    for (int i = 0; i < definition.labels().size(); i++) {
      rows.add("pg_enum")
          .set("oid", type.oid() + i)
          .set("enumtypid", type.oid())
          .set("enumsortorder", i + 1)
          .set("enumlabel", definition.labels().get(i));
    }
  }

  private void domain(Definition.Domain domain) {
    Row base = rows.find("pg_type", "oid", Types.oid(domain.type(), domain.source()));
    Row type =
        type(domain, domain.name(), base.text("typcategory"), "domain")
            .set("typtype", "d")
            .set("typbasetype", base.oid())
            .set("typtypmod", Types.modifier(domain.type(), domain.source()))
            .set("typnotnull", !domain.isNullable());
    List.of("typlen", "typbyval", "typalign", "typstorage", "typcollation", "typoutput", "typsend")
        .forEach(property -> type.set(property, base.get(property)));
    rows.dependency(type, 'n', "pg_namespace", type.number("typnamespace"));
    var printer = new ExpressionPrinter(names);
    domain
        .initial()
        .map(printer::term)
        .ifPresent(text -> type.set("typdefault", text).set("typdefaultbin", text));
    long oid = type.oid();
    for (Definition.Domain.Check check : domain.checks()) {
      Row row =
          rows.add("pg_constraint")
              .set("oid", ++oid)
              .set("conname", check.name())
              .set("connamespace", type.get("typnamespace"))
              .set("contypid", type.oid())
              .set("convalidated", true)
              .definedAsCheck(printer.term(check.condition()));
      rows.dependency(row, 'a', "pg_type", type.oid());
    }
  }

  /// Returns the base type of a domain, and any other type unchanged.
  int baseType(long oid) {
    long base = Objects.requireNonNull(types.get(oid)).number("typbasetype");
    return (int) (base == 0 ? oid : base);
  }

  private Row relation(Definition.Named definition, String kind, int columns) {
    QualifiedName name = catalog.qualified(definition.name());
    Row row = rows.relation(oid(definition), schema(name.schema()), name.name(), kind, columns);
    rows.dependency(row, 'n', "pg_namespace", row.number("relnamespace"));
    if (!(definition instanceof Definition.Sequence)) {
      row.set(
          "reltype",
          type(definition, definition.name(), "C", "record")
              .set("typtype", "c")
              .set("typrelid", row.oid())
              .oid());
    }
    return row;
  }

  /// A sequence's type is not stored, but its bounds show it.
  private void sequence(Definition.Sequence sequence) {
    long bound = sequence.last() < 0 ? ~sequence.last() : sequence.last();
    long other = Math.max(sequence.most(), ~sequence.least());
    PgType type =
        other > bound
            ? PgType.INT8
            : bound == Short.MAX_VALUE
                ? PgType.INT2
                : bound == Integer.MAX_VALUE ? PgType.INT4 : PgType.INT8;
    rows.add("pg_sequence")
        .set("seqrelid", relation(sequence, "S", 0).oid())
        .set("seqtypid", type.oid())
        .set("seqstart", sequence.first())
        .set("seqincrement", sequence.step())
        .set("seqmin", sequence.least())
        .set("seqmax", sequence.most());
  }

  private void rule(Row relation, ViewDefinition view) {
    relation.set("relhasrules", true);
    var printer = new ExpressionPrinter(names);
    Row rule =
        rows.add("pg_rewrite")
            .set("oid", relation.oid())
            .set("ev_class", relation.oid())
            .definedAs(List.of(" " + printer.view(view, environment) + ";"));
    rows.dependency(rule, 'i', "pg_class", relation.oid());
    printer.addDependencies(rows, rule);
  }

  private void view(ViewDefinition view) {
    Row relation = relation(view, "v", view.columns().size());
    rows.comment(relation, 0, view.comment());
    rule(relation, view);
    for (Column column :
        engine
            .getDatabase()
            .getSchema(Engine.SCHEMA)
            .getTableOrView(engine, view.name())
            .getVisibleColumns()) {
      int index = column.getColumnId();
      attribute(
          relation,
          index + 1,
          column.getName(),
          column.getType().getSQL(HasSQL.DEFAULT_SQL_FLAGS),
          index < view.declared().size() ? view.declared().get(index) : ColumnDeclaration.NONE);
    }
  }

  private Row table(TableDefinition table) throws SQLException {
    List<ColumnDefinition> columns = table.visibleColumns();
    Row relation =
        relation(table, "r", columns.size())
            .set("relam", HEAP)
            .set("relreplident", "d")
            .set("relhasindex", !table.indexes().isEmpty())
            .set(
                "relchecks",
                table.constraints(ConstraintDefinition.Check.class).stream()
                    .filter(check -> !SchemaChangeGuards.isGuard(check.name()))
                    .count());
    rows.comment(relation, 0, table.comment());
    switch (table.placement()) {
      case Placement.Copies copies when copies.isReplicated() ->
          relation.set("reloptions", new Object[] {"replicated=true"});
      case Placement.Copies copies when copies.primary() != Placement.DEFAULT_TABLESPACE ->
          relation.set("reltablespace", oid(catalog.get(copies.primary())));
      case Placement.Copies copies -> {}
      case Placement.ByColumn byColumn -> relation.set("reloptions", rowPlacement(table).toArray());
    }
    if (MaterializedViews.hasQuery(catalog, table)) {
      relation
          .set("relkind", "m")
          .set("relispopulated", table.contents() == TableDefinition.Contents.MATERIALIZED);
      rule(relation, MaterializedViews.query(catalog, table));
    }
    for (int i = 0; i < columns.size(); i++) {
      column(relation, i + 1, table, columns.get(i));
    }
    new IndexAndConstraintRows(rows, this, names, table, relation).addAll();
    return relation;
  }

  /// A dump needs the primary key before the rows, so it gets that as options too.
  private List<String> rowPlacement(TableDefinition table) {
    var options = new ArrayList<String>();
    options.add("tablespace_column=" + Placement.ByColumn.column(table).orElseThrow().name());
    Optional<ConstraintDefinition.Unique> key = table.primaryKey();
    if (key.isPresent() && names.areForDump()) {
      options.add("primary_key=" + ConstraintNames.shown(table, key.get().name()));
      table.columnNames(key.get().places()).forEach(name -> options.add("key_column=" + name));
    }
    return options;
  }

  Row attribute(Row relation, int number, String name, String h2Type, ColumnDeclaration declared) {
    Optional<Long> userOid = declared.userType().flatMap(catalog::userType).map(CatalogRows::oid);
    userOid.ifPresent(
        oid -> rows.dependency(relation, 'n', "pg_type", oid).set("objsubid", number));
    long type =
        userOid
            .map(oid -> h2Type.contains(" ARRAY") ? oid + 1 : oid)
            .orElseGet(() -> (long) Types.oid(h2Type, declared.type()));
    return rows.attribute(
        relation,
        number,
        name,
        Objects.requireNonNull(types.get(type)),
        userOid.isPresent() ? -1 : Types.modifier(h2Type, declared.type()));
  }

  private void column(Row table, int number, TableDefinition owner, ColumnDefinition column) {
    Row attribute =
        attribute(table, number, column.name(), column.type(), column.declared())
            .set("attnotnull", !column.isNullable());
    rows.comment(table, number, column.comment());
    var printer = new ExpressionPrinter(names);
    var owned = new TreeMap<Long, Character>();
    column.declared().ownedSequences().forEach(sequence -> owned.put(sequence, 'a'));
    Optional<String> value =
        switch (column.filling()) {
          case Filling.Nothing() -> Optional.empty();
          case Filling.Default(String expression) ->
              Optional.of(printer.asDefault(expression, column));
          case Filling.Generated(String expression) -> {
            attribute.set("attgenerated", "s");
            yield Optional.of(printer.generated(expression, owner, column, environment));
          }
          case Filling.Identity(long sequence, boolean isAlways) -> {
            boolean isSerial = column.declared().isSerial() && !isAlways;
            owned.put(sequence, isSerial ? 'a' : 'i');
            attribute.set("attidentity", isSerial ? "" : isAlways ? "a" : "d");
            yield isSerial
                ? Optional.of(
                    printer.sequenceCall(
                        "nextval", ((Definition.Sequence) catalog.get(sequence)).name()))
                : Optional.empty();
          }
        };
    owned.keySet().retainAll(catalog.definitions().keySet());
    owned.forEach(
        (sequence, kind) ->
            rows.dependency(
                    new Row("pg_class").set("oid", oid(catalog.get(sequence))),
                    kind,
                    "pg_class",
                    table.oid())
                .set("refobjsubid", number));
    value
        .filter(text -> !text.equals("NULL") || column.filling() instanceof Filling.Generated)
        .ifPresent(
            text -> {
              attribute.set("atthasdef", true);
              Row row =
                  rows.add("pg_attrdef")
                      .set("oid", table.oid() + number)
                      .set("adrelid", table.oid())
                      .set("adnum", number)
                      .set("adbin", text);
              rows.dependency(row, 'a', "pg_class", table.oid()).set("refobjsubid", number);
              printer.addDependencies(rows, row);
            });
  }
}
