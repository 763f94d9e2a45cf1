package meridian.sql.engine.dump;

import static meridian.sql.syntax.Identifiers.quoteIdent;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CollateClause;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.define.SessionCatalog;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Domains;
import meridian.sql.engine.system.ObjectTexts;
import meridian.sql.engine.system.Style;
import meridian.sql.engine.types.Field;
import meridian.sql.syntax.FunctionSource;

/// Prints definitions as the statements that recreate them. What no statement can recreate is
/// printed as a comment, which begins with `--`.
public record SchemaPrinter(BoundCatalog catalog) {
  /// Creates a printer that omits the default schema from names.
  public SchemaPrinter(Catalog stored) {
    this(SessionCatalog.of(stored, List.of(QualifiedName.DEFAULT_SCHEMA)).bound());
  }

  /// Returns the statements for all definitions, each after those that it needs.
  public List<String> createAll() {
    return CreationOrder.ofAll(catalog).stream().flatMap(one -> create(one).stream()).toList();
  }

  /// Returns the statements for a definition. Those of a table include its indexes and triggers.
  public List<String> create(Definition definition) {
    var all = new ArrayList<String>();
    if (definition instanceof TableDefinition table) {
      var printer = new TablePrinter(catalog, table);
      all.add(isMaterialized(table) ? materializedView(table, true) : printer.create(_ -> true));
      all.addAll(printer.ownSequences());
      all.addAll(printer.createIndexes());
      all.addAll(printer.attach());
      all.addAll(comments(table));
      all.addAll(printer.createTriggers());
      all.addAll(printer.remarks());
    } else {
      all.addAll(statements(definition));
    }
    all.addAll(new CommentPrinter(catalog).of(List.of(definition)));
    return all;
  }

  List<String> statements(Definition definition) {
    return switch (definition) {
      case ViewDefinition view ->
          withComment(
              view(view, "VIEW", ""),
              "VIEW " + name(view),
              StoredSql.isCurrent(view.query()) ? view.comment() : "");
      case Definition.Routine function -> function(function);
      case Definition.Sequence sequence ->
          List.of(
              "CREATE SEQUENCE %s AS %s %s"
                  .formatted(
                      name(sequence), ObjectTexts.typeOf(sequence).sqlName(), sequence.options()));
      case Definition.Schema schema ->
          List.of("CREATE SCHEMA IF NOT EXISTS " + quoteIdent(schema.name()));
      case Definition.Extension extension ->
          List.of(
              "CREATE EXTENSION IF NOT EXISTS %s WITH SCHEMA %s"
                  .formatted(quoteIdent(extension.name()), quoteIdent(extension.schema())));
      case Definition.Citext type ->
          List.of(
              "CREATE EXTENSION IF NOT EXISTS citext WITH SCHEMA "
                  + quoteIdent(catalog.names().of(type).schema()));
      case Definition.Tablespace tablespace -> List.of(tablespace(tablespace));
      case Definition.Domain domain -> List.of(domain(domain));
      case Definition.CompositeType type ->
          List.of(
              type.mapTypes(new ObjectTexts(catalog)::shownType).attributes().stream()
                  .map(one -> quoteIdent(one.name()) + " " + one.type())
                  .collect(Collectors.joining(", ", "CREATE TYPE " + name(type) + " AS (", ")")));
      case Definition.EnumType type ->
          List.of(
              type.labels().stream()
                  .map(Literals::string)
                  .collect(
                      Collectors.joining(", ", "CREATE TYPE " + name(type) + " AS ENUM (", ")")));
      case Definition.Unknown unknown ->
          List.of(
              remark(
                  "%s was created by a later release, with format %d"
                      .formatted(unknown.name(), unknown.format())));
      case TableDefinition _, Definition.Trigger _, Definition.Comment _, Definition.Dropped _ ->
          List.of();
    };
  }

  private String name(Definition definition) {
    return catalog.printer().name(definition);
  }

  boolean isMaterialized(TableDefinition table) {
    return MaterializedViews.hasQuery(catalog.stored(), table)
        && StoredSql.isCurrent(MaterializedViews.query(catalog.stored(), table).query());
  }

  /// @param mayHaveData false to leave it empty until it is refreshed
  String materializedView(TableDefinition table, boolean mayHaveData) {
    boolean hasData = mayHaveData && table.contents() == TableDefinition.Contents.MATERIALIZED;
    return view(
        MaterializedViews.query(catalog.stored(), table),
        "MATERIALIZED VIEW",
        hasData ? "" : "\nWITH NO DATA");
  }

  private String view(ViewDefinition view, String kind, String ending) {
    return StoredSql.isCurrent(view.query())
        ? "CREATE %s %s AS\n%s%s"
            .formatted(kind, name(view), new ObjectTexts(catalog).query(view), ending)
        : remark("not translated: CREATE %s %s AS %s".formatted(kind, name(view), view.query()));
  }

  private List<String> function(Definition.Routine function) {
    var texts = new ObjectTexts(catalog);
    FunctionSource source = texts.source(function);
    return withComment(
        source.sql(name(function)),
        source.kind() + " " + name(function) + "(" + String.join(", ", source.types()) + ")",
        function.comment());
  }

  private static String tablespace(Definition.Tablespace tablespace) {
    return "CREATE TABLESPACE IF NOT EXISTS %s WITH (%s)"
        .formatted(
            quoteIdent(tablespace.name()),
            tablespace.options().entrySet().stream()
                .map(option -> option.getKey() + " = " + Literals.string(option.getValue()))
                .collect(Collectors.joining(", ")));
  }

  private String domain(Definition.Domain domain) {
    Field base = Domains.base(catalog, domain);
    return "CREATE DOMAIN %s AS %s%s%s%s"
        .formatted(
            name(domain),
            domain.types().isEmpty()
                ? CollateClause.appended(
                    ColumnTypes.declared(base.type(), base.modifier()), base.collateClause())
                : new ObjectTexts(catalog).shownType(domain.source()),
            domain
                .initial()
                .map(term -> " DEFAULT " + TablePrinter.initial(catalog, term.sql()))
                .orElse(""),
            domain.isNullable() ? "" : " NOT NULL",
            domain.checks().stream()
                .map(
                    check ->
                        " CONSTRAINT %s %s"
                            .formatted(
                                quoteIdent(check.name()),
                                new ObjectTexts(catalog)
                                    .check(domain, check.condition().sql(), Style.WRITTEN)))
                .collect(Collectors.joining()));
  }

  /// Returns the COMMENT statements for a table and its columns.
  List<String> comments(TableDefinition table) {
    String kind = isMaterialized(table) ? "MATERIALIZED VIEW " : "TABLE ";
    return Stream.concat(
            comment(kind + name(table), table.comment()),
            new TablePrinter(catalog, table).columnComments().stream())
        .toList();
  }

  private static List<String> withComment(String create, String object, String comment) {
    return Stream.concat(Stream.of(create), comment(object, comment)).toList();
  }

  static Stream<String> comment(String object, String text) {
    return text.isEmpty()
        ? Stream.empty()
        : Stream.of("COMMENT ON " + object + " IS " + Literals.string(text));
  }

  static String remark(String text) {
    return "-- " + text.replaceAll("\\R", " ");
  }

  /// Ends a statement with its semicolon. A comment needs none.
  public static String terminated(String statement) {
    return statement.startsWith("--") ? statement : statement + ";";
  }
}
