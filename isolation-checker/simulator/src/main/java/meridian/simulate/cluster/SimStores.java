package meridian.simulate.cluster;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.runtime.CachedStateStore;
import meridian.shard.Tuning;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.World;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.StateStore;
import meridian.storage.cells.CellStateStore;
import meridian.storage.cells.RecordFormat;
import meridian.storage.cells.RunPolicy;
import meridian.storage.cells.ShardSizeScanner;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;

/// One machine's log and state stores, in memory, with production's layout and codec.
public final class SimStores implements SimDisk.Stores {
  public static final String JOURNAL_READS = "pages of change journals read";

  public static final String WITH_RUNS = "disks that end with sorted runs";
  public static final String DAMAGED_RUNS = "fault: rot in sorted runs";

  private static final RecordFormat FORMAT = new WireRecordFormat();

  /// The cache size. It fits all data of a run, because cache eviction is not deterministic.
  private static final long CACHE_BYTES = 1L << 30;

  private static final long SMALL_ARCHIVE_MICROS = 12_000_000;

  private final MemoryDisk disk = new MemoryDisk(FORMAT);
  private SegmentedLog log;
  private final boolean isCached;
  private Optional<CellStateStore> opened = Optional.empty();
  private long journalReads;
  private long damagedRuns;

  /// @param isCached whether the state is read through the production cache
  public SimStores(boolean isCached) {

    disk.setRunPolicy(RunPolicy.TINY);
    this.isCached = isCached;
    this.log = new SegmentedLog(disk, FORMAT);
  }

  /// In a run with a small write buffer, usually caps the size of this disk's log archive. The cap
  /// is lifted at about the end of fault injection, because state transfers keep restarting while
  /// the archive overflows (rule M13).
  public void limitFor(Tuning tuning, World world, NodeId id) {
    if (tuning.bufferBytes() < Tuning.DEFAULT.bufferBytes()) {
      disk.limitArchive(
          world.chance("archive of " + id).pick(List.of(512L, 4_096L, Long.MAX_VALUE)));
      world.after(SMALL_ARCHIVE_MICROS, () -> disk.limitArchive(Long.MAX_VALUE));
    }
  }

  /// Returns the underlying disk, for injecting faults.
  public MemoryDisk disk() {
    return disk;
  }

  /// Flips one bit of the stored state: in the storage key of any record, in a transaction outcome,
  /// in a sorted run or its filter, or in a version.
  ///
  /// @param hit the storage keys of records that are already corrupted, which are skipped; the new
  ///   one is added
  public void rot(SeededRandom chance, Set<ByteBuffer> hit) {
    disk.spare(hit);
    if (chance.percent(35)) {
      disk.corruptName(chance);
    } else if (chance.percent(40) && disk.corruptRun(chance)) {
      damagedRuns++;
    } else if (!(chance.percent(25) && disk.corruptOutcome(chance))) {
      disk.corruptVersion(chance);
    }
  }

  public long damagedRuns() {
    return damagedRuns;
  }

  @Override
  public void tearLog(List<LogWrite> batch) {
    log.tear(batch);
  }

  @Override
  public LogStore openLog() {
    return log.reopen();
  }

  @Override
  public StateStore openState() {
    var state = (CellStateStore) disk.openState();
    opened = Optional.of(state);
    return isCached ? new CachedStateStore(bounded(state), CACHE_BYTES) : state;
  }

  /// Returns a scanner that measures shard sizes in the open state store.
  ShardSizeScanner storedBytes() {
    return opened.orElseThrow().storedBytes();
  }

  /// Returns the number of pages read from the change journal. The journal lists the keys of each
  /// flush, so that a watch can keep up with scattered writes without scanning for them (rule W19).
  /// Reads are counted only if the store is cached.
  public long journalReads() {
    return journalReads;
  }

  /// Fails the run if a server reads all versions of a key, which could stall it (rule S11).
  private StateStore bounded(StateStore store) {
    InvocationHandler check =
        (proxy, method, arguments) -> {
          Invariant.check(!method.getName().equals("rows"), "a server reads all versions of a key");
          journalReads += method.getName().equals("listedKeys") ? 1 : 0;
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
    log = new SegmentedLog(disk, FORMAT);
  }

  @Override
  public void setFull(boolean full) {
    disk.setFull(full);
    log.setFull(full);
  }

  @Override
  public void damageLog(SeededRandom chance) {
    log.corrupt();
  }
}
