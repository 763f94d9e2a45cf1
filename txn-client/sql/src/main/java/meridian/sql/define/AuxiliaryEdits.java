package meridian.sql.define;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.bind.BoundDefinition;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Definition.EnumType;
import meridian.sql.catalog.Definition.UserType;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Creates, alters and drops schemas, extensions, enums and domains.
record AuxiliaryEdits(DefinitionChange change, Catalog catalog) {
  /// The extensions whose UUID functions are built in, and those that only widen index methods.
  private static final List<String> EXTENSIONS =
      List.of("uuid-ossp", "pgcrypto", "btree_gin", "btree_gist");

  private static final int LABEL_BYTES_MAX = 63;

  /// The names that a type must not hide, because dumps and clients write them without a schema.
  private static final Pattern BUILT_IN_TYPES =
      Pattern.compile(
          "(?i)bool(ean)?|(small|big)?(int|serial)[248]?|integer|numeric|decimal|decfloat|real|double|float[48]?|(var|bp)?char(acter)?|text|name|oid|reg(class|type|proc|namespace)|identity|bytea|binary|date|time(stamp)?(tz)?|interval|uuid|inet|cidr|jsonb?");

  Catalog apply(SchemaAction.OnAuxiliary action) {
    long number = catalog.numberLast() + 1;
    return switch (action) {
      case SchemaAction.CreateSchema(String name) ->
          createSchema(new Definition.Schema(number, name));
      case SchemaAction.CreateExtension create -> createExtension(number, create);
      case SchemaAction.CreateEnum create ->
          catalog.with(
              checked(
                  number, freeTypeName(change.names().created(create.type())), create.labels()));
      case SchemaAction.CreateDomain create -> catalog.with(domain(number, create));
      case SchemaAction.AddLabel add -> addLabel(change.names().requireEnum(add.type()), add);
      case SchemaAction.RenameLabel rename ->
          renameLabel(change.names().requireEnum(rename.type()), rename.from(), rename.to());
      case SchemaAction.RenameType rename ->
          renameType(change.names().requireType(rename.type()), rename.to());
      case SchemaAction.DropAuxiliary drop -> drop(drop);
    };
  }

  /// Fails, unless the statement has IF EXISTS or IF NOT EXISTS.
  private Catalog unchanged(SqlError error) {
    if (!change.isConditional()) {
      throw error;
    }
    return catalog;
  }

  private static SqlError exists(String state, String kind, String name) {
    return new SqlError(state, kind + " \"" + name + "\" already exists");
  }

  private Catalog createSchema(Definition.Schema schema) {
    String name = schema.name();
    if (catalog.schema(name).isPresent()) {
      // DROP SCHEMA only empties the default schema, so it may be created again then.
      return QualifiedName.isDefault(name)
              && content(catalog, QualifiedName.DEFAULT_SCHEMA).isEmpty()
          ? catalog
          : unchanged(exists("42P06", "schema", name));
    }
    if (name.matches("(?is)pg_.*|information_schema|.*\\..*|")) {
      throw new SqlError(
          "42939",
          "unacceptable schema name \""
              + name
              + "\": it must not contain a dot, or be that of a system schema");
    }
    Catalog next = catalog.with(schema);
    if (!content(next, name).isEmpty()) {
      throw new SqlError(
          "42P06",
          "the name \""
              + content(next, name).getFirst()
              + "\" would belong to the new schema: rename that object first");
    }
    return next;
  }

  private static List<String> content(Catalog catalog, String schema) {
    return Stream.concat(
            catalog.all(Definition.Named.class).stream().map(Definition.Named::name),
            catalog.all(UserType.class).stream().map(UserType::name))
        .filter(name -> catalog.qualified(name).schema().equals(schema))
        .toList();
  }

