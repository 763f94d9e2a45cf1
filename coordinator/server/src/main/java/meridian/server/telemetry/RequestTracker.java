package meridian.server.telemetry;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Span;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.txn.ClientMessage;
import meridian.wire.TraceNote;

/// Follows each client request from its arrival, through the messages to and from shards, to its
/// reply. Confined to the event loop.
final class RequestTracker {
  private static final int REQUESTS_MAX = 50_000;
  private static final int SUBJECTS_MAX = 64;
  private static final int SAMPLED_KEYS_MAX = 32;

  /// The age at which a request is assumed to have been dropped without a reply. It exceeds the
  /// duration of any transaction.
  private static final long AGE_MICROS_MAX = 90_000_000;

  private static final List<TraceNote> TRACE_REQUEST = List.of(new TraceNote("", List.of()));

  private record Id(NodeId client, long request) {}

  private final Map<Id, TrackedRequest> requests = new HashMap<>();

  /// The requests that each transaction or read serves. A batch or a group serves several.
  private final Map<TracedOperation, List<TrackedRequest>> bySubject = new HashMap<>();

  private final SplittableRandom random = new SplittableRandom();
  private final long traceEvery;

  RequestTracker(long traceEvery) {
    this.traceEvery = traceEvery;
  }

  void requested(NodeId client, ClientMessage.Request message, List<TraceNote> notes) {
    Id id = new Id(client, message.id());
    if (client.equals(NodeId.DIRECTORY_CLIENT)
        || client.equals(NodeId.REAPER_CLIENT)
        || requests.size() >= REQUESTS_MAX
        || requests.containsKey(id)) {
      return;
    }
    if (message instanceof ClientMessage.Commit commit) {
      TrackedRequest request = track(id, RequestKind.of(commit), notes);
      addKeys(request, commit.writes(), Write::key);
      bind(new TracedOperation.Txn(commit.txn()), request);
    } else if (message instanceof ClientMessage.Read read) {
      addKeys(track(id, RequestKind.of(read), notes), read.ranges(), range -> range.keys().start());
    } else if (message instanceof ClientMessage.Execute execute) {
      TrackedRequest request = track(id, RequestKind.PROGRAM, notes);
      addKeys(request, execute.call().footprint().writes(), key -> key);
      addKeys(request, execute.call().footprint().reads(), key -> key);
      bind(new TracedOperation.Txn(execute.txn()), request);
    }
  }

  private TrackedRequest track(Id id, RequestKind kind, List<TraceNote> notes) {
    var request =
        new TrackedRequest(
            kind,
            new ArrayList<>(1),
            random.nextInt(HotKeys.SAMPLE_EVERY) == 0,
            notes.isEmpty() ? Optional.empty() : Optional.of(notes.getFirst().context()),
            traceEvery > 0 && random.nextLong(traceEvery) == 0,
            new ArrayList<>(1),
            new Timeline());
    requests.put(id, request);
    return request;
  }

  private static <T> void addKeys(
      TrackedRequest request, Collection<T> parts, Function<T, Key> keyOf) {
    int limit = request.countsKeys() ? SAMPLED_KEYS_MAX : SlowLog.KEYS_MAX;
    for (T part : parts) {
      if (request.keys().size() == limit) {
        return;
      }
      Key key = keyOf.apply(part);
      if (!request.keys().contains(key)) {
        request.keys().add(key);
      }
    }
  }

  private void bind(TracedOperation subject, TrackedRequest request) {
    if (request.subjects().size() < SUBJECTS_MAX && !request.subjects().contains(subject)) {
      request.subjects().add(subject);
      bySubject.computeIfAbsent(subject, _ -> new ArrayList<>(1)).add(request);
    }
  }

  private List<TrackedRequest> servedBy(TracedOperation subject) {
    return bySubject.getOrDefault(subject, List.of());
  }

  /// Associates a quorum read, or the votes of a strict read of several shards (`effect`), with the
  /// client's read that has just arrived (`cause`). They cannot be matched by id, because the
  /// coordinator gives them ids of its own.
  void caused(Input.Deliver cause, Message effect) {
    if (cause.message() instanceof ClientMessage.Read read) {
      TracedOperation.askedBy(effect).ifPresent(subject -> bind(subject, cause.from(), read.id()));
    }
  }

