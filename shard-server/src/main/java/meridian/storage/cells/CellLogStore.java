package meridian.storage.cells;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import meridian.model.Invariant;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.LogArchive;
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;

/// The log of a node, in cells. Entries of all shards lie in the order in which they were written,
/// so that a commit touches one end of the map; which slot lies where is known in memory only, and
/// read back at the start. Commits are as durable as the cells' updates are.
public final class CellLogStore implements LegacyLog {
  private final Cells cells;
  private final RecordFormat format;
  private final LogIndex index;
  private final CellLogArchive archive;
  private final LongSupplier archiveBytesMax;
  private final Timestamp recoveredClockBound;
  private final List<String> damage;
  private Timestamp clockBound;

  /// Until the first commit, so that it does not hold the log in memory for ever.
  private Optional<SortedMap<ShardId, RecoveredLog>> recovered;

  /// Reads the log back.
  ///
  /// @param archiveBytesMax how much the archives of all shards may hold now; asked when one grows
  /// @throws meridian.storage.StoreUnusable if something is damaged that peers have no copy of
  public CellLogStore(Cells cells, RecordFormat format, LongSupplier archiveBytesMax) {
    this.cells = cells;
    this.format = format;
    this.archive = new CellLogArchive(cells, format);
    this.archiveBytesMax = archiveBytesMax;
    LogRecovery recovery =
        cells.read(
            reader -> {
              LogRecovery started = new LogRecovery(reader, format, cells.place());
              started.run();
              return started;
            });
    this.index = recovery.index;
    this.recoveredClockBound = recovery.clockBound;
    this.clockBound = recovery.clockBound;
    this.damage = List.copyOf(recovery.findings);
    this.recovered = Optional.of(recovery.logs);
  }

  @Override
  public SortedMap<ShardId, RecoveredLog> recovered() {
    Invariant.check(recovered.isPresent(), "recovered logs of %s asked for late", cells.place());
    return recovered.orElseThrow();
  }

  @Override
  public Timestamp recoveredClockBound() {
    return recoveredClockBound;
  }

  @Override
  public List<String> damage() {
    return damage;
  }

  @Override
  public void commit(List<LogWrite> batch) {
    if (batch.isEmpty()) {
      return;
    }
    LogBatch changes = new LogBatch(index, format, archiveBytesMax);
    try {
      changes.markDamage();
      batch.forEach(changes::take);
      changes.clearGarbage();
      cells.update(changes::writeTo);
    } catch (RuntimeException notDone) {
      changes.takeBack();
      throw notDone;
    }
    recovered = Optional.empty();
    clockBound = changes.clockBound().orElse(clockBound);
    archive.committed(index.archive);
  }

  @Override
  public void exportTo(Sink sink) {
    sink.clockBound(clockBound);
    index.shards.forEach(
        (shard, log) -> {
          boolean isUnmarked = index.unmarked.contains(shard);
          if (log.known || isUnmarked) {
            sink.group(shard, isUnmarked ? log.group.withDamage(true) : log.group);
          }
          log.cells.forEach(cell -> sink.entry(shard, body(cell)));
          log.votes.forEach((txn, cell) -> sink.vote(shard, txn, body(cell)));
        });
  }

  private byte[] body(long cell) {
    byte[] name = LogNames.name(cell);
    return cells
        .read(reader -> reader.get(name))
        .flatMap(content -> Seal.body(name, content, LogBatch.HEAD_BYTES))
        .orElseGet(() -> new byte[0]);
  }

  @Override
  public LogArchive archive() {
    return archive;
  }

  @Override
  public void close() {
    cells.close();
  }
}
