package meridian.client;

import java.util.List;
import meridian.model.Span;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.ClientMessage.Request;

/// Carries requests to coordinators and replies back to the client. Endpoints are identified by a
/// zero-based index, nearest first. Methods must not block or invoke [Events] callbacks before
/// returning.
public interface Transport extends AutoCloseable {
  /// A listener for stream events. Callbacks may run on any thread, but never concurrently for the
  /// same endpoint.
  interface Events {
    /// Called when a stream is established. Subsequent requests are sent on it.
    void onUp(int endpoint);

    /// Called when a stream could not be opened, or was lost along with its in-flight messages.
    void onDown(int endpoint, String why);

    /// Called when the server rejects the user name or password. Retrying cannot succeed.
    default void onNotLetIn(int endpoint, String why) {
      onDown(endpoint, why);
    }

    /// Called when outgoing requests start to queue locally, and again when the queue has drained.
    /// In between, a lack of replies does not indicate a server failure. A newly established stream
    /// has no backlog.
    default void onHeldUp(int endpoint, boolean isHeldUp) {}

    /// Called with the coordinator's timeline of a traced request, before its reply is delivered.
    default void onTimeline(long request, List<Span> spans) {}

    /// Called when replies arrive.
    void onReplies(int endpoint, List<Reply> replies);
  }

  /// Returns the number of endpoints.
  int endpoints();

  /// Starts this transport. Called once, before it is used.
  ///
  /// @param incarnation a random identifier chosen by this client
  void start(long incarnation, Events events);

  /// Opens a stream to an endpoint, replacing any existing one.
  void open(int endpoint);

  /// Sends a request if the endpoint's stream is established; otherwise does nothing.
  void send(int endpoint, Request request);

  /// Sends a request and asks for its timeline, if this transport supports tracing.
  ///
  /// @param traceparent the W3C trace context, or an empty string
  default void sendTraced(int endpoint, Request request, String traceparent) {
    send(endpoint, request);
  }

  /// Closes all streams.
  @Override
  void close();
}
