package meridian.cli.learner;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.Lock;
import meridian.identity.Gatekeeper;
import meridian.ledger.learner.LearnerReads;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.runtime.GatekeeperView;
import meridian.runtime.NodeCertificateBinding;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.txn.ClientMessage;

/// Serves a learner's clients through a node that has neither peers nor a log.
final class ClientPort implements AutoCloseable {
  private final Vertx vertx = NodeServer.vertx(1);
  private final NodeServer server;

  /// @param lock guards the learner's state
  ClientPort(LearnerConfig config, LearnerReads reads, Lock lock, NodeDriver.Fatal fatal)
      throws IOException {
    // Use a random cluster hash so that no peer can connect: peers must present the same hash.
    var random = new SecureRandom();
    var self = new NodeId(random.nextLong(Integer.MAX_VALUE, Long.MAX_VALUE));
    var setup =
        new NodeServer.Setup(
            self,
            ClientMessage.Welcome.LEARNER_REGION,
            random.nextLong(),
            config.listen().host(),
            config.listen().port(),
            List.of(),
            new GatekeeperView(Gatekeeper.ofCoordinator(self, new TreeSet<>())),
            NodeDriver.Settings.DEFAULT,
            config.listenTls(),
            config.authenticator(),
            NodeCertificateBinding.UNCHECKED);
    try {
      server =
          join(
              NodeServer.start(
                  vertx, setup, new Reader(reads, lock), Optional.empty(), new Wan(), fatal));
      server.operators(_ -> false); // A learner has no admin API.
    } catch (CompletionException failure) {
      vertx.close();
      throw failure.getCause() instanceof IOException io ? io : new IOException(failure);
    }
  }

  int port() {
    return server.port();
  }

  @Override
  public void close() {
    join(server.close());
    join(vertx.close());
  }

  private static <T> T join(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture().join();
  }

  private record Reader(LearnerReads reads, Lock lock) implements Node {
    @Override
    public void step(Input input, Now now, Effects out) {
      lock.lock();
      try {
        if (input instanceof Input.Deliver(NodeId from, _, ClientMessage.Request request)) {
          reads.answer(from, request, now).ifPresent(reply -> out.send(from, reply));
        } else if (input instanceof Input.Tick) {
          reads.tick(now);
        }
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void finish(Now now, Effects out) {}

    @Override
    public Timestamp clock(Now now) {
      return Timestamp.ofMicros(now.wallMicros());
    }
  }
}
