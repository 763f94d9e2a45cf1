package meridian.simulate.workload.etcd;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.SessionHost;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.call.Requests;
import meridian.gateway.etcd.call.Responses;
import meridian.gateway.etcd.cluster.Members;
import meridian.gateway.etcd.cluster.SpaceAlarm;
import meridian.gateway.etcd.kv.KeyValueService;
import meridian.gateway.etcd.lease.LeaseService;
import meridian.gateway.etcd.watch.WatchService;
import meridian.revision.RevisionUnavailable;
import meridian.server.etcd.GatewayPresence;
import meridian.simulate.cluster.ApplicationThread;
import meridian.simulate.workload.ClientTask;
import meridian.txn.ClientMessage.EtcdRequest;
import meridian.txn.Session;

/// A gateway without its port: the production services on one connection, which all its threads
/// share. Only one thread runs at a time.
final class SimEtcdGateway implements ClientTask, SessionHost {
  private static final long TICK_MICROS = 1_000_000;

  /// One call of a caller.
  static final class SimCall implements Call {
    private final Database database;
    private final Optional<String> user;
    private final List<Runnable> whenEnded = new ArrayList<>();
    private boolean hasEnded;

    private SimCall(Database database, Optional<String> user) {
      this.user = user;
      this.database = database;
    }

    void end() {
      hasEnded = true;
      whenEnded.forEach(Runnable::run);
      whenEnded.clear();
    }

    @Override
    public Database database() {
      return database;
    }

    @Override
    public Optional<String> user() {
      return user;
    }

    @Override
    public void charge(long bytes) {}

    @Override
    public boolean hasEnded() {
      return hasEnded;
    }

    @Override
    public void whenEnded(Runnable action) {
      whenEnded.add(action);
      if (hasEnded) {
        end();
      }
    }
  }

  private final Session session;
  private final Database connection;
  private final Optional<String> user;
  private final Members members = new Members(new SpaceAlarm(() -> 0));
  private final Methods methods = new Methods();
  private final WatchService watches;
  private final List<Runnable> callers = new ArrayList<>();
  private final ArrayDeque<Runnable> unstarted = new ArrayDeque<>();
  private final List<ApplicationThread> threads = new ArrayList<>();
  private Optional<ApplicationThread> running = Optional.empty();
  private boolean isWorking;
  private boolean isKilled;
  private long nowMicros;
  private long tickMicros;

  /// @param user the login of all callers. Servers work on the leases of a caller who has one
  SimEtcdGateway(Session session, Optional<String> user, RandomGenerator chance) {
    this.user = user;
    members.advertise("http://gateway" + chance.nextLong());
    this.session = session;
    this.connection = Meridian.over(this, Options.defaults());
    this.watches = new WatchService(unstarted::add, () -> nowMicros);
    watches.register(methods);
    new KeyValueService().register(methods);
    new LeaseService(unstarted::add, chance::nextLong).register(methods);
  }

  /// Gives a caller a thread, which repeats a step while the workload runs.
  void repeat(Runnable step) {
    callers.add(
        () -> {
          while (isWorking) {
            step.run();
          }
        });
  }

  SimCall begin(Duration timeout) {
    return new SimCall(connection.newSession().withTimeout(timeout), user);
  }

  boolean hasLogin() {
    return user.isPresent();
  }

  /// Keeps the lease clock running (rule X38).
  void announce() {
    try {
      var _ = members.renew(connection.newSession().withTimeout(Duration.ofSeconds(3)));
    } catch (MeridianException notNow) {
      // The next announcement follows.
    }
    await(GatewayPresence.ANNOUNCEMENT_PERIOD.toNanos() / 1_000, () -> false);
  }

  /// Returns the renewed lease's time to live, or 0 if it has ended.
  ///
  /// @throws EtcdException if the call fails
  long renew(long lease, Duration timeout) {
    try {
      return begin(timeout)
          .renew(EtcdRequest.of(EtcdRequest.Action.RENEW, lease))
          .seconds()
          .getFirst();
    } catch (MeridianException failure) {
      throw EtcdException.of(failure);
    }
  }

  /// Starts a call with one response if it needs no thread, and returns what finishes the call.
  /// That throws [EtcdException] if the call fails.
  ///
  /// @param mayShortcut whether the request may take the path that needs no thread
  Supplier<Message> start(String name, Message request, Duration timeout, boolean mayShortcut) {
    var method = (Methods.Unary) methods.find(name).orElseThrow();
    SimCall call = begin(timeout);
    List<Supplier<Message>> result = new ArrayList<>();
    boolean hasStarted = mayShortcut && method.shortcut().tryStart(request, call, result::add);
    return () -> {
      try {
        if (hasStarted) {
          beforeWaiting(() -> !result.isEmpty());
          return result.getFirst().get();
        }
        return method.run().apply(request, call);
      } catch (MeridianException | RevisionUnavailable failure) {
        throw EtcdException.of(failure);
      } finally {
        call.end();
      }
    };
  }

  Requests<Message> open(String name, Call call, Responses<Message> responses) {
    return ((Methods.Stream) methods.find(name).orElseThrow()).open().apply(call, responses);
  }

  /// Waits for a condition, for at most a time and until the workload ends.
  void await(long micros, BooleanSupplier isOver) {
    long dueMicros = nowMicros + micros;
    beforeWaiting(() -> nowMicros >= dueMicros || !isWorking || isOver.getAsBoolean());
  }

  boolean isWorking() {
    return isWorking;
  }

  @Override
  public void step(boolean isWorking, long nowMicros) {
    if (isWorking && !this.isWorking) {
      unstarted.addAll(callers);
    }
    this.isWorking = isWorking;
    this.nowMicros = nowMicros;
    if (nowMicros >= tickMicros) {
      tickMicros = nowMicros + TICK_MICROS;
      watches.tick();
    }
    List.copyOf(threads).forEach(thread -> run(thread, thread::proceed));
    while (!unstarted.isEmpty()) {
      var thread = new ApplicationThread(session);
      threads.add(thread);
      run(thread, () -> thread.start(unstarted.remove()));
    }
    threads.removeIf(ApplicationThread::isIdle);
  }

  private void run(ApplicationThread thread, Runnable turn) {
    running = Optional.of(thread);
    turn.run();
    running = Optional.empty();
  }

  @Override
  public boolean isIdle() {
    return threads.isEmpty();
  }

  @Override
  public void abandon() {
    isKilled = true;
    threads.forEach(thread -> run(thread, thread::close));
  }

  @Override
  public void step(Consumer<Session> action) {
    action.accept(session);
  }

  @Override
  public void beforeWaiting(BooleanSupplier hasCome) {
    running.orElseThrow().beforeWaiting(hasCome);
  }

  @Override
  public boolean isClosed() {
    return isKilled;
  }

  @Override
  public void close() {
    abandon();
  }
}
