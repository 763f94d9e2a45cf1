package meridian.sql.engine.exec;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.sql.engine.eval.Memory;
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
      var seen = new HashSet<RowKey>();
      Memory.Account memory = frame.account(account);
      return Streaming.filter(input.open(frame), row -> add(seen, keys.of(row, frame), memory));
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
              var counts = new HashMap<RowKey, Long>();
              right
                  .open(frame)
                  .forEach(
                      row -> {
                        if (counts.merge(new RowKey(types, row), 1L, Long::sum) == 1) {
                          memory.hold(row);
                        }
                      });
              var seen = new HashSet<RowKey>();
              return Streaming.filter(
                  left.open(frame),
                  row -> {
                    var key = new RowKey(types, row);
                    if (!match.isAll() && !add(seen, key, memory)) {
                      return false;
                    }
                    Long unmatched = counts.computeIfPresent(key, (_, count) -> count - 1);
                    return (unmatched != null && unmatched >= 0) != match.isExcept();
                  });
            });
  }

  /// Adds a key to a set, and returns whether it is new.
  static boolean add(Set<RowKey> set, RowKey key, Memory.Account memory) {
    boolean isNew = set.add(key);
    if (isNew) {
      memory.hold(key.values());
    }
    return isNew;
  }
}
