package meridian.validation;

import java.util.ArrayList;
import java.util.List;
import meridian.commit.ParticipantMessage;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.state.ShardState;
import meridian.txn.Projection;
import meridian.txn.Reading;

/// The newest applied versions that a read asks for. Ranges beyond its budget get no page, and the
/// coordinator asks for them again.
///
/// @param newest the largest timestamp that the pages show, deletions included
/// @param deletion the largest timestamp of a deletion that they may show by omitting a key
public record LatestReadResult(List<Reading.Page> pages, Timestamp newest, Timestamp deletion) {
  /// Reads the newest applied versions of a request's ranges.
  ///
  /// @param slot the slot number that each page reports
  /// @throws meridian.storage.CorruptRecord if a version is damaged
  public static LatestReadResult read(
      ShardState shardState,
      ParticipantMessage.ReadRequest request,
      WorkLimits budgets,
      long slot) {
    List<Reading.Page> pages = new ArrayList<>();
    Timestamp newest = Timestamp.ZERO;
    // Start from the horizon: a key may be absent because of a deletion that has been
    // garbage-collected (rule S10).
    Timestamp deletion = shardState.horizon();
    long bytes = 0;
    ScanBudget budget = new ScanBudget(budgets);
    for (Reading.Range range : request.ranges()) {
      if (bytes >= Limits.PAGE_BYTES_MAX || budget.isSpent()) {
        break;
      }
      if (range.projection() == Projection.Plain.SIZES && !range.reverse()) {
        pages.add(SizePages.read(shardState, range.keys(), budget, request.generation(), slot));
        continue;
      }
      PageBuilder builder = new PageBuilder(range, budget);
      builder.fill(keys -> shardState.scan(keys, range.reverse(), builder));
      pages.add(builder.page(shardState.shard(), request.generation(), slot));
      newest = Timestamp.max(newest, builder.newest());
      deletion = Timestamp.max(deletion, builder.newestDeletion());
      bytes += builder.bytes();
    }
    return new LatestReadResult(pages, newest, deletion);
  }
}