  private Catalog createExtension(long number, SchemaAction.CreateExtension create) {
    String name = create.name();
    // Every PostgreSQL database has plpgsql, so schema dumps name it even if they do not use it.
    if (name.equals("plpgsql") && change.isConditional()) {
      return catalog;
    }
    if (!EXTENSIONS.contains(name)) {
      throw SqlError.unsupported(
          "the extension " + name,
          "only btree_gin, btree_gist, and the UUID functions of uuid-ossp and pgcrypto are available");
    }
    if (catalog.find(Definition.Extension.class, name).isPresent()) {
      return unchanged(exists("42710", "extension", name));
    }
    String schema =
        catalog.schema(create.schema()).orElseThrow(() -> CatalogNames.noSchema(create.schema()));
    return catalog.with(new Definition.Extension(number, name, schema));
  }

  private String freeTypeName(String name) {
    if (catalog.userType(name).isPresent()
        || BUILT_IN_TYPES.matcher(catalog.qualified(name).name()).matches()) {
      throw exists("42710", "type", name);
    }
    return name;
  }

  private static EnumType checked(long number, String name, List<String> labels) {
    var seen = new HashSet<String>();
    for (String label : labels) {
      if (label.getBytes(StandardCharsets.UTF_8).length > LABEL_BYTES_MAX) {
        throw new SqlError(
            "42602",
            "invalid enum label \"" + label + "\": the limit is " + LABEL_BYTES_MAX + " bytes");
      }
      if (!seen.add(label)) {
        throw exists("42710", "enum label", label);
      }
    }
    return new EnumType(number, name, labels);
  }

  private Definition.Domain domain(long number, SchemaAction.CreateDomain create) {
    BoundDefinition.Domain bound = change.bound().domain().orElseThrow();
    var names = new HashSet<String>();
    var checks = new ArrayList<Definition.Domain.Check>();
    for (SchemaAction.DomainCheck check : create.checks()) {
      String name = check.name().orElse(create.name().getLast() + "_check");
      for (int i = 1; check.name().isEmpty() && names.contains(name); i++) {
        name = create.name().getLast() + "_check" + i;
      }
      if (!names.add(name)) {
        throw exists("42710", "constraint", name);
      }
      checks.add(
          new Definition.Domain.Check(
              name,
              new IndexExpressions.Term(
                  bound.checks().get(checks.size()), check.condition().source())));
    }
    return new Definition.Domain(
        number,
        freeTypeName(change.names().created(create.name())),
        bound.type(),
        create.source().replace("pg_catalog.", "").replace("\"", ""),
        create.isNullable(),
        create
            .initial()
            .map(term -> new IndexExpressions.Term(bound.initial().orElseThrow(), term.source())),
        checks);
  }

  private static int position(EnumType type, String label) {
    if (!type.labels().contains(label)) {
      throw new SqlError("22023", '"' + label + "\" is not an existing enum label");
    }
    return type.labels().indexOf(label);
  }

  private Catalog addLabel(EnumType type, SchemaAction.AddLabel add) {
    if (type.labels().contains(add.label()) && change.isConditional()) {
      return catalog;
    }
    var labels = new ArrayList<>(type.labels());
    labels.add(
        add.neighbor()
            .map(label -> position(type, label) + (add.isBefore() ? 0 : 1))
            .orElse(labels.size()),
        add.label());
    return catalog.with(checked(type.number(), type.name(), labels));
  }

  private Catalog renameLabel(EnumType type, String from, String to) {
    var labels = new ArrayList<>(type.labels());
    labels.set(position(type, from), to);
    Catalog next =
        catalog
            .with(checked(type.number(), type.name(), labels))
            .mapColumns(
                column ->
                    type.isTypeOf(column.declared())
                            && column.filling().equals(new Filling.Default(Token.literal(from)))
                        ? column.with(new Filling.Default(Token.literal(to)))
                        : column);
    // In stored SQL, a label cannot be told from an equal text.
    Predicate<String> mayHaveLabel =
        sql ->
            type.isUsedIn(sql)
                || Lexer.tokens(sql, Profile.JDBC).stream()
                    .anyMatch(
                        token ->
                            token.category() == Token.Category.STRING
                                && token.value().equals(from));
    refuseUse(
        next,
        "an expression with the label " + from,
        table -> type.isUsedBy(table) && table.expressions().anyMatch(mayHaveLabel),
        view -> mayHaveLabel.test(view.query()));
    return next;
  }

