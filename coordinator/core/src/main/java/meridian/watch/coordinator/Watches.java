package meridian.watch.coordinator;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.model.ChangeCursor;
import meridian.model.ChangePage;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Invariant;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Poll;
import meridian.watch.replica.DeadlineQueue;

/// Answers the polls of a coordinator's clients. A poll waits until its range has changes after its
/// cursor, or until its time is up.
public final class Watches {
  static final int WAITING_MAX = 50_000;

  private static final long WAIT_MICROS_MAX = 10_000_000;
  private static final long RETRY_MICROS = 400_000;

  /// How long a poll of an unreachable shard waits for changes that a reachable replica still has.
  private static final long UNREACHABLE_WAIT_MICROS = 200_000;

  private final WatchHost host;
  private final ShardChangeReader reads;
  private final ChangeStreamCache streams;
  private final WatchRetention retention;
  private final Map<WaitingPoll, ChangeStream> waiting = new LinkedHashMap<>();
  private final DeadlineQueue<WaitingPoll> deadlines = new DeadlineQueue<>();

  public Watches(WatchHost host) {
    this.host = host;
    this.reads = new ShardChangeReader(host);
    this.streams = new ChangeStreamCache(reads);
    this.retention = new WatchRetention(host);
  }

  public int waitingCount() {
    return waiting.size();
  }

  public void on(Poll request, NodeId client, Now now, Effects out) {
    ChangeCursor after =
        request.stage() == Poll.Stage.START
            ? ChangeCursor.after(Timestamp.max(host.clock(now), request.after().timestamp()))
            : request.after();
    var poll = new WaitingPoll(client, request, after);
    if (waiting.containsKey(poll)) {
      return;
    }
    // Otherwise each request for progress would leave a poll behind (rule W21).
    var idle = new WaitingPoll(client, request.withoutUntil(), after);
    if (waiting.containsKey(idle)) {
      remove(idle, now);
    }
    Optional<Complaint> complaint = obstacle(poll, now).or(() -> complaintAboutRequest(poll));
    if (complaint.isPresent()) {
      refuse(poll, complaint.get(), now, out);
    } else {
      place(poll, now, out);
    }
  }

  public void on(CoordinatorMessage.ChangesReply reply, NodeId from, Now now, Effects out) {
    // Accept only a page that starts at the span's cursor. A late or duplicate one would repeat
    // changes (rule W6).
    Optional<ShardSpan> span =
        reads.find(reply.id()).filter(found -> found.cursor.equals(reply.page().after()));
    if (span.isEmpty()) {
      if (!reply.page().changes().isEmpty()) {
        reads.find(reply.id()).ifPresent(found -> found.congestion.duplicated(now));
      }
      return;
    }
    ChangeStream stream = span.get().stream;
    reads.answered(span.get(), from, now);
    streams.merge(span.get(), reply.page());
    retention.needs(stream.buffer.end(), now);
    Map<ChangeCursor, ChangePage> pages = new TreeMap<>();
    for (WaitingPoll poll : stream.polls.stream().filter(stream::canAnswer).toList()) {
      answer(poll, pages.computeIfAbsent(poll.after(), stream.buffer::page), now, out);
    }
    if (streams.freeMemoryFor(stream)) {
      reads.request(stream, now, out);
    } else {
      var full =
          new Complaint(
              ErrorReason.RESOURCE_EXHAUSTED,
              "this coordinator's watch buffers are full: try again later");
      close(stream, now).forEach(poll -> refuse(poll, full, now, out));
    }
  }

  public void on(CoordinatorMessage.ChangesRefused refused, NodeId from, Now now, Effects out) {
    Optional<ShardSpan> span = reads.find(refused.id());
    if (span.isEmpty()) {
      return;
    }
    Optional<Timestamp> horizon =
        span.get().cursor.covers(refused.horizon())
            ? Optional.empty()
            : reads.tooOld(span.get(), from, refused.horizon(), now);
    if (horizon.isEmpty()) {
      reads.refused(span.get(), from, now);
      return;
    }
    // Discard the buffer too: after a rebuild it may hold commits that the shard has lost (rule
    // W17).
    for (WaitingPoll poll : close(span.get().stream, now)) {
      if (poll.after().covers(horizon.get())) {
        place(poll, now, out);
      } else {
        refuse(poll, tooOld(poll, refused.shard(), horizon.get()), now, out);
      }
    }
  }

  public void tick(Now now, Effects out) {
    deadlines.expire(now, poll -> answer(poll, streamOf(poll).buffer.page(poll.after()), now, out));
    reads.tick(now, out);
    streams.tick(now);
    retention.tick(now, out);
  }

  /// Leaves the replicas that have become unreachable, and ends the polls of such shards.
  public void onUnreachable(Now now, Effects out) {
    reads.leaveUnreachable(now);
    for (WaitingPoll poll : List.copyOf(waiting.keySet())) {
      if (unreachable(poll).isPresent()) {
        answer(poll, streamOf(poll).buffer.page(poll.after()), now, out);
      }
    }
  }

