package meridian.ledger;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.ledger.LedgerMessage.BlocksRequest;
import meridian.ledger.format.ArchivedBlock;
import meridian.ledger.format.ChainExtent;
import meridian.ledger.format.ChainReader;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.model.ShardId;
import meridian.storage.ChainFlush;
import meridian.storage.ChainIndex;
import meridian.storage.ChainIndex.Heights;
import meridian.storage.StoredChains;

/// One server's blocks of one chain, on disk and in memory. A block is exposed only if it can be
/// reached by following parent hashes from the tip in the replica's own state. This hides blocks of
/// a history that a rebuild has discarded (rule T11). It also means that a gap must be filled from
/// the newest block backwards.
final class ChainArchive implements ChainReader {
  private static final int DELETIONS_PER_FLUSH = 2_000;

  private final ShardId shard;
  private final StoredChains stored;
  private SortedMap<Long, ArchivedBlock> fresh = new TreeMap<>();
  private SortedMap<Long, ArchivedBlock> flushing = new TreeMap<>();
  private long freshBytes;
  private long flushingBytes;

  // The components of the [ChainIndex] that each flush stores.
  private Heights current;
  private Hash tip;
  private Heights earlier;
  private Heights pruning;
  private Optional<Head> head;

  /// The index as of the last flush.
  private ChainIndex written;

  /// Whether blocks fetched from other servers await a flush. They are flushed promptly, because
  /// replaying the log cannot restore them.
  private boolean hasFetched;

  private boolean isFlushingFetched;

  private Optional<Long> damaged = Optional.empty();

  ChainArchive(ShardId shard, StoredChains stored, ChainIndex index) {
    this.shard = shard;
    this.stored = stored;
    this.written = index;
    this.current = index.current();
    this.tip = index.tip();
    this.earlier = index.earlier();
    this.pruning = index.pruning();
    this.head = index.head();
  }

  @Override
  public Optional<Head> head() {
    return head;
  }

  @Override
  public long firstHeight() {
    return Math.max(current.from(), pruning.to());
  }

  @Override
  public Optional<ArchivedBlock> block(long height) {
    if (height < firstHeight() || height >= current.to()) {
      return Optional.empty();
    }
    Optional<ArchivedBlock> block = load(height);
    if (block.isEmpty()) {
      damaged = Optional.of(height);
    }
    return block;
  }

  long endHeight() {
    return current.to();
  }

  /// Returns the exposed parts of the ranges in which the store has found damage.
  List<Heights> damagedRanges() {
    return stored.damaged(shard).stream()
        .map(range -> new Heights(Math.max(range.from(), firstHeight()), range.to()))
        .filter(range -> !range.isEmpty())
        .toList();
  }

  /// Returns the range of certified blocks. The result is empty if there is no head, or while
  /// fetched blocks are not yet durable.
  Optional<ChainExtent> extent() {
    return head.filter(_ -> !hasFetched && !isFlushingFetched)
        .map(known -> new ChainExtent(pruning.to(), firstHeight(), known.header().height() + 1));
  }

  Optional<Header> header(long height) {
    return block(height).map(ArchivedBlock::header);
  }

  boolean has(Header header) {
    return header(header.height()).equals(Optional.of(header));
  }

  boolean isCertified(long height) {
    return head.filter(known -> known.header().height() >= height).isPresent();
  }

  private Optional<ArchivedBlock> load(long height) {
    return Optional.ofNullable(fresh.get(height))
        .or(() -> Optional.ofNullable(flushing.get(height)))
        .or(() -> stored.block(shard, height));
  }

  /// Makes the block with this hash the tip of the chain. If the tip changes, stored blocks are
  /// hidden until their hashes have been linked to the new tip.
  ///
  /// @param end the block's height plus one
  void moveTip(long end, Hash hash) {
    if (!hash.equals(tip)) {
      earlier = current.isEmpty() ? earlier : current;
      current = new Heights(end, end);
      tip = hash;
      long kept = Math.max(0, end - 1);
      pruning = new Heights(Math.min(pruning.from(), kept), Math.min(pruning.to(), kept));
      head = Optional.empty();
    }
  }

  void append(ArchivedBlock block) {
    moveTip(block.header().height(), block.header().parent());
    putLinked(block);
    current = new Heights(current.from(), current.to() + 1);
    tip = block.header().hash();
  }

  void keepUnlinked(ArchivedBlock block) {
    // Both ranges are shown as a whole, now or later, without a check of each hash.
    long height = block.header().height();
    if (!current.contains(height) && !earlier.contains(height)) {
      put(block);
    }
  }

  void certify(Head newest) {
    head = Optional.of(newest);
  }

