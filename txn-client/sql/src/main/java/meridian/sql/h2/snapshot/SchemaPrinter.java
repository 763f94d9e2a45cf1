package meridian.sql.h2.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.dialect.Dialect;
import meridian.sql.h2.Engine;
import meridian.sql.syntax.ConstraintTiming;
import meridian.sql.syntax.Token;
import org.h2.util.ParserUtil;

/// Prints definitions as human-readable DDL that recreates them.
public record SchemaPrinter(Catalog catalog) {
  private static final String IN_DEFAULT = " TABLESPACE pg_default";
  private static final String NAMED_BY_H2 = "CONSTRAINT_";

  private static final Pattern SCHEMA_OR_QUOTED =
      Pattern.compile("((?<![.\"])\"" + Engine.SCHEMA + "\"\\.)|'[^']*+'|\"[^\"]*+\"");

  /// H2's layout of a query that only selects from a subquery.
  private static final Pattern ENCLOSED =
      Pattern.compile("(?s)SELECT\\n {4}(.*?)(\\nFROM \\(\\n.*\\n\\) (\"[^\"]+\"))");

  private static final Pattern ENCLOSED_ITEM =
      Pattern.compile("\"[^\"]+\"\\.\"[^\"]+\"|CAST\\(MERIDIAN_(ENUM|CALL)\\(.*");

  private static final Pattern HIDDEN_BY_STORAGE =
      Pattern.compile("(varchar|char\\w* varying|json)\\b[^(]*|time.*\\(6\\).*");

  /// A name, in quotes only where it needs them.
  public static String name(String name) {
    return ParserUtil.isSimpleIdentifier(name, false, false) ? name : Token.quoted(name);
  }

  /// Returns a single-line SQL string literal. It escapes line breaks, which editors and version
  /// control change, and unpaired surrogates, which UTF-8 cannot encode.
  static String literal(String text) {
    if (text.codePoints().noneMatch(SchemaPrinter::needsEscape)) {
      return Token.literal(text);
    }
    var escaped = new StringBuilder();
    text.codePoints()
        .forEach(
            c ->
                escaped.append(
                    needsEscape(c) || c == '\\' ? "\\%04x".formatted(c) : Character.toString(c)));
    return "U&" + Token.literal(escaped.toString());
  }

  private static boolean needsEscape(int c) {
    return Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE;
  }

  /// A query as H2 prints it, without the schema before its names.
  private static String unqualified(String query) {
    return SCHEMA_OR_QUOTED.matcher(query).replaceAll(one -> one.group(1) == null ? "$0" : "");
  }

  /// Returns all statements that recreate a table, view or sequence.
  public List<String> create(Definition.Named definition) {
    return switch (definition) {
      case TableDefinition table -> {
        var all = new ArrayList<String>();
        all.add(
            MaterializedViews.hasQuery(catalog, table)
                ? createMaterialized(table)
                : createTable(table, true));
        all.addAll(createIndexes(table));
        all.addAll(comments(table));
        all.addAll(new RoutineCatalog(catalog).createTriggers(table));
        all.addAll(unfinished(table));
        yield all;
      }
      case ViewDefinition view when MaterializedViews.owner(catalog, view).isPresent() -> List.of();
      case ViewDefinition view -> {
        var all = new ArrayList<String>();
        all.add(
            "CREATE VIEW %s(%s) AS\n%s"
                .formatted(name(view.name()), names(view.columns()), query(view)));
        comment("VIEW", name(view.name()), view.comment()).ifPresent(all::add);
        yield all;
      }
      case Definition.Sequence sequence ->
          List.of("CREATE SEQUENCE " + name(sequence.name()) + " " + sequence.options());
      case Definition.Unknown unknown ->
          List.of(
              "-- "
                  + unknown.name()
                  + " was created by a later release, with format "
                  + unknown.format());
    };
  }

