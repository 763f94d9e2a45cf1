package meridian.simulate.federation;

import java.util.List;
import meridian.model.Loops;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.kernel.World;

/// Delays all messages of one server, but by less than the timeout of a view (rule V11).
final class SlowSender implements SimNetwork.Tampering {
  private static final long DELAY_MICROS = 700_000;

  private final World world;
  private final SimNetwork.Tampering links;
  private NodeId slow = NodeId.NONE;

  SlowSender(World world, SimNetwork.Tampering links) {
    this.world = world;
    this.links = links;
  }

  void begin(NodeId server, long micros) {
    world.tally().count("fault: slow sender");
    slow = server;
    world.after(micros, () -> slow = NodeId.NONE);
  }

  @Override
  public List<Long> delays(NodeId from, NodeId to, Message message) {
    List<Long> delays = links.delays(from, to, message);
    return from.equals(slow) && !to.equals(slow)
        ? Loops.map(delays, micros -> micros + DELAY_MICROS)
        : delays;
  }
}