  void caused(Effects.ReadCause cause) {
    bind(new TracedOperation.Read(cause.shardRead()), cause.client(), cause.request());
  }

  private void bind(TracedOperation subject, NodeId client, long id) {
    TrackedRequest request = requests.get(new Id(client, id));
    if (request != null) {
      bind(subject, request);
    }
  }

  private void inherit(TracedOperation from, TracedOperation to) {
    servedBy(from).forEach(request -> bind(to, request));
  }

  /// Returns the notes that ask the replica for its timeline, if the request is traced.
  List<TraceNote> asking(NodeId replica, ShardId shard, Message message, TracedOperation subject) {
    if (message instanceof ParticipantMessage.PrepareTxn prepare) {
      for (BatchedProgram program : prepare.part().programs()) {
        inherit(new TracedOperation.Txn(program.txn()), subject);
      }
    }
    boolean isTraced = false;
    for (TrackedRequest request : servedBy(subject)) {
      request.timeline().asked(new Timeline.Target(subject, Optional.of(shard)), replica);
      isTraced |= request.isTraced();
    }
    return isTraced ? TRACE_REQUEST : List.of();
  }

  void answered(NodeId replica, ShardId shard, Message message, List<TraceNote> notes) {
    if (message instanceof CoordinatorMessage.ReadQueued queued) {
      queued(replica, queued);
    }
    TracedOperation.answeredBy(
        message,
        (subject, answer) -> {
          for (TrackedRequest request : servedBy(subject)) {
            request
                .timeline()
                .answered(
                    new Timeline.Target(subject, Optional.of(shard)),
                    replica,
                    answer,
                    spansOf(subject, notes));
          }
        });
  }

  /// Adds a lock's holder to the timeline. The key goes first among the request's keys instead,
  /// which are shown only to users who may read them.
  private void queued(NodeId leader, CoordinatorMessage.ReadQueued report) {
    var target =
        new Timeline.Target(new TracedOperation.Read(report.id()), Optional.of(report.shard()));
    for (TrackedRequest request : servedBy(target.subject())) {
      report.waiting().blockers().stream()
          .findFirst()
          .ifPresent(holder -> request.timeline().queued(target, leader, holder));
      if (!request.keys().remove(report.waiting().key()) && !request.keys().isEmpty()) {
        request.keys().removeLast();
      }
      request.keys().addFirst(report.waiting().key());
    }
  }

  private static List<Span> spansOf(TracedOperation subject, List<TraceNote> notes) {
    if (notes.isEmpty()) {
      return List.of();
    }
    String context = subject.context();
    return notes.stream()
        .filter(note -> note.context().equals(context))
        .findFirst()
        .map(TraceNote::spans)
        .orElse(List.of());
  }

  void forwarding(NodeId sequencer, TxnId program) {
    var target = new Timeline.Target(new TracedOperation.Txn(program), Optional.empty());
    servedBy(target.subject()).forEach(request -> request.timeline().asked(target, sequencer));
  }

  void returned(NodeId sequencer, TxnId program, String answer) {
    var target = new Timeline.Target(new TracedOperation.Txn(program), Optional.empty());
    servedBy(target.subject())
        .forEach(request -> request.timeline().answered(target, sequencer, answer, List.of()));
  }

  /// Stops tracking the request that a reply answers.
  Optional<TrackedRequest> replying(NodeId client, ClientMessage.Reply reply) {
    Optional<TrackedRequest> request =
        Optional.ofNullable(requests.remove(new Id(client, reply.id())));
    request.ifPresent(this::unbind);
    return request;
  }

  void expire() {
    for (var all = requests.values().iterator(); all.hasNext(); ) {
      TrackedRequest request = all.next();
      if (request.timeline().elapsedMicros() > AGE_MICROS_MAX) {
        all.remove();
        unbind(request);
      }
    }
  }

  private void unbind(TrackedRequest request) {
    for (TracedOperation subject : request.subjects()) {
      bySubject.computeIfPresent(
          subject, (_, served) -> served.remove(request) && served.isEmpty() ? null : served);
    }
  }
}
