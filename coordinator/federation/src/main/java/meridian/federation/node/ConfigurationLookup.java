package meridian.federation.node;

import java.util.List;
import java.util.stream.Stream;
import meridian.federation.membership.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Envelope;

/// A request for a configuration. Unlike other messages, the reply travels on a connection that the
/// requester opened. A server that has missed changes may not know its peers' current keys, and so
/// refuse all their connections, while the peers still accept its own (rule D10).
///
/// @param sources the configuration whose servers are asked; they are not trusted
/// @param shards the requester's shards. Their servers are asked in addition to those of shard 0,
///   because they may be the only ones that still accept a requester whose member is being removed
/// @param attempt distinguishes a retry
public record ConfigurationLookup(
    int number, Configuration sources, List<ShardId> shards, int attempt) {
  /// The servers of shard 0, and of the requester's shards.
  public List<NodeId> servers() {
    return Stream.concat(Stream.of(ShardId.DIRECTORY), shards.stream())
        .flatMap(shard -> sources.members().stream().map(member -> member.serverOf(shard).id()))
        .distinct()
        .toList();
  }

  public Envelope request() {
    return (Envelope) EnvelopeCodec.wrap(new ConfigurationMessage.Fetch(number));
  }
}
