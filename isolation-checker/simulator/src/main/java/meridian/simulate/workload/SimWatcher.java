package meridian.simulate.workload;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.model.ErrorReason;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.RefusalDetail;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.WatchSpec;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.EventCounters;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.WatchOracle;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.InvalidRequest;
import meridian.txn.Session;
import meridian.txn.WatchEvent;
import meridian.txn.WatchStart;
import meridian.txn.WatchToken;
import meridian.txn.Watcher;

/// Watches random ranges beside a client's transactions. It stalls, asks for progress, closes its
/// watch, and resumes from the tokens of any client. When the work ends, it must catch up with the
/// last commit.
public final class SimWatcher implements ClientTask {
  /// The `--workload` name of runs with watchers.
  public static final String WORKLOAD = "watch";

  public static final String RECEIVED = "changes watched";

  private static final long SECONDS = 1_000_000;

  private final Session session;
  private final EventCounters tally;
  private final Supplier<ShardMap> map;
  private final WatchOracle history;
  private final SeededRandom chance;

  private WatchSpec spec = new WatchSpec(KeyRange.ALL, false, true);
  private WatchToken position = WatchToken.after(Timestamp.ZERO);
  private Optional<Watcher> watcher = Optional.empty();
  private boolean isStarting;
  private long stalledUntilMicros;
  private long closeMicros;

  public SimWatcher(Session session, SimulatedCluster cluster, SeededRandom chance) {
    this(
        session,
        cluster.oracles().watches(),
        () -> cluster.map().shardMap(),
        cluster.world().tally(),
        chance);
  }

  public SimWatcher(
      Session session,
      WatchOracle history,
      Supplier<ShardMap> map,
      EventCounters tally,
      SeededRandom chance) {
    this.session = session;
    this.history = history;
    this.map = map;
    this.tally = tally;
    this.chance = chance;
  }

  @Override
  public boolean isIdle() {
    return !isStarting && watcher.isEmpty();
  }

  @Override
  public void step(boolean isWorking, long nowMicros) {
    if (isStarting || (isWorking && nowMicros < stalledUntilMicros)) {
      return;
    }
    if (watcher.isEmpty()) {
      if (isWorking) {
        start(nowMicros);
      }
    } else if (isWorking ? nowMicros >= closeMicros : hasCaughtUp()) {
      watcher.get().abandon();
      watcher = Optional.empty();
    } else {
      if (chance.percent(10)) {
        watcher.get().requestProgress(chance.flip() ? history.newestCommit() : session.now());
      }
      switch (watcher.get().take()) {
        case CallbackResult.Ok<List<WatchEvent>>(List<WatchEvent> events) ->
            events.forEach(event -> received(event, nowMicros));
        case CallbackResult.Failed<List<WatchEvent>>(RuntimeException why) -> failed(why);
      }
    }
  }

  private boolean hasCaughtUp() {
    return !position.isInSnapshot() && position.cursor().covers(history.newestCommit());
  }

  private void start(long nowMicros) {
    Optional<WatchToken> token =
        history
            .someToken(chance)
            .filter(any -> chance.percent(60))
            .map(WatchToken::format)
            .map(WatchToken::parse);
    spec =
        new WatchSpec(
            token.map(WatchToken::range).orElseGet(this::someRange),
            chance.percent(70),
            chance.percent(80));
    position = token.orElse(WatchToken.after(Timestamp.ZERO));
    WatchStart from =
        token.<WatchStart>map(WatchStart.After::new).orElse(new WatchStart.Present(chance.flip()));
    closeMicros = nowMicros + chance.between(1, 8 * SECONDS);
    stalledUntilMicros = nowMicros + SECONDS / 10;
    isStarting = true;
    var _ =
        session.watch(
            new CausalContext(),
            spec,
            from,
            3 * SECONDS,
            answer -> {
              isStarting = false;
              switch (answer) {
                case CallbackResult.Ok<Watcher>(Watcher started) -> {
                  watcher = Optional.of(started);
                  position = token.orElse(started.start());
                }
                case CallbackResult.Failed<Watcher>(RuntimeException why) -> failed(why);
              }
            });
  }

  private KeyRange someRange() {
    long first = chance.between('a', 'y');
    return chance.flip()
        ? KeyRange.ALL
        : KeyRange.of(letter(first), letter(chance.between(first + 1, 'z')));
  }

  private static Key letter(long code) {
    return Key.wrap(new byte[] {(byte) code});
  }

  private void received(WatchEvent event, long nowMicros) {
    history.received(spec, position, event);
    position = event.token();
    tally.count(RECEIVED, event.changes().size());
    if (chance.percent(2)) {
      stalledUntilMicros = nowMicros + chance.skewed(6 * SECONDS);
    }
  }

  private void failed(RuntimeException why) {
    Invariant.check(isJustified(why), "a watch at %s has failed: %s", position, why);
    watcher = Optional.empty();
  }

  private boolean isJustified(RuntimeException why) {
    if (!(why instanceof InvalidRequest refusal)) {
      return watcher.isEmpty(); // A watch may time out only while it starts.
    }
    if (refusal.reason() == ErrorReason.SNAPSHOT_TOO_OLD) {
      tally.count("watches too old");
      return history.isTooOld(position.cursor(), map.get());
    }
    // A coordinator with a slow clock rejects the start timestamp as being in the future.
    return (watcher.isEmpty() || position.isInSnapshot())
        && refusal.detail() == RefusalDetail.Plain.FUTURE_TIMESTAMP;
  }
}
