package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Sql;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;

/// A statement's calls of users' volatile functions, which must see the rows that it has changed so
/// far. H2 inserts each row before it computes the next only for a plain, outermost SELECT.
final class VolatileCalls {
  private record Call(StoredNames.Function function, boolean isNested) {}

  private final List<Call> calls = new ArrayList<>();
  private int depth;
  private boolean selectsSet;

  boolean exist() {
    return !calls.isEmpty();
  }

  void add(StoredNames.Function function) {
    calls.add(new Call(function, depth != 1));
  }

  /// Adds a call that a view hides.
  void addNested(StoredNames.Function function) {
    calls.add(new Call(function, true));
  }

  void noteSetCall() {
    selectsSet |= depth == 1;
  }

  <T> T inQuery(Supplier<T> binding) {
    depth++;
    try {
      return binding.get();
    } finally {
      depth--;
    }
  }

  /// Refuses an INSERT whose functions would miss its earlier rows.
  ///
  /// @param table the stored name of its target
  /// @param isDirect whether H2 is told to insert rows as the query returns them
  void checkInsert(String table, Query source, BoundQuery bound, boolean isDirect) {
    boolean isPlain = false;
    if (source instanceof Query.Select select && !selectsSet) {
      if (select.from().isEmpty()) {
        return; // a single row
      }
      isPlain = isDirect && isStreamed(select, bound);
    }
    for (Call call : calls) {
      if ((!isPlain || call.isNested()) && call.function().mayUse().test(table)) {
        throw SqlError.unsupported(
            "the volatile function %s, which may use %s, in a sorted, grouped, limited or nested query of an INSERT into that table, or with ON CONFLICT"
                .formatted(call.function().signature(), table),
            "call it in VALUES or in a plain outer SELECT, as in INSERT ... SELECT f() FROM (SELECT ... ORDER BY ...) s");
      }
    }
  }

  private static boolean isStreamed(Query.Select select, BoundQuery bound) {
    return !select.isDistinct()
        && select.distinctOn().isEmpty()
        && select.groupingSets().isEmpty()
        && select.qualify().isEmpty()
        && bound.fields().stream().noneMatch(field -> field.value().has(Sql.Trait.WINDOW));
  }
}
