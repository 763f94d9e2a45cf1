package meridian.runtime.grpc;

import java.util.List;
import java.util.Set;
import meridian.identity.Epoch;
import meridian.identity.Greeting;
import meridian.identity.NodeIdentity;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.runtime.NodeAdmission;
import meridian.wire.BadMessage;
import meridian.wire.WireWriter;

/// Frames between nodes, for tests of other packages.
public final class PeerFrames {
  private PeerFrames() {}

  /// One frame of each kind.
  public static List<byte[]> ofEachKind(Message message) {
    RegionId region = new RegionId("oregon");
    var hello =
        new PeerFrame.Hello(
            1,
            new NodeId(2),
            3,
            region,
            Greeting.of(Set.of(), true, NodeIdentity.member(new NodeId(2), 4, 5)),
            "ab",
            6,
            new NodeId(1),
            new NodeId(7));
    WireWriter messages = new WireWriter();
    PeerFrame.add(messages, message);
    return List.of(
        messages.toByteArray(),
        PeerFrame.ofJoin(
            hello,
            new NodeAdmission.Request(
                region, "host", 1, 2, new NodeAdmission.Replaces.Server(new NodeId(3)))),
        PeerFrame.ofAdmitted(
            new NodeAdmission.Welcome(
                new NodeAdmission.Granted(hello.node(), "cluster: shop"),
                5,
                Epoch.FIRST.next(List.of(hello.node()), 3))),
        PeerFrame.ofPing(5));
  }

  public static void decode(byte[] bytes) throws BadMessage {
    PeerFrame.decode(bytes);
  }
}
