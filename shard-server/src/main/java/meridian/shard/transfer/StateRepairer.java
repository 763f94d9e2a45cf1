package meridian.shard.transfer;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.entry.Ballot;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.StateMessage;
import meridian.state.StateMessage.Cursor;
import meridian.state.StateMessage.SnapshotChunk;
import meridian.storage.CorruptRecord;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;

/// Replaces damaged parts of the stored state with a peer's, one chunk at a time (rule M3). A
/// repair is a state transfer that starts at the damage, and ends once it has passed it.
public final class StateRepairer {
  private static final long RETRY_MICROS = 1_000_000;

  /// The most requests that are sent for one chunk before a flush may pass.
  private static final int TRIES_MAX = 8;

  /// Damage counts as unrepairable after this many requests without a usable answer.
  private static final int FAILURES_MAX = 3;

  /// Failed requests are forgotten once their damage has not been requested for this long.
  private static final long FAILURES_MICROS = 60_000_000;

  /// The silence of all peers is forgotten sooner, since it stands for damage of any extent.
  private static final long SILENCE_MICROS = 5_000_000;

  /// A repair that goes on after this many chunks counts as long.
  private static final int QUICK_CHUNKS_MAX = 4;

  private record Failures(int count, long lastMicros) {
    static final Failures NONE = new Failures(0, 0);

    Failures plusOne(long micros) {
      return new Failures(Math.min(FAILURES_MAX, count + 1), micros);
    }
  }

  /// Damage that is being repaired.
  ///
  /// @param from the start of the part that remains
  private record Repair(StateExtent extent, Cursor from) {
    static Repair of(StateExtent extent) {
      return new Repair(extent, Cursor.before(extent));
    }
  }

  /// A request for the rest of the repair, from a state that is no older than `slot`.
  ///
  /// @param tries how often the chunk has been requested
  private record Request(long slot, long untilMicros, int tries) {}

  /// The keys of a parcel that this node lacks (rule H18).
  ///
  /// @param slot the slot of the attachment, which the peer must have stored
  /// @param rest empty while the last chunk is being stored
  private record Fetch(long slot, Optional<Repair> rest) {}

  private final ShardId shard;
  private final Supplier<List<NodeId>> peers;
  private final StateReader state;
  private final LongSupplier attachedSlot;
  private Optional<Repair> repair = Optional.empty();
  private Optional<Request> request = Optional.empty();
  private Optional<Fetch> fetch = Optional.empty();
  private final Map<StateExtent, Failures> failures = new LinkedHashMap<>();

  /// The latest requests, for any extents, that no peer with a current state has answered.
  private Failures silence = Failures.NONE;

  /// Damage that a read or a transfer has met, and whose repair could not start at once. The store
  /// may not know of it.
  private Optional<StateExtent> wanted = Optional.empty();

  /// The nearest position at which a peer's own damage ends, if one has refused the request.
  private Optional<Cursor> pastRefusal = Optional.empty();

  /// The damage at which applying has stopped, and the peers that have lost its end too, or the
  /// next keys of a fetch.
  private Optional<StateExtent> blocking = Optional.empty();

  private final SortedSet<NodeId> refusers = new TreeSet<>();

  /// Whether all other members have. A silent one may still have the rows (rule M33).
  private boolean isBlockedByLoss;

  /// The number of chunks that the unfinished repair has received.
  private int chunks;

  /// How often to request a chunk. It doubles after each failure, since a flush makes the answer of
  /// a slow peer too old, and starts again at one, since no peer may have the chunk.
  private int triesMax = 1;

  private long pollAtMicros;
  private int polls;
  private long damageCount;
  private long repairsStored;

  /// @param attachedSlot the last attachment, whose versions are stored before its slot is flushed
  public StateRepairer(
      ShardId shard, Supplier<List<NodeId>> peers, StateReader state, LongSupplier attachedSlot) {
    this.attachedSlot = attachedSlot;
    this.shard = shard;
    this.peers = peers;
    this.state = state;
  }

  /// Returns how often a read or a scrub found damage. Damage counts each time until it is
  /// repaired.
  public long damageCount() {
    return damageCount;
  }

  /// Returns the number of repairs that have been stored.
  public long repairsStored() {
    return repairsStored;
  }

  /// Called when a chunk is durable.
  ///
  /// @return whether it was the last of a fetch
  public boolean repaired() {
    repairsStored += fetch.isEmpty() ? 1 : 0;
    boolean isFetched = fetch.filter(running -> running.rest().isEmpty()).isPresent();
    fetch = fetch.filter(_ -> !isFetched);
    return isFetched;
  }

