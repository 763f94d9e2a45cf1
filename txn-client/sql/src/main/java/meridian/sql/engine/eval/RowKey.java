package meridian.sql.engine.eval;

import java.util.List;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Members;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Some values as a key of a hash table. They are compared as SQL groups them: by their types, and
/// with NULL equal to NULL.
public final class RowKey {
  private final List<Type<Object>> types;
  private final @Nullable Object[] values;
  private final int hash;

  public RowKey(List<Type<Object>> types, @Nullable Object[] values) {
    this.types = types;
    this.values = values;
    int sum = 0;
    for (int i = 0; i < values.length; i++) {
      Object value = values[i];
      sum = sum * 0x9E3779B1 + (value == null ? 0 : types.get(i).hash(value));
    }
    this.hash = sum;
  }

  public static List<Type<Object>> typesOf(List<? extends Scalar> keys) {
    return keys.stream().map(key -> key.type().base().erased()).toList();
  }

  public @Nullable Object[] values() {
    return values;
  }

  public boolean hasNull() {
    for (Object value : values) {
      if (value == null) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    if (!(other instanceof RowKey that) || hash != that.hash) {
      return false;
    }
    for (int i = 0; i < values.length; i++) {
      if (!Members.equal(types.get(i), values[i], that.values[i])) {
        return false;
      }
    }
    return true;
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
