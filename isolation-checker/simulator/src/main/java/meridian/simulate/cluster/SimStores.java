package meridian.simulate.cluster;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.runtime.CachedStateStore;
import meridian.shard.Tuning;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.World;
import meridian.storage.CorruptRecord;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.RowSpan;
import meridian.storage.StateExtent;
import meridian.storage.StateStore;
import meridian.storage.cells.RecordFormat;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.tables.ShardSizeScanner;
import meridian.storage.tables.TableOptions;
import meridian.storage.tables.TableStore;

/// One machine's log and state stores, in memory, with production's layout and codec.
public final class SimStores implements SimDisk.Stores {

  public static final String REPAIRS = "repairs of damaged ranges";
  public static final String JOURNAL_READS = "pages of change journals read";

  private static final RecordFormat FORMAT = new WireRecordFormat();

  /// The cache size. It fits all data of a run, because cache eviction is not deterministic.
  private static final long CACHE_BYTES = 1L << 30;

  /// Each run splits tables, merges them in several steps, and builds indexes of several levels.
  private static final TableOptions TINY_TABLES =
      new TableOptions(256, 4_096, TableOptions.DEFAULT.garbageShare());

  private static final int DAMAGE_ATTEMPTS = 6;

  /// Some bursts of read errors outlast the retries, so that intact blocks appear damaged.
  private static final int TRANSIENT_ERRORS_MAX = 12;

  private static final long SMALL_ARCHIVE_MICROS = 12_000_000;

  private final MemoryDisk disk = new MemoryDisk(FORMAT);
  private SegmentedLog log;
  private final boolean isCached;
  private Optional<TableStore> opened = Optional.empty();
  private long journalReads;

  /// @param isCached whether the state is read through the production cache
  public SimStores(boolean isCached) {

    // A fixed seed suffices: every merge draws from it, so disks and runs still differ.
    disk.configure(TINY_TABLES, new SeededRandom(0)::flip);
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

  /// Damages a table, unless that would destroy a second copy of some rows. A burst of transient
  /// read errors accompanies the damage.
  ///
  /// @param damaged the disks that were damaged before; this one is added
  /// @return the fault, if one was injected
  public Optional<MemoryDisk.Fault> rot(SeededRandom chance, SequencedSet<SimStores> damaged) {
    damaged.add(this);
    List<MemoryDisk> others =
        damaged.stream().filter(other -> !other.equals(this)).map(SimStores::disk).toList();
    List<CorruptRecord> elsewhere =
        others.stream().flatMap(other -> other.findDamage().stream()).toList();
    List<ShardId> archivesElsewhere =
        others.stream().flatMap(other -> other.findDamagedArchives().stream()).toList();
    for (int attempt = 0; attempt < DAMAGE_ATTEMPTS; attempt++) {
      MemoryDisk.Fault fault = chance.pick(List.of(MemoryDisk.Fault.values()));
      long seed = chance.nextLong();
      MemoryDisk trial = disk.copy();
      if (trial.damage(fault, new SeededRandom(seed))
          && trial.findDamagedArchives().stream().noneMatch(archivesElsewhere::contains)
          && trial.findDamage().stream()
              .noneMatch(own -> elsewhere.stream().anyMatch(other -> overlap(own, other)))) {
        disk.damage(fault, new SeededRandom(seed));
        disk.failNextReads(Math.floorMod(seed, TRANSIENT_ERRORS_MAX + 1));
        return Optional.of(fault);
      }
    }
    return Optional.empty();
  }

  private static boolean overlap(CorruptRecord a, CorruptRecord b) {
    return a.shard().equals(b.shard())
        && (a.extent() instanceof StateExtent.Versions(RowSpan span)
            ? b.extent() instanceof StateExtent.Versions(RowSpan other) && span.overlaps(other)
            : b.extent() instanceof StateExtent.Outcomes);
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
    TableStore state = disk.openState();
    opened = Optional.of(state);
    return isCached ? new CachedStateStore(counting(state), CACHE_BYTES) : state;
  }

  /// Returns a scanner that measures shard sizes in the open state store.
  ShardSizeScanner storedBytes() {
    return new ShardSizeScanner(opened.orElseThrow());
  }

  /// Returns the number of pages read from the change journal. The journal lists the keys of each
  /// flush, so that a watch can keep up with scattered writes without scanning for them (rule W19).
  /// Reads are counted only if the store is cached.
  public long journalReads() {
    return journalReads;
  }

  private StateStore counting(StateStore store) {
    InvocationHandler count =
        (proxy, method, arguments) -> {
          journalReads += method.getName().equals("listedKeys") ? 1 : 0;
          try {
            return method.invoke(store, arguments);
          } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
          }
        };
    Class<?>[] types = {StateStore.class};
    return (StateStore) Proxy.newProxyInstance(StateStore.class.getClassLoader(), types, count);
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
