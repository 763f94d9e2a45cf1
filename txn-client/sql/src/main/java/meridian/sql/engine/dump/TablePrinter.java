package meridian.sql.engine.dump;

import static meridian.sql.syntax.Identifiers.quoteIdent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.CollateClause;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.system.KeyTexts;
import meridian.sql.engine.system.ObjectTexts;
import meridian.sql.engine.system.Style;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.upgrade.ColumnTrigger;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Prints a table and its parts.
record TablePrinter(BoundCatalog catalog, TableDefinition table) {
  private static final String IN_DEFAULT = " TABLESPACE " + Definition.Tablespace.DEFAULT_NAME;

  /// The operators that a column's DEFAULT can have only within parentheses.
  private static final Set<String> BEYOND_DEFAULT =
      Token.words(
          "AND OR NOT IS ISNULL NOTNULL IN BETWEEN LIKE ILIKE SIMILAR AT COLLATE ANY SOME ALL OVERLAPS");

  String name() {
    return catalog.printer().name(table);
  }

  /// Returns CREATE TABLE with some of the constraints.
  String create(Predicate<ConstraintDefinition> isIncluded) {
    return "CREATE TABLE %s (%s\n)%s"
        .formatted(
            name(),
            Stream.concat(
                    table.visibleColumns().stream().map(this::column),
                    constraints().filter(isIncluded).map(this::constraint))
                .map(part -> "\n    " + part)
                .collect(Collectors.joining(",")),
            (table.isPartitioned()
                    ? " PARTITION BY " + new KeyTexts(catalog, table).partitionKey()
                    : "")
                + placement());
  }

  /// Returns the statement that makes it a partition, if it is one.
  List<String> attach() {
    return new PartitionTree(catalog.stored())
        .parent(table).stream()
            .map(
                parent ->
                    "ALTER TABLE %s ATTACH PARTITION %s %s"
                        .formatted(
                            catalog.printer().name(parent),
                            name(),
                            new KeyTexts(catalog, table).partitionBound()))
            .toList();
  }

  /// Whether a restore must add a constraint after all rows: it may read other tables, start to
  /// delete expired rows, or not hold for the present rows.
  boolean followsRows(ConstraintDefinition constraint) {
    return switch (constraint) {
      // CREATE TABLE would merge two keys on the same columns.
      case ConstraintDefinition.Unique key ->
          !key.isPrimary()
              && table.constraints(ConstraintDefinition.Unique.class).stream()
                  .anyMatch(other -> !other.equals(key) && other.places().equals(key.places()));
      case ConstraintDefinition.ForeignKey _ -> true;
      case ConstraintDefinition.Check check ->
          !check.isValid()
              || ExpiryPolicy.of(table)
                  .map(ExpiryPolicy::constraint)
                  .equals(Optional.of(check.name()))
              || StoredTexts.objects(check.expression()).stream()
                  .anyMatch(used -> catalog.stored().get(used) instanceof Definition.Routine);
    };
  }

  List<String> addConstraints(Predicate<ConstraintDefinition> isIncluded) {
    return constraints()
        .filter(isIncluded)
        .map(one -> "ALTER TABLE %s ADD %s".formatted(name(), constraint(one)))
        .toList();
  }

  private Stream<ConstraintDefinition> constraints() {
    return table.constraints().stream()
        .filter(one -> !SchemaChangeGuards.isGuard(one.name()) && isTranslated(one))
        .filter(one -> !(one instanceof ConstraintDefinition.Unique key && key.isImplied()));
  }

  /// A policy of row expiry has no mark, since its text is the same in every format.
  private boolean isTranslated(ConstraintDefinition constraint) {
    return !(constraint instanceof ConstraintDefinition.Check check)
        || StoredSql.isCurrent(check.expression())
        || ExpiryPolicy.of(table)
            .filter(policy -> policy.constraint().equals(check.name()))
            .isPresent();
  }

  private static boolean isTranslated(IndexDefinition index) {
    return index.computed().stream()
        .flatMap(IndexExpressions::terms)
        .allMatch(term -> StoredSql.isCurrent(term.sql()));
  }

  /// Whether a restore computes a column's values. An upgraded table may have an expression that
  /// has no translation or is not immutable, and then the stored values are dumped instead.
  boolean isComputed(ColumnDefinition column) {
    return generated(column)
        .map(StatementParser::expression)
        .map(
            one ->
                catalog
                    .storedBinder()
                    .expression(one, List.of(TableRules.row(catalog.description(table)))))
        .filter(ColumnTrigger::isImmutable)
        .isPresent();
  }

  private static Optional<String> generated(ColumnDefinition column) {
    return column.filling() instanceof Filling.Generated(String sql) && StoredSql.isCurrent(sql)
        ? Optional.of(sql)
        : Optional.empty();
  }

