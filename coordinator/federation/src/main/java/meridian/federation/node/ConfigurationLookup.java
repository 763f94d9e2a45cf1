package meridian.federation.node;

import java.util.List;
import java.util.stream.Stream;
import meridian.federation.membership.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Envelope;

/// A request for a configuration that is answered on the requester's own connections. A server that
/// has missed changes may refuse all connections of its peers, but they still accept its own (rule
/// D10).
///
/// @param sources its servers are asked, and not trusted
/// @param shards those of the requester. Only their servers may still accept a departing member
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
    return (Envelope) Envelopes.wrap(new ConfigurationMessage.Fetch(number));
  }
}
