package meridian.backup.etcd;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.Row;
import meridian.backup.Ticker;
import meridian.backup.etcd.source.CompactedException;
import meridian.backup.etcd.source.EtcdClient;
import meridian.backup.etcd.source.EtcdEntry;
import meridian.backup.etcd.source.EtcdScan;
import meridian.backup.etcd.source.EtcdWatch;
import meridian.exit.ExitCode;
import meridian.model.KeyRange;

/// Applies the revisions of one watch in order, each atomically if a transaction can hold it.
final class RevisionFollower {
  static final long FOREVER = Long.MAX_VALUE;

  private static final Duration TICK = Duration.ofMillis(500);
  private static final long REPORT_NANOS = 5_000_000_000L;

  /// The pause between scans of an idle prefix, as a multiple of a scan's duration.
  private static final int SCAN_PAUSE_FACTOR = 100;

  private final EtcdClient etcd;
  private final ImportTarget target;
  private final KeyRange keys;
  private final boolean skipsBad;
  private final PrintWriter err;
  private final PendingWrites writes;
  private final Backlog backlog = new Backlog();

  /// The last revision that was received completely.
  private long received;

  private boolean isWithinRevision;
  private long etcdRevision;
  private String reported = "";
  private long nextTickNanos = System.nanoTime();
  private long nextReportNanos = nextTickNanos;
  private long nextScanNanos = nextTickNanos;

  RevisionFollower(EtcdClient etcd, ImportTarget target, boolean skipsBad, PrintWriter err) {
    this.etcd = etcd;
    this.target = target;
    this.keys = target.scope().range();
    this.writes = new PendingWrites(target.scope());
    this.skipsBad = skipsBad;
    this.err = err;
    this.received = target.state().revision();
  }

  /// Returns once `goal` or a later revision is applied, or the watch breaks.
  void run(long goal) {
    try (EtcdWatch watch = etcd.watch(keys, received)) {
      while (target.state().revision() < goal) {
        tick();
        Optional<List<EtcdWatch.Step>> steps = watch.poll(TICK);
        if (steps.isEmpty() && !isWithinRevision) {
          commit();
          skipUnrelatedRevisions(watch, goal != FOREVER);
        }
        for (EtcdWatch.Step step : steps.orElse(List.of())) {
          switch (step) {
            case EtcdWatch.Step.Change(EtcdEntry entry) -> add(entry);
            case EtcdWatch.Step.Complete(long revision) -> complete(revision);
            case EtcdWatch.Step.Broken(String why) -> {
              err.println("warning: the watch of etcd has ended (" + why + "); resuming");
              Ticker.SYSTEM.pause(TICK);
              return;
            }
          }
          if (target.state().revision() >= goal) {
            return;
          }
        }
      }
    }
  }

  private void add(EtcdEntry entry) {
    isWithinRevision = true;
    ImportScope scope = target.scope();
    Optional<String> complaint = scope.complaintAbout(entry);
    if (complaint.isEmpty()) {
      Row row = scope.row(entry);
      makeRoom(row, entry.revision());
      writes.add(row);
    } else if (entry.value().isPresent()) {
      if (!skipsBad) {
        throw new BackupException(
            ExitCode.DATA,
            "revision %d cannot be imported: %s; then copy again with --replace, or omit such keys with --bad skip"
                .formatted(entry.revision(), complaint.get()));
      }
      err.println("cannot import " + complaint.get());
      // An outdated value must not remain.
      add(new EtcdEntry(entry.key(), Optional.empty(), entry.revision(), 0, 0, 0));
    }
  }

  private void makeRoom(Row row, long revision) {
    if (!writes.hasRoomFor(row)) {
      writes.mergeDeletions(span -> etcd.count(target.scope().inEtcd(span), revision) == 0);
    }
    if (!writes.hasRoomFor(row)) {
      err.println(
          "warning: revision " + revision + " exceeds a transaction, and is applied in parts");
      target.commit(writes, target.state().at(received).splitting(revision));
    }
  }

  private void complete(long revision) {
    received = revision;
    isWithinRevision = false;
    if (!backlog.isLate(revision) || writes.isFullBatch()) {
      commit();
    }
    tick();
  }

  private void commit() {
    if (received > target.state().revision()) {
      target.commit(writes, target.state().at(received));
    }
  }

  /// Advances past revisions that changed only other prefixes. The watch reports those only every
  /// ten minutes, which is too late for a cutover, and may be after their compaction.
  private void skipUnrelatedRevisions(EtcdWatch watch, boolean isCutover) {
    long begun = System.nanoTime();
    if (etcdRevision <= received
        || target.state().hasPartialRevision()
        || (!isCutover && (keys.equals(KeyRange.ALL) || begun - nextScanNanos < 0))) {
      return;
    }
    try {
      if (isUnchanged()) {
        watch.skipTo(etcdRevision);
        complete(etcdRevision);
      }
    } catch (CompactedException compacted) {
      // An open watch survives a compaction, so only a cutover must give up waiting for it.
      if (isCutover) {
        throw compacted;
      }
    }
    nextScanNanos = begun + SCAN_PAUSE_FACTOR * (System.nanoTime() - begun);
  }

  private boolean isUnchanged() {
    long unmatched = etcd.count(keys, received);
    EtcdScan scan = etcd.scanKeys(keys, etcdRevision);
    for (var entry = scan.next(); entry.isPresent(); entry = scan.next()) {
      if (entry.get().revision() > received) {
        return false;
      }
      unmatched--;
    }
    return unmatched == 0;
  }

  private void tick() {
    if (System.nanoTime() - nextTickNanos < 0) {
      return;
    }
    target.confirm();
    etcdRevision = etcd.revision(keys); // also detects a dead connection
    long now = System.nanoTime();
    backlog.observe(etcdRevision, now);
    nextTickNanos = now + TICK.toNanos();
    String status =
        "following etcd: applied revision %d of %d"
            .formatted(target.state().revision(), etcdRevision);
    if (now - nextReportNanos >= 0 && !status.equals(reported)) {
      err.println(status);
      err.flush();
      reported = status;
      nextReportNanos = now + REPORT_NANOS;
    }
  }
}
