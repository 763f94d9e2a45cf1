package meridian.vertx;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.http.HttpServerRequestInternal;
import io.vertx.core.internal.http.HttpServerRequestWrapper;

/// A request that forwards every call to another, for subclasses that change a few. Vert.x's gRPC
/// server accepts no other implementation of the public interface.
public abstract class ForwardingRequest extends HttpServerRequestWrapper {
  protected ForwardingRequest(HttpServerRequest request) {
    super((HttpServerRequestInternal) request);
  }
}
