package meridian.sql.engine.types;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A composite value. It knows its fields, because the type `record` does not say what they are.
public record RecordValue(List<Field> fields, List<@Nullable Object> values) {
  public int size() {
    return fields.size();
  }

  public Type<Object> type(int index) {
    return fields.get(index).type().erased();
  }
}
