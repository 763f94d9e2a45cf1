package meridian.federation.courier;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import meridian.federation.block.ChainHead;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Peers;
import meridian.federation.membership.Roster;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.sending.Channel;
import meridian.ledger.format.Hash;

/// A channel as one of a server's replicas has applied it.
///
/// @param id the hash of the peer's first configuration
/// @param peer the peer's newest configuration in the chain
/// @param isCurrent false if the peer has been removed
/// @param backlog how many messages the peer has not acknowledged
/// @param sent how many messages it has acknowledged
/// @param usedBytes what the peer has added to the chain today
public record ChannelStatus(
    Hash id,
    Roster peer,
    boolean isCurrent,
    boolean hasAnswered,
    int backlog,
    long sent,
    long received,
    long usedBytes,
    Optional<Long> quotaBytes) {
  public static List<ChannelStatus> allOf(Collection<FederatedReplica> replicas) {
    return replicas.stream()
        .map(FederatedReplica::validatorState)
        .flatMap(state -> state.channels().all().stream().map(channel -> of(channel, state.head())))
        .toList();
  }

  public boolean hasUsedQuota() {
    return quotaBytes.filter(quota -> usedBytes >= quota).isPresent();
  }

  private static ChannelStatus of(Channel channel, ChainHead head) {
    Peers peers = head.configuration().peers();
    String name = channel.peer().cluster();
    return new ChannelStatus(
        channel.id(),
        channel.peer(),
        peers.named(name).filter(peer -> peer.id().equals(channel.id())).isPresent(),
        channel.isBound(),
        channel.outbox().backlog(),
        channel.outbox().acknowledged(),
        channel.heard().received(),
        channel.usedBytes(head.header().time()),
        peers.named(name).flatMap(PeerFederation::quota));
  }
}
