package meridian.coordinate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.program.Inputs;
import meridian.program.ProgramCall;
import meridian.sequence.Queued;
import meridian.sequence.Sequencer;

/// A program that a client waits for, or waited for.
final class PendingProgram {
  /// A request of a client that waits for its end.
  ///
  /// @param isCoordinator whether that client is a coordinator, which has handed the program on
  record Waiter(NodeId client, long request, long dueMicros, boolean isCoordinator) {}

  final ProgramCall call;
  final BatchedProgram code;
  final Outcome.Token token;
  final List<Waiter> waiters = new ArrayList<>();

  /// What its client has seen: it comes after that.
  Timestamp after = Timestamp.ZERO;

  /// Why the last batch with it was refused.
  Optional<AbortReason> refusal = Optional.empty();

  /// How often it was sent, and with how many others it went the last time.
  int attempts;

  int batchSize;

  /// Whether a batch with it was refused that by itself it may be fit for: one that read too much.
  boolean goesAlone;

  /// The server whose answer is awaited until `retryMicros`, and whether there ever was one.
  Optional<NodeId> handedTo = Optional.empty();

  boolean wasHandedOn;

  /// Whether its last batch had programs from elsewhere.
  boolean isShared;

  /// How often a batch with it was refused since another program of that batch had ended.
  int endedCompanions;

  /// When to put it in order again; nothing while it waits there or is under way.
  Optional<Long> retryMicros = Optional.empty();

  /// Whether its transaction, or the question about it, was given up without an outcome.
  boolean isAbandoned;

  PendingProgram(TxnId txn, ProgramCall call, Value code, List<ShardId> participants) {
    this.call = call;
    this.code = new BatchedProgram(txn, participants, code);
    this.token = new Outcome.Token(txn, participants, anchor(call));
  }

  private static Key anchor(ProgramCall call) {
    return call.footprint().keys().stream().findFirst().orElse(Key.EMPTY);
  }

  TxnId txn() {
    return code.txn();
  }

  int codeHash() {
    return code.code().hashCode();
  }

  /// The coordinator that has handed it on; NONE for a program of a client.
  NodeId origin() {
    return waiters.isEmpty() || !waiters.getFirst().isCoordinator()
        ? NodeId.NONE
        : waiters.getFirst().client();
  }

  /// Whether one shard can run it by itself.
  boolean isOfOneShard() {
    return code.participants().size() == 1;
  }

  /// Whether a map still has its keys in the shards that it names.
  boolean fits(ShardMap map) {
    return Router.hasNeverCeded(map)
        || (participants(call, map).equals(code.participants()) && !hasMoved(map));
  }

  /// A rebuilt shard may repeat a lost migration with a later cutoff, so the same shards do not
  /// show that the target may run the program (rules H6, N11).
  private boolean hasMoved(ShardMap map) {
    return !map.migrations().areBefore(txn().begin())
        && call.footprint().keys().stream()
            .anyMatch(key -> map.hasMovedSince(KeyRange.point(key), txn().begin()));
  }

  /// The shards that have the keys of a program.
  static List<ShardId> participants(ProgramCall call, ShardMap map) {
    return call.footprint().keys().stream()
        .map(key -> map.owner(key).id())
        .distinct()
        .sorted()
        .toList();
  }

  boolean canRunOn(Inputs inputs) {
    return inputs.values().keySet().containsAll(call.footprint().reads());
  }

  Queued queued() {
    int bytes = goesAlone ? Sequencer.CODE_BYTES_MAX : code.code().size();
    return new Queued(txn(), call.footprint(), bytes, call.stepsMax());
  }

  /// When there is something to do for it next: a client gives up, or it is sent or asked about.
  long alarmMicros() {
    long expires = waiters.stream().mapToLong(Waiter::dueMicros).min().orElse(Long.MAX_VALUE);
    return isAbandoned ? 0 : Math.min(expires, retryMicros.orElse(Long.MAX_VALUE));
  }

  /// When the last of its clients gives up.
  long dueMicros() {
    return waiters.stream().mapToLong(Waiter::dueMicros).max().orElse(0);
  }
}
