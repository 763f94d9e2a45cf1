package meridian.sql.engine.types;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A field of a record, or a column of a table or a result.
///
/// @param origin only informs clients, so fields that differ in nothing else are equal
public record Field(String name, Type<?> type, int modifier, Origin origin) {
  /// The column of a table or a view that a column of a result shows unchanged.
  ///
  /// @param relation its oid
  /// @param column its `attnum`, which is 0 for the whole row
  public record Origin(int relation, int column) {
    public static final Origin NONE = new Origin(0, 0);
  }

  public Field(String name, Type<?> type, int modifier) {
    this(name, type, modifier, Origin.NONE);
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
