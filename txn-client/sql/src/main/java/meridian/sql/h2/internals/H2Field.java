package meridian.sql.h2.internals;

import java.lang.reflect.Field;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A private field of one of H2's classes, whose declared type is `T`.
public record H2Field<T>(Field field) {
  public static <T> H2Field<T> of(Class<?> owner, String name) {
    try {
      Field field = owner.getDeclaredField(name);
      field.setAccessible(true);
      return new H2Field<>(field);
    } catch (NoSuchFieldException changed) {
      throw H2Internals.incompatible(changed);
    }
  }

  /// Returns the value, or empty if it is null.
  @SuppressWarnings("unchecked") // the caller of `of` knows the declared type
  public Optional<T> find(Object owner) {
    try {
      return Optional.ofNullable((T) field.get(owner));
    } catch (IllegalAccessException impossible) {
      throw H2Internals.incompatible(impossible);
    }
  }

  public T get(Object owner) {
    return find(owner).orElseThrow();
  }

  public void set(Object owner, @Nullable T value) {
    try {
      field.set(owner, value);
    } catch (IllegalAccessException impossible) {
      throw H2Internals.incompatible(impossible);
    }
  }
}
