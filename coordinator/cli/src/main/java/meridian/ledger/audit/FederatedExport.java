package meridian.ledger.audit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.exit.ExitCode;
import meridian.federation.archive.Segment;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ChainAuditor;
import meridian.federation.audit.ChainSource;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Header;
import meridian.federation.membership.CodecSupport;
import meridian.files.FileTrees;
import meridian.files.PrivateFiles;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.InvalidChain;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.StateStore;
import meridian.storage.lmdb.DataDirectory;
import meridian.storage.lmdb.LmdbRecords;
import meridian.storage.lmdb.LmdbStores;
import meridian.storage.lmdb.MapLimits;
import meridian.storage.records.RecordStore;

/// The export of a federation's ledger. Each segment file is a copy of one segment of the replicas'
/// archive. A shard's newest segment may still be growing, so a later export replaces its file. The
/// head file is written after all segments.
public record FederatedExport(Export export, ConfigurationHistory trusted) {
  /// Copies the blocks that the export lacks, and checks their hash links and certificates.
  public void extend(ChainSource source, Consumer<Header> copied) throws IOException {
    export.requireWritable();
    try (var _ = export.lock()) {
      if (Files.exists(export.headFile())) {
        requireContinuation(source);
      }
      for (ShardId shard : trusted.first().shards()) {
        copy(source, shard, copied);
      }
      source.heads().requireContinuedBy(chains(source.heads()));
      AuditFiles.write(export.headFile(), source.heads().encode());
    }
  }

  private void requireContinuation(ChainSource source) throws IOException {
    CertifiedHeads before = AuditFiles.readHeads(export.headFile(), trusted);
    for (CommitProof head : source.heads().heads()) {
      if (head.header().height() < before.of(head.header().shard()).header().height()) {
        throw new AuditException(
            ExitCode.UNAVAILABLE,
            "the server is behind the export in " + head.header().shard() + ": try again later");
      }
    }
    before.requireContinuedBy(source);
  }

  private void copy(ChainSource source, ShardId shard, Consumer<Header> copied) throws IOException {
    PrivateFiles.DATA.createDirectories(export.directoryOf(shard));
    long[] stored = export.segmentHeights(shard);
    Header last =
        stored.length == 0
            ? ChainHead.genesis(trusted.first(), shard).header()
            : AuditFiles.read(
                    export.segmentFile(shard, stored[stored.length - 1]),
                    Segment.BYTES_MAX,
                    Segment::decode)
                .proof()
                .header();
    while (last.height() < source.heads().of(shard).header().height()) {
      long next = last.height() + 1;
      Segment segment = source.segment(shard, next);
      if (!segment.block(next).header().parent().equals(last.hash())) {
        throw new InvalidChain(shard, next, "the server's chain has forked from the export");
      }
      AuditFiles.write(export.segmentFile(shard, segment.from()), segment.encode());
      segment.blocks().stream().skip(next - segment.from()).map(Block::header).forEach(copied);
      last = segment.proof().header();
    }
  }

  public ChainSource chains() throws IOException {
    return chains(AuditFiles.readHeads(export.headFile(), trusted));
  }

  public ChainSource chains(CertifiedHeads heads) throws IOException {
    Map<ShardId, long[]> starts = new TreeMap<>();
    for (ShardId shard : trusted.first().shards()) {
      starts.put(shard, export.segmentHeights(shard));
    }
    return new CachedChains(
        heads,
        _ -> 1,
        (shard, height) -> read(shard, Objects.requireNonNull(starts.get(shard)), height));
  }

  private byte[] read(ShardId shard, long[] starts, long height) {
    int found = Arrays.binarySearch(starts, height);
    int index = found >= 0 ? found : -found - 2;
    CodecSupport.require(index >= 0, "its segment is missing");
    try {
      return AuditFiles.read(
          export.segmentFile(shard, starts[index]), Segment.BYTES_MAX, bytes -> bytes);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /// The result of [#verify].
  public record Verified(CertifiedHeads heads, Completeness completeness) {}

  /// Replays every shard, one at a time, with its state in a temporary directory.
  public Verified verify(
      Optional<CertifiedHeads> since, BiConsumer<Block, List<ChainRecord>> verified)
      throws IOException {
    ChainSource chains = chains();
    since.ifPresent(kept -> kept.requireContinuedBy(chains));
    SortedMap<ShardId, Timestamp> closed = new TreeMap<>();
    SortedMap<ShardId, Timestamp> newest = new TreeMap<>();
    var visitor =
        verified.andThen(
            (block, records) ->
                Completeness.commitTimes(records)
                    .forEach(ts -> newest.merge(block.header().shard(), ts, Timestamp::max)));
    for (ShardId shard : trusted.first().shards()) {
      Path scratch = Files.createTempDirectory("meridian-verify");
      try {
        closed.put(shard, replay(chains, shard, scratch, visitor));
      } finally {
        FileTrees.delete(scratch);
      }
    }
    closed.remove(ShardId.DIRECTORY); // It owns no keys.
    return new Verified(chains.heads(), new Completeness(closed, newest, Set.of(), false));
  }

  private static Timestamp replay(
      ChainSource chains,
      ShardId shard,
      Path scratch,
      BiConsumer<Block, List<ChainRecord>> verified)
      throws IOException {
    Path index = scratch.resolve("index");
    LmdbRecords.create(index);
    try (var directory =
            DataDirectory.open(
                scratch.resolve("state"), new DataDirectory.Identity("audit", new NodeId(1)));
        StateStore state = LmdbStores.openState(directory, MapLimits.DEFAULT);
        RecordStore records = LmdbRecords.open(index, directory)) {
      return new ChainAuditor(chains.heads().lineage(), shard, state, records)
          .verify(chains, verified);
    }
  }
}