  /// Returns the statements that recreate all schemas, extensions, types and functions.
  public List<String> createAuxiliaries() {
    Stream<String> others =
        Stream.of(
                Definition.Tablespace.class,
                Definition.Schema.class,
                Definition.Extension.class,
                Definition.UserType.class)
            .flatMap(kind -> catalog.all(kind).stream())
            .map(one -> create(one));
    return Stream.concat(others, new RoutineCatalog(catalog).createFunctions().stream()).toList();
  }

  static String create(Definition.Auxiliary definition) {
    return switch (definition) {
      case Definition.Schema schema -> "CREATE SCHEMA IF NOT EXISTS " + name(schema.name());
      case Definition.Extension extension ->
          "CREATE EXTENSION IF NOT EXISTS %s SCHEMA %s"
              .formatted(name(extension.name()), name(extension.schema()));
      case Definition.Tablespace tablespace ->
          "CREATE TABLESPACE IF NOT EXISTS %s WITH (%s)"
              .formatted(
                  name(tablespace.name()),
                  tablespace.options().entrySet().stream()
                      .map(option -> option.getKey() + " = " + literal(option.getValue()))
                      .collect(Collectors.joining(", ")));
      case Definition.Domain domain ->
          "CREATE DOMAIN "
              + name(domain.name())
              + " AS "
              + domain.source()
              + domain.initial().map(term -> " DEFAULT " + term.source()).orElse("")
              + (domain.isNullable() ? "" : " NOT NULL")
              + domain.checks().stream()
                  .map(
                      check ->
                          " CONSTRAINT %s CHECK (%s)"
                              .formatted(name(check.name()), check.condition().source()))
                  .collect(Collectors.joining());
      case Definition.EnumType type ->
          "CREATE TYPE %s AS ENUM (%s)"
              .formatted(
                  name(type.name()),
                  type.labels().stream()
                      .map(SchemaPrinter::literal)
                      .collect(Collectors.joining(", ")));
      default -> throw new IllegalArgumentException("only its catalog prints " + definition.name());
    };
  }

  /// Returns the statements that make the columns of a table own their sequences.
  List<String> ownSequences(TableDefinition table) {
    return table.columns().stream()
        .flatMap(
            column ->
                catalog.all(Definition.Sequence.class).stream()
                    .filter(
                        sequence -> column.declared().ownedSequences().contains(sequence.number()))
                    .map(
                        sequence ->
                            "ALTER SEQUENCE %s OWNED BY %s.%s"
                                .formatted(
                                    name(sequence.name()),
                                    name(table.name()),
                                    name(column.name()))))
        .toList();
  }

  /// Returns a view's query. An enum's label is stored as a plain string, so the columns that may
  /// come from one are cast.
  private static String query(ViewDefinition view) {
    String query = Dialect.reloadable(unqualified(view.query()));
    if (view.declared().isEmpty() || !query.contains("'")) {
      return query;
    }
    // A query that a dump has already enclosed gets the casts in place, so that it does not grow.
    Matcher enclosed = ENCLOSED.matcher(query);
    List<String> items =
        enclosed.matches() && enclosed.group(3).equals(Token.quoted(view.name()))
            ? List.of(enclosed.group(1).split(",\n {4}", -1))
            : List.of();
    boolean isEnclosed =
        items.size() == view.columns().size()
            && items.stream().allMatch(item -> ENCLOSED_ITEM.matcher(item).matches());
    var columns = new StringJoiner(", ");
    for (int i = 0; i < view.columns().size(); i++) {
      String column = isEnclosed ? items.get(i) : name(view.columns().get(i));
      ColumnDeclaration declared = view.declared().get(i);
      String cast =
          declared
              .userType()
              .map(type -> "::" + name(type) + declared.type())
              .orElse(declared.network().isPresent() ? "::" + declared.type() : "");
      columns.add(isEnclosed && column.startsWith("CAST(") ? column : column + cast);
    }
    return isEnclosed
        ? "SELECT " + columns + enclosed.group(2)
        : "SELECT %s FROM (%s) %s(%s)"
            .formatted(columns, query, name(view.name()), names(view.columns()));
  }

