package meridian.client;

/// A transaction body that returns a result. It may run more than once; see [meridian.client].
///
/// @param <T> the result type
/// @param <X> the type of exception that the body may throw
@FunctionalInterface
public interface Work<T extends @org.jspecify.annotations.Nullable Object, X extends Exception>
    extends Action<X> {
  T run(Transaction tx) throws X;

  /// Runs the body and discards its result. `Work` extends [Action] so that a lambda compatible
  /// with both resolves to `Work`.
  @Override
  default void act(Transaction tx) throws X {
    run(tx);
  }
}
