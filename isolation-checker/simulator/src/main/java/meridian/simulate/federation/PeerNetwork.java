package meridian.simulate.federation;

import java.util.ArrayList;
import java.util.List;
import meridian.federation.courier.Courier;
import meridian.federation.courier.PeerAddress;
import meridian.federation.node.ByzantineFault;
import meridian.federation.node.ByzantineNode;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.simulate.kernel.SeededRandom;

/// Carries shipments between two federations, each of which is a [World] of its own. Byzantine
/// servers drop, alter, replay and reflect them.
final class PeerNetwork {
  private static final long DELAY_MICROS_MAX = 150_000;

  private final SeededRandom chance;

  /// Every shipment that a Byzantine server has seen, in either direction.
  private final List<Value> seen = new ArrayList<>();

  private int lossPercent;

  PeerNetwork(SeededRandom chance) {
    this.chance = chance;
  }

  void setLoss(int percent) {
    lossPercent = percent;
  }

  /// Sends what the servers of one federation have for the other.
  void carry(FederatedCluster from, FederatedCluster to) {
    for (NodeId machine : from.servers()) {
      FederatedMachine site = from.site(machine);
      var sender = new PeerAddress(from.plan().first().hash(), site.identity().self());
      for (Courier.Parcel parcel :
          site.node().map(node -> node.courier().takeParcels()).orElse(List.of())) {
        if (from.isHonest(machine)) {
          send(sender, parcel, to);
        } else {
          lie(sender, parcel, to);
        }
      }
    }
  }

  private void lie(PeerAddress sender, Courier.Parcel parcel, FederatedCluster to) {
    seen.add(parcel.shipment());
    List<PeerAddress> everyone =
        to.servers().stream()
            .map(server -> new PeerAddress(to.plan().first().hash(), server))
            .toList();
    Value lie =
        switch (chance.nextInt(3)) {
          case 0 -> chance.pick(seen);
          case 1 -> flipped(parcel.shipment());
          default -> parcel.shipment();
        };
    ByzantineFault fault =
        lie.equals(parcel.shipment())
            ? chance.pick(
                List.of(ByzantineFault.TWINS, ByzantineFault.SILENT, ByzantineFault.GARBAGE))
            : ByzantineFault.OFF;
    ByzantineNode.distort(new Courier.Parcel(everyone, lie), fault)
        .ifPresent(sent -> send(sender, sent, to));
  }

  private Value flipped(Value shipment) {
    byte[] bytes = shipment.toByteArray();
    bytes[chance.nextInt(bytes.length)] ^= (byte) (1 << chance.nextInt(Byte.SIZE));
    return Value.wrap(bytes);
  }

  private void send(PeerAddress sender, Courier.Parcel parcel, FederatedCluster to) {
    for (PeerAddress receiver : parcel.receivers()) {
      if (!to.isHonest(receiver.server())) {
        seen.add(parcel.shipment());
      } else if (!chance.percent(lossPercent)) {
        FederatedMachine site = to.site(receiver.server());
        to.world()
            .after(
                chance.skewed(DELAY_MICROS_MAX),
                () -> deliver(sender, parcel.shipment(), site, to));
      }
    }
  }

  private static void deliver(
      PeerAddress sender, Value shipment, FederatedMachine site, FederatedCluster cluster) {
    if (site.machine().isUp()) {
      site.call(
          (node, now, _) -> {
            long before = node.courier().rejected();
            node.courier().receive(sender, shipment.unsafeBytes(), now);
            if (node.courier().rejected() > before) {
              cluster.count(FederatedCoveragePoint.REFUSED_SHIPMENTS);
            }
          });
    }
  }
}
