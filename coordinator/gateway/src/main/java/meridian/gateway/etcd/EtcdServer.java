package meridian.gateway.etcd;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import meridian.client.MeridianException;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.LoginFailure;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.cluster.ClusterService;
import meridian.gateway.etcd.cluster.Members;
import meridian.gateway.etcd.cluster.SpaceAlarm;
import meridian.gateway.etcd.port.EtcdPort;
import meridian.gateway.etcd.port.Logins;
import meridian.net.HostPort;
import meridian.server.etcd.GatewayPresence;
import meridian.server.telemetry.Scrape;

/// A gateway's port for etcd's API, with its services and their periodic work.
public final class EtcdServer implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("meridian.gateway");

  private final SpaceAlarm alarm = new SpaceAlarm(System::nanoTime);
  private final Members members = new Members(alarm);
  private final EtcdServices services = new EtcdServices();
  private final Logins logins;
  private final EtcdPort port;
  private final HostPort address;
  private final Thread upkeep;

  /// Starts to listen.
  ///
  /// @param advertised the URL at which clients reach the port, if not its address
  /// @throws IOException if the address cannot be bound
  public EtcdServer(
      Vertx vertx,
      EtcdPort.Options options,
      Optional<String> advertised,
      CallerConnectionPool callers)
      throws IOException {
    var methods = new Methods();
    services.register(methods);
    new ClusterService(members).register(methods);
    logins = new Logins(callers);
    port = new EtcdPort(vertx, options.alsoNotReadyIf(members::whyClosed), methods, logins, alarm);
    try {
      address = new HostPort(options.listen().host(), port.listen());
    } catch (IOException failure) {
      services.close();
      throw failure;
    }
    String scheme = options.certificates().isPresent() ? "https://" : "http://";
    members.advertise(advertised.orElseGet(() -> scheme + address.withHostName()));
    port.setMember(members.ownId());
    upkeep = Thread.ofVirtual().name("meridian-etcd-upkeep").start(this::keepUp);
  }

  /// The address with the port that was bound.
  public HostPort address() {
    return address;
  }

  private void keepUp() {
    try {
      while (true) {
        announce();
        Thread.sleep(GatewayPresence.ANNOUNCEMENT_PERIOD);
      }
    } catch (InterruptedException closed) {
      // The gateway stops.
    }
  }

  private void announce() {
    try {
      var _ = logins.withOwnConnection(members::renew);
    } catch (MeridianException | LoginFailure failure) {
      LOG.log(Level.DEBUG, "the upkeep of etcd's API will be repeated", failure);
    }
  }

  public void addTo(Scrape scrape) {
    port.addTo(scrape);
  }

  /// Stops listening, ends the streams, and waits for other calls.
  public void drain(Duration timeout) {
    upkeep.interrupt();
    port.drain(timeout);
  }

  @Override
  public void close() {
    upkeep.interrupt();
    port.close();
    services.close();
  }
}
