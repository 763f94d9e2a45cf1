package meridian.entry;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.TxnId;

/// The current leaderless period and its claims, as of one slot of a log.
///
/// @param isEnding whether the log has a `ClaimAll`, which precedes the end of the period
/// @param past the maximum of the period's `ClaimPast` entries
public record LeaderlessState(
    Period period, boolean isEnding, Command.ClaimPast past, List<LoggedClaim> claims) {
  /// A `ClaimTxn` entry and its slot in the log.
  public record LoggedClaim(long slot, Command.ClaimTxn claim) {}

  public LeaderlessState {
    claims = List.copyOf(claims);
  }

  /// The state after one more entry. It is empty while the shard is leader-based.
  public static Optional<LeaderlessState> after(Optional<LeaderlessState> before, LogEntry entry) {
    if (entry.command() instanceof Command.BeginLeaderless) {
      var period = new Period(entry.origin().configuration(), entry.slot());
      return Optional.of(new LeaderlessState(period, false, Command.ClaimPast.NONE, List.of()));
    }
    return before.isEmpty() || entry.command() instanceof Command.EndLeaderless
        ? Optional.empty()
        : Optional.of(before.get().within(entry));
  }

  private LeaderlessState within(LogEntry entry) {
    return switch (entry.command()) {
      case Command.ClaimTxn claim ->
          with(
              Stream.concat(claims.stream(), Stream.of(new LoggedClaim(entry.slot(), claim)))
                  .toList());
      case Command.ClaimPast claim ->
          new LeaderlessState(period, isEnding, past.max(claim), claims);
      case Command.ClaimAll _ -> new LeaderlessState(period, true, past, claims);
      case Command.Vote vote -> without(vote.txn());
      case Command.ReleaseClaims release -> without(release.txn());
      case Command.Barrier _ -> with(List.of());
      case Command.Decide _, Command.CommitBatch _, Command.OfGroup _ -> this;
    };
  }

  private LeaderlessState without(TxnId txn) {
    return claims.isEmpty()
        ? this
        : with(claims.stream().filter(logged -> !logged.claim().txn().equals(txn)).toList());
  }

  private LeaderlessState with(List<LoggedClaim> others) {
    return new LeaderlessState(period, isEnding, past, others);
  }
}
