package meridian.gateway.kv;

import dev.meridian.v1.HeldLock;
import java.util.List;
import meridian.client.Transaction;
import meridian.model.Key;

/// A precondition that a lock is still held with a fencing token (rule X10).
record LockFence(Key key, Version token) {
  static List<LockFence> of(List<HeldLock> locks) {
    return locks.stream().map(LockFence::parse).toList();
  }

  private static LockFence parse(HeldLock lock) {
    if (lock.getToken() <= 0) {
      throw CallFailure.invalid("token: expected a lock's fencing token, not " + lock.getToken());
    }
    return new LockFence(MessageFields.key(lock), Version.parse("token", lock.getToken()));
  }

  void check(Transaction tx) {
    if (tx.getEntry(key).filter(token::matches).isEmpty()) {
      throw new CallFailure(
          FailureReason.LOCK_LOST,
          "lock " + key + " is not held with token " + token.number() + ": take the lock again");
    }
  }
}
