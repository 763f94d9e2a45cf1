package meridian.sql.h2.lock;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.bind.Environment;
import meridian.sql.bind.Translation;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Statement;

/// Recognizes an UPDATE or DELETE whose only condition is the whole primary key. It needs the lock
/// of the first row that it reads, whatever that row contains.
public final class KeyedWrite {
  private KeyedWrite() {}

  public static boolean is(Statement statement, Translation translation, Environment environment) {
    if (!(statement instanceof Statement.Change change)
        || !translation.operators().isEmpty()
        || translation.text().sql().contains("(SELECT")) {
      return false;
    }
    List<String> compared =
        condition(change.action()).stream().flatMap(KeyedWrite::comparedColumns).sorted().toList();
    return !compared.isEmpty()
        && environment.table(change.target().name()).stream()
            .flatMap(table -> table.columns().stream())
            .filter(Environment.Column::isKey)
            .map(column -> column.name().toLowerCase(Locale.ROOT))
            .sorted()
            .toList()
            .equals(compared);
  }

  private static Optional<Expr> condition(Statement.Action action) {
    return switch (action) {
      case Statement.Update update when update.from().isEmpty() -> update.where();
      case Statement.Delete delete when delete.using().isEmpty() -> delete.where();
      default -> Optional.empty();
    };
  }

  /// Returns the column of each equality with a value, and an empty name for any other condition.
  private static Stream<String> comparedColumns(Expr condition) {
    return switch (condition) {
      case Expr.Logical all when all.operator().equals("AND") ->
          all.operands().stream().flatMap(KeyedWrite::comparedColumns);
      case Expr.Infix test
          when test.operator().equals("=")
              && test.left() instanceof Expr.Name column
              && isValue(test.right()) ->
          Stream.of(column.parts().getLast().toLowerCase(Locale.ROOT));
      default -> Stream.of("");
    };
  }

  private static boolean isValue(Expr operand) {
    return operand instanceof Expr.Literal
        || operand instanceof Expr.Parameter
        || (operand instanceof Expr.Cast cast && isValue(cast.operand()));
  }
}
