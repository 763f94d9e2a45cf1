package meridian.participant.vote;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import meridian.commit.TxnStatus;
import meridian.entry.LogEntry;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.participant.group.Group;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.ShardMetadata;
import meridian.storage.TxnRecord;
import meridian.validation.PrepareTimeReads;

/// Looks up a transaction in this replica's log and state, at leaders and followers alike.
public final class TxnLookup {
  private final Group group;
  private final ShardState shardState;
  private final Leadership leadership;

  /// Votes in the part of the log that is not applied yet.
  private final Map<TxnId, LogEntry> votes = new LinkedHashMap<>();

  /// Whether the index of votes must be rebuilt, because the log may have changed other than by
  /// appending.
  private boolean changed = true;

  public TxnLookup(Group group, ShardState shardState, Leadership leadership) {
    this.group = group;
    this.shardState = shardState;
    this.leadership = leadership;
  }

  /// Invalidates the index of votes, after the log has changed other than by appending.
  public void changed() {
    changed = true;
  }

  public void appended(LogEntry entry) {
    if (!changed) {
      Votes.txn(entry).ifPresent(txn -> votes.put(txn, entry));
    }
  }

  public void applied(LogEntry entry) {
    Votes.txn(entry).ifPresent(votes::remove);
  }

  /// Returns a transaction's status in the shard state, which reflects only chosen entries. It is
  /// empty for prepared programs while the state is partial, since their inputs could be from later
  /// slots (rule Q2).
  ///
  /// @throws meridian.storage.CorruptRecord if an input is damaged
  public Optional<TxnStatus> chosen(TxnId txn) {
    ShardMetadata.Prepared undecided = shardState.prepared().get(txn);
    if (undecided != null) {
      return undecided.part().hasPrograms() && !shardState.isComplete()
          ? Optional.empty()
          : Optional.of(
              new TxnStatus.Prepared(
                  undecided.ts(),
                  PrepareTimeReads.lockedInputs(undecided.part(), shardState),
                  group.division(undecided.part().participants())));
    }
    return shardState.versions().outcome(txn).map(TxnRecord::decision).map(TxnStatus.Settled::new);
  }

  /// Returns whether the shard state has the transaction, even if its programs' inputs are not
  /// available yet.
  public boolean isChosen(TxnId txn) {
    return shardState.prepared().containsKey(txn) || shardState.versions().outcome(txn).isPresent();
  }

  /// Like [#chosen], but returns empty if an input is damaged. The next query reports the damage.
  public Optional<TxnStatus> chosenIfReadable(TxnId txn) {
    try {
      return chosen(txn);
    } catch (CorruptRecord damaged) {
      return Optional.empty();
    }
  }

  /// The entry about a transaction in the part of the log that is not applied yet.
  Optional<LogEntry> unapplied(TxnId txn) {
    return leadership.voter().isPresent()
        ? leadership.voter().get().tail().lastEntryOf(txn)
        : unappliedVote(txn);
  }

  private Optional<LogEntry> unappliedVote(TxnId txn) {
    if (changed) {
      changed = false;
      votes.clear();
      long first = Math.max(shardState.slot() + 1, group.log().slotFirst());
      for (long slot = first; slot <= group.log().slotLast(); slot++) {
        group.log().get(slot).unbatched().forEach(this::appended);
      }
    }
    return Optional.ofNullable(votes.get(txn));
  }

  /// Whether a transaction of this id, but with other content, is in the log (rule L7).
  boolean isOtherContent(TxnPart part) {
    ShardMetadata.Prepared undecided = shardState.prepared().get(part.txn());
    return (undecided != null && undecided.part().hash() != part.hash())
        || unapplied(part.txn())
            .flatMap(Votes::of)
            .filter(v -> v.hash() != 0 && v.hash() != part.hash())
            .isPresent();
  }
}
