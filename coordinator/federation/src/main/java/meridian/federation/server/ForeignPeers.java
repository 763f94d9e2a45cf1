package meridian.federation.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.config.FederationSection;
import meridian.federation.courier.ChannelStatus;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.server.peerport.Peer;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.net.HostPort;

/// Finds the servers of peer federations with which a server exchanges shipments.
final class ForeignPeers {
  private ForeignPeers() {}

  /// @param cluster the name of this server's cluster
  /// @param hasTls without TLS, a server dials only loopback, whatever a peer's configuration names
  static List<Peer> of(List<ChannelStatus> channels, String cluster, boolean hasTls) {
    List<Peer> peers = new ArrayList<>();
    for (ChannelStatus channel : channels.stream().filter(ChannelStatus::isCurrent).toList()) {
      var federation = new Peer.Federation(channel.id(), channel.peer().cluster());
      ShardId shard = channel.peer().shardOf(cluster);
      for (Member member : channel.peer().members()) {
        peerOf(federation, member, member.serverOf(shard))
            .filter(peer -> hasTls || peer.address().isLoopback())
            .ifPresent(peers::add);
      }
    }
    return peers;
  }

  /// Returns empty for a malformed address or region, which only the peer's members have checked.
  private static Optional<Peer> peerOf(Peer.Federation federation, Member member, Server server) {
    try {
      return Optional.of(
          new Peer(
              server.id(),
              new RegionId(server.region()),
              HostPort.parse(new HostPort(server.host(), server.peerPort()).toString()),
              server.key(),
              FederationSection.authorities(member),
              Optional.of(federation)));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }
}
