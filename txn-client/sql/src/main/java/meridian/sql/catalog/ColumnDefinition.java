package meridian.sql.catalog;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import meridian.model.Value;

/// The definition of a column.
///
/// @param place its position in the stored row; never reused
/// @param type its SQL type, such as `CHARACTER VARYING(20)`
/// @param filling the source of its value when a statement supplies none
/// @param onUpdate a SQL expression that it is set to when its row changes
/// @param comment its SQL comment; may be empty
/// @param added its value in rows that predate the column, as a tuple element; empty for NULL
public record ColumnDefinition(
    String name,
    int place,
    String type,
    boolean isNullable,
    Filling filling,
    Optional<String> onUpdate,
    String comment,
    Optional<Value> added,
    ColumnDeclaration declared) {
  public boolean isArray() {
    return type.contains(" ARRAY");
  }

  public ColumnDefinition with(ColumnDeclaration other) {
    return new ColumnDefinition(
        name, place, type, isNullable, filling, onUpdate, comment, added, other);
  }

  public ColumnDefinition with(Filling other) {
    return new ColumnDefinition(
        name, place, type, isNullable, other, onUpdate, comment, added, declared);
  }

  public ColumnDefinition commented(String text) {
    return new ColumnDefinition(
        name, place, type, isNullable, filling, onUpdate, text, added, declared);
  }

  public ColumnDefinition named(String other) {
    return new ColumnDefinition(
        other, place, type, isNullable, filling, onUpdate, comment, added, declared);
  }

  public ColumnDefinition at(int other) {
    return new ColumnDefinition(
        name, other, type, isNullable, filling, onUpdate, comment, added, declared);
  }

  public ColumnDefinition nullable(boolean allowsNull) {
    return new ColumnDefinition(
        name, place, type, allowsNull, filling, onUpdate, comment, added, declared);
  }

  public ColumnDefinition addedAs(Optional<Value> value) {
    return new ColumnDefinition(
        name, place, type, isNullable, filling, onUpdate, comment, value, declared);
  }

  public ColumnDefinition typed(String encoding, ColumnDeclaration other) {
    return new ColumnDefinition(
        name, place, encoding, isNullable, filling, onUpdate, comment, added, other);
  }

  public ColumnDefinition withoutOnUpdate() {
    return updatedTo(Optional.empty());
  }

  public ColumnDefinition updatedTo(Optional<String> sql) {
    return new ColumnDefinition(
        name, place, type, isNullable, filling, sql, comment, added, declared);
  }

  /// Returns a copy with the SQL of its default, its generated value and its ON UPDATE changed.
  public ColumnDefinition mapFilling(UnaryOperator<String> change) {
    ColumnDefinition column = onUpdate.isEmpty() ? this : updatedTo(onUpdate.map(change));
    return switch (filling) {
      case Filling.Default(String sql) -> column.with(new Filling.Default(change.apply(sql)));
      case Filling.Generated(String sql) -> column.with(new Filling.Generated(change.apply(sql)));
      case Filling.Identity _, Filling.Nothing _ -> column;
    };
  }

  void forEachExpression(Consumer<String> action) {
    onUpdate.ifPresent(action);
    switch (filling) {
      case Filling.Default(String expression) -> action.accept(expression);
      case Filling.Generated(String expression) -> action.accept(expression);
      case Filling.Identity identity -> {}
      case Filling.Nothing nothing -> {}
    }
  }

  /// The source of a column's value when a statement supplies none.
  public sealed interface Filling {
    /// No default: the value is NULL.
    record Nothing() implements Filling {}

    /// A DEFAULT expression, in SQL.
    record Default(String expression) implements Filling {}

    /// A SQL expression over the other columns. Explicit values are not allowed.
    record Generated(String expression) implements Filling {}

    /// The next value of a sequence.
    ///
    /// @param isAlways whether explicit values are rejected (GENERATED ALWAYS)
    record Identity(long sequence, boolean isAlways) implements Filling {}
  }
}
