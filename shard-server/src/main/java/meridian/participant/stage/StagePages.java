package meridian.participant.stage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.entry.Stage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Write;
import meridian.state.StagedRows;
import meridian.validation.ScanBudget;
import meridian.validation.WorkLimits;

/// Reads a stage's own writes for its transaction, within the budget of one request (rule S11).
final class StagePages implements StagedRows.Visitor {
  private final ScanBudget budget;
  private final StageRequest.Range range;
  private final List<Write> writes = new ArrayList<>();
  private Optional<KeyRange> rest = Optional.empty();
  private long bytes;

  private StagePages(ScanBudget budget, StageRequest.Range range) {
    this.budget = budget;
    this.range = range;
  }

  /// @throws meridian.storage.CorruptRecord if a staged row is damaged
  static StageAnswer.Rows read(
      StagedRows rows, Stage stage, StageRequest.Read read, WorkLimits limits) {
    var budget = new ScanBudget(limits);
    List<StageAnswer.Page> pages = new ArrayList<>();
    for (int i = 0; i < read.ranges().size() && !budget.isSpent(); i++) {
      var page = new StagePages(budget, read.ranges().get(i));
      rows.scan(stage, page.range.keys(), page.range.reverse(), page);
      budget.visited(0);
      pages.add(new StageAnswer.Page(page.writes, page.rest));
    }
    return new StageAnswer.Rows(pages);
  }

  @Override
  public boolean visit(Key key, Optional<Write> write) {
    int size = write.map(Write::sizeBytes).orElse(key.size());
    write.ifPresent(writes::add);
    budget.visited(size);
    bytes += size;
    if (writes.size() < range.limit() && bytes < Limits.PAGE_BYTES_MAX && !budget.isSpent()) {
      return true;
    }
    KeyRange keys = range.keys();
    rest =
        Optional.of(
                range.reverse()
                    ? KeyRange.of(keys.start(), key)
                    : new KeyRange(key.next(), keys.end()))
            .filter(left -> !left.isEmpty());
    return false;
  }
}
