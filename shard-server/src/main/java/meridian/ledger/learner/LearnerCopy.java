package meridian.ledger.learner;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.ledger.format.Encoder;
import meridian.ledger.learner.LearnerStore.Rank;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.state.ShardState;
import meridian.storage.StateStore;

/// A learner's data, and the snapshots of it that clients may read. It verifies nothing: its caller
/// follows the chains of a ledger or a federation.
public final class LearnerCopy {
  private final LearnerStore store;
  private final long retentionMillis;
  private Optional<ReadView> view = Optional.empty();
  private Timestamp oldestInUse = Timestamp.MAX;

  /// Opens a copy, which has no snapshot until one is published.
  ///
  /// @param retentionMillis how far before the newest snapshot clients can read
  /// @param admitReads a callback that runs often during a long change; it may answer reads, but
  ///   must not apply blocks
  public LearnerCopy(StateStore disk, long retentionMillis, Runnable admitReads) {
    this.store = new LearnerStore(disk, admitReads);
    this.retentionMillis = retentionMillis;
  }

  /// The newest timestamp at which all keys can be read.
  public Optional<Timestamp> snapshot() {
    return view.map(ReadView::newest);
  }

  /// Stores a committed write of one key.
  public void write(ShardId shard, Write write, Timestamp ts) {
    Optional<Value> before =
        write instanceof Write.Add ? store.before(shard, write.key(), ts) : Optional.empty();
    store.put(shard, write.key(), ts, Rank.WRITE, ShardState.result(write, before));
  }

  /// Returns a document as of the last flush.
  public Optional<byte[]> document(String name) {
    var content = new Encoder();
    store.metadata(name + "#").forEach(content::raw);
    return Optional.of(content.toBytes()).filter(bytes -> bytes.length > 0);
  }

  /// Replaces a document of any size, at most once between flushes. Empty content deletes it.
  public void putDocument(String name, byte[] content) {
    int piece = 0;
    for (int from = 0; from < content.length; from += Limits.PORTABLE_VALUE_BYTES_MAX) {
      int to = Math.min(content.length, from + Limits.PORTABLE_VALUE_BYTES_MAX);
      store.putMetadata(pieceName(name, piece++), Arrays.copyOfRange(content, from, to));
    }
    while (store.deleteMetadata(pieceName(name, piece))) {
      piece++;
    }
  }

  private static String pieceName(String document, int piece) {
    return document + "#" + HexFormat.of().toHexDigits(piece);
  }

  public boolean needsFlush() {
    return store.needsFlush();
  }

  /// Makes all writes and documents durable, atomically.
  public void flush() {
    store.flush();
  }

  /// Lets clients read shards that have always had the same keys.
  ///
  /// @param newest the timestamp through which all their commits are flushed
  public void publish(SortedMap<ShardId, KeyRange> shards, Timestamp newest) {
    NavigableMap<Key, ReadView.Piece> pieces = new TreeMap<>();
    shards.forEach((shard, keys) -> pieces.put(keys.start(), new ReadView.Piece(shard, keys)));
    publish(new ReadView(pieces, Timestamp.ZERO.next(), newest));
  }

  /// Shows a view, unless it is older than what clients may have read.
  void publish(ReadView next) {
    if (!next.newest().isBefore(snapshot().orElse(store.horizon()))) {
      // After a restart, clients have not yet renewed their claims on snapshots.
      if (view.isPresent()) {
        store.collectBefore(Timestamp.min(oldestInUse, next.newest().minusMillis(retentionMillis)));
      }
      view = Optional.of(next);
    }
  }

  Optional<ReadView> view() {
    return view;
  }

  LearnerStore store() {
    return store;
  }

  void retainFrom(Timestamp ts) {
    oldestInUse = ts;
  }
}
