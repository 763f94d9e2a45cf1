package meridian.participant.stage;

import java.util.List;
import java.util.Optional;
import meridian.model.HiddenKeys;
import meridian.model.Key;
import meridian.model.StageRequest;
import meridian.model.Write;
import meridian.state.SortedWrites;
import meridian.validation.Validation;

/// Checks the form of a block. Replicas rely on it when they apply the block, so a leader trusts no
/// coordinator for it.
final class BlockChecks {
  private BlockChecks() {}

  static Optional<String> complaint(StageRequest.Block block) {
    return switch (block) {
      case StageRequest.Rollback(int number, _, int keep) ->
          Optional.of("a rollback must follow the block that it keeps").filter(_ -> keep >= number);
      case StageRequest.Append append -> complaint(append);
    };
  }

  private static Optional<String> complaint(StageRequest.Append block) {
    if (block.number() == 0) {
      return Optional.of("blocks are numbered from 1");
    }
    List<Write> singles = Write.ofSingleKeys(block.writes());
    if (Write.staged(block.writes()).isPresent()) {
      return Optional.of("a block cannot contain a stage");
    }
    if (SortedWrites.firstIn(singles, HiddenKeys.ALL).isPresent()) {
      return Optional.of(Validation.HIDDEN.detail());
    }
    Key previous = Key.EMPTY;
    for (Write write : Write.unlessBlock(singles)) {
      boolean isPlain =
          write instanceof Write.Put || write instanceof Write.Delete || write instanceof Write.Add;
      if (!isPlain || previous.compareTo(write.key()) >= 0) {
        return Optional.of("a block has range deletions, and then single keys in ascending order");
      }
      previous = write.key();
    }
    return Optional.empty();
  }
}
