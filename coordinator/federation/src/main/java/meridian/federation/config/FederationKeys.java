package meridian.federation.config;

import java.util.List;
import java.util.Optional;
import meridian.config.ClusterFile;
import meridian.config.ConfigSection;
import meridian.config.FederationFormat;
import meridian.config.TlsConfig;
import meridian.federation.membership.Configuration;
import meridian.model.NodeId;
import meridian.net.HostPort;

/// Lets the readers of configurations read a federation's keys.
public final class FederationKeys implements FederationFormat {
  record Listed(Configuration configuration) implements Membership {}

  /// Returns a cluster file's federation, if it has one.
  public static Optional<Configuration> of(ClusterFile file) {
    return file.federation().map(listed -> ((Listed) listed).configuration());
  }

  @Override
  public SectionReader sectionReader(ConfigSection top, List<String> complaints) {
    return new FederationSection(top, complaints);
  }

  @Override
  public Optional<Settings> settings(
      ConfigSection top, Membership seed, Optional<NodeId> node, HostPort listen, TlsConfig tls) {
    return FederatedConfig.read(top, ((Listed) seed).configuration(), node, listen, tls);
  }
}
