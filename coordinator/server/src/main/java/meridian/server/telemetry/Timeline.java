package meridian.server.telemetry;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Span;
import meridian.model.TxnId;

/// Records which servers a coordinator asked on behalf of one request, and when they answered.
final class Timeline {
  private static final int CALLS_MAX = 64;

  /// Shorter waits at the coordinator are not shown.
  private static final long WAIT_MICROS_MIN = 500;

  private static final long UNANSWERED = -1;

  /// The operation and shard that a call concerns.
  ///
  /// @param shard the shard that was asked; empty for a program that was forwarded to a sequencer
  record Target(TracedOperation subject, Optional<ShardId> shard) {
    String title() {
      return shard
          .map(id -> (subject instanceof TracedOperation.Read ? "read " : "vote ") + id)
          .orElse("sequencer");
    }
  }

  private static final class Call {
    final Target target;
    final NodeId node;
    final long startMicros;
    long endMicros = UNANSWERED;
    String answer = "no answer yet";
    List<Span> remote = List.of();
    Optional<TxnId> lockHolder = Optional.empty();

    Call(Target target, NodeId node, long startMicros) {
      this.target = target;
      this.node = node;
      this.startMicros = startMicros;
    }
  }

  private final long startNanos = System.nanoTime();
  private final List<Call> calls = new ArrayList<>();

  long elapsedMicros() {
    return (System.nanoTime() - startNanos) / 1_000;
  }

  void asked(Target target, NodeId node) {
    if (unanswered(target, node).isEmpty()) {
      add(new Call(target, node, elapsedMicros()));
    }
  }

  void answered(Target target, NodeId node, String answer, List<Span> remote) {
    Call call = unanswered(target, node).orElseGet(() -> unsolicited(target, node));
    call.endMicros = elapsedMicros();
    call.answer = answer;
    call.remote = remote;
  }

  void queued(Target target, NodeId node, TxnId holder) {
    unanswered(target, node).ifPresent(call -> call.lockHolder = Optional.of(holder));
  }

  private Optional<Call> unanswered(Target target, NodeId node) {
    for (Call call : calls) {
      if (call.endMicros == UNANSWERED && call.node.equals(node) && call.target.equals(target)) {
        return Optional.of(call);
      }
    }
    return Optional.empty();
  }

  /// Records an answer from a node that was not asked: a follower may answer a request sent to its
  /// leader.
  private Call unsolicited(Target target, NodeId node) {
    long startMicros = 0;
    for (Call call : calls) {
      if (call.target.equals(target)) {
        startMicros = call.startMicros;
      }
    }
    Call call = new Call(target, node, startMicros);
    add(call);
    return call;
  }

  private void add(Call call) {
    if (calls.size() < CALLS_MAX) {
      calls.add(call);
    }
  }

  /// The span of the whole request, followed by its parts.
  List<Span> spans(Span root, Function<NodeId, String> regions) {
    List<Span> spans = new ArrayList<>(List.of(root));
    long endMicros = root.durationMicros();
    gap(root, "wait at coordinator", 0, calls.isEmpty() ? endMicros : calls.getFirst().startMicros)
        .ifPresent(spans::add);
    for (Call call : calls) {
      long micros = (call.endMicros == UNANSWERED ? endMicros : call.endMicros) - call.startMicros;
      spans.addAll(
          new Span(
                  1,
                  call.target.title()
                      + ": "
                      + call.answer
                      + call.lockHolder.map(txn -> ", behind " + txn).orElse(""),
                  call.node.toString(),
                  regions.apply(call.node),
                  call.startMicros,
                  micros)
              .enclosing(call.remote));
    }
    long lastMicros =
        calls.stream()
            .mapToLong(call -> call.endMicros)
            .filter(end -> end != UNANSWERED)
            .max()
            .orElse(endMicros);
    gap(root, "wait after last answer", lastMicros, endMicros).ifPresent(spans::add);
    return spans;
  }

  private static Optional<Span> gap(Span root, String name, long fromMicros, long toMicros) {
    return Optional.of(
            new Span(1, name, root.node(), root.region(), fromMicros, toMicros - fromMicros))
        .filter(span -> span.durationMicros() >= WAIT_MICROS_MIN);
  }
}
