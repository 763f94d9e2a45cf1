package meridian.backup.etcd;

import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.etcd.source.EtcdClient;
import meridian.backup.etcd.source.EtcdLease;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.KeyRange;

/// Recreates etcd's leases for the etcd API, with their IDs, their keys and their remaining time.
/// Like [LeaseConverter], it is an import's last step.
record LeaseCopier(EtcdClient etcd, ImportTarget target) {
  /// The reading of the lease clock at which the remaining times begin.
  static final long CLOCK = 0;

  void run(ProgressReporter progress) {
    var earlier = new PendingWrites(target.scope());
    earlier.delete(KeyRange.prefix(EtcdSpace.LEASES));
    target.commit(earlier, target.state());
    target.load(write -> copy(write, progress));
  }

  private void copy(Consumer<Row> write, ProgressReporter progress) {
    ImportScope scope = target.scope();
    // With a prefix, a lease without imported keys may belong to an application that stays behind.
    SortedSet<Long> ids = scope.prefix().isEmpty() ? new TreeSet<>(etcd.leases()) : new TreeSet<>();
    etcd.scan(scope.range(), target.state().revision())
        .forEach(
            entry -> {
              if (entry.isLeased() && scope.complaintAbout(entry).isEmpty()) {
                ids.add(entry.lease());
                write.accept(ImportScope.attachment(entry));
              }
            });
    for (long id : ids) {
      // A lease that has ended since the imported revision ends here too, with its keys.
      EtcdLease lease = etcd.lease(id).orElse(new EtcdLease(1, 0));
      long deadline = EtcdLeaseRows.deadlineAfter(CLOCK, lease.remainingSeconds());
      EtcdLeaseRows.granted(id, lease.grantedSeconds(), deadline)
          .forEach((key, value) -> write.accept(new Row(key, Optional.of(value))));
      progress.add(1, 0);
    }
  }
}
