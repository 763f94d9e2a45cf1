package meridian.federation.replica;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.validate.Eligibility;
import meridian.federation.validate.LockConflictFinder;
import meridian.federation.validate.Validator;
import meridian.model.TxnPart;
import meridian.node.Now;

/// Times one submission of each queue, and one block, until they are applied (rule V11).
///
/// It samples the newest ones. If a leader delays a steady stream, none stays the oldest for long.
final class DelaySampler {
  /// A larger submission may be slow because of its size, and early copies would congest the link.
  private static final long ITEM_BYTES_MAX = 16 * 1024;

  /// A leader whose clock is half a second behind drops a request that is further ahead than this.
  private static final long AHEAD_MICROS_MAX = 500_000;

  private static final class Sample {
    final SubmissionQueue.Item item;
    final long sinceMicros;
    boolean isForwarded;

    Sample(SubmissionQueue.Item item, long sinceMicros) {
      this.item = item;
      this.sinceMicros = sinceMicros;
    }
  }

  private final Validator validator;
  private final SubmissionPool pool;
  private final Consumer<SubmissionQueue.Item> forward;
  private final Map<SubmissionQueue, Sample> samples = new LinkedHashMap<>();
  private long blockHeight;
  private long blockSinceMicros;

  DelaySampler(Validator validator, SubmissionPool pool, Consumer<SubmissionQueue.Item> forward) {
    this.validator = validator;
    this.pool = pool;
    this.forward = forward;
  }

  void clear() {
    samples.clear();
    blockHeight = 0;
  }

  long blockDelayMicros(long nowMicros) {
    if (blockHeight <= validator.applied().head().height()) {
      blockHeight = validator.tipHeight();
      blockSinceMicros = nowMicros;
    }
    return nowMicros - blockSinceMicros;
  }

  /// Returns the age of the oldest sample. It forwards those that are older than `expectedMicros`:
  /// the leader may lack them, or delay only what no other replica knows.
  long longestDelayMicros(long expectedMicros, Now now) {
    long nowMicros = now.monotonicMicros();
    samples.entrySet().removeIf(one -> !isPending(one.getValue().item, one.getKey()));
    pool.forEachQueue(queue -> sample(queue, now));
    long longest = blockDelayMicros(nowMicros);
    for (Iterator<Sample> each = samples.values().iterator(); each.hasNext(); ) {
      Sample sample = each.next();
      long age = nowMicros - sample.sinceMicros;
      if (age > expectedMicros && !sample.isForwarded) {
        if (waitsForLock(sample.item)) {
          each.remove();
          continue;
        }
        sample.isForwarded = true;
        forward.accept(sample.item);
      }
      longest = Math.max(longest, age);
    }
    return longest;
  }

  private void sample(SubmissionQueue queue, Now now) {
    if (!queue.items().isEmpty() && !samples.containsKey(queue)) {
      SubmissionQueue.Item newest = queue.items().getLast();
      if (newest.bytes <= ITEM_BYTES_MAX && pool.isProposable(newest)) {
        samples.put(queue, new Sample(newest, now.monotonicMicros() + microsUntilDue(newest, now)));
      }
    }
  }

  private static long microsUntilDue(SubmissionQueue.Item item, Now now) {
    return item.submission instanceof SignedRequest signed
        ? Math.max(
            0, 1_000 * signed.request().time().millis() - now.wallMicros() - AHEAD_MICROS_MAX)
        : 0;
  }

  private boolean isPending(SubmissionQueue.Item item, SubmissionQueue queue) {
    return queue.get(item.id).filter(item::equals).isPresent()
        && validator.eligibility(item.submission) != Eligibility.NOT_YET;
  }

  /// An honest leader holds such a request back, and would answer a forwarded copy with a NO.
  private boolean waitsForLock(SubmissionQueue.Item item) {
    return pool.isProposable(item)
        && item.submission instanceof SignedRequest signed
        && signed.request() instanceof Request.Vote(TxnPart part)
        && LockConflictFinder.oldest(validator.locks(), part).isPresent();
  }
}
