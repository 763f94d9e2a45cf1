package meridian.gateway.access;

/// Limits the memory that unfinished messages of all connections may hold. Thread-safe.
public final class MessageBudget {
  /// The size limit of one message or request.
  public static final int MESSAGE_BYTES_MAX = 16 << 20;

  /// The bytes per message that are not charged, so that stalled uploads cannot block small
  /// requests. The limits on connections and calls bound their sum.
  static final int FREE_BYTES = 8 << 10;

  private final long limitBytes;
  private long usedBytes;

  public MessageBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /// Creates a budget of an eighth of the heap, and at least one message of maximum size.
  public static MessageBudget ofHeap() {
    return new MessageBudget(Math.max(MESSAGE_BYTES_MAX, Runtime.getRuntime().maxMemory() / 8));
  }

  /// Creates a budget of three eighths of the heap, because etcd's clients read whole ranges in one
  /// response. A protobuf message must stay below 2 GiB.
  public static MessageBudget forEtcd() {
    long share = Runtime.getRuntime().maxMemory() / 8 * 3;
    return new MessageBudget(Math.clamp(share, MESSAGE_BYTES_MAX, Integer.MAX_VALUE));
  }

  public long limitBytes() {
    return limitBytes;
  }

  /// Returns an empty reservation for one message.
  public Reservation reserve() {
    return new Reservation();
  }

  private synchronized boolean tryCharge(long bytes) {
    if (usedBytes + bytes > limitBytes) {
      return false;
    }
    usedBytes += bytes;
    return true;
  }

  /// The memory reserved for one message. A reservation can be reused after it is closed.
  public final class Reservation implements AutoCloseable {
    private long bytes;

    private Reservation() {}

    /// Reserves memory for bytes that have actually arrived. Never pass a length that a client has
    /// merely announced.
    ///
    /// @param more the bytes to add; negative to release bytes
    /// @return false, without any change, if the budget is exhausted
    public synchronized boolean grow(long more) {
      long charge = charged(bytes + more) - charged(bytes);
      // Small messages skip the lock that all threads share.
      if (charge != 0 && !tryCharge(charge)) {
        return false;
      }
      bytes += more;
      return true;
    }

    private static long charged(long bytes) {
      return Math.max(0, bytes - FREE_BYTES);
    }

    @Override
    public synchronized void close() {
      grow(-bytes);
    }
  }
}
