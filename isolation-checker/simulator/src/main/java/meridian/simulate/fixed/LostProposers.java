package meridian.simulate.fixed;

import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.LogEntry;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.paxos.PaxosMessage;
import meridian.simulate.fault.MessageFaults;
import meridian.simulate.fault.TargetedFaults;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.World;

/// Destroys a leader just after it proposes a configuration that keeps it and adds a member. The
/// next leader is elected by the previous members, and may have no majority in the new
/// configuration until it replicates to the added member (rule N10).
final class LostProposers implements Observer {
  private final World world;
  private final MessageFaults messageFaults;
  private final TargetedFaults targetedFaults;

  LostProposers(World world, MessageFaults messageFaults, TargetedFaults targetedFaults) {
    this.world = world;
    this.messageFaults = messageFaults;
    this.targetedFaults = targetedFaults;
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    if (messageFaults.isActive() && message instanceof PaxosMessage.Accept m) {
      for (LogEntry entry : m.entries()) {
        if (entry.slot() > m.chosenThrough()
            && entry.command() instanceof Command.Configure(Configuration next)
            && next.isMember(from)
            && !next.before().containsAll(next.members())) {
          world.after(0, () -> destroy(from));
        }
      }
    }
  }

  private void destroy(NodeId leader) {
    if (targetedFaults.destroy(leader)) {
      world.tally().count("fault: lost proposer");
    }
  }
}
