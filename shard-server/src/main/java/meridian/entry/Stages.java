package meridian.entry;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.model.HiddenKeys;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;

/// The stages of a shard as of some slot. They follow from the log alone, so the applied state and
/// a leader's view of its whole log advance them alike.
public final class Stages {
  private final NavigableMap<TxnId, Stage> byId = new TreeMap<>();

  public Stages(Collection<Stage> stages) {
    stages.forEach(this::put);
  }

  public boolean isEmpty() {
    return byId.isEmpty();
  }

  public List<Stage> all() {
    return byId.isEmpty() ? List.of() : List.copyOf(byId.values());
  }

  public Optional<Stage> find(TxnId id) {
    return Optional.ofNullable(byId.get(id));
  }

  public Stage get(TxnId id) {
    return Invariant.present(byId.get(id), "there is no stage %s", id);
  }

  /// Whether the span of any stage overlaps some keys.
  public boolean overlap(KeyRange keys) {
    return Loops.anyValue(byId, stage -> stage.span().overlaps(keys));
  }

  /// Whether a committed stage has rows to install within some keys.
  public boolean areInstallingIn(KeyRange keys) {
    return Loops.anyValue(
        byId, stage -> stage.committed().isPresent() && stage.written().overlaps(keys));
  }

  /// Returns the slot that opened the oldest stage, which the horizon must not reach (rule L50).
  public long slotFirst() {
    return byId.values().stream().mapToLong(Stage::slot).min().orElse(Long.MAX_VALUE);
  }

  /// Returns the slot up to which all commits have stored their rows under their own keys, given
  /// the slot of these stages.
  public long installedThrough(long slot) {
    return byId.values().stream()
        .flatMap(stage -> stage.committed().stream())
        .mapToLong(commit -> commit.slot() - 1)
        .reduce(slot, Math::min);
  }

  /// Returns the hidden keys that nothing needs as of a slot: those of earlier stages, and the rows
  /// that are installed.
  public List<KeyRange> obsoleteKeys(long slot) {
    List<KeyRange> obsolete = new ArrayList<>();
    Key from = HiddenKeys.ALL.start();
    for (Stage stage : all().stream().sorted(Comparator.comparingLong(Stage::slot)).toList()) {
      Key first = stage.committed().isPresent() ? stage.written().start() : Key.EMPTY;
      obsolete.add(KeyRange.of(from, HiddenKeys.ofWrites(stage.slot()).hide(first)));
      from = HiddenKeys.ofWrites(stage.slot() + 1).hide(Key.EMPTY);
    }
    obsolete.add(KeyRange.of(from, HiddenKeys.ofWrites(slot + 1).hide(Key.EMPTY)));
    obsolete.removeIf(KeyRange::isEmpty);
    return obsolete;
  }

  public void apply(Command.OfStage command, long slot) {
    switch (command) {
      case Command.StageBlock next -> {
        Stage stage = find(next.stage()).orElseGet(() -> Stage.openedBy(next, slot));
        Invariant.check(
            stage.isOpen() && stage.blocks() < next.block().number(),
            "block %s follows %s",
            next.block().number(),
            stage);
        put(stage.with(next.block(), slot));
      }
      case Command.InstallStage step when step.rest().isEmpty() -> byId.remove(step.stage());
      case Command.InstallStage step -> {
        Stage stage = get(step.stage());
        Stage.Committed commit = stage.committed().orElseThrow();
        boolean hasEarlyRows = commit.hasEarlyRows() || step.rest().equals(stage.written());
        put(
            stage.with(
                new Stage.Committed(
                    commit.txn(), commit.authors(), commit.ts(), commit.slot(), hasEarlyRows),
                step.rest()));
      }
      case Command.DropStage drop -> {
        Invariant.check(
            find(drop.stage()).map(Stage::isOpen).orElse(true), "%s after a vote", drop);
        byId.remove(drop.stage());
      }
    }
  }

  /// Records the YES of a part, which may have a stage.
  public void voted(TxnPart part) {
    part.staged()
        .ifPresent(
            receipt -> {
              Stage stage = get(receipt.stage());
              Invariant.check(
                  stage.isOpen() && stage.receipt().equals(receipt), "%s takes %s", part, stage);
              put(stage.with(new Stage.Voted(), stage.written()));
            });
  }

  public void committed(TxnPart part, Timestamp ts, long slot) {
    move(part, () -> new Stage.Committed(part.txn(), part.authors(), ts, slot, false));
  }

  public void aborted(TxnPart part) {
    move(part, Stage.Open::new);
  }

  private void move(TxnPart part, Supplier<Stage.Phase> next) {
    part.staged()
        .map(receipt -> get(receipt.stage()))
        .ifPresent(stage -> put(stage.with(next.get(), stage.written())));
  }

  private void put(Stage stage) {
    byId.put(stage.id(), stage);
  }
}
