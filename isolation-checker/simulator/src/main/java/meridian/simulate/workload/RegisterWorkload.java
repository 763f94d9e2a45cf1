package meridian.simulate.workload;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.ShardMap;
import meridian.simulate.kernel.SeededRandom;

/// Reads and writes registers, half of the writes blind.
public final class RegisterWorkload implements Workload {
  private static final int KEYS = 8;
  private static final int OPS_MAX = 4;

  private final List<Key> registers;
  private final boolean isBlind;
  private long written;

  /// @param registers the keys of all registers
  private RegisterWorkload(List<Key> registers) {
    this(registers, false);
  }

  private RegisterWorkload(List<Key> registers, boolean isBlind) {
    this.registers = List.copyOf(registers);
    this.isBlind = isBlind;
  }

  /// Returns a workload with a few registers spread over all shards.
  static RegisterWorkload overall() {
    return new RegisterWorkload(
        IntStream.range(0, KEYS)
            .mapToObj(i -> Key.utf8((char) ('b' + i * 3) + "/register/" + i))
            .toList());
  }

  /// Returns a workload with enough registers that most transactions do not conflict.
  public static RegisterWorkload sparse() {
    return new RegisterWorkload(
        IntStream.rangeClosed('a', 'z')
            .mapToObj(letter -> Key.utf8((char) letter + "/register"))
            .toList());
  }

  /// Returns a workload whose transactions only read or only write, and at most two registers. Such
  /// requests rarely wait for a lock, so most of them join a group.
  public static RegisterWorkload blind() {
    return new RegisterWorkload(sparse().registers, true);
  }

  /// Returns a workload with one register per shard, for maximum contention.
  public static RegisterWorkload onePerShard(ShardMap map) {
    return new RegisterWorkload(
        map.shards().stream().map(shard -> after(shard.range().start(), "/register")).toList());
  }

  private static Key after(Key start, String rest) {
    byte[] tail = Key.utf8(rest).toByteArray();
    byte[] key = Arrays.copyOf(start.toByteArray(), start.size() + tail.length);
    System.arraycopy(tail, 0, key, start.size(), tail.length);
    return Key.wrap(key);
  }

  @Override
  public String name() {
    return "registers";
  }

  @Override
  public Script next(SeededRandom chance) {
    int count = (int) chance.between(1, isBlind ? 2 : OPS_MAX);
    List<Key> keys = new ArrayList<>();
    List<Boolean> writes = new ArrayList<>();
    boolean isRead = chance.percent(25);
    for (int i = 0; i < count; i++) {
      keys.add(chance.pick(registers));
      writes.add(!isRead && (isBlind || chance.flip()));
    }
    boolean together = chance.percent(40) && !writes.contains(true);
    return new Script() {
      @Override
      public void run(RecordingTransaction tx) {
        if (together) {
          tx.readAll(keys, tx::commit);
        } else {
          step(tx, 0);
        }
      }

      @Override
      public boolean isSingleRead() {
        return together || (count == 1 && !writes.getFirst());
      }

      @Override
      public boolean isReadOnly() {
        return !writes.contains(true);
      }

      @Override
      public Isolation weakest() {
        return Isolation.READ_COMMITTED;
      }

      private void step(RecordingTransaction tx, int i) {
        if (i == count) {
          tx.commit();
        } else if (writes.get(i)) {
          tx.write(keys.get(i), "v" + ++written);
          step(tx, i + 1);
        } else {
          tx.read(keys.get(i), value -> step(tx, i + 1));
        }
      }
    };
  }

  @Override
  public List<Script> finish() {
    List<Script> reads = new ArrayList<>();
    for (Key key : registers) {
      reads.add(tx -> tx.read(key, value -> tx.commit()));
    }
    return reads;
  }
}
