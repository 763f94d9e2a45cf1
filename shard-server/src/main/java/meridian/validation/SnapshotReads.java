package meridian.validation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.model.EtcdSpace;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.RangeMaxima;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.ShardMetadata;
import meridian.txn.Reading;

/// Serves reads as of a timestamp, at any replica and without contacting another (rule S8).
///
/// A replica can serve timestamps up to its applied closed timestamp. Every vote logged after that
/// entry, in any ballot, has a higher timestamp (rule K2), and every earlier vote precedes it in
/// this log (rule P1). So each write at or below the closed timestamp is either applied or
/// undecided here, and a read waits for the undecided ones. The replica need not know the leader,
/// since applied entries are never undone.
public final class SnapshotReads {
  /// A read that is blocked for this long is refused.
  private static final long WAIT_MICROS = 5_000_000;

  /// How often waiting reads are rechecked while nothing is applied.
  private static final long RECHECK_MICROS = 100_000;

  /// The operations that depend on the shard's replication protocol.
  public interface Host {
    /// Returns the ballot of a leader to which a blocked read can be redirected, since that leader
    /// can close its timestamp sooner. Returns empty if reads should wait here.
    Optional<Ballot> leaderElsewhere();

    /// Returns the slot number that pages of the applied state report.
    long pageSlot();

    /// Returns the oldest timestamp for a read. A replica may keep more than its log requires.
    default Timestamp horizon(ShardState state, ParticipantMessage.ReadRequest request) {
      return state.horizon();
    }

    /// Whether another reply may be built now. If not, call [SnapshotReads#changed] once it may.
    default boolean hasRoom() {
      return true;
    }

    /// Called when a read of etcd's key space begins to wait for its timestamp to be closed.
    default void requestClosing(Timestamp at, Effects out) {}

    /// Reports the pages of a reply.
    default void served(List<Reading.Page> pages) {}
  }

  private record Waiting(ParticipantMessage.ReadRequest request, NodeId from, long sinceMicros) {}

  private final ShardId shard;
  private final int waitersMax;
  private final WorkLimits budgets;
  private final Host host;
  private final ShardState shardState;

  private List<Waiting> waiting = new ArrayList<>();

  /// Whether a waiting read may have become unblocked, and when the waiting reads were last
  /// checked.
  private boolean dirty;

  private long checkedMicros;
  private Optional<CorruptRecord> damage = Optional.empty();

  public SnapshotReads(ShardState shardState, int waitersMax, WorkLimits budgets, Host host) {
    this.shard = shardState.shard();
    this.waitersMax = waitersMax;
    this.budgets = budgets;
    this.host = host;
    this.shardState = shardState;
  }

  /// Answers, redirects or queues a request for this shard's keys.
  public void on(ParticipantMessage.ReadRequest request, NodeId from, Now now, Effects out) {
    if (answer(request, from, out)) {
      return;
    }
    Optional<Ballot> leader = host.leaderElsewhere();
    boolean isElsewhere =
        request.mode() != Reading.Mode.NEAREST && leader.isPresent() && !isClosed(request);
    if (isElsewhere) {
      out.send(
          from,
          new CoordinatorMessage.NotLeader(
              shard, leader.orElseThrow(), Optional.empty(), request.id()));
    } else if (waiting.size() >= waitersMax) {
      refuse(request, from, "too many reads are waiting here", out);
    } else {
      waiting.add(new Waiting(request, from, now.monotonicMicros()));
      if (!isClosed(request) && readsEtcdSpace(request)) {
        host.requestClosing(request.at(), out);
      }
    }
  }

  /// Other reads share the periodic closing, since each early one costs a log entry (rule K28).
  private static boolean readsEtcdSpace(ParticipantMessage.ReadRequest request) {
    return Loops.any(request.ranges(), range -> range.keys().start().startsWith(EtcdSpace.ROOT));
  }

  /// Whether a copy of this request is waiting.
  public boolean isWaiting(ParticipantMessage.ReadRequest request, NodeId from) {
    return waiting.stream()
        .anyMatch(read -> read.request().id() == request.id() && read.from().equals(from));
  }

  private void refuse(
      ParticipantMessage.ReadRequest request, NodeId from, String why, Effects out) {
    out.send(from, new CoordinatorMessage.ReadRefused(shard, request.id(), why));
  }

  /// Schedules a recheck of the waiting reads, for example after an entry was applied.
  public void changed() {
    dirty = true;
  }

