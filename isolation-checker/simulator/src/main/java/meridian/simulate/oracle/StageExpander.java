package meridian.simulate.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.StageRequest;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;

/// Replaces the receipt in a vote by what the stage's chosen blocks contain, so that the other
/// oracles check a staged transaction like any other. It shares no code with the shards.
final class StageExpander {
  private static final class Blocks {
    final List<Observed> reads = new ArrayList<>();
    final NavigableMap<Integer, List<Write>> writes = new TreeMap<>();
    int last;
  }

  private final SortedMap<TxnId, Blocks> stages = new TreeMap<>();

  /// Entries must arrive in slot order.
  LogEntry expanded(LogEntry entry) {
    Command command =
        switch (entry.command()) {
          case Command.StageBlock block -> {
            add(stages.computeIfAbsent(block.stage(), _ -> new Blocks()), block.block());
            yield block;
          }
          case Command.Prepare vote when isStaged(vote.part()) ->
              new Command.Prepare(expanded(vote.part()), vote.ts());
          case Command.OnePhase vote when isStaged(vote.part()) ->
              new Command.OnePhase(expanded(vote.part()), vote.ts());
          default -> entry.command();
        };
    return new LogEntry(entry.slot(), entry.origin(), command);
  }

  private static boolean isStaged(TxnPart part) {
    return Write.staged(part.writes()).isPresent();
  }

  private static void add(Blocks stage, StageRequest.Block block) {
    stage.last = block.number();
    switch (block) {
      case StageRequest.Append append -> {
        stage.reads.addAll(append.reads());
        stage.writes.put(append.number(), append.writes());
      }
      case StageRequest.Rollback rollback -> stage.writes.tailMap(rollback.keep(), false).clear();
    }
  }

  private TxnPart expanded(TxnPart part) {
    Write.Staged receipt = Write.staged(part.writes()).orElseThrow();
    Blocks stage = Invariant.present(stages.get(receipt.stage()), "a vote on no stage: %s", part);
    Invariant.check(stage.last == receipt.blocks(), "%s after block %s", part, stage.last);
    List<Write> writes = new ArrayList<>();
    NavigableMap<Key, Write> byKey = new TreeMap<>();
    for (List<Write> block : stage.writes.values()) {
      for (Write write : block) {
        if (write instanceof Write.DeleteRange(KeyRange range)) {
          writes.add(write);
          byKey.keySet().removeIf(range::contains);
        } else {
          byKey.put(write.key(), write);
        }
      }
    }
    writes.addAll(byKey.values());
    return new TxnPart(
        part.txn(),
        part.shard(),
        part.ts(),
        part.deadline(),
        part.coordinator(),
        part.participants(),
        part.isolation(),
        part.snapshot(),
        stage.reads,
        writes,
        List.of(),
        part.hash(),
        part.authors(),
        part.lane());
  }
}
