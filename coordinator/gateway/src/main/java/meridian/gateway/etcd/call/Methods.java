package meridian.gateway.etcd.call;

import com.google.protobuf.Message;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.model.Invariant;

/// The handlers of a gateway, by the names that the `.proto` files give their methods, such as
/// `KV/Range`. All are registered before the first call.
public final class Methods {
  public sealed interface Handler {
    /// The default instance of the request.
    Message requestType();
  }

  /// Answers some requests of a method without a thread, exactly as its handler would.
  @FunctionalInterface
  public interface Shortcut<Q> {
    /// Starts a request, or returns false. It must not block, and may throw.
    ///
    /// @param done called on any thread, with what returns the response or throws
    boolean tryStart(Q request, Call call, Consumer<Supplier<Message>> done);
  }

  /// @param waits whether a call may last indefinitely
  public record Unary(
      Message requestType,
      boolean waits,
      BiFunction<Message, Call, Message> run,
      Shortcut<Message> shortcut)
      implements Handler {}

  public record Stream(
      Message requestType, BiFunction<Call, Responses<Message>, Requests<Message>> open)
      implements Handler {}

  private final Map<String, Handler> handlers = new TreeMap<>();

  /// Registers a method with one request and one response. The handler may block for about as long
  /// as a transaction.
  public <Q extends Message> void unary(
      String name, Q requestType, BiFunction<Q, Call, Message> handler) {
    unary(name, requestType, handler, (_, _, _) -> false);
  }

  public <Q extends Message> void unary(
      String name, Q requestType, BiFunction<Q, Call, Message> handler, Shortcut<Q> shortcut) {
    add(name, new Unary(requestType, false, cast(handler), cast(shortcut)));
  }

  /// Like [#unary], for a handler that may block until its call [has ended][Call#hasEnded].
  public <Q extends Message> void waiting(
      String name, Q requestType, BiFunction<Q, Call, Message> handler) {
    add(name, new Unary(requestType, true, cast(handler), (_, _, _) -> false));
  }

  /// Registers a method with a stream of responses, and one request or a stream of them.
  ///
  /// @param open called at the start of each call; it may block
  public <Q extends Message, R extends Message> void stream(
      String name, Q requestType, BiFunction<Call, Responses<R>, Requests<Q>> open) {
    add(name, new Stream(requestType, (call, out) -> cast(open.apply(call, cast(out)))));
  }

  public Optional<Handler> find(String name) {
    return Optional.ofNullable(handlers.get(name));
  }

  private void add(String name, Handler handler) {
    Invariant.check(handlers.putIfAbsent(name, handler) == null, "two handlers for %s", name);
  }

  // A handler only gets messages of its request type.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <T> T cast(Object value) {
    return (T) value;
  }
}
