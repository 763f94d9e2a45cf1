package meridian.sql.engine.system;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.Action;
import meridian.sql.catalog.ConstraintDefinition.Check;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.ConstraintDefinition.Unique;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.Partitioning;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.PartitionClause;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Prints the indexes and constraints of one table, for the system catalogs and for dumps.
public record KeyTexts(BoundCatalog catalog, TableDefinition table) {
  /// Returns the CREATE INDEX statement.
  ///
  /// @param options the clauses before WHERE, each after a blank
  public String index(IndexDefinition index, String name, String options, Style style) {
    return "CREATE %sINDEX %s ON %s USING %s (%s)%s%s%s"
        .formatted(
            table.shownKind(index) == IndexDefinition.Kind.PLAIN ? "" : "UNIQUE ",
            Identifiers.quoteIdent(name),
            style != Style.EXPLICIT
                ? catalog.printer().name(table)
                : (table.isPartitioned() ? "ONLY " : "")
                    + new ObjectTexts(catalog).qualified(table),
            method(index),
            index.shown().keyList(keys(index, style)),
            included(index) + nulls(index),
            options,
            index
                .computed()
                .flatMap(IndexExpressions::predicate)
                .map(term -> " WHERE " + expression(term.sql(), style))
                .orElse(""));
  }

  /// Returns what follows PARTITION BY.
  public String partitionKey() {
    Partitioning.Key key = table.partitioning().key().orElseThrow();
    return key.terms().stream()
        .map(sql -> key(new IndexExpressions.Term(sql), Style.EXPLICIT))
        .collect(Collectors.joining(", ", key.strategy() + " (", ")"));
  }

  /// Returns what follows the name of a partition's parent.
  public String partitionBound() {
    Partitioning.Bound bound = table.partitioning().bound().orElseThrow();
    if (bound.isDefault()) {
      return "DEFAULT";
    }
    TableDefinition parent = catalog.stored().table(bound.parent()).orElseThrow();
    Partitioning.Key key = parent.partitioning().key().orElseThrow();
    int width = key.terms().size();
    List<String> values =
        IntStream.range(0, bound.data().size())
            .mapToObj(
                i ->
                    literal(
                        bound.data().get(i),
                        key.strategy() == PartitionClause.Strategy.HASH
                            ? "int4"
                            : TableRules.bind(
                                    catalog,
                                    catalog.description(parent),
                                    key.terms().get(i % width),
                                    Optional.empty())
                                .type()
                                .name()))
            .toList();
    return "FOR VALUES "
        + switch (key.strategy()) {
          case LIST -> "IN (" + String.join(", ", values) + ")";
          case RANGE ->
              "FROM (%s) TO (%s)"
                  .formatted(
                      String.join(", ", values.subList(0, width)),
                      String.join(", ", values.subList(width, values.size())));
          case HASH ->
              "WITH (modulus %s, remainder %s)".formatted(values.getFirst(), values.getLast());
        };
  }

  /// Like PostgreSQL, it omits the quotes only where that gives the same type.
  private static String literal(Partitioning.Datum datum, String type) {
    return datum
        .text()
        .map(
            text ->
                type.equals("bool")
                    ? String.valueOf(text.equals("t"))
                    : (type.equals("int4") && text.matches("\\d+"))
                            || (type.equals("numeric") && text.matches("\\d+\\.\\d+"))
                        ? text
                        : Token.literal(text))
        .orElse(datum.infinity() == 0 ? "NULL" : datum.infinity() < 0 ? "MINVALUE" : "MAXVALUE");
  }

  public static String method(IndexDefinition index) {
    return index.shown().method().isEmpty() ? "btree" : index.shown().method();
  }

  List<String> keys(IndexDefinition index, Style style) {
    return index
        .computed()
        .map(all -> all.keys().stream().map(term -> key(term, style)).toList())
        .orElseGet(
            () -> table.columnNames(index.places()).stream().map(Identifiers::quoteIdent).toList());
  }

  private String expression(String stored, Style style) {
    var texts = new ObjectTexts(catalog);
    return texts.expression(stored, texts.rows(table), style);
  }

  String key(IndexExpressions.Term term, Style style) {
    String text = expression(term.sql(), style);
    boolean isColumn =
        table.columns().stream().anyMatch(one -> Identifiers.quoteIdent(one.name()).equals(text));
    return isColumn || calledFunction(text).isPresent() ? text : "(" + text + ")";
  }

  /// An expression that is one call needs no parentheses in an index, and gives its key a name.
  static Optional<String> calledFunction(String text) {
    var in = new Tokens(Lexer.tokens(text));
    Token first = in.next();
    return first.isName() && !first.is("NOT") && in.skipGroup() && in.isAtEnd()
        ? Optional.of(first.value())
        : Optional.empty();
  }

  /// Returns a constraint without its name.
  public String constraint(ConstraintDefinition constraint, Style style) {
    return switch (constraint) {
      case Check check ->
          "CHECK (" + expression(check.expression(), style) + ")" + check.attributes();
      case Unique key ->
          (key.isPrimary()
                  ? "PRIMARY KEY"
                  : "UNIQUE" + nulls(table.index(key.index()).orElseThrow()))
              + " ("
              + columnList(table, key.places())
              + ")"
              + included(table.index(key.index()).orElseThrow())
              + key.attributes();
      case ForeignKey key -> foreignKey(key);
    };
  }

  private String foreignKey(ForeignKey key) {
    TableDefinition parent = catalog.stored().table(key.parent()).orElseThrow();
    return "FOREIGN KEY (%s) REFERENCES %s(%s)%s%s%s"
        .formatted(
            columnList(table, key.places()),
            catalog.printer().name(parent),
            columnList(parent, key.parentPlaces()),
            (key.options().matchesFully() ? " MATCH FULL" : "") + clause("UPDATE", key.onUpdate()),
            clause("DELETE", key.onDelete())
                + (key.options().cleared().isEmpty()
                    ? ""
                    : " (" + columnList(table, key.options().cleared()) + ")"),
            key.attributes());
  }

  private static String clause(String event, Action action) {
    return action == Action.NO_ACTION ? "" : " ON " + event + " " + action.name().replace('_', ' ');
  }

  private String included(IndexDefinition index) {
    List<Integer> places = index.declared().included();
    return places.isEmpty() ? "" : " INCLUDE (" + columnList(table, places) + ")";
  }

  private static String nulls(IndexDefinition index) {
    return index.kind() == IndexDefinition.Kind.UNIQUE_WITH_NULL ? " NULLS NOT DISTINCT" : "";
  }

  private static String columnList(TableDefinition table, List<Integer> places) {
    return table.columnList(places, Identifiers::quoteIdent);
  }
}
