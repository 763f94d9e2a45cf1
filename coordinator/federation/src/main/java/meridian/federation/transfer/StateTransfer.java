package meridian.federation.transfer;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import meridian.federation.agreement.AgreementMessage.Status;
import meridian.federation.agreement.BlockStore;
import meridian.federation.entry.Request;
import meridian.federation.membership.Committee;
import meridian.federation.validate.ChainIndex;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;
import meridian.storage.TxnRecord;
import meridian.storage.records.BufferedRecords;

/// Asks the shard to log a checkpoint, and replaces the stored state with it. The old state is
/// erased only after peers have confirmed the manifest.
public final class StateTransfer extends StateRecovery {
  /// The access to the network and the state store that a transfer needs.
  public interface Environment {
    void ask(NodeId peer, Query query, boolean wantsBody);

    /// Signs a request and sends it to all replicas.
    void submit(Committee committee, Request request);

    void flush(StateFlush flush);

    /// Returns the memory budget for pieces that are received but not yet confirmed.
    TransferMemoryBudget receivedPieces();
  }

  public enum Progress {
    RUNNING,
    FINISHED,
    STALLED
  }

  private static final long RENEW_MICROS = 10_000_000;
  private static final long REPEAT_MICROS = 500_000;
  private static final long HALTED_MICROS = 3_000_000;

  private record Report(long height, long sinceMicros) {}

  private final Committee committee;
  private final int votingSince;
  private final StateReader reader;
  private final BufferedRecords records;
  private final Environment environment;
  private final ViewChangeResponder viewChanges;
  private final Encoder manifestBytes = new Encoder();
  private final Timestamp issued;
  private final Map<NodeId, Report> reports = new TreeMap<>();
  private Optional<Query> next;
  private Stage stage = Stage.CHECKPOINT;
  private long renewAtMicros;

  private enum Stage {
    CHECKPOINT,
    MANIFEST,
    ERASURE,
    ROWS,
    STORED
  }

  /// @param votingSince the number of the first configuration with this replica's key. Peers'
  ///   status messages are accepted from that configuration onward, even if shard 0 has committed
  ///   newer ones: this shard may be stuck in any of them, waiting for this replica's vote (rule
  ///   D7)
  public StateTransfer(
      Committee committee,
      Optional<HandoverCheck> handover,
      int votingSince,
      NodeId self,
      StateReader reader,
      BufferedRecords records,
      Environment environment,
      Now now) {
    super(new PieceFetcher(committee, handover, self, environment));
    this.committee = committee;
    this.votingSince = votingSince;
    this.reader = reader;
    this.records = records;
    this.environment = environment;
    this.viewChanges = new ViewChangeResponder(committee);
    this.issued = Timestamp.ofMicros(now.wallMicros());
    this.next = Optional.of(new Query.ManifestBytes(issued, 0));
    retain(now);
  }

  /// Handles a peer's status, and returns the reply to it, if one is due.
  public Optional<Status> onStatus(NodeId from, Status status, Now now) {
    if (!committee.contains(from) || status.requested().configuration() < votingSince) {
      return Optional.empty();
    }
    noteHeight(from, status.height(), now);
    return viewChanges.replyTo(from, status);
  }

  /// Records a peer's applied height, to detect that the shard has stopped committing. If the shard
  /// needs this replica for a quorum, it cannot log the checkpoint request. So once f + 1 peers
  /// have stayed at one height for long enough, the transfer asks for that state instead (rule D7).
  private void noteHeight(NodeId from, long height, Now now) {
    if (stage != Stage.CHECKPOINT) {
      return;
    }
    reports.merge(
        from,
        new Report(height, now.monotonicMicros()),
        (old, fresh) -> old.height == height ? old : fresh);
    long halted =
        reports.values().stream()
            .filter(
                report ->
                    report.height == height
                        && now.monotonicMicros() - report.sinceMicros >= HALTED_MICROS)
            .count();
    if (halted >= committee.weakQuorum()) {
      next = Optional.of(new Query.ManifestBytes(CheckpointReader.unloggedId(height), 0));
    }
  }