  private Optional<Complaint> unreachable(WaitingPoll poll) {
    return host.unreachable(poll.request().spec().range());
  }

  private Optional<Complaint> complaintAboutRequest(WaitingPoll poll) {
    Poll request = poll.request();
    if (poll.client().equals(NodeId.DIRECTORY_CLIENT)) {
      // Watches cover only user keys, which the node's internal directory client must not read
      // (rule C10).
      return Optional.of(Complaint.invalid("the directory cannot be watched"));
    }
    if (request.cluster() != 0 && request.cluster() != host.cluster()) {
      return Optional.of(
          Complaint.invalid(
              "the watch token is from another cluster, or from before a restore: start from a snapshot"));
    }
    return request.spec().range().isEmpty()
        ? Optional.of(
            Complaint.invalid("the watched range is empty: its start must be less than its end"))
        : Complaint.about(request.spec().range());
  }

  /// Returns why this coordinator cannot serve a poll. For a running watch the error is retriable,
  /// here or at another coordinator.
  private Optional<Complaint> obstacle(WaitingPoll poll, Now now) {
    Timestamp start = poll.after().timestamp();
    Timestamp latest = host.clock(now).plusMillis(Limits.AHEAD_MILLIS_MAX);
    Complaint why;
    if (start.isAfter(latest)) {
      why =
          Complaint.futureTimestamp(
              "the watch starts at %s, more than %d ms after the clock (%s): start at a time in the past"
                  .formatted(start, Limits.AHEAD_MILLIS_MAX, host.clock(now)));
    } else if (poll.request().until().filter(latest::isBefore).isPresent()) {
      why =
          Complaint.futureTimestamp(
              "the requested progress is more than %d ms after the clock (%s): ask for a time in the past"
                  .formatted(Limits.AHEAD_MILLIS_MAX, host.clock(now)));
    } else if (waiting.size() >= WAITING_MAX) {
      why =
          Complaint.overLimit(
              "this coordinator has reached its limit of %d watches: close some, or use another coordinator"
                  .formatted(WAITING_MAX));
    } else {
      return Optional.empty();
    }
    return Optional.of(
        poll.isOpening() ? why : new Complaint(ErrorReason.UNAVAILABLE, why.message()));
  }

  private static Complaint tooOld(WaitingPoll poll, ShardId shard, Timestamp horizon) {
    return new Complaint(
        ErrorReason.SNAPSHOT_TOO_OLD,
        "the changes after %s are gone: %s retains those after %s; start from a snapshot"
            .formatted(poll.after().timestamp(), shard, horizon));
  }

  private void place(WaitingPoll poll, Now now, Effects out) {
    ChangeStream stream = streams.join(poll, now);
    waiting.put(poll, stream);
    if (stream.canAnswer(poll)) {
      answer(poll, stream.buffer.page(poll.after()), now, out);
    } else {
      long microsMax = unreachable(poll).isPresent() ? UNREACHABLE_WAIT_MICROS : WAIT_MICROS_MAX;
      deadlines.set(poll, now.monotonicMicros() + Math.min(poll.request().waitMicros(), microsMax));
      reads.request(stream, now, out);
    }
  }

  private void answer(WaitingPoll poll, ChangePage page, Now now, Effects out) {
    remove(poll, now);
    // The right may have been revoked while the poll waited (rule W12).
    Optional<Complaint> denial = host.refusal(poll.client(), poll.request());
    if (denial.isPresent()) {
      refuse(poll, denial.get(), now, out);
      return;
    }
    // Retain the history even if no replica answers, or the client is behind its stream.
    retention.needs(poll.after(), now);
    // An empty page would keep the client here while other coordinators have changes (rule C22).
    Optional<Complaint> stall = page.advances() ? Optional.empty() : unreachable(poll);
    if (stall.isPresent()) {
      out.send(
          poll.client(),
          ClientMessage.Refused.of(poll.request().id(), stall.get(), 0, host.clock(now)));
      return;
    }
    Timestamp revealed =
        page.changes().isEmpty() ? Timestamp.ZERO : page.changes().getLast().timestamp();
    host.answer(
        poll.client(),
        new ClientMessage.Changes(poll.request().id(), page, host.cluster(), host.clock(now)),
        revealed,
        now,
        out);
  }

  private void refuse(WaitingPoll poll, Complaint why, Now now, Effects out) {
    out.send(
        poll.client(),
        ClientMessage.Refused.of(poll.request().id(), why, RETRY_MICROS, host.clock(now)));
  }

  /// Closes a stream, and returns the polls that waited for it.
  private List<WaitingPoll> close(ChangeStream stream, Now now) {
    List<WaitingPoll> polls = List.copyOf(stream.polls);
    polls.forEach(poll -> remove(poll, now));
    streams.close(stream);
    return polls;
  }

  private void remove(WaitingPoll poll, Now now) {
    streams.leave(streamOf(poll), poll, now);
    waiting.remove(poll);
    deadlines.remove(poll);
  }

  private ChangeStream streamOf(WaitingPoll poll) {
    return Invariant.present(waiting.get(poll), "%s is not waiting", poll);
  }
}
