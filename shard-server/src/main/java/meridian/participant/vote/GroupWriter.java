package meridian.participant.vote;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.node.Effects;
import meridian.participant.group.Group;
import meridian.storage.Feature;
import meridian.validation.LogTail;

/// Appends a leader's commands to the log. Between [#open] and [#close], consecutive votes and
/// decisions of small transactions form a group, which takes one slot (rules G7 to G9).
///
/// The voter treats a member as logged at once, so the next one is validated against it. That is
/// safe because the group is in the log before the replica handles any other event.
final class GroupWriter {
  static final int MEMBERS_MAX = 64;

  /// Bounds the work of applying one member. A larger one would gain nothing.
  static final long MEMBER_BYTES_MAX = 4 * 1024;

  static final long GROUP_BYTES_MAX = 16 * 1024;

  private final Group group;
  private final LogTail tail;
  private boolean isOpen;

  /// The commands that will take the slot after the log's last.
  private final List<Command.OfTxn> members = new ArrayList<>();

  private final Set<TxnId> txns = new LinkedHashSet<>();

  /// The keys of which the members store a version.
  private final Set<Key> written = new LinkedHashSet<>();

  private long bytes;

  GroupWriter(Group group, LogTail tail) {
    this.group = group;
    this.tail = tail;
  }

  void open() {
    isOpen = true;
  }

  void close(Effects out) {
    isOpen = false;
    seal(out);
  }

  /// Appends a command, and returns it as an entry of its slot.
  LogEntry append(Command command, Effects out) {
    if (!(isOpen && command instanceof Command.OfTxn step && mayShare(step))) {
      return appendAlone(command, out);
    }
    Optional<TxnPart> part = step.content().or(() -> tail.undecided(step.txn()));
    long size = sizeBytes(step, part);
    if (size > MEMBER_BYTES_MAX || (part.isPresent() && !arePlain(part.get().writes()))) {
      return appendAlone(command, out);
    }
    List<Write> writes = commits(step) ? part.orElseThrow().writes() : List.of();
    if (members.size() == MEMBERS_MAX || bytes + size > GROUP_BYTES_MAX || overlaps(step, writes)) {
      seal(out);
    }
    members.add(step);
    txns.add(step.txn());
    writes.forEach(write -> written.add(write.key()));
    bytes += size;
    return entryOf(step);
  }

  private LogEntry entryOf(Command command) {
    return new LogEntry(group.log().slotLast() + 1, group.logBallot(), command);
  }

  private LogEntry appendAlone(Command command, Effects out) {
    seal(out);
    return group.log().get(group.propose(command, out));
  }

  /// Leaderless periods and rebuilds track votes by their entries, and so form no groups.
  private boolean mayShare(Command.OfTxn step) {
    return (Command.CommitBatch.isPlainCommit(step)
            || (Command.CommitBatch.mayContain(step) && group.isInUse(Feature.VERSION_6)))
        && tail.leaderless().isEmpty()
        && !group.configuration().isAfterRebuild();
  }

  private static boolean commits(Command.OfTxn step) {
    return step instanceof Command.OnePhase
        || step instanceof Command.Decide(TxnId _, Decision.Commit _);
  }

  /// A decision counts with its part, which applying it stores.
  private long sizeBytes(Command.OfTxn step, Optional<TxnPart> part) {
    LogEntry entry = entryOf(step);
    long decided = step instanceof Command.Decide ? part.orElseThrow().sizeBytes() : 0;
    return entry.sizeBytes() + entry.shardsNamed() + decided;
  }

  /// Range deletions and blocks are tracked by slot. An addition fails on a damaged counter, and
  /// would leave the entry half applied.
  private static boolean arePlain(List<Write> writes) {
    return !(writes instanceof WriteBlock) && !Loops.any(writes, write -> !isPlain(write));
  }

  private static boolean isPlain(Write write) {
    return write instanceof Write.Put
        || write instanceof Write.Delete
        || write instanceof Write.Computed;
  }

  /// A slot has at most one step of each transaction, and one version of each key.
  private boolean overlaps(Command.OfTxn step, List<Write> writes) {
    return txns.contains(step.txn()) || Loops.any(writes, write -> written.contains(write.key()));
  }

  private void seal(Effects out) {
    if (members.isEmpty()) {
      return;
    }
    group.propose(members.size() == 1 ? members.getFirst() : new Command.CommitBatch(members), out);
    members.clear();
    txns.clear();
    written.clear();
    bytes = 0;
  }
}
