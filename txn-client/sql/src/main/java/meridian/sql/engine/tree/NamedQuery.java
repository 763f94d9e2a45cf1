package meridian.sql.engine.tree;

import java.util.BitSet;

/// The query behind a name in WITH. It is compared by identity, and remembers what its uses ask
/// about it, so that a chain of such queries is not traversed once for each path through it.
public final class NamedQuery {
  private final Relation rows;
  private final boolean isMaterialized;
  private final boolean isVolatile;
  private final boolean callsVolatileRoutine;
  private final boolean mayUseSequences;
  private final BitSet outerColumns;

  /// @param isMaterialized whether it must stay apart from the query that uses it
  public NamedQuery(Relation rows, boolean isMaterialized) {
    this.rows = rows;
    this.isVolatile = rows.isVolatile();
    this.callsVolatileRoutine = isVolatile && rows.callsVolatileRoutine();
    this.mayUseSequences = rows.mayUseSequences();
    this.isMaterialized = isMaterialized || isVolatile || locksRows(rows);
    this.outerColumns = rows.outerColumns();
  }

  public Relation rows() {
    return rows;
  }

  public boolean isMaterialized() {
    return isMaterialized;
  }

  public boolean isVolatile() {
    return isVolatile;
  }

  boolean mayUseSequences() {
    return mayUseSequences;
  }

  boolean callsVolatileRoutine() {
    return callsVolatileRoutine;
  }

  public BitSet outerColumns() {
    return (BitSet) outerColumns.clone();
  }

  /// A condition that moved into such a query would make it lock fewer rows.
  private static boolean locksRows(Relation rows) {
    boolean[] found = {rows instanceof Relation.Lock};
    rows.forEach(input -> found[0] |= locksRows(input), _ -> {});
    return found[0];
  }
}
