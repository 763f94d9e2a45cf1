package meridian.simulate.network;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.WatchSpec;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.simulate.kernel.World;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.ClientMessage;
import meridian.txn.Entry;
import meridian.txn.LeaseOperations;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import meridian.txn.SessionOutput;
import meridian.txn.TxnBody;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;
import meridian.txn.WatchStart;
import meridian.txn.Watcher;

/// The production session, which increments a counter in two shards, watches all keys and holds a
/// lease, as the holder of a lock does.
final class NetworkClient implements Node {
  private static final long TIMEOUT_MICROS = 10_000_000;
  private static final long REST_MICROS = 150_000;
  private static final long LEASE_MILLIS = 10_000;

  /// Keeps the history of each key short, since the oracles read all of it again and again.
  private static final int COMMITS_PER_COUNTER = 5;

  /// Written with each new counter, so that there are large packets.
  private static final Value LARGE = Value.utf8("x".repeat(2_000));

  private final NodeId id;
  private final List<NodeId> endpoints;
  private final World world;
  private final Connections connections;
  private final Session session;

  /// The results of connection attempts, which the session gets in its next step.
  private final ArrayDeque<Runnable> dialled = new ArrayDeque<>();

  final Pauses commits = new Pauses();
  final Pauses events = new Pauses();
  private Optional<Watcher> watcher = Optional.empty();
  private boolean isStarted;
  private boolean holdsLease;
  private long nextMicros = Long.MAX_VALUE;
  private long committed;
  private long unknown;
  private long aborted;

  /// The count that the last attempt has read.
  private long counted;

  private NodeId lastCoordinator = NodeId.NONE;

  NetworkClient(NodeId id, List<NodeId> endpoints, World world, Connections connections) {
    this.id = id;
    this.endpoints = endpoints;
    this.world = world;
    this.connections = connections;
    this.session =
        new Session(SessionConfig.of(endpoints.size()), id.number(), world.chance("session " + id));
  }

  NodeId id() {
    return id;
  }

  List<NodeId> endpoints() {
    return endpoints;
  }

  long committed() {
    return committed;
  }

  long unknown() {
    return unknown;
  }

  long aborted() {
    return aborted;
  }

  boolean holdsLease() {
    return holdsLease;
  }

  /// The server that has answered the last commit.
  NodeId lastCoordinator() {
    return lastCoordinator;
  }

  @Override
  public void step(Input input, Now now, Effects out) {
    session.tick(now.monotonicMicros());
    while (!dialled.isEmpty()) {
      dialled.remove().run();
    }
    if (input instanceof Input.Deliver deliver) {
      lastCoordinator =
          deliver.message() instanceof ClientMessage.Ended ? deliver.from() : lastCoordinator;
      session.onReply(endpoints.indexOf(deliver.from()), (ClientMessage.Reply) deliver.message());
    }
    if (!isStarted) {
      isStarted = true;
      grantLease(now.monotonicMicros());
    }
    if (world.nowMicros() >= nextMicros) {
      nextMicros = Long.MAX_VALUE;
      session.transact(TxnOptions.within(TIMEOUT_MICROS), this::increment, this::ended);
    }
    if (watcher.isPresent()
        && value(watcher.get().take()).stream().anyMatch(event -> !event.changes().isEmpty())) {
      events.record(world.nowMicros());
    }
  }

  private void grantLease(long nowMicros) {
    var lease = new LeaseId("", id.number());
    TxnBody grant =
        attempt -> {
          LeaseOperations.grant(attempt, lease, LEASE_MILLIS);
          attempt.commit();
        };
    session.transact(
        TxnOptions.within(TIMEOUT_MICROS),
        grant,
        result -> {
          holdsLease = result.end() instanceof TxnEnd.Committed;
          session.keepAlives().begin(lease, LEASE_MILLIS, nowMicros, () -> holdsLease = false);
          nextMicros = 0;
          var _ =
              session.watch(
                  new CausalContext(),
                  new WatchSpec(KeyRange.of(Key.utf8("a"), Key.utf8("z")), false, true),
                  new WatchStart.Present(false),
                  TIMEOUT_MICROS,
                  started -> watcher = Optional.of(value(started)));
        });
  }

  private void increment(Attempt attempt) {
    String name = id.number() + "/" + committed / COMMITS_PER_COUNTER;
    List<Key> keys = List.of(Key.utf8("a" + name), Key.utf8("y" + name));
    attempt.getAll(
        keys,
        read -> {
          switch (read) {
            case CallbackResult.Ok<List<Optional<Entry>>>(var rows) -> {
              long count =
                  rows.getFirst().map(row -> row.value().asNumber().orElseThrow()).orElse(0L);
              keys.forEach(key -> attempt.put(key, Value.number(count + 1)));
              if (count == 0) {
                attempt.put(Key.utf8("z" + name), LARGE);
              }
              counted = count;
              attempt.commit();
            }
            case CallbackResult.Failed<List<Optional<Entry>>>(var why) -> attempt.fail(why);
          }
        });
  }

  private void ended(TxnResult result) {
    nextMicros = world.nowMicros() + REST_MICROS;
    if (result.end() instanceof TxnEnd.Committed) {
      Invariant.check(
          counted >= committed % COMMITS_PER_COUNTER
              && counted <= committed % COMMITS_PER_COUNTER + unknown,
          "%s has read %s after %s commits",
          id,
          counted,
          committed);
      committed++;
      commits.record(world.nowMicros());
    } else if (result.end() instanceof TxnEnd.Unknown) {
      unknown++;
    } else {
      aborted++;
    }
  }

  private static <T> T value(CallbackResult<T> result) {
    return switch (result) {
      case CallbackResult.Ok<T>(T value) -> value;
      case CallbackResult.Failed<T>(RuntimeException why) -> throw why;
    };
  }

  @Override
  public void finish(Now now, Effects out) {
    for (SessionOutput output : session.takeOutputs()) {
      switch (output) {
        case SessionOutput.Open(int endpoint) ->
            connections.dial(
                id,
                endpoints.get(endpoint),
                isOpen ->
                    dialled.add(
                        isOpen ? () -> session.onUp(endpoint) : () -> session.onDown(endpoint)));
        case SessionOutput.Send send -> out.send(endpoints.get(send.endpoint()), send.request());
      }
    }
  }

  @Override
  public Timestamp clock(Now now) {
    return Timestamp.ZERO;
  }
}
