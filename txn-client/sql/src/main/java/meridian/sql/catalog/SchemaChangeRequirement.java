package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import meridian.sql.syntax.Token;

/// A condition that the stored rows of a table must satisfy before a schema change can take effect.
public sealed interface SchemaChangeRequirement {
  /// The number of the table.
  long table();

  /// Returns a string that identifies this requirement within its table, identically in every
  /// process.
  String identity();

  /// Requires that an expression is not false for any row.
  ///
  /// @param places the stored positions of the columns that it uses, since a name can be reused for
  ///   another column
  /// @param subject the requested constraint, such as `NOT NULL of column a`
  /// @param state the SQLSTATE of a violation
  record Condition(
      long table, String expression, List<Integer> places, String subject, String state)
      implements SchemaChangeRequirement {
    @Override
    public String identity() {
      return "check " + expression + places;
    }
  }

  /// Requires that every row has an entry in an index.
  record Entries(long table, IndexDefinition index) implements SchemaChangeRequirement {
    /// Returns the kind of index to build. A table can have only one primary index, so a new one is
    /// built as a unique index with the same entries.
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
          + index.computed().map(IndexExpressions::source).orElse("");
    }
  }

  /// Requires that every row satisfies a foreign key.
  record Parents(long table, ConstraintDefinition.ForeignKey key)
      implements SchemaChangeRequirement {
    @Override
    public String identity() {
      return "parent " + key.places() + key.parent() + key.parentPlaces();
    }
  }

  /// Requires that every row also stores the value of the column at `place` converted to a new
  /// type.
  ///
  /// @param keepsValues see [ColumnTypeChange.Rewrite]
  record Converted(long table, int place, String type, boolean keepsValues)
      implements SchemaChangeRequirement {
    @Override
    public String identity() {
      return "column " + place + " " + type;
    }
  }

  /// Returns the requirements that `wanted` adds to `old`, in the order in which to establish them.
  /// The index of a foreign key precedes the key.
  static List<SchemaChangeRequirement> between(TableDefinition old, TableDefinition wanted) {
    var all = new ArrayList<SchemaChangeRequirement>();
    for (ColumnDefinition column : wanted.columns()) {
      if (column.place() < old.placesUsed()) {
        all.addAll(between(old, old.columnAt(column.place()), column));
      }
    }
    List<ConstraintDefinition> added =
        wanted.constraints().stream().filter(one -> old.constraint(one.name()).isEmpty()).toList();
    for (ConstraintDefinition constraint : added) {
      if (constraint instanceof ConstraintDefinition.Check(String name, String expression, _)) {
        all.add(condition(old, expression, "constraint " + name, "23513"));
      }
    }
    for (IndexDefinition index : wanted.indexes()) {
      if (old.index(index.number()).isEmpty()) {
        all.add(new Entries(old.number(), index));
      }
    }
    for (ConstraintDefinition constraint : added) {
      if (constraint instanceof ConstraintDefinition.ForeignKey key) {
        all.add(new Parents(old.number(), key));
      }
    }
    return all;
  }

  private static List<SchemaChangeRequirement> between(
      TableDefinition table, ColumnDefinition old, ColumnDefinition wanted) {
    var all = new ArrayList<SchemaChangeRequirement>();
    String name = Token.quoted(old.name());
    String ofColumn = " of column " + wanted.name();
    switch (ColumnTypeChange.of(old.type(), wanted.type())) {
      case ColumnTypeChange.Widening() -> {}
      case ColumnTypeChange.Narrowing(String fits, String state) ->
          all.add(
              condition(table, fits.formatted(name), "type " + wanted.type() + ofColumn, state));
      case ColumnTypeChange.Rewrite(boolean keepsValues) ->
          all.add(new Converted(table.number(), old.place(), wanted.type(), keepsValues));
    }
    if (old.isNullable() && !wanted.isNullable()) {
      all.add(condition(table, name + " IS NOT NULL", "NOT NULL" + ofColumn, "23502"));
    }
    return all;
  }

  private static Condition condition(
      TableDefinition table, String expression, String subject, String state) {
    List<Integer> places =
        table.columns().stream()
            .filter(column -> expression.contains(Token.quoted(column.name())))
            .sorted(Comparator.comparing(ColumnDefinition::name))
            .map(ColumnDefinition::place)
            .toList();
    return new Condition(table.number(), expression, places, subject, state);
  }
}
