package meridian.ledger.learner;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Answers a learner's clients: it serves snapshot reads, and refuses everything else.
public final class LearnerReads {
  /// The shard generation reported with a learner's reads. No real shard has it, so no transaction
  /// can commit on the basis of those reads.
  private static final int GENERATION = Integer.MAX_VALUE;

  private static final long RETRY_MICROS = 100_000;
  private static final long ANSWER_BYTES = 4L << 20;
  private static final int CLAIMS_MAX = 10_000;

  /// A client's request to retain a snapshot.
  private record Claim(Timestamp at, long expiresMicros) {}

  private final LearnerCopy copy;
  private final SortedMap<NodeId, Claim> claims = new TreeMap<>();

  public LearnerReads(LearnerCopy copy) {
    this.copy = copy;
  }

  public Optional<ClientMessage.Reply> answer(
      NodeId client, ClientMessage.Request request, Now now) {
    Timestamp clock = Timestamp.ofMicros(now.wallMicros());
    return switch (request) {
      case ClientMessage.Hello m -> Optional.of(ClientMessage.Welcome.ofLearner(m.id(), clock));
      case ClientMessage.Read m ->
          Optional.of(
              complaintAbout(m, clock)
                  .map(why -> refuse(m, why, clock))
                  .orElseGet(() -> read(m, clock)));
      case ClientMessage.KeepSnapshot m -> {
        if (claims.size() < CLAIMS_MAX || claims.containsKey(client)) {
          claims.put(
              client,
              new Claim(m.at(), now.monotonicMicros() + Limits.SNAPSHOT_SILENCE_MICROS_MAX));
        }
        yield Optional.empty();
      }
      case ClientMessage.Commit _,
          ClientMessage.Execute _,
          ClientMessage.KeepTurns _,
          ClientMessage.OfStages _ ->
          Optional.of(
              refuse(
                  request,
                  new Complaint(
                      ErrorReason.PERMISSION_DENIED,
                      "a learner is read-only: send writes and programs to the cluster"),
                  clock));
      case ClientMessage.Resolve _, ClientMessage.Poll _, ClientMessage.OfDirectory _ ->
          Optional.of(
              refuse(
                  request,
                  Complaint.invalid(
                      "a learner serves no watches, outcomes, procedures, users or metadata: connect to the cluster"),
                  clock));
    };
  }

  /// Retains the snapshots that clients still claim. Call it periodically.
  public void tick(Now now) {
    Timestamp limit =
        copy.snapshot().orElse(Timestamp.ZERO).minusMillis(Limits.SNAPSHOT_KEPT_MILLIS_MAX);
    claims
        .values()
        .removeIf(
            claim -> claim.expiresMicros() < now.monotonicMicros() || claim.at().isBefore(limit));
    copy.retainFrom(claims.values().stream().map(Claim::at).reduce(Timestamp.MAX, Timestamp::min));
  }

  private Optional<Complaint> complaintAbout(ClientMessage.Read read, Timestamp clock) {
    boolean wantsNewest = read.mode() == Reading.Mode.NOW;
    boolean wantsLeader = read.at().equals(Timestamp.ZERO) || read.asksForCeiling();
    if (wantsNewest ? !read.allowsStale() : wantsLeader) {
      return Optional.of(
          Complaint.invalid(
              "a learner cannot serve current data: remove it from the address list or, for stale reads, make it the only address of an up-to-date client"));
    }
    if (copy.view().isEmpty()) {
      return Optional.of(
          new Complaint(
              ErrorReason.UNAVAILABLE,
              "the learner has no complete snapshot yet: wait, or check its log"));
    }
    ReadView view = copy.view().get();
    if (read.at().isAfter(view.newest())) {
      return Optional.of(
          new Complaint(
              ErrorReason.UNAVAILABLE,
              "the learner is %d ms behind and has not reached %s: wait, or read an older snapshot"
                  .formatted(clock.millis() - view.newest().millis(), read.at())));
    }
    Timestamp oldest = Timestamp.max(view.oldest(), copy.store().horizon());
    if (!wantsNewest && read.at().isBefore(oldest)) {
      return Optional.of(
          new Complaint(
              ErrorReason.SNAPSHOT_TOO_OLD,
              "the learner has no snapshot before " + oldest + ": read a later one"));
    }
    return read.ranges().stream()
        .flatMap(range -> complaintAbout(range).stream())
        .findFirst()
        .map(Complaint::invalid);
  }

  private static Optional<String> complaintAbout(Reading.Range range) {
    return range.limit() < 0
        ? Optional.of("a limit must not be negative")
        : Limits.complaintAbout(range.keys());
  }

  private static ClientMessage.Reply refuse(
      ClientMessage.Request request, Complaint why, Timestamp clock) {
    return ClientMessage.Refused.of(request.id(), why, RETRY_MICROS, clock);
  }

  /// Reads one page of each range until the answer is full. The client asks for the rest.
  private ClientMessage.Reply read(ClientMessage.Read read, Timestamp clock) {
    ReadView view = copy.view().orElseThrow();
    Timestamp at = read.mode() == Reading.Mode.NOW ? view.newest() : read.at();
    List<ClientMessage.RangeResult> results = new ArrayList<>();
    long bytes = 0;
    for (Reading.Range range : read.ranges()) {
      KeyRange keys = range.keys();
      if (keys.isEmpty() || bytes >= ANSWER_BYTES) {
        results.add(new ClientMessage.RangeResult(List.of(), nonEmpty(keys)));
        continue;
      }
      ReadView.Piece piece = view.first(keys, range.reverse());
      KeyRange part = keys.intersect(piece.keys());
      int limit =
          range.limit() == 0 ? Limits.PAGE_ROWS_MAX : Math.min(range.limit(), Limits.PAGE_ROWS_MAX);
      LearnerStore.Slice slice =
          copy.store().firstRows(piece.shard(), part, range.reverse(), at, limit);
      KeyRange covered =
          slice
              .last()
              .map(
                  last ->
                      range.reverse()
                          ? new KeyRange(last, part.end())
                          : KeyRange.of(part.start(), last.next()))
              .orElse(part);
      var page =
          new Reading.Page(
              piece.shard(),
              GENERATION,
              0,
              covered,
              slice.rows(),
              rest(part, covered, range.reverse()));
      results.add(
          new ClientMessage.RangeResult(List.of(page), rest(keys, covered, range.reverse())));
      bytes +=
          slice.cost() + 3L * (covered.start().size() + covered.end().map(Key::size).orElse(0));
    }
    return new ClientMessage.ReadDone(read.id(), results, false, clock, at, at);
  }

  private static Optional<KeyRange> rest(KeyRange keys, KeyRange covered, boolean reverse) {
    return reverse
        ? nonEmpty(KeyRange.of(keys.start(), covered.start()))
        : covered.end().flatMap(end -> nonEmpty(new KeyRange(end, keys.end())));
  }

  private static Optional<KeyRange> nonEmpty(KeyRange keys) {
    return keys.isEmpty() ? Optional.empty() : Optional.of(keys);
  }
}
