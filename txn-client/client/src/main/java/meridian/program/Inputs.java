package meridian.program;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.Value;

/// Internal: the values of the keys that a batch of programs reads, before the first program runs.
/// Together with the programs it says all that they do.
///
/// @param values empty where a key had none
public record Inputs(SortedMap<Key, Optional<Value>> values) {
  public static final Inputs NONE = new Inputs(new TreeMap<>());

  public Inputs {
    values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
  }

  /// These and those of other keys.
  public Inputs and(Inputs others) {
    if (others.values.isEmpty()) {
      return this;
    }
    SortedMap<Key, Optional<Value>> all = new TreeMap<>(values);
    all.putAll(others.values);
    return new Inputs(all);
  }

  public boolean isEmpty() {
    return values.isEmpty();
  }

  /// Bytes of keys and values.
  public long sizeBytes() {
    long bytes = 0;
    for (Map.Entry<Key, Optional<Value>> each : values.entrySet()) {
      bytes += each.getKey().size() + each.getValue().map(Value::size).orElse(0);
    }
    return bytes;
  }
}
