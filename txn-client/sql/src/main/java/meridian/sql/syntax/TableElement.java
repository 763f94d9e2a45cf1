package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A column or a constraint, in CREATE TABLE or after ADD.
public sealed interface TableElement {
  /// A column. Its constraints list it as their column.
  ///
  /// @param isNotNull present if NULL or NOT NULL is written
  record Column(
      String name,
      TypeName type,
      Optional<String> collation,
      Optional<Boolean> isNotNull,
      Optional<Value> value,
      List<Constraint> constraints)
      implements TableElement {}

  /// LIKE, with what it copies besides the columns.
  record Like(List<String> table, Set<Copied> included) implements TableElement {}

  /// The words after INCLUDING and EXCLUDING.
  enum Copied {
    COMMENTS,
    COMPRESSION,
    CONSTRAINTS,
    DEFAULTS,
    GENERATED,
    IDENTITY,
    INDEXES,
    STATISTICS,
    STORAGE
  }

  /// The clause that gives a column its values.
  sealed interface Value {}

  /// DEFAULT.
  record Default(String expression) implements Value {}

  /// GENERATED ALWAYS AS ... STORED.
  record Generated(String expression) implements Value {}

  /// GENERATED ... AS IDENTITY.
  record Identity(boolean isAlways, SequenceOptions options) implements Value {}

  /// A constraint.
  sealed interface Constraint extends TableElement {
    Optional<String> name();
  }

  /// CHECK.
  record Check(Optional<String> name, String expression, boolean isNotValid)
      implements Constraint {}

  /// PRIMARY KEY or UNIQUE.
  record Key(Optional<String> name, boolean isPrimary, List<String> columns, IndexOptions options)
      implements Constraint {}

  /// PRIMARY KEY or UNIQUE with USING INDEX.
  record KeyOfIndex(Optional<String> name, boolean isPrimary, String index) implements Constraint {}

  /// FOREIGN KEY or REFERENCES.
  ///
  /// @param onDelete the words of the action, such as `SET NULL`
  /// @param cleared the columns after those words; may be empty
  record ForeignKey(
      Optional<String> name,
      List<String> columns,
      List<String> parent,
      List<String> parentColumns,
      String onDelete,
      String onUpdate,
      ConstraintTiming timing,
      boolean isNotValid,
      boolean matchesFully,
      List<String> cleared)
      implements Constraint {}

  /// The clauses that keys share with CREATE INDEX.
  record IndexOptions(
      boolean areNullsEqual,
      List<String> included,
      Optional<String> tablespace,
      ConstraintTiming timing) {
    public static final IndexOptions NONE =
        new IndexOptions(false, List.of(), Optional.empty(), ConstraintTiming.NOT_DEFERRABLE);
  }
}
