package meridian.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.log.Command;
import meridian.model.Change;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.WatchSpec;
import meridian.sim.Chance;
import meridian.txn.WatchEvent;
import meridian.txn.WatchToken;

/// Compares what watchers have received with the versions that the logs have chosen. It does so at
/// the end of a run, so that it also finds a commit that appeared behind a cursor.
final class WatchHistory {
  private record Delivery(WatchSpec spec, WatchToken before, WatchEvent event) {}

  private final Versions versions;
  private final List<Delivery> deliveries = new ArrayList<>();
  private Timestamp loggedHorizon = Timestamp.ZERO;

  WatchHistory(Versions versions) {
    this.versions = versions;
  }

  void chosen(Command command) {
    if (command instanceof Command.Collect collect) {
      loggedHorizon = Timestamp.max(loggedHorizon, collect.horizon());
    }
  }

  /// The largest horizon of any shard.
  Timestamp loggedHorizon() {
    return loggedHorizon;
  }

  Timestamp newestCommit() {
    return versions.newest();
  }

  void received(WatchSpec spec, WatchToken before, WatchEvent event) {
    deliveries.add(new Delivery(spec, before, event));
  }

  /// The position of an earlier event of any watcher, mostly a recent one.
  Optional<WatchToken> someToken(Chance chance) {
    return deliveries.isEmpty()
        ? Optional.empty()
        : Optional.of(
            deliveries.reversed().get((int) chance.skewed(deliveries.size() - 1L)).event().token());
  }

  Optional<String> complaint() {
    return deliveries.stream()
        .filter(one -> !isWhole(one) || !withoutLifetimes(one.event()).equals(expected(one)))
        .findFirst()
        .map(one -> "a watcher got %s, and the logs say %s".formatted(one, expected(one)));
  }

  /// A revision follows its predecessor, and is one whole timestamp. None is large enough for
  /// parts.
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
                    Lifetime.none()))
        .toList();
  }

  private static List<Change> withoutLifetimes(WatchEvent event) {
    return event.changes().stream()
        .map(
            one ->
                new Change(
                    one.key(), one.timestamp(), one.value(), one.oldValue(), Lifetime.none()))
        .toList();
  }
}
