package meridian.ledger;

import java.util.List;
import java.util.function.Supplier;
import meridian.ledger.format.ArchivedBlock;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;

/// Fetches the blocks that an archive lacks, to close gaps in its chain (rule T11). It keeps asking
/// a server that supplies blocks, and otherwise tries all servers in turn, since former members
/// keep their blocks.
final class Backfill {
  private static final long RETRY_MICROS = 1_000_000;

  /// The maximum number of extra intervals between retries. Retries back off because replies may be
  /// queued on a slow link, or all servers may have pruned the blocks.
  private static final int BACKOFF_TIMES_MAX = 4;

  /// Fetching pauses while a chain has this many bytes of unflushed blocks.
  private static final long MEMORY_BYTES_MAX = 8L << 20;

  private final ChainArchive archive;
  private final IntervalTimer retry = new IntervalTimer(RETRY_MICROS);
  private final DamagedBlockFinder damage;
  private int attempts;

  Backfill(ChainArchive archive) {
    this.archive = archive;
    this.damage = new DamagedBlockFinder(archive);
  }

  void tick(Supplier<List<NodeId>> sources, Now now, Effects out) {
    if (!retry.take(now)) {
      return;
    }
    damage.step();
    if (archive.missing().isEmpty()) {
      attempts = 0;
    } else {
      List<NodeId> servers = sources.get();
      retry.extend(Math.min(BACKOFF_TIMES_MAX, attempts / servers.size()));
      ask(servers.get(attempts++ % servers.size()), out);
    }
  }

  void on(LedgerMessage.BlocksReply reply, NodeId from, Now now, Effects out) {
    boolean hasHelped = false;
    for (ArchivedBlock block : reply.blocks()) {
      hasHelped |= archive.fill(block);
    }
    if (hasHelped) {
      attempts = 0;
      retry.restart(now);
      ask(from, out);
    }
  }

  private void ask(NodeId server, Effects out) {
    if (archive.bytesInMemory() < MEMORY_BYTES_MAX) {
      archive.missing().forEach(request -> out.send(server, request));
    }
  }
}
