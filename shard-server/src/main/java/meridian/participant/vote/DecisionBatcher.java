package meridian.participant.vote;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.node.Effects;
import meridian.participant.group.Group;
import meridian.validation.LockTable;

/// Logs the commit decisions that reach a leader in one turn of the driver as one entry (rule G7).
///
/// Holding a decision only reorders the turn's messages, which the network may do as well. It
/// delays nothing, since a turn's entries are written and sent only at its end.
public final class DecisionBatcher {
  static final int COMMITS_MAX = 64;

  /// Bounds the work of applying one entry. A larger part would gain nothing.
  static final long PART_BYTES_MAX = 4096;

  /// A decision that is not logged yet.
  public record Held(ParticipantMessage.Decided message, NodeId from) {}

  private final Group group;
  private final Leadership leadership;
  private final Map<TxnId, Held> held = new LinkedHashMap<>();

  public DecisionBatcher(Group group, Leadership leadership) {
    this.group = group;
    this.leadership = leadership;
  }

  /// Holds a decision until [#log], and returns true, unless it needs an entry of its own.
  boolean hold(ParticipantMessage.Decided m, NodeId from) {
    boolean isHeld = mayBatch(m);
    if (isHeld) {
      held.put(m.txn(), new Held(m, from));
    }
    return isHeld;
  }

  private boolean mayBatch(ParticipantMessage.Decided m) {
    Optional<Voter> leading = leadership.active();
    return leading.isPresent()
        && Command.CommitBatch.mayContain(m.decision())
        && !group.configuration().isAfterRebuild()
        && !leading.get().claims().areRequired()
        && leading.get().tail().undecided(m.txn()).filter(DecisionBatcher::isPlain).isPresent();
  }

  /// Whether a part can share a slot. Programs, range deletions and blocks are tracked by slot. An
  /// addition fails on a damaged counter, and would leave the entry half applied.
  private static boolean isPlain(TxnPart part) {
    return !part.hasPrograms()
        && part.sizeBytes() <= PART_BYTES_MAX
        && !(part.writes() instanceof WriteBlock)
        && !Loops.any(
            part.writes(), write -> !(write instanceof Write.Put || write instanceof Write.Delete));
  }

  /// Whether the held decisions must be logged before a message is handled. It could otherwise wait
  /// for locks that they release, or be refused because of them.
  public boolean mustPrecede(ParticipantMessage message) {
    if (held.isEmpty() || leadership.voter().isEmpty()) {
      return false;
    }
    Voter leading = leadership.voter().get();
    LockTable locks = leading.tail().locks();
    return switch (message) {
      case ParticipantMessage.Decided m -> held.containsKey(m.txn()) || held.size() >= COMMITS_MAX;
      case ParticipantMessage.PrepareTxn m ->
          leading.waiters() > 0
              || !Collections.disjoint(held.keySet(), locks.conflicts(m.part()).keySet());
      case ParticipantMessage.ReadRequest m ->
          Loops.any(m.ranges(), range -> locks.writesIn(range.keys()));
      default -> true;
    };
  }

  /// Logs the held decisions.
  ///
  /// @return those that can no longer be batched, which the caller must handle again
  public List<Held> log(Effects out) {
    if (held.isEmpty()) {
      return List.of();
    }
    List<Command.Decide> commits = new ArrayList<>();
    List<Held> left = new ArrayList<>();
    for (Held one : held.values()) {
      if (mayBatch(one.message())) {
        commits.add(new Command.Decide(one.message().txn(), one.message().decision()));
      } else {
        left.add(one);
      }
    }
    held.clear();
    if (!commits.isEmpty()) {
      Command command = commits.size() == 1 ? commits.getFirst() : new Command.CommitBatch(commits);
      leadership.active().orElseThrow().append(command, out);
    }
    return List.copyOf(left);
  }
}
