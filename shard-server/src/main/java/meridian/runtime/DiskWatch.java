package meridian.runtime;

import io.vertx.core.internal.ContextInternal;
import java.util.EnumSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import meridian.model.NodeId;
import meridian.node.Room;

/// Finds out how much room a node's disk has: by what is free, by what the log and the state meet
/// when they write, and by whether a write ends at all. Confined to the event loop, but for
/// `status`.
final class DiskWatch {
  /// Why a disk takes less than all that comes, whatever is free.
  enum Refusal {
    /// The log finds no room.
    LOG,
    /// The state finds no room; what it lacks is in the log.
    STATE,
    /// A write to the log does not end.
    STILL
  }

  private static final System.Logger LOG = System.getLogger("meridian.disk");
  private static final long MEBIBYTE = 1024 * 1024;

  private final NodeId self;
  private final Disk disk;
  private final ContextInternal loop;
  private final BooleanSupplier isStill;
  private final Consumer<Room> listener;

  private final EnumSet<Refusal> refusals = EnumSet.noneOf(Refusal.class);

  /// By what is free alone.
  private Room free = Room.ENOUGH;

  private boolean looking;

  /// Whether it was logged that nothing can be written since there was last enough room.
  private boolean toldNone;

  private volatile DiskStatus status = new DiskStatus(Room.ENOUGH, 0, "");

  /// @param isStill whether a write to the log has been under way for too long
  /// @param listener hears whenever there is word of too little room, which is once a second at
  ///   least: the node may have slept. It hears once when there is enough again
  DiskWatch(
      NodeId self,
      Disk disk,
      ContextInternal loop,
      BooleanSupplier isStill,
      Consumer<Room> listener) {
    this.self = self;
    this.disk = disk;
    this.loop = loop;
    this.isStill = isStill;
    this.listener = listener;
  }

  /// How it was lately. Any thread.
  DiskStatus status() {
    return status;
  }

  /// To be called every second.
  void look() {
    refuses(Refusal.STILL, isStill.getAsBoolean());
    // A disk that stands still may keep whoever asks it waiting, too.
    if (!looking) {
      looking = true;
      loop.executeBlocking(() -> disk.freeBytes().getAsLong())
          .onComplete(
              asked -> {
                looking = false;
                if (asked.succeeded()) {
                  has(asked.result());
                }
              });
    }
  }

  /// A disk that had too little has to have clearly more, so that the answer does not flutter.
  private void has(long bytes) {
    long headroom = disk.headroomBytes();
    long half = headroom / 2;
    boolean isLast = bytes < (free == Room.LAST ? half + half / 4 : half);
    boolean isScarce = bytes < (free == Room.ENOUGH ? headroom : headroom + headroom / 4);
    free = isLast ? Room.LAST : isScarce ? Room.SCARCE : Room.ENOUGH;
    tell(bytes);
  }

  void refuses(Refusal why, boolean does) {
    if (does ? refusals.add(why) : refusals.remove(why)) {
      tell(status.freeBytes());
    }
  }

  private void tell(long freeBytes) {
    Room before = status.room();
    Room now = room();
    status = new DiskStatus(now, freeBytes, trouble(now, freeBytes));
    log(before);
    if (before != Room.ENOUGH || now != Room.ENOUGH) {
      listener.accept(now);
    }
  }

  private Room room() {
    if (refusals.contains(Refusal.STILL)) {
      return Room.SILENT;
    }
    if (refusals.contains(Refusal.LOG)) {
      return Room.NONE;
    }
    return refusals.contains(Refusal.STATE) ? Room.LAST : free;
  }

  private String trouble(Room room, long freeBytes) {
    return switch (room) {
      case ENOUGH -> "";
      case SCARCE, LAST ->
          "its disk is full: %d MiB are free, and disk-headroom is %d MiB; free some space there"
              .formatted(freeBytes / MEBIBYTE, disk.headroomBytes() / MEBIBYTE);
      case NONE -> "its disk is full, and nothing can be written: free some space there";
      case SILENT -> "its disk does not answer, and nothing can be written";
    };
  }

  /// One line when it gets full, one if it then takes nothing any more, and one when there is
  /// enough room again.
  private void log(Room before) {
    Room now = status.room();
    if (now == Room.ENOUGH && before != Room.ENOUGH) {
      toldNone = false;
      LOG.log(System.Logger.Level.INFO, "{0}: its disk has free space again", self);
    } else if (now != Room.ENOUGH && (before == Room.ENOUGH || (!now.isAny() && !toldNone))) {
      toldNone = !now.isAny();
      LOG.log(
          System.Logger.Level.WARNING, "{0}: {1}; handing over leadership", self, status.trouble());
    }
  }
}
