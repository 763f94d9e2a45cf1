package meridian.sql.h2;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.h2.internals.H2Field;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionVisitor;
import org.h2.expression.condition.Comparison;
import org.h2.expression.condition.ConditionAndOr;
import org.h2.expression.condition.ConditionAndOrN;
import org.h2.expression.condition.ConditionInConstantSet;
import org.h2.expression.condition.ConditionInList;
import org.h2.table.TableFilter;

/// The conditions that every row of a table must satisfy in a statement, matched by their text
/// against the terms of an index.
final class RowConditions {
  private static final H2Field<Integer> PAIR = H2Field.of(ConditionAndOr.class, "andOrType");
  private static final H2Field<Integer> CHAIN = H2Field.of(ConditionAndOrN.class, "andOrType");
  private static final H2Field<Integer> OPERATOR = H2Field.of(Comparison.class, "compareType");

  enum Relation {
    EQUAL,
    NOT_DISTINCT,
    ABOVE,
    BELOW
  }

  /// A comparison of an expression of the row with any of some values that are known before the row
  /// is read.
  record Bound(String expression, Relation relation, List<Expression> values) {}

  private final TableFilter table;
  private final Set<String> facts = new HashSet<>();
  private final List<Bound> bounds = new ArrayList<>();

  RowConditions(TableFilter table, Stream<Expression> conditions) {
    this.table = table;
    conditions.flatMap(one -> operands(one, ConditionAndOr.AND).stream()).forEach(this::add);
  }

  /// Splits a sequence of AND, or one of OR.
  static List<Expression> operands(Expression condition, int operator) {
    boolean isChain =
        (condition instanceof ConditionAndOr || condition instanceof ConditionAndOrN)
            && (condition instanceof ConditionAndOr ? PAIR : CHAIN).get(condition) == operator;
    return isChain
        ? parts(condition, 0).stream().flatMap(one -> operands(one, operator).stream()).toList()
        : List.of(condition);
  }

  /// Returns the operator of a comparison, such as [Comparison#EQUAL], or -1 for another condition.
  static int operator(Expression condition) {
    return condition instanceof Comparison ? OPERATOR.get(condition) : -1;
  }

  private static List<Expression> parts(Expression whole, int first) {
    return IntStream.range(first, whole.getSubexpressionCount())
        .mapToObj(whole::getSubexpression)
        .toList();
  }

  private void add(Expression condition) {
    if (isOfRow(condition)) {
      facts.add(normalized(condition));
    }
    if (condition instanceof Comparison) {
      switch (operator(condition)) {
        case Comparison.EQUAL -> addComparison(condition, Relation.EQUAL, Relation.EQUAL);
        case Comparison.EQUAL_NULL_SAFE ->
            addComparison(condition, Relation.NOT_DISTINCT, Relation.NOT_DISTINCT);
        case Comparison.BIGGER, Comparison.BIGGER_EQUAL ->
            addComparison(condition, Relation.ABOVE, Relation.BELOW);
        case Comparison.SMALLER, Comparison.SMALLER_EQUAL ->
            addComparison(condition, Relation.BELOW, Relation.ABOVE);
        default -> {}
      }
    } else if ((condition instanceof ConditionInList || condition instanceof ConditionInConstantSet)
        && !IndexTerms.text(condition).contains(" NOT IN")) {
      addBound(condition.getSubexpression(0), Relation.EQUAL, parts(condition, 1));
    }
  }

  private void addComparison(Expression comparison, Relation relation, Relation mirrored) {
    addBound(comparison.getSubexpression(0), relation, List.of(comparison.getSubexpression(1)));
    addBound(comparison.getSubexpression(1), mirrored, List.of(comparison.getSubexpression(0)));
  }

  private void addBound(Expression operand, Relation relation, List<Expression> values) {
    if (!isOfRow(operand) || operand.getType().getValueType() == org.h2.value.Value.ROW) {
      return;
    }
    if (relation != Relation.NOT_DISTINCT) {
      facts.add(IndexTerms.text(operand) + " IS NOT NULL");
    }
    if (values.stream()
        .allMatch(
            value ->
                value.isEverything(ExpressionVisitor.EVALUATABLE_VISITOR)
                    && value.isEverything(ExpressionVisitor.QUERY_COMPARABLE_VISITOR)
                    && !value.getTraceSQL().contains("RAND")
                    && IndexTerms.references(value)
                        .noneMatch(column -> table.equals(column.getTableFilter())))) {
      bounds.add(new Bound(IndexTerms.text(operand), relation, values));
    }
  }

  private boolean isOfRow(Expression expression) {
    return IndexTerms.references(expression)
        .allMatch(column -> table.equals(column.getTableFilter()));
  }

  /// Gives the spellings of a test of a boolean column one text.
  private static String normalized(Expression condition) {
    return IndexTerms.text(condition)
        .replaceFirst("^(\"[^\"]+\") (=|IS) TRUE$", "$1")
        .replaceFirst("^(\"[^\"]+\") (=|IS) FALSE$", "NOT $1");
  }

  /// Whether the conditions repeat each part of a predicate, or one of that part's alternatives.
  boolean imply(Optional<Expression> predicate) {
    return predicate.stream()
        .flatMap(all -> operands(all, ConditionAndOr.AND).stream())
        .allMatch(
            part ->
                Stream.concat(Stream.of(part), operands(part, ConditionAndOr.OR).stream())
                    .map(RowConditions::normalized)
                    .anyMatch(facts::contains));
  }

  Optional<Bound> on(String expression, Relation relation) {
    return bounds.stream()
        .filter(bound -> bound.relation == relation && bound.expression.equals(expression))
        .findFirst();
  }
}