  /// Returns the CREATE TABLE statement, without standalone indexes.
  ///
  /// @param isWhole whether to include the constraints and defaults that need other tables
  public String createTable(TableDefinition table, boolean isWhole) {
    var parts = new ArrayList<String>();
    table.visibleColumns().forEach(column -> parts.add(column(column, isWhole)));
    for (ConstraintDefinition constraint : validated(table)) {
      if (isWhole || !readsTables(constraint)) {
        parts.add(constraint(table, constraint));
      }
    }
    return "CREATE TABLE %s(\n  %s\n)%s"
        .formatted(
            name(table.name()), Dialect.reloadable(String.join(",\n  ", parts)), placement(table));
  }

  private String placement(TableDefinition table) {
    return switch (table.placement()) {
      case Placement.ByColumn byColumn ->
          " WITH (tablespace_column = %s)"
              .formatted(literal(Placement.ByColumn.column(table).orElseThrow().name()));
      case Placement.Copies copies when copies.isReplicated() -> " WITH (replicated = true)";
      case Placement.Copies copies ->
          copies.primary() == Placement.DEFAULT_TABLESPACE
              ? ""
              : " TABLESPACE " + name(new Tablespaces(catalog).name(copies.primary()));
    };
  }

  /// Returns the statements that create the tablespaces which hold a table.
  List<String> createTablespaces(TableDefinition table) {
    return new Tablespaces(catalog)
        .all().stream()
            .filter(one -> table.placement().holders().contains(one.number()))
            .map(one -> create(one))
            .toList();
  }

  /// Returns the COMMENT statements for a table and its columns.
  public List<String> comments(TableDefinition table) {
    var all = new ArrayList<String>();
    comment("TABLE", name(table.name()), table.comment()).ifPresent(all::add);
    for (ColumnDefinition column : table.visibleColumns()) {
      comment("COLUMN", name(table.name()) + "." + name(column.name()), column.comment())
          .ifPresent(all::add);
    }
    return all;
  }

  private static Optional<String> comment(String kind, String name, String comment) {
    return comment.isEmpty()
        ? Optional.empty()
        : Optional.of("COMMENT ON %s %s IS %s".formatted(kind, name, literal(comment)));
  }

  /// Returns the statements that add the constraints and defaults that need other tables, which
  /// [#createTable] can omit.
  public List<String> completeTable(TableDefinition table) {
    return Stream.concat(
            table.visibleColumns().stream().flatMap(SchemaPrinter::lateDefaults),
            validated(table).stream()
                .filter(SchemaPrinter::readsTables)
                .map(key -> "ADD " + constraint(table, key)))
        .map(action -> "ALTER TABLE %s %s".formatted(name(table.name()), action))
        .map(Dialect::reloadable)
        .toList();
  }

  private static Stream<String> lateDefaults(ColumnDefinition column) {
    Stream<String> onInsert =
        column.filling() instanceof Filling.Default(String expression)
            ? Stream.of("DEFAULT " + expression)
            : Stream.empty();
    return Stream.concat(
            onInsert, column.onUpdate().stream().map(expression -> "ON UPDATE " + expression))
        .filter(SchemaPrinter::readsTables)
        .map(clause -> "ALTER COLUMN %s SET %s".formatted(name(column.name()), clause));
  }

  /// Returns whether an expression may read tables. A match inside a string is harmless, since any
  /// constraint or default can be added later.
  private static boolean readsTables(String expression) {
    return expression.contains("SELECT") || expression.contains("TABLE ");
  }

  private static boolean readsTables(ConstraintDefinition constraint) {
    return constraint instanceof ConstraintDefinition.ForeignKey
        || (constraint instanceof ConstraintDefinition.Check check
            && readsTables(check.expression()));
  }

