package meridian.sql.engine.exec;

import java.util.List;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowIndex;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.Type;

/// DISTINCT, INTERSECT and EXCEPT, by hash tables.
final class SetOperators {
  private SetOperators() {}

  static Operator distinct(Compiler compiler, Relation.Distinct distinct) {
    Operator input = compiler.compile(distinct.input());
    Keys keys = Keys.of(compiler.over(distinct.input()), distinct.keys());
    int account = compiler.slots.reserve(1);
    return frame -> {
      var seen = new RowIndex(keys.types(), frame.account(account), frame.context());
      return Streaming.filter(input.open(frame), row -> seen.addIfAbsent(keys.of(row, frame)));
    };
  }

  static Operator match(Compiler compiler, Relation.Match match) {
    Operator left = compiler.compile(match.left());
    Operator right = compiler.compile(match.right());
    List<Type<Object>> types = RowKey.typesOf(match.columns());
    int account = compiler.slots.reserve(1);
    return frame ->
        Streaming.lazily(
            () -> {
              Memory.Account memory = frame.account(account);
              // For each row, how many of its copies on the right are still unmatched.
              var counts = new RowIndex(types, memory, frame.context());
              right.open(frame).forEach(row -> counts.count(new RowKey(types, row), 1));
              counts.compact();
              var seen = new RowIndex(types, memory, frame.context());
              return Streaming.filter(
                  left.open(frame),
                  row -> {
                    var key = new RowKey(types, row);
                    if (!match.isAll()) {
                      return counts.contains(key) != match.isExcept() && seen.addIfAbsent(key);
                    }
                    return (counts.contains(key) && counts.count(key, -1) >= 0) != match.isExcept();
                  });
            });
  }
}
