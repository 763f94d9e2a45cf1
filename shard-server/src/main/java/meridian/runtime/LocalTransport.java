package meridian.runtime;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.Transport;
import meridian.txn.ClientMessage;

/// Connects a client to a node in the same process. Messages are delivered on the node's event
/// loop.
public final class LocalTransport implements Transport {
  private static final Options CLIENT_OPTIONS =
      Options.defaults()
          .withTimeout(Duration.ofSeconds(5))
          .withConnectTimeout(Duration.ofSeconds(5));

  private final Consumer<Runnable> loop;
  private volatile Optional<Database> database = Optional.empty();
  private final Consumer<ClientMessage.Request> node;
  private volatile Optional<Events> client = Optional.empty();

  /// Creates a transport to one local node.
  ///
  /// @param loop schedules a task on the node's event loop
  /// @param node delivers a request to the node, on that loop
  public LocalTransport(Consumer<Runnable> loop, Consumer<ClientMessage.Request> node) {
    this.loop = loop;
    this.node = node;
  }

  /// Returns the only client, connecting it on first use. A second would receive the first one's
  /// replies.
  public synchronized Database database() {
    if (database.isEmpty()) {
      database = Optional.of(Meridian.connect(this, CLIENT_OPTIONS));
    }
    return database.get();
  }

  public void closeDatabase() {
    database.ifPresent(Database::close);
  }

  /// Delivers a reply to the client, if one is connected.
  ///
  /// @return whether it was delivered
  public boolean answer(ClientMessage message) {
    if (client.isEmpty() || !(message instanceof ClientMessage.Reply reply)) {
      return false;
    }
    client.get().onReplies(0, List.of(reply));
    return true;
  }

  @Override
  public int endpoints() {
    return 1;
  }

  @Override
  public void start(long incarnation, Events events) {
    client = Optional.of(events);
  }

  @Override
  public void open(int endpoint) {
    onLoop(() -> client.ifPresent(events -> events.onUp(endpoint)));
  }

  @Override
  public void send(int endpoint, ClientMessage.Request request) {
    onLoop(() -> node.accept(request));
  }

  private void onLoop(Runnable task) {
    try {
      loop.accept(task);
    } catch (RejectedExecutionException stopped) {
      // Work for a client's request can outlive the node. It then times out, as on a network.
    }
  }

  @Override
  public void close() {
    client = Optional.empty();
  }
}
