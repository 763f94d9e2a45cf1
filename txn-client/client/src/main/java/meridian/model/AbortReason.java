package meridian.model;

import java.util.Optional;

/// The reason that a transaction was aborted, for display and for retry logic.
///
/// @param kind the cause of the abort
/// @param key the key, or the start of the range, that caused the abort, if any
/// @param holder the conflicting transaction, if any
/// @param detail a sentence that states the limit or the remedy; may be empty
/// @param isQuotaSpent whether an [Kind#OVERLOADED] abort is due to the quota of a federation's
///   member. That lasts for the rest of the day, so a retry would only delay the error
public record AbortReason(
    Kind kind, Optional<Key> key, Optional<TxnId> holder, String detail, boolean isQuotaSpent) {
  private static final String FULL_DISK_REMEDY =
      " takes nothing but deletions: free some space there, or delete keys";

  /// The cause of an abort, which determines whether a retry can succeed.
  public enum Kind {
    /// Data that the transaction read has since been overwritten.
    READ_CONFLICT(true),
    /// An older transaction holds or is waiting for a required lock. Aborting the younger one
    /// prevents deadlocks (wait-die, rule L5).
    LOCK_CONFLICT(true),
    /// The transaction's reads are older than the history that the shard retains.
    TOO_OLD(true),
    /// The deadline expired before the transaction could commit.
    DEADLINE(false),
    /// Recovery found the transaction unfinished and aborted it, so that it cannot commit later
    /// (rule R1).
    RECOVERED(true),
    /// The transaction contains an invalid operation, such as adding to a non-numeric value.
    INVALID(false),
    /// The cluster currently lacks the capacity for the transaction.
    OVERLOADED(true),
    /// The client cancelled the transaction.
    CANCELLED(false),
    /// The clock offset between the coordinator and a participant is too large.
    CLOCK_SKEW(true),
    /// Another transaction wrote a key in this transaction's write set after its snapshot.
    WRITE_CONFLICT(true),
    /// The transaction is a batch of programs, one of which already has an outcome and must not run
    /// again.
    PROGRAM_OVER(true);

    private final boolean retriable;

    Kind(boolean retriable) {
      this.retriable = retriable;
    }

    /// Returns whether a retry may succeed.
    public boolean isRetriable() {
      return retriable;
    }

    /// Returns the error reason for an abort that does not carry a more specific one.
    public ErrorReason defaultReason() {
      return switch (this) {
        case READ_CONFLICT, WRITE_CONFLICT, LOCK_CONFLICT, RECOVERED, PROGRAM_OVER ->
            ErrorReason.CONFLICT;
        case TOO_OLD -> ErrorReason.SNAPSHOT_TOO_OLD;
        case DEADLINE, CANCELLED, CLOCK_SKEW -> ErrorReason.UNAVAILABLE;
        case INVALID -> ErrorReason.INVALID_ARGUMENT;
        case OVERLOADED -> ErrorReason.RESOURCE_EXHAUSTED;
      };
    }

    /// Returns whether the cause is a concurrent write: [#READ_CONFLICT] or [#WRITE_CONFLICT].
    public boolean isOvertaken() {
      return this == READ_CONFLICT || this == WRITE_CONFLICT;
    }
  }

  /// Creates a reason that is not due to a quota.
  public AbortReason(Kind kind, Optional<Key> key, Optional<TxnId> holder, String detail) {
    this(kind, key, holder, detail, false);
  }

  /// Returns the reason for a member of a federation that has used its quota.
  public static AbortReason quotaSpent(String detail) {
    return new AbortReason(Kind.OVERLOADED, Optional.empty(), Optional.empty(), detail, true);
  }

  /// Returns the reason for a write that a shard refuses because the disks of some nodes are full.
  public static AbortReason fullDisk(String nodes, ShardId shard) {
    return of(
        Kind.OVERLOADED, "the disk of " + nodes + " is full, and " + shard + FULL_DISK_REMEDY);
  }

  /// Whether an error's message reports [#fullDisk]. Logged aborts have no other mark of it.
  public static boolean reportsFullDisk(String message) {
    return message.contains(FULL_DISK_REMEDY);
  }

  /// Returns a reason with no key and no conflicting transaction.
  public static AbortReason of(Kind kind, String detail) {
    return new AbortReason(kind, Optional.empty(), Optional.empty(), detail);
  }

  /// Returns a reason attributed to the given key.
  public static AbortReason at(Kind kind, Key key, String detail) {
    return new AbortReason(kind, Optional.of(key), Optional.empty(), detail);
  }

  /// Returns a reason for a lock conflict with `holder` on the given key.
  public static AbortReason heldBy(Key key, TxnId holder) {
    return new AbortReason(Kind.LOCK_CONFLICT, Optional.of(key), Optional.of(holder), "");
  }

  /// Returns a reason stating that the given program has already finished.
  public static AbortReason isOver(TxnId program) {
    return new AbortReason(Kind.PROGRAM_OVER, Optional.empty(), Optional.of(program), "");
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(kind.name());
    key.ifPresent(where -> text.append(" at key ").append(where));
    holder.ifPresent(who -> text.append(", held by ").append(who));
    if (!detail.isEmpty()) {
      text.append(": ").append(detail);
    }
    return text.toString();
  }
}
