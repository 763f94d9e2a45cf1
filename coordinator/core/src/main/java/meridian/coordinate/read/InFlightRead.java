package meridian.coordinate.read;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.coordinate.clock.CommitWait;
import meridian.coordinate.commit.EpochMark;
import meridian.coordinate.routing.ReadReplyLimits;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import meridian.txn.Turns;

/// A client's read in flight: its ranges, and the progress of each across the shards that it spans.
final class InFlightRead {
  /// The pages received for one range, and its unread remainder.
  private static final class Progress {
    final Reading.Range asked;
    final List<Reading.Page> pages = new ArrayList<>();
    Optional<KeyRange> rest;
    long rows;

    Progress(Reading.Range asked) {
      this.asked = asked;
      this.rest = asked.keys().isEmpty() ? Optional.empty() : Optional.of(asked.keys());
    }

    /// Returns the range and row limit of the next page.
    Reading.Range next(KeyRange within) {
      int limit = asked.limit() == 0 ? 0 : (int) (asked.limit() - rows);
      return asked.with(rest.orElseThrow().intersect(within), limit);
    }

    boolean isDone() {
      boolean enough = asked.limit() > 0 && rows >= asked.limit();
      return rest.isEmpty() || enough || full;
    }

    /// Whether the last page was truncated. The client must then request the rest of the range.
    boolean full;

    void take(Reading.Page page) {
      pages.add(page);
      rows += page.rows().size() + page.pieces().size();
      full = page.rest().isPresent();
      rest = Optional.of(asked.after(page.covered())).filter(keys -> !keys.isEmpty());
    }
  }

  final NodeId client;
  final ClientMessage.Read request;
  final long dueMicros;

  /// Taken on arrival, since a rebuild may lose one page while the read waits for another.
  final EpochMark mark;

  private final long firstMapEpoch;
  private final List<Progress> ranges = new ArrayList<>();

  /// The number of unanswered shard requests. `asked` also includes the answered ones.
  private int outstanding;

  private int asked;
  private boolean strong = true;

  /// The newest timestamp of anything that was read, deletions included.
  private Timestamp revealed = Timestamp.ZERO;

  /// The size of the pages read so far.
  private long bytes;

  /// Whether this is a clock-based read, which could miss commits if clocks exceed their bound
  /// (rule S9).
  boolean isByClock;

  /// The claimed keys for which no shard has answered yet.
  private final Set<Key> unclaimed;

  private Turns.Answer turns = Turns.Answer.NONE;

  InFlightRead(
      NodeId client, ClientMessage.Read request, ShardMap map, EpochMark mark, long dueMicros) {
    this.firstMapEpoch = map.epoch();
    this.mark = mark;
    this.client = client;
    this.request = request;
    this.dueMicros = dueMicros;
    this.unclaimed =
        request.claim().isPresent()
            ? new LinkedHashSet<>(request.claim().get().keys())
            : Collections.emptySet();
    (request.asksForCeiling() ? wholeShards(request, map) : request.ranges())
        .forEach(range -> ranges.add(new Progress(range)));
  }

  /// Returns the keys of each shard that a request touches. All these shards are asked at once, and
  /// each confirms that it still owns those keys (rule S19).
  private static List<Reading.Range> wholeShards(ClientMessage.Read request, ShardMap map) {
    return request.ranges().stream()
        .filter(range -> !range.keys().isEmpty())
        .flatMap(range -> map.overlapping(range.keys()).stream())
        .map(shard -> new Reading.Range(shard.range(), 1, false))
        .distinct()
        .toList();
  }

