package meridian.federation.transfer;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.federation.membership.Committee;
import meridian.federation.transfer.StateTransfer.Progress;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Now;
import meridian.state.StateMessage.Cursor;
import meridian.storage.CorruptRecord;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;

/// Replaces damaged extents with the pieces of a checkpoint (rule D15). The stored state must be of
/// exactly that checkpoint's block. Each piece then equals what it replaces, so the state stays
/// complete, and an interrupted repair loses nothing.
public final class RangeRepair extends StateRecovery {
  /// @param from the start of the part that remains
  private record Rest(StateExtent extent, Cursor from) {
    static Rest of(StateExtent extent) {
      return new Rest(extent, Cursor.before(extent));
    }
  }

  private final ShardId shard;
  private final Timestamp checkpoint;
  private final ShardMetadata metadata;
  private final StateReader reader;
  private final StateTransfer.Environment environment;
  private final Consumer<KeyRange> beforeReplacing;
  private Optional<StateExtent> found;
  private Optional<Rest> rest = Optional.empty();

  /// @param metadata the stored metadata, which is that of the checkpoint
  /// @param found damage that a read has met, and that the store may not know of
  /// @param beforeReplacing receives the keys that are about to lose their versions below the
  ///   chain's horizon
  public RangeRepair(
      Committee committee,
      NodeId self,
      Timestamp checkpoint,
      ShardMetadata metadata,
      Optional<StateExtent> found,
      StateReader reader,
      StateTransfer.Environment environment,
      Consumer<KeyRange> beforeReplacing) {
    super(new PieceFetcher(committee, self, environment));
    this.shard = committee.shard();
    this.checkpoint = checkpoint;
    this.metadata = metadata;
    this.reader = reader;
    this.environment = environment;
    this.beforeReplacing = beforeReplacing;
    this.found = found;
  }

  /// Returns the checkpoint under which peers offer a stored state while it is recent (rule D16).
  public static Timestamp checkpointOf(Manifest stored) {
    return CheckpointReader.unloggedId(stored.validator().head().height());
  }

  @Override
  public Progress advance(Now now) {
    rest = rest.or(this::takeLast);
    if (rest.isEmpty()) {
      return Progress.FINISHED;
    }
    Rest wanted = rest.get();
    Query query =
        switch (wanted.from()) {
          case Cursor.Keys keys -> new Query.VersionRows(checkpoint, keys.from(), keys.atMost());
          case Cursor.Outcomes from -> new Query.OutcomeRows(checkpoint, after(from));
        };
    Optional<StatePiece> piece = fetcher.poll(query, now);
    if (piece.isEmpty()) {
      return fetcher.progress(now);
    }
    StateExtent covered = store(wanted, piece.get());
    rest =
        Cursor.after(covered)
            .filter(next -> next.isWithin(wanted.extent()))
            .map(next -> new Rest(wanted.extent(), next));
    return Progress.RUNNING;
  }

  /// Chooses the last damage. A piece extends beyond it, and a peer that is damaged there cannot
  /// confirm it. Replicas that began with their first damage could all wait for each other.
  private Optional<Rest> takeLast() {
    List<StateExtent> all =
        Stream.concat(found.stream(), reader.damage(shard).stream().map(CorruptRecord::extent))
            .toList();
    Optional<Rest> last =
        all.stream()
            .map(Rest::of)
            .reduce((a, b) -> a.from().isBefore(b.from()) ? b : a)
            .map(latest -> Rest.of(widest(latest.extent(), all)));
    found = found.filter(extent -> !extent.equals(last.orElseThrow().extent()));
    return last;
  }

  /// Returns the damage that encloses an extent. The lost counters in a damaged block (rule D18)
  /// would otherwise take a piece each.
  private static StateExtent widest(StateExtent extent, List<StateExtent> all) {
    StateExtent widest = extent;
    for (StateExtent other : all) {
      if (widest instanceof StateExtent.Versions(RowSpan inner)
          && other instanceof StateExtent.Versions(RowSpan outer)
          && outer.hull(inner).equals(outer)) {
        widest = other;
      }
    }
    return widest;
  }

  /// Replaces what lies between a piece's query and the next, and returns that extent. The keys
  /// after the damage stay as they are, since readers may need their old versions (rule D22).
  private StateExtent store(Rest wanted, StatePiece piece) {
    Cursor from = wanted.from();
    KeyRange damaged = wanted.extent().keys();
    Query next = piece.next().orElseThrow();
    StateExtent covered =
        switch (from) {
          case Cursor.Keys keys ->
              new StateExtent.Versions(
                  new RowSpan(
                          keys.position(),
                          next instanceof Query.VersionRows to
                              ? new RowPosition(to.from(), to.atMost())
                              : RowPosition.END)
                      .intersect(RowSpan.of(damaged)));
          case Cursor.Outcomes outcomes ->
              new StateExtent.Outcomes(
                  after(outcomes),
                  next instanceof Query.OutcomeRows to ? to.after() : Optional.empty());
        };
    boolean hasVersions = from instanceof Cursor.Keys;
    if (hasVersions) {
      beforeReplacing.accept(covered.keys());
    }
    long collected = reader.tables(shard).map(ShardMetadata::horizonSlot).orElse(0L);
    environment.flush(
        new StateFlush(
                shard,
                hasVersions
                    ? piece.rows().stream().filter(row -> damaged.contains(row.key())).toList()
                    : List.of(),
                hasVersions ? List.of() : piece.outcomes(),
                List.of(),
                ManifestStore.withHorizonSlot(metadata, collected))
            .replacing(covered));
    return covered;
  }

  private static Optional<TxnId> after(Cursor.Outcomes cursor) {
    return Optional.of(cursor.after()).filter(_ -> !cursor.equals(Cursor.Outcomes.ALL));
  }
}
