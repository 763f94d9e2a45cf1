package meridian.federation.node;

import meridian.federation.membership.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Envelope;

/// A request for a configuration that is answered on the requester's own connections. A server that
/// has missed changes may refuse all connections of its peers, but they still accept its own (rule
/// D10).
///
/// @param sources its servers of shard 0 are asked, and not trusted
/// @param attempt distinguishes a retry
public record ConfigurationLookup(int number, Configuration sources, int attempt) {
  public boolean asks(NodeId server) {
    return sources.members().stream()
        .anyMatch(member -> member.serverOf(ShardId.DIRECTORY).id().equals(server));
  }

  public Envelope request() {
    return (Envelope) Envelopes.wrap(new ConfigurationMessage.Fetch(number));
  }
}
