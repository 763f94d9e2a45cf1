package meridian.gateway.etcd.call;

import com.google.protobuf.Message;

/// Receives the requests of a stream, one at a time and in order. A method may block, which holds
/// back the caller's further requests. If it throws, the call fails.
@FunctionalInterface
public interface Requests<Q extends Message> {
  void onRequest(Q request);

  /// The caller will send no more. The call continues until it is completed, or the caller goes.
  default void onLastRequest() {}
}
