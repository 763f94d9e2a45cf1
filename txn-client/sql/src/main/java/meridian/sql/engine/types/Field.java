package meridian.sql.engine.types;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A field of a record, or a column of a table or a result.
///
/// @param collation does not count for equality, because a value fits a field of any collation
/// @param origin only informs clients, so fields that differ in nothing else are equal
public record Field(String name, Type<?> type, int modifier, Collation collation, Origin origin) {
  /// The column of a table or a view that a column of a result shows unchanged.
  ///
  /// @param relation its oid
  /// @param column its `attnum`, which is 0 for the whole row
  public record Origin(int relation, int column) {
    public static final Origin NONE = new Origin(0, 0);
  }

  public Field(String name, Type<?> type, int modifier) {
    this(name, type, modifier, Collation.of(type), Origin.NONE);
  }

  public Field named(String other) {
    return new Field(other, type, modifier, collation, Origin.NONE);
  }

  public Field collated(Collation other) {
    return new Field(name, type, modifier, other, origin);
  }

  /// Returns this field under the collation of a COLLATE clause, if there is one.
  public Field collated(Optional<String> clause) {
    return clause.map(Collation::named).map(this::collated).orElse(this);
  }

  /// Returns the name for the COLLATE clause that its declaration needs.
  public Optional<String> collateClause() {
    return collation.clauseFor(type);
  }

  public Field(String name, Type<?> type) {
    this(name, type, Type.NO_MODIFIER);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Field field
        && name.equals(field.name)
        && type.equals(field.type)
        && modifier == field.modifier;
  }

  @Override
  public int hashCode() {
    return Objects.hash(name, type, modifier);
  }
}