  private Catalog renameType(UserType type, List<String> written) {
    String name = freeTypeName(change.names().sibling(type.name(), written));
    Catalog plain =
        catalog.mapColumns(
            column ->
                type.isTypeOf(column.declared())
                    ? RelationEdits.withoutDomainCast(column)
                    : column);
    refuseUse(
        plain,
        "an expression that orders or casts to type " + type.name(),
        table -> table.expressions().anyMatch(type::isUsedIn),
        view -> type.isUsedIn(view.query()));
    UnaryOperator<ColumnDeclaration> renamed =
        column -> type.isTypeOf(column) ? column.typed(column.type(), Optional.of(name)) : column;
    QualifiedName from = catalog.qualified(type.name());
    QualifiedName to = catalog.qualified(name);
    Catalog next =
        plain
            .with(type.identified(type.number(), name))
            .mapColumns(column -> column.with(renamed.apply(column.declared())))
            .mapTables(table -> table.mapTerms(term -> IndexTexts.withTypeRenamed(term, from, to)));
    for (ViewDefinition view : catalog.all(ViewDefinition.class)) {
      next = next.with(view.with(view.declared().stream().map(renamed).toList()));
    }
    return next;
  }

  static boolean uses(ViewDefinition view, UserType type) {
    return type.isUsedIn(view.query()) || view.declared().stream().anyMatch(type::isTypeOf);
  }

  static void refuseUse(
      Catalog catalog,
      String use,
      Predicate<TableDefinition> tables,
      Predicate<ViewDefinition> views) {
    for (Definition.Named one : catalog.all(Definition.Named.class)) {
      if ((one instanceof TableDefinition table && tables.test(table))
          || (one instanceof ViewDefinition view && views.test(view))) {
        throw new SqlError("2BP01", one.name() + " has " + use + ": drop that first");
      }
    }
  }

  private Catalog drop(SchemaAction.DropAuxiliary drop) {
    String name = String.join(".", drop.name());
    if (drop.kind() == SchemaAction.ObjectKind.SCHEMA) {
      return catalog
          .schema(name)
          .map(schema -> dropSchema(schema, drop.cascades()))
          .orElseGet(() -> unchanged(CatalogNames.noSchema(name)));
    }
    Optional<Long> number =
        drop.kind() == SchemaAction.ObjectKind.TYPE
            ? change.names().path().userType(drop.name()).map(this::unused)
            : catalog.find(Definition.Extension.class, name).map(Definition::number);
    String kind = drop.kind().name().toLowerCase(Locale.ROOT);
    return number.isPresent()
        ? catalog.without(List.of(number.get()))
        : unchanged(new SqlError("42704", kind + " \"" + name + "\" does not exist"));
  }

  /// Returns the number of a type, which nothing may use.
  private long unused(UserType type) {
    refuseUse(
        catalog,
        "a column or an expression of type " + type.name(),
        type::isUsedBy,
        view -> uses(view, type));
    return type.number();
  }

  private Catalog dropSchema(String schema, boolean cascades) {
    var numbers = new ArrayList<Long>();
    for (String name : content(catalog, schema)) {
      if (!cascades || catalog.userType(name).isEmpty()) {
        throw new SqlError(
            "2BP01", "schema " + schema + " contains " + name + ": drop it first, or add CASCADE");
      }
      numbers.add(unused(catalog.userType(name).get()));
    }
    catalog.all(Definition.Extension.class).stream()
        .filter(one -> one.schema().equals(schema))
        .forEach(one -> numbers.add(one.number()));
    catalog.find(Definition.Schema.class, schema).ifPresent(one -> numbers.add(one.number()));
    return catalog.without(numbers);
  }
}
