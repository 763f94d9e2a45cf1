package meridian.client;

/// A transaction body that returns no result. It may run more than once; see [meridian.client].
///
/// @param <X> the type of exception that the body may throw
@FunctionalInterface
public interface Action<X extends Exception> {
  void act(Transaction tx) throws X;
}
