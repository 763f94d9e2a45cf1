package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// What the stored rows of a table must satisfy before a schema change can take effect.
public sealed interface Requirement {
  /// The number of the table.
  long table();

  /// Equal for equal requirements on a table, in every process.
  String identity();

  /// An expression is not false for any row.
  ///
  /// @param places of the columns that it names, since a name can pass to another column
  /// @param subject what the user asked for, such as `NOT NULL of column a`
  /// @param state the SQLSTATE of a violation
  record Condition(
      long table, String expression, List<Integer> places, String subject, String state)
      implements Requirement {
    @Override
    public String identity() {
      return "check " + expression + places;
    }
  }

  /// Every row has an entry in an index.
  record Entries(long table, IndexDefinition index) implements Requirement {
    /// A table has only one primary index, so that is built as a unique one with the same entries.
    IndexDefinition.Kind kind() {
      return index.kind() == IndexDefinition.Kind.PRIMARY
          ? IndexDefinition.Kind.UNIQUE
          : index.kind();
    }

    @Override
    public String identity() {
      return "index " + kind().code() + index.places();
    }
  }

  /// Every row has its parent.
  record Parents(long table, ConstraintDefinition.ForeignKey key) implements Requirement {
    @Override
    public String identity() {
      return "parent " + key.places() + key.parent() + key.parentPlaces();
    }
  }

  /// Every row has the value of the column at a place in another type too.
  ///
  /// @param keepsValues see [Conversion.Rewrite]
  record Converted(long table, int place, String type, boolean keepsValues) implements Requirement {
    @Override
    public String identity() {
      return "column " + place + " " + type;
    }
  }

  /// What one definition of a table requires beyond another, in the order in which to prove it. The
  /// index of a foreign key precedes the key.
  static List<Requirement> between(TableDefinition old, TableDefinition wanted) {
    var all = new ArrayList<Requirement>();
    for (ColumnDefinition column : wanted.columns()) {
      if (column.place() < old.placesUsed()) {
        all.addAll(between(old, old.columnAt(column.place()), column));
      }
    }
    List<ConstraintDefinition> added =
        wanted.constraints().stream().filter(one -> old.constraint(one.name()).isEmpty()).toList();
    for (ConstraintDefinition constraint : added) {
      if (constraint instanceof ConstraintDefinition.Check(String name, String expression)) {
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

  private static List<Requirement> between(
      TableDefinition table, ColumnDefinition old, ColumnDefinition wanted) {
    var all = new ArrayList<Requirement>();
    String name = Ddl.quoted(old.name());
    String ofColumn = " of column " + wanted.name();
    switch (Conversion.of(old.type(), wanted.type())) {
      case Conversion.Widening() -> {}
      case Conversion.Narrowing(String fits, String state) ->
          all.add(
              condition(table, fits.formatted(name), "type " + wanted.type() + ofColumn, state));
      case Conversion.Rewrite(boolean keepsValues) ->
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
            .filter(column -> expression.contains(Ddl.quoted(column.name())))
            .sorted(Comparator.comparing(ColumnDefinition::name))
            .map(ColumnDefinition::place)
            .toList();
    return new Condition(table.number(), expression, places, subject, state);
  }
}
