package meridian.validation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.state.VersionStore;
import meridian.storage.Version;
import meridian.txn.Projection;
import meridian.txn.Reading;
import meridian.txn.Tally;

/// Builds one page of a range read, from the newest versions or a snapshot. A page that exhausts
/// the request's budget ends early, even without rows, and reports which keys it covers and which
/// remain.
public final class PageBuilder implements VersionStore.Visitor, VersionStore.PastVisitor {
  private final Reading.Range range;
  private final List<Reading.Row> rows = new ArrayList<>();
  private final int rowsMax;
  private long bytes;
  private Timestamp newest = Timestamp.ZERO;
  private Timestamp newestDeletion = Timestamp.ZERO;

  /// The lowest slot among the keys' newest versions that are later than the page's snapshot.
  private long slotChanged = Long.MAX_VALUE;

  private final ScanBudget budget;

  /// The page's last key, if the page has ended before the end of the range.
  private Optional<Key> lastKey = Optional.empty();

  /// Where the scan must resume, after a key whose prefix makes further keys irrelevant.
  private KeyRange skipTo = KeyRange.NONE;

  /// The [Tally] of a count.
  private long counted;

  private long fingerprint;

  public PageBuilder(Reading.Range range, ScanBudget budget) {
    this.budget = budget;
    this.range = range;
    this.rowsMax =
        range.limit() == 0
            ? Limits.PAGE_ROWS_MAX
            : Math.min(range.limit(), Limits.STREAMED_PAGE_ROWS_MAX);
  }

  /// Fills the page.
  ///
  /// @param scan visits some keys of the range with this builder
  public void fill(Consumer<KeyRange> scan) {
    scan.accept(range.keys());
    while (lastKey.isEmpty() && !skipTo.isEmpty()) {
      KeyRange keys = skipTo;
      skipTo = KeyRange.NONE;
      scan.accept(keys);
    }
  }

  @Override
  public boolean visit(Key key, Version version) {
    return visit(key, Optional.of(version), version);
  }

  @Override
  public boolean visit(Key key, Optional<Version> then, Version latest) {
    long bytesRead = (long) key.size() + valueBytes(latest);
    if (then.isEmpty() || !then.get().ts().equals(latest.ts())) {
      slotChanged = Math.min(slotChanged, latest.slot());
      bytesRead += then.map(PageBuilder::valueBytes).orElse(0);
    }
    boolean skips = then.isPresent() && show(key, then.get());
    budget.visited(bytesRead);
    if (rows.size() >= rowsMax || bytes >= Limits.PAGE_BYTES_MAX || budget.isSpent()) {
      lastKey = Optional.of(key);
    }
    return lastKey.isEmpty() && !skips;
  }

  @Override
  public void readHidden(int hidden) {
    budget.readHidden(hidden);
  }

  /// Adds a version to the page, and returns whether the scan must skip the keys that follow.
  private boolean show(Key key, Version version) {
    newest = Timestamp.max(newest, version.ts());
    if (version.value().isEmpty()) {
      newestDeletion = Timestamp.max(newestDeletion, version.ts());
      return false;
    }
    if (isCount()) {
      counted++;
      fingerprint += Tally.hash(key, version.ts());
      return false;
    }
    Value value = range.projection().valueOf(version.value().get());
    rows.add(new Reading.Row(key, value, version.ts(), version.lifetime()));
    bytes += key.size() + value.size() + version.lifetime().sizeBytes();
    Optional<Key> prefix = range.projection().prefixOf(key);
    if (prefix.isPresent()) {
      skipTo = range.after(KeyRange.prefix(prefix.get()));
      budget.searched();
    }
    return prefix.isPresent();
  }

  private boolean isCount() {
    return range.projection() == Projection.Plain.COUNT;
  }

  private static int valueBytes(Version version) {
    return version.value().map(Value::size).orElse(0) + version.lifetime().sizeBytes();
  }

  /// Bytes of keys and values so far.
  public long bytes() {
    return bytes;
  }

  /// The largest timestamp of anything seen, deletions included.
  public Timestamp newest() {
    return newest;
  }

  /// Returns the largest timestamp that the page reflects without a row: that of a deletion, or of
  /// any version that was counted.
  public Timestamp newestDeletion() {
    return isCount() ? newest : newestDeletion;
  }

  /// Returns the finished page.
  ///
  /// @param slot the applied slot. If a key has changed since the requested timestamp, the page
  ///   reports an earlier slot, so that validation detects the change (rule S1)
  public Reading.Page page(ShardId shard, int generation, long slot) {
    long shown = RebuildCountCodec.atMost(slot, slotChanged - 1);
    KeyRange rest =
        lastKey.isEmpty() || range.keys().isPoint()
            ? KeyRange.NONE
            : range.after(KeyRange.point(lastKey.get()));
    return new Reading.Page(
        shard,
        generation,
        shown,
        range.upTo(rest),
        rows,
        rest.isEmpty() ? Optional.empty() : Optional.of(rest),
        isCount() ? Optional.of(new Tally(counted, fingerprint)) : Optional.empty());
  }
}
