package meridian.sql.engine.system;

import static meridian.sql.engine.types.TextType.TEXT;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Domains;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SystemObjects.Text;
import meridian.sql.engine.types.Type;

/// Adds the user's objects to the system tables. It lists the simple kinds itself.
record DefinitionRows(Contents rows, BoundCatalog catalog) {
  void addAll() {
    all(Definition.Schema.class)
        .forEach(
            schema ->
                rows.add("pg_namespace").set("oid", Oids.of(schema)).set("nspname", schema.name()));
    all(Definition.Tablespace.class).forEach(this::tablespace);
    extension("btree_gin", "1.3");
    extension("btree_gist", "1.7");
    citext();
    extension("pgcrypto", "1.3");
    extension("uuid-ossp", "1.1");
    all(Definition.EnumType.class).forEach(this::enumType);

    List<Definition.CompositeType> composites = all(Definition.CompositeType.class);
    composites.forEach(this::compositeType);
    all(Definition.Domain.class).forEach(this::domain);
    composites.forEach(this::attributes);
    new RelationRows(this).addAll();
    new RoutineRows(this).addAll();
    new PartitionRows(this).addAll();
    new PartitionConditions(catalog()).addTo(rows(), all(TableDefinition.class));
    all(Definition.Comment.class).forEach(new CommentRows(this)::add);
  }

  <T extends Definition> List<T> all(Class<T> kind) {
    return catalog.stored().all(kind);
  }

  int schemaOf(Definition definition) {
    return rows.schema(catalog.names().of(definition).schema());
  }

  String nameOf(Definition definition) {
    return catalog.names().of(definition).name();
  }

  ObjectTexts texts() {
    return new ObjectTexts(catalog);
  }

  /// Whether a table's primary key is listed among its options, instead of its constraints.
  /// `pg_dump`, which empties its search path, adds constraints after the rows, but these need the
  /// key to find their tablespaces.
  boolean hasKeyAmongOptions(TableDefinition table) {
    return table.placement() instanceof Placement.ByColumn
        && catalog.names().searchPath().stream().allMatch(Set.of("", "pg_catalog")::contains);
  }

  /// Returns the `pg_node_tree` of a stored expression, which here is its explicit text. It makes
  /// `owner` depend on the objects that the expression names.
  String expression(String stored, Supplier<List<RecordType>> read, Row owner) {
    addDependencies(stored, owner);
    String text = texts().expression(stored, read, Style.EXPLICIT);
    rows.definePretty(text, () -> texts().expression(stored, read, Style.PRETTY));
    return text;
  }

  void addDependencies(String stored, Row owner) {
    for (long number : StoredTexts.objects(stored)) {
      Definition used = catalog.stored().get(number);
      String table =
          switch (used) {
            case Definition.Routine _ -> "pg_proc";
            case Definition.UserType _ -> "pg_type";
            default -> "pg_class";
          };
      rows.dependency(owner, "n", table, Oids.of(used));
    }
  }

  /// Makes `owner` depend on a type, unless that is built in.
  Optional<Row> addDependency(Type<?> type, Row owner) {
    return type.oid() < Oids.FIRST
        ? Optional.empty()
        : Optional.of(rows.dependency(owner, "n", "pg_type", type.oid()));
  }

  /// Makes a row of `pg_constraint` that of a check.
  void check(Row row, String stored, Supplier<List<RecordType>> read) {
    row.set("contype", "c").set("conbin", expression(stored, read, row)).set("connoinherit", false);
  }

  /// Adds the type of a definition, and its array type.
  Row type(Definition definition, String category, String family) {
    int oid = Oids.ofType(definition);
    Row type =
        rows.type(oid, schemaOf(definition), nameOf(definition), category, family)
            .set("typarray", oid + 1);
    if (definition instanceof Definition.UserType) {
      rows.dependency(type, "n", "pg_namespace", schemaOf(definition));
    }
    return type;
  }

  void arrayType(Row element) {
    String name = "_" + element.text("typname");
    while (isTypeName(element.number("typnamespace"), name)) {
      name = "_" + name;
    }
    rows.dependency(rows.arrayType(element, name), "i", "pg_type", element.oid());
  }

  /// Whether a type of the user has a name, or an array type that is listed already.
  private boolean isTypeName(int namespace, String name) {
    String schema = rows.only("pg_namespace", "oid", namespace).text("nspname");
    return catalog.names().type(List.of(schema, name)).isPresent()
        || (name.startsWith("__")
            && rows.with("pg_type", "typname", name).stream()
                .anyMatch(row -> row.number("typnamespace") == namespace));
  }

  private void tablespace(Definition.Tablespace tablespace) {
    rows.add("pg_tablespace")
        .set("oid", Oids.of(tablespace))
        .set("spcname", tablespace.name())
        .set("spcoptions", tablespace.options().entrySet().stream().map(Object::toString).toList());
  }

