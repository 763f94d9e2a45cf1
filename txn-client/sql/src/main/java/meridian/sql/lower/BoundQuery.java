package meridian.sql.lower;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/// A bound query, whose columns can still be renamed or converted.
public sealed interface BoundQuery {
  List<Field> fields();

  Sql sql();

  /// Changes each column, given with its index. The change must preserve equality and order.
  BoundQuery map(BiFunction<Integer, Field, Field> change);

  /// Keeps H2 from moving an outer condition into the query. It moves none into a SELECT with an
  /// offset, or into a set operation with such an operand.
  BoundQuery fenced();

  /// Prepares the columns for the comparisons that H2 moves from a join into the query.
  BoundQuery joinable();

  default Sql subquery() {
    return Sql.of("(#)", sql()).marked(Sql.Trait.SUBQUERY);
  }

  private static List<Field> mapped(List<Field> fields, BiFunction<Integer, Field, Field> change) {
    return IntStream.range(0, fields.size()).mapToObj(i -> change.apply(i, fields.get(i))).toList();
  }

  /// A SELECT.
  ///
  /// @param body the clauses from FROM to ORDER BY
  record Select(Sql quantifier, List<Field> fields, Sql body, Sql limit, String lock)
      implements BoundQuery {
    public Select(List<Field> fields, Sql body) {
      this(Sql.empty(), fields, body, Sql.empty(), "");
    }

    @Override
    public Sql sql() {
      return Sql.of(
          "SELECT #####", quantifier, fields.stream().map(Field::sql).toList(), body, limit, lock);
    }

    @Override
    public BoundQuery map(BiFunction<Integer, Field, Field> change) {
      return new Select(quantifier, mapped(fields, change), body, limit, lock);
    }

    @Override
    public BoundQuery fenced() {
      return limit.equals(Sql.empty())
          ? new Select(quantifier, fields, body, Sql.of(" OFFSET 0 ROWS"), lock)
          : this;
    }

    @Override
    public BoundQuery joinable() {
      BoundQuery enclosed = map((i, field) -> field.with(field.value().enclosed()));
      // With DISTINCT, H2 must find each sort key among the columns.
      return !quantifier.startsWith("DISTINCT") || enclosed.fields().equals(fields)
          ? enclosed
          : fenced();
    }
  }

  /// A set operation. Only the names and types of its fields are meaningful.
  ///
  /// @param tail its ORDER BY, limit and locking clauses
  record Combined(String operator, List<BoundQuery> operands, List<Field> fields, Sql tail)
      implements BoundQuery {
    @Override
    public Sql sql() {
      return Sql.of(
          "##",
          Sql.join(" " + operator + " ", operands.stream().map(BoundQuery::subquery).toList()),
          tail);
    }

    @Override
    public BoundQuery map(BiFunction<Integer, Field, Field> change) {
      return new Combined(
          operator,
          operands.stream().map(one -> one.map(change)).toList(),
          mapped(fields, change),
          tail);
    }

    @Override
    public BoundQuery fenced() {
      var fenced = new ArrayList<>(operands);
      fenced.set(0, operands.getFirst().fenced());
      return new Combined(operator, fenced, fields, tail);
    }

    @Override
    public BoundQuery joinable() {
      return new Combined(
          operator, operands.stream().map(BoundQuery::joinable).toList(), fields, tail);
    }
  }
}