  /// Replaces some keys with those of a peer that has stored a slot, unless that is under way.
  /// Unlike a repair, it continues where it has stopped, however often peers fail to answer.
  public void fetch(KeyRange keys, long slot) {
    if (fetch.isEmpty()) {
      var extent = new StateExtent.Versions(RowSpan.of(keys));
      fetch = Optional.of(new Fetch(slot, Optional.of(Repair.of(extent))));
      refusers.clear();
      abandon();
    }
  }

  /// Records the damage that the next entry has met, or that it has met none.
  public void blockedBy(Optional<StateExtent> damaged) {
    if (!damaged.equals(blocking)) {
      blocking = damaged;
      refusers.clear();
      isBlockedByLoss = false;
    }
  }

  /// Whether the next entry waits for rows that only a snapshot may be able to pass.
  public boolean mayNeedSnapshot() {
    return fetch.isPresent() || isBlockedByLoss;
  }

  /// Whether all other members have lost the rows that the next entry needs.
  public boolean isBlockedByLoss() {
    return isBlockedByLoss;
  }

  /// Returns the known damage that includes a position, if there is any.
  public Optional<StateExtent> damageAt(Cursor position) {
    return Stream.concat(blocking.stream(), state.damage(shard).stream().map(CorruptRecord::extent))
        .filter(extent -> !position.isBefore(Cursor.before(extent)) && position.isWithin(extent))
        .reduce(
            (first, next) ->
                Cursor.after(first).filter(end -> end.isWithin(next)).isPresent() ? next : first);
  }

  /// Whether refusals have shown that the next entry's rows will not come. A fetch that is merely
  /// slow or cut off may still succeed.
  public boolean isRefused(NodeId leader) {
    return isBlockedByLoss || (fetch.isPresent() && refusers.contains(leader));
  }

  private boolean isOfFetch() {
    return repair.equals(fetch.flatMap(Fetch::rest));
  }

  public void cancelFetch() {
    fetch = Optional.empty();
    abandon();
  }

  /// Schedules a repair ahead of those that nobody waits for. Unrepairable damage waits for its
  /// turn instead, or its readers would prevent all other repairs (rule M33).
  public void found(CorruptRecord damaged) {
    damageCount++;
    if (repair.isEmpty() && !isUnrepairable(damaged.extent())) {
      repair = Optional.of(Repair.of(damaged.extent()));
    } else if (urgent().isEmpty()) {
      wanted = Optional.of(damaged.extent());
    }
  }

  private Optional<StateExtent> urgent() {
    return wanted.filter(extent -> !isUnrepairable(extent));
  }

  /// Whether no reachable peer seems to have an intact and current copy of a damaged extent.
  public boolean isUnrepairable(StateExtent damaged) {
    return peers.get().isEmpty()
        || failures.getOrDefault(damaged, Failures.NONE).count() >= FAILURES_MAX;
  }

  /// Whether all peers seem to be down or behind, so that no damage at all can be repaired.
  public boolean lacksCurrentPeer() {
    return silence.count() >= FAILURES_MAX;
  }

  /// Whether a repair has taken many chunks, and needs more.
  public boolean isProlonged() {
    return chunks >= QUICK_CHUNKS_MAX;
  }

  /// Whether regular flushes should wait, since they would make the awaited chunk too old.
  public boolean isAwaitingChunk() {
    return request.isPresent();
  }

  public void abandon() {
    repair = Optional.empty();
    request = Optional.empty();
    pastRefusal = Optional.empty();
  }

  /// Asks all peers for the next chunk of a repair. No flush may be in progress.
  public void requestIfDue(ShardMetadata flushed, Ballot ballot, Now now, Effects out) {
    if (request.filter(asked -> now.monotonicMicros() < asked.untilMicros()).isPresent()) {
      return;
    }
    countFailure(now);
    int tries = request.map(Request::tries).orElse(0);
    if (tries == triesMax) {
      // Giving up lets a flush through, and other damage have its turn.
      triesMax = triesMax < TRIES_MAX ? 2 * triesMax : 1;
      // Peers may have the rest of the extent, although none has its start (rule M33).
      Optional<Repair> rest =
          pastRefusal
              .filter(_ -> !isOfFetch() && urgent().isEmpty())
              .map(from -> new Repair(repair.orElseThrow().extent(), from));
      abandon();
      repair = rest;
      return;
    }
    repair = repair.or(() -> fetch.flatMap(Fetch::rest));
    if (repair.isEmpty() && now.monotonicMicros() >= pollAtMicros) {
      pollAtMicros = now.monotonicMicros() + RETRY_MICROS;
      repair = urgent().or(this::nextInTurn).map(Repair::of);
      wanted = Optional.empty();
    }
    if (repair.isPresent() && !peers.get().isEmpty()) {
      request =
          Optional.of(
              new Request(slotShown(flushed), now.monotonicMicros() + RETRY_MICROS, tries + 1));
      var asking =
          StateMessage.SnapshotFetch.ofRepair(
                  shard, ballot, slotShown(flushed), repair.get().from())
              .acceptingGaps(isOfFetch() || isBlockedByLoss);
      peers.get().forEach(peer -> out.send(peer, asking));
    } else {
      abandon();
    }
  }

