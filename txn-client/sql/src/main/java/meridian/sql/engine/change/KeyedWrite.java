package meridian.sql.engine.change;

import java.util.List;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalars;

/// Recognizes an UPDATE or DELETE whose only condition is the whole primary key. It needs the lock
/// of the first row that it reads, whatever that row contains.
public final class KeyedWrite {
  private KeyedWrite() {}

  public static boolean is(Change change) {
    return is(change.source(), change.table(), 0);
  }

  /// @param conditions how many the operators above have
  private static boolean is(Relation rows, Table target, int conditions) {
    return switch (rows) {
      case Relation.Project project -> is(project.input(), target, conditions);
      case Relation.Filter(var input, var condition) ->
          is(input, target, conditions + Scalars.conjuncts(condition).size());
      case Relation.Scan(var table, _, var positions, var access) ->
          positions.contains(ChangeableTable.VERSION)
              && table.equals(target)
              && isWholeKey(access, target)
              && conditions <= access.index().columns().size();
      default -> false;
    };
  }

  private static boolean isWholeKey(Access access, Table table) {
    Table.Index primary = table.indexes().getFirst();
    List<Access.Key> prefix = access.searches().getFirst().prefix();
    return primary.isUnique()
        && access.index().equals(primary)
        && access.searches().size() == 1
        && prefix.size() == primary.columns().size()
        && prefix.stream().allMatch(key -> key.kind() == Access.Key.Kind.EQUAL);
  }
}
