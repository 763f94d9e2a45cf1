package meridian.sql.engine.define;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.engine.schema.StoredQuery;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.syntax.SettingClause;

/// Something that a schema change must do besides storing its catalog. Tables are given by their
/// numbers in the new catalog.
public sealed interface RowWork {
  /// The table of the old catalog whose rows it validates, indexes or converts.
  default OptionalLong scanned() {
    return switch (this) {
      case Copy copy -> OptionalLong.of(copy.from());
      case Build build -> OptionalLong.of(build.table());
      case Finish finish -> OptionalLong.of(finish.table());
      case CheckRows check -> OptionalLong.of(check.table());
      case CheckParents check -> OptionalLong.of(check.table());
      case CheckKey check -> OptionalLong.of(check.table());
      case CheckDomain check -> OptionalLong.of(check.table());
      case Fill _, Clear _, Restart _, Continue _, Compile _, CheckSettings _ ->
          OptionalLong.empty();
    };
  }

  /// Copies all rows of a table of the old catalog to its successor, and checks them.
  ///
  /// @param values by place, the columns whose values are computed from the old row. The other
  ///   columns keep their values, or are NULL if they are new.
  record Copy(long from, long table, Map<Integer, Scalar> values) implements RowWork {}

  /// Inserts the rows of a query.
  record Fill(long table, StoredQuery query, boolean isConcurrent) implements RowWork {}

  /// Deletes all rows.
  record Clear(long table) implements RowWork {}

  /// Writes the entries of a new index.
  record Build(long table, int index) implements RowWork {}

  /// Writes the missing entries of an index whose build was interrupted.
  record Finish(long table, int index) implements RowWork {}

  /// Checks all rows against the NOT NULL and CHECK constraints.
  record CheckRows(long table) implements RowWork {}

  /// Checks all rows against a foreign key.
  record CheckParents(long table, ConstraintDefinition.ForeignKey key) implements RowWork {}

  /// Checks that no two rows have the same deferrable key.
  record CheckKey(long table, ConstraintDefinition.Unique key) implements RowWork {}

  /// Checks the values of some columns against the constraints of their domains.
  record CheckDomain(long table, List<Integer> places) implements RowWork {}

  /// Checks the SET clauses of a function.
  record CheckSettings(List<SettingClause> assignments) implements RowWork {}

  /// Sets how many values of a sequence are used up.
  record Restart(Definition.Sequence sequence, long taken) implements RowWork {}

  /// Makes a sequence go on after the values of the one that it replaces.
  record Continue(Definition.Sequence old, Definition.Sequence sequence) implements RowWork {}

  /// Checks the body of a function.
  record Compile(Definition.Routine function) implements RowWork {}
}
