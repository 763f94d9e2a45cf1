package meridian.server.telemetry;

import java.util.List;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.SequencerMessage;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Now;
import meridian.runtime.MessageObserver;
import meridian.runtime.NodeClock;
import meridian.txn.ClientMessage;
import meridian.wire.TraceNote;

/// Passes a node's messages to the collectors that need them, and runs their periodic work.
final class NodeMessageObserver implements MessageObserver {
  private static final long SAMPLE_MICROS = 100_000;
  private static final int SAMPLES_PER_PERIOD = 150;
  private static final int SAMPLES_PER_HALF_LIFE = 300;

  private final NodeClock clock;
  private final RequestTracker requests;
  private final RequestRecorder recorder;
  private final ReplicaTracer tracer;
  private final ReplicaStats replicas;
  private final ClockOffsets offsets;
  private Timestamp lastSent = Timestamp.ZERO;
  private NodeId lastSender = NodeId.NONE;
  private long sampleDueMicros;
  private long samples;
  private int inputsMax;
  private volatile int inboxPeak;

  NodeMessageObserver(
      NodeClock clock,
      RequestTracker requests,
      RequestRecorder recorder,
      ReplicaTracer tracer,
      ReplicaStats replicas,
      ClockOffsets offsets) {
    this.clock = clock;
    this.requests = requests;
    this.recorder = recorder;
    this.tracer = tracer;
    this.replicas = replicas;
    this.offsets = offsets;
  }

  @Override
  public void arrived(Input.Deliver delivery, List<TraceNote> notes) {
    NodeId from = delivery.from();
    compareClocks(from, delivery.sent().time());
    switch (delivery.message()) {
      case ClientMessage.Request request -> requests.requested(from, request, notes);
      case CoordinatorMessage answer -> requests.answered(from, answer.shard(), answer, notes);
      case LeaderlessMessage.ToCoordinator answer ->
          requests.answered(from, answer.shard(), answer, notes);
      case LeaderlessMessage.PreAccept vote ->
          replicas.requested(vote.shard(), new TracedOperation.Txn(vote.part().txn()));
      case LeaderlessMessage.ToReplica request ->
          TracedOperation.askedBy(request)
              .ifPresent(subject -> replicaAsked(from, request.shard(), subject, notes));
      case ParticipantMessage.ReadRequest read -> {
        var subject = new TracedOperation.Read(read.id());
        replicaAsked(from, read.shard(), subject, notes);
        for (int further = 1; further < read.readCount(); further++) {
          replicas.requested(read.shard(), subject);
        }
      }
      case ParticipantMessage request ->
          TracedOperation.askedBy(request)
              .ifPresent(subject -> replicaAsked(from, request.shard(), subject, notes));
      case SequencerMessage.Ran ran -> requests.returned(from, ran.ended().txn(), "ran");
      case SequencerMessage.Declined declined ->
          requests.returned(from, declined.txn(), "declined");
      default -> {}
    }
  }

  private void replicaAsked(
      NodeId from, ShardId shard, TracedOperation subject, List<TraceNote> notes) {
    replicas.requested(shard, subject);
    if (!notes.isEmpty()) {
      tracer.requested(from, shard, subject);
    }
  }

  /// Samples a peer's clock offset. All messages of a frame have the same send time, so only the
  /// first is used.
  private void compareClocks(NodeId from, Timestamp sent) {
    boolean isRepeated = from.equals(lastSender) && sent.equals(lastSent);
    if (!isRepeated
        && from.isServer()
        && !from.equals(recorder.self())
        && sent.isAfter(Timestamp.ZERO)) {
      lastSender = from;
      lastSent = sent;
      offsets.heard(from, sent.millis() * 1_000, clock.now().wallMicros());
    }
  }

  @Override
  public void stepped(Input input, List<Effects.Send> sends, int first) {
    if (input instanceof Input.Deliver cause) {
      for (int i = first; i < sends.size(); i++) {
        requests.caused(cause, sends.get(i).message());
      }
    }
  }

  @Override
  public void turnEnded(int inputs, Now now, Effects out) {
    out.readCauses().forEach(requests::caused);
    tracer.waitingForDisk(out.sends());
    inputsMax = Math.max(inputsMax, inputs);
    if (now.monotonicMicros() >= sampleDueMicros) {
      sampleDueMicros = now.monotonicMicros() + SAMPLE_MICROS;
      sample();
    }
  }

  private void sample() {
    replicas.sample();
    offsets.publish();
    inboxPeak = inputsMax;
    inputsMax = 0;
    if (++samples % SAMPLES_PER_PERIOD == 0) {
      offsets.startPeriod();
      requests.expire();
      tracer.expire();
    }
    if (samples % SAMPLES_PER_HALF_LIFE == 0) {
      recorder.hotKeys().halve();
    }
  }

  /// Returns the peak inbox length between the last two samples. Thread-safe.
  int inboxPeak() {
    return inboxPeak;
  }

  @Override
  public List<TraceNote> sending(Effects.Send send) {
    NodeId to = send.to();
    return switch (send.message()) {
      case ClientMessage.Queued _ -> List.of();
      case ClientMessage.Reply reply ->
          requests
              .replying(to, reply)
              .map(request -> recorder.record(request, reply))
              .orElse(List.of());
      case CoordinatorMessage answer -> tracer.answering(to, answer.shard(), answer);
      case LeaderlessMessage.ToCoordinator answer -> {
        replicas.answered(answer);
        yield tracer.answering(to, answer.shard(), answer);
      }
      case LeaderlessMessage.ToReplica request ->
          TracedOperation.askedBy(request)
              .map(subject -> requests.asking(to, request.shard(), request, subject))
              .orElse(List.of());
      case ParticipantMessage request ->
          TracedOperation.askedBy(request)
              .map(subject -> requests.asking(to, request.shard(), request, subject))
              .orElse(List.of());
      case SequencerMessage.HandOn program -> {
        requests.forwarding(to, program.request().txn());
        yield List.of();
      }
      default -> List.of();
    };
  }
}
