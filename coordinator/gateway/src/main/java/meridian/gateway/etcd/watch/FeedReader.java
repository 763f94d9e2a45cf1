package meridian.gateway.etcd.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.RetriableException;
import meridian.client.Revision;
import meridian.client.Revisions;
import meridian.client.UnknownOutcomeException;
import meridian.client.Watch;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.etcd.call.EtcdError;
import meridian.model.ErrorReason;
import meridian.model.EtcdSpace;
import meridian.model.Value;
import meridian.server.etcd.History;
import meridian.txn.InvalidRequest;

/// Fills a feed from a native watch, on a thread that runs while the feed has members.
final class FeedReader implements Feed.Source {
  /// The size of the largest revision that a watch can receive.
  static final long COMMIT_BYTES_MAX = 64L * 1024 * 1024;

  private final WatchHub hub;
  private final Feed feed;
  private final Executor threads;
  private final Database database;
  private final boolean isResumed;
  private final long commitBytesMax;
  private final CommitAssembler commits;
  private final MessageBudget.Reservation arriving;
  private final MessageBudget.Reservation assembled;
  private long arrivingBytes;
  private long assembledBytes;

  /// The position that the hub knows.
  private long reported;

  private volatile Optional<Watch> watch = Optional.empty();
  private volatile long wanted;
  private volatile boolean isClosed;

  /// @param connection outlives the call that has supplied it, since all members use it
  FeedReader(
      WatchHub hub,
      Feed feed,
      Database connection,
      boolean isResumed,
      MessageBudget memory,
      Executor threads) {
    this.hub = hub;
    this.feed = feed;
    this.threads = threads;
    this.database = connection.newSession(this::hold);
    this.isResumed = isResumed;
    this.commitBytesMax = Math.min(COMMIT_BYTES_MAX, memory.limitBytes() / 2);
    this.commits = new CommitAssembler(feed.scope.hasPrevious(), feed.position);
    this.arriving = memory.reserve();
    this.assembled = memory.reserve();
    this.reported = feed.position;
  }

  @Override
  public void start() {
    threads.execute(this::run);
  }

  @Override
  public void requestProgress(long revision) {
    if (revision > wanted) {
      wanted = revision;
      try {
        watch.ifPresent(open -> open.requestProgress(EtcdSpace.timestamp(revision)));
      } catch (MeridianException _) {
        // The reading thread repeats the request, and handles its failure.
      }
    }
  }

  @Override
  public void close() {
    isClosed = true;
    watch.ifPresent(Watch::close);
    arriving.close();
    assembled.close();
  }

  private void run() {
    try {
      while (hub.continues(feed)) {
        if (!isRetained(this::step)) {
          onHistoryGone();
        }
      }
    } catch (RetriableException | UnknownOutcomeException _) {
      hub.onInterrupted(feed);
    } catch (MeridianException failure) {
      reportFailure(failure);
    } catch (RuntimeException failure) {
      hub.onFailed(feed, failure);
    } finally {
      if (isClosed) {
        close(); // This thread may have opened the watch, or reserved memory, since.
      }
    }
  }

  private void step() {
    if (watch.isEmpty()) {
      open();
    } else if (commits.lastCopy() > 0) {
      long revision = commits.lastCopy();
      var _ = publish(revision); // This fails until the copy is complete.
      lose(revision, Math.max(database.revisions().compaction(), revision + 1));
    } else if (commits.through() > reported) {
      report();
    } else if (commits.partialBytes() > commitBytesMax) {
      long revision = reported + 1;
      var _ = database.revisions().publish(revision);
      lose(revision, revision + 1);
    } else {
      read(watch.get());
    }
  }

  private void open() {
    long compaction = isResumed ? database.revisions().compaction() : 0;
    if (reported + 1 < compaction) {
      lose(compaction - 1, compaction);
    } else {
      From start = From.after(EtcdSpace.timestamp(reported)).withOldValues();
      watch = Optional.of(database.watch(feed.scope.range(), start));
    }
  }

