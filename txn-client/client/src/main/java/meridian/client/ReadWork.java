package meridian.client;

/// The body of a read-only transaction. It may run more than once; see [meridian.client].
///
/// @param <T> the result type
/// @param <X> the type of exception that the body may throw
@FunctionalInterface
public interface ReadWork<
    T extends @org.jspecify.annotations.Nullable Object, X extends Exception> {
  T run(ReadTransaction tx) throws X;
}
