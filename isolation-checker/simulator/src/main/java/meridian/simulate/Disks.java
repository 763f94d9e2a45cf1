package meridian.simulate;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.codec.RecordCodec;
import meridian.log.LogEntry;
import meridian.log.Tentative;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.runtime.CachedStateStore;
import meridian.shard.Tuning;
import meridian.sim.Chance;
import meridian.sim.SimDisk;
import meridian.sim.World;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.StateStore;
import meridian.storage.Tables;
import meridian.storage.TxnRecord;
import meridian.storage.cells.CellStateStore;
import meridian.storage.cells.RecordFormat;
import meridian.storage.cells.StoredBytes;
import meridian.storage.memory.MemoryDisk;
import meridian.wire.BadMessage;

/// The disks of a run: the layout of production in memory, with the codec of production.
final class Disks implements SimDisk.Stores {
  private static final RecordFormat FORMAT =
      new RecordFormat() {
        @Override
        public byte[] encode(LogEntry entry) {
          return RecordCodec.encode(entry);
        }

        @Override
        public byte[] encode(Tentative tentative) {
          return RecordCodec.encode(tentative);
        }

        @Override
        public byte[] encode(Tables tables) {
          return RecordCodec.encode(tables);
        }

        @Override
        public byte[] encode(TxnRecord outcome) {
          return RecordCodec.encode(outcome);
        }

        @Override
        public LogEntry entry(byte[] bytes) {
          return decoded(() -> RecordCodec.decodeEntry(bytes));
        }

        @Override
        public Tentative tentative(byte[] bytes) {
          return decoded(() -> RecordCodec.decodeTentative(bytes));
        }

        @Override
        public Tables tables(byte[] bytes) {
          return decoded(() -> RecordCodec.decodeTables(bytes));
        }

        @Override
        public TxnRecord outcome(byte[] bytes) {
          return decoded(() -> RecordCodec.decodeTxnRecord(bytes));
        }
      };

  private interface Decoding<T> {
    T run() throws BadMessage;
  }

  private static <T> T decoded(Decoding<T> decoding) {
    try {
      return decoding.run();
    } catch (BadMessage bad) {
      throw new IllegalArgumentException(bad);
    }
  }

  /// Room for all that a run keeps: what a full cache drops depends on more than the seed.
  private static final long CACHE_BYTES = 1L << 30;

  private static final long SMALL_ARCHIVE_MICROS = 12_000_000;

  private final MemoryDisk disk = new MemoryDisk(FORMAT);
  private Optional<SegmentedLog> segments = Optional.empty();
  private final boolean isCached;
  private Optional<CellStateStore> opened = Optional.empty();

  /// @param isCached whether the state is read through the cache of production
  Disks(boolean isCached) {
    this.isCached = isCached;
  }

  /// In a run with little memory, most disks also have little room for the archive (rule M13). That
  /// ends about when the faults do, since no transfer ends while the archive overflows.
  Disks limitedFor(Tuning tuning, World world, NodeId id) {
    if (tuning.bufferBytes() < Tuning.DEFAULT.bufferBytes()) {
      disk.limitArchive(
          world.chance("archive of " + id).pick(List.of(512L, 4_096L, Long.MAX_VALUE)));
      world.after(SMALL_ARCHIVE_MICROS, () -> disk.limitArchive(Long.MAX_VALUE));
    }
    return this;
  }

  /// The faults of the disk.
  MemoryDisk disk() {
    return disk;
  }

  /// Flips one bit of the stored state: in the name of any cell, in an outcome, or in a version.
  ///
  /// @param hit the names of the cells that other flips have hit, which this one spares and adds to
  void rot(Chance chance, Set<ByteBuffer> hit) {
    disk.spare(hit);
    if (chance.percent(35)) {
      disk.corruptName(chance);
    } else if (!(chance.percent(25) && disk.corruptOutcome(chance))) {
      disk.corruptVersion(chance);
    }
  }

  /// Has no effect on disks that have a schedule already.
  void useSegments(SegmentedLog.Schedule schedule) {
    segments = segments.or(() -> Optional.of(new SegmentedLog(schedule, disk, FORMAT)));
  }

  @Override
  public void tearLog(List<LogWrite> batch) {
    segments.filter(SegmentedLog::isMigrated).ifPresent(log -> log.tear(batch));
  }

  @Override
  public LogStore openLog() {
    return segments.map(SegmentedLog::reopen).orElseGet(disk::openLog);
  }

  @Override
  public StateStore openState() {
    var state = (CellStateStore) disk.openState();
    opened = Optional.of(state);
    return isCached ? new CachedStateStore(bounded(state), CACHE_BYTES) : state;
  }

  /// Measures the state store that is open.
  StoredBytes storedBytes() {
    return opened.orElseThrow().storedBytes();
  }

  /// Fails the run at a read of all versions of a key, which takes unbounded time (rule S11).
  private static StateStore bounded(StateStore store) {
    InvocationHandler check =
        (proxy, method, arguments) -> {
          Invariant.check(!method.getName().equals("rows"), "a server reads all versions of a key");
          try {
            return method.invoke(store, arguments);
          } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
          }
        };
    Class<?>[] types = {StateStore.class};
    return (StateStore) Proxy.newProxyInstance(StateStore.class.getClassLoader(), types, check);
  }

  @Override
  public void wipe() {
    disk.wipe();
    segments = Optional.empty();
  }

  @Override
  public void setFull(boolean full) {
    disk.setFull(full);
    segments.ifPresent(log -> log.setFull(full));
  }

  @Override
  public void damageLog(Chance chance) {
    if (segments.filter(SegmentedLog::isMigrated).isPresent()) {
      segments.orElseThrow().corrupt();
      return;
    }
    for (long left = chance.between(1, 3); left > 0; left--) {
      if (!(chance.percent(25) && disk.corruptVote(chance))) {
        disk.corruptLogEntry(chance);
      }
    }
  }
}