  /// Waits for a revision, and adds those that have arrived with it.
  private void read(Watch open) {
    long revision = wanted;
    if (revision > reported) {
      open.requestProgress(EtcdSpace.timestamp(revision));
    }
    Optional<Revision> next = Optional.of(open.next());
    while (next.isPresent()) {
      commits.add(next.get().timestamp(), next.get().changes(), next.get().isComplete());
      boolean isEnough =
          commits.completeBytes() + commits.partialBytes() >= WatchStream.RESPONSE_BYTES;
      next = isEnough ? Optional.empty() : open.poll();
    }
    reserveAssembled();
  }

  private void report() {
    long published = publish(commits.lastRevision());
    reported = commits.through();
    hub.onCommits(feed, commits.take(), reported, published);
    reserveAssembled();
  }

  /// Returns a published revision of at least the given one (rule W32). The writer has usually
  /// published it already, and finding that out is cheaper than a commit.
  private long publish(long revision) {
    Revisions revisions = database.revisions();
    long published = revisions.recent();
    if (published < revision) {
      published = revisions.current();
    }
    return published < revision ? revisions.publish(revision) : published;
  }

  /// The servers no longer have the next changes, although nobody may have compacted them.
  private void onHistoryGone() {
    if (commits.through() > reported && commits.lastCopy() == 0) {
      report();
    }
    Revisions revisions = database.revisions();
    long compaction = revisions.compaction();
    long retainedAfter =
        database
            .feeds()
            .find(History.FEED)
            .map(history -> EtcdSpace.revision(history.position()) + 1)
            .orElse(0L);
    if (compaction == 0 && retainedAfter > reported && wasUnusedAt(retainedAfter)) {
      // Clients start at revision 1 in order to get the whole history.
      watch.ifPresent(Watch::close);
      watch = Optional.empty();
      commits.add(EtcdSpace.timestamp(retainedAfter), List.of(), true);
      report();
      return;
    }
    long oldest = Math.max(compaction, retainedAfter + 1);
    long restart = oldest > reported + 1 ? oldest : Math.max(revisions.current() + 1, reported + 2);
    lose(reported + 1, restart);
  }

  private void lose(long revision, long restart) {
    hub.onLost(feed, revision, restart, database.revisions().current());
  }

  /// The mark is written before the first key.
  private boolean wasUnusedAt(long revision) {
    ReadOptions then = ReadOptions.at(EtcdSpace.timestamp(revision));
    List<Value> marks = new ArrayList<>();
    return isRetained(() -> database.get(EtcdSpace.MARK, then).ifPresent(marks::add))
        && marks.isEmpty();
  }

  /// Runs a read, and returns false if what it needs has been collected.
  private static boolean isRetained(Runnable read) {
    try {
      read.run();
      return true;
    } catch (MeridianException failure) {
      if (failure.errorReason() != ErrorReason.SNAPSHOT_TOO_OLD) {
        throw failure;
      }
      return false;
    }
  }

  private void reportFailure(MeridianException failure) {
    switch (failure.errorReason()) {
      case PERMISSION_DENIED -> hub.onRefused(feed, WatchService.DENIED);
      case UNAUTHENTICATED -> hub.onFailed(feed, EtcdError.INVALID_AUTH_TOKEN.exception());
      default -> hub.onFailed(feed, WatchStream.resumable(String.valueOf(failure.getMessage())));
    }
  }

  private void hold(long bytes) {
    if (!arriving.grow(bytes - arrivingBytes)) {
      throw new InvalidRequest(ErrorReason.LIMIT_EXCEEDED, WatchService.OUT_OF_MEMORY);
    }
    arrivingBytes = bytes;
  }

  private void reserveAssembled() {
    long bytes = Math.min(commits.completeBytes() + commits.partialBytes(), commitBytesMax);
    if (!assembled.grow(bytes - assembledBytes)) {
      throw WatchStream.resumable(WatchService.OUT_OF_MEMORY);
    }
    assembledBytes = bytes;
  }
}
