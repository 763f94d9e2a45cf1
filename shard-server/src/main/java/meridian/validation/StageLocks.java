package meridian.validation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import meridian.entry.Command;
import meridian.entry.Stage;
import meridian.entry.Stages;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.StageRequest;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.state.RangeMaxima;
import meridian.state.ShardState;
import meridian.state.SortedWrites;
import meridian.state.StagedRows;
import meridian.storage.CorruptRecord;

/// The stages at the end of a leader's log, and the keys that they lock (rule L43). A stage's keys
/// are in the store, in unapplied blocks, and in the block that it is about to log.
public final class StageLocks {
  private final StagedRows applied;
  private final Stages logged;

  /// The unapplied entries of stages, in log order.
  private final Deque<Command.OfStage> unapplied = new ArrayDeque<>(0);

  /// For each stage, the block that waits to be logged next.
  private final NavigableMap<TxnId, Block> arriving = new TreeMap<>();

  /// A block that is not applied yet, with an index of its reads.
  public static final class Block {
    private final StageRequest.Append content;
    private final KeyRange span;
    private final RangeMaxima<Boolean> reads = new RangeMaxima<>(false);

    public Block(StageRequest.Append content) {
      this.content = content;
      this.span = Stage.spanOf(content);
      content.reads().stream()
          .map(Observed::range)
          .filter(range -> !range.isEmpty())
          .forEach(range -> reads.raise(range, true));
    }

    public StageRequest.Append content() {
      return content;
    }

    public KeyRange span() {
      return span;
    }

    /// Returns a key in a range that the block writes or, if that counts, reads.
    Optional<Key> locked(KeyRange keys, boolean countsReads) {
      if (!span.overlaps(keys)) {
        return Optional.empty();
      }
      return SortedWrites.firstIn(content.writes(), keys)
          .or(() -> Optional.of(keys.start()).filter(_ -> countsReads && reads.overlaps(keys)));
    }

    /// Returns a key of another block that conflicts with this one.
    public Optional<Key> conflictWith(Block other) {
      return span.overlaps(other.span)
          ? conflict(other.content.reads(), other.content.writes(), this::locked)
          : Optional.empty();
    }
  }

  /// The index of each unapplied [StageRequest.Append], in log order.
  private final Deque<Map.Entry<TxnId, Block>> blocks = new ArrayDeque<>(0);

  private interface Locks {
    Optional<Key> locked(KeyRange keys, boolean countsReads);
  }

  StageLocks(ShardState shardState) {
    this.applied = shardState.versions().staged();
    this.logged = new Stages(applied.stages().all());
  }

  /// Returns the stages as of the end of the log.
  public Stages logged() {
    return logged;
  }

  void appended(Command.OfStage command, long slot) {
    logged.apply(command, slot);
    unapplied.add(command);
    if (command instanceof Command.StageBlock(TxnId stage, _, StageRequest.Append block)) {
      blocks.add(Map.entry(stage, new Block(block)));
    }
  }

  void applied(Command.OfStage command) {
    unapplied.removeFirst();
    if (command instanceof Command.StageBlock(_, _, StageRequest.Append _)) {
      blocks.removeFirst();
    }
  }

  /// Locks the keys of a block that is not logged yet, so that writers cannot starve it.
  public void arrive(TxnId stage, Block block) {
    arriving.put(stage, block);
  }

  public void leave(TxnId stage) {
    arriving.remove(stage);
  }

  /// Whether there is no stage, applied or not, and none is about to open.
  public boolean isEmpty() {
    return logged.isEmpty() && unapplied.isEmpty() && arriving.isEmpty();
  }

  public boolean hasUnapplied(TxnId stage) {
    return unapplied.stream().anyMatch(command -> command.stage().equals(stage));
  }

  /// Returns the size of the rows that unapplied entries install.
  public long installBytes() {
    return unapplied.stream()
        .filter(Command.InstallStage.class::isInstance)
        .mapToLong(Command.OfStage::sizeBytes)
        .sum();
  }

  /// Whether an id names a stage whose end is not applied.
  public boolean contains(TxnId id) {
    return !isEmpty() && (logged.find(id).isPresent() || hasUnapplied(id));
  }

  /// Whether a commit that is logged, but not applied, may have written in a range. The log tail
  /// does not show its rows.
  public boolean isCommittingIn(KeyRange keys) {
    if (isEmpty()) {
      return false;
    }
    for (Stage stage : applied.stages().all()) {
      if (stage.committed().isEmpty()
          && stage.span().overlaps(keys)
          && logged.find(stage.id()).map(last -> last.committed().isPresent()).orElse(true)) {
        return true;
      }
    }
    // A new leader may have applied none of the stage.
    return Loops.any(
        logged.all(),
        stage ->
            stage.committed().isPresent()
                && stage.span().overlaps(keys)
                && applied.stages().find(stage.id()).isEmpty());
  }

