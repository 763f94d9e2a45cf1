package meridian.backup.etcd;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.etcd.source.EtcdEntry;
import meridian.backup.etcd.source.EtcdScan;
import meridian.client.EntryWithLifetime;
import meridian.model.Key;
import meridian.model.KeyRange;

/// One pass over a revision of etcd and the cluster's rows, in key order, that finds their
/// differences.
final class Comparison {
  private static final int SHOWN_MAX = 10;

  /// @param repair the write that makes the cluster match etcd
  /// @param isMissing whether the cluster lacks the key
  record Difference(Row repair, boolean isMissing) {
    @Override
    public String toString() {
      return repair.key()
          + (isMissing
              ? " is only in etcd"
              : repair.value().isEmpty() ? " is only in Meridian" : " differs");
    }
  }

  /// @param keys the keys of etcd that can be imported
  /// @param leased those of them with a lease
  /// @param skipped the keys that cannot be imported
  /// @param examples describes the first differences
  record Totals(long keys, long leased, long skipped, long differences, List<String> examples) {}

  private final EtcdScan source;
  private final ImportScope scope;
  private final ProgressReporter progress;
  private final Consumer<Difference> listener;
  private final boolean leasedKeysMayExpire;
  private final List<String> examples = new ArrayList<>();
  private Optional<EtcdEntry> next = Optional.empty();
  private long keys;
  private long leased;
  private long skipped;
  private long differences;

  private Comparison(
      EtcdScan source,
      ImportTarget target,
      ProgressReporter progress,
      Consumer<Difference> listener) {
    this.source = source;
    this.scope = target.scope();
    this.progress = progress;
    this.listener = listener;
    this.leasedKeysMayExpire = target.state().phase() == ImportState.Phase.CONVERTING_LEASES;
  }

  /// @param listener may repair each difference, because the cluster's scan has passed its key
  static Totals run(
      EtcdScan source,
      ImportTarget target,
      ProgressReporter progress,
      Consumer<Difference> listener) {
    var pass = new Comparison(source, target, progress, listener);
    pass.advance();
    target.forEachRow(pass::compare);
    pass.reportMissing(KeyRange.ALL);
    target.confirm(); // the writes of a run that has taken over are not differences
    return new Totals(pass.keys, pass.leased, pass.skipped, pass.differences, pass.examples);
  }

  private void compare(EntryWithLifetime stored) {
    Key key = stored.entry().key();
    reportMissing(KeyRange.of(Key.EMPTY, key));
    if (next.isEmpty() || !scope.stored(next.get().key()).equals(key)) {
      report(new Difference(new Row(key, Optional.empty()), false));
      return;
    }
    EtcdEntry entry = next.get();
    Row row = scope.row(entry);
    if (!row.value().orElseThrow().equals(stored.entry().value())
        || !(stored.lifetime().isNone() || mayExpire(entry))) {
      report(new Difference(row, false));
    }
    advance();
  }

  private void reportMissing(KeyRange passed) {
    while (next.isPresent() && passed.contains(scope.stored(next.get().key()))) {
      if (!mayExpire(next.get())) {
        report(new Difference(scope.row(next.get()), true));
      }
      advance();
    }
  }

  private boolean mayExpire(EtcdEntry entry) {
    return leasedKeysMayExpire && entry.isLeased();
  }

  private void report(Difference difference) {
    if (differences++ < SHOWN_MAX) {
      examples.add(difference.toString());
    }
    listener.accept(difference);
  }

  private void advance() {
    next = source.next();
    while (next.isPresent() && scope.complaintAbout(next.get()).isPresent()) {
      skipped++;
      next = source.next();
    }
    next.ifPresent(
        entry -> {
          keys++;
          leased += entry.isLeased() ? 1 : 0;
          progress.add(1, entry.row().size());
        });
  }
}
