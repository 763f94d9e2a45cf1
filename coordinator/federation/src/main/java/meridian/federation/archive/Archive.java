package meridian.federation.archive;

import java.util.Optional;
import java.util.stream.LongStream;
import meridian.federation.archive.SegmentStore.Cursor;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommittedBlock;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.storage.records.BufferedRecords;

/// A replica's copy of its shard's history. It seals applied blocks into segments, and fetches
/// those that a state transfer has skipped. Each task handles at most one segment per step.
public final class Archive {
  private static final long STEP_MICROS = 20_000;
  private static final long RETRY_MICROS = 5_000_000;

  /// The age at which a segment's individual blocks may be deleted. By then, other shards rarely
  /// need proof of the votes in them.
  private static final long COMPACT_AFTER_MILLIS = 15 * 60 * 1_000L;

  private final ArchiveHost host;
  private final SegmentStore store;
  private final SegmentFetcher fetcher;
  private final ArchiveReader reader;
  private final SegmentErasureCoder disperser;
  private final HistoryProver prover;
  private OpenSegment open;
  private long stepAtMicros;
  private long compactAtMicros;
  private boolean hasDeletedPruned;

  public Archive(ChainHead genesis, BufferedRecords records, ArchiveHost host) {
    this.host = host;
    this.prover = new HistoryProver(host);
    this.store = new SegmentStore(records, genesis.header().shard());
    this.fetcher = new SegmentFetcher(store, host);
    this.reader = new ArchiveReader(store, host);
    this.disperser = new SegmentErasureCoder(store, host);
    this.open = new OpenSegment(store.history().orElse(genesis.history()));
  }

  public void receive(NodeId from, ArchiveMessage message, Now now) {
    if (!host.committee().contains(from)) {
      return;
    }
    switch (message) {
      case ArchiveMessage.Stored report -> disperser.receive(from, report);
      case ArchiveMessage.Fetch fetch -> reader.serveStored(from, fetch.from(), now);
      case ArchiveMessage.FetchPath fetch -> prover.request(from, fetch);
      case ArchiveMessage.PathReply reply -> {
        fetcher.receive(from, reply);
        disperser.receive(from, reply);
      }
      case ArchiveMessage.Pruned _ -> {} // The replica answers it with a state transfer.
      case ArchiveMessage.Reply(StoredSegment reply) -> {
        fetcher.receive(from, reply, now);
        reader.receive(from, reply, now);
        disperser.receive(from, reply, now);
      }
    }
  }

  /// Drops a peer's pending replies and reports.
  public void forget(NodeId peer) {
    fetcher.forget(peer);
    reader.forget(peer);
    disperser.forget(peer);
  }

  /// Sends a peer the blocks starting at `height`, if that height is in a sealed segment.
  public void serveChain(NodeId peer, long height, Now now) {
    if (0 < height && height < firstHeight()) {
      host.send(peer, new ArchiveMessage.Pruned(firstHeight()));
    } else if (isSealed(height) && host.committee().contains(peer)) {
      reader.serveChain(peer, height, now);
    }
  }

  /// Returns the segment that contains `height`; it may still be open. If the result is empty, the
  /// caller retries later.
  public Optional<Segment> read(long height) {
    if (isSealed(height)) {
      return reader.read(height);
    }
    return !isOpenPruned() && open.from() <= height && height < open.nextHeight()
        ? Optional.of(open.toSegment(host))
        : Optional.empty();
  }

  /// Like [#read], but returns only the blocks from `height` on.
  public Optional<ChainPage> readFrom(long height) {
    if (isOpenPruned() || height < open.from() || height >= open.nextHeight()) {
      return read(height).map(segment -> ChainPage.restOf(segment, height));
    }
    return Optional.of(
        ChainPage.ofNewest(
            LongStream.range(height, open.nextHeight())
                .mapToObj(next -> host.committed(next).orElseThrow())
                .toList()));
  }

  /// Returns how many applied blocks this replica has yet to archive, whole or as its current
  /// erasure-coded share.
  public long backlog() {
    long stored = store.get(Cursor.STORED);
    return Math.max(
        0,
        host.applied().height()
            - (isSealed(stored + 1) ? stored : Math.max(open.nextHeight(), firstHeight()) - 1));
  }

  /// Returns the height of the first block that is not pruned.
  public long firstHeight() {
    return store.firstHeight();
  }

  /// Whether this replica may consent to pruning below a height. No other shard needs compacted
  /// blocks, and a new disk can start only with a sealed segment (rule T32).
  public boolean mayPruneBelow(long height) {
    return height <= store.get(Cursor.COMPACTED) + 1 && store.exists(height);
  }

  /// Returns the greatest height for which [#mayPruneBelow] holds, or else [#firstHeight].
  public long prunableBelow() {
    return store
        .startOf(store.get(Cursor.COMPACTED) + 1)
        .filter(this::isSealed)
        .orElse(firstHeight());
  }

  private boolean isOpenPruned() {
    return open.from() < firstHeight();
  }

  private void prune() {
    if (host.agreedFirstHeight() > firstHeight()) {
      store.pruneBelow(host.agreedFirstHeight());
      hasDeletedPruned = false;
    }
    if (firstHeight() > 1 && !hasDeletedPruned) {
      hasDeletedPruned = store.deletePruned() && host.tryDeleteBelow(firstHeight());
    }
  }

  private boolean isSealed(long height) {
    return firstHeight() <= height && height < open.from();
  }

  public void tick(Now now) {
    if (now.monotonicMicros() >= stepAtMicros && host.committee().contains(host.self())) {
      stepAtMicros = now.monotonicMicros() + STEP_MICROS;
      prune();
      nextSegment(now).ifPresent(segment -> open = new OpenSegment(store.append(segment)));
      // Flushes have the same period as retries, and could otherwise make each of them fail.
      if (now.monotonicMicros() >= compactAtMicros && !host.isFlushing() && !compactNext()) {
        compactAtMicros = now.monotonicMicros() + RETRY_MICROS;
      }
      disperser.tick(open.from() - 1, now);
      reader.tick(now);
      prover.tick(this::storedWhole, now);
    }
  }

  private Optional<Segment> storedWhole(long height) {
    return isSealed(height) ? store.containing(height).flatMap(StoredSegment::whole) : read(height);
  }

  private Optional<Segment> fetch(long from, Now now) {
    Optional<Segment> fetched = fetcher.fetch(from, now);
    fetched.ifPresent(host::restore);
    return fetched;
  }

  private Optional<Segment> nextSegment(Now now) {
    if (isOpenPruned()) {
      return fetch(firstHeight(), now);
    }
    while (!open.isComplete() && open.nextHeight() <= host.applied().height()) {
      Optional<CommittedBlock> next = host.committed(open.nextHeight());
      if (next.isEmpty()) {
        return fetch(open.from(), now);
      }
      open.add(next.get().block());
    }
    return open.isComplete() && host.budget().tryWrite(open.sizeBytes(), now)
        ? Optional.of(open.toSegment(host))
        : Optional.empty();
  }

  private boolean compactNext() {
    Timestamp limit = host.applied().time().minusMillis(COMPACT_AFTER_MILLIS);
    Optional<Segment> next =
        store
            .after(Cursor.COMPACTED)
            .filter(stored -> stored.proof().header().time().isBefore(limit))
            .flatMap(StoredSegment::whole);
    if (next.isEmpty() || !host.tryRelease(next.get())) {
      return false;
    }
    store.set(Cursor.COMPACTED, next.get().through());
    return true;
  }
}
