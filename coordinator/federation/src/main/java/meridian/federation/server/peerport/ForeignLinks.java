package meridian.federation.server.peerport;

import io.vertx.core.net.NetClient;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import meridian.federation.courier.Courier;
import meridian.federation.courier.PeerAddress;
import meridian.ledger.format.Hash;
import meridian.runtime.PeerStatus;

/// The connections that carry shipments to the servers of peer federations.
///
/// Such a server shows its certificate, but proves no key: it may have a new one, of which only its
/// shipments can tell. They prove themselves, so the certificate merely limits who may use memory
/// (rule Z30).
public final class ForeignLinks {
  private final Function<Peer, OutboundConnection> dialler;
  private final Map<PeerAddress, OutboundConnection> connections = new ConcurrentHashMap<>();
  private BiConsumer<PeerAddress, byte[]> receiver = (_, _) -> {};

  ForeignLinks(PeerAuthenticator authenticator, NetClient client) {
    this.dialler =
        peer ->
            new OutboundConnection(
                PeerConnectionKind.FOREIGN, peer, authenticator, client, () -> 0, _ -> {}, _ -> {});
  }

  /// Sets what gets each shipment, with its authenticated sender.
  public void onShipment(BiConsumer<PeerAddress, byte[]> listener) {
    receiver = listener;
  }

  /// Sends a parcel to those of its receivers that are connected.
  public void send(Courier.Parcel parcel) {
    for (PeerAddress address : parcel.receivers()) {
      OutboundConnection connection = connections.get(address);
      if (connection != null && connection.hasGreeted()) {
        var _ = connection.send(parcel.shipment().unsafeBytes());
        connection.flush();
      }
    }
  }

  /// Returns the status of the connection to each known server of a federation. Thread-safe.
  public List<PeerStatus> status(Hash federation) {
    return connections.entrySet().stream()
        .filter(one -> one.getKey().federation().equals(federation))
        .map(one -> one.getValue().status())
        .sorted(Comparator.comparing(PeerStatus::node))
        .toList();
  }

  /// Replaces the servers, and returns those that have changed or left.
  List<Peer> replace(List<Peer> servers) {
    List<Peer> gone = peers().stream().filter(peer -> !servers.contains(peer)).toList();
    gone.forEach(peer -> Objects.requireNonNull(connections.remove(peer.foreignAddress())).close());
    servers.forEach(
        peer -> connections.computeIfAbsent(peer.foreignAddress(), _ -> dialler.apply(peer)));
    return gone;
  }

  List<Peer> peers() {
    return connections.values().stream().map(OutboundConnection::peer).toList();
  }

  Optional<Peer> find(PeerAddress address) {
    return Optional.ofNullable(connections.get(address)).map(OutboundConnection::peer);
  }

  void received(Peer from, byte[] shipment) {
    receiver.accept(from.foreignAddress(), shipment);
  }

  void tick() {
    connections.values().forEach(OutboundConnection::tick);
  }
}
