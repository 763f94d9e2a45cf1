package meridian.sql.engine.functions;

import java.util.Objects;
import java.util.function.Function;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// One call of a function. Defaults are filled in, and the arguments for a variadic array are
/// collected into one. Those for a variadic `any` stay separate.
public record Call(CallSite site, Context context, @Nullable Object[] arguments) {
  public int count() {
    return site.argumentTypes.size();
  }

  public boolean isNull(int index) {
    return arguments[index] == null;
  }

  public boolean hasNull() {
    for (Object argument : arguments) {
      if (argument == null) {
        return true;
      }
    }
    return false;
  }

  /// Returns an argument that is not NULL. `declared` is its type in the signature.
  @SuppressWarnings("unchecked")
  public <T> T get(int index, Type<T> declared) {
    return (T) Objects.requireNonNull(arguments[index]);
  }

  public @Nullable Object value(int index) {
    return arguments[index];
  }

  /// Returns the actual type of an argument, which a polymorphic function needs. It can be a
  /// domain, and `unknown` for a literal that was passed as `any`.
  public Type<Object> type(int index) {
    return site.argumentTypes.get(index).erased();
  }

  public Type<?> resultType() {
    return site.resultType;
  }

  /// Whether only ASCII characters count as letters, because the arguments have a collation such as
  /// C. Otherwise the character classes are Unicode's, as in `C.UTF-8`.
  public boolean isAsciiOnly() {
    return site.isAsciiOnly;
  }

  /// Returns the text form of an argument that is not NULL.
  public String text(int index) {
    return type(index).format(get(index, type(index)), context);
  }

  /// Returns `compute(key)`, which is remembered until this place in the statement asks for another
  /// key. A constant pattern is thus compiled once. The result must be immutable.
  public <K, V> V memoized(K key, Function<K, V> compute) {
    return site.memoized(key, compute);
  }
}