  private void extension(String name, String version) {
    extension(name, version, catalog.stored().find(Definition.Extension.class, name));
  }

  /// Its type and operator class are members of the extension, so `pg_dump` leaves them out.
  private void citext() {
    Optional<Definition.Citext> created = all(Definition.Citext.class).stream().findFirst();
    extension(
        Definition.Citext.NAME,
        "1.6",
        created.map(
            one ->
                new Definition.Extension(
                    one.number(), Definition.Citext.NAME, catalog.names().of(one).schema())));
    if (created.isEmpty()) {
      return;
    }

    Row type = type(created.get(), "S", "enum");
    Row text = rows.only("pg_type", "oid", TEXT.oid());
    for (String property :
        List.of(
            "type",
            "len",
            "byval",
            "align",
            "storage",
            "collation",
            "input",
            "output",
            "receive",
            "send")) {
      type.set("typ" + property, text.get("typ" + property));
    }
    arrayType(type);

    Row operators =
        rows.add("pg_opclass")
            .set("oid", type.oid())
            .set("opcname", "citext_ops")
            .set("opcnamespace", schemaOf(created.get()))
            .set("opcintype", type.oid());
    List.of(type, operators)
        .forEach(member -> rows.dependency(member, "e", "pg_extension", type.oid()));
  }

  private void extension(String name, String version, Optional<Definition.Extension> created) {
    Row available =
        rows.add("pg_available_extensions").set("name", name).set("default_version", version);
    if (created.isEmpty()) {
      return;
    }
    Definition.Extension extension = created.get();
    available.set("installed_version", version);
    int schema =
        rows.with("pg_namespace", "nspname", extension.schema()).stream()
            .map(Row::oid)
            .findFirst()
            .orElse(Contents.PG_CATALOG);
    Row row =
        rows.add("pg_extension")
            .set("oid", Oids.of(extension))
            .set("extname", extension.name())
            .set("extversion", version)
            .set("extnamespace", schema);
    rows.dependency(row, "n", "pg_namespace", schema);
  }

  private void enumType(Definition.EnumType definition) {
    Row type =
        type(definition, "E", "enum")
            .set("typtype", "e")
            .set("typlen", 4)
            .set("typbyval", true)
            .set("typstorage", "p");
    arrayType(type);
    for (int i = 0; i < definition.labels().size(); i++) {
      rows.add("pg_enum")
          .set("oid", type.oid() + i)
          .set("enumtypid", type.oid())
          .set("enumsortorder", definition.orders().get(i))
          .set("enumlabel", definition.labels().get(i));
    }
  }

  private void compositeType(Definition.CompositeType definition) {
    arrayType(
        type(definition, "C", "record")
            .set("typtype", "c")
            .set("typalign", "d")
            .set("typrelid", Oids.of(definition)));
  }

  private void attributes(Definition.CompositeType definition) {
    int oid = Oids.of(definition);
    Row relation =
        rows.relation(oid, schemaOf(definition), nameOf(definition), "c").set("reltype", oid);
    rows.dependency(relation, "i", "pg_type", oid);
    Type<?> type = catalog.type(definition);
    for (Field field : ((RecordType) type).fields().orElseThrow()) {
      Row attribute = rows.attribute(relation, field);
      addDependency(field.type(), relation)
          .ifPresent(row -> row.set("objsubid", attribute.get("attnum")));
    }
  }

  private void domain(Definition.Domain domain) {
    Field field = Domains.base(catalog, domain);
    Row base = rows.only("pg_type", "oid", field.type().oid());
    Row type =
        type(domain, base.text("typcategory"), "domain")
            .set("typtype", "d")
            .set("typbasetype", base.oid())
            .set("typtypmod", field.modifier())
            .set("typndims", field.type() instanceof ArrayType ? 1 : 0)
            .set("typnotnull", !domain.isNullable());
    for (String property :
        List.of(
            "typlen",
            "typbyval",
            "typalign",
            "typstorage",
            "typcollation",
            "typoutput",
            "typsend")) {
      type.set(property, base.get(property));
    }
    field.collateClause().ifPresent(name -> type.set("typcollation", rows.collation(name)));
    addDependency(field.type(), type);
    arrayType(type);
    domain
        .initial()
        .map(term -> expression(term.sql(), List::of, type))
        .ifPresent(text -> type.set("typdefault", text).set("typdefaultbin", text));
    int oid = type.oid();
    for (Definition.Domain.Check check : domain.checks()) {
      Row row = rows.constraint(++oid, schemaOf(domain), check.name()).set("contypid", type.oid());
      String condition = check.condition().sql();
      check(row, condition, texts().rows(domain));
      rows.define(
          Text.CONSTRAINT,
          row.oid(),
          isPretty -> texts().check(domain, condition, Style.of(isPretty)));
      rows.dependency(row, "a", "pg_type", type.oid());
    }
  }
}
