package meridian.federation.archive;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.federation.agreement.ShardMemoryUsage;
import meridian.federation.archive.StoredSegment.Dispersed;
import meridian.federation.archive.StoredSegment.Summary;
import meridian.federation.archive.StoredSegment.Whole;
import meridian.ledger.dispersal.ReedSolomon;
import meridian.ledger.dispersal.Share;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.node.Now;

/// Restores one segment at a time from untrusted peers. A certificate is not enough, since retired
/// keys may have leaked: the segment must match this replica's own summary, or that of f + 1 peers,
/// or lead to a header that this replica has applied.
final class SegmentFetcher {
  private static final long RETRY_MICROS = 500_000;

  private final SegmentStore store;
  private final ArchiveHost host;
  private final SortedMap<NodeId, StoredSegment> replies = new TreeMap<>();

  /// The first height of the segment being fetched, or 0 while idle.
  private long wanted;

  private long askAtMicros;
  private boolean hasNewReplies;

  private final SegmentAuthenticator authenticator;

  /// Whether the previous segment had only one holder. If not, paths are requested only with a
  /// retry.
  private boolean expectsOneHolder;

  /// The peers that have not answered the last request. Other replies are ignored, which bounds the
  /// decoding work.
  private final Set<NodeId> asked = new TreeSet<>();

  /// The peers whose replies were dropped because this fetcher had no [ArchiveBudget] permit.
  private final Set<NodeId> postponed = new TreeSet<>();

  SegmentFetcher(SegmentStore store, ArchiveHost host) {
    this.store = store;
    this.host = host;
    this.authenticator = new SegmentAuthenticator(host);
  }

  void receive(NodeId from, StoredSegment reply, Now now) {
    if (reply.summary().from() != wanted || !asked.remove(from)) {
      return;
    }
    if (reply.sizeBytes() <= ShardMemoryUsage.RESERVED_BYTES || host.budget().acquire(this, now)) {
      replies.put(from, reply);
      hasNewReplies = true;
      if (expectsOneHolder) {
        authenticator.inquire(from, reply);
      }
    } else {
      postponed.add(from);
    }
  }

  void receive(NodeId from, ArchiveMessage.PathReply reply) {
    authenticator.receive(from, reply);
  }

  void forget(NodeId peer) {
    replies.remove(peer);
  }

  /// Advances the fetch of the segment that starts at height `from`. Call it repeatedly until it
  /// returns the segment.
  Optional<Segment> fetch(long from, Now now) {
    if (from != wanted) {
      cancel();
      wanted = from;
    }
    List<NodeId> replicas = host.committee().replicas();
    replies.keySet().retainAll(replicas);
    Optional<Segment> restored = hasNewReplies ? restoreWithOwnShare() : Optional.empty();
    hasNewReplies = false;
    Optional<Segment> segment = restored.or(this::fromOneHolder);
    if (segment.isPresent()) {
      expectsOneHolder = restored.isEmpty();
      cancel();
      return segment;
    }
    if (awaitsPermit() && host.budget().acquire(this, now)) {
      postponed.clear();
      askAtMicros = 0;
    }
    if (now.monotonicMicros() >= askAtMicros) {
      askAtMicros = now.monotonicMicros() + RETRY_MICROS;
      asked.clear();
      asked.addAll(replicas);
      asked.remove(host.self());
      asked.removeAll(postponed);
      replies.forEach(authenticator::inquire);
      asked.forEach(peer -> host.send(peer, new ArchiveMessage.Fetch(from)));
    }
    return Optional.empty();
  }

  private Optional<Segment> fromOneHolder() {
    return replies.entrySet().stream()
        .flatMap(reply -> authenticator.take(reply.getKey(), reply.getValue()).stream())
        .findFirst();
  }

  boolean awaitsPermit() {
    return !postponed.isEmpty();
  }

  /// Frees the replies and the permit.
  void cancel() {
    wanted = 0;
    askAtMicros = 0;
    replies.clear();
    asked.clear();
    postponed.clear();
    host.budget().release(this);
  }

  /// Tries to restore the segment from the peers' replies and the local share. Rereads that share
  /// each time, since no memory budget would cover a cached copy.
  private Optional<Segment> restoreWithOwnShare() {
    Optional<StoredSegment> own = store.startingAt(wanted);
    own.ifPresent(share -> replies.put(host.self(), share));
    Optional<Segment> restored =
        own.map(StoredSegment::summary).or(this::confirmedSummary).flatMap(this::restore);
    replies.remove(host.self());
    return restored;
  }

  private Optional<Summary> confirmedSummary() {
    List<Summary> named = replies.values().stream().map(StoredSegment::summary).toList();
    return named.stream()
        .filter(summary -> Collections.frequency(named, summary) >= host.committee().weakQuorum())
        .findFirst();
  }

  private Optional<Segment> restore(Summary summary) {
    List<StoredSegment> matching =
        replies.values().stream().filter(reply -> reply.summary().equals(summary)).toList();
    Optional<byte[]> body =
        matching.stream()
            .flatMap(reply -> bodyFrom(reply).stream())
            .filter(bytes -> Hash.of(bytes).equals(summary.body()))
            .findFirst();
    body.ifPresent(this::reportWrongShares);
    return body.flatMap(
        bytes ->
            matching.stream()
                .map(StoredSegment::proof)
                .filter(host::isValid)
                .findFirst()
                .map(proof -> Segment.of(bytes, proof)));
  }

  private Optional<byte[]> bodyFrom(StoredSegment reply) {
    return switch (reply.content()) {
      case Whole(Value body) -> Optional.of(body.unsafeBytes());
      case Dispersed share ->
          decodeWith(share).map(padded -> Arrays.copyOf(padded, reply.summary().length()));
    };
  }

  /// Combines only shares with the same Merkle root, so corrupt shares cannot force a search
  /// through subsets.
  private Optional<byte[]> decodeWith(Dispersed one) {
    SortedMap<Integer, byte[]> shares = new TreeMap<>();
    for (StoredSegment reply : replies.values()) {
      if (shares.size() < one.code().required()
          && reply.content() instanceof Dispersed other
          && other.share().root().equals(one.share().root())
          && other.share().data().size() == one.share().data().size()
          && other.share().isAt(other.index(), one.code().total())) {
        shares.put(other.index(), other.share().data().unsafeBytes());
      }
    }
    return shares.size() < one.code().required()
        ? Optional.empty()
        : Optional.of(one.code().decode(shares));
  }

  private void reportWrongShares(byte[] body) {
    Map<ReedSolomon, List<Share>> correct = new LinkedHashMap<>();
    replies.forEach(
        (sender, reply) -> {
          boolean isCorrect =
              switch (reply.content()) {
                case Whole whole -> Arrays.equals(body, whole.body().unsafeBytes());
                case Dispersed one ->
                    correct
                        .computeIfAbsent(one.code(), code -> Share.allOf(body, code))
                        .get(one.index())
                        .equals(one.share());
              };
          if (!isCorrect) {
            host.reportWrongShare(sender);
          }
        });
  }
}
