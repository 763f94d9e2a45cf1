package meridian.participant.maintenance;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.LeaderTask;
import meridian.participant.group.Settings;
import meridian.participant.vote.Leadership;
import meridian.participant.vote.Voter;
import meridian.state.ProgramEffects;
import meridian.state.ShardState;
import meridian.storage.Version;
import meridian.validation.ScanBudget;

/// Deletes the keys whose deadline has passed, for one ballot of a leader. Each step is an ordinary
/// single-shard transaction, so that readers, watches and migrations need not know of expiry (rule
/// X2).
public final class KeyExpirer implements LeaderTask {
  private static final long STEP_MILLIS = 20;
  private static final int DELETED_PER_STEP = 1_000;
  private static final int SCANNED_PER_STEP = 2_000;
  private static final long RESERVED_MILLIS = 1_000;
  private static final long REPAIR_MILLIS = 1_000;

  private final Settings settings;
  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private final Leadership leadership;
  private final RandomGenerator random;
  private final ExpiryQueue deadlines;

  /// The expired keys that were locked, with the ids of the reservations that prevent further locks
  /// (rule X4).
  private final Map<Key, TxnId> reserved = new TreeMap<>();

  /// In a leaderless shard, the deletion that waits for the replicas to report any conflicting
  /// votes (rule O6).
  private Optional<TxnPart> claimed = Optional.empty();

  private long nextStepMicros;
  private long nextScanMicros;
  private long deletions;

  public KeyExpirer(
      Settings settings,
      Group group,
      ShardState shardState,
      Voter voter,
      Leadership leadership,
      RandomGenerator random) {
    this.settings = settings;
    this.group = group;
    this.shardState = shardState;
    this.voter = voter;
    this.leadership = leadership;
    this.random = random;
    this.deadlines = new ExpiryQueue(shardState, ExpiryQueue.BYTES_MAX);
  }

  public long deletions() {
    return deletions;
  }

  /// Queues the key deadlines that an applied entry sets. The leader's log tail must still hold the
  /// effects of the entry's programs.
  ///
  /// @param settled the transaction part that the entry committed or aborted, if any
  @Override
  public void applied(LogEntry entry, Optional<TxnPart> settled, Effects out) {
    if (!shardState.hasLifetimes()) {
      return;
    }
    if (entry.command() instanceof Command.OnePhase done) {
      committed(done.part(), done.ts());
    } else if (entry.command() instanceof Command.Decide(var _, Decision.Commit commit)) {
      committed(settled.orElseThrow(), commit.ts());
    } else if (entry.command() instanceof Command.InstallStage step) {
      for (Write row : Write.unlessBlock(step.rows())) {
        voter
            .tail()
            .unapplied(row.key())
            .ifPresent(last -> note(row.key(), last.lifetime(), last.ts()));
      }
    } else if (entry.command() instanceof Command.Remap) {
      deadlines.rescan();
    }
  }

  private void committed(TxnPart part, Timestamp ts) {
    for (Write write :
        voter.tail().effects(part.txn()).map(ProgramEffects::writes).orElse(part.writes())) {
      if (write instanceof Write.Put put) {
        note(put.key(), put.lifetime().committedAt(ts), ts);
      } else if (write instanceof Write.Delete) {
        note(write.key(), Lifetime.none(), ts);
      }
    }
  }

  /// Deletes the next batch of expired keys, if a step is due.
  ///
  /// @throws CorruptRecord if a stored version is damaged
  @Override
  public void tick(Timestamp clock, Now now, Effects out) {
    if (leadership.isInDoubt()) {
      return;
    }
    if (!shardState.hasLifetimes() || now.monotonicMicros() < nextStepMicros || !mayDelete(clock)) {
      return;
    }
    nextStepMicros = now.monotonicMicros() + STEP_MILLIS * 1_000;
    if (claimed.isEmpty()) {
      SortedSet<Key> expired = expired(clock);
      if (expired.isEmpty()) {
        return;
      }
      if (!voter.claims().areRequired()) {
        delete(newId(clock), expired, clock, out);
        return;
      }
      claimed = Optional.of(deletion(newId(clock), expired, clock));
    }
    deleteOnceClaimed(claimed.get(), clock, out);
  }

  /// Carries out a planned deletion in a leaderless shard, once any conflicting leaderless votes
  /// are logged. The keys are checked again, because those votes may have renewed or locked some of
  /// them.
  private void deleteOnceClaimed(TxnPart planned, Timestamp clock, Effects out) {
    var claim = Command.ClaimTxn.of(planned);
    if (!voter.claims().isSettled(claim)) {
      voter.claims().claim(claim, out);
      return;
    }
    claimed = Optional.empty();
    if (voter.claims().areRequired() && planned.txn().begin().isAfter(voter.tail().watermark())) {
      delete(
          planned.txn(),
          planned.writes().stream()
              .map(Write::key)
              .filter(key -> isStillExpired(key, clock))
              .toList(),
          clock,
          out);
    }
  }

