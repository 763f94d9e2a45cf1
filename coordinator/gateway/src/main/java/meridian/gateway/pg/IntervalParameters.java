package meridian.gateway.pg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static meridian.gateway.pg.dialect.SqlTree.at;
import static meridian.gateway.pg.dialect.SqlTree.has;

import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.gateway.pg.dialect.Node;
import meridian.gateway.pg.dialect.SqlTree;
import meridian.gateway.pg.wire.Format;
import meridian.gateway.pg.wire.PgType;
import org.h2.value.Value;
import org.h2.value.ValueInterval;

/// Supports interval parameters, as in `created + $1`, by inlining them. The SQL engine can add
/// only interval literals to times.
final class IntervalParameters {
  private static final Set<String> SUMS = Set.of("+", "-");
  private static final Set<String> TIGHTER = Set.of("*", "/", "%", "^", "::", "[");

  private IntervalParameters() {}

  /// Replaces the intervals that are added, subtracted or cast to an interval by literals.
  static List<Node> inline(List<Node> statement, List<Value> values) throws SQLException {
    return values.stream().anyMatch(ValueInterval.class::isInstance)
        ? SqlTree.rewrite(statement, level -> inlineLevel(level, values))
        : statement;
  }

  private static List<Node> inlineLevel(List<Node> level, List<Value> values) throws SQLException {
    var out = new ArrayList<Node>();
    for (int i = 0; i < level.size(); i++) {
      Node node = level.get(i);
      boolean isCast = has(level, i + 1, "::", "interval");
      if (node.kind() == Node.Kind.PARAMETER
          && (isCast || at(level, i - 1).isAny(SUMS) || at(level, i + 1).isAny(SUMS))
          && values.get(number(node) - 1) instanceof ValueInterval value) {
        if (!isCast) {
          out.add(Node.word("interval"));
        }
        byte[] text = Format.TEXT.encode(value, PgType.TEXT.oid(), ZoneOffset.UTC).orElseThrow();
        out.add(Node.string(new String(text, UTF_8)));
      } else {
        out.add(node);
      }
    }
    return out;
  }

  /// Whether H2 has refused the sum of a time or timestamp and a parameter.
  static boolean isUntypedSum(SQLException failure) {
    return String.valueOf(failure.getMessage()).contains("\"UNKNOWN + TIME");
  }

  /// The numbers of the parameters that are operands of `+`.
  static IntStream addends(List<Node> level) {
    return IntStream.range(0, level.size())
        .flatMap(
            i ->
                isAddend(level, i)
                    ? IntStream.of(number(level.get(i)))
                    : addends(level.get(i).children()));
  }

  /// Removes all parameters except `number` from the statement's sums. When H2 rejects the sum of a
  /// time and a parameter, its error does not say which parameter, so the caller tests each alone.
  static List<Node> withOnlyAddend(List<Node> statement, int number) throws SQLException {
    return SqlTree.rewrite(
        statement,
        level -> {
          var out = new ArrayList<Node>();
          for (int i = 0; i < level.size(); i++) {
            if (!isAddend(level, i) || number(level.get(i)) == number) {
              out.add(level.get(i));
            } else if (at(out, out.size() - 1).is("+")) {
              out.removeLast();
            } else if (has(level, i + 1, "+")) {
              i++;
            } else {
              out.add(level.get(i));
            }
          }
          return out;
        });
  }

  private static boolean isAddend(List<Node> level, int i) {
    Node before = at(level, i - 1);
    Node after = at(level, i + 1);
    return level.get(i).kind() == Node.Kind.PARAMETER
        && (before.is("+") || (after.is("+") && !before.is("-")))
        && !before.isAny(TIGHTER)
        && !after.isAny(TIGHTER);
  }

  private static int number(Node parameter) {
    return Integer.parseInt(parameter.text());
  }
}
