package meridian.gateway.etcd.watch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import meridian.client.Database;
import meridian.model.EtcdSpace;
import meridian.model.KeyRange;

/// The commits of a range from some revision on, which all subscribers near that revision share.
final class Feed {
  /// What subscribers must have in common. The servers check the rights of each connection, so
  /// callers with different credentials share nothing (rule W36).
  ///
  /// @param connection see [Database#connection]
  record Scope(Object connection, KeyRange range, boolean hasPrevious) {}

  /// Reads a feed's commits, and reports them to the hub. No method blocks.
  interface Source {
    /// Starts to read, and continues as long as [WatchHub#continues] says so.
    void start();

    /// Makes it report a position of at least this revision soon.
    void requestProgress(long revision);

    void close();
  }

  /// How far a feed may be behind a subscriber that joins it. An idle feed advances only every few
  /// seconds.
  private static final long LAG_MILLIS_MAX = 20_000;

  final Scope scope;
  final Source source;
  final Set<Subscriber> members = new LinkedHashSet<>();

  /// The revision up to which all commits have been received.
  long position;

  /// The commits after `retainedAfter`.
  private final Deque<Commit> recent = new ArrayDeque<>(0);

  private long retainedAfter;

  boolean isReading;
  boolean hasReported;
  boolean isClosed;

  /// When the source last reported or the feed got its first member, and when it last had members.
  long activeMicros;

  Feed(Scope scope, long after, Function<Feed, Source> source) {
    this.scope = scope;
    this.position = after;
    this.retainedAfter = after;
    this.source = source.apply(this);
  }

  /// Whether it can continue after a revision without a gap, and without a long wait.
  boolean canServe(long revision) {
    return retainedAfter <= revision
        && !EtcdSpace.timestamp(position)
            .isBefore(EtcdSpace.timestamp(revision).minusMillis(LAG_MILLIS_MAX));
  }

  void append(List<Commit> commits, long through) {
    recent.addAll(commits);
    position = Math.max(position, through);
  }

  /// Forgets the oldest commit, and returns its size.
  long evict() {
    Commit oldest = recent.removeFirst();
    retainedAfter = oldest.revision();
    return oldest.bytes();
  }

  List<Commit> commitsAfter(long revision) {
    return recent.reversed().stream()
        .takeWhile(commit -> commit.revision() > revision)
        .toList()
        .reversed();
  }
}
