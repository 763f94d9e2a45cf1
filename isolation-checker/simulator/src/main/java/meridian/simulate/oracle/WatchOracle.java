package meridian.simulate.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Command;
import meridian.model.Change;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.WatchSpec;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SeededRandom;
import meridian.storage.StateFlush;
import meridian.txn.WatchEvent;
import meridian.txn.WatchToken;

/// Compares what watchers have received with the versions that the logs have chosen. It does so at
/// the end of a run, so that it also finds a commit that appeared behind a cursor.
public final class WatchOracle implements Observer {
  private record Delivery(WatchSpec spec, WatchToken before, WatchEvent event) {}

  private final VersionOracle versions;
  private final Runnable readLogs;
  private final List<Delivery> deliveries = new ArrayList<>();
  private Timestamp loggedHorizon = Timestamp.ZERO;
  private boolean withholdsTokens;

  /// The latest horizon that each replica has stored.
  private final SortedMap<ShardId, SortedMap<NodeId, Timestamp>> storedHorizons = new TreeMap<>();

  public WatchOracle(VersionOracle versions) {
    this(versions, () -> {});
  }

  /// @param readLogs reports the commands that have been chosen but not yet passed to [#chosen]
  public WatchOracle(VersionOracle versions, Runnable readLogs) {
    this.readLogs = readLogs;
    this.versions = versions;
  }

  public void chosen(Command command) {
    if (command instanceof Command.Collect collect) {
      loggedHorizon = Timestamp.max(loggedHorizon, collect.horizon());
    } else if (command instanceof Command.Import piece) {
      loggedHorizon = Timestamp.max(loggedHorizon, piece.horizon());
    } else if (command instanceof Command.Attach attach) {
      loggedHorizon = Timestamp.max(loggedHorizon, attach.parcel().horizon());
    }
  }

  @Override
  public void flushed(NodeId machine, StateFlush flush) {
    storedHorizons
        .computeIfAbsent(flush.shard(), _ -> new TreeMap<>())
        .merge(machine, flush.tables().horizon(), Timestamp::max);
  }

  /// Whether a watch at this cursor is allowed to fail as too old. A watch must fail rather than
  /// skip changes that were garbage-collected (rule W7). True if the cursor is behind a horizon
  /// that a shard has logged, or that a majority of a shard's replicas have stored.
  public boolean isTooOld(ChangeCursor cursor, ShardMap map) {
    readLogs.run();
    return !cursor.covers(loggedHorizon)
        || map.all().stream()
            .anyMatch(shard -> 2 * replicasBeyond(cursor, shard.id()) > shard.replicas().size());
  }

  private long replicasBeyond(ChangeCursor cursor, ShardId shard) {
    return storedHorizons.getOrDefault(shard, new TreeMap<>()).values().stream()
        .filter(horizon -> !cursor.covers(horizon))
        .count();
  }

  public Timestamp newestCommit() {
    return versions.newest();
  }

  public void received(WatchSpec spec, WatchToken before, WatchEvent event) {
    deliveries.add(new Delivery(spec, before, event));
  }

  /// Returns the resume token of a random event that any watcher has received, favouring recent
  /// ones.
  public Optional<WatchToken> someToken(SeededRandom chance) {
    return withholdsTokens || deliveries.isEmpty()
        ? Optional.empty()
        : Optional.of(
            deliveries.reversed().get((int) chance.skewed(deliveries.size() - 1L)).event().token());
  }

  /// Makes all later watches start at the present.
  public void withholdTokens() {
    withholdsTokens = true;
  }

  public Optional<String> violation() {
    return deliveries.stream()
        .filter(one -> !isWhole(one) || !one.event().changes().equals(expected(one)))
        .findFirst()
        .map(one -> "a watcher got %s, and the logs say %s".formatted(one, expected(one)));
  }

  /// Whether an event follows its predecessor and covers exactly one timestamp. In a simulation,
  /// the changes at one timestamp are never large enough to be split over several events.
  private static boolean isWhole(Delivery delivery) {
    WatchEvent event = delivery.event();
    if (delivery.before().isInSnapshot()) {
      return event.isSnapshot() && event.timestamp().equals(delivery.before().cursor().timestamp());
    }
    return !event.isSnapshot()
        && event.isComplete()
        && delivery.before().cursor().isBefore(event.token().cursor())
        && event.changes().stream()
            .allMatch(change -> change.timestamp().equals(event.timestamp()));
  }

  private List<Change> expected(Delivery delivery) {
    ChangeCursor from = delivery.before().cursor();
    ChangeCursor to = delivery.event().token().cursor();
    if (!delivery.event().isSnapshot()) {
      return versions.changes(
          delivery.spec(), from.timestamp(), Timestamp.max(from.timestamp(), to.timestamp()));
    }
    var part = new KeyRange(from.key().map(Key::next).orElse(Key.EMPTY), to.key().map(Key::next));
    return versions.asOf(delivery.spec().range(), to.timestamp()).values().stream()
        .filter(row -> part.contains(row.key()))
        .map(
            row ->
                new Change(
                    row.key(),
                    row.version(),
                    Optional.of(row.value()),
                    Optional.empty(),
                    row.lifetime()))
        .toList();
  }
}
