package meridian.simulate;

import java.util.List;
import java.util.function.Consumer;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.sim.Chance;
import meridian.txn.ClientMessage;
import meridian.txn.Output;
import meridian.txn.Session;
import meridian.txn.SessionConfig;

/// A session of a simulated process with its own coordinator.
record InternalClient(NodeId id, Session session) {
  static InternalClient of(NodeId id, long name, Chance chance) {
    return new InternalClient(id, new Session(SessionConfig.of(1), name, chance));
  }

  /// Removes this client's replies from a step's messages, and delivers them.
  void takeReplies(List<Effects.Send> sends) {
    for (var each = sends.iterator(); each.hasNext(); ) {
      Effects.Send send = each.next();
      if (send.to().equals(id)) {
        each.remove();
        session.onReply(0, (ClientMessage.Reply) send.message());
      }
    }
  }

  void sendRequests(Consumer<Input> node) {
    for (Output output : session.takeOutputs()) {
      switch (output) {
        case Output.Open open -> session.onUp(open.endpoint());
        case Output.Send send -> node.accept(new Input.Deliver(id, Timestamp.ZERO, send.request()));
      }
    }
  }
}
