package meridian.ledger.audit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.files.DirectorySync;
import meridian.files.PrivateFiles;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.ChainVerifier;
import meridian.ledger.format.Checkpoint;
import meridian.ledger.format.ExportSegment;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.ledger.format.Heads;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.TrustedHeads;
import meridian.model.ShardId;

/// Extends an export with verified segments. Replacing the head file commits them, so a crash
/// leaves the previous export valid, and the next run reuses what was copied.
public final class Exporter {
  /// The maximum number of copy rounds. The two shards of a migration certify it at different
  /// times, so a round that copies a migration is followed by another.
  private static final int ROUNDS_MAX = 4;

  private final Export export;
  private final Set<Hash> acceptedSigners;
  private final boolean allowsPruned;
  private final Consumer<Header> progress;
  private boolean hasSeenMigration;

  /// @param allowsPruned whether a new chain may start at the oldest block that the servers have
  /// @param progress receives each new block
  public Exporter(
      Export export, Set<Hash> acceptedSigners, boolean allowsPruned, Consumer<Header> progress) {
    this.export = export;
    this.acceptedSigners = acceptedSigners;
    this.allowsPruned = allowsPruned;
    this.progress = progress;
  }

  /// @param source returns the current chains, in ascending order of shards
  public Heads run(Supplier<List<CertifiedChain>> source) throws IOException {
    export.requireWritable();
    List<CertifiedChain> chains = source.get();
    try (var _ = export.lock()) {
      Heads heads = committedHeads();
      AuditFiles.write(export.incompleteMarker(), new byte[0]);
      heads = extend(heads, chains);
      for (int round = 1; hasSeenMigration && round < ROUNDS_MAX; round++) {
        heads = extend(heads, source.get());
      }
      for (ShardId shard : export.shardDirectories()) {
        discardFrom(shard, heads.of(shard).map(head -> head.header().height() + 1).orElse(0L));
      }
      Files.delete(export.incompleteMarker());
      return heads;
    }
  }

  /// Returns the heads of the previous export, or none for a new one. An export that has lost its
  /// head file is not treated as new, which would discard its segments.
  private Heads committedHeads() throws IOException {
    boolean isNew =
        !Files.exists(export.headFile())
            && (export.isIncomplete() || export.shardDirectories().isEmpty());
    Heads heads = isNew ? Heads.NONE : export.heads();
    heads.byShard().values().forEach(head -> head.verify(_ -> true));
    ExportVerifier.rejectUncertifiedSegments(export, heads);
    return heads;
  }

  private Heads extend(Heads before, List<CertifiedChain> chains) throws IOException {
    hasSeenMigration = false;
    var trusted = new TrustedHeads(before, acceptedSigners);
    SortedMap<ShardId, Head> heads = new TreeMap<>(before.byShard());
    for (CertifiedChain chain : chains) {
      Optional<Head> old = before.of(chain.shard());
      if (old.isPresent() && chain.lastHeight() <= old.get().header().height()) {
        requireSameBlock(new ExportedChain(export, old.get()), chain.certified().header());
      } else {
        trusted.verify(chain.certified());
        copy(chain, old.isPresent() ? positionAfter(old.get()) : startOf(chain));
        heads.put(chain.shard(), chain.certified());
      }
    }
    var after = new Heads(heads);
    AuditFiles.write(export.headFile(), after.encode());
    return after;
  }

  private static void requireSameBlock(ExportedChain exported, Header offered) {
    if (exported
        .block(offered.height())
        .filter(block -> !block.header().equals(offered))
        .isPresent()) {
      throw new InvalidChain(
          offered.shard(), offered.height(), "the cluster's chain has forked from the export");
    }
  }

  private Checkpoint positionAfter(Head head) throws IOException {
    Header header = head.header();
    return new ExportedChain(export, head)
        .block(header.height())
        .filter(block -> block.matches(header.hash()))
        .orElseThrow(
            () ->
                new InvalidChain(
                    header.shard(), header.height(), "the export does not end with its head"))
        .checkpoint();
  }

  private Checkpoint startOf(CertifiedChain chain) throws IOException {
    long first = allowsPruned ? chain.firstHeight() : 0;
    long[] leftovers = export.segmentHeights(chain.shard());
    if (leftovers.length > 0 && leftovers[0] != first) {
      discardFrom(chain.shard(), 0);
    }
    return chain.read(first, first).start(chain.shard());
  }

  private void copy(CertifiedChain chain, Checkpoint start) throws IOException {
    ShardId shard = chain.shard();
    PrivateFiles.DATA.createDirectories(export.directoryOf(shard));
    try {
      Checkpoint position = reuseLeftovers(start, chain.lastHeight());
      discardFrom(shard, position.height());
      while (position.height() <= chain.lastHeight()) {
        Path file = export.segmentFile(shard, position.height());
        ExportSegment segment = chain.read(position.height(), chain.lastHeight());
        position = segment.verify(position, this::observe);
        AuditFiles.write(file, segment.encode());
      }
      new ChainVerifier(position).certify(chain.certified(), _ -> true);
    } catch (InvalidChain invalid) {
      discardFrom(shard, start.height());
      throw invalid;
    }
  }

  private Checkpoint reuseLeftovers(Checkpoint start, long lastHeight) throws IOException {
    Checkpoint position = start;
    while (Files.exists(export.segmentFile(start.shard(), position.height()))) {
      ExportSegment segment = export.segment(start.shard(), position.height());
      if (segment.endHeight() - 1 > lastHeight) {
        break;
      }
      position = segment.verify(position, this::observe);
    }
    return position;
  }

  private void observe(Header header, List<ChainRecord> records) {
    hasSeenMigration |=
        header.height() > 0 && records.stream().anyMatch(ChainRecord.Owns.class::isInstance);
    progress.accept(header);
  }

  private void discardFrom(ShardId shard, long height) throws IOException {
    for (long from : export.segmentHeights(shard)) {
      if (from >= height) {
        Files.delete(export.segmentFile(shard, from));
      }
    }
    DirectorySync.sync(export.directoryOf(shard));
  }
}
