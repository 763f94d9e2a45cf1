package meridian.federation.sending;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Peers;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.PeerKeys;
import meridian.model.ShardId;

/// The channels of the peers whose keys a shard owns.
public final class Channels {
  private final SortedMap<String, Channel> byPeer = new TreeMap<>();

  /// Returns a copy that also has a channel for each new peer of a configuration.
  public Channels copyFor(Configuration configuration, ShardId shard) {
    var copy = new Channels();
    byPeer.forEach((peer, channel) -> copy.byPeer.put(peer, channel.copy()));
    copy.open(configuration, shard);
    return copy;
  }

  /// Adds a channel for each new peer of a configuration, and updates those of the others.
  public void open(Configuration configuration, ShardId shard) {
    for (PeerFederation peer : configuration.peers().current()) {
      if (configuration.range(shard).covers(PeerKeys.of(peer.name()))) {
        byPeer
            .computeIfAbsent(peer.name(), _ -> new Channel(peer.id(), peer.trusted(), new Outbox()))
            .adopt(peer);
      }
    }
  }

  /// Returns a peer's channel; none if its name belongs to another federation (rule Z29).
  public Optional<Channel> of(PeerFederation peer) {
    return Optional.ofNullable(byPeer.get(peer.name())).filter(one -> one.id().equals(peer.id()));
  }

  /// The channels of current and former peers, in the order of their names.
  public Collection<Channel> all() {
    return Collections.unmodifiableCollection(byPeer.values());
  }

  public static Channels read(Decoder in) {
    var channels = new Channels();
    in.list(Peers.COUNT_MAX, Channel::read)
        .forEach(channel -> channels.byPeer.put(channel.peer().cluster(), channel));
    return channels;
  }

  public void write(Encoder out) {
    out.list(List.copyOf(byPeer.values()), Channel::write);
  }
}
