package meridian.participant.maintenance;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.entry.Command;
import meridian.ledger.format.ChainRecord;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.LeaderTask;
import meridian.participant.vote.Voter;
import meridian.state.ChainRecorder;
import meridian.state.ShardState;
import meridian.storage.Feature;
import meridian.storage.Version;
import meridian.validation.ScanBudget;

/// Starts the shard's ledger chain at the leader, and logs the existing rows a page at a time (rule
/// T6). It lasts for one ballot.
public final class LedgerChainStarter implements LeaderTask {
  private static final long STEP_MICROS = 20_000;
  private static final int KEYS_PER_STEP = 2_000;

  private final Group group;
  private final ShardState shardState;
  private final Voter voter;
  private boolean hasStarted;
  private long dueMicros;

  /// An upper bound for the slot of the last page that this or an earlier leader has logged.
  private long slotLogged;

  public LedgerChainStarter(Group group, ShardState shardState, Voter voter) {
    this.group = group;
    this.shardState = shardState;
    this.voter = voter;
    this.hasStarted = shardState.chain().isPresent();
  }

  @Override
  public void start(Effects out) {
    slotLogged = group.log().slotLast();
    startIfEnabled(out);
  }

  /// Logs the start of the chain once the ledger is enabled. The directory gets no chain, since it
  /// holds password hashes.
  private void startIfEnabled(Effects out) {
    if (!hasStarted
        && group.isInUse(Feature.LEDGER)
        && group.mayPropose()
        && !shardState.shard().equals(ShardId.DIRECTORY)) {
      hasStarted = true;
      slotLogged = voter.append(new Command.StartChain(group.keys()), out);
    }
  }

  /// Starts the chain if necessary, and logs the next page of existing rows when one is due.
  ///
  /// @throws meridian.storage.CorruptRecord if a scanned version is damaged
  @Override
  public void tick(Timestamp clock, Now now, Effects out) {
    startIfEnabled(out);
    Optional<Key> from = shardState.chain().flatMap(ChainRecorder::baseFrom);
    if (from.isPresent()
        && now.monotonicMicros() >= dueMicros
        && mayLogPage()
        && group.tryScan(now)) {
      dueMicros = now.monotonicMicros() + STEP_MICROS;
      slotLogged = voter.append(page(from.get()), out);
    }
  }

  private boolean mayLogPage() {
    return group.mayPropose()
        && group.hasMemoryForWrites()
        && group.blockingFullDisks().isEmpty()
        // The rows of a committed stage get their records when they are installed (rule L55).
        && !shardState.stages().areInstallingIn(KeyRange.ALL)
        && !voter.tail().stages().isCommittingIn(KeyRange.ALL)
        && shardState.isComplete()
        && shardState.slot() >= slotLogged;
  }

  /// Builds the page of existing rows that starts at a key. The page is logged after the unapplied
  /// entries, so its values include their writes. A key that only those entries have written needs
  /// no row.
  private Command.BaseRows page(Key from) {
    var budget =
        new ScanBudget(Math.min(KEYS_PER_STEP, group.currentSettings().budgets().scanKeysMax()));
    List<Key> visited = new ArrayList<>();
    List<ChainRecord.Row> rows = new ArrayList<>();
    // The store may still have keys that the shard has handed off.
    Optional<Key> end = shardState.ownership().migratedRange().map(KeyRange::start);
    shardState.scan(
        KeyRange.from(from).intersect(new KeyRange(Key.EMPTY, end)),
        false,
        budget.metering(
            (key, applied) -> {
              Version newest = voter.tail().latest(key).orElse(applied);
              if (newest.value().isPresent()) {
                rows.add(new ChainRecord.Row(key, newest.ts(), newest.value()));
              }
              visited.add(key);
              budget.visited(key, newest);
              return !budget.isSpent();
            }));
    return new Command.BaseRows(
        rows, budget.isSpent() ? Optional.of(visited.getLast().next()) : Optional.empty());
  }
}
