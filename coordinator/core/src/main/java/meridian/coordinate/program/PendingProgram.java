package meridian.coordinate.program;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.coordinate.routing.Router;
import meridian.coordinate.sequence.QueuedProgram;
import meridian.coordinate.sequence.Sequencer;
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

/// A coordinator's state for a program that has no outcome yet.
final class PendingProgram {
  /// A request that waits for the program's outcome.
  ///
  /// @param isCoordinator whether the sender is a coordinator that has forwarded the program
  record Waiter(NodeId client, long request, long dueMicros, boolean isCoordinator) {}

  final ProgramCall call;
  final BatchedProgram code;
  final Outcome.Token token;
  final List<Waiter> waiters = new ArrayList<>();

  /// The user that the ledger records; empty if none.
  String author = "";

  /// The newest timestamp that the client has seen. The program commits after it.
  Timestamp after = Timestamp.ZERO;

  /// Why the program's last batch was refused.
  Optional<AbortReason> refusal = Optional.empty();

  /// How often the program was sent. `batchSize` is the number of programs in its last batch.
  int attempts;

  int batchSize;

  /// Whether the program must run in a batch of its own, after a non-retriable refusal such as a
  /// batch that read too much, or because a stage has locked one of its keys.
  boolean goesAlone;

  /// The server to which the program was forwarded, whose reply is awaited until `retryMicros`.
  Optional<NodeId> handedTo = Optional.empty();

  boolean wasHandedOn;

  /// Whether the program's last batch had programs from more than one coordinator.
  boolean isShared;

  /// How often the program's batch was refused because another program in it already had an
  /// outcome.
  int endedCompanions;

  /// When to sequence the program again; empty while it is queued in the sequencer or its batch is
  /// in flight.
  Optional<Long> retryMicros = Optional.empty();

  /// Whether the program's transaction or outcome query was abandoned without an outcome.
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

  /// Returns the coordinator that forwarded the program, or NONE if it came directly from a client.
  NodeId origin() {
    return waiters.isEmpty() || !waiters.getFirst().isCoordinator()
        ? NodeId.NONE
        : waiters.getFirst().client();
  }

  /// Whether all of the program's keys are in one shard.
  boolean isOfOneShard() {
    return code.participants().size() == 1;
  }

  /// Whether the program's participants still own its keys in `map`.
  boolean fits(ShardMap map) {
    return Router.hasNeverMigrated(map)
        || (participants(call, map).equals(code.participants()) && !hasMoved(map));
  }

  /// Whether one of the program's keys has migrated since the program began. This can be true
  /// although its participants are unchanged: a shard that lost a migration in a rebuild may repeat
  /// it, to the same target, at a later timestamp. Without this check, both the source and the
  /// target could run the program (rules H6, N11).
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

  QueuedProgram queued() {
    int bytes = goesAlone ? Sequencer.CODE_BYTES_MAX : code.code().size();
    return new QueuedProgram(txn(), call.footprint(), bytes, call.stepsMax());
  }

  /// Returns the time of the next event: a client's timeout, a retry or an outcome query.
  long alarmMicros() {
    long expires = waiters.stream().mapToLong(Waiter::dueMicros).min().orElse(Long.MAX_VALUE);
    return isAbandoned ? 0 : Math.min(expires, retryMicros.orElse(Long.MAX_VALUE));
  }

  /// Returns the latest deadline of the waiting clients.
  long dueMicros() {
    return waiters.stream().mapToLong(Waiter::dueMicros).max().orElse(0);
  }
}
