package meridian.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.Stage;
import meridian.ledger.format.ArchivedBlock;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Checkpoint;
import meridian.ledger.format.Header;
import meridian.ledger.format.SignerHandover;
import meridian.ledger.format.SignerSet;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.storage.ChainState;

/// Groups the effects of applied entries into ledger blocks. It reads no stored version, so a
/// replica with partial or damaged state builds the same blocks as all others (rule T5).
///
/// Replicas of different releases must agree too: changing when a block ends needs a new feature.
public final class ChainRecorder {
  private static final int BLOCK_BYTES = 64 * 1024;

  /// The interval at which an idle shard seals a block, to publish the closed timestamp that
  /// learners wait for.
  private static final long IDLE_BLOCK_MILLIS = 5_000;

  private final List<Value> pending = new ArrayList<>();
  private final List<SignerHandover> handovers;
  private final List<ArchivedBlock> sealed = new ArrayList<>();
  private Checkpoint position;
  private int pendingBytes;
  private KeyRange owned;
  private Optional<Key> baseFrom;
  private Timestamp importHorizon;

  ChainRecorder(ChainState state) {
    position = state.position();
    handovers = new ArrayList<>(state.handovers());
    owned = state.owned();
    baseFrom = state.baseFrom();
    importHorizon = state.importHorizon();
    pending.addAll(state.pending());
    pendingBytes = pending.stream().mapToInt(Value::size).sum();
  }

  static ChainRecorder start(ShardId shard, KeyRange keys) {
    var recorder = new ChainRecorder(ChainState.empty(shard));
    recorder.own(keys);
    return recorder;
  }

  ChainState state() {
    return new ChainState(position, pending, handovers, owned, baseFrom, importHorizon);
  }

  public Checkpoint position() {
    return position;
  }

  /// Returns whether `header` is that of the last block, and no records are pending after it.
  public boolean endsWith(Header header) {
    return pending.isEmpty() && position.parent().equals(header.hash());
  }

  public List<SignerHandover> handovers() {
    return Collections.unmodifiableList(handovers);
  }

  public SignerSet signers() {
    return SignerHandover.signersAfter(handovers);
  }

  /// Returns the next key whose existing row must be copied into the chain, or empty once all such
  /// rows are recorded.
  public Optional<Key> baseFrom() {
    return baseFrom;
  }

  /// Passes on the blocks that were sealed since the last call.
  public void drainTo(Consumer<ArchivedBlock> archive) {
    sealed.forEach(archive);
    sealed.clear();
  }

  /// Records a command that the state has just applied. Commits come through [#committed].
  void applied(Command command, ShardState state) {
    switch (command) {
      case Command.Fence fence -> add(new ChainRecord.Aborted(fence.txn()));
      case Command.Decide(TxnId txn, Decision.Abort _) -> add(new ChainRecord.Aborted(txn));
      case Command.ClosedTimestamp _ -> close(state.closedThrough(), state.ctsMax());
      case Command.Remap _ ->
          state.ownership().keys().filter(keys -> !keys.equals(owned)).ifPresent(this::own);
      case Command.Import piece -> {
        importHorizon = Timestamp.max(importHorizon, piece.horizon());
        piece.rows().forEach(row -> add(new ChainRecord.Row(row.key(), row.ts(), row.value())));
      }
      case Command.BaseRows page -> addBase(page, state.ctsMax());
      case Command.ChangeSigners(SignerHandover handover) -> handOver(handover);
      case Command.Yes _,
          Command.Decide _,
          Command.CommitBatch _,
          Command.Barrier _,
          Command.Configure _,
          Command.Collect _,
          Command.Sweep _,
          Command.OfStage _,
          Command.ByReference _,
          Command.OfLeaderless _,
          Command.StartChain _ -> {}
    }
  }

  void committed(TxnPart part, Decision.Commit commit, ProgramEffects effects) {
    new CommitRecords(part, commit, effects).emit(owned, this::add);
  }

  /// Records rows of a committed stage. Other commits may lie between them and theirs, so they
  /// begin by repeating its record (rule L55).
  void installed(List<Write> rows, Stage.Committed commit) {
    if (rows.isEmpty()) {
      return;
    }
    add(new ChainRecord.Committed(commit.txn(), commit.ts()));
    commit.authors().forEach(user -> add(new ChainRecord.Author(commit.txn(), commit.ts(), user)));
    rows.forEach(row -> add(CommitRecords.recordOf(row, commit.ts())));
  }

  private void own(KeyRange keys) {
    owned = keys;
    add(new ChainRecord.Owns(keys, importHorizon));
  }

  private void addBase(Command.BaseRows page, Timestamp newestCommit) {
    page.rows().forEach(this::add);
    baseFrom = page.next();
    if (baseFrom.isEmpty()) {
      add(new ChainRecord.BaseComplete(newestCommit));
    }
  }

  /// Records a change of signers, if it begins the next epoch. The change ends its block, so that
  /// the current signers can always certify the newest block.
  private void handOver(SignerHandover handover) {
    if (handover.next().epoch() == signers().epoch() + 1) {
      handovers.add(handover);
      pending.add(new ChainRecord.SignersChanged(handover).encode());
      seal(position.closed());
    }
  }

  private void close(Timestamp closed, Timestamp newestCommit) {
    Timestamp shown = position.closed();
    boolean closesCommits = shown.isBefore(newestCommit) && !closed.isBefore(newestCommit);
    boolean isOverdue = !owned.isEmpty() && closed.isAfter(shown.plusMillis(IDLE_BLOCK_MILLIS));
    if (!pending.isEmpty() || closesCommits || isOverdue) {
      seal(Timestamp.max(shown, closed));
    }
  }

  private void add(ChainRecord record) {
    pending.add(record.encode());
    pendingBytes += pending.getLast().size();
    if (pendingBytes >= BLOCK_BYTES) {
      seal(position.closed());
    }
  }

  private void seal(Timestamp closed) {
    sealed.add(new ArchivedBlock(position.next(pending, closed, signers()), position.history()));
    position = sealed.getLast().checkpoint();
    pending.clear();
    pendingBytes = 0;
  }
}