  private String constraint(ConstraintDefinition constraint) {
    boolean isGlobal =
        constraint instanceof ConstraintDefinition.Unique key
            && Placement.ByColumn.isGlobal(table, table.index(key.index()).orElseThrow());
    return "CONSTRAINT %s %s%s"
        .formatted(
            quoteIdent(Names.of(constraint)),
            new KeyTexts(catalog, table).constraint(constraint, Style.WRITTEN),
            isGlobal ? " USING INDEX" + IN_DEFAULT : "");
  }

  private String placement() {
    return switch (table.placement()) {
      case Placement.ByColumn _ ->
          " WITH (tablespace_column = %s)"
              .formatted(Literals.string(Placement.ByColumn.column(table).orElseThrow().name()));
      case Placement.Copies copies when copies.isReplicated() -> " WITH (replicated = true)";
      case Placement.Copies copies when copies.primary() == Placement.DEFAULT_TABLESPACE -> "";
      case Placement.Copies copies ->
          " TABLESPACE " + quoteIdent(new Tablespaces(catalog.stored()).name(copies.primary()));
    };
  }

  private String column(ColumnDefinition column) {
    String filling =
        switch (column.filling()) {
          case Filling.Nothing _ -> "";
          case Filling.Default(String sql) when !StoredSql.isCurrent(sql) -> "";
          case Filling.Generated _ when !isComputed(column) -> "";
          case Filling.Default(String sql) -> " DEFAULT " + initial(catalog, sql);
          case Filling.Generated(String sql) ->
              " GENERATED ALWAYS AS (" + catalog.printer().expression(sql) + ") STORED";
          case Filling.Identity(long sequence, _) when isSerial(column) ->
              " DEFAULT " + new ObjectTexts(catalog).nextValue(catalog.stored().get(sequence));
          case Filling.Identity(long sequence, boolean isAlways) ->
              " GENERATED %s AS IDENTITY%s"
                  .formatted(
                      isAlways ? "ALWAYS" : "BY DEFAULT",
                      identityOptions(
                          column, (Definition.Sequence) catalog.stored().get(sequence)));
        };
    return quoteIdent(column.name())
        + " "
        + CollateClause.appended(type(column), column.declared().collation())
        + filling
        + (column.isNullable() ? "" : " NOT NULL");
  }

  /// Prints a default, in parentheses unless the grammar of a column accepts it without.
  static String initial(BoundCatalog catalog, String stored) {
    String text = catalog.printer().expression(stored);
    var in = new Tokens(Lexer.tokens(text));
    for (; !in.isAtEnd(); in.skip()) {
      if (in.peek().isAny(BEYOND_DEFAULT)) {
        return "(" + text + ")";
      }
    }
    return text;
  }

  /// Whether a column is a serial of an earlier format, which stored it like an identity column.
  static boolean isSerial(ColumnDefinition column) {
    return column.filling() instanceof Filling.Identity(_, boolean isAlways)
        && !isAlways
        && column.declared().isSerial();
  }

  private String type(ColumnDefinition column) {
    Field field = catalog.field(column);
    return column
        .declared()
        .userType()
        .map(name -> catalog.printer().name(catalog.userType(name)))
        .map(name -> field.type() instanceof ArrayType ? name + "[]" : name)
        .orElseGet(() -> ColumnTypes.declared(field.type(), field.modifier()));
  }

  private String identityOptions(ColumnDefinition column, Definition.Sequence sequence) {
    long most =
        switch (column.type()) {
          case "SMALLINT" -> Short.MAX_VALUE;
          case "INTEGER" -> Integer.MAX_VALUE;
          default -> Long.MAX_VALUE;
        };
    var options = new ArrayList<String>();
    String usualName = catalog.names().of(table).name() + "_" + column.name() + "_seq";
    if (!catalog.names().of(sequence).name().equals(usualName)) {
      options.add("SEQUENCE NAME " + catalog.printer().name(sequence));
    }
    if (!sequence.options().equals(new Definition.Sequence(0, "", 1, 1, 1, most, true).options())) {
      options.add(sequence.options());
    }
    return options.isEmpty() ? "" : " (" + String.join(" ", options) + ")";
  }

  /// Returns the statements that make the columns own their sequences.
  List<String> ownSequences() {
    var statements = new ArrayList<String>();
    for (ColumnDefinition column : table.visibleColumns()) {
      for (Definition sequence : ownedSequences(column)) {
        statements.add(
            "ALTER SEQUENCE %s OWNED BY %s.%s"
                .formatted(catalog.printer().name(sequence), name(), quoteIdent(column.name())));
      }
    }
    return statements;
  }

