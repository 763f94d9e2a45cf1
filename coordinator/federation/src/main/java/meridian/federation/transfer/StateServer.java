package meridian.federation.transfer;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import meridian.chain.Decoder;
import meridian.chain.Encoder;
import meridian.chain.Hash;
import meridian.federation.block.Header;
import meridian.federation.validate.BlockEffects;
import meridian.federation.validate.Validator;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.Version;
import meridian.storage.records.Records;
import meridian.storage.records.Table;

/// Answers peers that transfer or repair their state. Each has one checkpoint and one waiting query
/// at most.
public final class StateServer {
  private static final long SERVE_MICROS = 20_000;
  private static final long HALTED_MILLIS = 1_000;
  private static final int DELETIONS_PER_STEP = 200;
  private static final int VERSIONS_SKIPPED_MAX = 1_000;

  private record Asked(Query query, boolean wantsBody) {}

  private final Validator validator;
  private final Map<NodeId, CheckpointReader> checkpoints = new TreeMap<>();
  private final Map<NodeId, Asked> waiting = new TreeMap<>();

  /// Outcomes have no slots, so this holds the heights of those that came while a checkpoint
  /// existed.
  private final Table lateOutcomes;

  private boolean hasLateOutcomes = true;
  private long serveAtMicros;

  public StateServer(Validator validator, Records records) {
    this.validator = validator;
    this.lateOutcomes = records.table(validator.state().shard(), 'L');
  }

  public void applied(BlockEffects block) {
    if (block.collects()) {
      checkpoints.clear();
    }
    if (!checkpoints.isEmpty()) {
      byte[] height = new Encoder().i64(validator.applied().head().height()).toBytes();
      block.ended().forEach(txn -> lateOutcomes.put(name(txn), height));
      hasLateOutcomes = true;
    }
    block
        .checkpoints()
        .forEach(
            (server, id) ->
                checkpoints.put(server, new CheckpointReader(id, validator, this::endedAt)));
  }

  private long endedAt(TxnId txn) {
    return lateOutcomes.get(name(txn)).map(bytes -> Decoder.decode(bytes, Decoder::u63)).orElse(0L);
  }

  private static Key name(TxnId txn) {
    return Key.wrap(new Encoder().txn(txn).toBytes());
  }

  public void ask(NodeId peer, Query query, boolean wantsBody) {
    if (validator.admission().committee().contains(peer)) {
      waiting.put(peer, new Asked(query, wantsBody));
    }
  }

  public void tick(Now now, BiConsumer<NodeId, PieceReply> replies) {
    if (now.monotonicMicros() < serveAtMicros) {
      return;
    }
    serveAtMicros = now.monotonicMicros() + SERVE_MICROS;
    for (NodeId peer : List.copyOf(waiting.keySet())) {
      Asked asked = Objects.requireNonNull(waiting.get(peer));
      openIfHalted(peer, asked.query, now);
      Optional<Piece> piece = read(peer, asked.query);
      piece.ifPresent(whole -> replies.accept(peer, reply(asked, whole)));
      // A checkpoint may take more steps, or its block may be about to be applied.
      if (piece.isPresent() || !(asked.query instanceof Query.OfCheckpoint)) {
        waiting.remove(peer);
      }
    }
    deleteLateOutcomes();
  }

  /// Offers the applied state while the shard commits nothing, and so cannot log a checkpoint.
  private void openIfHalted(NodeId peer, Query query, Now now) {
    Header head = validator.applied().head().header();
    Timestamp id = CheckpointReader.unloggedId(head.height());
    if (query.equals(new Query.ManifestBytes(id, 0))
        && head.time().plusMillis(HALTED_MILLIS).isBefore(Timestamp.ofMicros(now.wallMicros()))) {
      checkpoints.compute(
          peer,
          (_, open) ->
              open != null && open.id().equals(id)
                  ? open
                  : new CheckpointReader(id, validator, this::endedAt));
    }
  }

  private void deleteLateOutcomes() {
    Key from = Key.EMPTY;
    for (int i = 0; i < DELETIONS_PER_STEP && hasLateOutcomes && checkpoints.isEmpty(); i++) {
      Optional<Key> next = lateOutcomes.ceiling(from);
      next.ifPresent(lateOutcomes::delete);
      hasLateOutcomes = next.isPresent();
      from = next.orElse(from);
    }
  }

  private static PieceReply reply(Asked asked, Piece piece) {
    byte[] body = Encoder.encode(piece::write);
    return new PieceReply(
        asked.query,
        Hash.of(body),
        asked.wantsBody ? Optional.of(Value.wrap(body)) : Optional.empty());
  }

  private Optional<Piece> read(NodeId peer, Query query) {
    ShardState state = validator.state();
    return switch (query) {
      case Query.OfCheckpoint piece ->
          Optional.ofNullable(checkpoints.get(peer))
              .filter(reader -> reader.id().equals(piece.checkpoint()))
              .flatMap(reader -> reader.step(piece));
      case Query.OneVersion one when one.slot() <= state.slot() ->
          version(one).map(found -> new Piece().add(one.key(), StateFormats.encode(found)));
      case Query.OneOutcome one when one.slot() <= state.slot() ->
          Optional.of(
              state
                  .versions()
                  .outcome(one.txn())
                  .map(found -> new Piece().add(StateFormats.encode(found)))
                  .orElseGet(Piece::new));
      case Query.OneVersion _, Query.OneOutcome _ -> Optional.empty();
    };
  }

  private Optional<Version> version(Query.OneVersion query) {
    VersionStore versions = validator.state().versions();
    return Stream.iterate(
            versions.asOf(query.key(), query.atMost()),
            Optional::isPresent,
            newer -> versions.asOf(query.key(), CheckpointReader.before(newer.orElseThrow())))
        .limit(VERSIONS_SKIPPED_MAX)
        .map(Optional::orElseThrow)
        .filter(version -> version.slot() <= query.slot())
        .findFirst();
  }
}
