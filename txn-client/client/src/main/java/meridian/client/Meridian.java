package meridian.client;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.txn.Session;
import meridian.txn.SessionConfig;

/// Where to begin: connects to a store.
public final class Meridian {
  private Meridian() {}

  /// Connects with the default options.
  ///
  /// @param uri `meridian://host:port,host:port`, the nearest coordinator first
  public static Database connect(String uri) {
    return connect(uri, Options.defaults());
  }

  /// Connects to the first coordinator that answers. The others are turned to when it does not.
  ///
  /// @param uri `meridian://host:port,host:port`, the nearest coordinator first; for TLS with
  ///   `?ca=FILE&cert=FILE&key=FILE` after them, which win over those in the options; for a cluster
  ///   with users `meridian://user:password@host:port`, or what the environment variables
  ///   `MERIDIAN_USER` and `MERIDIAN_PASSWORD` say
  /// @throws IllegalArgumentException if the uri names no endpoints, or certificates cannot be used
  /// @throws RetriableException if no coordinator answers in time
  /// @throws PermanentException if the cluster does not let this user in, or the thread is
  ///   interrupted
  public static Database connect(String uri, Options options) {
    Address address = Address.parse(uri, options.tls());
    return connect(
        new GrpcTransport(address.endpoints(), options.region(), address.tls(), address.login()),
        options);
  }

  /// Connects over another transport.
  ///
  /// @throws RetriableException if no coordinator answers in time
  public static Database connect(Transport transport, Options options) {
    var chance = new SecureRandom();
    long incarnation = chance.nextLong();
    while (Long.compareUnsigned(incarnation, NodeId.SERVER_MAX) <= 0) {
      incarnation = chance.nextLong();
    }
    var config = SessionConfig.of(transport.endpoints());
    var host =
        new StreamHost(new Session(config, incarnation, new Random(chance.nextLong())), transport);
    host.start(incarnation);
    awaitConnection(host, options.connectTimeout());
    return over(host, options);
  }

  /// The library over a session that somebody else runs, such as the simulator.
  public static Database over(SessionHost host, Options options) {
    var driver = new Driver(host);
    return new Database(
        driver, driver.tell(Session::memory), options, options.recorder().map(Recording::new));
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
      throw Driver.interrupted();
    }
    host.close();
    if (host.notLetIn().isPresent()) {
      throw new PermanentException(
          ErrorReason.UNAUTHENTICATED, "not let in: " + host.notLetIn().get());
    }
    String trouble = host.lastTrouble().isEmpty() ? "" : "; " + host.lastTrouble();
    throw new RetriableException(
        "no coordinator answered within " + timeout.toMillis() + " ms" + trouble,
        AbortReason.of(AbortReason.Kind.DEADLINE, "no coordinator answered"));
  }
}
