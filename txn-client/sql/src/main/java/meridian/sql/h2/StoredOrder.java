package meridian.sql.h2;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.Loops;
import meridian.sql.syntax.Token;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionColumn;
import org.h2.expression.ExpressionVisitor;
import org.h2.index.Index;
import org.h2.table.Column;
import org.h2.value.DataType;
import org.h2.value.TypeInfo;
import org.h2.value.Value;

/// The order in which a search of an index returns rows. Unlike H2, this knows that a key with an
/// equality is constant, that one with a bound is not NULL, and that entries end with the primary
/// key. Keys are identified by their [IndexTerms#text].
///
/// @param keys those that are not constant, the most significant first
record StoredOrder(Set<String> constants, List<Key> keys) {
  /// A key whose values ascend, beginning with NULL.
  ///
  /// @param sortsAsStored whether ORDER BY compares its values as the index does
  record Key(String text, boolean mayBeNull, boolean sortsAsStored) {
    static Key of(Column column, boolean isBounded) {
      return new Key(StoredOrder.text(column), column.isNullable() && !isBounded, true);
    }

    static Key of(Expression term, boolean isBounded) {
      if (term instanceof ExpressionColumn reference) {
        return of(reference.getColumn(), isBounded);
      }
      int type = term.getType().getValueType();
      boolean isScalar =
          type == Value.VARCHAR || DataType.isNumericType(type) || DataType.isDateTimeType(type);
      return new Key(IndexTerms.text(term), !isBounded, isScalar);
    }
  }

  /// Returns the order of a search of an index on columns, if it reads a single range.
  static Optional<StoredOrder> of(Index index, Restrictions known) {
    if (index.getIndexType().isScan()
        || Loops.any(known.on(index.getColumns()[0]), Restrictions::isList)) {
      return Optional.empty();
    }
    Set<String> constants =
        Stream.of(known.table().getColumns())
            .filter(column -> isConstant(known, column))
            .map(StoredOrder::text)
            .collect(Collectors.toSet());
    Function<Column, Key> key =
        column -> Key.of(column, Loops.any(known.on(column), one -> one.isStart() != one.isEnd()));
    return Optional.of(
        withPrimaryKey(known.table(), constants, Stream.of(index.getColumns()).map(key)));
  }

  /// Returns the order of a search of a partial or expression index.
  static StoredOrder of(KvTable table, List<Expression> constants, List<Key> keys) {
    return withPrimaryKey(
        table, Set.copyOf(Loops.map(constants, StoredOrder::text)), keys.stream());
  }

  private static StoredOrder withPrimaryKey(KvTable table, Set<String> constants, Stream<Key> own) {
    Stream<Key> primary =
        table.primary().stream()
            .flatMap(index -> Stream.of(index.getColumns()))
            .map(column -> Key.of(column, false));
    var seen = new HashSet<>(constants);
    var keys = new ArrayList<Key>();
    Stream.concat(own, primary).filter(key -> seen.add(key.text)).forEachOrdered(keys::add);
    return new StoredOrder(constants, keys);
  }

  static String text(Expression key) {
    return key instanceof ExpressionColumn reference
        ? text(reference.getColumn())
        : IndexTerms.text(key);
  }

  static String text(Column column) {
    return Token.quoted(column.getName());
  }

  private static boolean isConstant(Restrictions known, Column column) {
    return Loops.any(
        known.on(column),
        one ->
            Restrictions.isEquality(one) && selectsOneValue(one.getExpression(), column.getType()));
  }

  /// A value of another type, such as a CHAR or a float, can equal several stored values.
  static boolean selectsOneValue(Expression value, TypeInfo stored) {
    int type = stored.getValueType();
    int other = value.getType().getValueType();
    return value.isEverything(ExpressionVisitor.DETERMINISTIC_VISITOR)
        && (other == type
            || other <= Value.NULL
            || (RowCodec.isInteger(type) && RowCodec.isInteger(other)));
  }
}
