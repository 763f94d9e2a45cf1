package meridian.explore;

import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import meridian.log.Ballot;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;

/// Something that happens to one node.
sealed interface Happening {
  /// A message arrives. Compared by identity, which is quick: `Letters` makes one of each.
  final class Arrives implements Happening {
    private final NodeId from;
    private final Message message;

    private Arrives(NodeId from, Message message) {
      this.from = from;
      this.message = message;
    }

    NodeId from() {
      return from;
    }

    Message message() {
      return message;
    }

    @Override
    public String toString() {
      return from + ": " + message;
    }
  }

  /// All the arrivals that were met.
  final class Letters {
    private record Content(NodeId from, Message message) {}

    private final ConcurrentHashMap<Content, Arrives> known = new ConcurrentHashMap<>();

    Arrives of(NodeId from, Message message) {
      return known.computeIfAbsent(
          new Content(from, message), content -> new Arrives(from, message));
    }

    /// What is left of an Accept for a receiver who will only refuse it.
    Arrives bare(NodeId from, PaxosMessage.Accept accept) {
      return of(
          from,
          new PaxosMessage.Accept(
              accept.shard(), accept.ballot(), 0, 0, Ballot.ZERO, List.of(), 0, 0, 0));
    }
  }

  /// Time passes, with whatever is due by then: a follower has heard of no leader for too long, a
  /// coordinator of no answer.
  record Waits() implements Happening {}

  /// It learns a map, or gets an operator's order.
  record Gets(Input input) implements Happening {}

  /// A coordinator ends for good. What it has sent still arrives.
  record Dies() implements Happening {}

  /// Its disk answers no more: what it writes from now on will be lost, and what waits for that is
  /// never said. It does not notice.
  record Stalls() implements Happening {}

  /// Its process ends and starts again, from what is on the disk.
  record Restarts() implements Happening {}
}
