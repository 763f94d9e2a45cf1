package meridian.client;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import meridian.history.Recorder;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.tls.ForwardedCaller;
import meridian.txn.Session;
import meridian.txn.SessionConfig;

/// The entry point for connecting to a cluster.
public final class Meridian {
  private Meridian() {}

  /// Connects with the default options.
  ///
  /// @param uri `meridian://host:port,host:port`, the nearest coordinator first
  public static Database connect(String uri) {
    return connect(uri, Options.defaults());
  }

  /// Connects to the first coordinator that responds. The others provide failover. A coordinator
  /// near the first also receives the requests for shards that its node leads.
  ///
  /// For TLS, append `?ca=FILE&cert=FILE&key=FILE` to the URI; these files override those in
  /// `options`. To authenticate, use `meridian://user:password@host:port` or set the environment
  /// variables `MERIDIAN_USER` and `MERIDIAN_PASSWORD`.
  ///
  /// @param uri `meridian://host:port,host:port`, the nearest coordinator first
  /// @throws IllegalArgumentException if `uri` contains no endpoints or the certificates are
  ///   unusable
  /// @throws RetriableException if no coordinator responds within the connect timeout
  /// @throws PermanentException if authentication fails or the thread is interrupted
  public static Database connect(String uri, Options options) {
    return connect(Address.parse(uri, options.tls()), options);
  }

  /// Internal: connects with exactly the certificates and the login of an address.
  public static Database connect(Address address, Options options) {
    var observer = ConnectionObservers.find(address.endpoints(), options);
    Optional<Recorder> recorder = observer.map(one -> one.recorder(options)).or(options::recorder);
    var transport =
        new GrpcTransport(
            address.endpoints(),
            options.region(),
            address.tls(),
            address.login(),
            Map.of(),
            ClientLoop.forConnection(recorder));
    Database database = database(start(transport, options), options, recorder);
    observer.ifPresent(one -> one.connected(database));
    return database;
  }

  /// Internal: connects on behalf of a gateway's caller. The environment's login is not used.
  public static Database connectFor(ForwardedCaller caller, Address address, Options options) {
    return connectOn(ClientLoop.forConnection(options.recorder()), caller, address, options);
  }

  static Database connectOn(
      ClientLoop loop, ForwardedCaller caller, Address address, Options options) {
    return connect(
        new GrpcTransport(
            address.endpoints(),
            options.region(),
            address.tls(),
            address.login(),
            caller.headers(),
            loop),
        options);
  }

  /// Connects using a custom transport.
  ///
  /// @throws RetriableException if no coordinator responds within the connect timeout
  public static Database connect(Transport transport, Options options) {
    return over(start(transport, options), options);
  }

  static Database connect(
      Transport transport, Options options, SessionConfig config, LongSupplier nanoClock) {
    return over(start(transport, options, config, nanoClock), options);
  }

  private static StreamHost start(Transport transport, Options options) {
    return start(transport, options, SessionConfig.of(transport.endpoints()), System::nanoTime);
  }

  private static StreamHost start(
      Transport transport, Options options, SessionConfig config, LongSupplier nanoClock) {
    var chance = new SecureRandom();
    long incarnation = chance.nextLong();
    while (Long.compareUnsigned(incarnation, NodeId.SERVER_MAX) <= 0) {
      incarnation = chance.nextLong();
    }
    var session =
        new Session(config, new SecretIncarnations(chance), new Random(chance.nextLong()));
    var host = new StreamHost(session, transport, nanoClock);
    host.start(incarnation);
    awaitConnection(host, options.connectTimeout());
    return host;
  }

  /// Internal: returns a database backed by a session that the caller hosts. Used by the simulator.
  public static Database over(SessionHost host, Options options) {
    return database(host, options, options.recorder());
  }

  private static Database database(SessionHost host, Options options, Optional<Recorder> recorder) {
    var driver = new BlockingSession(host);
    return new Database(
        driver, driver.query(Session::memory), options, recorder.map(HistoryRecording::new));
  }

  private static void awaitConnection(StreamHost host, Duration timeout) {
    var connected = new CountDownLatch(1);
    long micros = TimeUnit.MICROSECONDS.convert(timeout);
    host.whenNotLetIn(connected::countDown);
    host.step(session -> session.connect(micros, connected::countDown));
    try {
      if (connected.await(micros, TimeUnit.MICROSECONDS) && host.notLetIn().isEmpty()) {
        return;
      }
    } catch (InterruptedException interrupted) {
      host.close();
      throw BlockingSession.interrupted();
    }
    host.close();
    if (host.notLetIn().isPresent()) {
      throw new PermanentException(
          ErrorReason.UNAUTHENTICATED, "authentication failed: " + host.notLetIn().get());
    }
    String trouble = host.lastTrouble().isEmpty() ? "" : "; " + host.lastTrouble();
    throw new RetriableException(
        "no coordinator answered within " + timeout.toMillis() + " ms" + trouble,
        AbortReason.of(AbortReason.Kind.DEADLINE, "no coordinator answered"));
  }
}
