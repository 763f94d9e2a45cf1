package meridian.simulate.control;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.simulate.cluster.ApplicationThread;
import meridian.simulate.cluster.SimStores;
import meridian.txn.ClientMessage;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import meridian.txn.SessionOutput;

/// A client of one simulated node that runs a test's calls of the blocking library, one at a time.
final class ScriptedClient implements Node {
  /// The base of client ids. [ControlClients#home] derives a client's node from the offset.
  private static final long NUMBERS_FROM = 300_000;

  private NodeId node;
  private boolean dropsOutcomes;
  private Predicate<ClientMessage.Request> isDropped = _ -> false;
  private final Session session;
  private final ApplicationThread thread;
  private final Database database;
  private final ArrayDeque<Runnable> unstarted = new ArrayDeque<>();

  ScriptedClient(ControlCluster cluster, NodeId node) {
    this(cluster, node, SessionConfig.of(1).bufferKeysMax());
  }

  ScriptedClient(ControlCluster cluster, NodeId node, int bufferKeys) {
    var id = new NodeId(NUMBERS_FROM + node.number());
    this.node = node;
    this.session =
        new Session(
            SessionConfig.of(1).withBufferKeys(bufferKeys),
            id.number(),
            cluster.world().chance("" + id));
    this.thread = new ApplicationThread(session);
    this.database = Meridian.over(thread, Options.defaults());
    cluster.addMachine(id, new SimStores(false), boot -> this).boot();
  }

  /// Sends later requests to another node, as a load balancer would.
  void moveTo(NodeId other) {
    node = other;
  }

  void dropOutcomes(boolean drops) {
    dropsOutcomes = drops;
  }

  void dropRequests(Predicate<ClientMessage.Request> which) {
    isDropped = which;
  }

  <T> CompletableFuture<T> start(Function<Database, T> call) {
    var result = new CompletableFuture<T>();
    unstarted.add(
        () -> {
          try {
            result.complete(call.apply(database));
          } catch (MeridianException failure) {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  <T> T call(SimOperator operator, Function<Database, T> call) {
    CompletableFuture<T> result = start(call);
    operator.await("an answer of " + node, result::isDone);
    return result.join();
  }

  @Override
  public Timestamp clock(Now now) {
    return Timestamp.ZERO;
  }

  @Override
  public void step(Input input, Now now, Effects out) {
    session.tick(now.monotonicMicros());
    if (input instanceof Input.Deliver m
        && m.message() instanceof ClientMessage.Reply reply
        && !(dropsOutcomes && reply instanceof ClientMessage.Ended)) {
      session.onReply(0, reply);
    }
  }

  @Override
  public void finish(Now now, Effects out) {
    if (!unstarted.isEmpty()) {
      thread.start(unstarted.remove());
    }
    thread.proceed();
    for (SessionOutput output : session.takeOutputs()) {
      switch (output) {
        case SessionOutput.Open open -> session.onUp(open.endpoint());
        case SessionOutput.Send send when isDropped.test(send.request()) -> {}
        case SessionOutput.Send send -> out.send(node, send.request());
      }
    }
  }
}
