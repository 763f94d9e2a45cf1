package meridian.runtime.grpc;

import java.util.List;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.runtime.Features;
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
        new PeerFrame.Hello(1, new NodeId(2), 3, region, Features.greetingOfNewcomer(), "ab");
    WireWriter messages = new WireWriter();
    PeerFrame.add(messages, message);
    return List.of(
        messages.toByteArray(),
        PeerFrame.ofJoin(hello, new NodeAdmission.Request(region, "host", 1, 2)),
        PeerFrame.ofAdmitted(new NodeAdmission.Granted(hello.node(), "cluster: shop")),
        PeerFrame.ofPing(5));
  }

  public static void decode(byte[] bytes) throws BadMessage {
    PeerFrame.decode(bytes);
  }
}
