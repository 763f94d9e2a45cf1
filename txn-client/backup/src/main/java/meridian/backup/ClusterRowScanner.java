package meridian.backup;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.EntryWithLifetime;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.txn.Entry;

/// Scans a key range of a cluster, prefetching a few pages on its own thread. Failed reads are
/// retried until two minutes pass without progress.
public final class ClusterRowScanner implements RowIterator {
  /// The number of pages to prefetch. A page holds half a megabyte, unless a single row is larger.
  private static final int PAGES_AHEAD = 4;

  private sealed interface Next {
    record Page(List<EntryWithLifetime> rows) implements Next {}

    record End() implements Next {}

    record Failed(RuntimeException why) implements Next {}

    record Died(Error why) implements Next {}
  }

  private final BlockingQueue<Next> pages = new ArrayBlockingQueue<>(PAGES_AHEAD);
  private final Thread reader;
  private final ProgressReporter progress;
  private final RequestRetrier patience;
  private Iterator<EntryWithLifetime> page = List.<EntryWithLifetime>of().iterator();
  private boolean isAtEnd;
  private Optional<Entry> last = Optional.empty();

  public ClusterRowScanner(
      Database database,
      KeyRange range,
      ReadOptions how,
      ReadThrottle pace,
      ProgressReporter progress) {
    this(database, range, how, pace, progress, new RequestRetrier());
  }

  ClusterRowScanner(
      Database database,
      KeyRange range,
      ReadOptions how,
      ReadThrottle pace,
      ProgressReporter progress,
      RequestRetrier patience) {
    this.progress = progress;
    this.patience = patience;
    this.reader =
        Thread.ofVirtual()
            .name("meridian-backup-reader")
            .start(() -> read(database.pagesWithLifetimes(range, how, patience::progressed), pace));
  }

  private void read(Supplier<List<EntryWithLifetime>> from, ReadThrottle pace) {
    try {
      Next next;
      do {
        next = readWithRetries(from, pace);
        pages.put(next);
        if (next instanceof Next.Page(List<EntryWithLifetime> rows)) {
          pace.spend(bytes(rows));
        }
      } while (next instanceof Next.Page);
    } catch (InterruptedException nobodyWantsMore) {
      Thread.currentThread().interrupt();
    }
  }

  private static long bytes(List<EntryWithLifetime> rows) {
    return rows.stream()
        .map(EntryWithLifetime::entry)
        .mapToLong(row -> (long) row.key().size() + row.value().size())
        .sum();
  }

  private Next readWithRetries(Supplier<List<EntryWithLifetime>> from, ReadThrottle pace) {
    try {
      List<EntryWithLifetime> rows = patience.retry(() -> pace.read(from));
      return rows.isEmpty() ? new Next.End() : new Next.Page(rows);
    } catch (PermanentException never) {
      return new Next.Failed(explained(never));
    } catch (RuntimeException failure) {
      return new Next.Failed(failure);
    } catch (Error fatal) {
      return new Next.Died(fatal);
    }
  }

  public static RuntimeException explained(PermanentException why) {
    if (why.errorReason() != ErrorReason.SNAPSHOT_TOO_OLD) {
      return why;
    }
    return new BackupException(
        ExitCode.GONE,
        "the cluster no longer has the snapshot: start again, and use a new directory for a backup ("
            + why.getMessage()
            + ")");
  }

  @Override
  public Optional<Row> next() {
    Optional<Row> row = nextOrLeased();
    while (row.isPresent() && row.get().value().isEmpty()) {
      row = nextOrLeased();
    }
    return row;
  }

  private Optional<Row> nextOrLeased() {
    while (!page.hasNext() && !isAtEnd) {
      switch (take()) {
        case Next.Page(List<EntryWithLifetime> rows) -> {
          page = rows.iterator();
          progress.add(rows.size(), bytes(rows));
        }
        case Next.End() -> isAtEnd = true;
        case Next.Failed(RuntimeException why) -> throw why;
        case Next.Died(Error why) -> throw why;
      }
    }
    if (isAtEnd) {
      return Optional.empty();
    }
    EntryWithLifetime row = page.next();
    last = Optional.of(row.entry());
    return Optional.of(Row.of(row));
  }

  private Next take() {
    try {
      return pages.take();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new BackupException(ExitCode.UNAVAILABLE, "interrupted");
    }
  }

  /// Returns the last row that was read, with its commit timestamp.
  public Optional<Entry> last() {
    return last;
  }

  @Override
  public void close() {
    reader.interrupt();
  }
}