  private Optional<StateExtent> nextInTurn() {
    List<StateExtent> known =
        Stream.concat(state.damage(shard).stream().map(CorruptRecord::extent), wanted.stream())
            .distinct()
            .toList();
    if (known.isEmpty()) {
      return Optional.empty();
    }
    damageCount++;
    return Optional.of(known.get(Math.floorMod(polls++, known.size())));
  }

  /// Counts the request that has timed out, if there is one.
  private void countFailure(Now now) {
    long micros = now.monotonicMicros();
    failures.values().removeIf(old -> micros - old.lastMicros() > FAILURES_MICROS);
    silence = micros - silence.lastMicros() > SILENCE_MICROS ? Failures.NONE : silence;
    if (request.isPresent()) {
      StateExtent extent = repair.orElseThrow().extent();
      failures.put(extent, failures.getOrDefault(extent, Failures.NONE).plusOne(micros));
      silence = silence.plusOne(micros);
    }
  }

  /// Returns the highest slot that any stored data may reflect, or must reflect after a fetch.
  private long slotShown(ShardMetadata flushed) {
    return Math.max(
        Math.max(attachedSlot.getAsLong(), fetch.map(Fetch::slot).orElse(0L)),
        Math.max(flushed.slot(), flushed.wholeFromSlot()));
  }

  /// Whether a chunk answers the pending request.
  public boolean awaits(SnapshotChunk m) {
    return request.filter(asked -> asked.slot() == m.slot()).isPresent()
        && repair.filter(running -> running.from().equals(m.after())).isPresent();
  }

  /// Notes whether an awaited chunk comes from a current state, and where the peer's own damage
  /// ends if it is a refusal that names it.
  public void noteRefusal(SnapshotChunk m, NodeId from, List<NodeId> otherMembers) {
    if (hasRows(m) || m.next().isPresent()) {
      silence = Failures.NONE;
    }
    if (m.sentAtSlot() != SnapshotSender.UNAVAILABLE_SLOT || m.next().isEmpty()) {
      return;
    }
    Cursor end = m.next().get();
    StateExtent damaged = repair.orElseThrow().extent();
    if (isOfFetch()) {
      refusers.add(from);
    } else if (end.isWithin(damaged)) {
      if (m.after().isBefore(end) && pastRefusal.map(end::isBefore).orElse(true)) {
        pastRefusal = Optional.of(end);
      }
    } else if (blocking.equals(Optional.of(damaged))) {
      refusers.add(from);
      isBlockedByLoss = refusers.containsAll(otherMembers);
    }
  }

  /// Whether a chunk has a peer's intact rows, rather than a refusal or the remains of a gap.
  public static boolean hasRows(SnapshotChunk m) {
    return m.sentAtSlot() != SnapshotSender.UNAVAILABLE_SLOT && m.gap().isEmpty();
  }

  /// Returns the slot through which a chunk lacks nothing. A sender may fix the end of its outcomes
  /// in any state that the request allows (rule M13).
  private static long slotIncluded(SnapshotChunk m) {
    return m.after() instanceof Cursor.Keys ? m.sentAtSlot() : m.slot();
  }

  /// Returns the flush that stores an awaited chunk; empty if it is a refusal, too old or too new.
  ///
  /// @param slotMax the highest slot that the repaired state may reflect
  public Optional<StateFlush> onChunk(SnapshotChunk m, ShardMetadata flushed, long slotMax) {
    if (!hasRows(m) || m.sentAtSlot() > slotMax) {
      return Optional.empty();
    }
    // An older state lacks rows that this replica has flushed, and would never replay. The peer has
    // a copy, so the request has not failed, and is repeated at once.
    if (slotIncluded(m) < slotShown(flushed)) {
      request = Optional.empty();
      return Optional.empty();
    }
    StateExtent damaged = repair.orElseThrow().extent();
    boolean isOfFetch = isOfFetch();
    if (isOfFetch) {
      refusers.clear();
    }
    abandon();
    repair = m.next().filter(next -> next.isWithin(damaged)).map(next -> new Repair(damaged, next));
    fetch = fetch.map(running -> isOfFetch ? new Fetch(running.slot(), repair) : running);
    pollAtMicros = 0;
    failures.remove(damaged);
    wanted = wanted.filter(other -> !other.equals(damaged));
    chunks = repair.isEmpty() || isOfFetch ? 0 : chunks + 1;
    // The chunk reflects the peer's slot and horizon, so the state is partial until that slot.
    return Optional.of(m.flushWith(flushed.withHorizon(m.horizon()).withWholeFrom(m.sentAtSlot())));
  }
}
