package meridian.sql.syntax;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/// The clauses of partitioned tables and of their partitions.
public final class PartitionClause {
  private PartitionClause() {}

  /// How a key divides the rows. The names are stored.
  public enum Strategy {
    RANGE,
    LIST,
    HASH
  }

  /// PARTITION BY.
  public record Key(Strategy strategy, List<String> terms) {}

  /// FOR VALUES or DEFAULT.
  ///
  /// @param strategy empty for DEFAULT
  /// @param first the values of a list, the lower end of a range, or the modulus of a hash
  /// @param second the upper end of a range, or the remainder of a hash
  public record Bound(Optional<Strategy> strategy, List<Expr> first, List<Expr> second) {}

  /// PARTITION OF.
  public record Parent(List<String> name, Bound bound) {}

  static Key key(Tokens in, Supplier<Statement.Term> term) {
    int at = in.offset();
    String name = in.label().toUpperCase(Locale.ROOT);
    List<Statement.Term> terms = in.enclosed(() -> in.list(term));
    if (terms.stream().anyMatch(one -> !one.operatorClass().isEmpty())) {
      throw SqlError.unsupported("an operator class in a partition key", "leave it out").at(at);
    }
    Strategy strategy =
        Arrays.stream(Strategy.values())
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new SqlError("22023", "unrecognized partitioning strategy").at(at));
    return new Key(strategy, terms.stream().map(Statement.Term::source).toList());
  }

  static Bound bound(Tokens in) {
    if (in.take("DEFAULT")) {
      return new Bound(Optional.empty(), List.of(), List.of());
    }
    in.expect("FOR", "VALUES");
    return switch (in.expectAny("IN", "FROM", "WITH")) {
      case "IN" -> new Bound(Optional.of(Strategy.LIST), values(in), List.of());
      case "FROM" -> {
        List<Expr> lower = values(in);
        in.expect("TO");
        yield new Bound(Optional.of(Strategy.RANGE), lower, values(in));
      }
      default -> hash(in);
    };
  }

  private static Bound hash(Tokens in) {
    in.expect("(");
    boolean isUsual = in.expectAny("MODULUS", "REMAINDER").equals("MODULUS");
    List<Expr> first = number(in);
    in.expect(",", isUsual ? "REMAINDER" : "MODULUS");
    List<Expr> second = number(in);
    in.expect(")");
    return new Bound(
        Optional.of(Strategy.HASH), isUsual ? first : second, isUsual ? second : first);
  }

  private static List<Expr> number(Tokens in) {
    if (!in.is(Token.Category.NUMBER)) {
      throw in.expected("a number");
    }
    return List.of(StatementParser.expression(in));
  }

  private static List<Expr> values(Tokens in) {
    return in.enclosed(() -> in.list(() -> StatementParser.expression(in)));
  }
}
