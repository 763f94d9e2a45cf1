package meridian.gateway.etcd.call;

import com.google.protobuf.Message;

/// The responses of a stream. Thread-safe, and no method blocks. After the end of the call, they do
/// nothing.
public interface Responses<R extends Message> {
  /// Queues a response, which counts against the gateway's memory until it has left. The stream
  /// fails if that memory is exhausted.
  void send(R response);

  /// The size of the responses that have not left yet. A sender that can wait or give up should do
  /// so when this grows.
  long queuedBytes();

  /// Runs an action once, when no response is queued or the call has ended. The action must not
  /// block.
  void whenDrained(Runnable action);

  /// Ends the call successfully, after the queued responses.
  void complete();

  /// Ends the call with an error, after the queued responses.
  void fail(Throwable failure);
}
