package meridian.participant;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import meridian.commit.TxnStatus;
import meridian.log.LogEntry;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.Tables;
import meridian.storage.TxnRecord;
import meridian.validation.VoteReads;

/// What this replica's log and state say of a transaction, whether it leads or not.
final class Records {
  private final Group group;
  private final ShardState shardState;
  private final Leadership leadership;

  /// Votes in the part of the log that is not applied yet.
  private final Map<TxnId, LogEntry> votes = new LinkedHashMap<>();

  /// Whether the log may have changed other than by growing since it was last looked through.
  private boolean changed = true;

  Records(Group group, ShardState shardState, Leadership leadership) {
    this.group = group;
    this.shardState = shardState;
    this.leadership = leadership;
  }

  /// The log has changed other than by growing.
  void changed() {
    changed = true;
  }

  void appended(LogEntry entry) {
    if (!changed) {
      Votes.txn(entry).ifPresent(txn -> votes.put(txn, entry));
    }
  }

  void applied(LogEntry entry) {
    Votes.txn(entry).ifPresent(votes::remove);
  }

  /// What the shard state, which holds chosen entries alone, proves of a transaction. Nothing of
  /// programs while the shard state is pieced together: their inputs may be of later slots (rule
  /// Q2).
  ///
  /// @throws meridian.storage.CorruptRecord if an input is stored damaged here
  Optional<TxnStatus> chosen(TxnId txn) {
    Tables.Prepared undecided = shardState.prepared().get(txn);
    if (undecided != null) {
      return undecided.part().hasPrograms() && !shardState.isWhole()
          ? Optional.empty()
          : Optional.of(
              new TxnStatus.Prepared(
                  undecided.ts(),
                  VoteReads.lockedInputs(undecided.part(), shardState),
                  group.division(undecided.part().participants())));
    }
    return shardState.versions().outcome(txn).map(TxnRecord::decision).map(TxnStatus.Settled::new);
  }

  /// Whether the shard state knows a transaction, also where it cannot tell yet what its programs
  /// read.
  boolean isChosen(TxnId txn) {
    return shardState.prepared().containsKey(txn) || shardState.versions().outcome(txn).isPresent();
  }

  /// The same as `chosen`, but nothing where an input is stored damaged: whoever asks next finds
  /// that out.
  Optional<TxnStatus> chosenIfReadable(TxnId txn) {
    try {
      return chosen(txn);
    } catch (CorruptRecord damaged) {
      return Optional.empty();
    }
  }

  /// The entry about a transaction in the part of the log that is not applied yet.
  Optional<LogEntry> unapplied(TxnId txn) {
    return leadership.voter().isPresent()
        ? leadership.voter().get().tail().about(txn)
        : unappliedVote(txn);
  }

  private Optional<LogEntry> unappliedVote(TxnId txn) {
    if (changed) {
      changed = false;
      votes.clear();
      long first = Math.max(shardState.slot() + 1, group.log().slotFirst());
      for (long slot = first; slot <= group.log().slotLast(); slot++) {
        appended(group.log().get(slot));
      }
    }
    return Optional.ofNullable(votes.get(txn));
  }

  /// Whether a transaction of this id, but with other content, is in the log (rule L7).
  boolean isOtherContent(TxnPart part) {
    Tables.Prepared undecided = shardState.prepared().get(part.txn());
    return (undecided != null && undecided.part().hash() != part.hash())
        || unapplied(part.txn())
            .flatMap(Votes::of)
            .filter(v -> v.hash() != 0 && v.hash() != part.hash())
            .isPresent();
  }
}
