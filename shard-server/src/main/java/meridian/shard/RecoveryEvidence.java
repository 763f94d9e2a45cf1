package meridian.shard;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.KeyRange;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.participant.leaderless.LeaderlessParticipant;
import meridian.participant.recovery.FastPathRecovery;
import meridian.paxos.Log;
import meridian.state.ShardState;
import meridian.state.StateMessage.Committed;
import meridian.state.StateMessage.Inspect;
import meridian.state.StateMessage.Inspection;
import meridian.storage.CorruptRecord;
import meridian.storage.TxnRecord;

/// What a replica would contribute to a recovery. It includes the unapplied log: a rebuild keeps
/// that, and a restarted replica applies nothing until it has a leader. It also includes the
/// leaderless votes that a rebuild records.
final class RecoveryEvidence {
  private static final int PAGE_OUTCOMES = 2_000;
  private static final int WRITES_SHOWN = 2;
  private static final int KEY_BYTES_SHOWN = 512;

  private final ShardReplica replica;
  private final Inspect request;
  private final ShardState state;
  private final SortedMap<TxnId, TxnPart> voted = new TreeMap<>();
  private final NavigableMap<TxnId, TxnRecord> decided = new TreeMap<>();
  private Timestamp closed;
  private Optional<ShardMap> map;
  private boolean isPartial;

  RecoveryEvidence(ShardReplica replica, Inspect request) {
    this.replica = replica;
    this.request = request;
    this.state = replica.shardState();
    this.closed = state.closedTimestamp();
    this.map = state.map();
    state.prepared().values().forEach(prepared -> addVote(prepared.part()));
    Log log = replica.group().log();
    List<LogEntry> unapplied = new ArrayList<>();
    for (long slot = log.slotFirst(); slot <= log.slotLast(); slot++) {
      for (LogEntry entry : log.get(slot).unbatched()) {
        read(entry.command(), slot > state.slot());
      }
      if (slot > state.slot()) {
        unapplied.add(log.get(slot));
      }
    }
    addLeaderlessVotes(unapplied);
  }

  private void addLeaderlessVotes(List<LogEntry> unapplied) {
    LeaderlessParticipant leaderless = replica.participant().leaderless();
    boolean mayHaveVotes =
        leaderless.voteCount() > 0
            || request.others().filter(others -> !others.votes().isEmpty()).isPresent();
    if (mayHaveVotes && state.isComplete()) {
      try {
        leaderless
            .survivingParts(request.others(), new FastPathRecovery(state, unapplied).validator())
            .forEach(this::addVote);
      } catch (CorruptRecord damaged) {
        isPartial = true;
      }
    }
  }

  /// Returns a replica's last closed timestamp, applied or not, without reading its whole log.
  static Timestamp lastClosed(ShardReplica replica) {
    ShardState state = replica.shardState();
    Log log = replica.group().log();
    for (long slot = log.slotLast(); slot >= log.slotFirst() && slot > state.slot(); slot--) {
      if (log.get(slot).command() instanceof Command.ClosedTimestamp(Timestamp limit)) {
        return Timestamp.max(limit, state.closedTimestamp());
      }
    }
    return state.closedTimestamp();
  }

  private void read(Command command, boolean isUnapplied) {
    if (command instanceof Command.Prepare prepare) {
      addVote(prepare.part());
    } else if (command instanceof Command.Decide decide && voted.containsKey(decide.txn())) {
      decided.put(
          decide.txn(),
          new TxnRecord(decide.txn(), decide.decision(), voted.get(decide.txn()).participants()));
    } else if (command instanceof Command.ClosedTimestamp(Timestamp limit)) {
      closed = Timestamp.max(closed, limit);
    } else if (command instanceof Command.Remap remap && isUnapplied) {
      map = Optional.of(remap.map());
    }
  }

  private void addVote(TxnPart part) {
    voted.put(part.txn(), part);
    part.programs().forEach(program -> voted.put(program.txn(), part));
  }

  Inspection answer() {
    List<TxnRecord> page = request.after().map(this::outcomesAfter).orElse(List.of());
    List<TxnId> missing = request.wanted().stream().filter(this::lacksVote).toList();
    return new Inspection(
        request.shard(),
        request.id(),
        closed,
        map.flatMap(logged -> logged.find(request.shard())).orElse(replica.shard()).range(),
        map.map(logged -> logged.migrations().count()).orElse(0),
        page.stream().flatMap(outcome -> asCommit(outcome).stream()).toList(),
        page.isEmpty() ? Optional.empty() : Optional.of(page.getLast().txn()),
        missing,
        isPartial,
        state.watermark(),
        request.asksForVotes()
            ? Optional.of(replica.participant().leaderless().survivorVotes())
            : Optional.empty());
  }

  private List<TxnRecord> outcomesAfter(TxnId after) {
    NavigableMap<TxnId, TxnRecord> page = new TreeMap<>(decided.tailMap(after, false));
    try {
      List<TxnRecord> stored =
          state.versions().outcomes(Optional.of(after), Timestamp.MAX, PAGE_OUTCOMES);
      stored.forEach(outcome -> page.put(outcome.txn(), outcome));
      if (!stored.isEmpty()) {
        page.tailMap(stored.getLast().txn(), false).clear();
      }
    } catch (CorruptRecord damaged) {
      isPartial = true;
    }
    return page.values().stream().limit(PAGE_OUTCOMES).toList();
  }

  private Optional<Committed> asCommit(TxnRecord outcome) {
    if (outcome.participants().size() < 2
        || !(outcome.decision() instanceof Decision.Commit commit)) {
      return Optional.empty();
    }
    List<KeyRange> writes =
        Stream.ofNullable(voted.get(outcome.txn()))
            .flatMap(part -> part.writes().stream())
            .filter(write -> write.key().size() <= KEY_BYTES_SHOWN)
            .limit(WRITES_SHOWN)
            .map(write -> KeyRange.point(write.key()))
            .toList();
    return Optional.of(new Committed(outcome.txn(), commit.ts(), outcome.participants(), writes));
  }

  private boolean lacksVote(TxnId txn) {
    try {
      return state
          .versions()
          .outcome(txn)
          .map(outcome -> outcome.decision() instanceof Decision.Abort)
          .orElse(!voted.containsKey(txn) && txn.begin().isAfter(state.watermark()));
    } catch (CorruptRecord damaged) {
      isPartial = true;
      return false;
    }
  }
}
