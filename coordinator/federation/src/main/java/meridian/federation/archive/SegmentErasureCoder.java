package meridian.federation.archive;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.archive.SegmentStore.Cursor;
import meridian.federation.membership.Committee;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.node.Now;

/// Replaces old segments with this replica's erasure-coded shares. It waits until all members have
/// stored a segment, so that enough shares exist to restore it (rule T4). After a membership change
/// it reconstructs each segment and disperses it again. It also repairs damaged segments.
final class SegmentErasureCoder {
  private static final long AGE_MILLIS = 24 * 60 * 60 * 1_000L;
  private static final long REPORT_MICROS = 1_000_000;

  private final SegmentStore store;
  private final ArchiveHost host;
  private final SegmentFetcher fetcher;
  private final Map<NodeId, ArchiveMessage.Stored> reports = new TreeMap<>();
  private int configurationNumber = -1;
  private Hash layout = Hash.ZERO;
  private long reportAtMicros;
  private boolean isWaiting;

  SegmentErasureCoder(SegmentStore store, ArchiveHost host) {
    this.store = store;
    this.host = host;
    this.fetcher = new SegmentFetcher(store, host);
  }

  void receive(NodeId from, ArchiveMessage.Stored report) {
    reports.put(from, report);
  }

  void receive(NodeId from, StoredSegment reply, Now now) {
    fetcher.receive(from, reply, now);
  }

  void receive(NodeId from, ArchiveMessage.PathReply reply) {
    fetcher.receive(from, reply);
  }

  void forget(NodeId peer) {
    reports.remove(peer);
    fetcher.forget(peer);
  }

  void tick(long sealedThrough, Now now) {
    Committee committee = host.committee();
    if (configurationNumber != committee.configuration().number()) {
      configurationNumber = committee.configuration().number();
      layout = StoredSegment.layoutOf(committee.configuration());
      store.useLayout(layout);
    }
    if (store.get(Cursor.STORED) < sealedThrough) {
      store.after(Cursor.STORED).ifPresentOrElse(next -> adapt(next, now), () -> repairNext(now));
    }
    if (!committee.configuration().dispersed()) {
      return;
    }
    if (now.monotonicMicros() >= reportAtMicros) {
      reportAtMicros = now.monotonicMicros() + REPORT_MICROS;
      var report =
          new ArchiveMessage.Stored(committee.configuration().number(), store.get(Cursor.STORED));
      committee.replicas().forEach(replica -> host.send(replica, report));
      isWaiting = false;
    }
    if (!isWaiting) {
      Optional<StoredSegment> due = store.after(Cursor.DISPERSED).filter(this::isDue);
      due.filter(next -> host.budget().tryWrite(next.sizeBytes(), now))
          .ifPresent(
              next -> {
                if (next.content() instanceof StoredSegment.Whole) {
                  store.put(next.shareOf(host.self(), committee));
                }
                store.set(Cursor.DISPERSED, next.through());
              });
      isWaiting = due.isEmpty();
    }
  }

  private void repairNext(Now now) {
    long from = store.get(Cursor.STORED) + 1;
    if (store.exists(from)) {
      fetcher.fetch(from, now).map(StoredSegment::of).ifPresent(store::put);
    }
  }

  private void adapt(StoredSegment stored, Now now) {
    if (stored.isUsableInLayout(layout)) {
      store.set(Cursor.STORED, stored.through());
    } else {
      fetcher.fetch(stored.summary().from(), now).map(StoredSegment::of).ifPresent(store::put);
    }
  }

  private boolean isDue(StoredSegment stored) {
    return stored.through() <= store.get(Cursor.COMPACTED)
        && stored.proof().header().time().plusMillis(AGE_MILLIS).isBefore(host.applied().time())
        && host.committee().replicas().stream().allMatch(replica -> hasStored(replica, stored));
  }

  private boolean hasStored(NodeId replica, StoredSegment stored) {
    ArchiveMessage.Stored report = reports.get(replica);
    return report != null
        && report.configuration() == host.committee().configuration().number()
        && report.through() >= stored.through();
  }
}
