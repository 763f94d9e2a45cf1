package meridian.participant.stage;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import meridian.entry.Command;
import meridian.model.NodeId;
import meridian.model.StageRequest;
import meridian.model.TxnId;
import meridian.validation.RangeValidation;
import meridian.validation.StageLocks;

/// The blocks of one stage that a leader has received, and has not logged yet.
final class BlockQueue {
  /// A block, with the latest request that has carried it.
  record Request(StageRequest.Block block, NodeId from, long id) {}

  final TxnId stage;
  final Deque<Request> requests = new ArrayDeque<>();

  /// The index of the first block, once the leader has begun to admit it.
  Optional<StageLocks.Block> first = Optional.empty();

  /// The validation of the first block, if it takes several steps. It then waits for nobody.
  Optional<RangeValidation> validation = Optional.empty();

  /// The stages that the first block waited for at its last attempt.
  final Set<TxnId> awaited = new TreeSet<>();

  BlockQueue(TxnId stage) {
    this.stage = stage;
  }

  /// Redirects the answer for a block that is queued, and returns whether it is.
  boolean repeat(Request again) {
    List<Request> all = List.copyOf(requests);
    requests.clear();
    boolean isFound = false;
    for (Request queued : all) {
      boolean isSame = queued.block.number() == again.block.number();
      requests.add(isSame ? new Request(queued.block, again.from, again.id) : queued);
      isFound |= isSame;
    }
    return isFound;
  }

  long sizeBytes() {
    return requests.stream().mapToLong(one -> Command.StageBlock.sizeBytes(one.block)).sum();
  }

  /// Forgets the progress of the first block, which has been logged or discarded.
  void reset(StageLocks locks) {
    locks.leave(stage);
    first = Optional.empty();
    validation = Optional.empty();
    awaited.clear();
  }
}