  /// A request to one shard for the next page of some ranges. `places` are their indexes in the
  /// client's request.
  record ShardReadRequest(
      ShardMap.Shard shard, List<Integer> places, List<Reading.Range> ranges, List<Key> claimed) {
    ShardReadRequest(ShardMap.Shard shard) {
      this(shard, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    /// Whether the shard still has the keys.
    boolean fits(ShardMap map) {
      return map.find(shard.id())
          .filter(now -> ranges.stream().allMatch(range -> now.owns(range.keys())))
          .filter(now -> claimed.stream().allMatch(now.range()::contains))
          .isPresent();
    }
  }

  /// Returns the next requests, at most one per shard; none while replies are outstanding or once
  /// the read is complete. Each range visits its shards in its scan direction.
  List<ShardReadRequest> nextRequests(ShardMap map) {
    if (outstanding > 0 || bytes >= ReadReplyLimits.PAGES_BYTES_MAX) {
      return List.of();
    }
    NavigableMap<ShardId, ShardReadRequest> questions = new TreeMap<>();
    for (int place = 0; place < ranges.size(); place++) {
      Progress progress = ranges.get(place);
      if (!progress.isDone()) {
        List<ShardMap.Shard> shards = map.overlapping(progress.rest.orElseThrow());
        ShardMap.Shard shard = progress.asked.reverse() ? shards.getLast() : shards.getFirst();
        ShardReadRequest question =
            questions.computeIfAbsent(shard.id(), id -> new ShardReadRequest(shard));
        question.places().add(place);
        question.ranges().add(progress.next(shard.range()));
      }
    }
    if (!unclaimed.isEmpty()) {
      addClaims(questions, map);
    }
    outstanding = questions.size();
    asked += outstanding;
    return List.copyOf(questions.values());
  }

  /// Adds the claimed keys to their shards' requests. A claim that waits visits one shard at a
  /// time, in key order, so that two such claims cannot deadlock (rule L14).
  private void addClaims(Map<ShardId, ShardReadRequest> questions, ShardMap map) {
    for (Key key : unclaimed) {
      ShardMap.Shard shard = map.owner(key);
      questions.computeIfAbsent(shard.id(), id -> new ShardReadRequest(shard)).claimed().add(key);
    }
    if (request.claim().orElseThrow().terms().waits()) {
      questions.keySet().retainAll(List.of(map.owner(Collections.min(unclaimed)).id()));
    }
  }

  Turns.Answer turns() {
    return turns;
  }

  /// Cancels a shard request, so that its ranges are routed again.
  void withdraw() {
    outstanding--;
    asked--;
  }

  /// Adds a shard's reply to the results.
  void take(ShardReadRequest question, CoordinatorMessage.ReadReply reply) {
    List<Reading.Page> pages = reply.pages();
    outstanding--;
    strong &= reply.strong();
    if (!question.claimed().isEmpty()) {
      turns = turns.plus(reply.turns());
      question.claimed().forEach(unclaimed::remove);
      if (!reply.turns().busy().isEmpty() && request.claim().orElseThrow().terms().waits()) {
        unclaimed.clear(); // The wait was withdrawn, or has reached its limit.
      }
    }
    revealed = Timestamp.max(revealed, CommitWait.newest(pages, reply.deletion()));
    for (int i = 0; i < pages.size(); i++) {
      ranges.get(question.places().get(i)).take(pages.get(i));
      bytes += ReadReplyLimits.bytesOf(pages.get(i));
    }
  }

  boolean isDone() {
    return outstanding == 0
        && (bytes >= ReadReplyLimits.PAGES_BYTES_MAX
            || (unclaimed.isEmpty() && !Loops.any(ranges, range -> !range.isDone())));
  }

  /// Whether the result is strictly serializable without validation: it came from a single shard
  /// reply that guarantees this. Ceilings of several shards need not be from one instant.
  boolean isStrong() {
    return strong && (asked == 1 || request.asksForCeiling());
  }

  /// Returns the epoch of the map that has routed all of a read at a timestamp, if one has.
  OptionalLong mapEpoch(ShardMap current) {
    return request.at().isAfter(Timestamp.ZERO) && current.epoch() == firstMapEpoch
        ? OptionalLong.of(firstMapEpoch)
        : OptionalLong.empty();
  }

  Timestamp revealed() {
    return revealed;
  }

  /// Returns the result of each range, truncated to the reply size limit.
  List<ClientMessage.RangeResult> results() {
    if (request.asksForCeiling()) {
      List<Reading.Page> pages =
          ranges.stream().flatMap(one -> one.pages.stream()).map(this::withoutKeys).toList();
      return List.of(new ClientMessage.RangeResult(pages, Optional.empty()));
    }
    return ReadReplyLimits.truncate(
        request.ranges(),
        Loops.map(ranges, one -> new ClientMessage.RangeResult(one.pages, one.rest)));
  }

  /// Returns a page that only names its shard. The client may lack the right to read the shard's
  /// bounds, or a row that the replica has included.
  private Reading.Page withoutKeys(Reading.Page page) {
    KeyRange asked =
        request.ranges().stream()
            .map(Reading.Range::keys)
            .filter(page.covered()::overlaps)
            .findFirst()
            .orElse(KeyRange.NONE);
    return new Reading.Page(page.shard(), page.generation(), 0, asked, List.of(), Optional.empty());
  }
}
