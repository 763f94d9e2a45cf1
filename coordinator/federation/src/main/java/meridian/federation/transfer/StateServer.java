package meridian.federation.transfer;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import meridian.federation.validate.BlockEffects;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;
import meridian.storage.records.BufferedRecords;
import meridian.validation.ScanBudget;

/// Answers the queries of peers that transfer or repair their state. Each peer has at most one
/// pending query.
public final class StateServer {
  private static final long SERVE_MICROS = 20_000;
  private static final int VERSIONS_SKIPPED_MAX = 1_000;

  private record PendingQuery(Query query, boolean wantsBody) {}

  private final Validator validator;
  private final Checkpoints checkpoints;
  private final Map<NodeId, PendingQuery> waiting = new TreeMap<>();

  private final TransferMemoryBudget budget;

  /// The progress of the pending queries that take several steps.
  private final Map<NodeId, CheckpointReader.Scan> scans = new TreeMap<>();

  private long serveAtMicros;
  private Optional<CorruptRecord> damage = Optional.empty();

  public StateServer(Validator validator, BufferedRecords records, TransferMemoryBudget budget) {
    this.budget = budget;
    this.validator = validator;
    this.checkpoints = new Checkpoints(validator, records);
  }

  public void applied(BlockEffects block, Now now) {
    checkpoints.applied(block, now);
  }

  /// Returns the limit on garbage collection that keeps what peers may still read.
  public GarbageCollectionLimit collectionLimit() {
    return checkpoints.limit();
  }

  public void onQuery(NodeId peer, Query query, boolean wantsBody) {
    // The replica answers `StillBefore` itself, and it must not displace a query for a piece.
    if (validator.admission().committee().contains(peer) && !(query instanceof Query.StillBefore)) {
      PendingQuery previous = waiting.put(peer, new PendingQuery(query, wantsBody));
      if (previous != null && !previous.query.equals(query)) {
        endScan(peer);
      }
    }
  }

  public void tick(Now now, BiConsumer<NodeId, PieceReply> replies) {
    if (now.monotonicMicros() < serveAtMicros) {
      return;
    }
    serveAtMicros = now.monotonicMicros() + SERVE_MICROS;
    checkpoints.tick(now);
    for (NodeId peer : List.copyOf(waiting.keySet())) {
      PendingQuery asked = Objects.requireNonNull(waiting.get(peer));
      if (asked.query instanceof Query.OfCheckpoint query && isLost(peer, query)) {
        replies.accept(peer, PieceReply.refusal(query));
        endScan(peer);
        waiting.remove(peer);
        continue;
      }
      Optional<StatePiece> piece;
      try {
        piece = read(peer, asked.query);
      } catch (CorruptRecord damaged) {
        // Only this query fails. If it made this replica erase its state, too few might remain to
        // confirm a piece (rule D15).
        damage = Optional.of(damaged);
        endScan(peer);
        waiting.remove(peer);
        continue;
      }
      piece.ifPresent(whole -> replies.accept(peer, reply(asked, whole)));
      // An unanswered checkpoint query stays pending: it may need more steps, or its block may be
      // about to be applied.
      if (piece.isPresent() || !(asked.query instanceof Query.OfCheckpoint)) {
        waiting.remove(peer);
      }
    }
  }

  /// Returns the last damage that a query has met.
  public Optional<CorruptRecord> damage() {
    return damage;
  }

  private boolean isLost(NodeId peer, Query.OfCheckpoint query) {
    return checkpoints.use(peer, query).isEmpty() && !checkpoints.expects(peer, query.checkpoint());
  }

  private static PieceReply reply(PendingQuery asked, StatePiece piece) {
    byte[] body = Encoder.encode(piece::write);
    return new PieceReply(
        asked.query,
        Hash.of(body),
        asked.wantsBody ? Optional.of(Value.wrap(body)) : Optional.empty());
  }

  private Optional<StatePiece> read(NodeId peer, Query query) {
    ShardState state = validator.state();
    return switch (query) {
      case Query.OfCheckpoint piece -> scan(peer, piece);
      case Query.OneVersion one when one.slot() <= state.slot() ->
          version(one).map(found -> new StatePiece().add(one.key(), StateFormats.encode(found)));
      case Query.OneOutcome one when one.slot() <= state.slot() ->
          Optional.of(
              state
                  .versions()
                  .outcome(one.txn())
                  .map(found -> new StatePiece().add(StateFormats.encode(found)))
                  .orElseGet(StatePiece::new));
      case Query.OneVersion _, Query.OneOutcome _, Query.StillBefore _ -> Optional.empty();
    };
  }

  /// Advances a peer's checkpoint scan, and returns the piece once it is complete. Memory for a
  /// whole piece is reserved at the start, so that every started scan can finish.
  private Optional<StatePiece> scan(NodeId peer, Query.OfCheckpoint query) {
    Optional<CheckpointReader> reader = checkpoints.use(peer, query);
    if (reader.isEmpty()
        || !budget.tryHold(validator.state().shard(), peer, StatePiece.BYTES_TARGET)) {
      endScan(peer);
      return Optional.empty();
    }
    Optional<StatePiece> piece =
        reader.get().step(scans.computeIfAbsent(peer, _ -> new CheckpointReader.Scan(query)));
    if (piece.isPresent()) {
      endScan(peer);
    }
    return piece;
  }

  private void endScan(NodeId peer) {
    scans.remove(peer);
    budget.release(validator.state().shard(), peer);
  }

  private Optional<Version> version(Query.OneVersion query) {
    VersionStore versions = validator.state().versions();
    var skipped = new ScanBudget(VERSIONS_SKIPPED_MAX);
    Optional<Version> next = versions.asOf(query.key(), query.atMost());
    while (next.isPresent() && next.get().slot() > query.slot()) {
      skipped.visited(query.key(), next.get());
      next =
          skipped.isSpent()
              ? Optional.empty()
              : versions.asOf(query.key(), CheckpointReader.before(next.get()));
    }
    return next;
  }
}
