package meridian.sql.h2;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.SearchPath;
import meridian.sql.define.IndexTexts;
import meridian.sql.dialect.Dialect;
import meridian.sql.h2.internals.PlanTree;
import meridian.sql.lower.BoundKeys;
import meridian.sql.syntax.Token;
import org.h2.command.Parser;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionColumn;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.table.TableFilter;
import org.h2.util.HasSQL;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueTime;

/// The compiled keys and predicate of a partial or expression index.
final class IndexTerms {
  /// Matches the qualifier of a column as H2 prints it, or quoted text, which must be skipped.
  private static final Pattern QUALIFIER =
      Pattern.compile("(?:U&)?(?:\"[^\"]*+\")++(\\.)?|'[^']*+'");

  private static final Pattern TEXT_CAST =
      Pattern.compile("CAST\\((\"[^\"]++\") AS CHARACTER VARYING\\)|'[^']*+'|\"[^\"]*+\"");

  private static final Pattern INSTANT = Pattern.compile("WITH TIME ZONE '");
  private static final Pattern WITH_OFFSET =
      Pattern.compile("\\d:[\\d:.]++ ?(Z|UTC|[+-][\\d:]++)'");

  private final IndexExpressions definition;
  private final TableFilter row;
  private final List<Expression> keys;
  private final Optional<Expression> predicate;

  IndexTerms(KvTable table, IndexExpressions definition) {
    this.definition = definition;
    this.row = new TableFilter(table.session(), table, null, false, null, 0, null);
    this.keys = definition.keys().stream().map(key -> compile(key.sql(), row)).toList();
    this.predicate = definition.predicate().map(term -> compile(term.sql(), row));
  }

  /// Returns bound expressions in their stored form. H2 has computed their constants, so these no
  /// longer depend on the session.
  static IndexExpressions stored(KvTable table, BoundKeys bound, SearchPath path) {
    var row = new TableFilter(table.session(), table, null, false, null, 0, null);
    Function<BoundKeys.Term, IndexExpressions.Term> stored =
        term -> {
          Expression compiled = compile(term.sql(), row);
          Immutability.check(compiled, term.source());
          return new IndexExpressions.Term(
              text(compiled),
              withInstants(IndexTexts.standalone(term.source(), path), text(compiled)));
        };
    return new IndexExpressions(
        bound.keys().stream().map(stored).toList(),
        bound.predicate().map(stored),
        bound.method(),
        bound.classes());
  }

  /// Replaces the user's text by H2's if it has a local time, which a dump or a later ALTER TABLE
  /// would read in another time zone.
  private static String withInstants(String source, String sql) {
    if (WITH_OFFSET.matcher(source).results().count() >= INSTANT.matcher(sql).results().count()) {
      return source;
    }
    if (sql.contains("MERIDIAN_")) {
      throw DbException.fromUser(
          "42P17",
          "a time in "
              + source
              + " depends on the time zone: add its offset, as in '2024-01-01 00:00+00'");
    }
    return "(" + Dialect.reloadable(sql) + ")";
  }

  private static Expression compile(String sql, TableFilter row) {
    Expression parsed = new Parser(row.getSession()).parseExpression(sql);
    parsed.mapColumns(row, 0, Expression.MAP_INITIAL);
    return parsed.optimize(row.getSession());
  }

  /// Prints an expression without qualifiers. Expressions of one row with equal texts have equal
  /// values.
  static String text(Expression expression) {
    String sql =
        QUALIFIER
            .matcher(
                FunctionAliases.inView(
                    expression.getSQL(HasSQL.DEFAULT_SQL_FLAGS, Expression.WITHOUT_PARENTHESES)))
            .replaceAll(found -> found.group(1) == null ? "$0" : "");
    // PostgreSQL's dumps write `lower(email::text)` where queries write `lower(email)`.
    Set<String> texts =
        references(expression)
            .filter(column -> column.getType().getValueType() == Value.VARCHAR)
            .map(column -> Token.quoted(column.getColumn().getName()))
            .collect(Collectors.toSet());
    return TEXT_CAST
        .matcher(sql)
        .replaceAll(
            found -> found.group(1) != null && texts.contains(found.group(1)) ? "$1" : "$0");
  }

  static Stream<ExpressionColumn> references(Object expressions) {
    return PlanTree.all(ExpressionColumn.class, expressions);
  }

  IndexExpressions definition() {
    return definition;
  }

  List<Expression> keys() {
    return keys;
  }

  Optional<Expression> predicate() {
    return predicate;
  }

  Column[] columnsRead() {
    return references(List.of(keys, predicate.stream().toList()))
        .map(ExpressionColumn::getColumn)
        .distinct()
        .sorted(Comparator.comparingInt(Column::getColumnId))
        .toArray(Column[]::new);
  }

  /// The type in which a key is encoded. A computed NUMERIC may have more decimal places than H2
  /// expects.
  TypeInfo type(int key) {
    TypeInfo type = keys.get(key).getType();
    return switch (type.getValueType()) {
      case Value.NUMERIC -> TypeInfo.TYPE_DECFLOAT;
      case Value.TIME, Value.TIMESTAMP, Value.TIMESTAMP_TZ ->
          TypeInfo.getTypeInfo(type.getValueType(), -1, ValueTime.MAXIMUM_SCALE, null);
      default -> type;
    };
  }

  boolean covers(Row values) {
    row.set(values);
    return definition.hasEntries()
        && predicate.map(condition -> condition.getBooleanValue(row.getSession())).orElse(true);
  }

  List<Value> keys(Row values) {
    row.set(values);
    return keys.stream().map(key -> key.getValue(row.getSession())).toList();
  }

  /// Whether ON CONFLICT with a target can use this index. The user's text also counts, because
  /// JDBC and a gateway lower some expressions differently.
  boolean isInferredBy(IndexTerms target) {
    return (keyTexts(IndexExpressions.Term::sql).equals(target.keyTexts(IndexExpressions.Term::sql))
            || keyTexts(IndexExpressions.Term::source)
                .equals(target.keyTexts(IndexExpressions.Term::source)))
        && (new RowConditions(target.row, target.predicate.stream()).imply(predicate)
            || definition
                .predicate()
                .map(IndexExpressions.Term::source)
                .equals(target.definition.predicate().map(IndexExpressions.Term::source)));
  }

  private Set<String> keyTexts(Function<IndexExpressions.Term, String> text) {
    return definition.keys().stream().map(text).collect(Collectors.toSet());
  }

  /// The columns that are its keys, or none if it has other keys.
  Set<Column> plainKeys() {
    return keys.stream().allMatch(ExpressionColumn.class::isInstance)
        ? references(keys).map(ExpressionColumn::getColumn).collect(Collectors.toSet())
        : Set.of();
  }
}
