package meridian.watch.replica;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage.ChangesRequest;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.ChangePage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;

/// Answers requests for changes at one replica. A request waits until its range has changes, and
/// adds no work to commits outside that range. No state is durable: a coordinator can continue from
/// its cursor at any replica.
public final class ChangeRequestHandler {
  /// How long a subscription outlasts its last answer, at least.
  public static final long LINGER_MICROS = 20_000_000;

  private static final long LINGER_MICROS_PER_STEP = 10_000;
  private static final long LINGER_MICROS_MAX = 600_000_000;

  private static final int SUBSCRIPTIONS_MAX = 200_000;

  /// The keys and versions that one step of a catch-up scan visits. Scans take turns.
  private static final int VISITS_PER_STEP = 128;

  /// A replica whose closed timestamp is older than this is probably cut off.
  private static final long STALE_MILLIS = 3_000;

  private record Id(NodeId coordinator, long number) {}

  private final WatchedReplica replica;
  private final ShardState state;
  private final ChangeIndex.Budget budget;
  private final ClosedTimestampRequester hints;

  private final Map<Id, Subscription> subscriptions = new LinkedHashMap<>();
  private final RangeIndex<Subscription> byRange = new RangeIndex<>();
  private final DeadlineQueue<Subscription> deadlines = new DeadlineQueue<>();
  private final SequencedSet<Subscription> scanning = new LinkedHashSet<>();

  /// The subscriptions that wait for a particular timestamp to be resolved.
  private final Set<Subscription> active = new LinkedHashSet<>();

  private long servedSlot;
  private long wholeFromSlot;
  private Optional<KeyRange> keys = Optional.empty();

  /// Creates the handler of one replica.
  ///
  /// @param indexBytesMax supplies this replica's share of the node's memory for change indexes
  public ChangeRequestHandler(
      WatchedReplica replica, ShardState state, IndexMemory memory, LongSupplier indexBytesMax) {
    this.replica = replica;
    this.state = state;
    this.budget =
        new ChangeIndex.Budget(indexBytesMax, memory, replica.limits().indexPositionsMin());
    this.hints = new ClosedTimestampRequester(replica);
    state.versions().observe(this::written, () -> !subscriptions.isEmpty());
  }

  /// Handles a request for changes, which starts, continues or keeps alive a subscription.
  ///
  /// @throws CorruptRecord if a version is damaged
  public void on(ChangesRequest request, NodeId from, Now now, Effects out) {
    dropInvalid(out);
    var id = new Id(from, request.id());
    if (request.isKeepAlive()) {
      Optional.ofNullable(subscriptions.get(id))
          .filter(paused -> !paused.isWaiting)
          .ifPresent(paused -> linger(paused, now));
      return;
    }
    boolean isFull = subscriptions.size() >= SUBSCRIPTIONS_MAX && !subscriptions.containsKey(id);
    if (isFull || !canServe(request.spec().range())) {
      refuse(request, from, Timestamp.ZERO, out);
      return;
    }
    Subscription subscription = subscriptions.computeIfAbsent(id, any -> subscribe(request, from));
    if (request.after().isBefore(subscription.index.after())) {
      return; // A later request has overtaken this one.
    }
    subscription.request = request;
    subscription.isWaiting = true;
    subscription.index.advanceTo(request.after());
    deadlines.set(subscription, now.monotonicMicros() + request.waitMicros());
    scan(subscription, out);
    hints.send(subscription, state.closedTimestamp(), now, out);
    serve(subscription, false, now, out);
  }

  /// Whether a subscription is catching up.
  public boolean isScanning() {
    return !scanning.isEmpty();
  }

  /// Runs one step of the next catch-up scan, in round-robin order.
  ///
  /// @throws CorruptRecord if a version is damaged
  public void scanNext(Now now, Effects out) {
    dropInvalid(out);
    if (isScanning()) {
      Subscription subscription = scanning.removeFirst();
      scan(subscription, out);
      serve(subscription, false, now, out);
    }
  }

  /// Returns the memory of all indexes to the node. This object must not be used afterwards.
  public void close() {
    subscriptions.values().forEach(subscription -> subscription.index.close());
  }

  /// Answers the requests whose wait has timed out, and drops expired subscriptions.
  ///
  /// @throws CorruptRecord if a version is damaged
  public void tick(Now now, Effects out) {
    dropInvalid(out);
    deadlines.expire(
        now,
        subscription -> {
          if (subscription.isWaiting) {
            serve(subscription, true, now, out);
          } else {
            drop(subscription, Timestamp.ZERO, out);
          }
        });
  }

  /// Answers the requests that the applied entries have resolved.
  ///
  /// @throws CorruptRecord if a version is damaged
  public void finish(Now now, Effects out) {
    dropInvalid(out);
    if (active.isEmpty() || servedSlot == state.slot()) {
      return;
    }
    for (Subscription subscription : List.copyOf(active)) {
      if (!subscription.awaited().isAfter(state.closedTimestamp())) {
        serve(subscription, false, now, out);
      }
    }
    servedSlot = state.slot();
  }

  /// Called before a command is applied. Schedules a scan of the ranges that it deletes, because a
  /// range tombstone writes no per-key versions to index.
  public void applying(Command command) {
    if (subscriptions.isEmpty()) {
      return;
    }
    if (command instanceof Command.OnePhase commit) {
      scanDeletedRanges(commit.part(), commit.ts());
    } else if (command instanceof Command.Decide decide
        && decide.decision() instanceof Decision.Commit commit) {
      state.settledBy(command).ifPresent(part -> scanDeletedRanges(part, commit.ts()));
    }
  }

