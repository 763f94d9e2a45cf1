package meridian.sql.catalog;

import java.util.List;
import java.util.function.UnaryOperator;
import meridian.sql.syntax.ConstraintTiming;

/// The definition of a table constraint.
public sealed interface ConstraintDefinition {
  String name();

  default ConstraintTiming timing() {
    return ConstraintTiming.NOT_DEFERRABLE;
  }

  /// Whether all stored rows are known to satisfy it. After NOT VALID, only later writes must.
  default boolean isValid() {
    return true;
  }

  /// Returns a copy with another timing, which a check cannot have.
  default ConstraintDefinition timed(ConstraintTiming other) {
    return with(name(), other, isValid());
  }

  default ConstraintDefinition named(String other) {
    return with(other, timing(), isValid());
  }

  default ConstraintDefinition valid(boolean holds) {
    return with(name(), timing(), holds);
  }

  /// The clauses that follow it in SQL, each after a blank.
  default String attributes() {
    return timing().clause() + (isValid() ? "" : " NOT VALID");
  }

  private ConstraintDefinition with(String other, ConstraintTiming timing, boolean isValid) {
    return switch (this) {
      case Check check -> new Check(other, check.expression, isValid);
      case Unique key -> new Unique(other, key.places, key.index, key.isPrimary, timing);
      case ForeignKey key ->
          new ForeignKey(
              other,
              key.places,
              key.index,
              key.parent,
              key.parentPlaces,
              key.key,
              key.onDelete,
              key.onUpdate,
              timing,
              isValid,
              key.options);
    };
  }

  /// A UNIQUE or PRIMARY KEY constraint. A transaction can have duplicates of a deferrable one, so
  /// the index of that is plain.
  ///
  /// @param index the number of the index that enforces it
  /// @param isPrimary whether it is the primary key
  record Unique(
      String name, List<Integer> places, int index, boolean isPrimary, ConstraintTiming timing)
      implements ConstraintDefinition {
    public static final String IMPLIED_PREFIX = "implied#";

    public Unique {
      places = List.copyOf(places);
    }

    public Unique(String name, List<Integer> places, int index, boolean isPrimary) {
      this(name, places, index, isPrimary, ConstraintTiming.NOT_DEFERRABLE);
    }

    /// Whether it exists only because a foreign key references a unique index, and must name a
    /// constraint.
    public boolean isImplied() {
      return name.startsWith(IMPLIED_PREFIX);
    }
  }

  /// A CHECK constraint: a SQL expression that must not be false for any row.
  record Check(String name, String expression, boolean isValid) implements ConstraintDefinition {
    public Check(String name, String expression) {
      this(name, expression, true);
    }
  }

  /// A foreign key: each row must reference a parent row, unless one of these columns is NULL.
  ///
  /// @param index the number of the index that finds the children of a parent
  /// @param parent the number of the referenced table
  /// @param parentPlaces the stored positions of the referenced columns
  /// @param key the name of the unique constraint on the referenced columns
  record ForeignKey(
      String name,
      List<Integer> places,
      int index,
      long parent,
      List<Integer> parentPlaces,
      String key,
      Action onDelete,
      Action onUpdate,
      ConstraintTiming timing,
      boolean isValid,
      Options options)
      implements ConstraintDefinition {
    /// The rare clauses of a foreign key.
    ///
    /// @param matchesFully whether a row must have NULL in all its columns or in none
    /// @param cleared the places that ON DELETE sets to NULL or their defaults; empty for all
    public record Options(boolean matchesFully, List<Integer> cleared) {
      public static final Options NONE = new Options(false, List.of());
    }

    public ForeignKey {
      places = List.copyOf(places);
      parentPlaces = List.copyOf(parentPlaces);
    }

    public ForeignKey(
        String name,
        List<Integer> places,
        int index,
        long parent,
        List<Integer> parentPlaces,
        String key,
        Action onDelete,
        Action onUpdate,
        ConstraintTiming timing) {
      this(
          name,
          places,
          index,
          parent,
          parentPlaces,
          key,
          onDelete,
          onUpdate,
          timing,
          true,
          Options.NONE);
    }

    /// Whether a deletion or an update of the parent can change its children.
    public boolean changesChildren() {
      return onDelete.changesChildren() || onUpdate.changesChildren();
    }

    public ForeignKey with(Options other) {
      return new ForeignKey(
          name,
          places,
          index,
          parent,
          parentPlaces,
          key,
          onDelete,
          onUpdate,
          timing,
          isValid,
          other);
    }

    public ForeignKey mapPlaces(UnaryOperator<List<Integer>> change) {
      return new ForeignKey(
          name,
          change.apply(places),
          index,
          parent,
          parentPlaces,
          key,
          onDelete,
          onUpdate,
          timing,
          isValid,
          new Options(options.matchesFully, change.apply(options.cleared)));
    }

    /// Returns a copy with another index, parent table and referenced constraint.
    public ForeignKey linking(int otherIndex, long otherParent, String otherKey) {
      return new ForeignKey(
          name,
          places,
          otherIndex,
          otherParent,
          parentPlaces,
          otherKey,
          onDelete,
          onUpdate,
          timing,
          isValid,
          options);
    }
  }

  /// The referential action on child rows when their parent is deleted or updated.
  enum Action {
    RESTRICT(0),
    CASCADE(1),
    SET_DEFAULT(2),
    SET_NULL(3),
    NO_ACTION(4);

    /// The stored code, which must never change.
    private final int code;

    Action(int code) {
      this.code = code;
    }

    public boolean changesChildren() {
      return this != RESTRICT && this != NO_ACTION;
    }

    int code() {
      return code;
    }
  }
}
