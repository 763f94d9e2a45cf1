package meridian.participant.vote;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.entry.Command;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.validation.LockTable;
import meridian.validation.RebuildCountCodec;

/// Tests whether a transaction part is covered by any of a set of claims: the log entries by which
/// a leader stops leaderless votes.
public final class LeaderlessClaimMatcher {
  private final LockTable keys = new LockTable();
  private final Set<TxnId> ids = new TreeSet<>();
  private final List<Command.ClaimPast> pasts = new ArrayList<>();
  private boolean coversAll;

  public LeaderlessClaimMatcher(Collection<? extends Command.Claim> claims) {
    for (Command.Claim claim : claims) {
      switch (claim) {
        case Command.ClaimTxn txn -> add(txn);
        case Command.ClaimPast past -> pasts.add(past);
        case Command.ClaimAll _ -> coversAll = true;
      }
    }
  }

  private void add(Command.ClaimTxn claim) {
    ids.add(claim.txn());
    keys.add(locksOf(keys.size(), claim.reads(), claim.writes()));
  }

  /// Returns a placeholder part that only holds locks. Its transaction id has begin time zero,
  /// which is too old to be voted on, so it cannot collide with the id of a real vote.
  public static TxnPart locksOf(int number, List<KeyRange> reads, List<KeyRange> writes) {
    Stream<Write> ranges =
        writes.stream().filter(range -> !range.isPoint()).map(Write.DeleteRange::new);
    Stream<Write> points =
        writes.stream().filter(KeyRange::isPoint).map(point -> new Write.Delete(point.start()));
    return TxnPart.of(
        new TxnId(Timestamp.ZERO, 0, number, 0),
        ShardId.DIRECTORY,
        Timestamp.ZERO,
        Timestamp.ZERO,
        NodeId.NONE,
        List.of(),
        Loops.map(reads, range -> new Observed(range, 0)),
        Stream.concat(ranges, points).toList());
  }

  public boolean covers(TxnPart part) {
    return coversAll
        || ids.contains(part.txn())
        || !keys.conflicts(part).isEmpty()
        || Loops.any(pasts, past -> isBehind(part, past));
  }

  private static boolean isBehind(TxnPart part, Command.ClaimPast past) {
    return !part.ts().isAfter(past.closed())
        || !part.txn().begin().isAfter(past.watermark())
        || Loops.any(
            part.reads(), read -> RebuildCountCodec.inLog(read.slot()) < past.horizonSlot());
  }
}