  private void scanDeletedRanges(TxnPart part, Timestamp ts) {
    for (KeyRange deleted : Write.deletedRanges(part.writes())) {
      for (Subscription subscription : subscriptions.values()) {
        if (subscription.range().overlaps(deleted)) {
          for (KeyRange keys : state.extents().ofNext(deleted.intersect(subscription.range()))) {
            subscription.index.scanLater(keys, ts);
          }
          scanning.add(subscription);
        }
      }
    }
  }

  private Subscription subscribe(ChangesRequest request, NodeId from) {
    KeyRange range = request.spec().range();
    var subscription =
        new Subscription(
            from, request, new ChangeIndex(range, request.after(), state.versions(), budget));
    byRange.add(range, subscription);
    return subscription;
  }

  private void written(Key key, Timestamp ts) {
    if (subscriptions.isEmpty()) {
      return;
    }
    byRange.forEachContaining(
        key,
        subscription -> {
          subscription.index.add(key, ts);
          if (subscription.isWaiting) {
            active.add(subscription);
          }
        });
  }

  private boolean canServe(KeyRange range) {
    return state.isComplete() && replica.keys().covers(range);
  }

  /// Drops subscriptions that could miss changes (rule W3). After a transfer or a repair that has
  /// stored versions without indexing them, it drops all. After a migration, it drops those whose
  /// keys have moved, since this shard's closed timestamp says nothing about the new owner's
  /// writes.
  private void dropInvalid(Effects out) {
    boolean hasUnseenVersions = wholeFromSlot != state.wholeFromSlot();
    if (hasUnseenVersions || !keys.equals(state.ownership().keys())) {
      wholeFromSlot = state.wholeFromSlot();
      keys = state.ownership().keys();
      for (Subscription subscription : List.copyOf(subscriptions.values())) {
        if (hasUnseenVersions || !canServe(subscription.range())) {
          drop(subscription, Timestamp.ZERO, out);
        }
      }
    }
  }

  private void scan(Subscription subscription, Effects out) {
    int visitsMax = Math.min(VISITS_PER_STEP, keysMax());
    if (orDrop(subscription, () -> subscription.index.scan(visitsMax), out)) {
      subscription.scanSteps++;
      scanning.add(subscription);
    }
  }

  private void serve(Subscription subscription, boolean isDue, Now now, Effects out) {
    if (!subscription.isWaiting) {
      return;
    }
    ChangesRequest request = subscription.request;
    if (!request.after().covers(state.horizon())) {
      drop(
          subscription,
          state.horizon(),
          out); // A cursor below the horizon could skip a collected deletion (rule W7).
      return;
    }
    ChangePage page = orDrop(subscription, () -> subscription.page(state, keysMax()), out);
    boolean isStale = isStale(now) && !subscription.index.isScanning();
    if (isStale && !page.advances()) {
      drop(subscription, Timestamp.ZERO, out);
    } else if (isDue || isStale || subscription.isAnsweredBy(page)) {
      subscription.isWaiting = false;
      active.remove(subscription);
      linger(subscription, now);
      out.send(
          subscription.coordinator,
          new CoordinatorMessage.ChangesReply(state.shard(), request.id(), page));
    } else if (subscription.awaited().isBefore(Timestamp.MAX)) {
      active.add(subscription);
    }
  }

  private void linger(Subscription subscription, Now now) {
    deadlines.set(subscription, now.monotonicMicros() + lingerMicros(subscription));
  }

  /// Returns how long to keep a subscription that has no pending request. Its coordinator may have
  /// switched to another replica and may switch back, so a subscription whose index was costly to
  /// build is kept longer.
  private static long lingerMicros(Subscription subscription) {
    return Math.min(
        LINGER_MICROS + subscription.scanSteps * LINGER_MICROS_PER_STEP, LINGER_MICROS_MAX);
  }

  private int keysMax() {
    return replica.limits().scanKeysMax();
  }

  private boolean isStale(Now now) {
    return state
        .closedTimestamp()
        .isBefore(Timestamp.ofMicros(now.wallMicros()).minusMillis(STALE_MILLIS));
  }

  /// Runs `read`. On damage, drops the subscription so that its coordinator tries another replica.
  private <T> T orDrop(Subscription subscription, Supplier<T> read, Effects out) {
    try {
      return read.get();
    } catch (CorruptRecord damaged) {
      drop(subscription, Timestamp.ZERO, out);
      throw damaged;
    }
  }

  private void drop(Subscription subscription, Timestamp horizon, Effects out) {
    subscriptions.remove(new Id(subscription.coordinator, subscription.request.id()));
    byRange.remove(subscription.range(), subscription);
    deadlines.remove(subscription);
    scanning.remove(subscription);
    active.remove(subscription);
    subscription.index.close();
    if (subscription.isWaiting) {
      refuse(subscription.request, subscription.coordinator, horizon, out);
    }
  }

  private void refuse(ChangesRequest request, NodeId coordinator, Timestamp horizon, Effects out) {
    if (!replica.keys().covers(request.spec().range())) {
      replica.redirect(coordinator, out);
    }
    out.send(
        coordinator, new CoordinatorMessage.ChangesRefused(state.shard(), request.id(), horizon));
  }

  public boolean hasSubscriptions() {
    return !subscriptions.isEmpty();
  }
}
