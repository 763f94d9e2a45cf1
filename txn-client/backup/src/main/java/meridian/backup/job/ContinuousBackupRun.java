package meridian.backup.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.backup.EtcdCopies;
import meridian.backup.Row;
import meridian.backup.Ticker;
import meridian.backup.TimestampText;
import meridian.backup.feed.FeedReader;
import meridian.backup.format.ChangeLog;
import meridian.backup.format.ChangeLogSegment;
import meridian.backup.format.Manifest;
import meridian.backup.store.BackupLocation;
import meridian.client.ChangeFeeds;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.PermanentException;
import meridian.client.RetriableException;
import meridian.client.Revision;
import meridian.client.Watch;
import meridian.model.Change;
import meridian.model.ChangeFeed;
import meridian.model.KeyRange;
import meridian.model.LeaseSpace;
import meridian.model.Timestamp;
import meridian.txn.MetadataRow;

/// Appends a cluster's changes to the log of a finished backup, until it is stopped.
public final class ContinuousBackupRun implements FeedReader.Sink {
  private static final long SEGMENT_HEAP_BYTES = 16L * 1024 * 1024;
  private static final int NAME_DIGITS = 12;

  /// Metadata is polled once per this many sync intervals. It cannot be watched, and polls are
  /// infrequent because the audit log records each one.
  private static final int INTERVALS_PER_SAMPLE = 6;

  private final Database database;
  private final BackupLocation folder;
  private final Manifest base;
  private final Duration interval;
  private final int compression;
  private final PrintWriter err;
  private final ChangeLog log;
  private final List<ChangeLogSegment.Version> versions = new ArrayList<>();
  private long heapBytes;
  private volatile Timestamp synced = Timestamp.ZERO;
  private Timestamp sampleDue = Timestamp.ZERO;
  private Optional<List<MetadataRow>> loggedMetadata = Optional.empty();

  public ContinuousBackupRun(
      Database database,
      BackupLocation folder,
      Manifest base,
      Duration interval,
      int compression,
      PrintWriter err)
      throws IOException {
    this.database = database;
    this.folder = folder;
    this.base = base;
    this.interval = interval;
    this.compression = compression;
    this.err = err;
    this.log = new ChangeLog(folder, base);
  }

  /// @param keep the retention of the feed, if this run creates it
  public void run(Duration keep, PrintWriter out) throws IOException {
    run("backup-" + base.seal().orElseThrow().substring(0, NAME_DIGITS), keep, Ticker.SYSTEM, out);
  }

  public void run(String feedName, Duration keep, Ticker ticker, PrintWriter out)
      throws IOException {
    Optional<ChangeLogSegment> last = log.last();
    Timestamp through = last.map(ChangeLogSegment::through).orElse(base.head().moment());
    From from = last.map(segment -> From.after(segment.token())).orElse(From.after(through));
    KeyRange keys = base.head().keys();
    if (last.isEmpty()) {
      // Check the cluster's identity only before the first segment. Afterwards, the
      // last segment's watch token identifies the cluster.
      ClusterIdentityCheck.refuseAnotherCluster(database, folder, base);
      // Create the feed before the watch, so that the cluster retains the changes since the
      // backup's snapshot. Starting a watch scans all keys, which can take long enough for the
      // servers to garbage-collect versions that no reader or feed protects (rule G5).
      var _ = feed(feedName, keep, through);
    }
    try (Watch watch = FeedReader.open(database, keys, from.batched(), ticker, err)) {
      ChangeFeed feed = feed(feedName, keep, through);
      sync(through, watch.token());
      out.printf(
          "following changes after %s, with the feed %s%n",
          TimestampText.text(through), feed.name());
      out.flush();
      new FeedReader(database, watch, Optional.of(feed), through, ticker, err)
          .copy(this, interval, Timestamp.MAX);
    } catch (PermanentException never) {
      throw FeedReader.explained(never, "begin a new backup; this one remains valid up to its end");
    }
  }

  /// The end of the last segment that this run has written; zero before the first.
  public Timestamp synced() {
    return synced;
  }

  private ChangeFeed feed(String name, Duration keep, Timestamp position) {
    ChangeFeeds feeds = database.feeds();
    return feeds.find(name).orElseGet(() -> feeds.create(name, base.head().keys(), keep, position));
  }

  @Override
  public void add(Revision revision) {
    for (Change change : revision.changes()) {
      if (!LeaseSpace.contains(change.key()) && !EtcdCopies.isTransient(change.key())) {
        versions.add(
            new ChangeLogSegment.Version(
                revision.timestamp(),
                Row.of(change.key(), change.value(), change.lifetime(), revision.timestamp())));
        heapBytes += versions.getLast().heapBytes();
      }
    }
  }

  @Override
  public boolean isFull() {
    return heapBytes >= SEGMENT_HEAP_BYTES;
  }

  @Override
  public void sync(Timestamp through, String token) throws IOException {
    log.append(
        new ChangeLogSegment(through, token, changedMetadata(through), versions), compression);
    synced = through;
    versions.clear();
    heapBytes = 0;
  }

  /// Returns the metadata if a poll is due and finds it changed. The poll reads the current state,
  /// not the state at `through`: metadata is stored in the directory shard, whose old versions a
  /// change feed does not retain.
  private Optional<ChangeLogSegment.Sample> changedMetadata(Timestamp through) {
    Timestamp at = Timestamp.max(through, database.now());
    if (base.head().metadata().isEmpty() || at.isBefore(sampleDue)) {
      return Optional.empty();
    }
    sampleDue = at.plusMillis(INTERVALS_PER_SAMPLE * interval.toMillis());
    Optional<List<MetadataRow>> before = loggedMetadata;
    try {
      loggedMetadata = Optional.of(database.metadata().read(at));
    } catch (RetriableException notNow) {
      err.println(
          "warning: users, settings and procedures will be read later: " + notNow.getMessage());
      err.flush();
    }
    return loggedMetadata.equals(before)
        ? Optional.empty()
        : loggedMetadata.map(rows -> new ChangeLogSegment.Sample(at, rows));
  }
}
