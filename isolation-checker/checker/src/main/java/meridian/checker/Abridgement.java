package meridian.checker;

import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Decides whether a proof about an [abridged][History#isAbridged] history, whose range deletions
/// omit keys that were already deleted, also applies to the recorded history.
public final class Abridgement {
  private Abridgement() {}

  /// Whether the abridged and the recorded history are certain to get the same verdict. That is so
  /// at strict serializable and read uncommitted. At other levels, a read of an absent key might be
  /// valid only because of an omitted deletion, so the abridged history could show a false
  /// violation.
  public static boolean preservesVerdict(History history, IntFunction<Level> asks) {
    return !history.isAbridged()
        || allAsk(history, asks, Level.STRICT_SERIALIZABLE)
        || allAsk(history, asks, Level.READ_UNCOMMITTED);
  }

  /// Whether an execution of the abridged history remains valid with the omitted deletions
  /// restored. Assumes that each range deletion lists all keys present in its range, so that the
  /// omitted deletions change no state.
  ///
  /// A restored deletion could conflict with a concurrent write, so each deleting transaction must
  /// have read the state immediately before its commit. It could also make other transactions
  /// depend on the deleting one. Read atomic, causal and parallel snapshot are defined by such
  /// dependencies, so the result is false if any transaction requests one of these levels.
  public static boolean preservesExecution(
      History history, int[] order, int[] snapshot, IntFunction<Level> asks) {
    if (preservesVerdict(history, asks)) {
      return true;
    }
    for (int at = 0; at < order.length; at++) {
      boolean deletes = !history.rangesOf(order[at]).stream().allMatch(RangeOperation::isScan);
      boolean isPreserved =
          switch (asks.apply(order[at])) {
            case READ_UNCOMMITTED, READ_COMMITTED -> !deletes;
            case READ_ATOMIC, CAUSAL, PARALLEL_SNAPSHOT -> false;
            case SNAPSHOT, SESSION_SNAPSHOT, STRONG_SNAPSHOT -> !deletes || snapshot[at] == at;
            case SERIALIZABLE, SESSION_SERIALIZABLE, STRICT_SERIALIZABLE -> true;
          };
      if (!isPreserved) {
        return false;
      }
    }
    // Require that keys start absent: the check of range deletions tracks neither initial values
    // nor their deletion.
    return history.initialValue() == History.ABSENT;
  }

  private static boolean allAsk(History history, IntFunction<Level> asks, Level level) {
    return IntStream.range(0, history.transactions()).allMatch(txn -> asks.apply(txn) == level);
  }
}
