package meridian.federation.replica;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.federation.agreement.ResendPacer;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.validate.Eligibility;
import meridian.federation.validate.HeapCost;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.model.TxnPart;
import meridian.node.Now;

/// The admitted submissions from one source, in order of arrival and within a memory limit.
final class SubmissionQueue {
  /// The bytes charged per item in addition to its encoded size.
  static final int OVERHEAD_BYTES = 512;

  /// The approximate ratio of heap size to encoded size for a submission with tiny keys.
  static final long EXPANSION_MAX = 16;

  /// A queued submission. It stays queued when a proposed block includes it or makes it obsolete,
  /// since a view change may discard that block. It is removed once the block is applied.
  static final class Item {
    private static final long OPEN = Long.MAX_VALUE;

    final Hash id;
    final Submission submission;
    final long sinceMicros;
    final long bytes;
    private final Map<NodeId, ResendPacer> copies = new TreeMap<>();
    private long obsoleteAt = OPEN;

    Item(Submission submission, long bytes, Now now) {
      this.id = submission.id();
      this.submission = submission;
      this.bytes = bytes;
      this.sinceMicros = now.monotonicMicros();
    }

    /// Estimates the item's heap size. A request is held both encoded and decoded, and a point read
    /// holds its key twice.
    private long heapBytes() {
      if (submission instanceof SignedRequest signed
          && signed.request() instanceof Request.Vote(TxnPart part)) {
        return OVERHEAD_BYTES + bytes + HeapCost.of(part);
      }
      if (submission instanceof Submission.Decide decide) {
        return OVERHEAD_BYTES + decide.votes().stream().mapToLong(ProvenReceipt::sizeBytes).sum();
      }
      return EXPANSION_MAX * bytes;
    }

    /// Returns whether a copy may be sent to the peer now, and if so records it. Unpaced copies
    /// would congest a slow link (rule V5).
    boolean trySend(NodeId peer, Now now) {
      return copies.computeIfAbsent(peer, _ -> new ResendPacer()).tryAcquire(bytes, now);
    }

    boolean isOpen() {
      return obsoleteAt == OPEN;
    }

    void closeIfObsolete(Validator validator) {
      if (isOpen() && validator.eligibility(submission) == Eligibility.OBSOLETE) {
        obsoleteAt(validator.tipHeight());
      }
    }

    void obsoleteAt(long height) {
      obsoleteAt = height;
    }
  }

  private final SequencedMap<Hash, Item> items = new LinkedHashMap<>();
  private final long bytesMax;
  private long bytes;
  private long heapBytes;

  SubmissionQueue(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Whether the queue accepts another item. That item may exceed the limit, so that small items
  /// cannot starve a large one.
  boolean hasCapacity(long reservedBytes) {
    return bytes + reservedBytes < bytesMax;
  }

  /// An estimate of the memory that the items take.
  long heapBytes() {
    return heapBytes;
  }

  Optional<Item> get(Hash id) {
    return Optional.ofNullable(items.get(id));
  }

  void add(Item item) {
    if (items.putIfAbsent(item.id, item) == null) {
      bytes += item.bytes + OVERHEAD_BYTES;
      heapBytes += item.heapBytes();
    }
  }

  SequencedCollection<Item> items() {
    return items.sequencedValues();
  }

  void removeIf(Predicate<Item> isUnwanted) {
    for (Iterator<Item> each = items.values().iterator(); each.hasNext(); ) {
      Item item = each.next();
      if (isUnwanted.test(item)) {
        each.remove();
        bytes -= item.bytes + OVERHEAD_BYTES;
        heapBytes -= item.heapBytes();
      }
    }
  }

  /// Drops the items that the applied chain has made obsolete.
  void sweep(Validator validator) {
    items.values().forEach(item -> item.closeIfObsolete(validator));
    long applied = validator.applied().head().height();
    removeIf(item -> item.obsoleteAt <= applied);
  }

  void reopen() {
    items.values().forEach(item -> item.obsoleteAt(Item.OPEN));
  }
}
