package meridian.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;

/// Internal: a 64-bit content hash, stable across machines and releases, for transaction hashes,
/// replica comparison and simulation traces. It guards against accidents, not against an adversary.
public final class Digest {
  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private long state = 0x243f6a8885a308d3L;

  public Digest add(long number) {
    long mixed = (state ^ number) * MULTIPLIER;
    mixed ^= mixed >>> 29;
    mixed *= 0xbf58476d1ce4e5b9L;
    state = mixed ^ (mixed >>> 32);
    return this;
  }

  public Digest add(boolean flag) {
    return add(flag ? 1 : 0);
  }

  public Digest add(byte[] bytes) {
    return add(bytes, 0, bytes.length);
  }

  private Digest add(byte[] bytes, int start, int end) {
    add(end - start);
    int i = start;
    for (; i + Long.BYTES <= end; i += Long.BYTES) {
      add((long) WORDS.get(bytes, i));
    }
    long rest = 0;
    for (; i < end; i++) {
      rest = (rest << 8) | (bytes[i] & 0xff);
    }
    return add(rest);
  }

  public Digest add(String text) {
    add(text.length());
    for (int i = 0; i < text.length(); i++) {
      add(text.charAt(i));
    }
    return this;
  }

  public Digest add(Key key) {
    return add(key.unsafeBytes());
  }

  public Digest add(KeyRange range) {
    add(range.start());
    range.end().ifPresentOrElse(this::add, () -> add(-1));
    return this;
  }

  public Digest add(TxnId txn) {
    return add(txn.begin().packed()).add(txn.incarnation()).add(txn.sequence()).add(txn.attempt());
  }

  public Digest add(Write write) {
    return switch (write) {
      case Write.Put put ->
          add(1).add(put.key()).add(put.value().unsafeBytes()).add(put.lifetime());
      case Write.Delete delete -> add(2).add(delete.key());
      case Write.DeleteRange range -> add(20).add(range.keys());
      case Write.Add add -> add(3).add(add.key()).add(add.delta());
      case Write.Computed computed -> add(4).add(computed.key());
      case Write.Staged staged -> add(21).add(staged.stage()).add(staged.hash()).add(staged.keys());
    };
  }

  /// Adds a lifetime. `None` leaves the hash unchanged, so that the stored hashes of values without
  /// a lifetime stay valid.
  public Digest add(Lifetime lifetime) {
    return switch (lifetime) {
      case Lifetime.None none -> this;
      case Lifetime.Deadline(Timestamp at) -> add(-1).add(at.packed());
      case Lifetime.Ttl(long millis) -> add(-2).add(millis);
      case Lifetime.Leased(LeaseId lease) -> add(-3).add(lease.owner()).add(lease.number());
    };
  }

  /// The state before and after adding a block.
  record Step(long before, long after) {}

  /// Adds each of the writes.
  void addAll(List<Write> writes) {
    if (writes instanceof WriteBlock block) {
      Step known = block.digestStep;
      if (known != null && known.before() == state) {
        state = known.after();
        return;
      }
      long before = state;
      for (int row = 0; row < block.size(); row++) {
        add(1)
            .add(block.unsafeBytes(), block.keyStart(row), block.valueStart(row))
            .add(block.unsafeBytes(), block.valueStart(row), block.end(row));
      }
      block.digestStep = new Step(before, state);
    } else {
      writes.forEach(this::add);
    }
  }

  public long value() {
    return state;
  }
}
