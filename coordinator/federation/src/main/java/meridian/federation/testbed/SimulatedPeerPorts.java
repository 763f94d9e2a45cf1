package meridian.federation.testbed;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.node.ConfigurationLookup;
import meridian.federation.node.EnvelopeCodec;
import meridian.federation.node.FederatedNode;
import meridian.federation.node.ServerIdentity;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Envelope;
import meridian.node.ForwardingNode;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;

/// Simulates which envelopes the peer ports admit. A sender must know the receiver's address and
/// certificate authority, and a receiver the sender's key and authority, which prevents
/// impersonation (rule J6). A server's true address and authority are those of its
/// [ServerIdentity].
public final class SimulatedPeerPorts {
  private static final long FOLLOW_MICROS = 100_000;

  /// Lookups are resent at this interval, since the simulated network loses messages that TCP would
  /// retransmit.
  private static final long RESEND_MICROS = 500_000;

  /// The port of each server's latest process.
  private final Map<NodeId, Port> ports = new TreeMap<>();

  /// Wraps a node in a simulated peer port.
  ///
  /// @param driven the node that receives the inputs: `federated` or a wrapper of it
  public Node connect(FederatedNode federated, Node driven) {
    var port = new Port(federated, driven);
    ports.put(federated.identity().self(), port);
    return port;
  }

  private final class Port implements ForwardingNode {
    private final FederatedNode federated;
    private final ServerIdentity identity;
    private final Node driven;
    private final Map<NodeId, Member> peers = new TreeMap<>();
    private final Map<NodeId, Member> lookupSources = new TreeMap<>();
    private Optional<ConfigurationLookup> lookup = Optional.empty();
    private List<Server> otherAddresses = List.of();
    private long followAtMicros;
    private long resendAtMicros;

    Port(FederatedNode federated, Node driven) {
      this.federated = federated;
      this.identity = federated.identity();
      this.driven = driven;
      followConfiguration();
    }

    @Override
    public Node node() {
      return driven;
    }

    @Override
    public void step(Input input, Now now, Effects out) {
      if (input instanceof Input.Deliver deliver
          && deliver.message() instanceof Envelope envelope
          && ports.containsKey(deliver.from())
          && !deliver.from().equals(identity.self())) {
        receive(deliver, envelope, now, out);
      } else {
        driven.step(input, now, out);
      }
    }

    private void receive(Input.Deliver deliver, Envelope envelope, Now now, Effects out) {
      Port sender = Objects.requireNonNull(ports.get(deliver.from()));
      if (hasLookupConnection(sender) && EnvelopeCodec.isOffer(envelope.body())) {
        lookupSources.remove(deliver.from());
        federated.onLookupReply(envelope, now);
      } else if ((isReachedBy(sender.peers, sender.otherAddresses) && admits(sender))
          || (sender.hasLookupConnection(this) && sender.isLookupRequest(envelope))) {
        driven.step(deliver, now, out);
      }
    }

    private boolean hasLookupConnection(Port source) {
      return source.isReachedBy(lookupSources, List.of()) && source.admits(this);
    }

    private boolean isLookupRequest(Envelope envelope) {
      return Arrays.equals(lookup.orElseThrow().request().body(), envelope.body());
    }

    private boolean isReachedBy(Map<NodeId, Member> directory, List<Server> others) {
      Server own = identity.member().server(identity.self()).orElseThrow();
      return entryIn(directory)
          .filter(
              known ->
                  known.hasPeerAddressOf(own)
                      || others.stream()
                          .anyMatch(
                              other -> other.id().equals(own.id()) && other.hasPeerAddressOf(own)))
          .isPresent();
    }

    private boolean admits(Port caller) {
      return caller
          .entryIn(peers)
          .filter(known -> known.key().equals(caller.identity.signer().publicKey()))
          .isPresent();
    }

    /// Returns this server's entry in `directory`, unless it is missing or has a different
    /// certificate authority.
    private Optional<Server> entryIn(Map<NodeId, Member> directory) {
      return Optional.ofNullable(directory.get(identity.self()))
          .filter(known -> known.authority().equals(identity.member().authority()))
          .flatMap(known -> known.server(identity.self()));
    }

    @Override
    public void finish(Now now, Effects out) {
      driven.finish(now, out);
      if (now.monotonicMicros() >= followAtMicros) {
        followAtMicros = now.monotonicMicros() + FOLLOW_MICROS;
        followConfiguration();
        followLookup();
      }
      if (now.monotonicMicros() >= resendAtMicros) {
        resendAtMicros = now.monotonicMicros() + RESEND_MICROS;
        lookupSources.keySet().forEach(source -> out.send(source, lookup.orElseThrow().request()));
      }
    }

    private void followConfiguration() {
      otherAddresses = federated.otherAddresses();
      peers.clear();
      federated.peerConfigurations().stream()
          .flatMap(configuration -> configuration.members().stream())
          .forEach(member -> member.servers().forEach(server -> peers.put(server.id(), member)));
    }

    private void followLookup() {
      if (!federated.lookup().equals(lookup)) {
        lookup = federated.lookup();
        resendAtMicros = 0;
        lookupSources.clear();
        lookup.ifPresent(
            current ->
                current
                    .servers()
                    .forEach(
                        server ->
                            lookupSources.put(
                                server, current.sources().memberOf(server).orElseThrow())));
        lookupSources.remove(identity.self());
      }
    }
  }
}
