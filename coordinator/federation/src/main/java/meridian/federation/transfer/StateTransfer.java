package meridian.federation.transfer;

import java.util.List;
import java.util.Optional;
import meridian.chain.Decoder;
import meridian.chain.Encoder;
import meridian.federation.entry.Request;
import meridian.federation.membership.Committee;
import meridian.federation.validate.ChainIndex;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;
import meridian.storage.Tables;
import meridian.storage.TxnRecord;
import meridian.storage.records.Records;

/// Has the shard log a checkpoint, and replaces the stored state with it. The old state is erased
/// only when peers have confirmed the manifest.
public final class StateTransfer implements Recovery {
  private static final long RENEW_MICROS = 10_000_000;

  private final Committee committee;
  private final StateReader reader;
  private final Records records;
  private final Environment environment;
  private final PieceFetcher fetcher;
  private final Encoder manifestBytes = new Encoder();
  private Optional<Query> next;
  private Stage stage = Stage.MANIFEST;
  private long renewAtMicros;

  private enum Stage {
    MANIFEST,
    ERASURE,
    ROWS,
    STORED
  }

  public StateTransfer(
      Committee committee,
      NodeId self,
      StateReader reader,
      Records records,
      Environment environment,
      Now now) {
    this.committee = committee;
    this.reader = reader;
    this.records = records;
    this.environment = environment;
    this.fetcher = new PieceFetcher(committee, self, environment);
    this.next = Optional.of(new Query.ManifestBytes(Timestamp.ofMicros(now.wallMicros()), 0));
    retain(true, now);
  }

  @Override
  public void receive(NodeId from, PieceReply reply) {
    fetcher.receive(from, reply);
  }

  @Override
  public Progress advance(Now now) {
    if (now.monotonicMicros() >= renewAtMicros) {
      retain(false, now);
    }
    if (stage == Stage.STORED) {
      return Progress.FINISHED;
    }
    if (stage == Stage.ERASURE) {
      erase();
    } else if (next.isEmpty()) {
      finish();
    } else {
      Optional<Piece> piece = fetcher.poll(next.get(), now);
      if (piece.isEmpty()) {
        return fetcher.progress(now);
      }
      store(next.get(), piece.get());
    }
    return Progress.RUNNING;
  }

  private void retain(boolean checkpoint, Now now) {
    renewAtMicros = now.monotonicMicros() + RENEW_MICROS;
    environment.submit(
        committee,
        new Request.Retain(Timestamp.ofMicros(now.wallMicros()), Timestamp.ZERO, checkpoint));
  }

  private void store(Query query, Piece piece) {
    next = piece.next();
    switch ((Query.OfCheckpoint) query) {
      case Query.ManifestBytes _ -> {
        manifestBytes.raw(piece.items().getFirst().bytes().unsafeBytes());
        if (next.orElseThrow() instanceof Query.VersionRows) {
          stage = Stage.ERASURE;
          // From here on, a restart transfers the state from the peers that this manifest names.
          new ManifestStore(records, reader, committee.shard()).save(manifest(), 0);
          flush(List.of(), List.of(), Manifest.INCOMPLETE);
        }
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

  private void flush(List<SnapshotRow> rows, List<TxnRecord> outcomes, Tables tables) {
    environment.flush(new StateFlush(committee.shard(), rows, outcomes, List.of(), tables));
  }
}