  @Override
  public Progress advance(Now now) {
    if (now.monotonicMicros() >= renewAtMicros) {
      retain(now);
    }
    if (stage == Stage.STORED) {
      return Progress.FINISHED;
    }
    if (stage == Stage.ERASURE) {
      erase();
    } else if (next.isEmpty()) {
      finish();
    } else {
      Optional<StatePiece> piece = fetcher.poll(next.get(), now);
      if (piece.isEmpty()) {
        return fetcher.progress(now);
      }
      store(next.get(), piece.get());
      if (stage == Stage.MANIFEST && next.orElseThrow() instanceof Query.VersionRows) {
        return adopt(manifest());
      }
    }
    return Progress.RUNNING;
  }

  /// Accepts a transferred manifest, unless that would move this replica backward (rule D11). A
  /// lagging peer and f faulty ones can confirm a state below the height that this replica has
  /// already reported to others. Such a state is accepted only if the replica still has all the
  /// blocks needed to replay up to its previous height.
  private Progress adopt(Manifest manifest) {
    var manifests = new ManifestStore(records, reader, committee.shard());
    var blocks = new BlockStore(records, committee.shard());
    long reached = Math.max(blocks.lastHeight(), manifests.latestHeight());
    if (!LongStream.rangeClosed(manifest.validator().head().height() + 1, reached)
        .allMatch(blocks::has)) {
      return Progress.STALLED;
    }
    stage = Stage.ERASURE;
    // From here on, a restart transfers the state from the peers that this manifest names.
    manifests.beginTransfer(manifest);
    flush(List.of(), List.of(), Manifest.INCOMPLETE);
    return Progress.RUNNING;
  }

  /// Requests the checkpoint, or renews its retention. The first request is repeated until peers
  /// answer, since they may not know this server's key yet.
  private void retain(Now now) {
    boolean checkpoint = stage == Stage.CHECKPOINT;
    renewAtMicros = now.monotonicMicros() + (checkpoint ? REPEAT_MICROS : RENEW_MICROS);
    environment.submit(
        committee,
        new Request.Retain(
            checkpoint ? issued : Timestamp.ofMicros(now.wallMicros()),
            Timestamp.ZERO,
            checkpoint));
  }

  private void store(Query query, StatePiece piece) {
    next = piece.next();
    switch ((Query.OfCheckpoint) query) {
      case Query.ManifestBytes _ -> {
        stage = Stage.MANIFEST;
        manifestBytes.raw(piece.items().getFirst().bytes().unsafeBytes());
      }
      case Query.VersionRows _ -> flush(piece.rows(), List.of(), Manifest.INCOMPLETE);
      case Query.OutcomeRows _ -> flush(List.of(), piece.outcomes(), Manifest.INCOMPLETE);
      case Query.IndexRows _ -> {
        var index = new ChainIndex(records, committee.shard());
        piece.items().forEach(item -> index.put(item.decode(ChainIndex.Row::read)));
      }
    }
  }

  private void erase() {
    if (reader.tables(committee.shard()).isPresent()) {
      environment.flush(StateFlush.erasure(committee.shard()));
    } else {
      stage = Stage.ROWS;
      flush(List.of(), List.of(), Manifest.INCOMPLETE);
    }
  }

  private void finish() {
    flush(List.of(), List.of(), manifest().tables());
    stage = Stage.STORED;
  }

  private Manifest manifest() {
    return Decoder.decode(manifestBytes.toBytes(), Manifest::read);
  }

  private void flush(List<SnapshotRow> rows, List<TxnRecord> outcomes, ShardMetadata tables) {
    environment.flush(new StateFlush(committee.shard(), rows, outcomes, List.of(), tables));
  }
}
