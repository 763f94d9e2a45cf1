package meridian.gateway.access;

import io.vertx.core.Context;
import java.util.List;
import java.util.Optional;
import meridian.client.Address;
import meridian.client.Database;
import meridian.client.Endpoint;
import meridian.client.EventLoopConnector;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.tls.ForwardedCaller;
import meridian.tls.TlsFiles;

/// Connects a gateway to a cluster without TLS.
record PlainClusterConnector(List<Endpoint> endpoints, Options options)
    implements ClusterConnector {
  @Override
  public Database connect(CallerCredentials claim, String address) {
    return Meridian.connectFor(caller(address), cluster(claim), options);
  }

  @Override
  public Optional<Database> connectOn(Context loop, CallerCredentials claim, String address) {
    return Optional.of(EventLoopConnector.connect(loop, caller(address), cluster(claim), options));
  }

  private static ForwardedCaller caller(String address) {
    return new ForwardedCaller(address, Optional.empty());
  }

  private Address cluster(CallerCredentials claim) {
    return new Address(endpoints, TlsFiles.NONE, claim.login());
  }
}
