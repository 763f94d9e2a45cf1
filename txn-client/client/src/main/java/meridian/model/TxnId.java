package meridian.model;

/// The identifier of one attempt of a transaction. A new attempt starts only after the previous one
/// has failed, so at most one commits (rule C7).
///
/// @param begin the start time of the first attempt, which determines the transaction's age and is
///   the same in all attempts
/// @param incarnation a random number, which avoids collisions and keeps others from guessing the
///   identifier (rule L19)
/// @param sequence the number of the transaction within its client
/// @param attempt the attempt number, starting at 0; incremented when the transaction body runs
///   again, but not when a request is resent
public record TxnId(Timestamp begin, long incarnation, long sequence, int attempt)
    implements Comparable<TxnId> {
  private static final int HEX = 16;
  private static final int PARTS = 4;

  /// The number of failed attempts after which the keys that a transaction read are reserved for
  /// its next attempt, so that it cannot starve (rule L6).
  public static final int OFTEN = 5;

  /// Returns the identifier of the next attempt of the same transaction.
  public TxnId nextAttempt() {
    return new TxnId(begin, incarnation, sequence, attempt + 1);
  }

  /// Returns the identifier of the first attempt, which also identifies the transaction as a whole.
  public TxnId firstAttempt() {
    return attempt == 0 ? this : new TxnId(begin, incarnation, sequence, 0);
  }

  /// Returns whether at least [#OFTEN] attempts will have failed if this one fails.
  public boolean hasTriedOften() {
    return attempt + 1 >= OFTEN;
  }

  /// Returns whether this and `other` identify attempts of the same transaction.
  public boolean isSameTransaction(TxnId other) {
    return begin.equals(other.begin)
        && incarnation == other.incarnation
        && sequence == other.sequence;
  }

  /// Returns whether this transaction is older than `other`. Age is a total order on identifiers
  /// and determines which transaction may wait for a lock, which prevents deadlocks (rule L5).
  public boolean isOlderThan(TxnId other) {
    return compareTo(other) < 0;
  }

  /// Parses an identifier in the format of [#toString].
  ///
  /// @throws IllegalArgumentException if the string is not a transaction identifier
  public static TxnId parse(String text) {
    String[] parts = text.split("-", -1);
    if (parts.length != PARTS) {
      throw new IllegalArgumentException(
          "not a transaction id (expected BEGIN-INCARNATION-SEQUENCE-ATTEMPT): " + text);
    }
    try {
      return new TxnId(
          new Timestamp(Long.parseUnsignedLong(parts[0], HEX)),
          Long.parseUnsignedLong(parts[1], HEX),
          Long.parseUnsignedLong(parts[2], HEX),
          Integer.parseInt(parts[3]));
    } catch (NumberFormatException badNumber) {
      throw new IllegalArgumentException("not a transaction id: " + text, badNumber);
    }
  }

  // Returns whether `other` identifies the same attempt. This method is explicit because the
  // generated one reaches the timestamp through a call that the JIT compiler does not inline.
  @Override
  public boolean equals(Object other) {
    return other instanceof TxnId that && compareTo(that) == 0;
  }

  @Override
  public int hashCode() {
    return ((Long.hashCode(begin.packed()) * 31 + Long.hashCode(incarnation)) * 31
                + Long.hashCode(sequence))
            * 31
        + attempt;
  }

  @Override
  public int compareTo(TxnId other) {
    int order = begin.compareTo(other.begin);
    if (order == 0) {
      order = Long.compareUnsigned(incarnation, other.incarnation);
    }
    if (order == 0) {
      order = Long.compare(sequence, other.sequence);
    }
    return order != 0 ? order : Integer.compare(attempt, other.attempt);
  }

  @Override
  public String toString() {
    return Long.toHexString(begin.packed())
        + "-"
        + Long.toHexString(incarnation)
        + "-"
        + Long.toHexString(sequence)
        + "-"
        + attempt;
  }
}
