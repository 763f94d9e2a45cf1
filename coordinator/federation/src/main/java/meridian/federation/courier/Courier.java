package meridian.federation.courier;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import meridian.federation.entry.ProvenAnnouncement;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.SigningDomain;
import meridian.federation.replica.ConfigurationLog;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.sending.Channel;
import meridian.federation.sending.Pairing;
import meridian.federation.validate.ValidatorState;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.storage.CorruptRecord;

/// Sends a server's share of its shards' announcements, and submits those of peer federations. It
/// stores nothing: whatever it loses, a later round repeats.
public final class Courier {
  /// After an invalid shipment, its sender's shipments are dropped undecoded for this long.
  private static final long MUTE_MICROS = 1_000_000;

  /// An encoded [Shipment], and the servers that it is for.
  public record Parcel(List<PeerAddress> receivers, Value shipment) {}

  private final SigningDomain domain;
  private final NodeId self;
  private final Collection<FederatedReplica> replicas;
  private final ConfigurationLog configurations;

  /// The last round that this server has considered, by peer.
  private final Map<String, Long> rounds = new TreeMap<>();

  /// The newest parcel for each peer that the transport has not taken.
  private final Map<String, Parcel> outgoing = new TreeMap<>();

  private final Map<Hash, Reception> receptions = new LinkedHashMap<>();
  private final Map<PeerAddress, Long> mutedUntilMicros = new LinkedHashMap<>();
  private long rejected;

  /// @param replicas a view of the server's replicas
  public Courier(
      SigningDomain domain,
      NodeId self,
      Collection<FederatedReplica> replicas,
      ConfigurationLog configurations) {
    this.domain = domain;
    this.self = self;
    this.replicas = replicas;
    this.configurations = configurations;
  }

  /// Handles the bytes that a possibly Byzantine server of a peer has sent.
  public void receive(PeerAddress from, byte[] shipment, Now now) {
    mutedUntilMicros.values().removeIf(until -> until <= now.monotonicMicros());
    if (mutedUntilMicros.containsKey(from)) {
      rejected++;
      return;
    }
    forEachChannel(
        (_, peer, channel) -> {
          if (peer.id().equals(from.federation())) {
            try {
              receptionOf(peer).add(Shipment.decode(shipment), peer.id(), channel, domain);
            } catch (InvalidChain invalid) {
              mutedUntilMicros.put(from, now.monotonicMicros() + MUTE_MICROS);
              rejected++;
            }
          }
        });
  }

  /// Call it after the replicas have applied a turn's blocks.
  public void endTurn(Now now, Effects out) {
    forEachChannel(
        (replica, peer, channel) -> {
          Long considered = rounds.put(peer.name(), channel.round().number());
          if (considered == null || considered != channel.round().number()) {
            ship(replica, peer, channel);
          }
          receptionOf(peer)
              .due(channel, replica.validatorState().arrivals(), now)
              .ifPresent(submission -> replica.submit(submission, now, out));
        });
  }

  /// Removes and returns the parcels to send.
  public List<Parcel> takeParcels() {
    List<Parcel> parcels = List.copyOf(outgoing.values());
    outgoing.clear();
    return parcels;
  }

  /// How many shipments were malformed, forged or muted.
  public long rejected() {
    return rejected;
  }

  private interface ChannelAction {
    void run(FederatedReplica replica, PeerFederation peer, Channel channel);
  }

  private void forEachChannel(ChannelAction action) {
    for (FederatedReplica replica : replicas) {
      ValidatorState state = replica.validatorState();
      for (PeerFederation peer : state.head().configuration().peers().current()) {
        state
            .channels()
            .of(peer)
            .filter(_ -> replica.isAvailable())
            .ifPresent(channel -> action.run(replica, peer, channel));
      }
    }
  }

  private Reception receptionOf(PeerFederation peer) {
    return receptions.computeIfAbsent(peer.id(), _ -> new Reception());
  }

  private void ship(FederatedReplica replica, PeerFederation peer, Channel channel) {
    List<PeerAddress> receivers = receivers(replica, peer, channel);
    if (receivers.isEmpty()) {
      return;
    }
    Optional<ProvenAnnouncement> proven =
        replica
            .committed(channel.round().height())
            .flatMap(block -> ProvenAnnouncement.in(block, peer.id()))
            // The batch may have been acknowledged and deleted since.
            .filter(one -> one.announcement().first() == channel.outbox().acknowledged() + 1);
    if (proven.isPresent()) {
      try {
        var shipment =
            new Shipment(
                missingConfigurations(channel, proven.get().proof().configuration()),
                proven.get(),
                channel.batch(replica.state()::latest));
        outgoing.put(peer.name(), new Parcel(receivers, Value.wrap(shipment.encode())));
      } catch (CorruptRecord damaged) {
        replica.readFailed(damaged);
      }
    }
  }

  private List<PeerAddress> receivers(
      FederatedReplica replica, PeerFederation peer, Channel channel) {
    Configuration own = replica.validatorState().head().configuration();
    List<Member> theirs = channel.peer().members();
    ShardId theirShard = channel.peer().shardOf(own.cluster());
    return Pairing.of(own.members().size(), theirs.size(), channel.round().number()).stream()
        .filter(pair -> own.members().get(pair.sender()).server(self).isPresent())
        .map(
            pair ->
                new PeerAddress(peer.id(), theirs.get(pair.receiver()).serverOf(theirShard).id()))
        .toList();
  }

  /// Returns the configurations that the peer needs to verify a certificate. If they exceed one
  /// shipment, each round carries another part. The peer's replies cannot direct that, since this
  /// federation may be just as far behind, and unable to verify them.
  private List<ProvenConfiguration> missingConfigurations(Channel channel, int certifiedBy) {
    int known = channel.heard().followed();
    if (known >= certifiedBy) {
      return List.of();
    }
    List<ProvenConfiguration> first = configurationsAfter(known, certifiedBy);
    long round = channel.round().number();
    return known + first.size() == certifiedBy || round % 2 == 0
        ? first
        : configurationsAfter(new SplittableRandom(round).nextInt(known, certifiedBy), certifiedBy);
  }

  private List<ProvenConfiguration> configurationsAfter(int known, int last) {
    List<ProvenConfiguration> run = new ArrayList<>();
    long bytes = 0;
    for (int number = known + 1;
        number <= Math.min(last, configurations.lastNumber())
            && run.size() < Shipment.CONFIGURATIONS_MAX
            && bytes < Shipment.CONFIGURATION_BYTES_TARGET;
        number++) {
      run.add(configurations.get(number).orElseThrow());
      bytes += Encoder.encode(run.getLast()::writeFields).length;
    }
    return run;
  }
}
