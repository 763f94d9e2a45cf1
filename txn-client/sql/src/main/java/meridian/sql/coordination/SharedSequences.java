package meridian.sql.coordination;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.txn.Entry;

/// The reserved sequence values that the sessions of one cluster connection share. Each statement
/// takes only what it needs, so the values follow the order of the statements. Thread-safe.
public final class SharedSequences {
  private static final Map<Database, SharedSequences> BY_CONNECTION =
      Collections.synchronizedMap(new WeakHashMap<>());

  /// How long a block is used without checking whether another process has changed the counter.
  private static final long TRUSTED_NANOS = Duration.ofSeconds(1).toNanos();

  private static final int BLOCK_FIRST = 8;
  private static final int BLOCK_MAX = 4_096;

  private final Map<Long, Block> blocks = new ConcurrentHashMap<>();

  private final LongSupplier nanos;

  /// @param nanos a monotonic clock
  public SharedSequences(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// The unused values of a block, as the counter's values above `used` up to `end`.
  private final class Block {
    /// Held during requests, so that blocks are used in the order of their reservation.
    final ReentrantLock requesting = new ReentrantLock();

    long used;
    long end;
    long size = BLOCK_FIRST;
    Timestamp reservedAt = Timestamp.ZERO;
    long checkedNanos = nanos.getAsLong();

    synchronized boolean isTrusted() {
      return nanos.getAsLong() - checkedNanos < TRUSTED_NANOS;
    }

    synchronized Optional<Taken> take(long count) {
      return has(count) && isTrusted() ? Optional.of(next(count)) : Optional.empty();
    }

    /// Takes values that are valid only if a commit validates the read of the counter.
    synchronized Optional<Taken> takeIfLast(long count, Entry counter) {
      return has(count) && isLastReservation(counter) ? Optional.of(next(count)) : Optional.empty();
    }

    private synchronized Taken next(long count) {
      used += count;
      long last = used;
      return new Taken(last, unused -> takeBack(last, unused));
    }

    private synchronized void takeBack(long last, long unused) {
      used -= used == last ? unused : 0;
    }

    /// Discards the values of an idle block. A statement that follows soon reserves the next.
    synchronized void discardIfIdle() {
      if (!isTrusted()) {
        size = Math.max(1, size / 2);
        used = 0; // so that no statement can return values to it
        end = 0;
        trust();
      }
    }

    synchronized boolean has(long count) {
      return end - used >= count;
    }

    /// An equal value is not enough: another process may have restarted the sequence, and reserved
    /// as many values.
    synchronized boolean isLastReservation(Entry counter) {
      return counter.value().equals(Value.number(end))
          && counter.version().filter(reservedAt::isBefore).isEmpty();
    }

    synchronized void trust() {
      checkedNanos = nanos.getAsLong();
    }

    synchronized long nextSize(long most) {
      size = Math.clamp(isTrusted() ? 2 * size : size / 2, 1, Math.min(most, BLOCK_MAX));
      return size;
    }

    synchronized Taken refillAndTake(long from, long to, long count, Timestamp at) {
      reservedAt = at;
      used = from == end && isTrusted() ? used : from;
      end = to;
      trust();
      return next(count);
    }
  }

  /// Consecutive values, up to the one for which the counter is `end`.
  ///
  /// @param returner takes back a number of unused values at the end, unless later ones were taken
  public record Taken(long end, LongConsumer returner) {}

  public static SharedSequences of(Database connection) {
    return of(connection, System::nanoTime);
  }

  /// Like [#of(Database)], with another monotonic clock if this is the connection's first call.
  public static SharedSequences of(Database connection, LongSupplier nanos) {
    return BY_CONNECTION.computeIfAbsent(connection, _ -> new SharedSequences(nanos));
  }

  /// Takes values if that needs no request.
  public Optional<Taken> takeReserved(long sequence, long count) {
    return block(sequence).take(count);
  }

  /// Whether the next values need a request to check the block or to replace it.
  public boolean isIdle(long sequence) {
    return !block(sequence).isTrusted();
  }

  /// Takes values of an idle sequence for a transaction that has read its counter, and that shows
  /// them to nobody before it commits. Without a result, it must advance the counter itself.
  public Optional<Taken> takeIdle(long sequence, long count, Optional<Entry> counter) {
    Block block = block(sequence);
    Optional<Taken> taken = counter.flatMap(one -> block.takeIfLast(count, one));
    if (taken.isEmpty()) {
      block.discardIfIdle();
    }
    return taken;
  }

  /// @param blockMax the most values to reserve in advance
  public Taken take(Database kv, long sequence, long count, long blockMax) throws SQLException {
    Block block = block(sequence);
    Key counter = SqlKeyLayout.counter(sequence);
    try {
      block.requesting.lockInterruptibly();
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
      throw new SQLException("the statement was cancelled", "57014", cancelled);
    }
    try {
      Optional<Taken> taken = block.take(count);
      if (taken.isEmpty()
          && block.has(count)
          && kv.<Boolean>reading(
              ReadOptions.STRICT,
              tx -> tx.getEntry(counter).filter(block::isLastReservation).isPresent())) {
        block.trust();
        taken = block.take(count);
      }
      return taken.orElseGet(
          () -> {
            long size = Math.max(count, block.nextSize(blockMax));
            long to = kv.add(counter, size);
            return block.refillAndTake(to - size, to, count, kv.seen());
          });
    } finally {
      block.requesting.unlock();
    }
  }

  private Block block(long sequence) {
    return blocks.computeIfAbsent(sequence, any -> new Block());
  }

  /// Forgets the values of a sequence that has restarted.
  public void discard(long sequence) {
    blocks.remove(sequence);
  }

  public void discardAll() {
    blocks.clear();
  }
}
