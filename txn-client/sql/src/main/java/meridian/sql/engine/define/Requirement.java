package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Context;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Something that must hold for all stored rows of a table before a schema change can take effect.
/// Its expressions and places are those of the table as it is stored, with its guards.
sealed interface Requirement {
  /// Identifies the requirement within its table, identically in every process.
  String identity();

  /// Every row has a value for a hidden column.
  ///
  /// @param column the column under the name that it will get
  /// @param replaced the column whose values it converts, unless it is new
  record Values(ColumnDefinition column, Optional<ColumnDefinition> replaced)
      implements Requirement {
    @Override
    public String identity() {
      return "column %s %s %s %s %s %s"
          .formatted(
              replaced.map(old -> String.valueOf(old.place())).orElse(column.name()),
              column.type(),
              column.declared().userType(),
              column.isNullable(),
              column.filling(),
              column.comment());
    }
  }

  /// An expression is not false for any row.
  ///
  /// @param places the columns that it reads, since a name can be reused for another column
  /// @param subject what was asked for, such as `NOT NULL of column a`
  record Condition(String sql, List<Integer> places, String subject, Refusal refusal)
      implements Requirement {
    @Override
    public String identity() {
      return "check " + sql + places;
    }
  }

  /// Makes the error for a row that violates a [Condition].
  interface Refusal {
    SqlError of(TableDescription table, @Nullable Object[] row, Context context);
  }

  /// Every row has an entry in an index.
  ///
  /// @param twins the number of equal indexes that the statement has required before this one
  record Entries(IndexDefinition index, long twins) implements Requirement {
    /// A table has only one primary index, so a new one is built as a unique index.
    IndexDefinition.Kind kind() {
      return index.kind() == IndexDefinition.Kind.PRIMARY
          ? IndexDefinition.Kind.UNIQUE
          : index.kind();
    }

    @Override
    public String identity() {
      return "index "
          + kind().code()
          + index.places()
          + index.computed().map(IndexExpressions::source).orElse("")
          + (twins > 0 ? " " + twins : "");
    }
  }

  /// Every row satisfies a foreign key.
  record Parents(ConstraintDefinition.ForeignKey key) implements Requirement {
    @Override
    public String identity() {
      return "parent "
          + key.places()
          + key.parent()
          + key.parentPlaces()
          + (key.options().matchesFully() ? " full" : "");
    }
  }
}
