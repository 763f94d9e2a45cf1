package meridian.ledger;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import meridian.ledger.format.ArchivedBlock;
import meridian.storage.ChainIndex.Heights;

/// Reads the blocks in the ranges where the scrub has found damage, so that the archive requests
/// the lost ones while peers still have them (rule T11). The store keeps listing a range after its
/// blocks were replaced.
final class DamagedBlockFinder {
  private static final long STEP_BYTES = 1 << 20;

  private final ChainArchive archive;
  private final Deque<Heights> unread = new ArrayDeque<>();
  private List<Heights> known = List.of();

  DamagedBlockFinder(ChainArchive archive) {
    this.archive = archive;
  }

  /// Reads one range downwards, since only a block's child has its hash. The ranges take turns, so
  /// that a block which no peer has does not hold up the others.
  void step() {
    List<Heights> damaged = archive.damagedRanges();
    if (!damaged.equals(known)) {
      known = damaged;
      unread.clear();
      unread.addAll(damaged);
    }
    if (unread.isEmpty()) {
      return;
    }
    Heights range = unread.removeFirst();
    long end = Math.min(range.to(), archive.endHeight());
    for (long bytes = 0; end > range.from() && bytes < STEP_BYTES; end--) {
      Optional<ArchivedBlock> block = archive.block(end - 1);
      if (block.isEmpty()) {
        break;
      }
      bytes += block.get().sizeBytes();
    }
    if (end > range.from()) {
      unread.addLast(new Heights(range.from(), end));
    }
  }
}
