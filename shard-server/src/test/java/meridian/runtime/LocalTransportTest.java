package meridian.runtime;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import meridian.runtime.grpc.NodeServer;
import meridian.txn.ClientMessage;
import meridian.vertx.EventLoops;
import org.junit.jupiter.api.Test;

class LocalTransportTest {
  /// A request about a change feed can still use the directory's client when the server has
  /// stopped. That client logs whatever its transport throws as a severe error.
  @Test
  void aRequestToAStoppedNodeIsLostWithoutAnError() {
    Vertx vertx = NodeServer.vertx(1);
    Context loop = EventLoops.newContext(vertx);
    var transport = new LocalTransport(action -> loop.runOnContext(_ -> action.run()), _ -> {});
    vertx.close().await();

    assertDoesNotThrow(() -> transport.open(0));
    assertDoesNotThrow(() -> transport.send(0, new ClientMessage.Hello(1)));
  }
}
