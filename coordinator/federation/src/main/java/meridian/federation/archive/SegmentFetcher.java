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
import meridian.chain.Hash;
import meridian.dispersal.ReedSolomon;
import meridian.dispersal.Share;
import meridian.federation.archive.StoredSegment.Dispersed;
import meridian.federation.archive.StoredSegment.Summary;
import meridian.federation.archive.StoredSegment.Whole;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.node.Now;

/// Restores one segment at a time from untrusted peers. A certificate is not enough, since retired
/// keys may have leaked: the segment must match this replica's own summary, or that of f + 1 peers.
final class SegmentFetcher {
  private static final long RETRY_MICROS = 500_000;

  private final ArchiveHost host;
  private final SortedMap<NodeId, StoredSegment> replies = new TreeMap<>();

  /// 0 while idle.
  private long wanted;

  private long askAtMicros;
  private boolean hasNews;

  /// Those who have not answered the last request. Nobody else can cause decoding work.
  private final Set<NodeId> asked = new TreeSet<>();

  SegmentFetcher(ArchiveHost host) {
    this.host = host;
  }

  void receive(NodeId from, StoredSegment reply) {
    if (reply.summary().from() == wanted && asked.remove(from)) {
      replies.put(from, reply);
      hasNews = true;
    }
  }

  /// Call repeatedly until it returns the segment.
  Optional<Segment> fetch(long from, Optional<StoredSegment> own, Now now) {
    if (from != wanted) {
      startOver(from);
    }
    List<NodeId> replicas = host.committee().replicas();
    replies.keySet().retainAll(replicas);
    own.ifPresent(share -> replies.put(host.self(), share));
    Optional<Segment> restored =
        hasNews
            ? own.map(StoredSegment::summary).or(this::confirmedSummary).flatMap(this::restore)
            : Optional.empty();
    hasNews = false;
    if (restored.isPresent()) {
      startOver(0);
    } else if (now.monotonicMicros() >= askAtMicros) {
      askAtMicros = now.monotonicMicros() + RETRY_MICROS;
      asked.clear();
      asked.addAll(replicas);
      asked.remove(host.self());
      asked.forEach(peer -> host.send(peer, new ArchiveMessage.Fetch(from)));
    }
    return restored;
  }

  private void startOver(long from) {
    wanted = from;
    askAtMicros = 0;
    replies.clear();
    asked.clear();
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

  /// Combines only shares under one root, so wrong ones cause no search through subsets.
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
            host.wrongShare(sender);
          }
        });
  }
}
