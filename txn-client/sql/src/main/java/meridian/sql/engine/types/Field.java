package meridian.sql.engine.types;

/// A field of a record, or a column of a table or a result.
public record Field(String name, Type<?> type, int modifier) {
  public Field(String name, Type<?> type) {
    this(name, type, Type.NO_MODIFIER);
  }
}
