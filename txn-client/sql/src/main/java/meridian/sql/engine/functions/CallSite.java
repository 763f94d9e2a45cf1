package meridian.sql.engine.functions;

import java.util.List;
import java.util.function.Function;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// What all calls from one place in a statement have in common.
public final class CallSite {
  private record Memo(Object key, Object value) {}

  final List<Type<?>> argumentTypes;
  final Type<?> resultType;
  final boolean isAsciiOnly;

  /// Threads that share a plan may overwrite each other's entry, which only costs time.
  private @Nullable Memo memo;

  public CallSite(List<Type<?>> argumentTypes, Type<?> resultType, boolean isAsciiOnly) {
    this.argumentTypes = argumentTypes;
    this.resultType = resultType;
    this.isAsciiOnly = isAsciiOnly;
  }

  @SuppressWarnings("unchecked")
  <K, V> V memoized(K key, Function<K, V> compute) {
    Memo last = memo;
    if (last == null || !last.key().equals(key)) {
      memo = last = new Memo(key, compute.apply(key));
    }
    return (V) last.value();
  }
}
