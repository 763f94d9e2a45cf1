package meridian.sql.engine.deparse;

import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;
import meridian.sql.syntax.From;

/// The names in one query. No item of FROM has the name of another in this or an enclosing query,
/// so a qualified column always finds its own.
final class Namespace {
  final Set<String> taken;

  /// The names of the WITH queries, which hide relations.
  final Set<String> withQueries;

  final IdentityHashMap<From, Range> ranges = new IdentityHashMap<>();

  /// Whether a join computes a merged column, which no item of FROM can then qualify.
  boolean hasBareColumns;

  /// If it [#hasBareColumns], the names in its USING clauses, which all other columns must avoid.
  final Set<String> usingNames = new HashSet<>();

  /// PostgreSQL stores a view as a rule, which has the rows `old` and `new`.
  Namespace() {
    this(Set.of("old", "new"), Set.of());
  }

  private Namespace(Set<String> taken, Set<String> withQueries) {
    this.taken = new HashSet<>(taken);
    this.withQueries = new HashSet<>(withQueries);
  }

  Namespace inner() {
    return new Namespace(taken, withQueries);
  }
}
