package meridian.participant.maintenance;

import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.node.Now;
import meridian.state.RangeMaxima;
import meridian.state.ShardState;
import meridian.storage.ShardMetadata;

/// Chooses the timestamps that a leader closes early, because a watch waits for them (rule W8).
public final class WatchTimestampCloser {
  /// The length of a tracking period. A range counts as watched for one to two periods after its
  /// last `CloseWanted` message.
  private static final long PERIOD_MICROS = 25_000_000;

  /// After a follower has asked for a closed timestamp, the leader keeps closing its current time
  /// unasked for this long. A busy watch of several shards would otherwise need a round trip to the
  /// leader for each revision.
  private static final long STEADY_MICROS = 2_000_000;

  private static final long STEADY_INTERVAL_MILLIS = 25;

  private final ShardState shardState;
  private final NavigableSet<Timestamp> wanted = new TreeSet<>();

  /// The watched ranges, by the period in which their `CloseWanted` message arrived.
  private final NavigableMap<Long, RangeMaxima<Boolean>> watched = new TreeMap<>();

  private long steadyUntilMicros = Long.MIN_VALUE;

  public WatchTimestampCloser(ShardState shardState) {
    this.shardState = shardState;
  }

  public void on(
      ParticipantMessage.CloseWanted hint, boolean isFromFollower, Timestamp clock, Now now) {
    watched
        .computeIfAbsent(now.monotonicMicros() / PERIOD_MICROS, period -> new RangeMaxima<>(false))
        .raise(hint.range(), true);
    if (hint.at().isAfter(Timestamp.ZERO)
        && hint.at().isBefore(clock.plusMillis(Limits.AHEAD_MILLIS_MAX))) {
      wanted.add(hint.at());
      if (isFromFollower) {
        steadyUntilMicros = now.monotonicMicros() + STEADY_MICROS;
      }
    }
  }

  /// Called when the leader appends a command. If the command commits watched keys, its timestamp
  /// is scheduled to be closed.
  public void appended(Command command) {
    if (watched.isEmpty()) {
      return;
    }
    if (command instanceof Command.OnePhase commit && isWatched(commit.part())) {
      wanted.add(commit.ts());
    } else if (command instanceof Command.Decide decide
        && decide.decision() instanceof Decision.Commit commit) {
      ShardMetadata.Prepared vote = shardState.prepared().get(decide.txn());
      if (vote == null || isWatched(vote.part())) {
        wanted.add(commit.ts());
      }
    }
  }

  /// Removes and returns the timestamp to close now. Timestamps beyond the clock's current
  /// millisecond stay queued, since closing one would force later votes to use future timestamps.
  Optional<Timestamp> takeDue(Timestamp clock, Timestamp logged, Now now) {
    if (watched.isEmpty()) {
      return Optional.empty();
    }
    watched.headMap(now.monotonicMicros() / PERIOD_MICROS - 1).clear();
    if (now.monotonicMicros() < steadyUntilMicros
        && logged.isBefore(clock.minusMillis(STEADY_INTERVAL_MILLIS))) {
      wanted.add(clock);
    }
    Optional<Timestamp> due = Optional.ofNullable(wanted.lower(clock.plusMillis(1)));
    due.ifPresent(last -> wanted.headSet(last, true).clear());
    return due.filter(logged::isBefore);
  }

  /// Forgets all watched ranges and requested timestamps. Called when this replica stops leading.
  public void clear() {
    watched.clear();
    wanted.clear();
  }

  private boolean isWatched(TxnPart part) {
    if (watched.isEmpty()) {
      return false;
    }
    for (Write write : part.writes()) {
      for (RangeMaxima<Boolean> keys : watched.values()) {
        if (write instanceof Write.DeleteRange
            || write instanceof Write.Staged
            || keys.at(write.key())) {
          return true;
        }
      }
    }
    return false;
  }
}