  private boolean isStillExpired(Key key, Timestamp clock) {
    return newestOwned(key).filter(version -> isDue(version.lifetime(), clock)).isPresent()
        && !reserveIfLocked(key, clock);
  }

  private void delete(TxnId txn, Collection<Key> expired, Timestamp clock, Effects out) {
    if (!expired.isEmpty()) {
      voter.commitOwn(deletion(txn, expired, clock), out);
      expired.forEach(key -> note(key, Lifetime.none(), clock));
      deletions += expired.size();
    }
  }

  /// Returns whether a key expires, or a scan for deadlines is due, by `time`.
  public boolean hasWorkBy(Timestamp time) {
    return shardState.hasLifetimes()
        && (deadlines.firstDue(time).isPresent() || deadlines.needsScan(time));
  }

  public boolean isScanning(Timestamp clock) {
    return shardState.hasLifetimes() && deadlines.needsScan(clock) && mayDelete(clock);
  }

  /// Takes one step of the scan for deadlines, if one is due.
  ///
  /// @throws CorruptRecord if a version that it reads is damaged
  public void scan(Timestamp clock, Now now) {
    if (now.monotonicMicros() < nextScanMicros || !isScanning(clock)) {
      return;
    }
    nextScanMicros = now.monotonicMicros() + STEP_MILLIS * 1_000;
    deadlines.scan(
        shardState.ownership().keys().orElse(KeyRange.ALL), budget(SCANNED_PER_STEP), clock);
  }

  private boolean mayDelete(Timestamp clock) {
    return group.mayPropose()
        && shardState.isComplete()
        && group.hasMemoryForEntries()
        && group.log().slotLast() - shardState.slot() <= settings.unappliedMax()
        && clock.isAfter(voter.tail().watermark());
  }

  /// Returns the next expired keys that can be deleted, taking unapplied log entries into account.
  private SortedSet<Key> expired(Timestamp clock) {
    SortedSet<Key> expired = new TreeSet<>();
    ScanBudget budget = budget(DELETED_PER_STEP);
    while (!budget.isSpent() && deadlines.firstDue(clock).isPresent()) {
      Key key = deadlines.firstDue(clock).orElseThrow();
      // Postpone the key before reading it, so that a damaged key does not block the others.
      deadlines.set(key, clock.plusMillis(REPAIR_MILLIS));
      Optional<Version> newest = newestOwned(key);
      budget.visited(key.size() + newest.flatMap(Version::value).map(Value::size).orElse(0));
      Lifetime lifetime = newest.map(Version::lifetime).orElse(Lifetime.none());
      if (isDue(lifetime, clock)) {
        deadlines.set(key, clock.plusMillis(1));
        if (!voter.isClosed(key) && !reserveIfLocked(key, clock)) {
          expired.add(key);
        }
      } else {
        note(key, lifetime, clock);
      }
    }
    return expired;
  }

  private Optional<Version> newestOwned(Key key) {
    return isOwned(key) ? voter.tail().latest(key) : Optional.empty();
  }

  /// Returns whether this shard owns a key in both its state and its log. A migration's target must
  /// not expire its copy of a key that the source may still renew (rule X3).
  private boolean isOwned(Key key) {
    KeyRange point = KeyRange.point(key);
    return !shardState.ownership().lacks(point) && !voter.tail().ownership().lacks(point);
  }

  /// Reserves a locked key against new transactions, so that overlapping locks cannot postpone its
  /// expiry indefinitely.
  private boolean reserveIfLocked(Key key, Timestamp clock) {
    TxnPart alone = deletion(reserved.getOrDefault(key, newId(clock)), List.of(key), clock);
    boolean isLocked = voter.isLocked(alone);
    if (isLocked) {
      reserved.put(key, alone.txn());
      voter.reserve(alone);
    }
    return isLocked;
  }

  private void note(Key key, Lifetime lifetime, Timestamp time) {
    lifetime.deadline().ifPresentOrElse(at -> deadlines.set(key, at), () -> deadlines.remove(key));
    if (!isDue(lifetime, time)) {
      Optional.ofNullable(reserved.remove(key)).ifPresent(voter::release);
    }
  }

  private static boolean isDue(Lifetime lifetime, Timestamp time) {
    return lifetime.deadline().filter(at -> !at.isAfter(time)).isPresent();
  }

  private TxnPart deletion(TxnId txn, Collection<Key> keys, Timestamp clock) {
    ShardId shard = shardState.shard();
    return TxnPart.of(
        txn,
        shard,
        clock,
        clock.plusMillis(RESERVED_MILLIS),
        NodeId.NONE,
        List.of(shard),
        List.of(),
        keys.stream().<Write>map(Write.Delete::new).toList());
  }

  /// Returns a new transaction id. The top bit distinguishes it from the ids that servers give
  /// their batches.
  private TxnId newId(Timestamp clock) {
    return new TxnId(clock, random.nextLong() | Long.MIN_VALUE, group.log().slotLast(), 0);
  }

  private ScanBudget budget(int keysMax) {
    return new ScanBudget(Math.min(keysMax, settings.budgets().scanKeysMax()));
  }
}
