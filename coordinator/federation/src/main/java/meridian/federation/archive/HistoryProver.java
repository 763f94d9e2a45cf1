package meridian.federation.archive;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import meridian.federation.archive.ArchiveMessage.FetchPath;
import meridian.federation.block.Block;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import meridian.model.NodeId;
import meridian.node.Now;

/// Computes the Merkle paths by which a peer can accept a segment from this replica alone (rule
/// T31). Peers take turns, and each step reads at most one segment.
final class HistoryProver {
  private static final long BYTES_PER_MICRO = 16;

  private record Span(long from, long to) {}

  private final ArchiveHost host;
  private final SequencedMap<NodeId, FetchPath> waiting = new LinkedHashMap<>();

  /// The known nodes of each peer's latest path. The next segment's path shares most of them.
  private final Map<NodeId, Map<Span, Hash>> known = new TreeMap<>();

  private long readAtMicros;

  HistoryProver(ArchiveHost host) {
    this.host = host;
  }

  void request(NodeId peer, FetchPath request) {
    if (0 < request.height()
        && request.height() < request.anchor()
        && request.anchor() <= host.applied().height() + 1) {
      waiting.put(peer, request);
    }
  }

  /// @param segments returns the segment that contains a height, if this replica has it whole
  void tick(LongFunction<Optional<Segment>> segments, Now now) {
    if (waiting.isEmpty() || now.monotonicMicros() < readAtMicros) {
      return;
    }
    var next = waiting.pollFirstEntry();
    FetchPath request = next.getValue();
    List<Span> path = spansOf(request);
    Map<Span, Hash> roots = known.computeIfAbsent(next.getKey(), _ -> new LinkedHashMap<>());
    roots.keySet().retainAll(path);
    Optional<Span> missing = path.stream().filter(span -> !roots.containsKey(span)).findFirst();
    if (missing.isEmpty()) {
      host.send(
          next.getKey(),
          new ArchiveMessage.PathReply(request, path.stream().map(roots::get).toList()));
      return;
    }
    segments
        .apply(Math.max(request.height(), missing.get().to - 1))
        .ifPresent(
            segment -> {
              path.forEach(
                  span ->
                      rootIn(segment, span, request.height())
                          .ifPresent(root -> roots.put(span, root)));
              readAtMicros =
                  now.monotonicMicros()
                      + segment.blocks().stream().mapToLong(Block::sizeBytes).sum()
                          / BYTES_PER_MICRO;
              waiting.put(next.getKey(), request);
            });
  }

  private static List<Span> spansOf(FetchPath request) {
    List<Span> spans = new ArrayList<>();
    MerkleTree recorder =
        (from, to) -> {
          spans.addFirst(new Span(from, to));
          return Hash.ZERO;
        };
    recorder.inclusionProof(request.height(), request.anchor());
    return spans;
  }

  private static Optional<Hash> rootIn(Segment segment, Span span, long leaf) {
    return segment.contains(Math.max(leaf, span.to - 1))
        ? Optional.of(segment.root(span.from, span.to))
        : Optional.empty();
  }
}