  /// Returns the sequences that are dropped with a column, but have a statement of their own.
  List<Definition> ownedSequences(ColumnDefinition column) {
    Stream<Long> ofSerial =
        isSerial(column) && column.filling() instanceof Filling.Identity(long sequence, _)
            ? Stream.of(sequence)
            : Stream.empty();
    return Stream.concat(ofSerial, column.declared().ownedSequences().stream())
        .filter(catalog.stored().definitions()::containsKey)
        .map(catalog.stored()::get)
        .toList();
  }

  /// Returns the statements for the indexes that belong to no constraint.
  List<String> createIndexes() {
    return table.indexes().stream()
        .filter(index -> !index.isOfConstraint() && !isUnfinished(index) && isTranslated(index))
        .map(this::index)
        .toList();
  }

  private static boolean isUnfinished(IndexDefinition index) {
    return !index.isFilled() || SchemaChangeGuards.isGuard(index.name());
  }

  private String index(IndexDefinition index) {
    return new KeyTexts(catalog, table)
        .index(
            index,
            catalog.names().indexName(table, index).orElse(index.name()),
            Placement.ByColumn.isGlobal(table, index) ? IN_DEFAULT : "",
            Style.WRITTEN);
  }

  List<String> columnComments() {
    return table.visibleColumns().stream()
        .flatMap(
            column ->
                SchemaPrinter.comment(
                    "COLUMN " + name() + "." + quoteIdent(column.name()), column.comment()))
        .toList();
  }

  List<Definition.Trigger> triggers() {
    return catalog.stored().all(Definition.Trigger.class).stream()
        .filter(trigger -> trigger.table().equals(table.name()))
        .toList();
  }

  List<String> createTriggers() {
    var statements = new ArrayList<String>();
    for (Definition.Trigger trigger : triggers()) {
      Optional<Definition.Trigger> original =
          new PartitionTree(catalog.stored()).original(table, trigger);
      if (original.isEmpty()) {
        statements.add(new ObjectTexts(catalog).trigger(trigger, Style.WRITTEN));
      }
      if (trigger.isEnabled() != original.map(Definition.Trigger::isEnabled).orElse(true)) {
        statements.add(
            "ALTER TABLE %s %s TRIGGER %s"
                .formatted(
                    name(),
                    trigger.isEnabled() ? "ENABLE" : "DISABLE",
                    quoteIdent(trigger.name())));
      }
    }
    for (ColumnDefinition column : table.visibleColumns()) {
      column
          .onUpdate()
          .filter(StoredSql::isCurrent)
          .map(catalog.printer()::expression)
          .map(value -> ColumnTrigger.of(catalog.names(), table, column, value))
          .ifPresent(trigger -> statements.addAll(trigger.onUpdate()));
      generated(column)
          .filter(_ -> !isComputed(column))
          .map(catalog.printer()::expression)
          .map(value -> ColumnTrigger.of(catalog.names(), table, column, value))
          .ifPresent(trigger -> statements.addAll(trigger.generated()));
    }
    return statements;
  }

  /// Lists as comments what is untranslated, and the parts of unfinished schema changes, which the
  /// rows may violate.
  List<String> remarks() {
    Stream<String> indexes =
        table.indexes().stream().filter(TablePrinter::isUnfinished).map(this::index);
    Stream<String> guards =
        table.constraints().stream()
            .filter(constraint -> SchemaChangeGuards.isGuard(constraint.name()))
            .map(this::constraint);
    Stream<String> columns =
        table.columns().stream()
            .filter(column -> SchemaChangeGuards.isGuard(column.name()))
            .map(column -> "COLUMN " + column(column));
    return Stream.concat(
            Stream.of(indexes, guards, columns).flatMap(texts -> texts).map("unfinished: "::concat),
            untranslated().map(text -> "not translated, in " + name() + ": " + text))
        .map(SchemaPrinter::remark)
        .toList();
  }

  /// Returns the parts whose texts are still in H2's dialect.
  private Stream<String> untranslated() {
    var parts = new ArrayList<String>();
    for (ColumnDefinition column : table.visibleColumns()) {
      Stream<String> filling =
          switch (column.filling()) {
            case Filling.Default(String sql) -> Stream.of(sql);
            case Filling.Generated(String sql) -> Stream.of(sql);
            case Filling.Identity _, Filling.Nothing _ -> Stream.empty();
          };
      Stream.concat(filling, column.onUpdate().stream())
          .filter(sql -> !StoredSql.isCurrent(sql))
          .forEach(sql -> parts.add("the value of column " + column.name() + ": " + sql));
    }
    table.constraints(ConstraintDefinition.Check.class).stream()
        .filter(check -> !isTranslated(check))
        .forEach(check -> parts.add("constraint " + Names.of(check) + ": " + check.expression()));
    table.indexes().stream()
        .filter(index -> !isTranslated(index))
        .forEach(
            index ->
                parts.add("index " + index.name() + " " + index.computed().orElseThrow().source()));
    return parts.stream();
  }
}
