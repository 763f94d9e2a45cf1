package meridian.federation.replica;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.validate.BlockBuilder;
import meridian.federation.validate.Eligibility;
import meridian.federation.validate.LockConflictFinder;
import meridian.federation.validate.Validator;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Now;
import meridian.validation.LockTable;

/// Fills a leader's block from the submission queues, round-robin. A request for locked keys would
/// get a NO, so it is deferred briefly, along with later requests for the same keys.
final class BlockFiller {
  /// The longest wait for a lock. It ends before followers forward the request as overdue (rule
  /// V3).
  private static final long WAIT_MICROS = 700_000;

  /// The lock wait of a transaction that may be part of a deadlock: just long enough for a decision
  /// in transit to arrive.
  private static final long SHORT_WAIT_MICROS = 30_000;

  /// Limits the keys visited in searches for lock conflicts, per block. Beyond the limit, requests
  /// are no longer deferred, so a request for a locked key gets a NO at once.
  private static final long SEARCHED_MAX = 200_000;

  private final Validator validator;
  private final BlockBuilder block;
  private final Now now;
  private final LockTable heldBack = new LockTable();
  private long searched;

  BlockFiller(Validator validator, BlockBuilder block, Now now) {
    this.validator = validator;
    this.block = block;
    this.now = now;
  }

  /// Fills the block from the pool, normally taking the urgent queues first. While blocks are full,
  /// the urgent and ordinary queues alternate in going first. A faulty member could otherwise
  /// starve one kind of queue by keeping the other kind full.
  void fill(SubmissionPool pool, boolean wasLastFull) {
    if (wasLastFull && validator.tipHeight() % 2 == 0) {
      drain(pool.ordinary(), true);
      drain(pool.urgent(), false);
    } else {
      drain(pool.urgent(), false);
      drain(pool.ordinary(), true);
    }
  }

  private void drain(List<SubmissionQueue> queues, boolean mayWait) {
    Deque<Iterator<SubmissionQueue.Item>> turns = new ArrayDeque<>();
    for (int i = 0; i < queues.size(); i++) {
      turns.add(
          queues
              .get(Math.floorMod(validator.tipHeight() / 2 + i, queues.size()))
              .items()
              .iterator());
    }
    while (!turns.isEmpty() && !block.isFull()) {
      Iterator<SubmissionQueue.Item> queue = turns.remove();
      if (takeNext(queue, mayWait)) {
        turns.addLast(queue);
      }
    }
  }

  private boolean takeNext(Iterator<SubmissionQueue.Item> queue, boolean mayWait) {
    while (queue.hasNext()) {
      SubmissionQueue.Item item = queue.next();
      if (item.isOpen()
          && validator.eligibility(item.submission) == Eligibility.READY
          && !(mayWait && holdsBack(item))) {
        block.add(item.submission);
        item.obsoleteAt(validator.tipHeight() + 1);
        return true;
      }
    }
    return false;
  }

  private boolean holdsBack(SubmissionQueue.Item item) {
    if (validator.locks().isEmpty()
        || searched > SEARCHED_MAX
        || !(item.submission instanceof SignedRequest signed
            && signed.request() instanceof Request.Vote(TxnPart part))) {
      return false;
    }
    searched +=
        LockConflictFinder.cost(validator.locks(), part) + LockConflictFinder.cost(heldBack, part);
    var holder = LockConflictFinder.oldest(validator.locks(), part);
    boolean isLocked = holder.isPresent();
    var obstacle = holder.or(() -> LockConflictFinder.oldest(heldBack, part));
    if (obstacle.isEmpty()
        || now.monotonicMicros() - item.sinceMicros >= waitMicros(part, obstacle.get().getKey())) {
      return false;
    }
    if (isLocked && !heldBack.contains(part.txn())) {
      heldBack.add(part);
    }
    return true;
  }

  /// Returns how long a part may wait for a lock. Wait-die prevents deadlocks (rule L5). A
  /// single-shard transaction holds no locks elsewhere, so it may always wait.
  private static long waitMicros(TxnPart part, TxnId oldest) {
    return part.isOnlyParticipant()
            || part.txn().isOlderThan(oldest)
            || part.txn().isSameTransaction(oldest)
        ? WAIT_MICROS
        : SHORT_WAIT_MICROS;
  }
}
