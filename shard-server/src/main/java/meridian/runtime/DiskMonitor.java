package meridian.runtime;

import io.vertx.core.Context;
import java.util.EnumSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import meridian.model.NodeId;
import meridian.node.DiskSpaceLevel;

/// Monitors a node's disk: its free space, out-of-space errors of the log and state stores, and
/// stalled writes. Confined to the event loop, except for `status`.
final class DiskMonitor {
  /// A reason why writes fail, regardless of the reported free space.
  enum Refusal {
    /// A log write ran out of space.
    LOG,
    /// A state flush ran out of space; its changes are still in the log.
    STATE,
    /// The volume has no free inodes. The state's spare files are for deletions (rule M34).
    FILES,
    /// A log write has stalled.
    STILL
  }

  private record Reading(long freeBytes, boolean lacksFiles) {}

  private static final System.Logger LOG = System.getLogger("meridian.disk");
  private static final long MEBIBYTE = 1024 * 1024;

  /// No single file is this large, so a write that fails with more free space lacks something else.
  private static final long UNEXPLAINED_FREE_BYTES = 128 * MEBIBYTE;

  private final NodeId self;
  private final Disk disk;
  private final Context loop;
  private final BooleanSupplier isStill;
  private final Consumer<DiskSpaceLevel> listener;

  private final EnumSet<Refusal> refusals = EnumSet.noneOf(Refusal.class);

  /// The level according to free bytes alone, ignoring write failures.
  private DiskSpaceLevel free = DiskSpaceLevel.ENOUGH;

  private boolean isQuerying;

  /// Whether the disk has been logged as unwritable since it last had enough space.
  private boolean loggedUnwritable;

  private volatile DiskStatus status = new DiskStatus(DiskSpaceLevel.ENOUGH, 0, "");

  /// Creates a monitor that reports the disk's level of free space.
  ///
  /// @param isStill reports whether a log write has stalled
  /// @param listener called at least once per second while space is short, since the node may have
  ///   missed earlier reports, and once when there is enough again
  DiskMonitor(
      NodeId self,
      Disk disk,
      Context loop,
      BooleanSupplier isStill,
      Consumer<DiskSpaceLevel> listener) {
    this.self = self;
    this.disk = disk;
    this.loop = loop;
    this.isStill = isStill;
    this.listener = listener;
  }

  /// Returns the latest status. Thread-safe.
  DiskStatus status() {
    return status;
  }

  /// Checks the disk. Call it every second.
  void poll() {
    setRefusal(Refusal.STILL, isStill.getAsBoolean());
    // A stalled disk may block the free-space query too, so run only one at a time.
    if (!isQuerying) {
      isQuerying = true;
      loop.executeBlocking(
              () -> new Reading(disk.freeBytes().getAsLong(), disk.lacksFiles().getAsBoolean()))
          .onComplete(
              asked -> {
                isQuerying = false;
                if (asked.succeeded()) {
                  onFreeBytes(asked.result().freeBytes());
                  setRefusal(Refusal.FILES, asked.result().lacksFiles());
                }
              });
    }
  }

  /// Classifies the free space with hysteresis, so that the level does not flap.
  private void onFreeBytes(long bytes) {
    long headroom = disk.headroomBytes();
    long half = headroom / 2;
    boolean isLast = bytes < (free == DiskSpaceLevel.LAST ? half + half / 4 : half);
    boolean isScarce = bytes < (free == DiskSpaceLevel.ENOUGH ? headroom : headroom + headroom / 4);
    free = isLast ? DiskSpaceLevel.LAST : isScarce ? DiskSpaceLevel.SCARCE : DiskSpaceLevel.ENOUGH;
    publish(bytes);
  }

  void setRefusal(Refusal why, boolean does) {
    if (does ? refusals.add(why) : refusals.remove(why)) {
      publish(status.freeBytes());
    }
  }

  private void publish(long freeBytes) {
    DiskSpaceLevel before = status.room();
    DiskSpaceLevel now = room();
    status = new DiskStatus(now, freeBytes, trouble(now, freeBytes));
    log(before);
    if (before != DiskSpaceLevel.ENOUGH || now != DiskSpaceLevel.ENOUGH) {
      listener.accept(now);
    }
  }

  private DiskSpaceLevel room() {
    if (refusals.contains(Refusal.STILL)) {
      return DiskSpaceLevel.SILENT;
    }
    if (refusals.contains(Refusal.LOG)) {
      return DiskSpaceLevel.NONE;
    }
    boolean isRefused = refusals.contains(Refusal.STATE) || refusals.contains(Refusal.FILES);
    return isRefused ? DiskSpaceLevel.LAST : free;
  }

  private String trouble(DiskSpaceLevel room, long freeBytes) {
    boolean isRefused = room == DiskSpaceLevel.LAST || room == DiskSpaceLevel.NONE;
    if (isRefused && free == DiskSpaceLevel.ENOUGH && freeBytes >= UNEXPLAINED_FREE_BYTES) {
      return "its disk is full although %d MiB are free: check its inodes with `df -i`, and its quota"
          .formatted(freeBytes / MEBIBYTE);
    }
    return switch (room) {
      case ENOUGH -> "";
      case SCARCE, LAST ->
          "its disk is full: %d MiB are free, and disk-headroom is %d MiB; free some space there"
              .formatted(freeBytes / MEBIBYTE, disk.headroomBytes() / MEBIBYTE);
      case NONE -> "its disk is full, and nothing can be written: free some space there";
      case SILENT -> "its disk does not answer, and nothing can be written";
    };
  }

  /// Logs one line when the disk fills up, one if it becomes unwritable, and one when it has enough
  /// space again.
  private void log(DiskSpaceLevel before) {
    DiskSpaceLevel now = status.room();
    if (now == DiskSpaceLevel.ENOUGH && before != DiskSpaceLevel.ENOUGH) {
      loggedUnwritable = false;
      LOG.log(System.Logger.Level.INFO, "{0}: its disk has free space again", self);
    } else if (now != DiskSpaceLevel.ENOUGH
        && (before == DiskSpaceLevel.ENOUGH || (!now.isWritable() && !loggedUnwritable))) {
      loggedUnwritable = !now.isWritable();
      LOG.log(
          System.Logger.Level.WARNING, "{0}: {1}; handing over leadership", self, status.trouble());
    }
  }
}