  /// Returns the largest timestamp that a waiting read needs to be closed, or zero.
  public Timestamp wanted() {
    Timestamp wanted = Timestamp.ZERO;
    for (Waiting read : waiting) {
      wanted = Timestamp.max(wanted, isClosed(read.request()) ? wanted : read.request().at());
    }
    return wanted;
  }

  /// Serves the waiting reads that are no longer blocked, and refuses those that have timed out.
  public void serveWaiting(Now now, Effects out) {
    boolean due = dirty || now.monotonicMicros() - checkedMicros >= RECHECK_MICROS;
    if (waiting.isEmpty() || !due) {
      return;
    }
    dirty = false;
    checkedMicros = now.monotonicMicros();
    List<Waiting> before = waiting;
    waiting = new ArrayList<>();
    for (Waiting read : before) {
      if (answer(read.request(), read.from(), out)) {
        continue;
      }
      if (now.monotonicMicros() - read.sinceMicros() > WAIT_MICROS) {
        String what =
            isClosed(read.request()) ? "an undecided transaction" : "its timestamp to be closed";
        refuse(read.request(), read.from(), "the snapshot read is still waiting for " + what, out);
      } else {
        waiting.add(read);
      }
    }
  }

  /// Whether no vote at or below the read's timestamp will be applied any more.
  private boolean isClosed(ParticipantMessage.ReadRequest request) {
    return !request.at().isAfter(shardState.closedTimestamp());
  }

  private boolean answer(ParticipantMessage.ReadRequest request, NodeId from, Effects out) {
    // Timestamps closed here after a migration do not cover the target's writes to the migrated
    // keys (rule H5).
    if (request.ranges().stream().anyMatch(range -> shardState.ownership().lacks(range.keys()))) {
      refuse(request, from, "some of these keys have migrated to another shard", out);
      return true;
    }
    Timestamp horizon = host.horizon(shardState, request);
    if (request.at().isBefore(horizon)) {
      out.send(from, new CoordinatorMessage.ReadTooOld(shard, request.id(), horizon));
      return true;
    }
    if (!host.hasRoom()) {
      return false;
    }
    // A partial state must not be read, since it has only some effects of later slots.
    if (!shardState.isComplete() || !isClosed(request) || isAnyUndecided(request)) {
      return false;
    }
    serve(request, from, out);
    return true;
  }

  /// Returns whether an undecided transaction writes the requested keys, and may commit at or below
  /// the read's timestamp.
  private boolean isAnyUndecided(ParticipantMessage.ReadRequest request) {
    Predicate<List<Write>> isRead =
        RangeMaxima.writesTo(request.ranges().stream().map(range -> range.keys()));
    for (ShardMetadata.Prepared prepared : shardState.prepared().values()) {
      if (!prepared.ts().isAfter(request.at())) {
        if (isRead.test(prepared.part().writes())) {
          return true;
        }
      }
    }
    return false;
  }

  private void serve(ParticipantMessage.ReadRequest request, NodeId from, Effects out) {
    List<Reading.Page> pages = new ArrayList<>();
    Timestamp deletion = Timestamp.ZERO;
    long bytes = 0;
    ScanBudget budget = new ScanBudget(budgets);
    try {
      for (Reading.Range range : request.ranges()) {
        if (bytes >= Limits.PAGE_BYTES_MAX || budget.isSpent()) {
          break; // The coordinator requests the remaining ranges again.
        }
        PageBuilder builder = new PageBuilder(range, budget);
        builder.fill(keys -> shardState.scanAsOf(keys, range.reverse(), request.at(), builder));
        long slot = host.pageSlot();
        pages.add(builder.page(shard, request.generation(), slot));
        deletion = Timestamp.max(deletion, builder.newestDeletion());
        bytes += builder.bytes();
      }
    } catch (CorruptRecord damaged) {
      damage = Optional.of(damaged);
      out.send(from, CoordinatorMessage.ReadRefused.damaged(shard, request.id(), false));
      return;
    }
    host.served(pages);
    out.send(
        from,
        new CoordinatorMessage.ReadReply(shard, request.id(), pages, false, Ballot.ZERO, deletion));
  }

  /// Returns and clears a damaged record that was found since the last call.
  public Optional<CorruptRecord> takeDamage() {
    Optional<CorruptRecord> met = damage;
    damage = Optional.empty();
    return met;
  }
}
