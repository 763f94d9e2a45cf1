package meridian.participant.vote;

import java.util.ArrayList;
import java.util.List;
import meridian.entry.Command;
import meridian.entry.Stage;
import meridian.entry.Stages;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.LeaderTask;
import meridian.state.ShardState;
import meridian.state.SortedWrites;
import meridian.state.StagedRows;
import meridian.state.VersionStore;
import meridian.validation.ScanBudget;

/// Copies the rows of committed stages to their own keys, at the leader (rule L48). The rows pass
/// through the log, since a replica with a partial state may lack the staged ones (rule M5).
public final class StageInstaller implements LeaderTask {
  private static final long ENTRY_BYTES = 512 * 1024;
  private static final int ENTRY_KEYS = 4_000;

  /// The size of the unapplied rows above which no more are logged.
  private static final long UNAPPLIED_BYTES_MAX = 2 * ENTRY_BYTES;

  private final Group group;
  private final StagedRows rows;
  private final VersionStore versions;
  private final Voter voter;

  /// The stage that took the last step. Stages take turns, so that a small one ends soon.
  private int turn;

  StageInstaller(Group group, ShardState shardState, Voter voter) {
    this.group = group;
    this.versions = shardState.versions();
    this.rows = versions.staged();
    this.voter = voter;
  }

  @Override
  public void tick(Timestamp clock, Now now, Effects out) {
    List<Stage> due = installing();
    if (due.isEmpty() || !hasRoom() || !group.hasMemoryForWrites() || !group.tryScan(now)) {
      return;
    }
    var budget =
        new ScanBudget(Math.min(ENTRY_KEYS, group.currentSettings().budgets().scanKeysMax()));
    for (int i = 0; i < due.size() && !budget.isSpent() && hasRoom(); i++) {
      step(due.get(Math.floorMod(turn++, due.size())), budget, out);
    }
  }

  /// Returns the stages whose commits are applied, as of the end of the log.
  private List<Stage> installing() {
    Stages logged = voter.tail().stages().logged();
    return logged.isEmpty()
        ? List.of()
        : logged.all().stream()
            .filter(stage -> rows.stages().find(stage.id()).flatMap(Stage::committed).isPresent())
            .toList();
  }

  private boolean hasRoom() {
    return group.mayPropose()
        && group.hasMemoryForEntries()
        && voter.tail().stages().installBytes() < UNAPPLIED_BYTES_MAX;
  }

  private void step(Stage stage, ScanBudget budget, Effects out) {
    Stage.Committed commit = stage.committed().orElseThrow();
    var batch = new Batch();
    List<KeyRange> rest = new ArrayList<>(1);
    rows.scan(
        stage,
        KeyRange.ALL,
        false,
        (key, write) -> {
          if (budget.isSpent() || batch.isFull()) {
            return !rest.add(new KeyRange(key, stage.written().end()));
          }
          budget.visited(0);
          write
              .filter(_ -> !commit.hasEarlyRows() || !isInstalled(key, commit))
              .ifPresent(batch::add);
          return true;
        });
    batch.log(stage, rest.isEmpty() ? KeyRange.NONE : rest.getFirst(), out);
  }

  /// Installs the committed rows that some writes are about to replace.
  ///
  /// @return false if the writes must wait, because they delete a range with such rows, or because
  ///   the log has no room for all of them yet
  /// @throws meridian.storage.CorruptRecord if a staged row is damaged
  public boolean makeWayFor(List<Write> writes, Effects out) {
    for (Stage stage : installing()) {
      if (Write.anyIn(writes, stage.written()) && !makeWay(stage, writes, out)) {
        return false;
      }
    }
    return true;
  }

  private boolean makeWay(Stage stage, List<Write> writes, Effects out) {
    if (Loops.any(Write.deletedRanges(writes), stage.written()::overlaps)) {
      return false;
    }
    Stage.Committed commit = stage.committed().orElseThrow();
    var batch = new Batch();
    for (Write write : Write.ofSingleKeys(writes)) {
      if (batch.isFull()) {
        batch.log(stage, stage.written(), out);
        if (!hasRoom()) {
          return false;
        }
      }
      rows.write(stage, write.key())
          .filter(staged -> !isInstalled(staged.key(), commit))
          .ifPresent(batch::add);
    }
    if (!batch.writes.isEmpty()) {
      batch.log(stage, stage.written(), out);
    }
    return true;
  }

  /// Whether a committed stage has a row for a key that is not installed yet.
  boolean isPending(Key key) {
    return Loops.any(
        installing(),
        stage ->
            rows.write(stage, key).isPresent()
                && !isInstalled(key, stage.committed().orElseThrow()));
  }

  /// Whether the log has a key's committed row. A later version proves that too.
  private boolean isInstalled(Key key, Stage.Committed commit) {
    return voter
        .tail()
        .unapplied(key)
        .or(() -> versions.latestRaw(key))
        .filter(version -> !version.ts().isBefore(commit.ts()))
        .isPresent();
  }

  /// The rows of one entry.
  private final class Batch {
    final List<Write> writes = new ArrayList<>();
    long bytes;

    void add(Write write) {
      writes.add(write);
      bytes += write.sizeBytes();
    }

    boolean isFull() {
      return bytes >= ENTRY_BYTES || writes.size() >= ENTRY_KEYS;
    }

    void log(Stage stage, KeyRange rest, Effects out) {
      voter.append(new Command.InstallStage(stage.id(), SortedWrites.pack(writes), rest), out);
      writes.clear();
      bytes = 0;
    }
  }
}
