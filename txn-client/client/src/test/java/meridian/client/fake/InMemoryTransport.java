package meridian.client.fake;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import meridian.client.Transport;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.ClientMessage.Request;

/// Streams to [FakeCoordinator]s in this process, all served by one thread. For tests of everything
/// above the network: a coordinator can be killed and restarted, and answers can be lost.
public final class InMemoryTransport implements Transport {
  private final FakeStore store;
  private final List<Place> places = new ArrayList<>();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
  private Events events = new Nobody();
  private volatile long clientNumber;
  private boolean rejectsLogins;
  private LongSupplier millisClock = System::currentTimeMillis;

  private static final class Place {
    private final FakeCoordinator coordinator;
    private boolean isUp = true;
    private boolean isOpen;
    private Predicate<Request> ignored = request -> false;
    private Predicate<Reply> lost = reply -> false;

    Place(FakeCoordinator coordinator) {
      this.coordinator = coordinator;
    }
  }

  public InMemoryTransport(FakeStore store, String... regions) {
    this.store = store;
    for (String region : regions) {
      places.add(new Place(new FakeCoordinator(store, region)));
    }
  }

  /// A store of two shards, split at `m`, and a coordinator in each of two regions.
  public static InMemoryTransport ofTwoRegions() {
    return new InMemoryTransport(new FakeStore(3, "m"), "oregon", "belgium");
  }

  /// Runs an action with exclusive access to the store.
  public <T> T withStore(Function<FakeStore, T> action) {
    return onThread(() -> action.apply(store));
  }

  /// Kills a coordinator, and its stream with it.
  public void kill(int endpoint) {
    onThread(
        () -> {
          places.get(endpoint).isUp = false;
          if (places.get(endpoint).isOpen) {
            places.get(endpoint).isOpen = false;
            events.onDown(endpoint, "connection reset");
          }
          return true;
        });
  }

  /// Whether new streams are refused for their credentials.
  public void rejectLogins(boolean rejects) {
    onThread(() -> rejectsLogins = rejects);
  }

  /// Restarts a killed coordinator.
  public void restart(int endpoint) {
    onThread(() -> places.get(endpoint).isUp = true);
  }

  /// Makes the `NEAREST` reads of all coordinators lag by `slots`.
  public void lag(long slots) {
    onThread(
        () -> {
          places.forEach(place -> place.coordinator.lagging(slots));
          return true;
        });
  }

  /// Makes the reads of all coordinators lag by `slots` at first, and catch up with each read.
  public void lagAndCatchUp(long slots) {
    onThread(
        () -> {
          places.forEach(place -> place.coordinator.catchingUpFrom(slots));
          return true;
        });
  }

  /// See [FakeCoordinator#forgetCeilings].
  public InMemoryTransport withoutCeilings() {
    places.forEach(place -> place.coordinator.forgetCeilings());
    return this;
  }

  /// Makes the coordinators accept tablespaces. Call it before a client connects.
  public InMemoryTransport acceptingTablespaces() {
    places.forEach(place -> place.coordinator.acceptTablespaces());
    return this;
  }

  /// Replaces the wall clock of all coordinators.
  public InMemoryTransport withClock(LongSupplier millis) {
    millisClock = millis;
    return this;
  }

  /// Whether coordinators run programs, or leave that to the client.
  public InMemoryTransport runningPrograms(boolean doThey) {
    places.forEach(place -> place.coordinator.runningPrograms(doThey));
    return this;
  }

  /// Sets whether the cluster has finished its upgrade, as it has by default.
  public void setUpgraded(boolean has) {
    places.forEach(place -> place.coordinator.setUpgraded(has));
  }

  /// Drops a coordinator's requests that match `ignored`, and its replies that match `lost`.
  public void lose(int endpoint, Predicate<Request> ignored, Predicate<Reply> lost) {
    onThread(
        () -> {
          places.get(endpoint).ignored = ignored;
          places.get(endpoint).lost = lost;
          return true;
        });
  }

  @Override
  public int endpoints() {
    return places.size();
  }

  @Override
  public void start(long incarnation, Events to) {
    clientNumber = incarnation;
    events = to;
  }

  /// The number under which the client opens its streams.
  public long clientNumber() {
    return clientNumber;
  }

  @Override
  public void open(int endpoint) {
    later(
        () -> {
          Place place = places.get(endpoint);
          place.isOpen = place.isUp && !rejectsLogins;
          if (place.isOpen) {
            events.onUp(endpoint);
          } else if (place.isUp) {
            events.onNotLetIn(endpoint, "wrong password");
          } else {
            events.onDown(endpoint, "connection refused");
          }
        });
  }

  @Override
  public void send(int endpoint, Request request) {
    later(
        () -> {
          Place place = places.get(endpoint);
          if (place.isOpen && !place.ignored.test(request)) {
            Reply reply = place.coordinator.answer(request, millisClock.getAsLong() * 1_000);
            if (!place.lost.test(reply)) {
              events.onReplies(endpoint, List.of(reply));
            }
          }
        });
  }

  @Override
  public void close() {
    thread.shutdown();
  }

  private void later(Runnable action) {
    if (!thread.isShutdown()) {
      Future<?> done = thread.submit(action);
      if (done.isCancelled()) {
        throw new IllegalStateException("nobody cancels");
      }
    }
  }

  private <T> T onThread(java.util.concurrent.Callable<T> action) {
    try {
      return thread.submit(action).get();
    } catch (InterruptedException | java.util.concurrent.ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private static final class Nobody implements Events {
    @Override
    public void onUp(int endpoint) {}

    @Override
    public void onDown(int endpoint, String why) {}

    @Override
    public void onReplies(int endpoint, List<Reply> replies) {}
  }
}