  /// Returns the CREATE INDEX statements for the indexes that belong to no constraint.
  public List<String> createIndexes(TableDefinition table) {
    return table.indexes().stream()
        .filter(index -> !index.isOfConstraint() && index.isFilled())
        .map(index -> createIndex(table, index))
        .toList();
  }

  private String createIndex(TableDefinition table, IndexDefinition index) {
    List<String> keys =
        index
            .computed()
            .map(all -> all.keys().stream().map(IndexExpressions.Term::source))
            .orElseGet(() -> index.places().stream().map(at -> name(table.columnAt(at).name())))
            .toList();
    return "CREATE %sINDEX %s ON %s%s%s%s"
        .formatted(
            kind(index),
            name(
                catalog.qualified(table.name()).name().equals(table.name())
                    ? index.name()
                    : catalog.qualified(index.name()).name()),
            name(table.name()),
            index.shown().source(keys),
            Placement.ByColumn.isGlobal(table, index) ? IN_DEFAULT : "",
            index.computed().map(IndexExpressions::condition).orElse(""));
  }

  /// Lists the unfilled indexes and the temporary constraints and columns of unfinished schema
  /// changes. They are printed as SQL comments, because the rows may violate them.
  public List<String> unfinished(TableDefinition table) {
    Stream<String> indexes =
        table.indexes().stream()
            .filter(index -> !index.isFilled())
            .map(index -> createIndex(table, index));
    Stream<String> guards =
        table.constraints().stream()
            .filter(constraint -> SchemaChangeGuards.isGuard(constraint.name()))
            .map(constraint -> constraint(table, constraint));
    Stream<String> columns =
        table.columns().stream()
            .filter(column -> SchemaChangeGuards.isGuard(column.name()))
            .map(column -> "COLUMN " + column(column, true));
    return Stream.of(indexes, guards, columns)
        .flatMap(texts -> texts)
        .map(text -> "-- unfinished: " + text.replaceAll("\\R", " "))
        .toList();
  }

  private static List<ConstraintDefinition> validated(TableDefinition table) {
    return table.constraints().stream()
        .filter(one -> !SchemaChangeGuards.isGuard(one.name()))
        .filter(one -> !(one instanceof ConstraintDefinition.Unique key && key.isImplied()))
        .toList();
  }

  private static String kind(IndexDefinition index) {
    return switch (index.kind()) {
      case PLAIN -> "";
      case PRIMARY, UNIQUE -> "UNIQUE ";
      case UNIQUE_WITH_NULL -> "UNIQUE NULLS NOT DISTINCT ";
      case UNIQUE_BUT_ALL_NULL -> "UNIQUE NULLS ALL DISTINCT ";
    };
  }

  private String column(ColumnDefinition column, boolean isWhole) {
    String filling =
        switch (column.filling()) {
          case Filling.Nothing nothing -> "";
          case Filling.Default(String expression) ->
              isWhole || !readsTables(expression) ? " DEFAULT " + expression : "";
          case Filling.Generated(String expression) -> " GENERATED ALWAYS AS (" + expression + ")";
          case Filling.Identity(long sequence, boolean isAlways) -> {
            String options = options((Definition.Sequence) catalog.get(sequence), column.type());
            yield column.declared().isSerial() && !isAlways && options.isEmpty()
                ? ""
                : " GENERATED " + (isAlways ? "ALWAYS" : "BY DEFAULT") + " AS IDENTITY" + options;
          }
        };
    boolean isSaid = column.isNullable() || column.filling() instanceof Filling.Identity;
    return name(column.name())
        + " "
        + type(column)
        + filling
        + column
            .onUpdate()
            .filter(expression -> isWhole || !readsTables(expression))
            .map(expression -> " ON UPDATE " + expression)
            .orElse("")
        + (isSaid ? "" : " NOT NULL");
  }