  /// Whether the next leader will find no stage around a part, whichever unapplied entries it lacks
  /// (rule L52).
  public boolean allowsFastVote(TxnPart part) {
    return isEmpty() || (unapplied.isEmpty() && part.keys().noneMatch(logged::overlap));
  }

  /// Returns a key of an ordinary transaction's writes that an uncommitted stage has locked.
  ///
  /// @throws meridian.storage.CorruptRecord if a staged row is damaged
  public Optional<Key> lockedAmong(List<Write> writes) {
    for (Stage stage : logged.all()) {
      if (stage.committed().isEmpty() && Write.anyIn(writes, stage.span())) {
        Optional<Key> key = conflict(List.of(), writes, locksOf(stage));
        if (key.isPresent()) {
          return key;
        }
      }
    }
    return arriving.values().stream()
        .filter(block -> Write.anyIn(writes, block.span))
        .flatMap(block -> conflict(List.of(), writes, block::locked).stream())
        .findFirst();
  }

  /// Returns the first attempt of another transaction whose uncommitted stage has locked a key. A
  /// damaged row counts as no lock, since the answer is only advice (rule L10).
  public Optional<TxnId> ownerOf(Key key, TxnId asker, boolean countsReads) {
    if (logged.isEmpty()) {
      return Optional.empty();
    }
    try {
      return logged.all().stream()
          .filter(stage -> stage.committed().isEmpty() && !stage.owner().isSameTransaction(asker))
          .filter(stage -> locksOf(stage).locked(KeyRange.point(key), countsReads).isPresent())
          .map(stage -> stage.owner().firstAttempt())
          .findFirst();
    } catch (CorruptRecord damaged) {
      return Optional.empty();
    }
  }

  /// Returns a key of a block that conflicts with the logged blocks of another stage.
  ///
  /// @throws meridian.storage.CorruptRecord if a staged row is damaged
  public Optional<Key> conflict(Stage other, Block block) {
    Locks locks = locksOf(other);
    return locks.locked(block.span, true).isEmpty()
        ? Optional.empty()
        : conflict(block.content.reads(), block.content.writes(), locks);
  }

  /// Whether a block conflicts with a stage that has a vote, but no decision.
  ///
  /// @throws meridian.storage.CorruptRecord if a staged row is damaged
  public boolean conflictsWithVoted(Block block) {
    return Loops.any(
        logged.all(),
        stage ->
            !stage.isOpen() && stage.committed().isEmpty() && conflict(stage, block).isPresent());
  }

  /// Whether a part commits a stage that has no conflict with an ordinary part, although that may
  /// lie within its span (rule L45).
  boolean spares(TxnPart voter, TxnPart other) {
    return other.staged().isEmpty()
        && isFree(voter, locks -> conflict(other.reads(), other.writes(), locks));
  }

  /// Whether a part commits a stage that writes nothing in a range.
  boolean spares(TxnPart voter, KeyRange keys) {
    return isFree(voter, locks -> locks.locked(keys, false));
  }

  /// Whether a part commits a stage among whose locks a search finds nothing. If a row is damaged,
  /// the whole span counts as locked.
  private boolean isFree(TxnPart voter, Function<Locks, Optional<Key>> search) {
    try {
      return voter
          .staged()
          .flatMap(receipt -> logged.find(receipt.stage()))
          .filter(stage -> stage.committed().isEmpty() && search.apply(locksOf(stage)).isEmpty())
          .isPresent();
    } catch (CorruptRecord damaged) {
      return false;
    }
  }

  private static Optional<Key> conflict(List<Observed> reads, List<Write> writes, Locks locks) {
    for (Write write : writes) {
      if (locks.locked(write.keys(), true).isPresent()) {
        return Optional.of(write.key());
      }
    }
    return reads.stream()
        .filter(read -> locks.locked(read.range(), false).isPresent())
        .map(read -> read.range().start())
        .findFirst();
  }

  private Locks locksOf(Stage stage) {
    return (keys, countsReads) -> {
      if (!stage.span().overlaps(keys)) {
        return Optional.empty();
      }
      if (countsReads ? stage.hasRangeOver(keys) : stage.deletes(keys)) {
        return Optional.of(keys.start());
      }
      return blocks.stream()
          .filter(block -> block.getKey().equals(stage.id()))
          .flatMap(block -> block.getValue().locked(keys, countsReads).stream())
          .findFirst()
          .or(() -> applied.firstWritten(stage, keys))
          .or(() -> countsReads ? applied.firstRead(stage, keys) : Optional.empty());
    };
  }
}