  void prune(long belowHeight) {
    long limit = Math.min(belowHeight, head.map(known -> known.header().height()).orElse(0L));
    pruning = new Heights(pruning.from(), Math.max(pruning.to(), limit));
  }

  /// Returns requests for the highest missing block and for a damaged block, where these exist.
  List<BlocksRequest> missing() {
    damaged = damaged.filter(this::isLost).map(this::lastLostFrom);
    return Stream.concat(Stream.of(current.from() - 1), damaged.stream())
        .filter(this::isMissing)
        .flatMap(
            height -> hashAt(height).map(hash -> new BlocksRequest(shard, height, hash)).stream())
        .toList();
  }

  private boolean isMissing(long height) {
    return height >= pruning.to() && (height == current.from() - 1 || isLost(height));
  }

  private boolean isLost(long height) {
    return height >= firstHeight() && height < current.to() && load(height).isEmpty();
  }

  /// Returns the end of a series of lost blocks, the only one whose hash is known. Readers go
  /// upwards, and so report its start again and again.
  private long lastLostFrom(long height) {
    long last = height;
    for (long step = 1; isLost(last + 1); last += step) {
      step = isLost(last + 2 * step) ? 2 * step : 1;
    }
    return last;
  }

  private Optional<Hash> hashAt(long height) {
    return height == current.to() - 1 ? Optional.of(tip) : header(height + 1).map(Header::parent);
  }

  /// Stores a block if it is one of the missing ones, and returns whether it did.
  boolean fill(ArchivedBlock block) {
    long height = block.header().height();
    if (!isMissing(height) || hashAt(height).filter(block::matches).isEmpty()) {
      return false;
    }
    boolean wasLost = height >= current.from();
    if (!wasLost) {
      boolean joinsEarlier = earlier.contains(height) && load(height).equals(Optional.of(block));
      current = new Heights(joinsEarlier ? earlier.from() : height, current.to());
    }
    putLinked(block);
    if (wasLost) {
      // Damage rarely ends at a block's boundary, and the reply has the parent too.
      var _ = block(height - 1);
    }
    hasFetched = true;
    return true;
  }

  /// Returns the requested block and its stored ancestors, even if they are not linked to this
  /// server's tip.
  List<ArchivedBlock> ancestors(BlocksRequest request) {
    List<ArchivedBlock> blocks = new ArrayList<>();
    long bytes = 0;
    while (bytes < SEGMENT_BYTES && blocks.size() < LedgerMessage.BlocksReply.BLOCKS_MAX) {
      Hash wanted = blocks.isEmpty() ? request.hash() : blocks.getLast().header().parent();
      Optional<ArchivedBlock> next =
          load(request.height() - blocks.size())
              .filter(block -> block.header().hash().equals(wanted));
      if (next.isEmpty()) {
        break;
      }
      blocks.add(next.get());
      bytes += next.get().sizeBytes();
    }
    return blocks;
  }

  /// Stores a block of the chain. If it replaces a different earlier block, that block's
  /// descendants are lost history too, and must no longer keep unlinked blocks out.
  private void putLinked(ArchivedBlock block) {
    long height = block.header().height();
    if (earlier.contains(height) && load(height).filter(old -> !old.equals(block)).isPresent()) {
      earlier = new Heights(earlier.from(), height);
    }
    put(block);
  }

  private void put(ArchivedBlock block) {
    fresh.put(block.header().height(), block);
    freshBytes += block.sizeBytes();
  }

  long bytesInMemory() {
    return freshBytes + flushingBytes;
  }

  boolean isFlushDue(long flushBytes) {
    return freshBytes >= flushBytes || hasFetched || !pruning.isEmpty();
  }

  boolean hasChanges() {
    return !fresh.isEmpty() || !pruning.isEmpty() || !index().equals(written);
  }

  /// Begins a flush, and returns the changes to write. The previous flush must have finished.
  ChainFlush flush() {
    var deleted =
        new Heights(pruning.from(), Math.min(pruning.to(), pruning.from() + DELETIONS_PER_FLUSH));
    pruning = new Heights(deleted.to(), pruning.to());
    flushing = fresh;
    flushingBytes = freshBytes;
    fresh = new TreeMap<>();
    freshBytes = 0;
    isFlushingFetched = hasFetched;
    hasFetched = false;
    written = index();
    return new ChainFlush(written, List.copyOf(flushing.values()), deleted);
  }

  void flushed() {
    isFlushingFetched = false;
    flushing.clear();
    flushingBytes = 0;
  }

  private ChainIndex index() {
    return new ChainIndex(current, tip, earlier, pruning, head);
  }
}