  /// Returns a column's type. If the stored type does not show the declared one, that is printed
  /// with its schema, which makes the driver record it too.
  private static String type(ColumnDefinition column) {
    ColumnDeclaration declared = column.declared();
    if (declared.userType().isPresent()) {
      return name(declared.userType().get()) + (column.isArray() ? "[]" : "");
    }
    String written = declared.type().replace("\"", "").replace(ColumnDeclaration.SCHEMA, "");
    boolean saysMore =
        declared.isSerial()
            ? column.filling() instanceof Filling.Identity
            : HIDDEN_BY_STORAGE.matcher(written).matches();
    return saysMore
        ? ColumnDeclaration.SCHEMA + written.replaceAll("\\[[^]]*]", " ARRAY")
        : declared.network().isPresent() ? written : column.type();
  }

  /// Returns an identity column's sequence options, or an empty string if they are the defaults.
  private static String options(Definition.Sequence sequence, String type) {
    long most =
        switch (type) {
          case "SMALLINT" -> Short.MAX_VALUE;
          case "INTEGER" -> Integer.MAX_VALUE;
          default -> Long.MAX_VALUE;
        };
    boolean isPlain =
        sequence.first() == 1
            && sequence.step() == 1
            && sequence.least() == 1
            && sequence.most() == most;
    return isPlain ? "" : "(" + sequence.options() + ")";
  }

  private String constraint(TableDefinition table, ConstraintDefinition constraint) {
    String what =
        switch (constraint) {
          case ConstraintDefinition.Unique unique ->
              (unique.isPrimary() ? "PRIMARY KEY(" : unique(table, unique) + "(")
                  + columns(table, unique.places())
                  + ")"
                  + (Placement.ByColumn.isGlobal(table, table.index(unique.index()).orElseThrow())
                      ? " USING INDEX" + IN_DEFAULT
                      : "");
          case ConstraintDefinition.Check check -> "CHECK (" + check.expression() + ")";
          case ConstraintDefinition.ForeignKey key -> {
            var parent = (TableDefinition) catalog.get(key.parent());
            yield "FOREIGN KEY(%s) REFERENCES %s(%s)%s%s"
                .formatted(
                    columns(table, key.places()),
                    name(parent.name()),
                    columns(parent, key.parentPlaces()),
                    action(" ON DELETE ", key.onDelete(), key.timing()),
                    action(" ON UPDATE ", key.onUpdate(), key.timing()));
          }
        };
    return (constraint.name().startsWith(NAMED_BY_H2)
            ? ""
            : "CONSTRAINT " + name(constraint.name()) + " ")
        + what
        + constraint.timing().clause();
  }

  private static String unique(TableDefinition table, ConstraintDefinition.Unique constraint) {
    return kind(table.index(constraint.index()).orElseThrow()).strip();
  }

  private static String action(
      String when, ConstraintDefinition.Action action, ConstraintTiming timing) {
    return switch (action) {
      case NO_ACTION -> "";
      // RESTRICT differs from the default only in that it cannot be deferred.
      case RESTRICT -> timing.isDeferrable() ? when + "RESTRICT" : "";
      case CASCADE, SET_DEFAULT, SET_NULL -> when + action.name().replace('_', ' ');
    };
  }

  private static String columns(TableDefinition table, List<Integer> places) {
    return names(table.columnNames(places));
  }

  private static String names(List<String> names) {
    return names.stream().map(SchemaPrinter::name).collect(Collectors.joining(", "));
  }

  private String createMaterialized(TableDefinition table) {
    ViewDefinition view = MaterializedViews.query(catalog, table);
    return "CREATE MATERIALIZED VIEW %s(%s) AS\n%s%s"
        .formatted(
            name(view.name()),
            names(view.columns()),
            query(view),
            table.contents() == TableDefinition.Contents.UNPOPULATED ? " WITH NO DATA" : "");
  }
}
