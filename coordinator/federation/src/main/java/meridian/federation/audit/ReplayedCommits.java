package meridian.federation.audit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.federation.entry.MemberTxnIds;
import meridian.ledger.format.ChainRecord;
import meridian.model.KeyRange;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.state.CommitRecords;
import meridian.state.ProgramEffects;

/// Describes the commits of a replayed chain as the records of an ordinary ledger. Their author is
/// the member that signed the request.
final class ReplayedCommits {
  private final KeyRange owned;
  private final Map<TxnId, TxnPart> prepared = new TreeMap<>();

  ReplayedCommits(KeyRange owned) {
    this.owned = owned;
  }

  /// Returns the records of the next block's log entries.
  ///
  /// @param members the name of each member that may have signed a request of the block, by number
  List<ChainRecord> of(List<LogEntry> log, IntFunction<String> members) {
    List<ChainRecord> records = new ArrayList<>();
    for (LogEntry entry : log) {
      switch (entry.command()) {
        case Command.Prepare vote -> prepared.put(vote.txn(), attributed(vote.part(), members));
        case Command.OnePhase vote ->
            add(
                attributed(vote.part(), members),
                new Decision.Commit(vote.ts(), vote.inputs()),
                records);
        case Command.Decide decide -> {
          TxnPart part = Objects.requireNonNull(prepared.remove(decide.txn()));
          if (decide.decision() instanceof Decision.Commit commit) {
            add(part, commit, records);
          }
        }
        case Command.CommitBatch batch -> throw batch.unexpected();
        case Command.Fence _, Command.OfGroup _ -> {}
      }
    }
    return records;
  }

  private static TxnPart attributed(TxnPart part, IntFunction<String> members) {
    String member = members.apply(MemberTxnIds.memberOf(part.txn()));
    return part.withAuthors(Collections.nCopies(Math.max(1, part.programs().size()), member));
  }

  private void add(TxnPart part, Decision.Commit commit, List<ChainRecord> records) {
    new CommitRecords(part, commit, ProgramEffects.of(part, commit.inputs()))
        .emit(owned, records::add);
  }
}
