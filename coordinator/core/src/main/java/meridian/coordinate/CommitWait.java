package meridian.coordinate;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Holds an answer back until every clock of the cluster is past the newest version that it reveals
/// (rule K5). Whoever reads as of his own clock after that, wherever he is, sees the version.
/// Without a clock bound nothing is ever held.
///
/// It does not matter how a client comes to know of a version: by having written it, by asking how
/// that ended, or by reading it at whatever level.
final class CommitWait {
  private record Held(NodeId client, ClientMessage.Reply answer) {}

  private ClockBound bound;

  /// By the newest timestamp that they reveal.
  private final NavigableMap<Timestamp, List<Held>> held = new TreeMap<>();

  CommitWait(ClockBound bound) {
    this.bound = bound;
  }

  /// From now on, for what is held too.
  void waitFor(ClockBound other) {
    bound = other;
  }

  /// Answers a client, now or later.
  ///
  /// @param revealed the newest timestamp of all that the answer tells of; zero if of nothing
  void answer(NodeId client, ClientMessage.Reply answer, Timestamp revealed, Now now, Effects out) {
    if (bound.isPast(revealed, now)) {
      out.send(client, answer);
    } else {
      held.computeIfAbsent(revealed, ts -> new ArrayList<>()).add(new Held(client, answer));
    }
  }

  /// Some time has passed.
  void release(Now now, Effects out) {
    while (!held.isEmpty() && bound.isPast(held.firstKey(), now)) {
      for (Held due : held.pollFirstEntry().getValue()) {
        out.send(due.client(), due.answer());
      }
    }
  }

  /// The newest timestamp that some pages reveal.
  ///
  /// @param deletion the largest one of a key that they leave out
  static Timestamp newest(List<Reading.Page> pages, Timestamp deletion) {
    Timestamp newest = deletion;
    for (Reading.Page page : pages) {
      for (Reading.Row row : page.rows()) {
        newest = Timestamp.max(newest, row.version());
      }
    }
    return newest;
  }
}
