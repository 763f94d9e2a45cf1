package meridian.federation.server.peerport;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetSocket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.net.HostPort;

/// Forwards connections, and can stop reading from the first one.
final class StallingProxy {
  private final List<NetSocket> accepted = new CopyOnWriteArrayList<>();
  private final HostPort address;

  StallingProxy(Vertx vertx, HostPort target) {
    var client = vertx.createNetClient();
    int port =
        vertx
            .createNetServer()
            .connectHandler(
                from -> {
                  accepted.add(from.pause());
                  client
                      .connect(target.port(), target.host())
                      .onSuccess(
                          to -> {
                            to.handler(from::write);
                            from.handler(to::write).resume();
                          });
                })
            .listen(0, target.host())
            .await()
            .actualPort();
    this.address = new HostPort(target.host(), port);
  }

  HostPort address() {
    return address;
  }

  int connections() {
    return accepted.size();
  }

  void stallFirst() {
    accepted.getFirst().pause();
  }

  void resumeFirst() {
    accepted.getFirst().resume();
  }
}
