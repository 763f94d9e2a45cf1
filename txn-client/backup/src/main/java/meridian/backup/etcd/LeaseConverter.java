package meridian.backup.etcd;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.etcd.source.EtcdClient;
import meridian.backup.etcd.source.EtcdScan;
import meridian.model.Limits;
import meridian.model.Timestamp;

/// Gives leased keys the remaining time of their leases. This is an import's last step: watches do
/// not report renewals, so an earlier deadline could delete a key that etcd still has.
final class LeaseConverter {
  private static final int CACHED_MAX = 100_000;

  private final EtcdClient etcd;
  private final ImportTarget target;

  /// The deadline of each recent lease; empty if it has ended.
  private final LinkedHashMap<Long, Optional<Timestamp>> deadlines = new LinkedHashMap<>();

  LeaseConverter(EtcdClient etcd, ImportTarget target) {
    this.etcd = etcd;
    this.target = target;
  }

  void run(ProgressReporter progress) {
    EtcdScan entries = etcd.scan(target.scope().range(), target.state().revision());
    target.load(
        write ->
            entries.forEach(
                entry -> {
                  if (entry.isLeased() && target.scope().complaintAbout(entry).isEmpty()) {
                    Optional<Timestamp> deadline = deadline(entry.lease());
                    write.accept(
                        new Row(
                            entry.key(),
                            deadline.isPresent() ? entry.value() : Optional.empty(),
                            deadline));
                    progress.add(1, entry.row().size());
                  }
                }));
  }

  private Optional<Timestamp> deadline(long lease) {
    if (deadlines.size() > CACHED_MAX) {
      deadlines.pollFirstEntry();
    }
    return deadlines.computeIfAbsent(
        lease,
        id ->
            etcd.lease(id)
                .map(found -> Duration.ofSeconds(found.remainingSeconds()))
                .map(
                    left ->
                        target.now().plusMillis(Math.min(left.toMillis(), Limits.TTL_MILLIS_MAX))));
  }
}
